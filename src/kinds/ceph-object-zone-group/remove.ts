import { CephObjectZone } from "../../api/ceph-object-zone/ceph-object-zone.ts";
import type { CephObjectZoneGroup } from "../../api/ceph-object-zone-group/ceph-object-zone-group.ts";
import { getRealm, getZoneGroup, radosgwAdmin } from "../../ceph/commands/rgw.ts";
import { poolPassOf } from "../../pools/pool-pass.ts";
import { type Dependents, objectDependents } from "../../reconcile/dependents.ts";
import { done, type StepOutcome } from "../../reconcile/outcome.ts";
import type { Act, ChildWorld } from "../../reconcile/pass.ts";
import { listed, rootStateOf } from "../../rgw/zone-pools.ts";

type World = ChildWorld<CephObjectZoneGroup>;

/** The CephObjectZones of the zonegroup. */
export async function zoneGroupDependents({ name, namespace }: World, { live }: Act): Promise<Dependents[]> {
  return objectDependents((await listed(live, CephObjectZone, namespace)).filter(({ spec }) => spec.zoneGroup === name));
}

/** Removes the zonegroup if it is empty. The buckets of a preserved zone contain its id, and zones of other clusters still use it. */
export async function removeZoneGroup(world: World, act: Act): Promise<StepOutcome<never>> {
  const { name, object } = world;
  const { ceph } = act;
  const site = { realm: object.spec.realm, zonegroup: name };
  const realm = (await rootStateOf(poolPassOf(world, act))) === "empty" ? undefined : await getRealm(ceph, site.realm);
  const group = realm && (await getZoneGroup(ceph, site));
  if (group?.zones.length === 0 && group.realm_id === realm?.id) await radosgwAdmin(ceph, "zonegroup delete", site);
  return done;
}
