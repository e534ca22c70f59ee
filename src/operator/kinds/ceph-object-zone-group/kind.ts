import { type Kind, namespaceOf } from "../../../library/kube/index.ts";
import { isConditionTrue, triggerViewed } from "../../../library/runtime/index.ts";
import { CephObjectRealm } from "../../api/ceph-object-realm/ceph-object-realm.ts";
import { CephObjectZone } from "../../api/ceph-object-zone/ceph-object-zone.ts";
import { CephObjectZoneGroup } from "../../api/ceph-object-zone-group/ceph-object-zone-group.ts";
import { referenceProblems } from "../../api/shared/reference-problems.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { triggerConcerned } from "../../reconciler/trigger-concerned.ts";
import { progressOf, triggerNeighbors } from "../../rgw/joined-site.ts";
import { type ZoneGroupReason, zoneGroupReasons } from "./reasons.ts";
import { reconcileZoneGroup } from "./reconcile.ts";
import { removeZoneGroup, zoneGroupDependents } from "./remove.ts";

/** CephObjectZoneGroup: the zones of a realm that replicate each other's objects. */
export const zoneGroupKind = defineChildKind<CephObjectZoneGroup, ZoneGroupReason>({
  kind: CephObjectZoneGroup,
  about:
    "This object creates a zonegroup in the realm that the field `realm` specifies. The first zonegroup of a realm becomes the master zonegroup. If a pulled realm already has a zonegroup with the object's name, the object refers to that zonegroup. If you delete the object, the operator removes the zonegroup only if no cluster has a zone in it.",
  crd: async () => (await import("../../api/ceph-object-zone-group/schema.ts")).zoneGroupCrd,
  reasons: zoneGroupReasons,
  isDependent: true,
  reads: [],
  moreTriggers: (context) => [
    triggerNeighbors(CephObjectRealm, context),
    // a zonegroup may wait for the master, and its deletion for zones; a Ready one needs neither
    ...[CephObjectZoneGroup, CephObjectZone].map((kind: Kind) =>
      triggerViewed(kind, progressOf, (changed) =>
        triggerConcerned(
          context,
          { kind: CephObjectZoneGroup, namespace: namespaceOf(changed) },
          (group) => !isConditionTrue(group, "Ready"),
        ),
      ),
    ),
  ],
  problems: ({ spec }) => referenceProblems("realm", spec.realm, CephObjectRealm.kind),
  reconcile: reconcileZoneGroup,
  dependents: zoneGroupDependents,
  remove: removeZoneGroup,
});
