import { CephObjectRealm } from "../../api/ceph-object-realm/ceph-object-realm.ts";
import {
  allowsUsersIn,
  CephObjectStore,
  isExternal,
  joinedZoneOf,
  names,
  ownSiteOf,
} from "../../api/ceph-object-store/ceph-object-store.ts";
import { CephObjectStoreAccount } from "../../api/ceph-object-store-account/ceph-object-store-account.ts";
import { CephObjectStoreUser, storeOfUser } from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
import { CephObjectZone } from "../../api/ceph-object-zone/ceph-object-zone.ts";
import { givenPool, sharesPools } from "../../api/shared/zone-pools.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { authGet, authRemove } from "../../ceph/commands/auth.ts";
import { configDump, configRemove } from "../../ceph/commands/config.ts";
import { getPeriod, getRealm, getZone, getZoneGroup, type RgwSite, type RgwZone, radosgwAdmin } from "../../ceph/commands/rgw.ts";
import { listBuckets } from "../../ceph/gateway/buckets.ts";
import { Deployment, type KubeObject, Pod } from "../../kube/index.ts";
import { poolPassOf } from "../../pools/pool-pass.ts";
import type { ChildReason } from "../../reconcile/child-kind.ts";
import type { Dependents } from "../../reconcile/dependents.ts";
import { findGateway } from "../../reconcile/find-gateway.ts";
import { isForced } from "../../reconcile/is-forced.ts";
import { done, type StepOutcome, waiting } from "../../reconcile/outcome.ts";
import type { Act } from "../../reconcile/pass.ts";
import { committedGroupOf, followerDependents, followersOf, named, peersOfLastGateway, storesOfZone } from "../../rgw/joined-site.ts";
import { bucketDependents, bucketPlaces, bucketsIn, bucketsUnknown, confirmNoBuckets, placesToList } from "../../rgw/zone-buckets.ts";
import { guestsOfPools, listed, purgeSharedPools, removeZonePools, rootStateOf } from "../../rgw/zone-pools.ts";
import { rgwType } from "./daemon-type.ts";
import { explainStore } from "./explain.ts";
import { attempt, servedZoneOf, type World } from "./observe.ts";
import { ownOptions } from "./options.ts";
import type { StoreReason } from "./reasons.ts";
import { isOfOthers } from "./site.ts";
import { dashboardOptions, isByRealm } from "./users.ts";

type Outcome = StepOutcome<ChildReason<StoreReason>>;

/** The zone of a store in Ceph. `unreadable`: `.rgw.root` may have it, and does not serve. `foreign`: it belongs to another realm. */
type ZoneState =
  | { readonly type: "absent" | "unreadable" | "foreign"; readonly zone?: undefined }
  | { readonly type: "there"; readonly site: RgwSite; readonly zone: RgwZone };

async function zoneStateOf(world: World, act: Act): Promise<ZoneState> {
  const site = (await servedZoneOf(act.live, world.object))?.site;
  if (site === undefined) return { type: "absent" };
  const root = await rootStateOf(poolPassOf(world, act));
  if (root !== "serving") return { type: root === "empty" ? "absent" : root };
  const zone = await getZone(act.ceph, site);
  if (zone === undefined) return { type: "absent" };
  return zone.realm_id === (await getRealm(act.ceph, site.realm))?.id ? { type: "there", site, zone } : { type: "foreign" };
}

/** What still uses the store: its users and accounts, others in its pools, zones that follow it, and its buckets unless it is forced. */
export async function storeDependents(world: World, act: Act): Promise<readonly Dependents[]> {
  const { object, namespace, name } = world;
  const { live, ceph } = act;
  const users = (await listed(act.kube, CephObjectStoreUser)).filter((user) => {
    const store = storeOfUser(user);
    return store.namespace === namespace && store.name === name && allowsUsersIn(object, user.metadata.namespace ?? "");
  });
  const accounts = (await listed(live, CephObjectStoreAccount, namespace)).filter(({ spec }) => spec.store === name);
  const shown = ({ metadata }: KubeObject) => (metadata.namespace === namespace ? "" : `${metadata.namespace}/`) + metadata.name;
  const isRemoved = !(isExternal(object) || (await outlives(world, act)));
  const objects = [
    ...dependents(CephObjectStoreUser.kind, users.map(shown)),
    ...dependents(CephObjectStoreAccount.kind, accounts.map(shown)),
    ...(isRemoved ? await guestsOfPools(world, act) : []),
  ];
  const state = isExternal(object) || isForced(object) ? undefined : await zoneStateOf(world, act);
  if (state === undefined || state.type === "foreign") return objects;

  const period = state.type === "there" ? await getPeriod(ceph, state.site.realm) : undefined;
  const group = state.zone && committedGroupOf(period, state.zone.id);
  // no RGW has served this zone, but the pools may be those of an earlier one
  if (state.type !== "there" || period === undefined || group === undefined)
    return [...objects, ...(isRemoved ? bucketDependents(await bucketsIn(poolPassOf(world, act), placesFor(world, state))) : [])];
  const isJoined = joinedZoneOf(object) !== undefined;
  const others = (await storesOfZone(live, namespace, state.site.zone)).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const peers = isJoined ? await peersOfLastGateway(live, ceph, object) : followerDependents(followersOf(state.zone.id, group, period));
  // the buckets of a multisite zone stay within reach through its other stores, or through the master zone
  const areReachable = isJoined && (others.length > 0 || period.master_zone !== state.zone.id);
  return [...objects, ...peers, ...bucketDependents(areReachable ? [] : await bucketsOf(world, act, state))];
}

