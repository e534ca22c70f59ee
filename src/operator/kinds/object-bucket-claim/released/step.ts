import type { ReleasedBucket } from "../../../api/object-bucket-claim/released-bucket.ts";
import { isForced } from "../../../api/shared/force-deletion.ts";
import { bucketPath, getBucket, type RgwBucket } from "../../../ceph/gateway/buckets.ts";
import { getUser, keysOf, type RgwUser, removeUser } from "../../../ceph/gateway/users.ts";
import { gate, nothing } from "../../../reconciler/deletion/gate.ts";
import {
  done,
  recheck,
  type StepOutcome,
  waiting,
  withDeadline,
} from "../../../reconciler/pass/outcome.ts";
import { isDone } from "../../../reconciler/pass/steps.ts";
import { deleteUnlessLocked, lockedBuckets } from "../../../rgw/locked-buckets.ts";
import { type StorePass, trendOf } from "../../../rgw/purge.ts";
import { bucketsOf } from "../../../rgw/store-users.ts";
import { asUser } from "../bucket.ts";
import { explainClaim } from "../explain.ts";
import { setReleaseMark } from "../release-mark.ts";
import { hasUploadsStopped, mayUpload, resumeUploads, stopUploads } from "../uploads.ts";
import { withKnownLock } from "../versioning.ts";
import { isStillReleased, type KeptBecause, whyKept } from "./decide.ts";
import { explainReleased } from "./explain.ts";
import { observeObjections } from "./observe.ts";

/** A released bucket that still exists. `own` is its user, if only the deleted claim has had it. */
interface Found {
  readonly released: ReleasedBucket;
  readonly bucket: RgwBucket;
  readonly user: RgwUser | undefined;
  readonly own: RgwUser | undefined;
  readonly isDue: boolean;
  /** Whether a claim waits for the bucket. */
  readonly isAwaited: boolean;
}

/**
 * Waits for the end of the hour, and then purges the bucket, unless something speaks against that.
 * Done once the bucket is gone or kept. No claim gets the bucket until then, so none can write to
 * it between the checks and the purge. `isConfirmed`: the cluster's clean-up is confirmed.
 */
export async function purgeOrKeep(
  pass: StorePass,
  released: ReleasedBucket,
  { isConfirmed }: { readonly isConfirmed: boolean },
): Promise<StepOutcome<string>> {
  const { world, act, gateway } = pass;
  const bucket = await getBucket(act.ceph, gateway, bucketPath(released.bucket, released.user));
  const user = await getUser(act.ceph, gateway, released.user);
  const own = released.isGenerated && isStillReleased(released, user) ? user : undefined;
  // a bucket with another marker only has the same name
  if (bucket === undefined || bucket.marker !== released.bucketId)
    return removeOwner(pass, released, own);

  const isDue = world.now >= released.dueAt || isForced(released.record) || isConfirmed;
  const objections = await observeObjections(act.live, released);
  const isAwaited = objections.awaitedIn.length > 0;
  const found = { released, bucket, user, own, isDue, isAwaited };
  const because = whyKept(released, { ...objections, ...found });
  if (because !== undefined) return keep(pass, found, because);
  if (isDue) return purge(pass, found);
  // no watch reports that an administrator has handed the bucket to another namespace
  const pollMs = isAwaited ? recheck.repair : undefined;
  const outcome = waiting("Deleting", explainReleased(released, { type: "waits" }), pollMs);
  return withDeadline(outcome, released.dueAt - world.now);
}

async function purge(pass: StorePass, found: Found): Promise<StepOutcome<string>> {
  const { act, gateway } = pass;
  const { released, own } = found;
  const bucket = await withLockOf(pass, found);
  const wayToKeep = explainClaim({ type: "wayToRetain", name: released.record.metadata.name });
  const permit = await gate(act, {
    what: `delete bucket ${released.bucket} with its objects`,
    request: { yes: explainReleased(released, { type: "requested" }) },
    ownership: { yes: "no other claim has taken it" },
    dependents: async () => lockedBuckets([bucket], wayToKeep),
    contents: nothing,
    isForced: isForced(released.record),
  });
  if (permit.state !== "permitted") return keep(pass, found, "locked");
  // the user has no keys, but this tells later passes that a purge may run
  if (own !== undefined && mayUpload(own)) await stopUploads(act.ceph, gateway, own);
  const target = { bucket, uid: released.user };
  const outcome = await deleteUnlessLocked({ ...pass, permit }, target, wayToKeep);
  return isDone({ outcome }) ? removeOwner(pass, released, own) : outcome;
}

/**
 * An old RGW tells only the owner whether a bucket has object lock. The bucket had none when it was
 * released, and a user without keys cannot have added one.
 */
async function withLockOf({ act, gateway }: StorePass, found: Found): Promise<RgwBucket> {
  const { bucket, user, own } = found;
  if (own !== undefined && keysOf(own).length === 0)
    return { ...bucket, object_lock_enabled: bucket.object_lock_enabled ?? false };
  return withKnownLock(act.ceph, asUser(gateway, user), bucket);
}

/** Leaves the bucket as the policy Retain does, once no purge of an earlier pass runs. */
async function keep(
  pass: StorePass,
  { released, bucket, own, isDue, isAwaited }: Found,
  because: KeptBecause,
): Promise<StepOutcome<string>> {
  const { act, gateway } = pass;
  // a `bucketOwner` shows no sign of a purge, and a user may have withdrawn what made one due
  const mayHaveGotPurge = !released.isGenerated || (own !== undefined && hasUploadsStopped(own));
  const path = bucketPath(released.bucket, released.user);
  const trend = mayHaveGotPurge ? await trendOf(pass, path, bucket) : "atRest";
  if (trend === "mayBePurged") return tooLate(released, "keptTooLate");
  const mayHidePurge = trend === "grows" && (isDue || own !== undefined);
  if (mayHidePurge && (isAwaited || own !== undefined)) return tooLate(released, "uploadsGoOn");
  if (mayHidePurge) {
    // the clients of a `bucketOwner` may upload for ever, and no claim is about to get the bucket
    const message = explainClaim({ type: "mayBePurged", bucket: released.bucket });
    act.record({ type: "Warning", reason: "PurgeMayRun", message });
  } else {
    const message = explainReleased(released, { type: "kept", because });
    act.record({ type: "Normal", reason: "Preserved", message });
  }
  if (own !== undefined) await resumeUploads(act.ceph, gateway, own);
  await setReleaseMark(act, gateway, released, false);
  return done;
}

const tooLate = (released: ReleasedBucket, type: "keptTooLate" | "uploadsGoOn") =>
  waiting("PurgingBucket", explainReleased(released, { type }), recheck.repair);

/** Removes the user of a bucket that is gone. A user that others may need only loses its tag. */
async function removeOwner(
  { act, gateway }: StorePass,
  released: ReleasedBucket,
  own: RgwUser | undefined,
): Promise<StepOutcome<string>> {
  const permit = await gate(act, {
    what: `remove user ${released.user}`,
    request: { yes: explainReleased(released, { type: "requested" }) },
    ownership:
      own === undefined
        ? { no: "it is not the user of that claim alone", wayOut: "it stays as it is" }
        : { yes: "the user was generated for that claim" },
    contents: () => bucketsOf(act.ceph, gateway, released.user),
  });
  if (permit.state === "permitted") await removeUser(permit, gateway, released.user);
  else await setReleaseMark(act, gateway, released, false);
  return done;
}
