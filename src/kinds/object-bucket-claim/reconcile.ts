import { advertisedEndpointOf } from "../../api/ceph-object-store/endpoints.ts";
import { type ClaimConfig, type ClaimField, claimFields, configOf } from "../../api/object-bucket-claim/claim-config.ts";
import { ObjectBucket, ObjectBucketClaim } from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { limitOf } from "../../api/shared/limit.ts";
import { isUidOfClaim } from "../../api/shared/reserved-uid.ts";
import { quotaOf } from "../../ceph/gateway/admin-ops.ts";
import { linkBucket } from "../../ceph/gateway/buckets.ts";
import type { Gateway } from "../../ceph/gateway/gateway.ts";
import { keysOf, type RgwUser } from "../../ceph/gateway/users.ts";
import { ConfigMap, mergePatchTo, Secret } from "../../kube/index.ts";
import type { HoldingSteps } from "../../reconcile/child-work.ts";
import { handOut } from "../../reconcile/hand-out.ts";
import { reachStore } from "../../reconcile/in-store.ts";
import { blocked, done, notYet, type StepOutcome } from "../../reconcile/outcome.ts";
import type { Act, ChildWorld } from "../../reconcile/pass.ts";
import { isDone, type StepResult } from "../../reconcile/steps.ts";
import { ensureRgwUser } from "../../rgw/store-users.ts";
import { asUser, changeSharedPolicy, createOwnBucket, ensureSettings, type OwnBucket, retireUser } from "./bucket.ts";
import { claimConfigMap, claimSecret, objectBucket } from "./build.ts";
import { type Choice, chooseUser, displayNameOf, owns } from "./choose-user.ts";
import { explainClaim } from "./explain.ts";
import { withAccess, withoutAccess } from "./policy.ts";
import type { Source } from "./source.ts";

type World = ChildWorld<ObjectBucketClaim>;

/** What the steps that change Ceph know. */
interface Known extends Choice {
  readonly source: Source;
  readonly config: ClaimConfig;
  readonly gateway: Gateway;
}

/** Runs all steps in order. The ObjectBucket names each user, bucket and setting before it exists, so that a deletion finds all of them. */
export async function reconcileClaim(
  world: World,
  act: Act,
  { run, hold }: HoldingSteps<ObjectBucketClaim>,
  source: Source,
): Promise<void> {
  const { object: claim, name } = world;
  const config = configOf(claim.spec.additionalConfig);
  const { found: reached } = await run("store", () => reachStore(act.kube, source.store));
  if (reached === undefined) return;
  const { found: choice } = await run("observation", () => chooseUser(claim, act, { ...reached, source, config }));
  if (choice === undefined) return;
  const known = { ...choice, source, config, gateway: reached.gateway };
  const endpoint = advertisedEndpointOf(reached.store);
  // a bucket that `bucketOwner` had before the claim is not the claim's to delete
  const isBorrowed = choice.bucket !== undefined && config.bucketOwner !== undefined;
  const wanted = objectBucket(claim, {
    source: isBorrowed ? { ...source, reclaimPolicy: "Retain" } : source,
    uid: choice.uid,
    config,
    endpoint,
  });
  const held = await hold();
  const record = source.bound?.object ?? (await act.kube.create(ObjectBucket, wanted));
  const { found: user } = await run("user", () => ensureUser(claim, act, known));
  if (user === undefined) return;
  const bucket = await run("bucket", () => (source.isShared ? ensureAccess(act, known, user) : ensureBucket(act, known, user)));
  if (!isDone(bucket)) return;
  const { found: own } = bucket;
  const { found: updated } = await run("object bucket", () => updateRecord(act, known, { record, wanted, own }));
  if (updated === undefined) return;
  if (own !== undefined)
    await run("settings", async () => ({ outcome: done, parts: await ensureSettings(act, own, config, fieldsIn(config)) }));
  const secret = await run("secret", () => handOut(world, act, Secret, claimSecret(name, source, keysOf(user))));
  const address = await run("config map", () => handOut(world, act, ConfigMap, claimConfigMap(name, source, endpoint)));
  if (isDone(secret) && isDone(address)) await bind(held, act, source, updated);
}

const fieldsIn = (config: ClaimConfig): ClaimField[] => claimFields.filter((field) => config[field] !== undefined);

/** Reports those of the fields that are set. */
function notOwn(config: ClaimConfig, what: "bucket" | "user", candidates: readonly ClaimField[]): string[] {
  const fields = fieldsIn(config).filter((field) => candidates.includes(field));
  return fields.length === 0 ? [] : [explainClaim({ type: "notOwn", fields, what })];
}

