import { isDeepStrictEqual } from "node:util";
import {
  createOnce,
  type Kind,
  type Kube,
  type KubeObject,
  type ObjectMeta,
  Secret,
} from "../../../library/kube/index.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { type CephxKeyType, makeCephxKey } from "../../ceph/cephx-key.ts";
import { authCaps, authGet, authImport } from "../../ceph/commands/auth.ts";
import type { CappedDaemonType } from "../daemon-type.ts";
import { daemonKeySecret } from "./daemon-key-secret.ts";
import { withRecord } from "./key-record.ts";
import {
  type CurrentKey,
  currentKey,
  firstRecord,
  keyIn,
  type RotationFacts,
  recordFor,
} from "./key-rotation.ts";

/** The clients with which a daemon's key is created. */
export interface KeyAct {
  readonly kube: Pick<Kube, "get" | "create">;
  readonly live: Pick<Kube, "get">;
  readonly ceph: Ceph;
  /** Returns this many cryptographically strong random bytes. */
  readonly random: (bytes: number) => Uint8Array;
  readonly apply: <T extends KubeObject>(kind: Kind<T>, object: T) => Promise<unknown>;
}

/** A daemon that needs a key. */
export interface KeyedDaemon {
  /** The key gets the type's `caps`. */
  readonly type: CappedDaemonType;
  readonly id: string;
  /** Metadata of its Secret, which contains the keyring under `keyring`. */
  readonly secret: ObjectMeta;
  /** Type of a new key. */
  readonly keyType: CephxKeyType;
  readonly rotation: RotationFacts;
  /** Milliseconds since 1970. */
  readonly now: number;
}

/**
 * Ensures a daemon's key in its Secret and in Ceph, and rotates it if it is due. Ceph is
 * authoritative for the key, the operator for its capabilities. The Secret is created first: it
 * lets the operator find and clean up a daemon that is no longer wanted, however much of it exists.
 * Undefined if another client has just created the Secret: its key counts, and a later pass imports
 * it into Ceph.
 */
export async function ensureDaemonKey(
  act: KeyAct,
  daemon: KeyedDaemon,
): Promise<CurrentKey | undefined> {
  const { caps } = daemon.type;
  const { namespace = "", name = "" } = daemon.secret;
  const entity = daemon.type.user?.(daemon.id) ?? `${daemon.type.type}.${daemon.id}`;
  const known = await authGet(act.ceph, entity);
  const current: CurrentKey & { readonly isNew?: boolean } =
    known === undefined
      ? await keyFor(act, daemon, entity)
      : await currentKey(act, known, { namespace, name }, daemon.rotation);
  const { key, record, isNew = false } = current;
  const secret = daemonKeySecret(withRecord(daemon.secret, record), { entity, key, caps });
  const isWritten = isNew
    ? await createOnce(() => act.kube.create(Secret, secret))
    : await act.apply(Secret, secret);
  if (isWritten === false) return undefined;
  if (known === undefined) await authImport(act.ceph, [{ entity, key, caps }]);
  else if (!isDeepStrictEqual({ ...known.caps }, caps)) await authCaps(act.ceph, entity, caps);
  return current;
}

/**
 * A key for Ceph to import: the one in the Secret, which the daemon may already use, or a new one.
 * `isNew`: the Secret does not exist.
 */
async function keyFor(
  { kube, random }: KeyAct,
  { secret: { namespace = "", name = "" }, keyType, now, rotation }: KeyedDaemon,
  entity: string,
): Promise<CurrentKey & { readonly isNew: boolean }> {
  const secret = await kube.get(Secret, { namespace, name });
  const kept = keyIn(secret, entity);
  if (kept !== undefined)
    return { key: kept, record: recordFor(name, secret, rotation), isNew: false };
  const key = makeCephxKey({ type: keyType, random, nowSeconds: Math.floor(now / 1000) });
  return { key, record: firstRecord(rotation.rotation), isNew: secret === undefined };
}
