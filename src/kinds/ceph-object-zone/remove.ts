import { joinedZoneOf } from "../../api/ceph-object-store/ceph-object-store.ts";
import type { CephObjectZone } from "../../api/ceph-object-zone/ceph-object-zone.ts";
import { CephObjectZoneGroup } from "../../api/ceph-object-zone-group/ceph-object-zone-group.ts";
import { sharesPools } from "../../api/shared/zone-pools.ts";
import { getPeriod, getZone, type RgwZone, radosgwAdmin, setZoneGroup } from "../../ceph/commands/rgw.ts";
import { poolPassOf } from "../../pools/pool-pass.ts";
import { type Dependents, objectDependents } from "../../reconcile/dependents.ts";
import { isForced } from "../../reconcile/is-forced.ts";
import { blocked, done, type StepOutcome, waiting } from "../../reconcile/outcome.ts";
import type { Act, ChildWorld } from "../../reconcile/pass.ts";
import { explainMultisite } from "../../rgw/explain-multisite.ts";
import { committedGroupOf, findSite, followerDependents, followersOf, storesOfZone } from "../../rgw/joined-site.ts";
import { bucketDependents, bucketPlaces, bucketsIn, bucketsUnknown, confirmNoBuckets } from "../../rgw/zone-buckets.ts";
import { guestsOfPools, purgeSharedPools, removeOwnPools, removeZonePools, rootStateOf } from "../../rgw/zone-pools.ts";
import { leadsRealm, nameConflict } from "./decide.ts";
import { explainStuck, explainZone, rootUnreadable } from "./explain.ts";
import { observeMaster, observeZone, type ZoneView } from "./observe.ts";
import { catchUp, committing, type Place } from "./period.ts";

type World = ChildWorld<CephObjectZone>;
type Outcome = StepOutcome<string>;

function keepsData({ spec }: CephObjectZone): boolean {
  return spec.preservePoolsOnDelete !== false || (sharesPools(spec) && spec.sharedPools?.preserveRadosNamespaceDataOnDelete === true);
}

/** Whether another zone leads its zonegroup, so that its own buckets are copies. */
const isFollower = ({ group, zone }: ZoneView) => zone !== undefined && group.master_zone !== "" && group.master_zone !== zone.id;

/**
 * The stores that name the zone; and, for a zone that is to be removed, others in its pools, the zones that follow it, and the buckets that
 * no other zone has.
 */
export async function zoneDependents(world: World, act: Act): Promise<Dependents[]> {
  const { object, namespace, name } = world;
  const { live, ceph } = act;
  const serving = await storesOfZone(live, namespace, name);
  const stores = objectDependents(serving.filter((store) => joinedZoneOf(store) !== undefined));
  if (keepsData(object)) return stores;
  const users = [...stores, ...(await guestsOfPools(world, act))];
  const pass = poolPassOf(world, act);
  if (isForced(object) || (await rootStateOf(pass)) !== "serving") return users;
  const place = await findSite(live, object);
  const view = "missing" in place ? undefined : await observeZone(ceph, place.site);
  if (view === undefined) return users;
  const followers = followerDependents(view.zone === undefined ? [] : followersOf(view.zone.id, view.group, view.period));
  // a store names its buckets itself
  const isAsked = serving.length === 0 && !isFollower(view) && nameConflict(name, view) === undefined;
  return [...users, ...followers, ...bucketDependents(isAsked ? await bucketsIn(pass, bucketPlaces(name, object.spec, view.zone)) : [])];
}

