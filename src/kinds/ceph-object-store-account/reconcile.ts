import { accountIdOf, CephObjectStoreAccount, rootSecretOf } from "../../api/ceph-object-store-account/ceph-object-store-account.ts";
import { createAccount, getAccount, type RgwAccount, renameAccount } from "../../ceph/gateway/accounts.ts";
import { type Gateway, refusalCode } from "../../ceph/gateway/gateway.ts";
import { getUser, keysOf, removeUser } from "../../ceph/gateway/users.ts";
import { isOwnedBy, Secret } from "../../kube/index.ts";
import type { HoldingSteps, OwnStatus } from "../../reconcile/child-work.ts";
import { hasFinalizer } from "../../reconcile/finalizer.ts";
import { handOut } from "../../reconcile/hand-out.ts";
import { type ReachedStore, reachStore } from "../../reconcile/in-store.ts";
import { olderOf } from "../../reconcile/older-of.ts";
import { blocked, done, notYet, type StepOutcome } from "../../reconcile/outcome.ts";
import type { Act, ChildWorld } from "../../reconcile/pass.ts";
import { isDone, type StepResult } from "../../reconcile/steps.ts";
import { ensureRgwUser, labelValue, userSecret } from "../../rgw/store-users.ts";
import { type AccountFact, explainAccount } from "./explain.ts";

type World = ChildWorld<CephObjectStoreAccount>;

/** Runs all steps in order: the account, its root user, and that user's Secret. */
export async function reconcileAccount(world: World, act: Act, { run, hold }: HoldingSteps): Promise<OwnStatus<CephObjectStoreAccount>> {
  const { object, namespace } = world;
  // Rook takes the id in the status as proof that the account is this object's
  const known = hasFinalizer(CephObjectStoreAccount, object) ? { accountID: accountIdOf(object) } : {};
  const { found: reached } = await run("store", () => reachStore(act.kube, { namespace, name: object.spec.store }));
  if (reached === undefined) return known;
  const { gateway } = reached;
  const { found: seen } = await run("observation", () => observeAccount(world, act, gateway));
  if (seen === undefined) return {};
  await hold();
  if (!isDone(await run("account", () => ensureAccount(world, act, gateway, seen.account)))) return known;
  const accountID = accountIdOf(object);
  if (object.spec.rootUser?.skipCreate === true) {
    await run("root user", () => removeRootUser(world, act, gateway));
    return { accountID };
  }
  const root = await run("root user", () => ensureRootUser(world, act, reached));
  return isDone(root) ? { accountID, rootAccountSecretName: rootSecretOf(object) } : { accountID };
}

const taken = (fact: AccountFact) => blocked("AccountTaken", explainAccount(fact), 10_000);

/** Whether an older object has created the account with the same id. */
export function hasOlderRival(object: CephObjectStoreAccount, all: readonly CephObjectStoreAccount[]): boolean {
  const creators = all.filter((each) => hasFinalizer(CephObjectStoreAccount, each));
  return olderOf(object, creators, (each) => `${each.spec.store} ${accountIdOf(each)}`) !== undefined;
}

/** Finds the account, if it exists; nothing if it is not this object's, whose root user would get all its buckets. */
async function observeAccount(
  { object, namespace }: World,
  { kube, ceph }: Act,
  gateway: Gateway,
): Promise<StepResult<{ readonly account: RgwAccount | undefined }>> {
  const id = accountIdOf(object);
  try {
    const account = await getAccount(ceph, gateway, id);
    // the finalizer is added before the account is created
    const isForeign = account !== undefined && object.spec.accountID !== undefined && !hasFinalizer(CephObjectStoreAccount, object);
    if (isForeign || hasOlderRival(object, await kube.list(CephObjectStoreAccount, { namespace })))
      return { outcome: taken({ type: "idTaken", id }) };
    return { outcome: done, found: { account } };
  } catch (error) {
    if (refusalCode(error) !== "MethodNotAllowed") throw error;
    return { outcome: blocked("AccountsNotSupported", explainAccount({ type: "tooOld", store: gateway.store }), 30_000) };
  }
}

async function ensureAccount({ object, name }: World, { ceph }: Act, gateway: Gateway, found?: RgwAccount): Promise<StepOutcome<string>> {
  const wanted = { id: accountIdOf(object), name: object.spec.name ?? name };
  try {
    if (found?.name !== wanted.name) await (found === undefined ? createAccount : renameAccount)(ceph, gateway, wanted);
    return done;
  } catch (error) {
    if (!["AccountAlreadyExists", "BucketAlreadyExists"].includes(refusalCode(error) ?? "")) throw error;
    return taken({ type: "nameTaken", name: wanted.name });
  }
}

/** Its id is the UID of the object, as with Rook. */
async function ensureRootUser(world: World, act: Act, { store, gateway }: ReachedStore): Promise<StepOutcome<string>> {
  const { object, name, namespace, owner } = world;
  const displayName = object.spec.rootUser?.displayName ?? `root-${name}`.slice(0, 64);
  const wanted = { uid: owner.uid, displayName, hasKey: true, accountId: accountIdOf(object), isRoot: true } as const;
  try {
    const user = await ensureRgwUser(act.ceph, gateway, wanted, await getUser(act.ceph, gateway, owner.uid));
    if (user === undefined) return notYet;
    const labels = {
      cephObjectStoreAccountName: labelValue(name),
      cephObjectStoreName: labelValue(gateway.store),
      cephObjectStoreNamespace: namespace,
    };
    return await handOut(world, act, Secret, userSecret(store, keysOf(user), { name: rootSecretOf(object), labels }));
  } catch (error) {
    if (refusalCode(error) !== "UserAlreadyExists") throw error;
    return taken({ type: "rootNameTaken", name: displayName });
  }
}

async function removeRootUser({ object, namespace, owner }: World, { kube, ceph }: Act, gateway: Gateway): Promise<StepOutcome<never>> {
  if ((await getUser(ceph, gateway, owner.uid)) !== undefined) await removeUser(ceph, gateway, owner.uid);
  const key = { namespace, name: rootSecretOf(object) };
  const secret = await kube.get(Secret, key);
  if (secret !== undefined && isOwnedBy(secret, owner.uid)) await kube.delete(Secret, key, { uid: secret.metadata.uid ?? "" });
  return done;
}
