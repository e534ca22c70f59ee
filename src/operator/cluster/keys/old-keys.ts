import { type CephxKeyType, cephxKeyType } from "../../ceph/cephx-key.ts";
import type { KeyringEntry } from "../../ceph/keyring.ts";
import { type DaemonType, isUserOf } from "../../daemons/daemon-type.ts";

/**
 * Who replaces a key: the CephCluster (`daemon`, `csi`, `peer`), the resource of another daemon
 * such as an MDS, a CephClient, or a user (`consumer` for the keys of an external cluster's import,
 * `other` for the rest).
 */
export type KeyOwner =
  "daemon" | "childDaemon" | "bootstrap" | "csi" | "peer" | "client" | "consumer" | "other";

/** The user of the RBD mirrors of other clusters. */
export const peerUser = "client.rbd-mirror-peer";

const owners: readonly (readonly [KeyOwner, RegExp])[] = [
  ["daemon", /^(mon\.|mgr\.|osd\.|client\.(admin|crash|ceph-exporter)$)/],
  ["bootstrap", /^client\.bootstrap-(mds|mgr|osd|rbd|rbd-mirror|rgw)$/],
  ["csi", /^client\.csi-(rbd|cephfs)-(node|provisioner)(\.\d+)?$/],
  ["consumer", /^client\.(healthchecker($|[-.])|csi-(rbd|cephfs)-(node|provisioner)-)/],
  ["peer", /^client\.rbd-mirror-peer$/],
];

/** `clients` are the users of CephClients, and `types` the daemons of all kinds. */
export function ownerOf(
  entity: string,
  clients: ReadonlyMap<string, string>,
  types: readonly DaemonType[],
): KeyOwner {
  if (clients.has(entity)) return "client";
  return (
    owners.find(([, pattern]) => pattern.test(entity))?.[0] ??
    (types.some((type) => isUserOf(type, entity)) ? "childDaemon" : "other")
  );
}

/** The users whose keys have a type, in order. */
export function usersWith(
  type: CephxKeyType,
  entries: readonly Pick<KeyringEntry, "entity" | "key">[],
): string[] {
  return [
    ...new Set(entries.filter(({ key }) => cephxKeyType(key) === type).map(({ entity }) => entity)),
  ].sort();
}
