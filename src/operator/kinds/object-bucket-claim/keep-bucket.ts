import { bucketPath, type RgwBucket } from "../../ceph/gateway/buckets.ts";
import type { RgwUser } from "../../ceph/gateway/users.ts";
import { leaveOrWait, type Refusal } from "../../reconciler/deletion/gate.ts";
import { done, recheck, type StepOutcome, waiting } from "../../reconciler/pass/outcome.ts";
import type { ChildWorld } from "../../reconciler/pass/pass.ts";
import { isAtRest, type StorePass, sampleMs } from "../../rgw/purge.ts";
import { explainClaim } from "./explain.ts";
import type { ClaimReason } from "./reasons.ts";
import type { Bound } from "./source.ts";
import { hasUploadsStopped, resumeUploads } from "./uploads.ts";

type ClaimPass = StorePass & { readonly world: ChildWorld };

/** The bucket of a deleted claim. `own` is its user, if that belongs to the claim. */
interface KeptBucket {
  readonly bound: Bound;
  readonly bucket: RgwBucket;
  readonly own: RgwUser | undefined;
}

/**
 * The outcome for a bucket whose deletion the gate refuses. An earlier pass may have sent a purge,
 * which goes on. So the event `Preserved` needs evidence that none runs.
 */
export async function keepBucket(
  pass: ClaimPass,
  kept: KeptBucket,
  refusal: Refusal,
): Promise<StepOutcome<ClaimReason>> {
  const { act, gateway } = pass;
  const { bound, bucket, own } = kept;
  if (!mayHaveGotPurge(pass, kept)) return leaveOrWait(act, refusal);
  const isHeld = refusal.reason === "ObjectHasDependents";
  if (isHeld && own === undefined) return refusal;
  if (await isAtRest(pass, bucketPath(bucket.bucket, bound.user), bucket)) {
    // a claim that has to wait goes on serving its application
    if (isHeld && own !== undefined) await resumeUploads(act.ceph, gateway, own);
    return leaveOrWait(act, refusal);
  }
  if (own !== undefined) {
    const message = explainClaim({ type: "keptTooLate", bucket: bucket.bucket });
    return waiting("PurgingBucket", message, recheck.repair);
  }
  // the clients of a `bucketOwner` may change the count for ever, so its claim does not wait
  const message = explainClaim({ type: "mayBePurged", bucket: bucket.bucket });
  act.record({ type: "Warning", reason: "PurgeMayRun", message });
  return done;
}

/** For a `bucketOwner`, only the time tells: a purge that lasts is sent after a pause. */
function mayHaveGotPurge({ world }: ClaimPass, { bound, bucket, own }: KeptBucket): boolean {
  if (bucket.object_lock_enabled === true) return false;
  if (bound.isGenerated) return own !== undefined && hasUploadsStopped(own);
  return world.now - Date.parse(world.object.metadata.deletionTimestamp ?? "") >= sampleMs;
}
