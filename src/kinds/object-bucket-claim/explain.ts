/** Facts to report about an ObjectBucketClaim. They name nothing of other namespaces, which the reader may not be allowed to see. */
export type ClaimFact =
  | { readonly type: "classMissing"; readonly storageClass: string }
  | { readonly type: "classWithoutStore"; readonly storageClass: string }
  | { readonly type: "storeDeleting"; readonly store: string }
  | { readonly type: "objectBucketTaken"; readonly name: string }
  | { readonly type: "bucketTaken"; readonly bucket: string }
  | { readonly type: "bucketMissing"; readonly bucket: string }
  | { readonly type: "ownerMissing"; readonly user: string }
  | { readonly type: "ownerWithoutKey"; readonly bucket: string }
  /** `words` are RGW's. */
  | { readonly type: "refused"; readonly what: "bucket" | "bucketPolicy" | "bucketLifecycle"; readonly words: string }
  /** RGW has stored a lifecycle rule without the elements `lost`. */
  | { readonly type: "ruleChanged"; readonly rule: string; readonly lost: readonly string[] }
  /** Fields of `additionalConfig` that would change what belongs to others. */
  | { readonly type: "notOwn"; readonly fields: readonly string[]; readonly what: "bucket" | "user" };

/** The sentence for a fact. */
export function explainClaim(fact: ClaimFact): string {
  switch (fact.type) {
    case "classMissing":
      return fact.storageClass === "" ? "spec.storageClassName is not set" : `There is no StorageClass ${fact.storageClass}`;
    case "classWithoutStore":
      return `StorageClass ${fact.storageClass} must name a CephObjectStore in the parameters objectStoreName and objectStoreNamespace`;
    case "storeDeleting":
      return `CephObjectStore ${fact.store} is being deleted, and takes no new claims`;
    case "objectBucketTaken":
      return `ObjectBucket ${fact.name} belongs to another claim; create this claim under another name`;
    case "bucketTaken":
      return `Bucket ${fact.bucket} belongs to another claim or user; create the claim with another spec.bucketName, or with spec.generateBucketName`;
    case "bucketMissing":
      return `Bucket ${fact.bucket}, which the StorageClass names, does not exist`;
    case "ownerMissing":
      return `The store has no user ${fact.user}, which spec.additionalConfig.bucketOwner names`;
    case "ownerWithoutKey":
      return `The owner of bucket ${fact.bucket} is no user with a key, so the operator cannot add the claim to the bucket's policy`;
    case "refused":
      return `${fact.what === "bucket" ? "The bucket cannot be created" : `spec.additionalConfig.${fact.what} cannot be set`}: ${fact.words}`;
    case "ruleChanged":
      return `Rule ${fact.rule} of spec.additionalConfig.bucketLifecycle stays disabled, because this RGW does not keep its ${fact.lost.join(", ") || "meaning"}, and the rule could hit other objects than intended; change the rule, or update Ceph`;
    case "notOwn":
      return `${fact.fields.join(", ")} in additionalConfig: without effect, because the ${fact.what} does not belong to this claim`;
  }
}
