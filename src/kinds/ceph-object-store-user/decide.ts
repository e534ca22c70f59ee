import { allowsUsersIn, type CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import { CephObjectStoreUser, displayNameOf, storeOfUser } from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
import { limitOf } from "../../api/shared/limit.ts";
import { isReservedUid } from "../../api/shared/reserved-uid.ts";
import { quotaOf } from "../../ceph/gateway/admin-ops.ts";
import type { RgwUser } from "../../ceph/gateway/users.ts";
import { hasFinalizer } from "../../reconcile/finalizer.ts";
import { olderOf } from "../../reconcile/older-of.ts";
import { blocked, type StepOutcome } from "../../reconcile/outcome.ts";
import type { WantedUser } from "../../rgw/store-users.ts";
import { explainStoreUser } from "./explain.ts";

/** Whether the operator, or Rook, has created the user for this object: the finalizer is added just before. */
export function isCreator(object: CephObjectStoreUser): boolean {
  return hasFinalizer(CephObjectStoreUser, object);
}

/** Why the object may neither change nor remove its user; undefined if it may. `all` are the objects of all namespaces. */
export function refusalOf(
  object: CephObjectStoreUser,
  store: CephObjectStore,
  all: readonly CephObjectStoreUser[],
): StepOutcome<"NamespaceNotAllowed" | "UserTaken"> | undefined {
  const { namespace = "", name: user = "" } = object.metadata;
  if (!allowsUsersIn(store, namespace))
    return blocked("NamespaceNotAllowed", explainStoreUser({ type: "namespaceNotAllowed", store: storeOf(object), namespace }));
  if (isReservedUid(user)) return blocked("UserTaken", explainStoreUser({ type: "reserved", user }));
  const rivals = rivalsOf(object, store, all).filter(isCreator);
  return takenBy(isCreator(object) ? olderOf(object, rivals, storeOf) : rivals[0]);
}

/** Why the object must not create its user: an older one is about to. Objects that waited for their store have their passes together. */
export function yieldToOlder(
  object: CephObjectStoreUser,
  store: CephObjectStore,
  all: readonly CephObjectStoreUser[],
): StepOutcome<"UserTaken"> | undefined {
  return isCreator(object) ? undefined : takenBy(olderOf(object, rivalsOf(object, store, all), storeOf));
}

const storeOf = (object: CephObjectStoreUser) => `${storeOfUser(object).namespace}/${storeOfUser(object).name}`;

/** The other objects that may have the same user. */
function rivalsOf(object: CephObjectStoreUser, store: CephObjectStore, all: readonly CephObjectStoreUser[]): CephObjectStoreUser[] {
  return all.filter(
    (each) =>
      each.metadata.name === object.metadata.name &&
      each.metadata.uid !== object.metadata.uid &&
      storeOf(each) === storeOf(object) &&
      allowsUsersIn(store, each.metadata.namespace ?? ""),
  );
}

function takenBy(other: CephObjectStoreUser | undefined): StepOutcome<"UserTaken"> | undefined {
  const { name: user = "", namespace = "" } = other?.metadata ?? {};
  return other && blocked("UserTaken", explainStoreUser({ type: "managedByOther", user, namespace }), 10_000);
}

/** The user that the spec describes. */
export function wantedUser(object: CephObjectStoreUser, accountId: string | undefined): WantedUser {
  const { quotas, opMask, keys = [] } = object.spec;
  const operations = (["read", "write", "delete"] as const).filter((operation) => opMask?.includes(operation) ?? true);
  return {
    uid: object.metadata.name ?? "",
    displayName: displayNameOf(object),
    maxBuckets: Math.max(-1, quotas?.maxBuckets ?? 1000),
    opMask: operations.join(", ") || "<none>",
    quota: quotaOf(limitOf(quotas?.maxSize), limitOf(quotas?.maxObjects)),
    hasKey: keys.length === 0,
    accountId,
  };
}

/** Fields whose capability has another name in RGW. */
const capabilityTypes: Readonly<Record<string, string>> = {
  user: "users",
  bucket: "buckets",
  userInfoWithoutKeys: "user-info-without-keys",
};

/** The capabilities to add and to remove, such as `users=read;users=write`; empty for none. What stays is never removed in between. */
export function capabilityChanges({ spec }: CephObjectStoreUser, user: RgwUser): { readonly add: string; readonly rm: string } {
  const split = (type: string, perm = "") =>
    ["read", "write"].filter((each) => perm === "*" || perm.includes(each)).map((each) => `${type}=${each}`);
  const wanted = new Set(Object.entries(spec.capabilities ?? {}).flatMap(([field, perm]) => split(capabilityTypes[field] ?? field, perm)));
  const found = new Set(user.caps.flatMap(({ type, perm }) => split(type, perm)));
  const without = (some: ReadonlySet<string>, others: ReadonlySet<string>) => [...some].filter((each) => !others.has(each)).join(";");
  return { add: without(wanted, found), rm: without(found, wanted) };
}
