import type { RgwRealm, RgwZone, RgwZoneGroup } from "../../operator/ceph/commands/rgw.ts";
import { policiesIn, type UserMetadata } from "../../operator/ceph/gateway/user-metadata.ts";
import type { RgwUser } from "../../operator/ceph/gateway/users.ts";
import {
  bucketObjects,
  newKey,
  newUser,
  realmData,
  type SimRealmData,
} from "../state/sim-realm-data.ts";
import { newZone } from "../state/sim-rgw.ts";
import {
  type AdminCall,
  adminHandlers,
  endpointsIn,
  openZone,
  realmIn,
  stored,
  zoneGroupIn,
  zoneIn,
} from "./rgw-admin-call.ts";
import { monVersion, refuse, type SimHandlers, text } from "./sim-command.ts";

/** The commands of radosgw-admin within one cluster, in the version of the mons. */
export const rgwAdminHandlers: Readonly<SimHandlers> = adminHandlers({
  "realm list": ({ rgw }) => ({ default_info: rgw.defaultRealm, realms: [...rgw.realms.keys()] }),
  "realm get": realmIn,
  "realm create": createRealm,
  "realm default": (call) => {
    call.rgw.defaultRealm = realmIn(call).id;
    return "";
  },
  "realm rm": (call) => {
    const { name } = realmIn(call);
    call.rgw.periods.delete(name);
    return removed(call.rgw.realms, name);
  },
  "period get": (call) => call.rgw.periods.get(realmIn(call).name),
  "zonegroup list": ({ rgw }) => ({ default_info: "", zonegroups: [...rgw.zonegroups.keys()] }),
  "zonegroup get": zoneGroupIn,
  "zonegroup create": createZoneGroup,
  "zonegroup modify": (call) => {
    const group = zoneGroupIn(call);
    const is_master = group.is_master || call.command["master"] === true;
    return stored(call.rgw.zonegroups, {
      ...group,
      is_master,
      endpoints: endpointsIn(call) ?? group.endpoints,
    });
  },
  "zonegroup set": (call) => stored(call.rgw.zonegroups, JSON.parse(call.input) as RgwZoneGroup),
  "zonegroup add": (call) => join(call, zoneIn(call)),
  "zonegroup remove": (call) => leave(call, zoneGroupIn(call), zoneIn(call)),
  "zonegroup delete": (call) => removed(call.rgw.zonegroups, zoneGroupIn(call).name),
  "zone list": ({ rgw }) => ({ default_info: "", zones: [...rgw.zones.keys()] }),
  "zone get": zoneIn,
  "zone create": (call) => {
    const name = text(call, "rgw-zone");
    zoneGroupIn(call);
    if (call.rgw.zones.has(name))
      throw refuse(call, "EEXIST", `failed to create zone ${name}: (17) File exists`);
    return modifyZone(call, newZone(name, realmIn(call), majorOf(call)));
  },
  "zone modify": (call) => modifyZone(call, zoneIn(call)),
  "zone set": (call) => stored(call.rgw.zones, JSON.parse(call.input) as RgwZone),
  "zone delete": (call) => {
    const zone = zoneIn(call);
    for (const group of call.rgw.zonegroups.values()) leave(call, group, zone);
    // its buckets stay in its pools
    for (const { pool, pool_name } of call.state.pools)
      for (const name of bucketObjects(call.state, pool_name, [zone]))
        call.state.objects.set(pool, new Map(call.state.objects.get(pool)).set(name, []));
    return removed(call.rgw.zones, zone.name);
  },
  "user info": userIn,
  "user create": createUser,
  "user rm": (call) => removed(dataOf(call).users, userIn(call).user_id),
  "key create": (call) => {
    const user = userIn(call);
    const key = keyFor(call);
    const isSame = ({ access_key }: typeof key) => access_key === key.access_key;
    if ([...dataOf(call).users.values()].some((other) => other !== user && other.keys.some(isSame)))
      throw refuse(
        call,
        "EUNKNOWN",
        `could not create key: unable to add access key, existing S3 key in RGW system:${key.access_key}`,
      );
    // a key that exists gets the new secret, and stays deactivated
    const keys = [
      ...user.keys.filter((each) => !isSame(each)),
      { ...user.keys.find(isSame), ...key },
    ];
    return storeUser(call, {
      ...user,
      keys: keys.sort((a, b) => (a.access_key < b.access_key ? -1 : 1)),
    });
  },
  "metadata put": (call) => {
    const metadata = JSON.parse(call.input) as UserMetadata & { readonly data: RgwUser };
    const { attrs: _attrs, ...user } = metadata.data;
    const data = dataOf(call);
    data.userPolicies = { ...data.userPolicies, [user.user_id]: policiesIn(metadata) };
    storeUser(call, user);
    return "";
  },
  "caps add": (call) => storeUser(call, withCaps(call, userIn(call))),
});

const majorOf = (call: AdminCall) => Number.parseInt(monVersion(call), 10);

function removed(all: Map<string, unknown>, name: string): string {
  all.delete(name);
  return "";
}

