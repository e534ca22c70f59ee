import { Secret } from "../../../library/kube/index.ts";
import { CephBlockPool, poolNameOf } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { blockPoolProblems } from "../../api/ceph-block-pool/problems.ts";
import { CephBlockPoolRadosNamespace } from "../../api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import { CephNFS } from "../../api/ceph-nfs/ceph-nfs.ts";
import { CephNVMeOFGateway } from "../../api/ceph-nvmeof-gateway/ceph-nvmeof-gateway.ts";
import { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import { CephObjectZone } from "../../api/ceph-object-zone/ceph-object-zone.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { byImageMetrics, byPoolName } from "./indexes.ts";
import { type BlockPoolReason, blockPoolReasons } from "./reasons.ts";
import { reconcileBlockPool } from "./reconcile.ts";
import { removeBlockPool } from "./remove.ts";

/** CephBlockPool: a Ceph pool. */
export const blockPoolKind = defineChildKind<CephBlockPool, BlockPoolReason>({
  kind: CephBlockPool,
  about:
    "A CephBlockPool creates a replicated or erasure coded Ceph pool with its own CRUSH rule or erasure code profile. The operator also manages the pool's settings, quotas, application and mirroring. " +
    "If you delete the CephBlockPool, the operator removes the pool as soon as the pool is empty and unused. The pool is empty if it has no images (including images in the trash), no RADOS namespaces and no other objects. It is unused if no object store, zone, CephNFS or NVMe-oF gateway uses it. If you set the annotation " +
    '`rook.io/force-deletion: "true"`, the operator removes the pool with its contents. It never removes the pool `.mgr`.',
  crd: async () => (await import("../../api/ceph-block-pool/schema.ts")).blockPoolCrd,
  reasons: blockPoolReasons,
  deletionCondition: { type: "PoolDeletionIsBlocked", blocked: "PoolNotEmpty", free: "PoolEmpty" },
  isDependent: true,
  blockers: [
    CephBlockPoolRadosNamespace,
    CephObjectStore,
    CephObjectZone,
    CephNVMeOFGateway,
    CephNFS,
  ],
  indexes: [byPoolName, byImageMetrics],
  reads: [{ kind: Secret, where: "homes" }],
  problems: blockPoolProblems,
  reconcile: reconcileBlockPool,
  pools: ({ object }) => [poolNameOf(object)],
  remove: removeBlockPool,
});
