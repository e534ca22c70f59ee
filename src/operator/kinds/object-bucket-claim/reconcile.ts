import { ConfigMap, mergePatchTo, Secret, type Stored } from "../../../library/kube/index.ts";
import { advertisedEndpointOf } from "../../api/ceph-object-store/endpoints.ts";
import {
  type ClaimConfig,
  type ClaimField,
  claimFields,
  configOf,
  misspelledFields,
} from "../../api/object-bucket-claim/claim-config.ts";
import {
  ObjectBucket,
  ObjectBucketClaim,
} from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { isSameQuota, quotaOf } from "../../ceph/gateway/admin-ops.ts";
import {
  bucketPath,
  getBucket,
  linkBucket,
  objectsIn,
  type RgwBucket,
  versionsAndUploadsIn,
} from "../../ceph/gateway/buckets.ts";
import { type RgwUser, setUserQuota, usableKeysOf } from "../../ceph/gateway/users.ts";
import type { HoldingSteps } from "../../reconciler/child-work.ts";
import { gate } from "../../reconciler/deletion/gate.ts";
import { handOut } from "../../reconciler/hand-out.ts";
import { asRemark, asWarning } from "../../reconciler/pass/findings.ts";
import {
  blocked,
  done,
  notYet,
  recheck,
  type StepOutcome,
  waiting,
} from "../../reconciler/pass/outcome.ts";
import type { Act, ChildWorld } from "../../reconciler/pass/pass.ts";
import { isDone, type StepResult } from "../../reconciler/pass/steps.ts";
import { type ReachedStore, reachStore } from "../../rgw/in-store.ts";
import { explainHandOver, ownerMark } from "../../rgw/owner-mark.ts";
import { isAtRest } from "../../rgw/purge.ts";
import { ensureRgwUser, markAsFound } from "../../rgw/store-users.ts";
import {
  asUser,
  changePolicy,
  changeSharedPolicy,
  checkPlace,
  createOwnBucket,
  ensureSettings,
  type OwnBucket,
  orRefused,
} from "./bucket.ts";
import { claimConfigMap, claimSecret, objectBucket } from "./build.ts";
import { type Choice, chooseUser } from "./choose-user.ts";
import { explainClaim } from "./explain.ts";
import { warnOfIgnored } from "./ignored-keys.ts";
import { beginLifecycleEdit } from "./lifecycle.ts";
import { addFirstNotifications } from "./notifications.ts";
import { displayNameOf, isBoundBucket, ownershipOfBucket, owns } from "./ownership.ts";
import { withAccess, withHoldsDenied, withNewOwner, withOwner, withoutAccess } from "./policy.ts";
import { tightLimits, wantedQuota } from "./quota.ts";
import type { ClaimReason } from "./reasons.ts";
import { retireUser } from "./remove.ts";
import type { Bound, Source } from "./source.ts";
import { takeReleased } from "./take-released.ts";
import { restrictTopics } from "./topics.ts";
import { hasUploadsStopped, resumeUploads } from "./uploads.ts";
import { ensureVersioningAndLock } from "./versioning.ts";

type World = ChildWorld<ObjectBucketClaim>;

/** What the steps that change Ceph know. */
interface Known extends Choice, ReachedStore {
  readonly claim: Stored<ObjectBucketClaim>;
  readonly source: Source;
  readonly config: ClaimConfig;
}

/**
 * Runs all steps in order. The ObjectBucket names each user, bucket and setting before it exists,
 * so that a deletion finds all of them.
 */
