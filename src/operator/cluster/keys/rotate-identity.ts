import { Secret } from "../../../library/kube/index.ts";
import { cephxKeyType } from "../../ceph/cephx-key.ts";
import { authCommitPending, authGet, authRotate } from "../../ceph/commands/auth.ts";
import { allowKeyType } from "../../ceph/commands/ciphers.ts";
import { type ClusterIdentity, identityOf, recordEntries } from "../../daemons/identity.ts";
import { type KeyRecord, recordOrRooks } from "../../daemons/keys/key-record.ts";
import { isDue, nextKey, type Rotation } from "../../daemons/keys/key-rotation.ts";
import { base64 } from "../../text.ts";
import type { Act } from "../for-steps/act.ts";
import { names } from "../for-steps/names.ts";
import { done, type StepResult, waiting } from "../for-steps/outcome.ts";
import type { World } from "../for-steps/world.ts";
import { explainRotation } from "./explain.ts";

/**
 * Rotates the keys of `mon.` and of the admin if they are due, and returns the identity with them.
 * The admin's next key is valid before the Secret has it, and its old key until a client uses the
 * next one: so the operator can always reach Ceph.
 */
export async function rotateIdentity(
  world: World,
  act: Act,
  { identity, rotation }: { identity: ClusterIdentity | undefined; rotation: Rotation | undefined },
): Promise<StepResult<ClusterIdentity>> {
  if (identity === undefined || rotation === undefined || world.ceph === undefined)
    return { outcome: done, found: identity };
  // The mons must restart with a new key, and could not start with an unreadable ceph.conf.
  // A rotation that has already replaced their key in Ceph goes on.
  const mayRotate =
    world.isOverrideUnreadable !== true ||
    (await replacedMonKey(act, identity, rotation)) !== undefined;
  const due = mayRotate ? rotation : undefined;
  const cached = tasksOf(world, identity, due);
  const isDone = !cached.isAdminDue && !cached.isMonDue && !cached.hasRooks;
  if (isDone && (await replacedMonKey(act, identity, rotation)) === undefined)
    return { outcome: done, found: identity };
  // an outdated record would rotate a key twice
  const place = { namespace: world.context.namespace, name: names.identity };
  const secret = await act.live.get(Secret, place);
  const present = secret && identityOf(secret);
  if (secret === undefined || present === undefined)
    throw new Error(explainRotation({ type: "identityGone" }));
  const { records, isAdminDue, isMonDue } = tasksOf(world, present, due);
  const { quorum_names: quorum, monmap } = world.ceph.status;
  // a mon that misses the change cannot join the others
  const isMonHeld = isMonDue && quorum.length < monmap.num_mons;
  const next: ClusterIdentity = {
    ...present,
    ...records,
    ...(isDone && { monKey: (await replacedMonKey(act, present, rotation)) ?? present.monKey }),
    ...(isAdminDue && {
      adminKey: await nextAdminKey(act, present, rotation),
      adminRecord: rotation.record,
    }),
    ...(isMonDue &&
      !isMonHeld && {
        monKey: await nextMonKey(act, present, rotation),
        monRecord: rotation.record,
      }),
  };
  const data = changedEntries(secret, next);
  const { uid, resourceVersion } = secret.metadata;
  if (Object.keys(data).length > 0)
    await act.kube.mergePatch(Secret, place, { metadata: { uid, resourceVersion }, data });
  return {
    outcome: isMonHeld ? waiting("RotatingKeys", explainRotation({ type: "monsMissing" })) : done,
    found: next,
  };
}

function tasksOf({ cluster }: World, identity: ClusterIdentity, rotation: Rotation | undefined) {
  const adminRecord = recordOrRooks(identity.adminRecord, cluster.status?.cephx?.admin);
  const monRecord = recordOrRooks(identity.monRecord, cluster.status?.cephx?.mon);
  return {
    records: { adminRecord, monRecord },
    hasRooks: adminRecord !== identity.adminRecord || monRecord !== identity.monRecord,
    isAdminDue: isDue(rotation, adminRecord),
    isMonDue: isMonKeyDue(rotation, monRecord),
  };
}

/**
 * Mons of versions without key types read their key only from their own files, and cannot rotate
 * it.
 */
export function isMonKeyDue(
  rotation: Rotation | undefined,
  record: KeyRecord | undefined,
): boolean {
  return rotation?.type !== undefined && isDue(rotation, record);
}

async function nextAdminKey(
  { ceph }: Act,
  { adminUser, adminKey }: ClusterIdentity,
  rotation: Rotation,
): Promise<string> {
  // the mons take some seconds to notice that the key of the last rotation is in use
  if ((await authGet(ceph, adminUser))?.pending_key === adminKey)
    await authCommitPending(ceph, adminUser);
  return nextKey(ceph, adminUser, rotation);
}

async function nextMonKey(
  act: Act,
  identity: ClusterIdentity,
  rotation: Rotation,
): Promise<string> {
  const { type = "aes" } = rotation;
  return (
    (await replacedMonKey(act, identity, rotation)) ??
    authRotate(act.ceph, "mon.", await allowKeyType(act.ceph, type))
  );
}

/**
 * The key of `mon.` in Ceph if the Secret lacks it: a rotation was interrupted, or two operators
 * have both rotated it.
 */
async function replacedMonKey(
  { ceph }: Act,
  { monKey }: ClusterIdentity,
  { type }: Rotation,
): Promise<string | undefined> {
  if (type === undefined) return undefined;
  const key = (await authGet(ceph, "mon."))?.key;
  return key !== undefined && key !== monKey && cephxKeyType(key) === type ? key : undefined;
}

/** The entries in which the Secret differs from the identity, in base64. */
function changedEntries(
  { data = {} }: Secret,
  { monKey, adminKey, monRecord, adminRecord }: ClusterIdentity,
): Record<string, string> {
  const wanted = {
    "mon-secret": monKey,
    "ceph-secret": adminKey,
    // the name of Rook's first releases
    ...("admin-secret" in data && { "admin-secret": adminKey }),
    ...(monRecord && { [recordEntries.mon]: JSON.stringify(monRecord) }),
    ...(adminRecord && { [recordEntries.admin]: JSON.stringify(adminRecord) }),
  };
  const encoded = Object.entries(wanted).map(([entry, text]) => [entry, base64(text)] as const);
  return Object.fromEntries(encoded.filter(([entry, value]) => data[entry] !== value));
}
