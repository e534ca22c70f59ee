import { isDeepStrictEqual } from "node:util";
import type { KubeReader } from "../../../library/kube/index.ts";
import {
  type CephObjectStore,
  gatewayOf,
  ownSiteOf,
} from "../../api/ceph-object-store/ceph-object-store.ts";
import { advertisedEndpointOf, urlOf } from "../../api/ceph-object-store/endpoints.ts";
import { CephObjectZone } from "../../api/ceph-object-zone/ceph-object-zone.ts";
import { getIfInstalled } from "../../api/if-installed.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import {
  getPeriod,
  getRealm,
  getZone,
  getZoneGroup,
  listRealms,
  type RgwPeriod,
  type RgwSite,
  type RgwZone,
  type RgwZoneGroup,
  radosgwAdmin,
  setZoneGroup,
} from "../../ceph/commands/rgw.ts";
import { periodOfGateway } from "../../ceph/gateway/period.ts";
import { poolPassOf } from "../../pools/pool-pass.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { blocked, done, notYet, recheck, type StepOutcome } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import type { StepResult } from "../../reconciler/pass/steps.ts";
import { createRealm } from "../../rgw/default-realm.ts";
import { findSite } from "../../rgw/joined-site.ts";
import { commitIfDifferent, ensurePlacements, isInPeriod } from "../../rgw/period.ts";
import { namedPools } from "../../rgw/placements.ts";
import { checkCommit } from "../../rgw/promotion.ts";
import { bucketPlaces, bucketsIn } from "../../rgw/zone-buckets.ts";
import { rootStateOf } from "../../rgw/zone-pools.ts";
import { explainStore } from "./explain.ts";
import { type AdminOps, attempt, patienceMs, servedZoneOf, type World } from "./observe.ts";
import type { StoreReason } from "./reasons.ts";

/**
 * A zone in which RGWs can start. `isMaster`: it has the realm's users and buckets, which other
 * zones copy.
 */
export interface ReadySite {
  readonly site: RgwSite;
  readonly isMaster: boolean;
}

/**
 * Reconciles the realm, zonegroup and zone of a store without `zone.name`, and commits the period
 * if it differs. The pools must serve. A settled store with its own pools costs one request to its
 * RGWs, and no run of radosgw-admin.
 */
export async function ensureOwnSite(
  { object, namespace }: World,
  act: Act,
  { admin, isDefault }: { readonly admin: AdminOps | undefined; readonly isDefault: boolean },
): Promise<StepResult<ReadySite, StoreReason>> {
  const { ceph, kube } = act;
  const site = ownSiteOf(object);
  const { sharedPools } = object.spec;
  const period = (await periodByGateway(ceph, site, admin)) ?? (await getPeriod(ceph, site.realm));
  if (isOfOthers(period, site)) return refusal(object, "realm");
  const committed = period?.period_map.zonegroups.find(({ name }) => name === site.zonegroup);
  const found = {
    site,
    isMaster:
      committed === undefined ||
      committed.zones.some(({ id, name }) => name === site.zone && id === period?.master_zone),
  };
  if (
    isDefault &&
    period !== undefined &&
    (await listRealms(ceph)).default_info !== period.realm_id
  )
    await radosgwAdmin(ceph, "realm default", { realm: site.realm });
  const isMember = committed?.zones.some(({ name }) => name === site.zone) === true;
  if (isMember && (await isAdopted(kube, object))) return { outcome: done, found };
  const isSettled =
    isMember && isDeepStrictEqual(withEndpoints(committed, object, period), committed);
  if (isSettled && namedPools(sharedPools ?? {}).all.length === 0) return { outcome: done, found };

  const [oldGroup, oldZone] = await Promise.all([getZoneGroup(ceph, site), getZone(ceph, site)]);
  const realmId = period?.realm_id ?? (await getRealm(ceph, site.realm))?.id;
  const taken =
    oldGroup && oldGroup.realm_id !== realmId
      ? "zonegroup"
      : oldZone && oldZone.realm_id !== realmId
        ? "zone"
        : undefined;
  if (taken !== undefined) return refusal(object, taken);
  // an administrator may have taken the zone out, as in a failover
  if (oldGroup?.zones.length && oldGroup.zones.every(({ name }) => name !== site.zone))
    return refusal(object, "members");
  if (realmId === undefined)
    await createRealm(act, { namespace, realm: site.realm }, { isAsked: isDefault });
  const made = await createMissing(ceph, object, { group: oldGroup, zone: oldZone });
  if (made === undefined) return { outcome: notYet };
  const { group, remarks } = await ensurePlacements(ceph, site, made, sharedPools);
  const wanted = withEndpoints(group, object, period);
  if (!isDeepStrictEqual(wanted, group)) await setZoneGroup(ceph, site, wanted);
  const outcome = isInPeriod(period, wanted) ? done : await checkCommit(ceph, period);
  if (outcome.state === "done") await commitIfDifferent(ceph, site, period, wanted);
  return { outcome, found, findings: remarks.map(asRemark) };
}

/**
 * The zone of a store in Ceph. `noRoot`: `.rgw.root` is missing or empty. `unreadable`: that pool
 * may have the zone, and does not serve. `foreign`: the zone belongs to another realm.
 */
export type ZoneState =
  | { readonly type: "noRoot" | "absent" | "unreadable" | "foreign"; readonly zone?: undefined }
  | { readonly type: "there"; readonly site: RgwSite; readonly zone: RgwZone };

