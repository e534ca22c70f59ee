import { type CephObjectStore, gatewayOf } from "../api/ceph-object-store/ceph-object-store.ts";
import { advertisedEndpointOf, urlOf } from "../api/ceph-object-store/endpoints.ts";
import type { Ceph, S3Keys } from "../ceph/ceph.ts";
import { isSameQuota, type RgwQuota } from "../ceph/gateway/admin-ops.ts";
import type { Gateway } from "../ceph/gateway/gateway.ts";
import { createUser, getUser, keysOf, modifyUser, putKey, type RgwUser, setUserQuota, type UserSettings } from "../ceph/gateway/users.ts";
import type { Handout } from "../reconcile/hand-out.ts";

/** A user as it has to be. Undefined settings stay as they are. */
export interface WantedUser extends UserSettings {
  readonly uid: string;
  /** Whether RGW generates a key if the user has none. */
  readonly hasKey: boolean;
  readonly quota?: RgwQuota | undefined;
  /** Both apply only to a new user. */
  readonly accountId?: string | undefined;
  readonly isRoot?: true;
}

/** Creates or updates a user, and returns it; `found` is its current state. Undefined only in a plan, where nothing is created. */
export async function ensureRgwUser(
  ceph: Ceph,
  gateway: Gateway,
  wanted: WantedUser,
  found: RgwUser | undefined,
): Promise<RgwUser | undefined> {
  const { uid, displayName, maxBuckets, opMask, quota } = wanted;
  if (found === undefined) await createUser(ceph, gateway, uid, wanted);
  const user = found ?? (await getUser(ceph, gateway, uid));
  if (user === undefined) return undefined;
  const isSame =
    user.display_name === displayName && (maxBuckets ?? user.max_buckets) === user.max_buckets && (opMask ?? user.op_mask) === user.op_mask;
  if (!isSame) await modifyUser(ceph, gateway, uid, wanted);
  if (quota !== undefined && !isSameQuota(user.user_quota, quota)) await setUserQuota(ceph, gateway, uid, quota);
  return wanted.hasKey ? withKey(ceph, gateway, user) : user;
}

/** The user, after RGW has generated a key if it had none. */
export async function withKey(ceph: Ceph, gateway: Gateway, user: RgwUser): Promise<RgwUser> {
  if (keysOf(user).length > 0) return user;
  await putKey(ceph, gateway, user.user_id);
  return (await getUser(ceph, gateway, user.user_id)) ?? user;
}

/** The keys for a Secret that contains `accessKey` now: the same as long as they are valid, because applications use them. */
export function keysToHandOut(keys: readonly S3Keys[], accessKey: string | undefined): S3Keys | undefined {
  return keys.find((each) => each.accessKey === accessKey) ?? keys[0];
}

/** The Secret of a user or of an account's root user, with Rook's type and keys. */
export function userSecret(store: CephObjectStore, keys: readonly S3Keys[], { name, labels }: Pick<Handout, "name" | "labels">): Handout {
  return {
    name,
    labels,
    type: "kubernetes.io/rook",
    data: (current) => ({
      AccessKey: keysToHandOut(keys, current["AccessKey"])?.accessKey,
      SecretKey: keysToHandOut(keys, current["AccessKey"])?.secretKey,
      Endpoint: urlOf(advertisedEndpointOf(store)),
      SSLCertSecretName: gatewayOf(store).sslCertificateRef || undefined,
    }),
  };
}

/** A name as the value of a label, which has at most 63 characters and ends with a letter or digit. */
export function labelValue(name: string): string {
  return name.slice(0, 63).replace(/[^a-zA-Z0-9]+$/, "");
}
