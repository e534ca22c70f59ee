import type { CephObjectRealm } from "../../api/ceph-object-realm/ceph-object-realm.ts";
import { CephObjectZoneGroup } from "../../api/ceph-object-zone-group/ceph-object-zone-group.ts";
import { getRealm, radosgwAdmin } from "../../ceph/commands/rgw.ts";
import { localZonesOf, zoneGroupsOf } from "../../ceph/commands/rgw-multisite.ts";
import { poolPassOf } from "../../pools/pool-pass.ts";
import { type Dependents, objectDependents } from "../../reconcile/dependents.ts";
import { done, type StepOutcome } from "../../reconcile/outcome.ts";
import type { Act, ChildWorld } from "../../reconcile/pass.ts";
import { listed, removeRootPool, rootStateOf } from "../../rgw/zone-pools.ts";

type World = ChildWorld<CephObjectRealm>;

/** The CephObjectZoneGroups of the realm. */
export async function realmDependents({ name, namespace }: World, { live }: Act): Promise<Dependents[]> {
  return objectDependents((await listed(live, CephObjectZoneGroup, namespace)).filter(({ spec }) => spec.realm === name));
}

/** Removes the realm and its zonegroups from this cluster, unless a zone here still needs them. Other clusters keep their copies. */
export async function removeRealm(world: World, act: Act): Promise<StepOutcome<string>> {
  const { ceph } = act;
  const { name } = world;
  const realm = (await rootStateOf(poolPassOf(world, act))) === "empty" ? undefined : await getRealm(ceph, name);
  if (realm !== undefined) {
    if ((await localZonesOf(ceph, realm.id)).length > 0) return done;
    for (const group of await zoneGroupsOf(ceph, realm.id))
      await radosgwAdmin(ceph, "zonegroup delete", { realm: name, zonegroup: group.name });
    await radosgwAdmin(ceph, "realm rm", { realm: name });
  }
  return removeRootPool(world, act);
}
