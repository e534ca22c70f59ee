import type { ClaimField } from "../../api/object-bucket-claim/claim-config.ts";
import { purgeCommandFor } from "../../api/object-bucket-claim/released-bucket.ts";
import { visible } from "../../ceph/quote.ts";
import { nearlyFull, type TightLimit } from "./quota.ts";

/** Why a deleted claim leaves its own bucket. */
export type KeptBecause = "retained" | "awaited" | "crdDeleted";

/**
 * Facts to report about an ObjectBucketClaim. They name no object of other namespaces, which the
 * reader may not be allowed to see.
 */
export type ClaimFact =
  | { readonly type: KeptBecause | "wayToClaimAgain" }
  /** A deleted claim has left the bucket to `namespace`, which is not this claim's. */
  | {
      readonly type: "keptElsewhere";
      readonly bucket: string;
      readonly namespace: string;
      readonly handOver: string;
    }
  /** `name` is that of the ObjectBucket that outlives the claim. */
  | { readonly type: "released"; readonly bucket: string; readonly name: string }
  | {
      readonly type: "keptWithoutRecord" | "stillReleased" | "releasedElsewhere";
      readonly bucket: string;
    }
  | { readonly type: "inherited"; readonly bucket: string; readonly objects: number }
  | { readonly type: "classMissing"; readonly storageClass: string }
  | { readonly type: "classWithoutStore"; readonly storageClass: string }
  | { readonly type: "storeDeleting"; readonly store: string }
  | { readonly type: "objectBucketTaken" | "wayToRetain" | "awaitsSharers"; readonly name: string }
  | { readonly type: "bucketTaken"; readonly bucket: string }
  /** Its owner belongs to a claim of the same namespace that this cluster does not have. */
  | {
      readonly type: "bucketInUse" | "borrowed";
      readonly bucket: string;
      readonly handOver: string;
    }
  /** `keptTooLate`: of the claim's own user; `mayBePurged`: of a `bucketOwner`. */
  | { readonly type: "uploadsStopped" | "keptTooLate" | "mayBePurged"; readonly bucket: string }
  | { readonly type: "bucketMissing"; readonly bucket: string }
  | { readonly type: "bucketLost"; readonly bucket: string; readonly store: string }
  | { readonly type: "sharedBucketReplaced"; readonly bucket: string }
  | { readonly type: "ownerReserved" | "ownerInOtherTenant" | "ownerKept"; readonly user: string }
  | { readonly type: "accessStays"; readonly bucket: string; readonly user: string }
  | { readonly type: "ownerMissing"; readonly user: string }
  | { readonly type: "ownerWithoutKey"; readonly bucket: string }
  | { readonly type: "versioningLocked" | "lockTooLate"; readonly bucket: string }
  /** `words` are RGW's. */
  | { readonly type: "topicsOpen"; readonly words: string }
  | { readonly type: "notAllowed"; readonly field: ClaimField }
  | { readonly type: "misspelled"; readonly key: string; readonly field: string }
  | {
      readonly type: "placedElsewhere";
      readonly bucket: string;
      readonly field: string;
      readonly wanted: string;
      readonly found: string;
    }
  /** `words` are RGW's. */
  | {
      readonly type: "refused";
      readonly what: "bucket" | ClaimField;
      readonly words: string;
    }
  /** RGW has stored a lifecycle rule without the elements `lost`. */
  | { readonly type: "ruleChanged"; readonly rule: string; readonly lost: readonly string[] }
  /** RGW has other lifecycle rules than the claim, which keep objects longer. */
  | { readonly type: "keptLonger"; readonly bucket: string }
  | ({ readonly type: "tightLimit"; readonly bucket: string } & TightLimit)
  /** Fields of `additionalConfig` that would change what belongs to others. */
  | {
      readonly type: "notOwn";
      readonly fields: readonly string[];
      readonly what: "bucket" | "user";
    };

