import { Deployment, isSameJson, type KubeReader } from "../../../../library/kube/index.ts";
import {
  damped,
  type Reconciler,
  type Result,
  redactMessage,
  withPassAfter,
} from "../../../../library/runtime/index.ts";
import { isCleanupConfirmed } from "../../../api/ceph-cluster/ceph-cluster.ts";
import { CephObjectStore } from "../../../api/ceph-object-store/ceph-object-store.ts";
import { unlessKubeError } from "../../../api/if-installed.ts";
import {
  ObjectBucket,
  ObjectBucketClaim,
} from "../../../api/object-bucket-claim/object-bucket-claim.ts";
import {
  type ReleasedBucket,
  releasedBucketOf,
} from "../../../api/object-bucket-claim/released-bucket.ts";
import { isCephError } from "../../../ceph/ceph-error.ts";
import { findCluster } from "../../../reconciler/child-work.ts";
import { whyLeftAlone } from "../../../reconciler/cluster-access/left-alone.ts";
import { otherOperatorOf } from "../../../reconciler/cluster-access/other-operator.ts";
import { reachCeph } from "../../../reconciler/cluster-access/reach-ceph.ts";
import { takeOverRefusal } from "../../../reconciler/cluster-access/take-over-refusal.ts";
import { hasFinalizer } from "../../../reconciler/deletion/finalizer.ts";
import type { OperatorDependencies } from "../../../reconciler/dependencies.ts";
import { guarded, ObjectGoneError } from "../../../reconciler/pass/guarded.ts";
import { done, recheck, type StepOutcome, waiting } from "../../../reconciler/pass/outcome.ts";
import { actOf } from "../../../reconciler/pass/pass.ts";
import { withPassLog } from "../../../reconciler/pass/with-pass-log.ts";
import { labelledNotToReconcile } from "../../../reconciler/status/tell-not-reconciled.ts";
import { reachStore } from "../../../rgw/in-store.ts";
import { explainReleased } from "./explain.ts";
import { purgeOrKeep } from "./step.ts";

/**
 * The reconciler of the ObjectBuckets that deleted claims have left. It deletes such an object once
 * its bucket is purged or kept. Until then, the status says what it waits for.
 */
export function createReleasedReconciler(
  shared: OperatorDependencies,
  watchNamespace?: string,
): Reconciler {
  return damped(shared, async (request, signal, { log }) => {
    const record = await unlessKubeError(
      shared.kube.get(ObjectBucket, { name: request.name }),
      "notFound",
    );
    const released = record && releasedBucketOf(record);
    if (released === undefined) return {};
    const { namespace } = released.store;
    if (watchNamespace !== undefined && namespace !== watchNamespace) return {};
    // an ObjectBucket has no namespace, so its lines get that of its cluster
    const deps = withPassLog({ ...shared, log }, ObjectBucket, { ...request, namespace });
    if ((await otherOperatorOf(deps, namespace)) !== undefined)
      return { requeueAfterMs: recheck.refusal };
    try {
      return await report(deps, released, await work(deps, released, signal));
    } catch (error) {
      // the watch triggers the next pass
      if (error instanceof ObjectGoneError) return {};
      throw error;
    }
  });
}

const waitFor = (message: string) => waiting("Deleting", message, recheck.repair);

/** Done if the ObjectBucket is no longer needed. */
async function work(
  deps: OperatorDependencies,
  released: ReleasedBucket,
  signal: AbortSignal,
): Promise<StepOutcome<string>> {
  const { record, store: key } = released;
  const { namespace } = key;
  const { kube, live } = deps;
  const whyNot = (await whyLeftAlone(kube, namespace)) ?? labelledNotToReconcile(record);
  if (whyNot !== undefined) return waitFor(whyNot);
  // the end of the wait rests on the confirmation, so it must not come from the cache
  const serving = await findCluster(live, deps, namespace);
  // the bucket has the fate of its cluster and of its store
  if (serving === "none" || serving === "doomed") return done;
  const { cluster } = serving;
  const isConfirmed = isCleanupConfirmed(cluster);
  const store = await live.get(CephObjectStore, key);
  if (store === undefined) return done;
  if (await isStillReleasing(live, released))
    return waitFor(explainReleased(released, { type: "claimRemains" }));

  const labels = { rook_cluster: namespace };
  const deployments = await kube.list(Deployment, { namespace, labels });
  if ((await takeOverRefusal(deps, cluster, deployments)) !== undefined)
    return waitFor(explainReleased(released, { type: "clusterOfRook" }));
  const reached = await reachCeph(deps, cluster, signal);
  if (reached.state === "unreachable") return waitFor(reached.message);
  const { outcome, found } = await reachStore(kube, key);
  if (found === undefined) return waitFor("message" in outcome ? outcome.message : "");

  const guard = guarded(ObjectBucket, record, deps, signal);
  // an ObjectBucket has no namespace for its events, so the store gets them
  const act = actOf(
    deps,
    { object: store, cluster, deployments },
    { kube: guard.kube, ceph: guard.ceph(reached.connection), signal },
  );
  const world = { now: deps.clock.now(), ceph: { status: reached.status } };
  try {
    return await purgeOrKeep({ ...found, world, act }, released, { isConfirmed });
  } catch (error) {
    if (!isCephError(error)) throw error;
    return waitFor(explainReleased(released, { type: "failed", words: error.words }));
  }
}

/** Whether the pass over the deleted claim may still change its user. */
async function isStillReleasing(live: KubeReader, { claim }: ReleasedBucket): Promise<boolean> {
  const { namespace, name, uid } = claim;
  const found = await unlessKubeError(live.get(ObjectBucketClaim, { namespace, name }), "notFound");
  return found?.metadata.uid === uid && hasFinalizer(ObjectBucketClaim, found);
}

/** Deletes the ObjectBucket or writes its status, and says when the next pass is due. */
async function report(
  { kube }: OperatorDependencies,
  { record }: ReleasedBucket,
  outcome: StepOutcome<string>,
): Promise<Result> {
  const { name, uid } = record.metadata;
  if (!("message" in outcome)) {
    await kube.delete(ObjectBucket, { name }, { uid });
    return {};
  }
  const status = {
    phase: "Released",
    reason: outcome.reason,
    message: redactMessage(outcome.message),
  };
  if (!isSameJson(record.status, status)) {
    const patch = kube.mergePatch(ObjectBucket, { name }, { status }, { subresource: "status" });
    await unlessKubeError(patch, "notFound");
  }
  const { recheckAfterMs, deadlineMs } = outcome;
  const polled =
    recheckAfterMs === undefined
      ? {}
      : { requeueAfterMs: recheckAfterMs, poll: { finding: status.message } };
  return withPassAfter(polled, deadlineMs);
}
