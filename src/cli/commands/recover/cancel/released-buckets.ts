// A deleted claim is gone at once, so no cancellation can bring it back. Its bucket can be saved.

import type { Kube, KubeReader } from "../../../../library/kube/index.ts";
import { unlessKubeError } from "../../../../operator/api/if-installed.ts";
import { ObjectBucket } from "../../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import {
  listReleasedBuckets,
  type ReleasedBucket,
} from "../../../../operator/api/object-bucket-claim/released-bucket.ts";

async function awaitingPurge(kube: KubeReader, namespace: string): Promise<ReleasedBucket[]> {
  return (await listReleasedBuckets(kube)).filter(
    ({ store, record }) => store.namespace === namespace && record.spec.reclaimPolicy === "Delete",
  );
}

/** The lines of the plan about the cluster's buckets that wait for their purge. */
export async function explainReleased(kube: KubeReader, namespace: string): Promise<string[]> {
  return (await awaitingPurge(kube, namespace)).map(
    ({ bucket, claim }) =>
      `ObjectBucketClaim ${claim.namespace}/${claim.name} is already gone. The command will keep its bucket; to use it, create the bucket claim again with bucketName: ${bucket}`,
  );
}

/** Gives these buckets the reclaim policy Retain. */
export async function retainReleased(kube: Kube, namespace: string): Promise<void> {
  for (const { record } of await awaitingPurge(kube, namespace)) {
    const { name } = record.metadata;
    const patch = kube.mergePatch(ObjectBucket, { name }, { spec: { reclaimPolicy: "Retain" } });
    await unlessKubeError(patch, "notFound");
  }
}
