import { namespaceOf, Secret } from "../../../library/kube/index.ts";
import { triggerMapped } from "../../../library/runtime/index.ts";
import { CephObjectRealm } from "../../api/ceph-object-realm/ceph-object-realm.ts";
import { realmProblems } from "../../api/ceph-object-realm/problems.ts";
import { CephObjectZoneGroup } from "../../api/ceph-object-zone-group/ceph-object-zone-group.ts";
import { rootPool } from "../../ceph/commands/rgw.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { triggerNeighbors } from "../../rgw/joined-site.ts";
import { type RealmReason, realmReasons } from "./reasons.ts";
import { reconcileRealm } from "./reconcile.ts";
import { realmDependents, removeRealm } from "./remove.ts";

/** CephObjectRealm: a realm of RGW, created here or pulled from another cluster. */
export const realmKind = defineChildKind<CephObjectRealm, RealmReason>({
  kind: CephObjectRealm,
  about:
    "This object creates an RGW realm. The operator stores the keys of the realm's system user in the Secret `<name>-keys`. If you set `pull.endpoint`, the operator copies the realm from another cluster instead, and you must create the Secret `<name>-keys` yourself. Deleting the object removes the realm from this cluster, unless a preserved zone still belongs to it.",
  crd: async () => (await import("../../api/ceph-object-realm/schema.ts")).realmCrd,
  reasons: realmReasons,
  isDependent: true,
  reads: [],
  moreTriggers: (context) => [
    triggerMapped(Secret, (secret) => {
      const { name } = secret.metadata;
      return name.endsWith("-keys")
        ? [{ namespace: namespaceOf(secret), name: name.slice(0, -"-keys".length) }]
        : [];
    }),
    triggerNeighbors(CephObjectZoneGroup, context),
  ],
  problems: realmProblems,
  pools: () => [rootPool],
  reconcile: reconcileRealm,
  dependents: realmDependents,
  remove: removeRealm,
});
