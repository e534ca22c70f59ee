import type { Node } from "../../../library/kube/index.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import {
  type ClientSession,
  clientSessions,
  quorumStatus,
  reconnectMs,
} from "../../ceph/commands/mon.ts";
import { hasAddress } from "../../csi/observe/client-addresses.ts";
import { driverSuffix } from "../../csi/observe/volumes.ts";
import { isNodeReady } from "../../daemons/pod/schedulable-nodes.ts";

/** What Ceph and Kubernetes show of mounted volumes. */
export interface Mounts {
  readonly sessions: readonly ClientSession[];
  readonly quorumAgeMs: number;
  /** The mons of the monmap that are outside the quorum. */
  readonly absentMons: readonly string[];
  readonly nodes: readonly Node[];
}

/**
 * Why a user has to stay. A mount whose user is gone works until its next login, and then hangs
 * until its node reboots.
 */
export type MountHold =
  /** `places` are the names of nodes, or the addresses of clients on no known node. */
  | { readonly type: "connected"; readonly places: readonly string[] }
  /** These nodes have volumes and are not Ready, so their mounts may be cut off from the mons. */
  | { readonly type: "silentNodes"; readonly places: readonly string[] }
  /** The kernel picks a mon at random, and waits 30 s for a dead one, so no time is enough. */
  | { readonly type: "absentMons"; readonly mons: readonly string[] }
  /** Mounts may not have reconnected since the last election. */
  | { readonly type: "youngQuorum"; readonly leftMs: number };

/** A user of an earlier generation that the spec no longer keeps, but that a mount may need. */
export interface HeldUser {
  readonly user: string;
  readonly hold: MountHold;
}

/** Asks every mon of the quorum for its clients. */
export async function observeMounts(ceph: Ceph, nodes: readonly Node[]): Promise<Mounts> {
  const { quorum_names: mons } = await quorumStatus(ceph);
  const sessions = await clientSessions(ceph, mons);
  // asked last, so that an election during the other questions counts
  const { quorum_age: age, quorum_names: inQuorum, monmap } = await quorumStatus(ceph);
  const absentMons = monmap.mons.map(({ name }) => name).filter((mon) => !inQuorum.includes(mon));
  return { sessions, quorumAgeMs: age * 1000, absentMons, nodes };
}

/**
 * Why a mount may still use the key of a user, such as `client.csi-rbd-node`; undefined if none
 * can.
 */
export function mountHold(
  user: string,
  { sessions, quorumAgeMs, absentMons, nodes }: Mounts,
): MountHold | undefined {
  const addresses = new Set(
    sessions
      .filter((session) => session.user === user)
      .map(({ address }) => address.replace(/^\[|\]$/g, "")),
  );
  const places = [...addresses].map(
    (address) => nodes.find((node) => hasAddress(node, address))?.metadata.name ?? address,
  );
  if (places.length > 0) return { type: "connected", places: [...new Set(places)].sort() };
  const silent = nodes
    .filter((node) => !isNodeReady(node) && hasCephVolumes(node))
    .flatMap(({ metadata }) => metadata.name ?? []);
  if (silent.length > 0) return { type: "silentNodes", places: silent.sort() };
  if (absentMons.length > 0) return { type: "absentMons", mons: absentMons.toSorted() };
  return quorumAgeMs < reconnectMs
    ? { type: "youngQuorum", leftMs: reconnectMs - quorumAgeMs }
    : undefined;
}

/** The kubelet names a volume `kubernetes.io/csi/DRIVER^HANDLE`. */
const hasCephVolumes = ({ status }: Node) =>
  status?.volumesInUse?.some((name) => name.includes(`${driverSuffix}^`)) === true;
