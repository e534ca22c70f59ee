import { type Deployment, type KubeReader, Secret } from "../../../library/kube/index.ts";
import type { KeySettings } from "../../api/shared/key-settings.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { formatCephVersion, knowsAes256k, rotatesKeys } from "../../ceph/ceph-version.ts";
import type { CephxKeyType } from "../../ceph/cephx-key.ts";
import { type AuthEntry, authCommitPending, authPendingKey } from "../../ceph/commands/auth.ts";
import { readCiphers, setCipher } from "../../ceph/commands/ciphers.ts";
import type { CephVersions } from "../../ceph/commands/cluster.ts";
import { versionsOf } from "../../ceph/daemons-at-version.ts";
import { parseKeyring } from "../../ceph/keyring.ts";
import type { VersionPlan } from "../image/plan-versions.ts";
import { decideKey } from "./decide.ts";
import {
  generationOf,
  type KeyRecord,
  keyIdOf,
  mounting,
  recordIn,
  recordOrRooks,
} from "./key-record.ts";

/**
 * Why no key is rotated now. `tooOld`: the wanted version of Ceph cannot do it. `update`: an update
 * has to come first.
 */
export type RotationObstacle = "tooOld" | "update";

/**
 * What the daemons of a cluster allow: the version for which keys can be rotated, or why none can.
 */
export type KeySupport =
  | { readonly cephVersion: string; readonly hasTypes: boolean }
  | { readonly obstacle: RotationObstacle };

/**
 * Decides by the versions in the Deployments and those that run. Daemons that lack the type aes256k
 * cannot talk to those with such a key, so an update that brings this type ends before a rotation
 * begins. An external cluster has no plan, or one without daemons.
 */
export function keySupport(
  plan: VersionPlan | undefined,
  running: CephVersions | undefined,
): KeySupport {
  const { daemons = [], types = [] } = plan ?? {};
  const present = [
    ...daemons,
    ...["mon", "osd", ...types.map(({ type }) => type)].flatMap((type) =>
      versionsOf(running, type),
    ),
  ];
  const target = (
    plan?.target ?? (daemons.length === 0 ? versionsOf(running, "mon").at(-1) : undefined)
  )?.version;
  if (target === undefined) return { obstacle: "update" };
  if (!rotatesKeys(target)) return { obstacle: "tooOld" };
  const hasTypes = knowsAes256k(target);
  const isEven = present.every(
    ({ version }) => rotatesKeys(version) && knowsAes256k(version) === hasTypes,
  );
  return isEven ? { cephVersion: formatCephVersion(target), hasTypes } : { obstacle: "update" };
}

/** The keys that daemons should have. */
export interface Rotation {
  readonly record: KeyRecord;
  /** Undefined if Ceph knows only `aes`. */
  readonly type: CephxKeyType | undefined;
}

/**
 * The rotation of the daemons' keys; undefined if the spec requests none, or if it is not possible
 * now.
 */
export function rotationOf(
  settings: KeySettings,
  plan: VersionPlan,
  running: CephVersions | undefined,
): Rotation | undefined {
  const support = settings.isRotated ? keySupport(plan, running) : undefined;
  if (support === undefined || "obstacle" in support) return undefined;
  return {
    record: { keyGeneration: settings.generation, keyCephVersion: support.cephVersion },
    type: support.hasTypes ? (settings.type ?? "aes256k") : undefined,
  };
}

/** Whether a key with this record has to be replaced. */
export function isDue(
  rotation: Rotation | undefined,
  record: KeyRecord | undefined,
): rotation is Rotation {
  return rotation !== undefined && rotation.record.keyGeneration > generationOf(record);
}

/** The record for a key that is created now. */
export function firstRecord(rotation: Rotation | undefined): KeyRecord | undefined {
  return isDue(rotation, undefined) ? rotation.record : undefined;
}

/**
 * Gives a user its next key, and returns it. The present key stays valid until the next one is
 * used; a repeated call returns the same key.
 */
