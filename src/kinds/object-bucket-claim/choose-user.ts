import type { ClaimConfig } from "../../api/object-bucket-claim/claim-config.ts";
import { bindingOf, ObjectBucket, type ObjectBucketClaim, objectBucketNameOf } from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { isUidOfClaim } from "../../api/shared/reserved-uid.ts";
import { getBucket, type RgwBucket } from "../../ceph/gateway/buckets.ts";
import { getUser, type RgwUser } from "../../ceph/gateway/users.ts";
import type { ReachedStore } from "../../reconcile/in-store.ts";
import { blocked, done, waiting } from "../../reconcile/outcome.ts";
import type { Act } from "../../reconcile/pass.ts";
import type { StepResult } from "../../reconcile/steps.ts";
import { explainClaim } from "./explain.ts";
import type { Source } from "./source.ts";

/** The user whose keys a claim gets, and what exists of it and of the bucket. */
export interface Choice {
  readonly uid: string;
  readonly user: RgwUser | undefined;
  readonly bucket: RgwBucket | undefined;
}

/**
 * The display name of a claim's user. It says to which namespace a retained bucket belongs; the id does not, because `obc-a-b-c` may come
 * from namespace `a` or `a-b`.
 */
export function displayNameOf({ metadata }: ObjectBucketClaim): string {
  return `ObjectBucketClaim ${metadata.namespace}/${metadata.name}`;
}

/** Whether a user may count as the owner of a bucket: itself, or its account. */
export function owns(user: RgwUser | undefined, bucket: RgwBucket): boolean {
  return user !== undefined && bucket.owner === (user.account_id || user.user_id);
}

/**
 * Chooses the claim's user, and changes nothing. A claim gets an existing bucket only if its StorageClass names it, its user owns it, or a
 * deleted claim of the same namespace has left it.
 */
export async function chooseUser(
  claim: ObjectBucketClaim,
  act: Act,
  { source, config, store, gateway }: ReachedStore & { readonly source: Source; readonly config: ClaimConfig },
): Promise<StepResult<Choice>> {
  const { bound, isShared } = source;
  if (bound === undefined && store.metadata.deletionTimestamp !== undefined)
    return { outcome: waiting("StoreMissing", explainClaim({ type: "storeDeleting", store: gateway.store })) };
  const generated = bound?.isGenerated === true ? bound.user : `${objectBucketNameOf(claim)}-${claim.metadata.uid}`;
  const uid = config.bucketOwner ?? generated;
  const [user, bucket] = [await getUser(act.ceph, gateway, uid), await getBucket(act.ceph, gateway, source.bucket)];
  const chosen = { outcome: done, found: { uid, user, bucket } };
  if (config.bucketOwner !== undefined && user === undefined)
    return { outcome: waiting("OwnerUnusable", explainClaim({ type: "ownerMissing", user: uid }), 5000) };
  if (isShared)
    return bucket ? chosen : { outcome: waiting("BucketMissing", explainClaim({ type: "bucketMissing", bucket: source.bucket }), 10_000) };
  const taken = { outcome: blocked("BucketTaken", explainClaim({ type: "bucketTaken", bucket: source.bucket }), 10_000) };
  if (bound === undefined && (await isClaimed(act, source, bucket))) return taken;
  if (bucket === undefined || owns(user, bucket)) return chosen;
  const owner = await getUser(act.ceph, gateway, bound?.user ?? bucket.owner);
  // `bucketOwner` has changed
  if (bound !== undefined) return owns(owner, bucket) ? chosen : taken;
  const isLeft = isUidOfClaim(bucket.owner) && owner?.display_name.startsWith(`ObjectBucketClaim ${claim.metadata.namespace}/`) === true;
  return isLeft ? { outcome: done, found: { uid: bucket.owner, user: owner, bucket } } : taken;
}

/** Whether another claim owns the bucket, or is about to. */
async function isClaimed({ kube, live }: Act, source: Source, bucket: RgwBucket | undefined): Promise<boolean> {
  // without a bucket, RGW decides a race
  const all = await (bucket === undefined ? kube : live).list(ObjectBucket);
  return all.some((other) => {
    if (other.spec.endpoint?.bucketName !== source.bucket) return false;
    const binding = other.spec.additionalState?.["shared"] === "true" ? undefined : bindingOf(other);
    if (binding === undefined) return false;
    // several stores may serve one zone
    return (
      binding.user === bucket?.owner || (binding.store.name === source.store.name && binding.store.namespace === source.store.namespace)
    );
  });
}
