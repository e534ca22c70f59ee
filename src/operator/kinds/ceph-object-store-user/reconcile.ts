import { isDeepStrictEqual } from "node:util";
import { isDnsSubdomain, Secret } from "../../../library/kube/index.ts";
import { allowsUsersIn } from "../../api/ceph-object-store/ceph-object-store.ts";
import {
  accountIdOf,
  CephObjectStoreAccount,
} from "../../api/ceph-object-store-account/ceph-object-store-account.ts";
import {
  type CephObjectStoreUser,
  storeOfUser,
  userSecretOf,
} from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
import type { S3Keys } from "../../ceph/ceph.ts";
import { fitsEnvironment } from "../../ceph/exec/radosgw-admin.ts";
import { getAccount } from "../../ceph/gateway/accounts.ts";
import { type Gateway, refusalCode } from "../../ceph/gateway/gateway.ts";
import {
  activeKeysOf,
  changeCaps,
  keysOf,
  type RgwUser,
  setUserPlacement,
  usableKeysOf,
} from "../../ceph/gateway/users.ts";
import type { HoldingSteps, OwnStatus } from "../../reconciler/child-work.ts";
import { hasFinalizer } from "../../reconciler/deletion/finalizer.ts";
import { gate, nothing } from "../../reconciler/deletion/gate.ts";
import { findHandout, handOut } from "../../reconciler/hand-out.ts";
import { asRemark, asWarning } from "../../reconciler/pass/findings.ts";
import {
  blocked,
  done,
  notYet,
  recheck,
  type StepOutcome,
  waiting,
} from "../../reconciler/pass/outcome.ts";
import type { Act, ChildWorld } from "../../reconciler/pass/pass.ts";
import { isDone, type StepResult } from "../../reconciler/pass/steps.ts";
import { createSecretReader } from "../../reconciler/read-secrets.ts";
import { warnOfSetBack } from "../../reconciler/status/undone-change.ts";
import { findKeyRoute, type KeyRoute, setGivenKey } from "../../rgw/given-keys.ts";
import { type ReachedStore, reachStore } from "../../rgw/in-store.ts";
import { adoptionMark, explainHandOver, ownerMark } from "../../rgw/owner-mark.ts";
import {
  ensureRgwUser,
  labelValue,
  markAsFound,
  revokeKeys,
  revokeReturningKeys,
  userSecret,
} from "../../rgw/store-users.ts";
import { capabilityChanges, differingLimits, wantedUser } from "./decide.ts";
import { explainStoreUser, type StoreUserFact } from "./explain.ts";
import { observeUser, type SeenUser } from "./observe.ts";
import type { StoreUserReason } from "./reasons.ts";

type World = ChildWorld<CephObjectStoreUser>;

/** Runs all steps in order. New keys reach the Secret before former ones are removed. */
export async function reconcileStoreUser(
  world: World,
  act: Act,
  { run, hold }: HoldingSteps<StoreUserReason>,
): Promise<OwnStatus<CephObjectStoreUser>> {
  const { object, name, namespace } = world;
  const { found: reached } = await run("store", () => reachStore(act.kube, storeOfUser(object)));
  if (reached === undefined) return {};
  const { store, gateway } = reached;
  const { found: seen } = await run("user lookup", async () => ({
    outcome: done,
    found: await observeUser(world, act, reached),
  }));
  if (seen === undefined) return {};
  const { tenure } = seen;
  // an earlier release takes the finalizer as the permission to remove the user
  if (tenure === "own") await hold();
  const { found: account } = await run("admission", () => admit(world, act, reached, seen));
  if (account === undefined) return {};
  const labels = {
    app: "rook-ceph-rgw",
    user: labelValue(name),
    rook_cluster: namespace,
    rook_object_store: labelValue(gateway.store),
  };
  const info = { secretName: userSecretOf(object) };
  const handOutKeys = (keys: readonly S3Keys[]) =>
    handOut(world, act, Secret, {
      ...userSecret(store, keys, { name: info.secretName, labels }),
      template: object.spec.secretTemplate,
    });
  if (seen.tenure === "borrowed") {
    const borrowed = await run("borrowed keys", async () => {
      await markAsFound(act.ceph, gateway, seen.user, object);
      return handOutKeys(usableKeysOf(seen.user));
    });
    return isDone(borrowed) ? { info } : {};
  }
  if (tenure === "new") await hold();
  const wanted = {
    ...wantedUser(object, account.id),
    mark: tenure === "adopted" ? adoptionMark(object) : ownerMark(object),
  };
  const { found: user } = await run("user", () =>
    orRefused(async () => {
      const found = await ensureRgwUser(act.ceph, gateway, wanted, seen.user);
      for (const limit of differingLimits(wanted, seen.user)) warnOfSetBack(object, act, limit);
      const isLockedOut =
        found !== undefined && keysOf(found).length > 0 && activeKeysOf(found).length === 0;
      return {
        outcome: found === undefined ? notYet : done,
        found,
        findings: isLockedOut ? [asWarning(explainStoreUser({ type: "lockedOut" }))] : [],
      };
    }),
  );
  if (user === undefined) return {};
  await run("capabilities", () => orRefused(() => ensureCapabilities(world, act, gateway, user)));
  const { found: placed } = await run("placement", () =>
    ensurePlacement(world, act, gateway, user),
  );
  if (placed === undefined) return {};
  const { found: given } = await run("given keys", () =>
    orRefused(() => ensureGivenKeys(world, act, reached, user)),
  );
  if (given === undefined) return {};
  if (
    !isDone(
      await run("secret", () =>
        handOutKeys(wanted.hasKey ? usableKeysOf(user) : given.keys.slice(0, 1)),
      ),
    )
  )
    return {};
  if (wanted.hasKey) return { info: { ...info, ...placed } };
  await run("former keys", () => removeOtherKeys(world, act, reached, { user, given }));
  return { info: { ...info, ...placed }, keys: given.secrets };
}

