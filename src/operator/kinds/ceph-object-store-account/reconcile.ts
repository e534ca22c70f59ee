import { isOwnedBy, Secret } from "../../../library/kube/index.ts";
import {
  accountIdOf,
  CephObjectStoreAccount,
  rootSecretOf,
} from "../../api/ceph-object-store-account/ceph-object-store-account.ts";
import { createAccount, renameAccount } from "../../ceph/gateway/accounts.ts";
import { type Gateway, refusalCode, unlessRefused } from "../../ceph/gateway/gateway.ts";
import { type RgwUser, usableKeysOf } from "../../ceph/gateway/users.ts";
import type { HoldingSteps, OwnStatus } from "../../reconciler/child-work.ts";
import { hasFinalizer } from "../../reconciler/deletion/finalizer.ts";
import { handOut } from "../../reconciler/hand-out.ts";
import { olderOf } from "../../reconciler/older-of.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { blocked, done, notYet, recheck, type StepOutcome } from "../../reconciler/pass/outcome.ts";
import type { Act, ChildWorld } from "../../reconciler/pass/pass.ts";
import { isDone, type StepResult } from "../../reconciler/pass/steps.ts";
import { type ReachedStore, reachStore } from "../../rgw/in-store.ts";
import { adoptionMark, ownerMark } from "../../rgw/owner-mark.ts";
import { ensureRgwUser, labelValue, userSecret } from "../../rgw/store-users.ts";
import { type AccountFact, explainAccount } from "./explain.ts";
import { observeAccount, type SeenAccount } from "./observe.ts";
import type { StoreAccountReason } from "./reasons.ts";
import { removeRootUser } from "./remove.ts";

type World = ChildWorld<CephObjectStoreAccount>;

/** Runs all steps in order: the account, its root user, and that user's Secret. */
export async function reconcileAccount(
  world: World,
  act: Act,
  { run, hold }: HoldingSteps<StoreAccountReason>,
): Promise<OwnStatus<CephObjectStoreAccount>> {
  const { object, namespace } = world;
  const { found: reached } = await run("store", () =>
    reachStore(act.kube, { namespace, name: object.spec.store }),
  );
  if (reached === undefined) return { accountID: object.status?.accountID };
  const { gateway } = reached;
  const { found: seen } = await run("account lookup", () => admit(world, act, gateway));
  if (seen === undefined) return {};
  await hold();
  const isEnsured = isDone(await run("account", () => ensureAccount(world, act, gateway, seen)));
  // Rook takes the id in the status as proof that the account is this object's
  const accountID =
    seen.isOwn || (seen.account === undefined && isEnsured) ? accountIdOf(object) : undefined;
  if (!isEnsured) return { accountID };
  if (object.spec.rootUser?.skipCreate === true) {
    await run("root user removal", () => dropRootUser(world, act, gateway, seen.root));
    return { accountID };
  }
  const root = await run("root user", () => ensureRootUser(world, act, reached, seen));
  return isDone(root) ? { accountID, rootAccountSecretName: rootSecretOf(object) } : { accountID };
}

const taken = (fact: AccountFact) => blocked("AccountTaken", explainAccount(fact), recheck.repair);

/**
 * Finds the account, if it exists; nothing if the object must not enter it, because a root user
 * gets all its buckets.
 */
async function admit(
  { object, namespace }: World,
  { kube, ceph }: Act,
  gateway: Gateway,
): Promise<StepResult<SeenAccount, StoreAccountReason>> {
  const id = accountIdOf(object);
  const found = await unlessRefused(observeAccount(ceph, gateway, object), "AccessDenied");
  if (found === undefined)
    return {
      outcome: blocked(
        "AccountsNotSupported",
        explainAccount({ type: "denied", store: gateway.store }),
        recheck.repair,
      ),
    };
  if (found === "unsupported")
    return {
      outcome: blocked(
        "AccountsNotSupported",
        explainAccount({ type: "tooOld", store: gateway.store }),
        recheck.refusal,
      ),
    };
  if (found.isOwn) return { outcome: done, found };
  const holders = (await kube.list(CephObjectStoreAccount, { namespace })).filter((each) =>
    hasFinalizer(CephObjectStoreAccount, each),
  );
  const hasRival =
    olderOf(object, holders, (each) => `${each.spec.store} ${accountIdOf(each)}`) !== undefined;
  // a restored object says with its finalizer that it means the account that exists; from then on,
  // its root user says so too
  const hasEntered = hasFinalizer(CephObjectStoreAccount, object) || found.root?.account_id === id;
  const isStranger = found.account !== undefined && !hasEntered;
  if (isStranger || hasRival) return { outcome: taken({ type: "idTaken", id }) };
  const remarks =
    found.account === undefined
      ? []
      : [explainAccount({ type: "adopted", id, mark: ownerMark(object) })];
  return { outcome: done, found, findings: remarks.map(asRemark) };
}

/**
 * Creates the account, or updates it if it is the object's own. An email that an administrator has
 * set stays.
 */
async function ensureAccount(
  { object, name }: World,
  { ceph }: Act,
  gateway: Gateway,
  { account, isOwn }: SeenAccount,
): Promise<StepOutcome<StoreAccountReason>> {
  const wanted = {
    id: accountIdOf(object),
    name: object.spec.name ?? name,
    email: account?.email ? undefined : ownerMark(object),
  };
  try {
    if (account === undefined) await createAccount(ceph, gateway, wanted);
    else if (isOwn && (account.name !== wanted.name || wanted.email !== undefined))
      await renameAccount(ceph, gateway, wanted);
    return done;
  } catch (error) {
    if (!["AccountAlreadyExists", "BucketAlreadyExists"].includes(refusalCode(error) ?? ""))
      throw error;
    return taken({ type: "nameTaken", name: wanted.name });
  }
}

/** Its id is the UID of the object, as with Rook. */
async function ensureRootUser(
  world: World,
  act: Act,
  { store, gateway }: ReachedStore,
  seen: SeenAccount,
): Promise<StepOutcome<StoreAccountReason>> {
  const { object, name, namespace, owner } = world;
  const displayName = object.spec.rootUser?.displayName ?? `root-${name}`.slice(0, 64);
  const mark = seen.isOwn || seen.account === undefined ? undefined : adoptionMark(object);
  const wanted = {
    uid: owner.uid,
    displayName,
    mark,
    hasKey: true,
    accountId: accountIdOf(object),
    isRoot: true,
  } as const;
  try {
    const user = await ensureRgwUser(act.ceph, gateway, wanted, seen.root);
    if (user === undefined) return notYet;
    const labels = {
      cephObjectStoreAccountName: labelValue(name),
      cephObjectStoreName: labelValue(gateway.store),
      cephObjectStoreNamespace: namespace,
    };
    return await handOut(
      world,
      act,
      Secret,
      userSecret(store, usableKeysOf(user), { name: rootSecretOf(object), labels }),
    );
  } catch (error) {
    if (refusalCode(error) !== "UserAlreadyExists") throw error;
    return taken({ type: "rootNameTaken", name: displayName });
  }
}

async function dropRootUser(
  { object, namespace, owner }: World,
  act: Act,
  gateway: Gateway,
  root?: RgwUser,
): Promise<StepOutcome<never>> {
  const { kube } = act;
  if (root !== undefined)
    await removeRootUser(act, gateway, root, { yes: "spec.rootUser.skipCreate is true" });
  const key = { namespace, name: rootSecretOf(object) };
  const secret = await kube.get(Secret, key);
  if (secret !== undefined && isOwnedBy(secret, owner.uid))
    await kube.delete(Secret, key, { uid: secret.metadata.uid });
  return done;
}
