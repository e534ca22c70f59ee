import { ConfigMap, Secret } from "../../../library/kube/index.ts";
import { triggerMapped, triggerOwner, triggerViewed } from "../../../library/runtime/index.ts";
import { CephBucketTopic } from "../../api/ceph-bucket-topic/ceph-bucket-topic.ts";
import { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import {
  configProblems,
  ignoredFields,
  unknownFields,
  usualClaimFields,
} from "../../api/object-bucket-claim/claim-config.ts";
import {
  ObjectBucket,
  ObjectBucketClaim,
} from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { StorageClass } from "../../api/object-bucket-claim/storage-class.ts";
import { childTraits } from "../../reconciler/child-kind.ts";
import { workOnChild } from "../../reconciler/child-work.ts";
import type { Holding, KindDefinition, Worked } from "../../reconciler/kind-definition.ts";
import { blocked, done, recheck } from "../../reconciler/pass/outcome.ts";
import type { PassResult } from "../../reconciler/pass/pass-result.ts";
import { triggerConcerned } from "../../reconciler/trigger-concerned.ts";
import { storeTriggers } from "../../rgw/in-store.ts";
import { poolsOfStore } from "../../rgw/zone-pools.ts";
import { explainClaim } from "./explain.ts";
import { type ClaimReason, claimReasons } from "./reasons.ts";
import { reconcileClaim } from "./reconcile.ts";
import { releaseClaim, releaseHandouts, removeClaim } from "./remove.ts";
import { copyRetainOfClass } from "./retain.ts";
import { nameProblems, type Source, sourceOf } from "./source.ts";

/**
 * ObjectBucketClaim: a bucket for an application in any namespace. Its StorageClass, not its
 * namespace, leads to the CephCluster.
 */
export const claimKind: Readonly<KindDefinition<ObjectBucketClaim, never>> = {
  kind: ObjectBucketClaim,
  about:
    "A bucket claim creates a bucket and a user for it. The operator writes the bucket's address to a ConfigMap and the user's keys to a Secret, both with the claim's name. The claim's phase is `Pending` or `Bound`. If you delete the claim, its keys are revoked. If the reclaim policy is `Delete`, the operator also deletes the bucket and its objects, as soon as no other claim uses the bucket. A bucket with objects is deleted an hour after its claim, and until then a claim in the same namespace can take it over. A bucket with object lock is deleted only when it is empty. The bucket is kept if a waiting claim refers to it, or if the CRD is being deleted.",
  crd: async () => (await import("../../api/object-bucket-claim/schema.ts")).claimCrd,
  moreCrds: [async () => (await import("../../api/object-bucket-claim/schema.ts")).bucketCrd],
  reasons: claimReasons,
  isDependent: false,
  reads: [
    { kind: ObjectBucket, where: "everywhere" },
    { kind: StorageClass, where: "everywhere" },
  ],
  triggers: (context) => [
    triggerOwner(Secret, ObjectBucketClaim),
    triggerOwner(ConfigMap, ObjectBucketClaim),
    triggerMapped(ObjectBucket, ({ spec: { claimRef } }) => [
      { namespace: claimRef?.["namespace"] ?? "", name: claimRef?.["name"] ?? "" },
    ]),
    triggerMapped(StorageClass, ({ metadata: { name } }) =>
      triggerConcerned(
        context,
        { kind: ObjectBucketClaim },
        ({ spec }) => spec?.storageClassName === name,
      ),
    ),
    triggerViewed(
      CephBucketTopic,
      ({ metadata, spec }) => [metadata.uid, spec.objectStoreNamespace, spec.objectStoreName],
      ({ metadata }) => context.triggerNamespace(metadata.namespace),
    ),
    ...storeTriggers(context),
  ],
  intervalFor: () => 30_000,
  takesTurns: true,
  traits: {
    ...childTraits({}),
    // applications and Rook know no other phases
    fieldsOf: ({ isReady }, _deletion, { status }, found: ObjectBucketClaim["status"]) => ({
      phase: isReady || (found ?? status)?.phase === "Bound" ? "Bound" : "Pending",
    }),
  },
  withoutEffect: unknownFields,
  findClusterNamespace: async (kube, claim) => {
    const source = await sourceOf(kube, claim);
    return source === "foreign" || "type" in source ? undefined : source.store.namespace;
  },
  isWatchedEverywhere: true,
  work: workOnClaim,
};

async function workOnClaim(
  holding: Holding<ObjectBucketClaim>,
): Promise<Worked<ObjectBucketClaim>> {
  const { deps, object } = holding;
  const isDeleting = object.metadata.deletionTimestamp !== undefined;
  // an administrator may just have changed the reclaim policy
  const source = await sourceOf(isDeleting ? deps.live : deps.kube, object);
  if (source === "foreign") return undefined;
  if (isDeleting) await releaseHandouts(holding);
  if (isDeleting && ("type" in source || source.bound === undefined))
    return releaseClaim(holding).then(() => "released");
  if ("type" in source)
    return {
      status: { phase: "Pending" },
      outcomes: [
        blocked(
          source.type === "objectBucketTaken" ? "BucketTaken" : "StorageClassUnusable",
          explainClaim(source),
          recheck.repair,
        ),
      ],
    };
  const result = await workInCluster(holding, await copyRetainOfClass(holding, source));
  // a copy of a bound claim has its spec.objectBucketName too, so only the ObjectBucket can tell
  const phase = source.bound?.wasBound === true ? "Bound" : "Pending";
  return result === "released" ? result : { ...result, status: { phase } };
}

async function workInCluster(
  holding: Holding<ObjectBucketClaim>,
  source: Source,
): Promise<PassResult | "released"> {
  const { deps, object } = holding;
  const allowed = deps.claimFields ?? usualClaimFields;
  const ignored = ignoredFields(object, { allowed, wasBound: source.bound?.wasBound === true });
  const ofConfig = await configProblems(object, allowed, ignored);
  return workOnChild<ObjectBucketClaim, ClaimReason>(
    {
      kind: ObjectBucketClaim,
      clusterNamespace: () => source.store.namespace,
      holdsItself: true,
      problems: (claim) => [...nameProblems(claim, source), ...ofConfig],
      reconcile: (world, act, steps) =>
        reconcileClaim(world, act, steps, { source, ignored }).then(() => ({})),
      pools: async (_world, { kube }) =>
        poolsOfStore(kube, await kube.get(CephObjectStore, source.store)),
      remove: async (world, act) =>
        source.bound === undefined ? done : removeClaim(world, act, source, source.bound),
    },
    { ...holding, release: () => releaseClaim(holding) },
  );
}