/** Finds the id of the user's account, if it has one; nothing if the object gets no keys. */
async function admit(
  { object, name, namespace }: World,
  { kube, ceph }: Act,
  { store, gateway }: ReachedStore,
  seen: SeenUser,
): Promise<StepResult<{ readonly id: string | undefined }, StoreUserReason>> {
  if (!allowsUsersIn(store, namespace)) {
    const fact = {
      type: "namespaceNotAllowed",
      store: `${store.metadata.namespace}/${gateway.store}`,
      namespace,
    } as const;
    return { outcome: blocked("NamespaceNotAllowed", explainStoreUser(fact)) };
  }
  if (seen.tenure === "refused") return { outcome: seen.refusal };
  const { user, tenure } = seen;
  const handOver = explainHandOver(object, name);
  const remarks =
    tenure === "adopted" || tenure === "borrowed"
      ? [explainStoreUser({ type: tenure, user: name, handOver })]
      : [];
  const account = object.spec.accountRef?.name;
  if (account === undefined)
    return { outcome: done, found: { id: undefined }, findings: remarks.map(asRemark) };
  const found = isDnsSubdomain(account)
    ? await kube.get(CephObjectStoreAccount, { namespace, name: account })
    : undefined;
  const isUsable =
    found?.spec.store === gateway.store && hasFinalizer(CephObjectStoreAccount, found);
  const accountId = isUsable
    ? (await getAccount(ceph, gateway, accountIdOf(found)))?.id
    : undefined;
  if (accountId === undefined)
    return {
      outcome: waiting(
        "AccountNotReady",
        explainStoreUser({ type: "accountMissing", account, store: gateway.store }),
        recheck.slowWork,
      ),
    };
  if (user !== undefined && user.account_id !== accountId)
    remarks.push(explainStoreUser({ type: "outsideAccount", account }));
  return { outcome: done, found: { id: accountId }, findings: remarks.map(asRemark) };
}

/** Turns the refusals that a user can mend into an outcome. */
async function orRefused<T>(
  step: () => Promise<StepResult<T, StoreUserReason>>,
): Promise<StepResult<T, StoreUserReason>> {
  try {
    return await step();
  } catch (error) {
    const code = refusalCode(error);
    if (code !== "KeyExists" && code !== "InvalidCapability" && code !== "UserAlreadyExists")
      throw error;
    return {
      outcome: blocked("UserRefused", explainStoreUser({ type: "refused", code }), recheck.repair),
    };
  }
}

async function ensureCapabilities(
  { object, name }: World,
  { ceph }: Act,
  gateway: Gateway,
  user: RgwUser,
): Promise<StepResult<never, StoreUserReason>> {
  const changes = capabilityChanges(object, user);
  for (const change of ["rm", "add"] as const)
    if (changes[change] !== "") await changeCaps(ceph, gateway, name, change, changes[change]);
  return { outcome: done };
}

/**
 * Sets the placement of the spec, and finds the one that the user then has. What the spec leaves
 * out stays. If RGW refuses it, the first keys wait, because a bucket in the wrong placement cannot
 * move; keys that are in use must stay replaceable.
 */