export async function reconcileClaim(
  world: World,
  act: Act,
  { run, report, hold }: HoldingSteps<ClaimReason, ObjectBucketClaim>,
  { source, ignored }: { readonly source: Source; readonly ignored: readonly ClaimField[] },
): Promise<void> {
  const { object: claim, name } = world;
  const config = configOf(claim.spec?.additionalConfig, ignored);
  report({
    outcome: done,
    findings: [
      ...warnOfIgnored(world, ignored).map(asWarning),
      ...misspelledFields(claim)
        .map((each) => explainClaim({ type: "misspelled", ...each }))
        .map(asRemark),
    ],
  });
  // a bound claim has keys to take away, whatever stops its pass
  const heldEarly = source.bound === undefined ? undefined : await hold();
  const { found: reached } = await run("store", () => reachStore(act.kube, source.store));
  if (reached === undefined) return;
  const { found: choice } = await run("choice of user", () =>
    chooseUser(claim, act, { ...reached, source, config }),
  );
  if (choice === undefined) return;
  if (!isDone(await run("placement", async () => ({ outcome: checkPlace(choice.bucket, config) }))))
    return;
  const known = { ...choice, ...reached, claim, source, config };
  const endpoint = advertisedEndpointOf(reached.store);
  const recorded = {
    source: isKept(known) ? { ...source, reclaimPolicy: "Retain" } : source,
    uid: choice.uid,
    config,
    endpoint,
  };
  // the mark comes first, because an ObjectBucket would make the claim look like the creator of a
  // user without one
  if (
    choice.tenure === "borrowed" &&
    !isDone(await run("borrowed user", () => borrowUser(world, act, known)))
  )
    return;
  const held = heldEarly ?? (await hold());
  const taken = await run("released bucket", async () => ({
    outcome: await takeReleased({ ...reached, world, act }, known),
  }));
  if (!isDone(taken)) return;
  const { found: record } = await run("new object bucket", async () => {
    if (source.bound !== undefined) return { outcome: done, found: source.bound.object };
    tellOfEarlierObjects(act, known);
    const first = objectBucket(claim, { ...recorded, bucketId: choice.bucket?.marker });
    return { outcome: done, found: await act.kube.create(ObjectBucket, first) };
  });
  if (record === undefined) return;
  const { found: user } = await run("user", () => ensureUser(act, known));
  if (user === undefined) return;
  const topics = await run("topics", async () =>
    choice.tenure === "own" ? restrictTopics(world, act, known, user) : done,
  );
  const bucket = await run("bucket", () =>
    source.isShared ? ensureAccess(act, known, user) : ensureBucket(act, known, user),
  );
  if (!isDone(bucket) || bucket.found === undefined) return;
  const { own, bucketId } = bucket.found;
  const wanted = objectBucket(claim, { ...recorded, bucketId });
  const { found: updated } = await run("object bucket", () =>
    updateRecord(act, known, { record, wanted, own }),
  );
  if (updated === undefined) return;
  // a new limit comes only now that the ObjectBucket names it, so that it can go with its field
  if (choice.tenure === "own")
    await run("new quota", async () => {
      await ensureUserQuota(act, known, user, fieldsIn(config));
      return { outcome: done };
    });
  if (own !== undefined)
    await run("settings", async () => {
      const parts = await ensureSettings(act, own, config, fieldsIn(config));
      return {
        outcome: done,
        parts,
        findings: parts.flatMap(({ warning }) => warning ?? []).map(asWarning),
      };
    });
  if (own !== undefined) report({ outcome: done, findings: warnOfQuotas(known).map(asWarning) });
  const versioning = await run("versioning", async () =>
    own === undefined ? done : ensureVersioningAndLock(act.ceph, own, config),
  );
  // a lock does not cover earlier versions, nor a policy earlier topics, so a new claim gets its
  // keys only afterwards
  if (!isDone(versioning, topics) && updated.status?.phase !== "Bound") return;
  if (updated.status?.phase !== "Bound")
    await run("notifications", async () => {
      const binding = { store: source.store, bucket: source.bucket, user: user.user_id };
      await addFirstNotifications(act, claim, reached.gateway, binding);
      return done;
    });
  const secret = await run("secret", () =>
    handOut(world, act, Secret, claimSecret(name, source, usableKeysOf(user))),
  );
  const address = await run("config map", () =>
    handOut(world, act, ConfigMap, claimConfigMap(name, source, endpoint)),
  );
  if (isDone(secret, address)) await run("binding", () => bind(held, act, source, updated));
}