/** The sentence for a fact. */
export function explainClaim(fact: ClaimFact): string {
  switch (fact.type) {
    case "retained":
      return "its reclaim policy is Retain";
    case "awaited":
      return "a waiting claim refers to the bucket";
    case "crdDeleted":
      return "the CRD of all bucket claims was deleted";
    case "wayToClaimAgain":
      return "a new claim in the same namespace can name it in spec.bucketName";
    case "keptElsewhere":
      return `Bucket ${fact.bucket} was kept for namespace ${visible(fact.namespace)}, where its claim was deleted; create the claim there, or choose another spec.bucketName; ${fact.handOver}`;
    case "released":
      return `The operator deletes bucket ${fact.bucket} with its objects in an hour, unless a claim in this namespace specifies it in spec.bucketName; to delete it now, an administrator can run ${purgeCommandFor([fact.name])}`;
    case "keptWithoutRecord":
      return `The operator keeps bucket ${fact.bucket}, because the CRD of the ObjectBuckets is being deleted; ${explainClaim({ type: "wayToClaimAgain" })}`;
    case "stillReleased":
      return `Bucket ${fact.bucket} comes from a deleted claim; this claim gets it once the operator has cancelled the purge. If RGW is already deleting its objects, the claim waits for the end of that`;
    case "releasedElsewhere":
      return `Bucket ${fact.bucket} comes from a deleted claim of another namespace; this claim gets access an hour after that deletion, or when an administrator sets the policy Retain in the Released ObjectBucket`;
    case "inherited":
      return `This claim gets the existing bucket ${fact.bucket}, which has earlier objects (${fact.objects})`;
    case "classMissing":
      return fact.storageClass === ""
        ? "spec.storageClassName is not set"
        : `There is no StorageClass ${visible(fact.storageClass)}`;
    case "classWithoutStore":
      return `StorageClass ${fact.storageClass} must name a CephObjectStore in the parameters objectStoreName and objectStoreNamespace`;
    case "storeDeleting":
      return `CephObjectStore ${fact.store} is being deleted, and takes no new claims`;
    case "objectBucketTaken":
      return `ObjectBucket ${fact.name} belongs to another claim; create this claim under another name`;
    case "wayToRetain":
      return `have an administrator set spec.reclaimPolicy of ObjectBucket ${fact.name} to Retain`;
    case "awaitsSharers":
      return `wait for the other claims, or ${explainClaim({ ...fact, type: "wayToRetain" })}`;
    case "uploadsStopped":
      return `The claim's user can no longer write to bucket ${fact.bucket}, which the operator deletes next`;
    case "keptTooLate":
      return `Bucket ${fact.bucket} is now to stay, but RGW may still be deleting its objects for an earlier request; only a restart of all RGWs stops that. The claim waits, and its keys can still read`;
    case "mayBePurged":
      return `The operator does not delete bucket ${fact.bucket} now, but cannot tell whether RGW is doing so. If the reclaim policy was Delete after the claim's deletion, restart all RGWs to save the remaining objects`;
    case "bucketTaken":
      return `Bucket ${fact.bucket} belongs to another claim or user; create the claim with another spec.bucketName, or with spec.generateBucketName`;
    case "bucketMissing":
      return `Bucket ${visible(fact.bucket)}, which the StorageClass names, does not exist`;
    case "bucketInUse":
      return `Bucket ${fact.bucket} belongs to a claim that may be in use in another Kubernetes cluster; choose another spec.bucketName, or restore that claim's Secret to use its keys; ${fact.handOver}`;
    case "borrowed":
      return `this claim only uses bucket ${fact.bucket} and its keys, which were created for another one: additionalConfig has no effect, and both outlive the claim; ${fact.handOver}`;
    case "bucketLost":
      return `Bucket ${fact.bucket}, to which the claim is bound, no longer exists in CephObjectStore ${fact.store}; ask an administrator whether the store still serves the same zone. To go on with an empty bucket, create it with the claim's keys, or create the claim again`;
    case "sharedBucketReplaced":
      return `Bucket ${fact.bucket}, to which the claim is bound, was deleted, and another one has its name now; if you trust its owner, create a new claim for it`;
    case "ownerReserved":
      return `User ${fact.user} in spec.additionalConfig.bucketOwner is a system or admin user, or belongs to the operator or another claim; name a CephObjectStoreUser`;
    case "ownerInOtherTenant":
      return `User ${fact.user} in spec.additionalConfig.bucketOwner is not in the tenant of the claim's bucket; name another user, or create another claim`;
    case "ownerKept":
      return `the claim keeps user ${fact.user}, who owns its bucket, although spec.additionalConfig.bucketOwner is no longer set`;
    case "accessStays":
      return `The owner of bucket ${fact.bucket} cannot change its policy, so user ${fact.user} would keep its access; an administrator must give the owner a key that may write`;
    case "ownerMissing":
      return `The store has no user ${visible(fact.user)}, which spec.additionalConfig.bucketOwner names`;
    case "ownerWithoutKey":
      return `The owner of bucket ${fact.bucket} is no user with a key, so the operator cannot add the claim to the bucket's policy`;
    case "refused":
      return `${fact.what === "bucket" ? "The bucket cannot be created" : `spec.additionalConfig.${fact.what} cannot be set`}: ${fact.words}`;
    case "placedElsewhere":
      return `spec.additionalConfig.${fact.field} is ${fact.wanted}, but bucket ${fact.bucket} has ${fact.found}, which cannot change; correct or remove the key`;
    case "versioningLocked":
      return `spec.additionalConfig.bucketVersioning is Suspended, but bucket ${fact.bucket} has object lock, which needs versioning and cannot be turned off; use Enabled, or remove the key`;
    case "lockTooLate":
      return `spec.additionalConfig.bucketObjectLock cannot be set, because bucket ${fact.bucket} was created without object lock. With Ceph 19.2.3 or later, also set bucketVersioning to Enabled; with an older Ceph, remove the key, and copy the objects to a new claim that has it`;
    case "ruleChanged":
      return `Rule ${fact.rule} of spec.additionalConfig.bucketLifecycle stays disabled, because this RGW does not keep its ${fact.lost.join(", ") || "meaning"}, and the rule could hit other objects than intended; change the rule, or update Ceph`;
    case "keptLonger":
      return `bucket ${fact.bucket} has lifecycle rules that keep objects longer than spec.additionalConfig.bucketLifecycle, so the operator leaves them; write those rules into the claim, or edit that key in any way to let its rules delete the objects`;
    case "tightLimit":
      return explainTightLimit(fact.bucket, fact);
    case "topicsOpen":
      return `the operator cannot restrict what the claim's keys do with notification topics: ${fact.words}; if this lasts, check that the store serves the API iam`;
    case "notAllowed":
      return `spec.additionalConfig.${fact.field} has no effect, because the operator does not allow it; remove it, or add it to the setting ROOK_OBC_ALLOW_ADDITIONAL_CONFIG_FIELDS`;
    case "misspelled":
      return `${visible(fact.key)} in additionalConfig has no effect; write ${fact.field}`;
    case "notOwn":
      return `${fact.fields.join(", ")} in additionalConfig: without effect, because the ${fact.what} does not belong to this claim`;
  }
}

/** The message has no figure of the use, because each change of it would be a new event. */
function explainTightLimit(bucket: string, { field, limit, isReached }: TightLimit): string {
  const quota = `spec.additionalConfig.${field} (${visible(limit)})`;
  const state = isReached
    ? `has reached ${quota}, so RGW refuses uploads`
    : `uses at least ${nearlyFull * 100}% of ${quota}, and RGW refuses each upload that does not fit`;
  return `bucket ${bucket} ${state} with QuotaExceeded; raise that limit, or delete objects, old versions or incomplete uploads`;
}