/** Takes the zone out of its realm, then removes it and, unless the spec preserves them, its pools. */
export async function removeZone(world: World, act: Act): Promise<Outcome> {
  const { object, namespace, name } = world;
  const { ceph, live } = act;
  // the zone is that of a store without `zone.name`
  if ((await storesOfZone(live, namespace, name)).length > 0) return done;
  const pass = poolPassOf(world, act);
  const root = await rootStateOf(pass);
  if (root === "unreadable" && !isForced(object))
    return keepsData(object) ? blocked("PlacementGroupsInactive", explainStuck(rootUnreadable), 10_000) : bucketsUnknown(name);
  const zone = root === "serving" ? await getZone(ceph, { zone: name }) : undefined;
  const noBuckets = () =>
    keepsData(object) || isForced(object) ? done : confirmNoBuckets(pass, name, bucketPlaces(name, object.spec, zone));
  const removePools = () => (keepsData(object) ? done : removeZonePools(world, act));
  if (zone === undefined) {
    const checked = await noBuckets();
    return checked.state === "done" ? removePools() : checked;
  }

  const place = await findSite(live, object);
  const view = "missing" in place ? undefined : await observeZone(ceph, place.site);
  if ("missing" in place || view === undefined) {
    const cause =
      "missing" in place
        ? place.missing
        : explainMultisite({ type: "notInCeph", kind: CephObjectZoneGroup.kind, name: object.spec.zoneGroup });
    return keepsData(object) || isForced(object) ? done : waiting("SiteMissing", explainStuck(cause));
  }
  if (nameConflict(name, view) !== undefined) return done;
  // the buckets in its pools can be opened only with its zonegroup, and other zones may depend on it
  if (keepsData(object) && view.group.master_zone === zone.id) return done;

  const checked = isFollower(view) ? done : await noBuckets();
  if (checked.state !== "done") return checked;
  const left = leadsRealm(view.group, zone.id) ? done : await leaveRealm(act, place, { ...view, zone });
  if ("message" in left && !isForced(object)) return { ...left, message: explainStuck(left.message) };
  const purged = keepsData(object) ? done : await removeData(world, act, zone);
  if (purged.state !== "done") return purged;
  await radosgwAdmin(ceph, "zone delete", place.site);
  return removePools();
}

/** It comes before the zone is deleted: afterwards nothing would say that the buckets in the pools are copies. */
async function removeData(world: World, act: Act, zone: RgwZone): Promise<Outcome> {
  const purged = await purgeSharedPools(poolPassOf(world, act), zone, isForced(world.object));
  return purged.state === "done" ? removeOwnPools(act.ceph, world.object) : purged;
}

/** Commits a period without the zone. Otherwise the other zones keep their logs for it without end. */
async function leaveRealm(act: Act, place: Place, view: ZoneView & { readonly zone: RgwZone }): Promise<Outcome> {
  const { ceph } = act;
  const { site } = place;
  const { id } = view.zone;
  const wasCommitted = committedGroupOf(view.period, id) !== undefined;
  const master = await observeMaster(ceph, site.realm, view);
  if (master === undefined || !(wasCommitted || view.group.zones.some((each) => each.id === id))) return done;
  if (!master.isLocal) {
    // the master zone may also have accepted a commit whose answer was lost
    const pulled = await catchUp(act, place, master, view);
    if (pulled.state !== "done") return wasCommitted ? pulled : done;
  }
  const group = committedGroupOf(await getPeriod(ceph, site.realm), id);
  if (group === undefined) return done;
  const outcome = await committing(site, master, async () => {
    // no period can have an empty zonegroup
    await radosgwAdmin(ceph, group.zones.length > 1 ? "zonegroup remove" : "zonegroup delete", site);
    if (master.isLocal) return radosgwAdmin(ceph, "period update", master.site, { commit: true });
    // radosgw-admin commits only as a member of its zonegroup, so the zone returns to it after the period was staged
    await radosgwAdmin(ceph, "period update", { realm: site.realm });
    await setZoneGroup(ceph, site, group);
    return radosgwAdmin(ceph, "period commit", site);
  });
  if (outcome.state !== "done") return outcome;
  // the pass of another zone may have staged its own period in between
  const isOut = committedGroupOf(await getPeriod(ceph, site.realm), id) === undefined;
  return isOut ? done : waiting("Deleting", explainZone(site, { type: "leaving" }), 1000);
}
