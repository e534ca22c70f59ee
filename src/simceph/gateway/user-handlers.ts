import type { RgwUser } from "../../operator/ceph/gateway/users.ts";
import { element, writeXml } from "../../operator/ceph/gateway/xml.ts";
import { newKey, newUser } from "../state/sim-realm-data.ts";
import {
  bucketsOf,
  type GatewayCall,
  type GatewayHandlers,
  hasPlace,
  isAtLeast,
  parameter,
  quotaIn,
  refusal,
  userIn,
} from "./gateway-call.ts";
import { removeUserPolicies } from "./user-policies.ts";

/** Admin Ops for users, their keys and capabilities, and accounts. */
export const userHandlers: Readonly<GatewayHandlers> = {
  "rgw user get": (call) => {
    const accessKey = parameter(call, "access-key");
    if (accessKey === undefined) {
      const found = userIn(call);
      const [user_id, tenant] = found.user_id.split("$").reverse();
      return { ...found, user_id, tenant };
    }
    const user = holderOf(call, accessKey);
    if (user === undefined) throw refusal(call, 400, "InvalidArgument");
    return user;
  },
  "rgw user create": (call) => {
    const uid = parameter(call, "uid") ?? "";
    if (call.data.users.has(uid)) throw refusal(call, 409, "UserAlreadyExists");
    // older gateways ignore the account
    const account = isAtLeast(call, 19) ? { account_id: parameter(call, "account-id") ?? "" } : {};
    if (account.account_id && !call.data.accounts.has(account.account_id))
      throw refusal(call, 404, "NoSuchKey");
    const keys =
      call.command["generate-key"] === false ? [] : [newKey(call.data, uid, call.random)];
    const root = call.command["account-root"] === true ? { type: "root" } : {};
    return save(call, withSettings(call, { ...newUser(uid, ""), ...account, ...root, keys }));
  },
  "rgw user modify": (call) =>
    save(call, { ...withSettings(call, userIn(call)), ...placementIn(call) }),
  "rgw user rm": (call) => {
    const { user_id } = userIn(call);
    if (bucketsOf(call.data, user_id).length > 0) throw refusal(call, 409, "BucketAlreadyExists");
    call.data.users.delete(user_id);
    removeUserPolicies(call, user_id);
    return "";
  },
  "rgw user quota set": (call) => save(call, { ...userIn(call), user_quota: quotaIn(call) }),
  "rgw caps add": (call) => changeCaps(call, (has, given) => has | given),
  "rgw caps rm": (call) => changeCaps(call, (has, given) => has & ~given),
  "rgw key put": (call) => {
    const user = userIn(call);
    const access_key = parameter(call, "access-key");
    const secret_key = parameter(call, "secret-key");
    const key =
      access_key === undefined || secret_key === undefined
        ? { ...newKey(call.data, user.user_id, call.random), ...(access_key && { access_key }) }
        : { user: user.user_id, access_key, secret_key };
    if ((holderOf(call, key.access_key) ?? user) !== user) throw refusal(call, 409, "KeyExists");
    const keys = [...user.keys.filter((each) => each.access_key !== key.access_key), key];
    return save(call, {
      ...user,
      keys: keys.sort((a, b) => (a.access_key < b.access_key ? -1 : 1)),
    }).keys;
  },
  "rgw key rm": (call) => {
    const user = userIn(call);
    const accessKey = parameter(call, "access-key") ?? "";
    if (holderOf(call, accessKey) !== user) throw refusal(call, 403, "InvalidAccessKeyId");
    save(call, { ...user, keys: user.keys.filter(({ access_key }) => access_key !== accessKey) });
    return "";
  },
  "rgw account get": (call) => accountIn(call),
  "rgw account create": (call) => {
    const id = parameter(call, "id") ?? "";
    const name = parameter(call, "name") ?? "";
    if (call.data.accounts.has(id) || hasAccountNamed(call, name))
      throw refusal(call, 409, "AccountAlreadyExists");
    return call.data.accounts.set(id, { id, name, ...emailIn(call) }).get(id);
  },
  "rgw account modify": (call) => {
    const account = accountIn(call);
    const name = parameter(call, "name") ?? "";
    if (name !== account.name && hasAccountNamed(call, name))
      throw refusal(call, 409, "BucketAlreadyExists");
    return call.data.accounts
      .set(account.id, { ...account, name, ...emailIn(call) })
      .get(account.id);
  },
  "iam user ls": ({ data, caller }) => {
    const members = [...data.users.values()].filter(
      (user) => user.account_id === caller.account_id && user.type !== "root",
    );
    const users = members.map(({ user_id }) => element("member", [element("UserId", user_id)]));
    return writeXml(element("Users", users));
  },
  "rgw account rm": (call) => {
    const { id } = accountIn(call);
    if ([...call.data.users.values()].some(({ account_id }) => account_id === id))
      throw refusal(call, 409, "BucketNotEmpty");
    if (bucketsOf(call.data, id).length > 0) throw refusal(call, 409, "BucketAlreadyExists");
    call.data.accounts.delete(id);
    return "";
  },
};