export async function nextKey(
  ceph: Ceph,
  entity: string,
  { type }: Pick<Rotation, "type">,
): Promise<string> {
  const ciphers = type && (await readCiphers(ceph));
  // the command takes no type
  if (type !== undefined && ciphers !== undefined)
    await setCipher(ceph, ciphers, "preferred", type);
  return authPendingKey(ceph, entity);
}

/** What decides whether the key in a keyring's Secret is rotated. */
export interface RotationFacts {
  readonly settings: KeySettings;
  readonly rotation: Rotation | undefined;
  /** The entry of `status.cephx` for this key. */
  readonly inStatus: unknown;
  /** Those of the cluster. */
  readonly deployments: readonly Deployment[];
  /**
   * Whether its daemons are the next to restart. A running daemon may read its keyring again, and
   * so end the validity of its own key.
   */
  readonly isTurn: () => Promise<boolean>;
}

/** What a keyring's Secret should contain. */
export interface CurrentKey {
  readonly key: string;
  readonly record: KeyRecord | undefined;
  /** It is due, but other daemons restart first. */
  readonly isWaiting?: boolean | undefined;
}

/** The key of an entity in a keyring's Secret. */
export function keyIn(secret: Secret | undefined, entity: string): string | undefined {
  return parseKeyring(Buffer.from(secret?.data?.["keyring"] ?? "", "base64").toString()).find(
    (each) => each.entity === entity,
  )?.key;
}

/**
 * The record of the key in the Secret `name`. For a Secret that was lost, it is in the Deployments
 * that use it.
 */
export function recordFor(
  name: string,
  secret: Secret | undefined,
  facts: Omit<RotationFacts, "isTurn">,
): KeyRecord | undefined {
  const used = facts.deployments
    .flatMap((each) => keyIdOf(each) ?? [])
    .filter((id) => id.secret === name);
  const ofPods =
    used.length === 0
      ? undefined
      : { keyGeneration: Math.max(...used.map(({ generation }) => generation)) };
  const own = recordIn(secret) ?? ofPods;
  return facts.settings.isRotated ? recordOrRooks(own, facts.inStatus) : own;
}

/**
 * The key for the Secret of a user that Ceph knows; rotates it if it is due. The caller writes key
 * and record in one request. At every point, Ceph accepts both the key in the Secret and the one
 * with which the daemons run.
 */
export async function currentKey(
  {
    kube,
    live,
    ceph,
  }: {
    readonly kube: Pick<KubeReader, "get">;
    readonly live: Pick<KubeReader, "get">;
    readonly ceph: Ceph;
  },
  user: AuthEntry,
  place: { readonly namespace: string; readonly name: string },
  given: RotationFacts,
): Promise<CurrentKey> {
  const { entity, key, pending_key: pending } = user;
  // Rook creates no pending keys, so the status is then this operator's own
  const facts = pending === undefined ? given : { ...given, inStatus: undefined };
  const { rotation, deployments } = facts;
  const readSecret = (secret: Secret | undefined) => ({
    key: keyIn(secret, entity),
    record: facts.settings.generation === 0 ? undefined : recordFor(place.name, secret, facts),
  });
  const cached = await kube.get(Secret, place);
  const assumed = readSecret(cached);
  const isTurn = isDue(rotation, assumed.record) && (await facts.isTurn());
  const isAtRest =
    pending === undefined &&
    !isTurn &&
    (facts.settings.generation === 0 ||
      (assumed.key === key && assumed.record?.keyGeneration === recordIn(cached)?.keyGeneration));
  // an outdated Secret would rotate the key twice, or undo its rotation
  const secret = isAtRest ? assumed : readSecret(await live.get(Secret, place));
  const { record } = secret;
  const isWaiting = isDue(rotation, record);
  const action = decideKey({
    user,
    secret,
    deployments: mounting(deployments, place.name),
    rotation: isWaiting ? { isTurn } : undefined,
  });
  if (action.type === "rotate" && rotation !== undefined)
    return { key: await nextKey(ceph, entity, rotation), record: rotation.record };
  if (action.type === "commit") await authCommitPending(ceph, entity);
  return { key: action.type === "store" ? action.key : (secret.key ?? key), record, isWaiting };
}
