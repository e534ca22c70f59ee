import { isBoundTo, ObjectBucket, type ObjectBucketClaim, objectBucketNameOf } from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { getBucket, purgeBucket } from "../../ceph/gateway/buckets.ts";
import { getUser } from "../../ceph/gateway/users.ts";
import { ConfigMap, isKubeError, isOwnedBy, type Kind, type Kube, type KubeObject, type ObjectKey, Secret } from "../../kube/index.ts";
import { hasFinalizer, withoutFinalizer } from "../../reconcile/finalizer.ts";
import { reachStoreIfAny } from "../../reconcile/in-store.ts";
import type { Holding } from "../../reconcile/kind-definition.ts";
import type { StepOutcome } from "../../reconcile/outcome.ts";
import type { Act } from "../../reconcile/pass.ts";
import { changeSharedPolicy, retireUser } from "./bucket.ts";
import { owns } from "./choose-user.ts";
import { withoutAccess } from "./policy.ts";
import type { Source } from "./source.ts";

/** Takes the claim's access away. Deletes the bucket only if the ObjectBucket says so, and the claim's user owns it. */
export async function removeClaim(
  act: Act,
  { store, bucket: name, reclaimPolicy, isShared }: Source,
  { user: uid, isGenerated }: NonNullable<Source["bound"]>,
): Promise<StepOutcome<string>> {
  const { ceph } = act;
  const { outcome, found } = await reachStoreIfAny(act, store);
  if (found === undefined) return outcome;
  const { gateway } = found;
  const [bucket, user] = [await getBucket(ceph, gateway, name), await getUser(ceph, gateway, uid)];
  if (bucket !== undefined && isShared) await changeSharedPolicy(ceph, gateway, bucket, (policy) => withoutAccess(policy, uid));
  else if (bucket !== undefined && reclaimPolicy === "Delete" && owns(user, bucket)) await purgeBucket(ceph, gateway, name);
  if (isGenerated) await retireUser(ceph, gateway, uid);
  return outcome;
}

/** All four objects of a claim have the same finalizer with Rook. */
async function release(kube: Kube, kind: Kind, object: KubeObject, key: ObjectKey): Promise<void> {
  if (hasFinalizer(ObjectBucket, object)) await kube.mergePatch(kind, key, withoutFinalizer(ObjectBucket, object));
}

/** Removes Rook's finalizer from the Secret and the ConfigMap of a deleted claim. It comes first, because a foreground deletion waits for them. */
export async function releaseHandouts({ deps: { kube, live }, object: claim }: Holding<ObjectBucketClaim>): Promise<void> {
  const { namespace = "", name = "", uid = "" } = claim.metadata;
  const key = { namespace, name };
  for (const kind of [Secret, ConfigMap] as readonly Kind[]) {
    // a deletion need not wait for the right
    const found = await live
      .get(kind, key)
      .catch((error: unknown) => (isKubeError(error, "forbidden") ? undefined : Promise.reject(error)));
    if (found !== undefined && isOwnedBy(found, uid)) await release(kube, kind, found, key);
  }
}

/** Deletes the ObjectBucket, and then removes the claim's finalizer. Kubernetes deletes the Secret and the ConfigMap. */
export async function releaseClaim(holding: Holding<ObjectBucketClaim>): Promise<void> {
  // by now, the ObjectBucket may be that of a new claim
  const claim = await holding.asItIsNow();
  if (claim === undefined) return;
  const { kube, live } = holding.deps;
  const key = { name: objectBucketNameOf(claim) };
  const record = await live.get(ObjectBucket, key);
  if (record !== undefined && isBoundTo(record, claim)) {
    await release(kube, ObjectBucket, record, key);
    await kube.delete(ObjectBucket, key, { uid: record.metadata.uid ?? "" });
  }
  await holding.release(claim);
}
