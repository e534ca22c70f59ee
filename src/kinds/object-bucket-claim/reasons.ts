import { storeReasons } from "../../reconcile/find-gateway.ts";
import { handOutReasons } from "../../reconcile/hand-out.ts";
import type { Meanings } from "../../reconcile/meanings.ts";

/** Reasons of an ObjectBucketClaim's conditions, in addition to those of every kind. */
export const claimReasons = {
  StorageClassUnusable: {
    meaning: "the StorageClass does not exist, or names no object store",
    helps: "create it, with the parameters `objectStoreName` and `objectStoreNamespace`",
  },
  ...storeReasons,
  BucketTaken: {
    meaning: "a bucket of this name belongs to another claim or user, or another claim has an ObjectBucket of the same name",
    helps: "change what the message names; to share a bucket, an administrator names it in a StorageClass",
  },
  BucketMissing: {
    meaning: "the bucket that the StorageClass names does not exist",
    helps: "create it, or use another StorageClass",
  },
  OwnerUnusable: {
    meaning: "the user in `bucketOwner` does not exist; or the owner of a shared bucket has no key with which to change its policy",
    helps: "create the user, or a key for it",
  },
  BucketRefused: {
    meaning:
      "RGW refuses to create the bucket, or refuses its policy or lifecycle, or drops a part of a lifecycle rule, which then stays disabled",
    helps: "see the message",
  },
  ...handOutReasons,
} as const satisfies Meanings;
