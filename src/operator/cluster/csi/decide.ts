import type { KeySettings } from "../../api/shared/key-settings.ts";
import { type CephxKeyType, cephxKeyType } from "../../ceph/cephx-key.ts";
import type { KeyringEntry } from "../../ceph/keyring.ts";
import { keyRecordOf } from "../../daemons/keys/key-record.ts";
import type { KeySupport, RotationObstacle } from "../../daemons/keys/key-rotation.ts";
import { nextGeneration } from "../../daemons/keys/rotate-user-key.ts";
import type { CsiUser } from "./csi-users.ts";

/** What Ceph has and can do. */
export interface UsersInCeph {
  /** All of its users; may be empty if the spec requests no rotation, and Ceph has the named one. */
  readonly entries: readonly Pick<KeyringEntry, "entity" | "key">[];
  readonly support: KeySupport;
}

/** All that decides which user a Secret names. */
export interface UserFacts extends UsersInCeph {
  /** The user in the Secret. */
  readonly named: string | undefined;
  readonly settings: KeySettings & { readonly keptGenerations: number };
  readonly allowedCiphers: readonly CephxKeyType[] | undefined;
  /** `status.cephx.csi` */
  readonly inStatus: unknown;
}

/** The user for a Secret. All names are without `client.`. */
export interface UserPlan {
  readonly name: string;
  readonly generation: number;
  /**
   * The type of its key, if it has to be created. Undefined if neither the spec nor an earlier key
   * decides it.
   */
  readonly type: CephxKeyType | undefined;
  /**
   * Users of earlier generations: those to remove once the Secret has the new one, and the number
   * of those that stay.
   */
  readonly surplus: readonly string[];
  readonly kept: number;
  /** Why a rotation that is due waits. */
  readonly obstacle?: RotationObstacle | undefined;
}

/**
 * The generation in a name of this user: 2 for `csi-rbd-node.2`, 0 for `csi-rbd-node`. Undefined
 * for the name of another user.
 */
export function suffixOf({ name }: CsiUser, other: string): number | undefined {
  if (other === name) return 0;
  const suffix = other.startsWith(`${name}.`) ? other.slice(name.length + 1) : "";
  return /^\d+$/.test(suffix) ? Number(suffix) : undefined;
}

/**
 * Decides which generation of a user its Secret names. Ceph's users show how far a rotation has
 * come.
 */
export function decideUser(user: CsiUser, facts: UserFacts): UserPlan {
  const { named, settings, entries, support } = facts;
  const { hasTypes, obstacle: general } = { hasTypes: false, obstacle: undefined, ...support };
  const existing = entries
    .flatMap(({ entity, key }) => {
      const name = entity.replace(/^client\./, "");
      const suffix = suffixOf(user, name);
      return suffix === undefined ? [] : [{ name, suffix, key }];
    })
    .sort((a, b) => b.suffix - a.suffix);
  const [newest] = existing;
  // a user that was lost comes back from the Secret
  const isLost = named !== undefined && (suffixOf(user, named) ?? 0) > (newest?.suffix ?? -1);
  const first =
    settings.isRotated && settings.generation > 1
      ? `${user.name}.${settings.generation}`
      : user.name;
  // but one that a later generation has replaced was revoked, and its Secret is an old one
  const isRevoked = !existing.some(({ name }) => name === named);
  const takesNewest = !isLost && (settings.isRotated || isRevoked);
  const present = (takesNewest ? newest?.name : undefined) ?? named ?? newest?.name ?? first;
  // only Rook's status tells the keys that are older than its generations from the first generation
  const generation =
    suffixOf(user, present) || Math.min(1, keyRecordOf(facts.inStatus)?.keyGeneration ?? 1);
  // the nodes and the drivers are known to accept the type of the previous key
  const usual =
    facts.allowedCiphers?.includes("aes") === false ? "aes256k" : cephxKeyType(newest?.key ?? "");
  const type = hasTypes ? (settings.type ?? usual) : "aes";
  const next =
    newest === undefined || isLost ? undefined : nextGeneration(settings, generation, newest.key);
  const obstacle =
    next === undefined
      ? undefined
      : (general ?? (settings.type === "aes256k" && !hasTypes ? "tooOld" : undefined));
  const wanted =
    next === undefined || obstacle !== undefined
      ? { name: present, generation }
      : { name: `${user.name}.${next}`, generation: next };
  const prior = existing.map(({ name }) => name).filter((name) => name !== wanted.name);
  const surplus = settings.isRotated ? prior.slice(settings.keptGenerations) : [];
  return { ...wanted, type, surplus, kept: prior.length - surplus.length, obstacle };
}