/** Whoever deletes a claim and creates it again may expect an empty bucket. */
function tellOfEarlierObjects({ record }: Act, { bucket, source }: Known): void {
  const objects = bucket === undefined || source.isShared ? 0 : versionsAndUploadsIn(bucket);
  if (objects === 0) return;
  const message = explainClaim({ type: "inherited", bucket: source.bucket, objects });
  record({ type: "Normal", reason: "BucketInherited", message });
}

/**
 * Whether the ObjectBucket must say Retain: another claim or a `bucketOwner` has the bucket, and
 * this claim has not created it.
 */
function isKept({ claim, source: { bound }, tenure, bucket, former }: Known): boolean {
  if (tenure === "borrowed") return true;
  return (
    tenure === "named" &&
    bucket !== undefined &&
    !(bound !== undefined && isBoundBucket(claim, bound, bucket, former))
  );
}

const fieldsIn = (config: ClaimConfig): ClaimField[] =>
  claimFields.filter((field) => config[field] !== undefined);

/**
 * The settings that the claim's ObjectBucket names. A new ObjectBucket names all of the claim's.
 */
const recordedFields = ({ source: { bound }, config }: Known): ClaimField[] =>
  fieldsIn(bound === undefined ? config : configOf(bound.object.spec.endpoint?.additionalConfig));

/** Reports those of the fields that are set. */
function notOwn(
  config: ClaimConfig,
  what: "bucket" | "user",
  candidates: readonly ClaimField[],
): string[] {
  const fields = fieldsIn(config).filter((field) => candidates.includes(field));
  return fields.length === 0 ? [] : [explainClaim({ type: "notOwn", fields, what })];
}

/** The user is still read-only if the deletion of its own claim was cancelled before it ended. */
async function borrowUser(
  world: World,
  act: Act,
  { claim, uid, user, bucket, source, store, gateway }: Known,
): Promise<StepResult<never, ClaimReason>> {
  if (user !== undefined) await markAsFound(act.ceph, gateway, user, claim);
  if (user !== undefined && hasUploadsStopped(user)) {
    const path = bucketPath(source.bucket, uid);
    // a purge that still runs would take new objects with it
    if (bucket !== undefined && !(await isAtRest({ world, act, store, gateway }, path, bucket))) {
      const message = explainClaim({ type: "keptTooLate", bucket: source.bucket });
      return { outcome: waiting("PurgingBucket", message, recheck.repair) };
    }
    await resumeUploads(act.ceph, gateway, user);
  }
  return {
    outcome: done,
    findings: [
      asRemark(
        explainClaim({
          type: "borrowed",
          bucket: source.bucket,
          handOver: explainHandOver(claim, uid),
        }),
      ),
    ],
  };
}

/**
 * Creates or updates the claim's own user, which can own no bucket but the claim's. Any other user
 * stays as it is.
 */
async function ensureUser(act: Act, known: Known): Promise<StepResult<RgwUser, ClaimReason>> {
  const { claim, uid, user, tenure, source, config, gateway } = known;
  if (tenure !== "own") {
    if (asUser(gateway, user) !== undefined)
      return {
        outcome: done,
        found: user,
        findings:
          tenure === "named" ? notOwn(config, "user", ["maxObjects", "maxSize"]).map(asRemark) : [],
      };
    return {
      outcome: blocked(
        "OwnerUnusable",
        explainClaim({ type: "ownerWithoutKey", bucket: source.bucket }),
        recheck.repair,
      ),
    };
  }
  const wanted = {
    uid,
    displayName: displayNameOf(claim),
    mark: ownerMark(claim),
    maxBuckets: source.isShared ? -1 : 1,
    hasKey: true,
  };
  const found = await ensureRgwUser(act.ceph, gateway, wanted, user);
  if (found === undefined) return { outcome: notYet };
  return { outcome: done, found: await ensureUserQuota(act, known, found, recordedFields(known)) };
}

/** Sets or clears the limits in `fields` for the claim's own user. Returns the changed user. */
async function ensureUserQuota(
  { ceph }: Act,
  { uid, config, gateway }: Known,
  user: RgwUser,
  fields: readonly ClaimField[],
): Promise<RgwUser> {
  const quota = wantedQuota("user", user.user_quota, config, fields);
  if (!isSameQuota(user.user_quota, quota)) await setUserQuota(ceph, gateway, uid, quota);
  return { ...user, user_quota: quota };
}

