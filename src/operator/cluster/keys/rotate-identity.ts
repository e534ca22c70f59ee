import { keyOf, Secret, type Stored } from "../../../library/kube/index.ts";
import { cephxKeyType } from "../../ceph/cephx-key.ts";
import { authCommitPending, authGet, authRotate } from "../../ceph/commands/auth.ts";
import { allowKeyType } from "../../ceph/commands/ciphers.ts";
import { type ClusterIdentity, identityOf, recordEntries } from "../../daemons/identity.ts";
import { type KeyRecord, recordOrRooks } from "../../daemons/keys/key-record.ts";
import { isDue, nextKey, type Rotation } from "../../daemons/keys/key-rotation.ts";
import { planIdentityKeys } from "../../daemons/keys/plan-identity.ts";
import { base64 } from "../../text.ts";
import type { Act } from "../for-steps/act.ts";
import { names } from "../for-steps/names.ts";
import { done, type StepResult, waiting } from "../for-steps/outcome.ts";
import type { World } from "../for-steps/world.ts";
import { explainRotation } from "./explain.ts";

/**
 * Rotates the keys of `mon.` and of the admin if they are due, and returns the identity with them.
 * `planIdentityKeys` gives the order, in which the operator can always reach Ceph.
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
  const { adminUser, adminKey } = present;
  const replaced = await replacedMonKey(act, present, rotation);
  const actions = planIdentityKeys({
    isAdminDue,
    isMonDue,
    isAdminKeyPending: isAdminDue && (await authGet(act.ceph, adminUser))?.pending_key === adminKey,
    isMonKeyReplaced: replaced !== undefined,
    areAllMonsInQuorum: quorum.length >= monmap.num_mons,
  });

  let next: ClusterIdentity = { ...present, ...records };
  let stored = secret;
  const store = async (changed: Partial<ClusterIdentity>) => {
    next = { ...next, ...changed };
    stored = await writeIdentity(act, stored, next);
  };
  const monRecord = isMonDue ? rotation.record : next.monRecord;
  for (const action of actions) {
    if (action === "storeMon") await store({ monKey: replaced ?? present.monKey, monRecord });
    if (action === "commitAdmin") await authCommitPending(act.ceph, adminUser);
    if (action === "rotateAdmin") {
      const key = await nextKey(act.ceph, adminUser, rotation);
      await store({ adminKey: key, adminRecord: rotation.record });
    }
    if (action === "rotateMon") {
      const type = await allowKeyType(act.ceph, rotation.type ?? "aes");
      await store({ monKey: await authRotate(act.ceph, "mon.", type), monRecord });
    }
  }
  // the records that Rook has left in the status
  if (actions.length === 0) await store({});
  const isMonHeld = isMonKeyDue(due, next.monRecord);
  return {
    outcome: isMonHeld ? waiting("RotatingKeys", explainRotation({ type: "monsMissing" })) : done,
    found: next,
  };
}

/** Writes the keys and records that differ, unless the Secret has changed since it was read. */
export async function writeIdentity(
  { kube }: Pick<Act, "kube">,
  secret: Stored<Secret>,
  identity: ClusterIdentity,
): Promise<Stored<Secret>> {
  const data = changedEntries(secret, identity);
  if (Object.keys(data).length === 0) return secret;
  const { uid, resourceVersion } = secret.metadata;
  return kube.mergePatch(Secret, keyOf(secret), { metadata: { uid, resourceVersion }, data });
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

/** The key of `mon.` in Ceph, if the Secret lacks it. */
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
