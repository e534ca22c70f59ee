import type { CephxKeyType } from "../../ceph/cephx-key.ts";
import { explainObstacle } from "../../daemons/keys/explain.ts";
import type { RotationObstacle } from "../../daemons/keys/key-rotation.ts";
import { counted, plural, sayObjects } from "../../text.ts";
import { names } from "../for-steps/names.ts";
import { formatOldKernels, type NodeKernel } from "../for-steps/old-kernels.ts";
import type { KeyOwner } from "./old-keys.ts";

/** Why daemons do not have their keys yet, and the Secrets that will contain them. */
export interface KeysFact {
  /**
   * `madeByOthers`: another client has just created them; `lost`: they are missing, and Ceph does
   * not answer.
   */
  readonly type: "madeByOthers" | "lost";
  readonly secrets: readonly string[];
}

/** Renders a fact as a sentence. */
export function explainKeys({ type, secrets }: KeysFact): string {
  const which = `Secret ${secrets.join(", ")}`;
  switch (type) {
    case "madeByOthers":
      return `${which} was just created by another client; the operator uses its key`;
    case "lost":
      return `${which} is missing; the operator restores its key from Ceph once the mons answer`;
  }
}

/** Facts about a rotation of keys. */
export type RotationFact =
  | { readonly type: "identityGone" }
  | { readonly type: "monsMissing" }
  | { readonly type: "adminKeyRecovered" }
  /** `field` is below `security.cephx`. */
  | { readonly type: "held"; readonly field: string; readonly obstacle: RotationObstacle }
  /** `group` is an entry of `status.cephx`. */
  | {
      readonly type: "left";
      readonly generation: number;
      readonly left: readonly { readonly group: string; readonly keys: number }[];
    };

/** Renders a fact as a sentence. */
export function explainRotation(fact: RotationFact): string {
  switch (fact.type) {
    case "identityGone":
      return `Secret ${names.identity} was just deleted or emptied`;
    case "monsMissing":
      return "The operator rotates the key of the mons once all of them are in quorum";
    case "adminKeyRecovered":
      return `An interrupted rotation left an invalid admin key in Secret ${names.identity}; the operator has restored the key from Ceph, and continues the rotation`;
    case "held":
      return explainObstacle(`security.cephx.${fact.field}`, fact.obstacle);
    case "left":
      return `Rotating keys to generation ${fact.generation}; older keys: ${fact.left.map(({ group, keys }) => `${keys} ${group}`).join(", ")}`;
  }
}

/** The keys of the type aes, and what keeps them. */
export interface OldKeys {
  readonly old: ReadonlyMap<KeyOwner, readonly string[]>;
  /** The names of CephClients, by user. */
  readonly clients: ReadonlyMap<string, string>;
  /** Nodes whose kernels refuse aes256k. */
  readonly oldNodes: readonly NodeKernel[];
  /** The generation that rotates the daemons' keys. */
  readonly next: number;
  /** Whether the CephCluster's own daemons have the requested generation. */
  readonly isRotated: boolean;
}

/** A remark for each owner of old keys. */
export function explainOldKeys({ old, clients, oldNodes, next, isRotated }: OldKeys): string[] {
  const of = (...owners: KeyOwner[]) => owners.flatMap((owner) => old.get(owner) ?? []);
  const remark = (users: readonly string[], whose: string, remedy: string, named = users) =>
    users.length === 0
      ? []
      : [
          `${counted(users.length, "key")} of ${whose} (${sayObjects(named)}) ${plural(users.length, "has", "have")} the insecure type aes: ${remedy}`,
        ];
  const rotate = `set security.cephx.daemon to {keyRotationPolicy: KeyGeneration, keyGeneration: ${next}}`;
  if (!isRotated) {
    const daemons = remark(of("daemon", "childDaemon"), "daemons", rotate);
    return daemons.length > 0
      ? daemons
      : [`Ceph issues tickets of the insecure type aes: ${rotate}`];
  }
  const request = "keyRotationPolicy: KeyGeneration, keyType: aes256k";
  const csi =
    oldNodes.length > 0
      ? `${formatOldKernels(oldNodes)}; if your distribution has added it, follow docs/operate/keys.md`
      : `set security.cephx.csi to {${request}, keepPriorKeyCountMax: 1}, and the count to 0 once all volumes were mounted again`;
  return [
    ...remark(of("daemon"), "daemons", `if they stay, ${rotate}`),
    ...remark(
      of("childDaemon"),
      "daemons of other resources",
      "these restart next; remove users without a daemon with ceph auth rm",
    ),
    ...remark(of("csi"), "the CSI drivers", csi),
    ...remark(
      of("peer"),
      "mirroring peers",
      `set security.cephx.rbdMirrorPeer to {${request}}, which locks them out until they have the new tokens`,
    ),
    ...remark(
      of("client"),
      "CephClients",
      `set their security.cephx to {${request}}`,
      of("client").map((user) => clients.get(user) ?? user),
    ),
    ...remark(
      of("consumer"),
      "external consumers",
      "do not rotate them, which locks out their mounted volumes; move each consumer to new users, as docs/sites/external.md describes",
    ),
    ...remark(
      of("other"),
      "other users",
      "ceph auth rotate --key-type=aes256k replaces a key, but locks out every client that has the old one, such as an NFS export or a mirroring peer; see docs/operate/keys.md",
    ),
  ];
}

/** Facts about the key types that the mons accept. */
export type CipherFact =
  | { readonly type: "oldTickets" }
  /** `users` have keys of the type that `allowedCiphers` omits. */
  | {
      readonly type: "stillAllowed";
      readonly surplus: CephxKeyType;
      readonly users: readonly string[];
    };

/** Renders a fact as a sentence. */
export function explainCiphers(fact: CipherFact): string {
  if (fact.type === "oldTickets")
    return "Ceph replaces its aes keys for tickets by itself, within 3 times auth_service_ticket_ttl (3 hours by default)";
  const { surplus, users } = fact;
  const why =
    users.length > 0
      ? `keys of this type would be locked out (${sayObjects(users)})`
      : "they still use this type for tickets or new keys";
  return `security.cephx.allowedCiphers omits ${surplus}, but the mons still accept it, because ${why}; see docs/operate/keys.md`;
}
