import { isBoundTo, ObjectBucket, type ObjectBucketClaim, objectBucketNameOf } from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { getBucket, purgeBucket } from "../../ceph/gateway/buckets.ts";
import { getUser } from "../../ceph/gateway/users.ts";
import { ConfigMap, isKubeError, isOwnedBy, type Kind, type KubeObject, Secret } from "../../kube/index.ts";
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
  uid: string,
): Promise<StepOutcome<string>> {
  const { ceph } = act;
  const { outcome, found } = await reachStoreIfAny(act, store);
  if (found === undefined) return outcome;
  const { gateway } = found;
  const [bucket, user] = [await getBucket(ceph, gateway, name), await getUser(ceph, gateway, uid)];
  if (bucket !== undefined && isShared) await changeSharedPolicy(ceph, gateway, bucket, (policy) => withoutAccess(policy, uid));
  else if (bucket !== undefined && reclaimPolicy === "Delete" && owns(user, bucket)) await purgeBucket(ceph, gateway, name);
  await retireUser(ceph, gateway, uid);
  return outcome;
}

/** Deletes the ObjectBucket, and then removes the claim's finalizer. Kubernetes deletes the Secret and the ConfigMap. */
export async function releaseClaim(holding: Holding<ObjectBucketClaim>): Promise<void> {
  // by now, the names may be those of a new claim
  const claim = await holding.asItIsNow();
  if (claim === undefined) return;
  const { kube, live } = holding.deps;
  const { namespace = "", name = "", uid = "" } = claim.metadata;
  // Rook puts the same finalizer on all four objects
  const release = async (kind: Kind, object: KubeObject, key: { readonly name: string }) =>
    hasFinalizer(ObjectBucket, object) ? kube.mergePatch(kind, key, withoutFinalizer(ObjectBucket, object)) : object;
  for (const kind of [Secret, ConfigMap] as readonly Kind[]) {
    const key = { namespace, name };
    // without the right, the operator has created neither
    const found = await live
      .get(kind, key)
      .catch((error: unknown) => (isKubeError(error, "forbidden") ? undefined : Promise.reject(error)));
    if (found !== undefined && isOwnedBy(found, uid)) await release(kind, found, key);
  }
  const key = { name: objectBucketNameOf(claim) };
  const record = await live.get(ObjectBucket, key);
  if (record !== undefined && isBoundTo(record, claim)) {
    await release(ObjectBucket, record, key);
    await kube.delete(ObjectBucket, key, { uid: record.metadata.uid ?? "" });
  }
  await holding.release(claim);
}
