import { accountIdOf, CephObjectStoreAccount } from "../../api/ceph-object-store-account/ceph-object-store-account.ts";
import { CephObjectStoreUser } from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
import { listAccountUsers, removeAccount } from "../../ceph/gateway/accounts.ts";
import { listBuckets, purgeBucket } from "../../ceph/gateway/buckets.ts";
import { type Gateway, refusalCode } from "../../ceph/gateway/gateway.ts";
import { getUser, keysOf, removeUser } from "../../ceph/gateway/users.ts";
import type { Dependents } from "../../reconcile/dependents.ts";
import { reachStoreIfAny } from "../../reconcile/in-store.ts";
import { isForced } from "../../reconcile/is-forced.ts";
import { blocked, done, type StepOutcome } from "../../reconcile/outcome.ts";
import type { Act, ChildWorld } from "../../reconcile/pass.ts";
import { explainAccount } from "./explain.ts";
import { hasOlderRival } from "./reconcile.ts";

type World = ChildWorld<CephObjectStoreAccount>;

/** The users in the account, and its buckets unless the deletion is forced. Only its root user can list what has no object. */
export async function dependentsOfAccount({ object, namespace, name, owner }: World, act: Act): Promise<Dependents[]> {
  const users = (await act.live.list(CephObjectStoreUser, { namespace }))
    .filter(({ spec }) => spec.accountRef?.name === name && spec.store === object.spec.store)
    .map(({ metadata }) => metadata.name ?? "");
  const { found } = await reachStoreIfAny(act, { namespace, name: object.spec.store });
  const buckets = found === undefined || isForced(object) ? [] : await listBuckets(act.ceph, found.gateway, owner.uid);
  const others = found === undefined ? [] : (await membersOf(act, found.gateway, owner.uid)).filter((id) => !users.includes(id));
  return [
    { what: CephObjectStoreUser.kind, count: users.length, names: users.sort() },
    { what: "users", count: others.length, names: others },
    { what: "buckets", count: buckets.length, names: buckets },
  ].filter(({ count }) => count > 0);
}

async function membersOf({ ceph }: Act, gateway: Gateway, rootId: string): Promise<string[]> {
  const root = await getUser(ceph, gateway, rootId);
  const [keys] = root === undefined ? [] : keysOf(root);
  return keys === undefined ? [] : listAccountUsers(ceph, { ...gateway, keys });
}

/** Removes the root user and the account; before them, if the deletion is forced, its buckets. */
export async function removeStoreAccount({ object, namespace, owner }: World, act: Act): Promise<StepOutcome<string>> {
  const { ceph, live } = act;
  const { outcome, found } = await reachStoreIfAny(act, { namespace, name: object.spec.store });
  if (found === undefined || hasOlderRival(object, await live.list(CephObjectStoreAccount, { namespace }))) return outcome;
  const { gateway } = found;
  if (isForced(object)) for (const bucket of await listBuckets(ceph, gateway, owner.uid)) await purgeBucket(ceph, gateway, bucket);
  await removeUser(ceph, gateway, owner.uid);
  const id = accountIdOf(object);
  try {
    await removeAccount(ceph, gateway, id);
    return done;
  } catch (error) {
    const code = refusalCode(error);
    if (code === "MethodNotAllowed") return done;
    if (code !== "BucketNotEmpty" && code !== "BucketAlreadyExists") throw error;
    return blocked("AccountInUse", explainAccount({ type: "inUse", id, by: code === "BucketNotEmpty" ? "user" : "bucket" }), 10_000);
  }
}
