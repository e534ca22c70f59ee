import {
  ConfigMap,
  isOwnedBy,
  type Kind,
  type Kube,
  type KubeObject,
  type ObjectKey,
  Secret,
  type Stored,
} from "../../../library/kube/index.ts";
import { withoutFinalizer } from "../../../library/runtime/index.ts";
import {
  bindingOf,
  isBoundTo,
  ObjectBucket,
  ObjectBucketClaim,
  objectBucketNameOf,
} from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { isForced } from "../../api/shared/force-deletion.ts";
import { bucketPath, getBucket, type RgwBucket } from "../../ceph/gateway/buckets.ts";
import { unlessRefused } from "../../ceph/gateway/gateway.ts";
import { getUser, keysOf, modifyUser, type RgwUser, removeUser } from "../../ceph/gateway/users.ts";
import type { Dependents } from "../../reconciler/deletion/dependents.ts";
import { finalizerOf, hasFinalizer } from "../../reconciler/deletion/finalizer.ts";
import {
  deletionOf,
  gate,
  leaveOrWait,
  nothing,
  type Proof,
} from "../../reconciler/deletion/gate.ts";
import { findHandout } from "../../reconciler/hand-out.ts";
import type { Holding } from "../../reconciler/kind-definition.ts";
import {
  blocked,
  done,
  recheck,
  type StepOutcome,
  waiting,
} from "../../reconciler/pass/outcome.ts";
import type { Act, ChildWorld } from "../../reconciler/pass/pass.ts";
import { isDone } from "../../reconciler/pass/steps.ts";
import { type ReachedStore, reachStoreIfAny } from "../../rgw/in-store.ts";
import { deleteUnlessLocked, lockedBuckets } from "../../rgw/locked-buckets.ts";
import { generatedReleaseMark, hasMark, namespaceMark, withMark } from "../../rgw/owner-mark.ts";
import { isAtRest } from "../../rgw/purge.ts";
import { bucketsOf, revokeKeys } from "../../rgw/store-users.ts";
import { asUser, changeSharedPolicy } from "./bucket.ts";
import { explainClaim } from "./explain.ts";
import { keepBucket } from "./keep-bucket.ts";
import { type BoundBucket, isOwnUser, ownershipOfBucket } from "./ownership.ts";
import { withoutAccess } from "./policy.ts";
import { purgeRequest } from "./purge-request.ts";
import type { ClaimReason } from "./reasons.ts";
import { beginHour, getsAnHour, withdrawRelease } from "./release.ts";
import { setReleaseMark } from "./release-mark.ts";
import { type Bound, objectBucketOf, type Source } from "./source.ts";
import { hasUploadsStopped, mayUpload, resumeUploads, stopUploads } from "./uploads.ts";
import { withKnownLock } from "./versioning.ts";

/**
 * Deletes the bucket if the gate allows it, or releases it if it gets an hour first. Then takes the
 * claim's access away.
 */
export async function removeClaim(
  world: ChildWorld<ObjectBucketClaim>,
  act: Act,
  source: Source,
  bound: Bound,
): Promise<StepOutcome<ClaimReason>> {
  const claim = world.object;
  const { outcome, found: reached } = await reachStoreIfAny(act, source.store);
  if (reached === undefined) return outcome;
  const { gateway } = reached;
  const bucket = await getBucket(
    act.ceph,
    gateway,
    source.isShared ? source.bucket : bucketPath(source.bucket, bound.user),
  );
  const user = await getUser(act.ceph, gateway, bound.user);
  const purged =
    bucket === undefined || source.isShared
      ? done
      : await deleteBucket(world, act, reached, { source, bound, bucket, user });
  const isReleased = purged === "released";
  if (!isReleased && !source.isShared) await withdrawRelease(act, gateway, claim, bound);
  if (!isReleased && !isDone({ outcome: purged })) return purged;
  // a guest's keys go first, because the bucket's owner may be unable to change the policy
  if (bound.isGenerated && user !== undefined)
    await retireUser(act, reached, { claim, bound, user, request: deletionOf(claim), isReleased });
  if (isReleased && bucket !== undefined) {
    const released = { ...bound, claim: claim.metadata, bucketId: bucket.marker };
    await setReleaseMark(act, gateway, released, true);
  }
  const isGuest =
    source.isShared && bucket !== undefined && (bound.bucketId ?? bucket.marker) === bucket.marker;
  // the statement of a borrowed user belongs to the claim that has created it
  const isBorrowed = bound.isGenerated && user !== undefined && !isOwnUser(claim, bound, user);
  if (!isGuest || isBorrowed) return done;
  const change = changeSharedPolicy(act, gateway, bucket, (policy) =>
    withoutAccess(policy, bound.user),
  );
  const isClosed =
    (await unlessRefused(change, "AccessDenied", "UserSuspended")) === true || bound.isGenerated;
  return isClosed
    ? done
    : blocked(
        "OwnerUnusable",
        explainClaim({ type: "accessStays", bucket: source.bucket, user: bound.user }),
        recheck.repair,
      );
}