function createRealm(call: AdminCall): RgwRealm {
  const { rgw, command } = call;
  const name = text(call, "rgw-realm");
  if (rgw.realms.has(name))
    throw refuse(call, "EEXIST", `ERROR: couldn't create realm ${name}: (17) File exists`);
  const realm = { id: `realm-${name}`, name, current_period: `period-${name}`, epoch: 1 };
  const empty = { master_zonegroup: "", master_zone: "", period_map: { zonegroups: [] } };
  rgw.periods.set(name, {
    id: realm.current_period,
    epoch: 1,
    realm_id: realm.id,
    realm_epoch: 1,
    ...empty,
  });
  // Ceph 18 makes the first realm the default
  if (command["default"] === true || (majorOf(call) < 19 && rgw.defaultRealm === ""))
    rgw.defaultRealm = realm.id;
  return stored(rgw.realms, realm);
}

function createZoneGroup(call: AdminCall): RgwZoneGroup {
  const name = text(call, "rgw-zonegroup");
  const realm = realmIn(call);
  if (call.rgw.zonegroups.has(name))
    throw refuse(call, "EEXIST", `failed to create zonegroup ${name}: (17) File exists`);
  return stored(call.rgw.zonegroups, {
    id: `zonegroup-${name}`,
    name,
    is_master: call.command["master"] === true,
    endpoints: endpointsIn(call) ?? [],
    master_zone: "",
    zones: [],
    placement_targets: [{ name: "default-placement", tags: [], storage_classes: [] }],
    default_placement: "default-placement",
    realm_id: realm.id,
  });
}

function modifyZone(call: AdminCall, zone: RgwZone): RgwZone {
  const {
    "access-key": access = zone.system_key.access_key,
    "secret-key": secret = zone.system_key.secret_key,
  } = call.command;
  join(call, zone);
  return stored(call.rgw.zones, {
    ...zone,
    system_key: { access_key: String(access), secret_key: String(secret) },
  });
}

/**
 * Adds the zone to the command's zonegroup, or changes its entry there. The first zone becomes the
 * master.
 */
function join(call: AdminCall, { id, name }: RgwZone): RgwZoneGroup {
  const group = zoneGroupIn(call);
  const endpoints =
    endpointsIn(call) ?? group.zones.find((each) => each.id === id)?.endpoints ?? [];
  const zones = [...group.zones.filter((each) => each.id !== id), { id, name, endpoints }].sort(
    (a, b) => (a.id < b.id ? -1 : 1),
  );
  const placement_targets = group.placement_targets.map((target) =>
    target.storage_classes.length === 0 ? { ...target, storage_classes: ["STANDARD"] } : target,
  );
  const master_zone =
    call.command["master"] === true || zones.length === 1 ? id : group.master_zone;
  return stored(call.rgw.zonegroups, { ...group, zones, placement_targets, master_zone });
}

function leave(call: AdminCall, group: RgwZoneGroup, { id }: RgwZone): RgwZoneGroup {
  const zones = group.zones.filter((each) => each.id !== id);
  return stored(call.rgw.zonegroups, {
    ...group,
    zones,
    master_zone: group.master_zone === id ? (zones[0]?.id ?? "") : group.master_zone,
  });
}

function dataOf(call: AdminCall): SimRealmData {
  openZone(call);
  return realmData(call.state, text(call, "rgw-realm"));
}

function userIn(call: AdminCall): RgwUser {
  const { users } = dataOf(call);
  const hasKey = ({ keys }: RgwUser) =>
    keys.some(({ access_key }) => access_key === call.command["access-key"]);
  const user =
    call.command["uid"] === undefined
      ? [...users.values()].find(hasKey)
      : users.get(text(call, "uid"));
  if (user === undefined)
    throw refuse(call, "EINVAL", "could not fetch user info: no user info saved");
  return user;
}

function storeUser(call: AdminCall, user: RgwUser): RgwUser {
  dataOf(call).users.set(user.user_id, user);
  return user;
}

function createUser(call: AdminCall): RgwUser {
  const uid = text(call, "uid");
  const group = zoneGroupIn(call);
  if (
    !(group.is_master && group.master_zone === zoneIn(call).id) &&
    call.command["yes-i-really-mean-it"] !== true
  )
    throw refuse(
      call,
      "EINVAL",
      "Are you sure you want to go ahead? (requires --yes-i-really-mean-it)",
    );
  if (dataOf(call).users.has(uid))
    throw refuse(
      call,
      "EEXIST",
      `could not create user: unable to parse parameters, user: ${uid} exists`,
    );
  const user = {
    ...newUser(uid, text(call, "display-name")),
    keys: [keyFor(call)],
    ...(call.command["system"] === true && { system: true }),
  };
  return storeUser(call, withCaps(call, user));
}

function keyFor(call: AdminCall): RgwUser["keys"][number] {
  const made = newKey(dataOf(call), text(call, "uid"), call.random);
  const { "access-key": access = made.access_key, "secret-key": secret = made.secret_key } =
    call.command;
  return { ...made, access_key: String(access), secret_key: String(secret) };
}

function withCaps(call: AdminCall, user: RgwUser): RgwUser {
  const given = String(call.command["caps"] ?? "");
  const knowsAccounts = monVersion(call).localeCompare("19.2.3", "en", { numeric: true }) >= 0;
  if (!knowsAccounts && given.includes("accounts="))
    throw refuse(call, "EUNKNOWN", `unable to add caps: ${given}`);
  const added = [...given.matchAll(/([\w-]+)=([^;]+)/g)].map(([, type = "", perm = ""]) => ({
    type,
    perm,
  }));
  const caps = new Map([...user.caps, ...added].map((cap) => [cap.type, cap]));
  return { ...user, caps: [...caps.values()].sort((a, b) => (a.type < b.type ? -1 : 1)) };
}
