import { handOutReasons } from "../../reconciler/hand-out.ts";
import { healthReasons } from "../../reconciler/health/reasons.ts";
import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";
import { storeReasons } from "../../rgw/find-gateway.ts";
import { purgeReasons } from "../../rgw/purge.ts";

/** Reasons of an ObjectBucketClaim's conditions, in addition to those of every kind. */
export const claimReasons = {
  StorageClassUnusable: {
    meaning: "the StorageClass does not exist, or names no object store",
    helps:
      "create the StorageClass with the parameters `objectStoreName` and `objectStoreNamespace`",
  },
  ...storeReasons,
  BucketTaken: {
    meaning:
      "a bucket of this name belongs to another claim or user, or another claim has an ObjectBucket of the same name",
    helps:
      "change the name that the message shows. To share an existing bucket, an administrator must specify the bucket in a StorageClass",
  },
  CancellingPurge: {
    meaning:
      "the bucket comes from a deleted claim, and the operator has not yet cancelled its purge. For a guest of another namespace, it does so only at the end of the hour",
    helps: "if this lasts, `kubectl get objectbuckets -o wide` shows why",
  },
  BucketMissing: {
    meaning:
      "the bucket does not exist. Either the StorageClass specifies a bucket that does not exist, or the bucket of a bound claim has disappeared",
    helps: "follow the message. The operator never replaces a lost bucket with an empty bucket",
  },
  OwnerUnusable: {
    meaning:
      "the operator cannot use the owner of the bucket. One of these is the cause: (1) The user in `bucketOwner` does not exist, is reserved, or cannot become the owner. (2) The bucket is shared, and its owner cannot change the bucket policy",
    helps: "follow the message. If the claim is already bound, it keeps its keys in the meantime",
  },
  BucketRefused: {
    meaning:
      "the bucket does not match the claim. One of these is the cause: (1) RGW refuses to create the bucket. (2) RGW refuses the bucket's policy, lifecycle rules, versioning or object lock. (3) RGW drops a part of a lifecycle rule, so the rule remains disabled. (4) The bucket has a different placement or storage class than the claim requests",
    helps: "see the message",
  },
  ...purgeReasons,
  ...handOutReasons,
  ...healthReasons,
} as const satisfies Meanings;

export type ClaimReason = ChildReason<keyof typeof claimReasons>;