async function ensurePlacement(
  { object, name, namespace }: World,
  { ceph, live }: Act,
  gateway: Gateway,
  user: RgwUser,
): Promise<StepResult<Readonly<Record<string, string>>, StoreUserReason>> {
  const infoOf = (
    defaultPlacement: string | undefined,
    defaultStorageClass: string | undefined,
  ) => ({
    ...(defaultPlacement && { defaultPlacement }),
    ...(defaultStorageClass && { defaultStorageClass }),
  });
  const present = infoOf(user.default_placement, user.default_storage_class);
  const {
    defaultPlacement: placement = user.default_placement,
    defaultStorageClass: storageClass,
  } = object.spec;
  const hasClass =
    storageClass === undefined || storageClass === (user.default_storage_class || "STANDARD");
  if (!placement || (placement === user.default_placement && hasClass))
    return { outcome: done, found: present };
  try {
    await setUserPlacement(ceph, gateway, name, placement, storageClass);
  } catch (error) {
    if (refusalCode(error) !== "InvalidArgument") throw error;
    const outcome = blocked(
      "UserRefused",
      explainStoreUser({ type: "placeRefused", placement, storageClass }),
      recheck.repair,
    );
    const { found: secret } = await findHandout(live, Secret, {
      namespace,
      name: userSecretOf(object),
    });
    return secret === undefined ? { outcome } : { outcome, found: present };
  }
  return { outcome: done, found: infoOf(placement, storageClass) };
}

/** The keys in `spec.keys`, and the Secrets that contain them. */
interface GivenKeys {
  readonly keys: readonly S3Keys[];
  readonly secrets: NonNullable<OwnStatus<CephObjectStoreUser>["keys"]>;
  /** Whether they travel in the line of a request, which the status then says. */
  readonly areLogged?: boolean;
}

/** Gives the user the keys in `spec.keys`, once all of them can be read. */
async function ensureGivenKeys(
  { object, namespace, name }: World,
  act: Act,
  reached: ReachedStore,
  user: RgwUser,
): Promise<StepResult<GivenKeys, StoreUserReason>> {
  const secrets = createSecretReader(act.kube, namespace, "KeysMissing");
  const read = async (ref: { name?: string | undefined; key: string } | undefined) =>
    ref === undefined
      ? ""
      : secrets.text({ name: ref.name, key: ref.key, of: "spec.keys" }, (text) => text.trim());
  const keys = new Map<string, S3Keys>();
  for (const { accessKeyRef, secretKeyRef } of object.spec.keys ?? []) {
    const accessKey = await read(accessKeyRef);
    keys.set(accessKey, { accessKey, secretKey: await read(secretKeyRef) });
  }
  const outcome = secrets.outcome();
  if (!isDone({ outcome })) return { outcome };
  const found = { keys: [...keys.values()], secrets: secrets.versions() };
  if (keys.size === 0) return { outcome, found };
  // a key that an administrator has deactivated counts: setting it again would not activate it
  const missing = found.keys.filter(
    (wanted) => !keysOf(user).some((each) => isDeepStrictEqual(each, wanted)),
  );
  const route = await findKeyRoute(act, reached);
  if (route === undefined) {
    if (missing.length === 0) return { outcome, found };
    const fact = { type: "zoneUnknown", store: reached.gateway.store } as const;
    return { outcome: waiting("StoreNotReady", explainStoreUser(fact), recheck.slowWork) };
  }
  for (const each of missing)
    await setGivenKey(act.ceph, reached, route, { uid: name, keys: each });
  return {
    outcome,
    found: { ...found, areLogged: route.type === "requestLine" },
    findings: exposuresOf(route, found.keys).map(explainStoreUser).map(asRemark),
  };
}

/** Where others can read keys that are set by this route. */
function exposuresOf(route: KeyRoute, keys: readonly S3Keys[]): StoreUserFact[] {
  if (route.type === "requestLine") return [{ type: "keysInLog", because: route.because }];
  return keys.every(({ secretKey }) => fitsEnvironment(secretKey))
    ? []
    : [{ type: "keyWithSpace" }];
}

/** Removes the keys that `spec.keys` lacks. */
async function removeOtherKeys(
  { name, owner }: World,
  act: Act,
  reached: ReachedStore,
  { user, given }: { readonly user: RgwUser; readonly given: GivenKeys },
): Promise<StepOutcome<StoreUserReason>> {
  const keys = keysOf(user).filter(
    ({ accessKey }) => !given.keys.some((each) => each.accessKey === accessKey),
  );
  const permit = await gate(act, {
    what: `remove keys of user ${name}`,
    request: { yes: "spec.keys lists others" },
    // a pass over any other user has ended before its first change
    ownership: { yes: "this object has created or adopted the user" },
    contents: nothing,
  });
  if (permit.state !== "permitted") return permit;
  if (given.areLogged === true)
    await revokeReturningKeys(permit, reached, { uid: name, keys, holder: owner.uid });
  else await revokeKeys(permit, reached, { uid: name, keys });
  return done;
}