/** The warnings for a claim whose bucket is its own. The quota of another's user is not its own. */
function warnOfQuotas({ bucket, tenure, config, source }: Known): string[] {
  if (bucket === undefined) return [];
  const limits = [
    ...(tenure === "own" ? tightLimits("user", bucket, config) : []),
    ...tightLimits("bucket", bucket, config),
  ];
  return limits.map((each) => explainClaim({ type: "tightLimit", bucket: source.bucket, ...each }));
}

/**
 * A bucket that the claim's keys open. `own` is undefined if its settings are not the claim's to
 * change.
 */
interface Opened {
  readonly bucketId: string | undefined;
  readonly own: OwnBucket | undefined;
}

/** Creates the bucket, or gives it to a new `bucketOwner`. */
async function ensureBucket(
  act: Act,
  known: Known,
  user: RgwUser,
): Promise<StepResult<Opened, ClaimReason>> {
  const { uid, bucket, tenure, source, config, gateway } = known;
  const owner = asUser(gateway, user);
  if (owner === undefined) return { outcome: notYet };
  let outcome: StepOutcome<ClaimReason> = done;
  if (bucket === undefined) outcome = await createOwnBucket(act.ceph, owner, source.bucket, config);
  else if (source.bound !== undefined && !owns(user, bucket))
    outcome = await moveBucket(act, known, source.bound, bucket);
  if (!isDone({ outcome })) return { outcome };
  const present = bucket ?? (await getBucket(act.ceph, gateway, bucketPath(source.bucket, uid)));
  const bucketId = present?.marker;
  const own = {
    name: source.bucket,
    quota: present?.bucket_quota ?? quotaOf(),
    recorded: recordedFields(known),
    uid,
    gateway,
    owner,
  };
  return { outcome, found: { bucketId, own: tenure === "borrowed" ? undefined : own } };
}

/**
 * Gives an empty bucket to the new `bucketOwner`. The former user loses it, so this needs the same
 * ownership as a deletion.
 */
async function moveBucket(
  act: Act,
  known: Known,
  bound: Bound,
  bucket: RgwBucket,
): Promise<StepOutcome<ClaimReason>> {
  const { claim, uid, former, source, gateway } = known;
  const path = bucketPath(source.bucket, uid);
  const back = bound.isGenerated
    ? "remove spec.additionalConfig.bucketOwner"
    : `set spec.additionalConfig.bucketOwner to ${bound.user}`;
  const objects = objectsIn(bucket);
  const command = (verb: string) =>
    `"radosgw-admin bucket ${verb} --bucket=${path} --uid=${uid.includes("$") ? `'${uid}'` : uid}"`;
  const permit = await gate(act, {
    what: `give bucket ${source.bucket} to user ${uid}`,
    request: { yes: "bucketOwner names that user" },
    ownership: ownershipOfBucket(claim, { source, bound, bucket, user: former }, back),
    contents: () =>
      Promise.resolve(
        objects === 0
          ? []
          : [{ what: "objects, which that user could not read", count: objects, names: [] }],
      ),
    wayOut: `${back}, or have an administrator run ${command("link")} and then ${command("chown")}`,
  });
  if (permit.state !== "permitted") return blocked("OwnerUnusable", permit.message, recheck.repair);
  await linkBucket(permit, gateway, path, uid);
  return done;
}

