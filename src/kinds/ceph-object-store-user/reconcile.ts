import { accountIdOf, CephObjectStoreAccount } from "../../api/ceph-object-store-account/ceph-object-store-account.ts";
import { type CephObjectStoreUser, storeOfUser, userSecretOf } from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
import type { S3Keys } from "../../ceph/ceph.ts";
import { getAccount } from "../../ceph/gateway/accounts.ts";
import { type Gateway, refusalCode } from "../../ceph/gateway/gateway.ts";
import { changeCaps, getUser, keysOf, putKey, type RgwUser, removeKey } from "../../ceph/gateway/users.ts";
import { isDnsSubdomain, Secret } from "../../kube/index.ts";
import type { HoldingSteps, OwnStatus } from "../../reconcile/child-work.ts";
import { hasFinalizer } from "../../reconcile/finalizer.ts";
import { secretText } from "../../reconcile/find-gateway.ts";
import { handOut } from "../../reconcile/hand-out.ts";
import { type ReachedStore, reachStore } from "../../reconcile/in-store.ts";
import { blocked, done, notYet, type StepOutcome, waiting } from "../../reconcile/outcome.ts";
import type { Act, ChildWorld } from "../../reconcile/pass.ts";
import { isDone, type StepResult } from "../../reconcile/steps.ts";
import { ensureRgwUser, labelValue, userSecret } from "../../rgw/store-users.ts";
import { capabilityChanges, isCreator, refusalOf, wantedUser, yieldToOlder } from "./decide.ts";
import { explainStoreUser } from "./explain.ts";
import { usersOf } from "./observe.ts";

type World = ChildWorld<CephObjectStoreUser>;

/** Runs all steps in order. New keys reach the Secret before former ones are removed. */
export async function reconcileStoreUser(world: World, act: Act, { run, hold }: HoldingSteps): Promise<OwnStatus<CephObjectStoreUser>> {
  const { object, name, namespace } = world;
  const { found: reached } = await run("store", () => reachStore(act.kube, storeOfUser(object)));
  if (reached === undefined) return {};
  const { store, gateway } = reached;
  const { found: seen } = await run("observation", () => observeUser(world, act, reached));
  if (seen === undefined) return {};
  if (seen.user === undefined) await hold();
  const wanted = wantedUser(object, seen.accountId);
  const { found: user } = await run("user", () =>
    orRefused(async () => {
      const found = await ensureRgwUser(act.ceph, gateway, wanted, seen.user);
      return { outcome: found === undefined ? notYet : done, found };
    }),
  );
  if (user === undefined) return {};
  await run("capabilities", () => orRefused(() => ensureCapabilities(world, act, gateway, user)));
  const { found: given } = await run("keys", () => orRefused(() => ensureGivenKeys(world, act, gateway, user)));
  if (given === undefined) return {};
  const labels = { app: "rook-ceph-rgw", user: labelValue(name), rook_cluster: namespace, rook_object_store: labelValue(gateway.store) };
  const secret = userSecret(store, wanted.hasKey ? keysOf(user) : given.keys.slice(0, 1), { name: userSecretOf(object), labels });
  if (!isDone(await run("secret", () => handOut(world, act, Secret, secret)))) return {};
  if (wanted.hasKey) return { info: { secretName: secret.name } };
  await run("former keys", () => removeOtherKeys(act, gateway, user, given.keys));
  return { info: { secretName: secret.name }, keys: given.secrets };
}

