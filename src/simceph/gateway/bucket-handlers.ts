import { quotaOf } from "../../ceph/gateway/admin-ops.ts";
import type { SimBucket } from "../state/sim-realm-data.ts";
import { bucketsOf, type GatewayCall, type GatewayHandlers, ownerFor, parameter, quotaIn, refusal, userIn } from "./gateway-call.ts";
import { storedLifecycle } from "./stored-lifecycle.ts";

/** Admin Ops and S3 for buckets. Policies are stored, but grant and deny nothing. */
export const bucketHandlers: Readonly<GatewayHandlers> = {
  "rgw bucket ls": (call) => {
    const uid = parameter(call, "uid");
    if (uid === undefined) return [...call.data.buckets.keys()];
    const user = call.data.users.get(uid);
    return user === undefined ? "" : bucketsOf(call.data, ownerFor(user));
  },
  "rgw bucket get": (call) => {
    const { bucket, owner, bucket_quota } = bucketIn(call, parameter(call, "bucket"));
    return { bucket, owner, bucket_quota };
  },
  "rgw bucket link": (call) =>
    saveBucket(call, { ...bucketIn(call, parameter(call, "bucket"), "NoSuchKey"), owner: ownerFor(userIn(call, "NoSuchKey")) }),
  "rgw bucket quota set": (call) => {
    userIn(call, "NoSuchKey");
    return saveBucket(call, { ...bucketIn(call, parameter(call, "bucket")), bucket_quota: quotaIn(call) });
  },
  "rgw bucket rm": (call) => {
    call.data.buckets.delete(bucketIn(call, parameter(call, "bucket")).bucket);
    return "";
  },
  "s3 bucket ls": ({ data, caller }) => {
    const buckets = bucketsOf(data, ownerFor(caller)).map((name) => `<Bucket><Name>${name}</Name></Bucket>`);
    return `<ListAllMyBucketsResult><Buckets>${buckets.join("")}</Buckets></ListAllMyBucketsResult>`;
  },
  "s3 bucket create": (call) => {
    const [bucket, owner, limit] = [nameInPath(call), ownerFor(call.caller), call.caller.max_buckets];
    if (!/^(?!.*(\.\.|\.-|-\.))(?!(\d+\.){3}\d+$)[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/.test(bucket))
      throw refusal(call, 400, "InvalidBucketName");
    if (limit < 0 || (call.caller.account_id && call.caller.type !== "root")) throw refusal(call, 403, "AccessDenied");
    if (limit > 0 && bucketsOf(call.data, owner).length >= limit) throw refusal(call, 400, "TooManyBuckets");
    const found = call.data.buckets.get(bucket);
    if (found !== undefined && found.owner !== owner) throw refusal(call, 409, "BucketAlreadyExists");
    return saveBucket(call, found ?? { bucket, owner, bucket_quota: quotaOf(), objects: 0 });
  },
  "s3 policy get": (call) => documentOf(call, "policy", "NoSuchBucketPolicy"),
  "s3 policy set": (call) => {
    const effects = [...call.input.matchAll(/"Effect":\s*"([^"]*)"/g)].map(([, effect]) => effect);
    if (effects.some((effect) => effect !== "Allow" && effect !== "Deny")) throw refusal(call, 400, "InvalidArgument");
    return saveBucket(call, { ...ownBucket(call), policy: call.input });
  },
  "s3 policy rm": (call) => saveBucket(call, { ...ownBucket(call), policy: undefined }),
  "s3 lifecycle get": (call) => documentOf(call, "lifecycle", "NoSuchLifecycleConfiguration"),
  "s3 lifecycle set": (call) => saveBucket(call, { ...ownBucket(call), lifecycle: storedLifecycle(call) }),
  "s3 lifecycle rm": (call) => saveBucket(call, { ...ownBucket(call), lifecycle: undefined }),
};

const nameInPath = ({ command }: GatewayCall) => String(command["path"]).slice(1);

function bucketIn(call: GatewayCall, name = "", otherwise = "NoSuchBucket"): SimBucket {
  const bucket = call.data.buckets.get(name);
  if (bucket === undefined) throw refusal(call, 404, otherwise);
  return bucket;
}

/** The bucket in the path of an S3 request, which the caller must own. */
export function ownBucket(call: GatewayCall): SimBucket {
  const bucket = bucketIn(call, nameInPath(call));
  if (bucket.owner !== ownerFor(call.caller)) throw refusal(call, 403, "AccessDenied");
  return bucket;
}

/** Stores a bucket, and returns the empty answer. */
export function saveBucket({ data }: GatewayCall, bucket: SimBucket): "" {
  data.buckets.set(bucket.bucket, bucket);
  return "";
}

function documentOf(call: GatewayCall, document: "policy" | "lifecycle", otherwise: string): string {
  const text = ownBucket(call)[document];
  if (text === undefined) throw refusal(call, 404, otherwise);
  return text;
}
