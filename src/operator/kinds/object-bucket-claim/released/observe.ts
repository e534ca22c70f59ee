import type { KubeReader } from "../../../../library/kube/index.ts";
import { listIfInstalled } from "../../../api/if-installed.ts";
import { bindingOf, ObjectBucket } from "../../../api/object-bucket-claim/object-bucket-claim.ts";
import type { ReleasedBucket } from "../../../api/object-bucket-claim/released-bucket.ts";
import { StorageClass } from "../../../api/object-bucket-claim/storage-class.ts";
import { isCrdDeletedSince, waitingClaimsOf } from "../purge-request.ts";

/** What Kubernetes says against the purge of a released bucket. */
export interface Objections {
  /** The ObjectBucket or the StorageClass no longer says Delete. */
  readonly isRetained: boolean;
  /** The CRD of the claims was deleted, and with it perhaps a claim that waited for the bucket. */
  readonly isCrdDeleted: boolean;
  /** The ObjectBucket of a claim refers to the bucket. */
  readonly isBound: boolean;
  /** The namespaces of the claims that wait for the bucket. */
  readonly awaitedIn: readonly string[];
}

/** `live` must be the API server, because the purge rests on the answer. */
export async function observeObjections(
  live: KubeReader,
  released: ReleasedBucket,
): Promise<Objections> {
  const { metadata, spec } = released.record;
  const storageClass = await live.get(StorageClass, { name: spec.storageClassName ?? "" });
  const isCrdDeleted = await isCrdDeletedSince(live, metadata.creationTimestamp);
  // a claim stops waiting when it gets its ObjectBucket, so the ObjectBuckets are read last
  const waiting = isCrdDeleted ? [] : await waitingClaimsOf(live, released);
  const records = await listIfInstalled(live, ObjectBucket);
  return {
    isRetained: spec.reclaimPolicy !== "Delete" || storageClass?.reclaimPolicy === "Retain",
    isCrdDeleted,
    isBound: records.some((record) => refersTo(record, released)),
    awaitedIn: waiting.map((claim) => claim.metadata.namespace),
  };
}

function refersTo(record: ObjectBucket, { bucket, bucketId, store }: ReleasedBucket): boolean {
  const binding = bindingOf(record);
  if (binding?.bucket !== bucket) return false;
  // Rook records no marker
  const id = record.spec.additionalState?.["bucketId"];
  return id === undefined ? binding.store.namespace === store.namespace : id === bucketId;
}
