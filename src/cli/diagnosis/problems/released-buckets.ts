import type { ReleasedBucket } from "../../../operator/api/object-bucket-claim/released-bucket.ts";
import { forceDeletion, isForced } from "../../../operator/api/shared/force-deletion.ts";
import { advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { quoteCode } from "../../findings/catalog.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";

/** The time after the end of its hour within which the operator normally purges a bucket. */
const patienceMs = 5 * 60_000;

const retain = '{"spec":{"reclaimPolicy":"Retain"}}';

/** The buckets of deleted claims, which use space until the operator purges them. */
export function releasedBucketProblems({ releasedBuckets, now }: Observed): Problem[] {
  return releasedBuckets.filter(isInDanger).map((released) => problemOf(released, now));
}

/** Under Rook or an earlier version, the ObjectBucket of a retained bucket remains. */
const isInDanger = ({ record: { spec, status } }: ReleasedBucket): boolean =>
  spec.reclaimPolicy === "Delete" || status?.reason === "PurgingBucket";

function problemOf({ record, bucket, claim, dueAt }: ReleasedBucket, now: number): Problem {
  const what = `Bucket ${bucket} of the deleted bucket claim ${claim.namespace}/${claim.name}`;
  const { reason, message: detail } = record.status ?? {};
  const { name } = record.metadata;
  if (reason === "PurgingBucket")
    return {
      severity: "progress",
      code: quoteCode(reason),
      summary: `${what} is being purged`,
      detail,
      help: [],
    };
  if (now > dueAt + patienceMs)
    return {
      severity: "warning",
      code: "BucketNotPurged",
      summary: `${what} is not purged, although its hour has ended`,
      detail,
      help: [
        advise(
          "only Jackdaw's operator 0.7.0 or later purges it; to keep the bucket instead, set the policy Retain",
          command`kubectl patch objectbucket ${name} --type merge -p ${retain}`,
        ),
      ],
    };
  const minutes = isForced(record) ? 0 : Math.max(0, Math.ceil((dueAt - now) / 60_000));
  return {
    severity: "note",
    code: "BucketAwaitsPurge",
    summary: `${what} is due to be purged in ${minutes} min`,
    help: [
      advise(
        "to use it again, create a bucket claim in that namespace with its name in spec.bucketName",
      ),
      advise(
        "to delete it now with all its objects",
        command`kubectl annotate objectbucket ${name} ${forceDeletion}=true`,
      ),
    ],
  };
}
