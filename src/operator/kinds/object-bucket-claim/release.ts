// What the deletion of a claim does to begin the hour of its bucket. `released/` ends that hour.

import { isKubeError, type Stored } from "../../../library/kube/index.ts";
import { isCleanupConfirmed } from "../../api/ceph-cluster/ceph-cluster.ts";
import { unlessKubeError } from "../../api/if-installed.ts";
import {
  ObjectBucket,
  type ObjectBucketClaim,
} from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { releasedNameOf } from "../../api/object-bucket-claim/released-bucket.ts";
import { isForced } from "../../api/shared/force-deletion.ts";
import { type RgwBucket, versionsAndUploadsIn } from "../../ceph/gateway/buckets.ts";
import type { Gateway } from "../../ceph/gateway/gateway.ts";
import { tenantOf } from "../../reconciler/cluster-access/tenant.ts";
import type { Act, ChildWorld } from "../../reconciler/pass/pass.ts";
import { releasedObjectBucket } from "./build.ts";
import { explainClaim } from "./explain.ts";
import type { BoundBucket } from "./ownership.ts";
import { setReleaseMark } from "./release-mark.ts";
import type { Bound } from "./source.ts";

/** Whether a bucket that may be deleted gets its hour first. */
export async function getsAnHour(
  { object: claim, cluster }: ChildWorld<ObjectBucketClaim>,
  { live }: Act,
  bucket: RgwBucket,
): Promise<boolean> {
  if (versionsAndUploadsIn(bucket) === 0 || isForced(claim)) return false;
  // a user may just have withdrawn the confirmation
  return !isCleanupConfirmed(await tenantOf(live, cluster.metadata.namespace));
}

const recordOf = ({ live }: Act, { metadata }: Stored<ObjectBucketClaim>) =>
  unlessKubeError(live.get(ObjectBucket, { name: releasedNameOf(metadata.uid) }), "notFound");

/**
 * Creates the ObjectBucket that outlives the claim. False if Kubernetes refuses that because the CRD
 * is being deleted; the bucket is then kept.
 */
export async function beginHour(
  act: Act,
  claim: Stored<ObjectBucketClaim>,
  found: BoundBucket,
): Promise<boolean> {
  if ((await recordOf(act, claim)) !== undefined) return true;
  const { bucket } = found.source;
  try {
    await act.kube.create(ObjectBucket, releasedObjectBucket(claim, found));
  } catch (error) {
    if (!isKubeError(error) || !error.message.includes("definition is terminating")) throw error;
    const message = explainClaim({ type: "keptWithoutRecord", bucket });
    act.record({ type: "Normal", reason: "Preserved", message });
    return false;
  }
  const name = releasedNameOf(claim.metadata.uid);
  const message = explainClaim({ type: "released", bucket, name });
  act.record({ type: "Normal", reason: "BucketReleased", message });
  return true;
}

/** Undoes the release of an interrupted pass, if the claim no longer asks for one. */
export async function withdrawRelease(
  act: Act,
  gateway: Gateway,
  claim: Stored<ObjectBucketClaim>,
  bound: Bound,
): Promise<void> {
  const record = await recordOf(act, claim);
  if (record === undefined) return;
  const bucketId = record.spec.additionalState?.["bucketId"] ?? "";
  await setReleaseMark(act, gateway, { ...bound, claim: claim.metadata, bucketId }, false);
  const { name, uid } = record.metadata;
  await act.kube.delete(ObjectBucket, { name }, { uid });
}
