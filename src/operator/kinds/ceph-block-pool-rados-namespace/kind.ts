import { namespaceProblems } from "../../api/ceph-block-pool-rados-namespace/problems.ts";
import { CephBlockPoolRadosNamespace } from "../../api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import { ClientProfile } from "../../api/shared/client-profile.ts";
import { triggerMarked } from "../../csi/configure/profile-owner.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { done } from "../../reconciler/pass/outcome.ts";
import { profileUsers, removeProfile } from "./profile.ts";
import { type NamespaceReason, namespaceReasons } from "./reasons.ts";
import { reconcileNamespace, referToNamespace } from "./reconcile.ts";
import { removeNamespace } from "./remove.ts";

/** CephBlockPoolRadosNamespace: a RADOS namespace for RBD images. */
export const radosNamespaceKind = defineChildKind<CephBlockPoolRadosNamespace, NamespaceReason>({
  kind: CephBlockPoolRadosNamespace,
  about:
    "This object creates a RADOS namespace in the pool `blockPoolName`, to separate the RBD images of several tenants. It also creates a ClientProfile for CSI volumes in that RADOS namespace. If the RADOS namespace already exists, the operator adopts it. Several objects can share one RADOS namespace. " +
    "When you delete the last object that refers to it, the operator removes the RADOS namespace. The deletion is blocked while the RADOS namespace contains images (including images in the trash), or while PersistentVolumes use its `clusterID`. If you set the annotation " +
    '`rook.io/force-deletion: "true"`, the operator deletes the images too, with their snapshots. The default RADOS namespace of a pool is always kept.',
  crd: async () =>
    (await import("../../api/ceph-block-pool-rados-namespace/schema.ts")).namespaceCrd,
  reasons: namespaceReasons,
  deletionCondition: {
    type: "RadosNamespaceDeletionIsBlocked",
    blocked: "RadosNamespaceNotEmpty",
    free: "RadosNamespaceEmpty",
  },
  isDependent: true,
  reads: [],
  moreTriggers: () => [triggerMarked(ClientProfile, CephBlockPoolRadosNamespace)],
  problems: namespaceProblems,
  reconcile: reconcileNamespace,
  pools: ({ object }) => [object.spec.blockPoolName],
  dependents: profileUsers,
  remove: removeNamespace,
  external: {
    reconcile: referToNamespace,
    remove: (world, act) => removeProfile(world, act).then(() => done),
  },
});
