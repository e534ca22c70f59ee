import type { Ceph, S3Keys } from "../ceph.ts";
import { parseCephVersion } from "../ceph-version.ts";
import { daemonVersions } from "../commands/cluster.ts";
import type { Permit } from "../permit.ts";
import { askAdminOps, quotaParameters, type RgwQuota } from "./admin-ops.ts";
import { type Gateway, type GatewayRequest, refusalCode, unlessRefused } from "./gateway.ts";

/** A user of an object store, as Admin Ops and radosgw-admin show it. */
export interface RgwUser {
  /** From `getUser`, it is `tenant$id` for a user in a tenant. */
  readonly user_id: string;
  readonly display_name: string;
  /** 0: any number; below 0: none. */
  readonly max_buckets: number;
  /**
   * Sorted by access key. `user` is `id:name` for the key of a subuser. Ceph 18 cannot deactivate a
   * key.
   */
  readonly keys: readonly {
    readonly user: string;
    readonly access_key: string;
    readonly secret_key: string;
    readonly active?: boolean;
  }[];
  /** `perm` is `read`, `write` or `*`. */
  readonly caps: readonly { readonly type: string; readonly perm: string }[];
  /** Such as `read, write, delete`, or `<none>`. */
  readonly op_mask: string;
  readonly user_quota: RgwQuota;
  /** Only from Ceph 19 on; empty for a user outside accounts. */
  readonly account_id?: string;
  /** `root` for the root user of an account. Its other users may do only what a policy allows. */
  readonly type?: string;
  /** Either flag gives the user access to all buckets. */
  readonly system?: boolean;
  readonly admin?: boolean;
  readonly placement_tags?: readonly string[];
  /** For its new buckets; empty for the default of the zone group, and for the class STANDARD. */
  readonly default_placement?: string;
  readonly default_storage_class?: string;
}

/** What a request sets in a user; the rest stays, or gets RGW's default. */
export interface UserSettings {
  readonly displayName?: string | undefined;
  readonly maxBuckets?: number | undefined;
  readonly opMask?: string | undefined;
  /** They replace all placement tags. */
  readonly tags?: readonly string[] | undefined;
}

/** The user's own keys, without those of its subusers. */
export function keysOf({ keys }: RgwUser): S3Keys[] {
  return keys
    .filter(({ user }) => !user.includes(":"))
    .map(({ access_key, secret_key }) => ({ accessKey: access_key, secretKey: secret_key }));
}

/** Those of `keysOf` that RGW accepts. */
export function activeKeysOf(user: RgwUser): S3Keys[] {
  return keysOf({ ...user, keys: user.keys.filter(({ active }) => active !== false) });
}

/**
 * The keys to hand out and to sign with: the active ones. A user whom an administrator has locked
 * out keeps the others, and gets no new one.
 */
export function usableKeysOf(user: RgwUser): S3Keys[] {
  const active = activeKeysOf(user);
  return active.length > 0 ? active : keysOf(user);
}

const path = "/admin/user";

/**
 * The user; undefined if it does not exist. RGW accepts several spellings of an id, such as `$ann`,
 * so judge the answer and not `uid`.
 */
export async function getUser(
  ceph: Ceph,
  gateway: Gateway,
  uid: string,
): Promise<RgwUser | undefined> {
  const request = { prefix: "rgw user get", method: "GET", path, parameters: { uid } } as const;
  const user = await unlessRefused(
    askAdminOps<RgwUser & { readonly tenant?: string }>(ceph, gateway, request),
    "NoSuchUser",
  );
  return user?.tenant ? { ...user, user_id: `${user.tenant}$${user.user_id}` } : user;
}

const settingsOf = ({
  displayName,
  maxBuckets,
  opMask,
  tags,
}: UserSettings): GatewayRequest["parameters"] => ({
  "display-name": displayName,
  "max-buckets": maxBuckets,
  "op-mask": opMask,
  // RGW ignores an empty parameter, and reads a lone comma as an empty list
  "placement-tags": tags && (tags.join(",") || ","),
});

/**
 * Creates a user, with a generated key if `hasKey`. Refused with `UserAlreadyExists`, also for a
 * display name that its account has.
 */
export async function createUser(
  ceph: Ceph,
  gateway: Gateway,
  uid: string,
  user: UserSettings & {
    readonly hasKey: boolean;
    readonly accountId?: string | undefined;
    readonly isRoot?: true;
  },
): Promise<void> {
  const parameters = {
    uid,
    ...settingsOf(user),
    "generate-key": user.hasKey,
    "account-id": user.accountId,
    "account-root": user.isRoot,
  };
  await askAdminOps(ceph, gateway, { prefix: "rgw user create", method: "PUT", path, parameters });
}