async function deleteBucket(
  world: ChildWorld<ObjectBucketClaim>,
  act: Act,
  reached: ReachedStore,
  found: BoundBucket,
): Promise<StepOutcome<ClaimReason> | "released"> {
  const claim = world.object;
  const { source, bound, user } = found;
  const ownership = ownershipOfBucket(claim, found, "it stays with its owner");
  // the gate keeps another's bucket anyway, so that deletion needs no permission to read the CRD
  const isOfOthers = source.reclaimPolicy === "Delete" && "no" in ownership;
  const request = isOfOthers ? deletionOf(claim) : await purgeRequest(act.live, claim, source);
  const isRequested = "yes" in request;
  // Retain is the way out, so it must not depend on an answer about the lock
  const bucket = isRequested
    ? await withKnownLock(act.ceph, asUser(reached.gateway, user), found.bucket)
    : found.bucket;
  const wayToKeep = explainClaim({ type: "wayToRetain", name: bound.object.metadata.name });
  const permit = await gate(act, {
    what: `delete bucket ${source.bucket} with its objects`,
    request,
    ownership,
    dependents: async () => lockedBuckets([bucket], wayToKeep),
    contents: () => otherClaimsOf(act, source, bound, bucket),
    isForced: isForced(claim),
  });
  const pass = { ...reached, world, act };
  const own =
    bound.isGenerated && user !== undefined && isOwnUser(claim, bound, user) ? user : undefined;
  if (permit.state !== "permitted") return keepBucket(pass, { bound, bucket, own }, permit);
  if (await getsAnHour(world, act, bucket)) {
    // a purge that was forced, or sent by an earlier release, cannot be taken back
    const isPurging =
      own !== undefined &&
      hasUploadsStopped(own) &&
      !(await isAtRest(pass, bucketPath(bucket.bucket, bound.user), bucket));
    if (!isPurging) return (await beginHour(act, claim, found)) ? "released" : done;
  }
  // a bucket with object lock gets no purge, and its user may have to delete a late version
  if (own !== undefined && mayUpload(own) && bucket.object_lock_enabled === false) {
    await stopUploads(act.ceph, reached.gateway, own);
    // the next pass asks the gate about what the user has done until now
    const message = explainClaim({ type: "uploadsStopped", bucket: source.bucket });
    return waiting("Deleting", message, recheck.change);
  }
  return deleteUnlessLocked({ ...pass, permit }, { bucket, uid: bound.user }, wayToKeep);
}

/**
 * The other claims that are bound to the bucket. They are only counted, because they may be in
 * other namespaces.
 */
async function otherClaimsOf(
  { live }: Act,
  { store }: Source,
  bound: Bound,
  bucket: RgwBucket,
): Promise<Dependents[]> {
  const records = (await live.list(ObjectBucket)).filter((other) => {
    const binding = bindingOf(other);
    const id = other.spec.additionalState?.["bucketId"];
    if (binding?.bucket !== bucket.bucket || other.metadata.uid === bound.object.metadata.uid)
      return false;
    const isInStore =
      binding.store.name === store.name && binding.store.namespace === store.namespace;
    return id === undefined ? isInStore && other.status?.phase === "Bound" : id === bucket.marker;
  });
  // an ObjectBucket outlives a claim that has lost its finalizer
  const claims = records.length === 0 ? [] : await live.list(ObjectBucketClaim);
  const { length: count } = records.filter((record) =>
    claims.some((claim) => isBoundTo(record, claim)),
  );
  const remedy = explainClaim({ type: "awaitsSharers", name: bound.object.metadata.name });
  return count === 0 ? [] : [{ what: "other claims of its bucket", count, names: [], remedy }];
}

