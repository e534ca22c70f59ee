import {
  purgeCommandFor,
  type ReleasedBucket,
} from "../../../api/object-bucket-claim/released-bucket.ts";
import type { KeptBecause } from "./decide.ts";

/** Facts to report about a released bucket. */
type ReleasedFact =
  | { readonly type: "waits" | "requested" | "claimRemains" | "clusterOfRook" }
  | { readonly type: "keptTooLate" | "uploadsGoOn" }
  | { readonly type: "kept"; readonly because: KeptBecause }
  /** `words` are those of Ceph or RGW. */
  | { readonly type: "failed"; readonly words: string };

const reasons: Readonly<Record<KeptBecause, string>> = {
  retained: "its reclaim policy is no longer Delete",
  crdDeleted: "the CRD of all bucket claims was deleted",
  bound: "a claim is bound to it",
  awaited: "a waiting claim refers to it",
  taken: "RGW shows that somebody has kept it or taken it over since",
  locked: "it has, or may have, object lock",
};

/** The sentence for a fact. */
export function explainReleased(released: ReleasedBucket, fact: ReleasedFact): string {
  const { bucket, record } = released;
  const claim = `${released.claim.namespace}/${released.claim.name}`;
  switch (fact.type) {
    case "waits":
      return `The operator deletes bucket ${bucket} with its objects an hour after the deletion of ObjectBucketClaim ${claim}, unless a claim in that namespace specifies it in spec.bucketName; to delete it now, run ${purgeCommandFor([record.metadata.name])}`;
    case "requested":
      return `ObjectBucketClaim ${claim} was deleted with the policy Delete`;
    case "claimRemains":
      return `Waiting until the deletion of ObjectBucketClaim ${claim} has ended`;
    case "clusterOfRook":
      return "The operator cannot take over the CephCluster from Rook, so it changes nothing there";
    case "keptTooLate":
      return `Bucket ${bucket} is now to be kept, but RGW may still be deleting its objects for an earlier request; only a restart of all RGWs stops that`;
    case "uploadsGoOn":
      return `Bucket ${bucket} is now to be kept, but uploads hide whether RGW is still deleting its objects for an earlier request; stop its S3 clients for a minute`;
    case "kept":
      return `The operator keeps bucket ${bucket} of the deleted ObjectBucketClaim ${claim}, because ${reasons[fact.because]}`;
    case "failed":
      return `The operator cannot check or delete bucket ${bucket}: ${fact.words}`;
  }
}
