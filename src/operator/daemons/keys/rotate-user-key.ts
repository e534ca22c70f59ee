import { createHash } from "node:crypto";
import type { KeySettings } from "../../api/shared/key-settings.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { CephError } from "../../ceph/ceph-error.ts";
import { type CephxKeyType, cephxKeyType } from "../../ceph/cephx-key.ts";
import { authRotate } from "../../ceph/commands/auth.ts";
import {
  configKeyExists,
  configKeyGet,
  configKeyRemove,
  configKeySet,
} from "../../ceph/commands/config-key.ts";
import type { KeyringEntry } from "../../ceph/keyring.ts";
import { generationOf, type KeyRecord, keyRecordOf, recordOrRooks } from "./key-record.ts";

/**
 * The record of a user whose key need not be in a Secret, so Ceph's store of keys and values has
 * it. `replaces` is the digest of the key that this generation has yet to replace.
 */
type UserRecord = KeyRecord & { readonly replaces?: string | undefined };

const placeOf = (entity: string) => `jackdaw/cephx/${entity}`;
const digestOf = (key: string) => createHash("sha256").update(key).digest("hex").slice(0, 16);

async function readRecord(ceph: Ceph, entity: string): Promise<UserRecord | undefined> {
  const value = await configKeyGet(ceph, placeOf(entity));
  if (value === undefined) return undefined;
  const record = keyRecordOf(value);
  // taken for a missing record, it would rotate the key again
  if (record === undefined || (record.keyGeneration === 0 && record.isInherited !== true))
    throw new CephError("EIO", "config-key get", `${placeOf(entity)} contains no generation`);
  return {
    ...record,
    replaces: /"replaces":"(\w+)"/.exec(
      typeof value === "string" ? value : JSON.stringify(value),
    )?.[1],
  };
}

async function writeRecord(ceph: Ceph, entity: string, record: UserRecord): Promise<void> {
  await configKeySet(ceph, placeOf(entity), JSON.stringify(record));
}

/**
 * Records the generation of a user that does not exist yet, so that its first key is not rotated.
 */
export async function recordFirstKey(
  ceph: Ceph,
  entity: string,
  { isRotated, generation }: KeySettings,
): Promise<KeyRecord | undefined> {
  if (!isRotated) return undefined;
  const found = keyRecordOf(await readRecord(ceph, entity));
  if (generation <= generationOf(found)) return found;
  await writeRecord(ceph, entity, { keyGeneration: generation });
  return { keyGeneration: generation };
}

/** Removes the record of a user that is removed. */
export async function removeKeyRecord(ceph: Ceph, entity: string): Promise<void> {
  if (await configKeyExists(ceph, placeOf(entity))) await configKeyRemove(ceph, placeOf(entity));
}

/**
 * The generation of the key that has to replace this one: for a higher generation in the spec, or
 * for a stronger type. Undefined if it stays. A weaker type alone replaces no key, because a
 * rollback or the defaults of another chart can bring it into the spec.
 */
export function nextGeneration(
  { isRotated, generation, type }: KeySettings,
  present: number,
  key: string,
): number | undefined {
  const isStronger = type === "aes256k" && cephxKeyType(key) !== "aes256k";
  const isDue = isRotated && (generation > present || isStronger);
  return isDue ? Math.max(generation, present + 1) : undefined;
}

/** Whether a key keeps a stronger type than the spec names, until its generation is raised. */
export function keepsStrongerType(settings: KeySettings, present: number, key: string): boolean {
  const isWeaker = settings.type === "aes" && cephxKeyType(key) === "aes256k";
  return settings.isRotated && isWeaker && settings.generation <= present;
}

/** A user's key after `rotateUserKey`. `obstacle` is why it was not rotated although it is due. */
export interface UserKey<Obstacle> {
  readonly key: string;
  readonly record: KeyRecord | undefined;
  readonly obstacle?: Obstacle | undefined;
}

/** How a key that is due can be rotated now, or why not. `type` is the argument for Ceph. */
export type Rotatable<Obstacle> =
  | { readonly type: CephxKeyType | undefined; readonly cephVersion: string }
  | { readonly obstacle: Obstacle };

/**
 * Rotates the key of a client outside the cluster if it is due, exactly once, wherever the operator
 * is interrupted. Ceph refuses the old key at once. `inStatus` is the entry of `status.cephx` for
 * it; `prepare` runs only for a key that is due.
 */
export async function rotateUserKey<Obstacle>(
  ceph: Ceph,
  { entity, key }: KeyringEntry,
  input: {
    readonly settings: KeySettings;
    readonly inStatus: unknown;
    readonly prepare: () => Promise<Rotatable<Obstacle>>;
  },
): Promise<UserKey<Obstacle>> {
  const found = await readRecord(ceph, entity);
  const isInterrupted = found?.replaces === digestOf(key);
  const own = keyRecordOf(found);
  const record = isInterrupted ? own : recordOrRooks(own, input.inStatus);
  const keyGeneration = isInterrupted
    ? Math.max(found.keyGeneration, input.settings.generation)
    : nextGeneration(input.settings, generationOf(record), key);
  if (keyGeneration === undefined) {
    if (record !== undefined && (record !== own || found?.replaces !== undefined))
      await writeRecord(ceph, entity, record);
    return { key, record };
  }
  const how = await input.prepare();
  if ("obstacle" in how)
    return { key, record: isInterrupted ? undefined : record, obstacle: how.obstacle };
  const next = { keyGeneration, keyCephVersion: how.cephVersion };
  if (!isInterrupted || keyGeneration !== found.keyGeneration)
    await writeRecord(ceph, entity, { ...next, replaces: digestOf(key) });
  const rotated = await authRotate(ceph, entity, how.type);
  await writeRecord(ceph, entity, next);
  return { key: rotated, record: next };
}
