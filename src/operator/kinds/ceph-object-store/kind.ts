import { PodDisruptionBudget, Secret, Service } from "../../../library/kube/index.ts";
import { CephBlockPool } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import {
  adminOpsSecretOf,
  CephObjectStore,
  isExternal,
} from "../../api/ceph-object-store/ceph-object-store.ts";
import { objectStoreProblems } from "../../api/ceph-object-store/problems.ts";
import { CephObjectStoreAccount } from "../../api/ceph-object-store-account/ceph-object-store-account.ts";
import { CephObjectStoreUser } from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
import { CephObjectZone } from "../../api/ceph-object-zone/ceph-object-zone.ts";
import {
  ObjectBucket,
  ObjectBucketClaim,
} from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { daemonReads } from "../../reconciler/child-daemons/child-daemons.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { triggerUsersOfSecret } from "../../reconciler/trigger-concerned.ts";
import { triggerNeighbors } from "../../rgw/joined-site.ts";
import { poolsOfStore } from "../../rgw/zone-pools.ts";
import { rgwType } from "./daemon-type.ts";
import { unusedTransitPaths } from "./flags.ts";
import { objectStoreReasons, type StoreReason } from "./reasons.ts";
import { reconcileStore } from "./reconcile.ts";
import { removeStore, storeDependents } from "./remove.ts";

/** CephObjectStore: an object store for S3 and Swift, with its pools and RGWs. */
export const objectStoreKind = defineChildKind<CephObjectStore, StoreReason>({
  kind: CephObjectStore,
  about:
    'A CephObjectStore creates the pools `<name>.rgw.…`, and a realm, a zonegroup and a zone that all have the store\'s name. Its RGWs run in the Deployment `rook-ceph-rgw-<name>-a`, behind the Service `rook-ceph-rgw-<name>`. The store is Ready when the RGWs have answered an S3 request through the Service. If you delete the CephObjectStore, the operator removes everything that it has created for the store, except what the `preserve…OnDelete` fields keep. The deletion is blocked while the store has CephObjectStoreUsers, CephObjectStoreAccounts, bound ObjectBucketClaims or buckets. If you set the annotation `rook.io/force-deletion: "true"`, bucket claims and buckets do not block the deletion.',
  crd: async () => (await import("../../api/ceph-object-store/schema.ts")).objectStoreCrd,
  reasons: objectStoreReasons,
  isDependent: true,
  blockers: [
    CephObjectStoreUser,
    CephObjectStoreAccount,
    ObjectBucketClaim,
    ObjectBucket,
    CephObjectStore,
    CephBlockPool,
  ],
  daemonTypes: [rgwType],
  hasDaemons: (store) => !isExternal(store),
  reads: [
    ...daemonReads,
    { kind: Service, where: "homes", isLabelled: true },
    { kind: Secret, where: "homes" },
    { kind: PodDisruptionBudget, where: "homes" },
  ],
  moreTriggers: (context) => [
    triggerNeighbors(CephObjectZone, context),
    triggerUsersOfSecret(context, CephObjectStore, adminOpsSecretOf),
  ],
  moreWithoutEffect: unusedTransitPaths,
  problems: objectStoreProblems,
  reconcile: reconcileStore,
  pools: ({ object }, { kube }) => poolsOfStore(kube, object),
  dependents: storeDependents,
  remove: removeStore,
});
