import { namespaceOf, Secret } from "../../../library/kube/index.ts";
import { triggerMapped, triggerViewed } from "../../../library/runtime/index.ts";
import { CephBlockPool } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { CephObjectRealm } from "../../api/ceph-object-realm/ceph-object-realm.ts";
import {
  CephObjectStore,
  joinedZoneOf,
  nameOf,
} from "../../api/ceph-object-store/ceph-object-store.ts";
import { CephObjectZone } from "../../api/ceph-object-zone/ceph-object-zone.ts";
import { zoneProblems } from "../../api/ceph-object-zone/problems.ts";
import { CephObjectZoneGroup } from "../../api/ceph-object-zone-group/ceph-object-zone-group.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { triggerNeighbors } from "../../rgw/joined-site.ts";
import { poolsOfZone } from "../../rgw/zone-pools.ts";
import { type ZoneReason, zoneReasons } from "./reasons.ts";
import { reconcileZone } from "./reconcile.ts";
import { removeZone, zoneDependents } from "./remove.ts";

/** CephObjectZone: the pools of one cluster with a copy of a zonegroup's objects. */
export const zoneKind = defineChildKind<CephObjectZone, ZoneReason>({
  kind: CephObjectZone,
  about:
    "This object creates a zone and its pools, in the zonegroup that the field `zoneGroup` specifies. The first zone of a zonegroup becomes the master zone. The zone's endpoints are `customEndpoints` or, by default, the endpoints of the CephObjectStores that refer to the zone. If you delete the object, the deletion is blocked until those CephObjectStores are deleted. The operator then removes the zone from the realm. To remove the zone, the operator must reach a gateway of the master zone, unless the object has the annotation `rook.io/force-deletion: \"true\"`. If `preservePoolsOnDelete` is `true`, which is the default, the operator keeps the zone's pools, and keeps a master zone entirely. If `preservePoolsOnDelete` is `false`, the buckets of a master zone block the deletion, unless the object has the annotation `rook.io/force-deletion`.",
  crd: async () => (await import("../../api/ceph-object-zone/schema.ts")).zoneCrd,
  reasons: zoneReasons,
  isDependent: true,
  blockers: [CephBlockPool],
  reads: [],
  moreTriggers: (context) => [
    ...[CephObjectRealm, CephObjectZoneGroup, CephObjectZone].map((kind) =>
      triggerNeighbors(kind, context),
    ),
    triggerViewed(
      CephObjectStore,
      ({ spec }) => spec,
      (store) => [
        { namespace: store.metadata.namespace, name: joinedZoneOf(store) ?? nameOf(store) },
      ],
    ),
    triggerMapped(Secret, (secret) =>
      secret.metadata.name.endsWith("-keys") ? context.triggerNamespace(namespaceOf(secret)) : [],
    ),
  ],
  problems: zoneProblems,
  reconcile: reconcileZone,
  pools: ({ object }) => poolsOfZone(object),
  dependents: zoneDependents,
  remove: removeZone,
});
