// A bucket with objects outlives its claim by an hour, so that a renamed claim can take it over.
// A second ObjectBucket records that wait, and its creation is the clock. It has its own name, so
// the claim's name is free at once. It has no finalizer and no `cephUser`, so it blocks nothing
// under Rook or an earlier release, and is in no backup. Without it, the bucket is kept.

import type { KubeReader, Stored } from "../../../library/kube/index.ts";
import { unlessKubeError } from "../if-installed.ts";
import { forceDeletion } from "../shared/force-deletion.ts";
import { type Binding, ObjectBucket } from "./object-bucket-claim.ts";

/** The label of such an ObjectBucket. Its value is the namespace of the deleted claim. */
export const releasedLabel = "ceph.rook.io/released-from";

/** How long a bucket with objects outlives its claim. */
const graceMs = 3_600_000;

/** A bucket whose claim was deleted with the policy Delete, and that waits for its purge. */
export interface ReleasedBucket extends Binding {
  readonly record: Stored<ObjectBucket>;
  /** The deleted claim. */
  readonly claim: { readonly namespace: string; readonly name: string; readonly uid: string };
  /** The marker of the bucket. */
  readonly bucketId: string;
  /** Whether `user` was generated for a claim, and is no `bucketOwner`. */
  readonly isGenerated: boolean;
  /** The end of the hour, in milliseconds since 1970. */
  readonly dueAt: number;
}

/** The name of the ObjectBucket that the claim with this UID leaves behind. */
export function releasedNameOf(claimUid: string): string {
  return `released-${claimUid}`;
}

/** Undefined for any other ObjectBucket, and for one that a user has deleted. */
export function releasedBucketOf(record: Stored<ObjectBucket>): ReleasedBucket | undefined {
  const { metadata, spec } = record;
  if (metadata.labels?.[releasedLabel] === undefined) return undefined;
  if (metadata.deletionTimestamp !== undefined) return undefined;
  const { namespace, name, uid } = spec.claimRef ?? {};
  const { objectStoreNamespace, objectStoreName, releasedUser, bucketOwner, bucketId } =
    spec.additionalState ?? {};
  const bucket = spec.endpoint?.bucketName;
  if (!namespace || !name || !uid || !objectStoreNamespace || !objectStoreName) return undefined;
  if (!releasedUser || !bucket || !bucketId) return undefined;
  return {
    record,
    claim: { namespace, name, uid },
    store: { namespace: objectStoreNamespace, name: objectStoreName },
    bucket,
    bucketId,
    user: releasedUser,
    isGenerated: bucketOwner === undefined,
    dueAt: Date.parse(metadata.creationTimestamp) + graceMs,
  };
}

/** The released buckets of all stores; none if the CRD is not installed. */
export async function listReleasedBuckets(kube: KubeReader): Promise<ReleasedBucket[]> {
  const records = await unlessKubeError(kube.list(ObjectBucket), "notFound");
  return (records ?? []).flatMap((record) => releasedBucketOf(record) ?? []);
}

/** The command that ends the wait of the ObjectBuckets with these names. */
export function purgeCommandFor(names: readonly string[]): string {
  return `kubectl annotate objectbucket ${names.join(" ")} ${forceDeletion}=true`;
}