function dependents(what: string, all: readonly string[]): Dependents[] {
  return all.length === 0 ? [] : [{ what, count: all.length, names: all.toSorted() }];
}

const placesFor = ({ name, object }: World, { zone }: ZoneState) => bucketPlaces(zone?.name ?? name, object.spec, zone);

/** Asks the RGWs, or the pools if none answers; undefined if they cannot tell. */
async function bucketsOf(world: World, act: Act, state: ZoneState): Promise<readonly string[] | undefined> {
  const { object, deployments, name } = world;
  const runs = deployments.some(({ metadata, status }) => metadata.name === names.deployment(name) && (status?.readyReplicas ?? 0) > 0);
  const gateway = runs ? (await findGateway(act.kube, object)).found : undefined;
  const result = gateway && (await attempt(listBuckets(act.ceph, gateway)));
  return result !== undefined && "answer" in result ? result.answer : bucketsIn(poolPassOf(world, act), placesFor(world, state));
}

/** Removes the RGWs, and then the store's zone, zonegroup, realm and pools, unless they are to stay. */
export async function removeStore(world: World, act: Act): Promise<Outcome> {
  const { object, namespace, name } = world;
  const { ceph, live, kube } = act;
  if (isExternal(object)) return done;
  const entity = names.entity(name);
  const state = (await outlives(world, act)) ? undefined : await zoneStateOf(world, act);
  const pass = poolPassOf(world, act);
  const isChecked = state !== undefined && state.type !== "foreign" && !isForced(object);
  // the RGWs stay meanwhile, because they can serve again
  if (isChecked && (state.type === "unreadable" || (await placesToList(pass, placesFor(world, state))) === undefined))
    return bucketsUnknown(name);

  const key = { namespace, name: names.deployment(name) };
  const uid = (await live.get(Deployment, key))?.metadata.uid;
  if (uid !== undefined) await kube.delete(Deployment, key, { uid });
  if (
    uid !== undefined ||
    (await live.list(Pod, { namespace, labels: { rook_cluster: namespace, app: rgwType.app, rgw: name } })).length > 0
  )
    return waiting("Deleting", explainStore(object, { type: "endingGateways" }), 1000);

  if (state !== undefined && state.type !== "foreign") {
    const checked = isChecked ? await confirmNoBuckets(pass, name, placesFor(world, state)) : done;
    const outcome = checked.state === "done" ? await removeData(world, act, state) : checked;
    if (outcome.state !== "done") return outcome;
  }
  await Promise.all((await ownOptions(world, ceph)).map((option) => configRemove(ceph, entity, option.name)));
  if ((await live.list(CephObjectStore, { namespace })).every(({ metadata }) => metadata.deletionTimestamp !== undefined))
    await removeDashboardKeys(ceph);
  if ((await authGet(ceph, entity)) !== undefined) await authRemove(ceph, entity);
  return done;
}

/**
 * Whether the zone stays with all its data: other objects manage it, the spec preserves it, or its pools existed before. Its realm stays too,
 * because buckets belong to their zonegroup by its id.
 */
async function outlives({ object, namespace, name }: World, { live }: Act): Promise<boolean> {
  const { spec } = object;
  if (joinedZoneOf(object) !== undefined || spec.preservePoolsOnDelete === true) return true;
  const isKept = sharesPools(spec)
    ? spec.sharedPools?.preserveRadosNamespaceDataOnDelete === true
    : !(givenPool(spec.metadataPool) ?? givenPool(spec.dataPool));
  return (
    isKept || ((await named(live, CephObjectZone, namespace, name)) ?? (await named(live, CephObjectRealm, namespace, name))) !== undefined
  );
}

async function removeData(world: World, act: Act, state: ZoneState): Promise<Outcome> {
  const { object } = world;
  const { ceph } = act;
  const site = ownSiteOf(object);
  const pass = poolPassOf(world, act);
  if (state.type === "there" && object.spec.sharedPools?.preserveRadosNamespaceDataOnDelete !== true) {
    const outcome = await purgeSharedPools(pass, state.zone, isForced(object));
    if (outcome.state !== "done") return outcome;
  }
  if ((await rootStateOf(pass)) === "serving") {
    const [realm, group, zone] = await Promise.all([getRealm(ceph, site.realm), getZoneGroup(ceph, site), getZone(ceph, site)]);
    // the pools of this name belong to that zone
    if (zone !== undefined && zone.realm_id !== realm?.id) return done;
    if (zone !== undefined) await radosgwAdmin(ceph, "zone delete", site);
    if (group !== undefined && group.realm_id === realm?.id) await radosgwAdmin(ceph, "zonegroup delete", site);
    const isOwn = realm !== undefined && (group?.realm_id === realm.id || !isOfOthers(await getPeriod(ceph, site.realm), site));
    if (isOwn) await radosgwAdmin(ceph, "realm rm", { realm: site.realm });
  }
  return removeZonePools(world, act);
}

async function removeDashboardKeys(ceph: Ceph): Promise<void> {
  const own: readonly string[] = Object.values(dashboardOptions);
  const options = (await configDump(ceph)).filter((each) => each.section === "mgr" && own.includes(each.name) && !isByRealm(each));
  await Promise.all(options.map(({ name }) => configRemove(ceph, "mgr", name)));
}
