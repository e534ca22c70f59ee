import { joinedZoneOf } from "../../api/ceph-object-store/ceph-object-store.ts";
import type { CephObjectZone } from "../../api/ceph-object-zone/ceph-object-zone.ts";
import { CephObjectZoneGroup } from "../../api/ceph-object-zone-group/ceph-object-zone-group.ts";
import { sharesPools } from "../../api/shared/zone-pools.ts";
import { getPeriod, getZone, type RgwZone, radosgwAdmin, setZoneGroup } from "../../ceph/commands/rgw.ts";
import { type Dependents, objectDependents } from "../../reconcile/dependents.ts";
import { isForced } from "../../reconcile/is-forced.ts";
import { done, type StepOutcome, waiting } from "../../reconcile/outcome.ts";
import type { Act, ChildWorld } from "../../reconcile/pass.ts";
import { explainMultisite } from "../../rgw/explain-multisite.ts";
import { committedGroupOf, findSite, followerDependents, followersOf, storesOfZone } from "../../rgw/joined-site.ts";
import { guestsOfPools, hasRootPool, purgeSharedPools, removeZonePools } from "../../rgw/zone-pools.ts";
import { leadsRealm, nameConflict } from "./decide.ts";
import { explainStuck, explainZone } from "./explain.ts";
import { observeMaster, observeZone, type ZoneView } from "./observe.ts";
import { catchUp, committing, type Place } from "./period.ts";

type World = ChildWorld<CephObjectZone>;
type Outcome = StepOutcome<string>;

function keepsData({ spec }: CephObjectZone): boolean {
  return spec.preservePoolsOnDelete !== false || (sharesPools(spec) && spec.sharedPools?.preserveRadosNamespaceDataOnDelete === true);
}

/** The stores that name the zone; and, for a zone that is to be removed, others in its pools and the zones that follow it. */
export async function zoneDependents({ object, namespace, name }: World, { live, ceph }: Act): Promise<Dependents[]> {
  const stores = objectDependents((await storesOfZone(live, namespace, name)).filter((store) => joinedZoneOf(store) !== undefined));
  if (keepsData(object)) return stores;
  const users = [...stores, ...(await guestsOfPools(live, object))];
  if (isForced(object)) return users;
  const place = await findSite(live, object);
  const view = "missing" in place ? undefined : await observeZone(ceph, place.site);
  return [...users, ...followerDependents(view?.zone === undefined ? [] : followersOf(view.zone.id, view.group, view.period))];
}

/** Takes the zone out of its realm, then removes it and, unless the spec preserves them, its pools. */
export async function removeZone(world: World, act: Act): Promise<Outcome> {
  const { object, namespace, name } = world;
  const { ceph, live } = act;
  // the zone is that of a store without `zone.name`
  if ((await storesOfZone(live, namespace, name)).length > 0) return done;
  const removePools = () => (keepsData(object) ? done : removeZonePools(world, act));
  const zone = (await hasRootPool(ceph)) ? await getZone(ceph, { zone: name }) : undefined;
  if (zone === undefined) return removePools();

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

  const left = leadsRealm(view.group, zone.id) ? done : await leaveRealm(act, place, { ...view, zone });
  if ("message" in left && !isForced(object)) return { ...left, message: explainStuck(left.message) };
  const purged = keepsData(object) ? done : await purgeSharedPools(ceph, zone);
  if (purged.state !== "done") return purged;
  await radosgwAdmin(ceph, "zone delete", place.site);
  return removePools();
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
    const pulled = await catchUp(act, place, master, view.zone);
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