/** Changes the settings of a user. */
export async function modifyUser(
  ceph: Ceph,
  gateway: Gateway,
  uid: string,
  settings: UserSettings,
): Promise<void> {
  await askAdminOps(ceph, gateway, {
    prefix: "rgw user modify",
    method: "POST",
    path,
    parameters: { uid, ...settingsOf(settings) },
  });
}

/**
 * Sets the placement and the storage class of a user's new buckets; without a class, that becomes
 * STANDARD. Refused with `InvalidArgument` if the zone lacks one of them. No request clears them.
 */
export async function setUserPlacement(
  ceph: Ceph,
  gateway: Gateway,
  uid: string,
  placement: string,
  storageClass?: string,
): Promise<void> {
  const modify = (more: GatewayRequest["parameters"]) =>
    askAdminOps(ceph, gateway, {
      prefix: "rgw user modify",
      method: "POST",
      path,
      parameters: { uid, ...more },
    });
  try {
    await modify({
      "default-placement": storageClass === undefined ? placement : `${placement}/${storageClass}`,
    });
  } catch (error) {
    if (storageClass === undefined || refusalCode(error) !== "InvalidArgument") throw error;
    // Ceph 20 takes the class only as a parameter of its own. Older gateways would ignore that, and
    // reset the user's class.
    const { rgw, overall } = await daemonVersions(ceph);
    if (Object.keys(rgw ?? overall).some((text) => (parseCephVersion(text)?.major ?? 0) < 20))
      throw error;
    await modify({ "default-placement": placement, "default-storage-class": storageClass });
  }
}

/** Removes a user, if it exists. Refused with `BucketAlreadyExists` while it owns a bucket. */
export async function removeUser(permit: Permit, gateway: Gateway, uid: string): Promise<void> {
  await unlessRefused(
    askAdminOps(permit, gateway, {
      prefix: "rgw user rm",
      method: "DELETE",
      path,
      parameters: { uid },
    }),
    "NoSuchUser",
  );
}

/** Sets the limits for all buckets of a user together. */
export async function setUserQuota(
  ceph: Ceph,
  gateway: Gateway,
  uid: string,
  quota: RgwQuota,
): Promise<void> {
  const parameters = { uid, "quota-type": "user", ...quotaParameters(quota) };
  await askAdminOps(ceph, gateway, {
    prefix: "rgw user quota set",
    method: "PUT",
    path,
    parameters,
  });
}

/** Adds or removes capabilities, such as `users=read;buckets=*`. */
export async function changeCaps(
  ceph: Ceph,
  gateway: Gateway,
  uid: string,
  change: "add" | "rm",
  caps: string,
): Promise<void> {
  const method = change === "add" ? "PUT" : "DELETE";
  await askAdminOps(ceph, gateway, {
    prefix: `rgw caps ${change}`,
    method,
    path,
    parameters: { caps: "", uid, "user-caps": caps },
  });
}

/**
 * Adds a key, or replaces the secret of one. RGW generates the secret if `keys` has none, and the
 * whole key without `keys`. Refused with `KeyExists` if another user has it. It is sent as a change
 * of the user, because a zone forwards only those to the master zone, and keeps requests for `?key`
 * to itself.
 *
 * RGW writes a given secret to its log, so use `createKey` wherever that works.
 */
export async function putKey(
  ceph: Ceph,
  gateway: Gateway,
  uid: string,
  keys?: { readonly accessKey: string; readonly secretKey?: string },
): Promise<void> {
  const given = {
    ...(keys !== undefined && { "access-key": keys.accessKey }),
    ...(keys?.secretKey === undefined
      ? { "generate-key": true }
      : { "secret-key": keys.secretKey }),
  };
  const parameters = { uid, "key-type": "s3", ...given };
  await askAdminOps(ceph, gateway, {
    prefix: "rgw key put",
    method: "POST",
    path,
    parameters,
    secretArguments: ["access-key", "secret-key"],
  });
}

/** Removes a key that the user has. Other zones keep it, unless this is the master zone. */
export async function removeKey(
  permit: Permit,
  gateway: Gateway,
  uid: string,
  accessKey: string,
): Promise<void> {
  const parameters = { key: "", uid, "key-type": "s3", "access-key": accessKey };
  await askAdminOps(permit, gateway, {
    prefix: "rgw key rm",
    method: "DELETE",
    path,
    parameters,
    secretArguments: ["access-key"],
  });
}
