import { unlessKubeError } from "../../../operator/api/if-installed.ts";
import { ObjectBucket } from "../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import {
  type ReleasedBucket,
  releasedBucketOf,
  releasedLabel,
} from "../../../operator/api/object-bucket-claim/released-bucket.ts";
import { type Look, read } from "../../cluster/look.ts";

/** The cluster's buckets that wait for their purge. */
export async function observeReleasedBuckets(look: Look): Promise<ReleasedBucket[]> {
  const expressions = [{ key: releasedLabel, operator: "Exists" }] as const;
  const listing = unlessKubeError(look.kube.list(ObjectBucket, { expressions }), "notFound");
  const records = await read(look, listing);
  return (records ?? [])
    .flatMap((record) => releasedBucketOf(record) ?? [])
    .filter(({ store }) => store.namespace === look.namespace);
}