function save({ data }: GatewayCall, user: RgwUser): RgwUser {
  data.users.set(user.user_id, user);
  return user;
}

function holderOf({ data }: GatewayCall, accessKey: string): RgwUser | undefined {
  return [...data.users.values()].find(({ keys }) =>
    keys.some(({ access_key }) => access_key === accessKey),
  );
}

function withSettings(call: GatewayCall, user: RgwUser): RgwUser {
  const { user_id, account_id } = user;
  const name = parameter(call, "display-name") || user.display_name;
  if (name === "" || (account_id && !/^[\w+=,.@-]{1,64}$/.test(name)))
    throw refusal(call, 400, "InvalidArgument");
  const others = [...call.data.users.values()].filter(
    (other) => other.user_id !== user_id && other.account_id === account_id,
  );
  if (account_id && others.some(({ display_name }) => display_name === name))
    throw refusal(call, 409, "UserAlreadyExists");
  const maxBuckets = Math.max(-1, Number(parameter(call, "max-buckets") ?? user.max_buckets));
  const tags = parameter(call, "placement-tags");
  const tagged = tags ? { ...user, placement_tags: tags.split(",").filter(Boolean) } : user;
  return {
    ...tagged,
    display_name: name,
    max_buckets: maxBuckets,
    op_mask: parameter(call, "op-mask") || user.op_mask,
  };
}

function placementIn(
  call: GatewayCall,
): Pick<RgwUser, "default_placement" | "default_storage_class"> {
  const given = parameter(call, "default-placement");
  if (!given) return {};
  const [placement = "", storageClass = ""] = isAtLeast(call, 20)
    ? [given, parameter(call, "default-storage-class")]
    : given.split("/");
  if (!hasPlace(call, placement, storageClass)) throw refusal(call, 400, "InvalidArgument");
  return { default_placement: placement, default_storage_class: storageClass };
}

function emailIn(call: GatewayCall): { readonly email?: string } {
  const email = parameter(call, "email");
  return email ? { email } : {};
}

/** A permission's index is its bits. */
const permissions: readonly string[] = ["", "read", "write", "*"];

function changeCaps(
  call: GatewayCall,
  change: (has: number, given: number) => number,
): RgwUser["caps"] {
  const user = userIn(call);
  const bits = new Map(user.caps.map(({ type, perm }) => [type, permissions.indexOf(perm)]));
  for (const [type = "", perm = ""] of (parameter(call, "user-caps") ?? "")
    .split(";")
    .map((cap) => cap.split("="))) {
    if (!isAtLeast(call, 19) && ["accounts", "user-info-without-keys"].includes(type))
      throw refusal(call, 400, "InvalidCapability");
    bits.set(type, change(bits.get(type) ?? 0, Math.max(0, permissions.indexOf(perm))));
  }
  const caps = [...bits].flatMap(([type, value]) =>
    value === 0 ? [] : [{ type, perm: permissions[value] ?? "" }],
  );
  return save(call, { ...user, caps: caps.sort((a, b) => (a.type < b.type ? -1 : 1)) }).caps;
}

function accountIn(call: GatewayCall) {
  const account = call.data.accounts.get(parameter(call, "id") ?? "");
  if (account === undefined) throw refusal(call, 404, "NoSuchKey");
  return account;
}

function hasAccountNamed({ data }: GatewayCall, name: string): boolean {
  return [...data.accounts.values()].some((account) => account.name === name);
}