/** Finds the user, if it exists, and the id of its account; nothing if the object may not manage it. */
async function observeUser(
  { object, name, namespace }: World,
  { kube, ceph }: Act,
  { store, gateway }: ReachedStore,
): Promise<StepResult<{ readonly user: RgwUser | undefined; readonly accountId: string | undefined }>> {
  const all = await usersOf(kube, store);
  const refusal = refusalOf(object, store, all);
  if (refusal !== undefined) return { outcome: refusal };
  const user = await getUser(ceph, gateway, name);
  const yielding = user === undefined ? yieldToOlder(object, store, all) : undefined;
  if (yielding !== undefined) return { outcome: yielding };
  const isAdopted = user !== undefined && !isCreator(object);
  if (isAdopted && namespace !== store.metadata.namespace)
    return { outcome: blocked("UserTaken", explainStoreUser({ type: "exists", user: name }), 10_000) };
  const remarks = isAdopted ? [explainStoreUser({ type: "adopted", user: name })] : [];
  const account = object.spec.accountRef?.name;
  if (account === undefined) return { outcome: done, found: { user, accountId: undefined }, remarks };
  const found = isDnsSubdomain(account) ? await kube.get(CephObjectStoreAccount, { namespace, name: account }) : undefined;
  const isUsable = found?.spec.store === gateway.store && hasFinalizer(CephObjectStoreAccount, found);
  const accountId = isUsable ? (await getAccount(ceph, gateway, accountIdOf(found)))?.id : undefined;
  if (accountId === undefined)
    return { outcome: waiting("AccountNotReady", explainStoreUser({ type: "accountMissing", account, store: gateway.store }), 5000) };
  if (user !== undefined && user.account_id !== accountId) remarks.push(explainStoreUser({ type: "outsideAccount", account }));
  return { outcome: done, found: { user, accountId }, remarks };
}

/** Turns the refusals that a user can mend into an outcome. */
async function orRefused<T>(step: () => Promise<StepResult<T>>): Promise<StepResult<T>> {
  try {
    return await step();
  } catch (error) {
    const code = refusalCode(error);
    if (code !== "KeyExists" && code !== "InvalidCapability" && code !== "UserAlreadyExists") throw error;
    return { outcome: blocked("UserRefused", explainStoreUser({ type: "refused", code }), 10_000) };
  }
}

async function ensureCapabilities({ object, name }: World, { ceph }: Act, gateway: Gateway, user: RgwUser): Promise<StepResult> {
  const changes = capabilityChanges(object, user);
  for (const change of ["rm", "add"] as const) if (changes[change] !== "") await changeCaps(ceph, gateway, name, change, changes[change]);
  return { outcome: done };
}

/** The keys in `spec.keys`, and the Secrets that contain them. */
interface GivenKeys {
  readonly keys: readonly S3Keys[];
  readonly secrets: NonNullable<OwnStatus<CephObjectStoreUser>["keys"]>;
}

/** Gives the user the keys in `spec.keys`, once all of them can be read. */
async function ensureGivenKeys(
  { object, namespace, name }: World,
  act: Act,
  gateway: Gateway,
  user: RgwUser,
): Promise<StepResult<GivenKeys>> {
  const secrets = new Map<string, Secret | undefined>();
  const keys = new Map<string, S3Keys>();
  for (const { accessKeyRef, secretKeyRef } of object.spec.keys ?? []) {
    const texts: string[] = [];
    for (const { name: secret = "", key } of [accessKeyRef, secretKeyRef].filter((ref) => ref !== undefined)) {
      if (!secrets.has(secret)) secrets.set(secret, await act.kube.get(Secret, { namespace, name: secret }));
      const text = secretText(secrets.get(secret), key)?.trim();
      if (!text) return { outcome: blocked("KeysMissing", explainStoreUser({ type: "keyMissing", secret, key }), 10_000) };
      texts.push(text);
    }
    const [accessKey = "", secretKey = ""] = texts;
    keys.set(accessKey, { accessKey, secretKey });
  }
  for (const wanted of keys.values())
    if (!keysOf(user).some(({ accessKey, secretKey }) => accessKey === wanted.accessKey && secretKey === wanted.secretKey))
      await putKey(act.ceph, gateway, name, wanted);
  const read = [...secrets.keys()].sort().map((secret) => {
    const { uid, resourceVersion } = secrets.get(secret)?.metadata ?? {};
    return { name: secret, namespace, uid, resourceVersion };
  });
  return { outcome: done, found: { keys: [...keys.values()], secrets: read } };
}

async function removeOtherKeys({ ceph }: Act, gateway: Gateway, user: RgwUser, wanted: readonly S3Keys[]): Promise<StepOutcome<never>> {
  for (const { accessKey } of keysOf(user))
    if (!wanted.some((each) => each.accessKey === accessKey)) await removeKey(ceph, gateway, user.user_id, accessKey);
  return done;
}
