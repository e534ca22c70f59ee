import {
  type CephObjectStoreUser,
  displayNameOf,
} from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
import { limitOf } from "../../api/shared/limit.ts";
import { quotaOf } from "../../ceph/gateway/admin-ops.ts";
import type { RgwUser } from "../../ceph/gateway/users.ts";
import type { WantedUser } from "../../rgw/store-users.ts";

/** The user that the spec describes. */
export function wantedUser(object: CephObjectStoreUser, accountId: string | undefined): WantedUser {
  const { quotas, opMask, keys = [] } = object.spec;
  const operations = (["read", "write", "delete"] as const).filter(
    (operation) => opMask?.includes(operation) ?? true,
  );
  return {
    uid: object.metadata.name,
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

/**
 * The capabilities to add and to remove, such as `users=read;users=write`; empty for none. What
 * stays is never removed in between.
 */
export function capabilityChanges(
  { spec }: CephObjectStoreUser,
  user: RgwUser,
): { readonly add: string; readonly rm: string } {
  const split = (type: string, perm = "") =>
    ["read", "write"]
      .filter((each) => perm === "*" || perm.includes(each))
      .map((each) => `${type}=${each}`);
  const wanted = new Set(
    Object.entries(spec.capabilities ?? {}).flatMap(([field, perm]) =>
      split(capabilityTypes[field] ?? field, perm),
    ),
  );
  const found = new Set(user.caps.flatMap(({ type, perm }) => split(type, perm)));
  const without = (some: ReadonlySet<string>, others: ReadonlySet<string>) =>
    [...some].filter((each) => !others.has(each)).join(";");
  return { add: without(wanted, found), rm: without(found, wanted) };
}