/** Creates or updates the generated user, which can own no bucket but the claim's. The user in `bucketOwner` stays as it is. */
async function ensureUser(
  claim: ObjectBucketClaim,
  { ceph }: Act,
  { uid, user, source, config, gateway }: Known,
): Promise<StepResult<RgwUser>> {
  if (!isUidOfClaim(uid)) {
    if (asUser(gateway, user) !== undefined)
      return { outcome: done, found: user, remarks: notOwn(config, "user", ["maxObjects", "maxSize"]) };
    return { outcome: blocked("OwnerUnusable", explainClaim({ type: "ownerWithoutKey", bucket: source.bucket }), 10_000) };
  }
  const quota = quotaOf(limitOf(config.maxSize), limitOf(config.maxObjects));
  const wanted = { uid, displayName: displayNameOf(claim), maxBuckets: source.isShared ? -1 : 1, quota, hasKey: true };
  const found = await ensureRgwUser(ceph, gateway, wanted, user);
  return { outcome: found === undefined ? notYet : done, found };
}

/** Creates the bucket, or gives it to a new `bucketOwner`. */
async function ensureBucket({ ceph }: Act, { uid, bucket, source, gateway }: Known, user: RgwUser): Promise<StepResult<OwnBucket>> {
  const owner = asUser(gateway, user);
  if (owner === undefined) return { outcome: notYet };
  if (bucket !== undefined && !owns(user, bucket)) await linkBucket(ceph, gateway, source.bucket, uid);
  const outcome = bucket === undefined ? await createOwnBucket(ceph, owner, source.bucket) : done;
  return { outcome, found: { name: source.bucket, quota: bucket?.bucket_quota ?? quotaOf(), uid, gateway, owner } };
}

/** Adds the user to the policy of a shared bucket, in the place of a former one. */
async function ensureAccess({ ceph }: Act, { uid, bucket, source, config, gateway }: Known, user: RgwUser): Promise<StepResult<OwnBucket>> {
  const former = source.bound?.user ?? uid;
  // RGW counts objects against the quota of the bucket's owner
  const remarks = notOwn(config, "bucket", [
    "maxObjects",
    "maxSize",
    "bucketMaxObjects",
    "bucketMaxSize",
    "bucketPolicy",
    "bucketLifecycle",
  ]);
  if (bucket === undefined || (owns(user, bucket) && former === uid)) return { outcome: done, remarks };
  const isChanged = await changeSharedPolicy(ceph, gateway, bucket, (policy) =>
    withAccess(former === uid ? policy : withoutAccess(policy, former), source.bucket, uid),
  );
  if (isChanged) return { outcome: done, remarks };
  return { outcome: blocked("OwnerUnusable", explainClaim({ type: "ownerWithoutKey", bucket: source.bucket }), 10_000) };
}

/** Removes the user and the settings that only the ObjectBucket still names, and then updates it. */
async function updateRecord(
  act: Act,
  { uid, source, config, gateway }: Known,
  { record, wanted, own }: { readonly record: ObjectBucket; readonly wanted: ObjectBucket; readonly own: OwnBucket | undefined },
): Promise<StepResult<ObjectBucket>> {
  const { kube, ceph } = act;
  if (source.bound?.isGenerated === true && source.bound.user !== uid) await retireUser(ceph, gateway, source.bound.user);
  const removed = fieldsIn(configOf(record.spec.endpoint?.additionalConfig)).filter((field) => config[field] === undefined);
  const outcomes: StepOutcome<string>[] = own === undefined ? [] : await ensureSettings(act, own, config, removed);
  const refusal = outcomes.find((outcome) => !isDone({ outcome }));
  if (refusal !== undefined) return { outcome: refusal };
  const claimRef = { ...record.spec.claimRef, ...wanted.spec.claimRef };
  const spec = mergePatchTo(record.spec, { ...record.spec, ...wanted.spec, claimRef, reclaimPolicy: record.spec.reclaimPolicy });
  const { name = "", uid: recordUid, resourceVersion } = record.metadata;
  const patch = { metadata: { uid: recordUid, resourceVersion }, spec };
  return { outcome: done, found: spec === undefined ? record : await kube.mergePatch(ObjectBucket, { name }, patch) };
}

/** Tells applications, and Rook, that the claim has its bucket. */
async function bind(claim: ObjectBucketClaim, { kube }: Act, source: Source, record: ObjectBucket): Promise<void> {
  const objectBucketName = record.metadata.name ?? "";
  if (record.status?.phase !== "Bound")
    await kube.mergePatch(ObjectBucket, { name: objectBucketName }, { status: { phase: "Bound" } }, { subresource: "status" });
  const { namespace = "", name = "", uid, resourceVersion, labels } = claim.metadata;
  const spec = mergePatchTo(claim.spec, { ...claim.spec, bucketName: source.bucket, objectBucketName });
  const metadata = { uid, resourceVersion, labels: { ...source.labels, ...labels } };
  if (spec !== undefined) await kube.mergePatch(ObjectBucketClaim, { namespace, name }, { metadata, spec });
}
