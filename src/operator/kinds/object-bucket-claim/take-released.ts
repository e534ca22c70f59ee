// A release tag can outlast its ObjectBucket: a user has deleted that, or it is in another
// Kubernetes cluster, or a restore of etcd has taken it away and may bring it back. So a claim
// removes the tag before it gets the bucket.

import { bucketPath, type RgwBucket } from "../../ceph/gateway/buckets.ts";
import { getUser } from "../../ceph/gateway/users.ts";
import { done, recheck, type StepOutcome, waiting } from "../../reconciler/pass/outcome.ts";
import { isGeneratedReleaseMark, releaseMarksOf } from "../../rgw/owner-mark.ts";
import { type StorePass, trendOf } from "../../rgw/purge.ts";
import type { Choice } from "./choose-user.ts";
import { explainClaim } from "./explain.ts";
import { owns } from "./ownership.ts";
import type { ClaimReason } from "./reasons.ts";
import { removeReleaseMarks } from "./release-mark.ts";
import type { Source } from "./source.ts";
import { resumeUploads } from "./uploads.ts";

type Taker = Choice & { readonly source: Source };

/**
 * Done once no earlier release of the claim's bucket can lead to a purge. A new claim first waits
 * for the end of a purge that such a release has started.
 */
export async function takeReleased(
  pass: StorePass,
  taker: Taker,
): Promise<StepOutcome<ClaimReason>> {
  const { act, gateway } = pass;
  const { uid, user, bucket, tenure, source } = taker;
  if (bucket === undefined) return done;
  if (source.bound === undefined) return takeFirst(pass, taker, bucket);
  // an earlier version may have bound the claim, or another cluster has released the bucket since
  if (tenure === "named" && releaseMarksOf(user, bucket).length > 0)
    await removeReleaseMarks(act, gateway, uid, bucket);
  return done;
}

async function takeFirst(
  pass: StorePass,
  { user }: Taker,
  bucket: RgwBucket,
): Promise<StepOutcome<ClaimReason>> {
  const { act, gateway } = pass;
  const owner = owns(user, bucket) ? user : await getUser(act.ceph, gateway, bucket.owner);
  const marks = releaseMarksOf(owner, bucket);
  if (owner === undefined || marks.length === 0) return done;
  const path = bucketPath(bucket.bucket, owner.user_id);
  if ((await trendOf(pass, path, bucket)) === "mayBePurged") {
    const message = explainClaim({ type: "stillReleased", bucket: bucket.bucket });
    return waiting("CancellingPurge", message, recheck.repair);
  }
  // only an administrator makes a `bucketOwner` read-only
  if (marks.some(isGeneratedReleaseMark)) await resumeUploads(act.ceph, gateway, owner);
  await removeReleaseMarks(act, gateway, owner.user_id, bucket);
  return done;
}