/**
 * Removes the user that was generated for the claim. One that still owns a bucket stays without
 * keys, for the claim's namespace.
 */
export async function retireUser(
  act: Act,
  reached: ReachedStore,
  {
    claim,
    bound,
    user,
    request,
    isReleased = false,
  }: {
    readonly claim: Stored<ObjectBucketClaim>;
    readonly bound: Bound;
    readonly user: RgwUser;
    readonly request: Proof;
    /** Whether the user's bucket waits for its purge. */
    readonly isReleased?: boolean;
  },
): Promise<void> {
  const { gateway } = reached;
  const uid = user.user_id;
  const hasBucket = (await bucketsOf(act.ceph, gateway, uid)).length > 0;
  const permit = await gate(act, {
    what: hasBucket ? `remove the keys of user ${uid}` : `remove user ${uid}`,
    request,
    ownership: isOwnUser(claim, bound, user)
      ? { yes: "the user was generated for this claim" }
      : { no: "the user does not belong to this claim", wayOut: "it stays as it is" },
    contents: nothing,
  });
  if (permit.state !== "permitted") return void leaveOrWait(act, permit);
  if (!hasBucket) return removeUser(permit, gateway, uid);
  await revokeKeys(permit, reached, { uid, keys: keysOf(user) });
  // the next claim of the bucket gets this user
  await resumeUploads(act.ceph, gateway, user);
  const left = namespaceMark(claim);
  if (hasMark(user, left)) return;
  // one request sets both, because only the second mark then shows whose user it was
  const released = isReleased ? [generatedReleaseMark(claim.metadata.uid)] : [];
  await modifyUser(act.ceph, gateway, uid, { tags: [...withMark(user, left), ...released] });
}

/** All four objects of a claim have the same finalizer with Rook. */
async function release(kube: Kube, kind: Kind, object: KubeObject, key: ObjectKey): Promise<void> {
  if (hasFinalizer(ObjectBucket, object))
    await kube.mergePatch(kind, key, withoutFinalizer(object, finalizerOf(ObjectBucket)));
}

/**
 * Removes Rook's finalizer from the Secret and the ConfigMap of a deleted claim. It comes first,
 * because a foreground deletion waits for them.
 */
export async function releaseHandouts({
  deps: { kube, live },
  object: claim,
}: Holding<ObjectBucketClaim>): Promise<void> {
  const { namespace, name, uid } = claim.metadata;
  const key = { namespace, name };
  for (const kind of [Secret, ConfigMap] as readonly Kind[]) {
    // a deletion need not wait for the right
    const { found } = await findHandout(live, kind, key);
    if (found !== undefined && isOwnedBy(found, uid)) await release(kube, kind, found, key);
  }
}

/**
 * Deletes the ObjectBucket, and then removes the claim's finalizer. Kubernetes deletes the Secret
 * and the ConfigMap.
 */
export async function releaseClaim(holding: Holding<ObjectBucketClaim>): Promise<void> {
  // by now, the ObjectBucket may be that of a new claim
  const claim = await holding.asItIsNow();
  if (claim === undefined) return;
  const { kube, live } = holding.deps;
  const key = { name: objectBucketNameOf(claim) };
  const record = await objectBucketOf(live, claim);
  if (record !== undefined && isBoundTo(record, claim)) {
    await release(kube, ObjectBucket, record, key);
    // without its finalizer, a deleted ObjectBucket is gone, and its CRD may be too
    if (record.metadata.deletionTimestamp === undefined)
      await kube.delete(ObjectBucket, key, { uid: record.metadata.uid });
  }
  await holding.release(claim);
}