/** Adds the user to the policy of a shared bucket, in the place of a former one. */
async function ensureAccess(
  act: Act,
  { uid, bucket, source, config, gateway }: Known,
  user: RgwUser,
): Promise<StepResult<Opened, ClaimReason>> {
  const found = { bucketId: bucket?.marker, own: undefined };
  const former = source.bound?.user ?? uid;
  // RGW counts objects against the quota of the bucket's owner
  const remarks = notOwn(config, "bucket", [
    "maxObjects",
    "maxSize",
    "bucketMaxObjects",
    "bucketMaxSize",
    "bucketPolicy",
    "bucketLifecycle",
    "bucketVersioning",
    "bucketObjectLock",
  ]);
  if (bucket === undefined || (owns(user, bucket) && former === uid))
    return { outcome: done, found, findings: remarks.map(asRemark) };
  const isChanged = await changeSharedPolicy(act, gateway, bucket, (policy) => {
    const cleared = former === uid ? policy : withoutAccess(policy, former);
    const opened = withAccess(withOwner(cleared, source.bucket, bucket.owner), source.bucket, uid);
    return owns(user, bucket) ? opened : withHoldsDenied(opened, source.bucket, uid);
  });
  if (isChanged) return { outcome: done, found, findings: remarks.map(asRemark) };
  return {
    outcome: blocked(
      "OwnerUnusable",
      explainClaim({ type: "ownerWithoutKey", bucket: source.bucket }),
      recheck.repair,
    ),
  };
}

/**
 * Removes the user and the settings that only the ObjectBucket still names, begins an edit of the
 * lifecycle, and then updates the ObjectBucket.
 */
async function updateRecord(
  act: Act,
  known: Known,
  {
    record,
    wanted,
    own,
  }: {
    readonly record: Stored<ObjectBucket>;
    readonly wanted: ObjectBucket;
    readonly own: OwnBucket | undefined;
  },
): Promise<StepResult<Stored<ObjectBucket>, ClaimReason>> {
  const { kube } = act;
  const { claim, uid, former, source, config } = known;
  if (source.bound?.isGenerated === true && source.bound.user !== uid && former !== undefined)
    await retireUser(act, known, {
      claim,
      bound: source.bound,
      user: former,
      request: { yes: "bucketOwner names another user" },
    });
  if (own !== undefined && source.bound !== undefined && source.bound.user !== uid)
    await changePolicy(act, own.owner, own.name, (policy) => withNewOwner(policy, own.name, uid));
  const before = configOf(record.spec.endpoint?.additionalConfig);
  const removed = fieldsIn(before).filter((field) => config[field] === undefined);
  const outcomes: StepOutcome<ClaimReason>[] =
    own === undefined ? [] : await ensureSettings(act, own, config, removed);
  const { bucketLifecycle } = config;
  const isEdited = bucketLifecycle !== before.bucketLifecycle || source.bound?.wasBound !== true;
  if (own !== undefined && bucketLifecycle !== undefined && isEdited)
    outcomes.push(
      await orRefused("bucketLifecycle", beginLifecycleEdit(act, own, bucketLifecycle)),
    );
  const refusal = outcomes.find((outcome) => !isDone({ outcome }));
  if (refusal !== undefined) return { outcome: refusal };
  const claimRef = { ...record.spec.claimRef, ...wanted.spec.claimRef };
  const reclaimPolicy = isKept(known) ? "Retain" : record.spec.reclaimPolicy;
  const spec = mergePatchTo(record.spec, {
    ...record.spec,
    ...wanted.spec,
    claimRef,
    reclaimPolicy,
  });
  const { name, uid: recordUid, resourceVersion } = record.metadata;
  const patch = { metadata: { uid: recordUid, resourceVersion }, spec };
  return {
    outcome: done,
    found: spec === undefined ? record : await kube.mergePatch(ObjectBucket, { name }, patch),
  };
}

/** Tells applications, and Rook, that the claim has its bucket. */
async function bind(
  claim: ObjectBucketClaim,
  { kube }: Act,
  source: Source,
  record: Stored<ObjectBucket>,
): Promise<StepOutcome<never>> {
  const objectBucketName = record.metadata.name;
  if (record.status?.phase !== "Bound")
    await kube.mergePatch(
      ObjectBucket,
      { name: objectBucketName },
      { status: { phase: "Bound" } },
      { subresource: "status" },
    );
  const { namespace, name, uid, resourceVersion, labels } = claim.metadata;
  const spec = mergePatchTo(claim.spec, {
    ...claim.spec,
    bucketName: source.bucket,
    objectBucketName,
  });
  const metadata = { uid, resourceVersion, labels: { ...source.labels, ...labels } };
  if (spec !== undefined)
    await kube.mergePatch(ObjectBucketClaim, { namespace, name }, { metadata, spec });
  return done;
}