/** Asks the API server and Ceph. It creates no pool, and does not wait for inactive PGs. */
export async function zoneStateOf(world: World, act: Act): Promise<ZoneState> {
  const root = await rootStateOf(poolPassOf(world, act));
  if (root !== "serving") return { type: root === "empty" ? "noRoot" : root };
  const site = (await servedZoneOf(act.live, world.object))?.site;
  const zone = site && (await getZone(act.ceph, site));
  if (site === undefined || zone === undefined) return { type: "absent" };
  return zone.realm_id === (await getRealm(act.ceph, site.realm))?.id
    ? { type: "there", site, zone }
    : { type: "foreign" };
}

/** Done unless the pools with the name of a new store are those of a zone in another realm. */
export async function checkZoneName(
  world: World,
  act: Act,
): Promise<StepResult<never, StoreReason>> {
  const { object, namespace, name } = world;
  const { type } = await zoneStateOf(world, act);
  const mayBeOfZone =
    type === "unreadable" &&
    (await getIfInstalled(act.live, CephObjectZone, namespace, name)) !== undefined &&
    !(await isAdopted(act.live, object));
  return type === "foreign" || mayBeOfZone ? refusal(object, "zone") : { outcome: done };
}

/**
 * Done unless the spec moves the RGWs away from a zone that has buckets, or may have some. Claims
 * would get new keys and empty buckets.
 */
export async function checkMove(
  world: World,
  act: Act,
  former: string,
): Promise<StepOutcome<StoreReason>> {
  const pass = poolPassOf(world, act);
  const root = await rootStateOf(pass);
  const zone = root === "serving" ? await getZone(act.ceph, { zone: former }) : undefined;
  const buckets =
    root === "unreadable" ? undefined : await bucketsIn(pass, bucketPlaces(former, {}, zone));
  if (buckets?.length === 0) return done;
  return blocked(
    "ZoneHasBuckets",
    explainStore(world.object, { type: "leavesBuckets", zone: former, count: buckets?.length }),
    recheck.repair,
  );
}

/**
 * Whether the realm with the store's name serves only other zonegroups. The store would replace
 * their master, and take the realm with it.
 */
export function isOfOthers(period: RgwPeriod | undefined, site: RgwSite): boolean {
  const groups = period?.period_map.zonegroups ?? [];
  return groups.length > 0 && groups.every(({ name }) => name !== site.zonegroup);
}

/** Whether a CephObjectZone manages the store's zone, with its endpoints and placements. */
async function isAdopted(kube: KubeReader, store: CephObjectStore): Promise<boolean> {
  const site = ownSiteOf(store);
  const zone = await getIfInstalled(kube, CephObjectZone, store.metadata.namespace, site.zone);
  const found = zone && (await findSite(kube, zone));
  return found !== undefined && "site" in found && isDeepStrictEqual(found.site, site);
}

function refusal(
  store: CephObjectStore,
  what: "zone" | "zonegroup" | "realm" | "members",
): StepResult<never, StoreReason> {
  const message = explainStore(
    store,
    what === "members" ? { type: "onlyOtherZones" } : { type: "zoneTaken", what },
  );
  return { outcome: blocked("ZoneTaken", message, recheck.refusal) };
}

async function periodByGateway(
  ceph: Ceph,
  { realm }: RgwSite,
  admin: AdminOps | undefined,
): Promise<RgwPeriod | undefined> {
  if (admin === undefined) return undefined;
  const result = await attempt(
    periodOfGateway(ceph, admin.gateway, realm, { timeoutMs: patienceMs }),
  );
  return "answer" in result ? result.answer : undefined;
}

/** Returns the zonegroup and the zone; undefined in a plan, which creates nothing. */
async function createMissing(
  ceph: Ceph,
  store: CephObjectStore,
  old: {
    readonly group: RgwZoneGroup | undefined;
    readonly zone: RgwZone | undefined;
  },
): Promise<{ readonly group: RgwZoneGroup; readonly zone: RgwZone } | undefined> {
  const site = ownSiteOf(store);
  const { realm, zonegroup } = site;
  const options = {
    master: (old.group?.zones.length ?? 0) === 0,
    endpoints: endpointsOf(store).join(",") || undefined,
  };
  if (
    old.group !== undefined &&
    old.zone !== undefined &&
    old.group.zones.some(({ name }) => name === site.zone)
  )
    return { group: old.group, zone: old.zone };
  if (old.group === undefined)
    await radosgwAdmin(ceph, "zonegroup create", { realm, zonegroup }, options);
  // `zone modify` adds a zone to its zonegroup, which `zone create` does last
  await radosgwAdmin(ceph, old.zone === undefined ? "zone create" : "zone modify", site, options);
  const [group, zone] = await Promise.all([getZoneGroup(ceph, site), getZone(ceph, site)]);
  return group && zone && { group, zone };
}

function endpointsOf(store: CephObjectStore): string[] {
  return gatewayOf(store).disableMultisiteSyncTraffic === true
    ? []
    : [urlOf(advertisedEndpointOf(store))];
}

/**
 * The zonegroup with the store's endpoint. Once an administrator has added zones by hand, their
 * replication relies on the present ones.
 */
function withEndpoints(
  group: RgwZoneGroup,
  store: CephObjectStore,
  period: RgwPeriod | undefined,
): RgwZoneGroup {
  if (group.zones.length > 1 || (period?.period_map.zonegroups.length ?? 0) > 1) return group;
  const endpoints = endpointsOf(store);
  return { ...group, endpoints, zones: group.zones.map((zone) => ({ ...zone, endpoints })) };
}
