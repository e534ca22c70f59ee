import { Secret, secretText } from "../../../library/kube/index.ts";
import type { ClaimConfig } from "../../api/object-bucket-claim/claim-config.ts";
import {
  bindingOf,
  ObjectBucket,
  type ObjectBucketClaim,
  objectBucketNameOf,
} from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { listReleasedBuckets } from "../../api/object-bucket-claim/released-bucket.ts";
import { bucketPath, getBucket, type RgwBucket } from "../../ceph/gateway/buckets.ts";
import { longestIamUid } from "../../ceph/gateway/user-policies.ts";
import { getUser, type RgwUser } from "../../ceph/gateway/users.ts";
import { findHandout } from "../../reconciler/hand-out.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import {
  blocked,
  done,
  recheck,
  type StepOutcome,
  waiting,
} from "../../reconciler/pass/outcome.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import type { StepResult } from "../../reconciler/pass/steps.ts";
import type { ReachedStore } from "../../rgw/in-store.ts";
import { explainHandOver } from "../../rgw/owner-mark.ts";
import { hasKeys, isReservedUser } from "../../rgw/store-users.ts";
import { type ClaimFact, explainClaim } from "./explain.ts";
import { isLeftTo, isOfNamespace, isOwnUser, namespaceLeftTo, owns } from "./ownership.ts";
import type { ClaimReason } from "./reasons.ts";
import type { Source } from "./source.ts";

/** The user whose keys a claim gets, and what exists of it and of the bucket. */
export interface Choice {
  readonly uid: string;
  readonly user: RgwUser | undefined;
  /**
   * `own`: generated for this claim, or left to its namespace. `borrowed`: generated for another
   * claim. `named`: a `bucketOwner`.
   */
  readonly tenure: "own" | "borrowed" | "named";
  readonly bucket: RgwBucket | undefined;
  /** The user that the ObjectBucket names; the same as `user` unless `bucketOwner` has changed. */
  readonly former: RgwUser | undefined;
}

type Asked = ReachedStore & { readonly source: Source; readonly config: ClaimConfig };

const refuse = (reason: ClaimReason, fact: ClaimFact) =>
  blocked(reason, explainClaim(fact), recheck.repair);

/**
 * Chooses the claim's user, and changes nothing. A claim gets an existing bucket only if its
 * StorageClass names it, its user owns it, or a claim of the same namespace has left it or its
 * keys.
 */
export async function chooseUser(
  claim: ObjectBucketClaim,
  act: Act,
  asked: Asked,
): Promise<StepResult<Choice, ClaimReason>> {
  const { source, config, store, gateway } = asked;
  const { bound, isShared } = source;
  if (bound === undefined && store.metadata.deletionTimestamp !== undefined)
    return {
      outcome: waiting(
        "StoreMissing",
        explainClaim({ type: "storeDeleting", store: gateway.store }),
      ),
    };
  // without the field, a `bucketOwner` keeps its bucket, as with Rook; a guest has none to keep
  const kept = bound !== undefined && (bound.isGenerated || !isShared) ? bound.user : undefined;
  const uid = config.bucketOwner ?? kept ?? generatedUid(claim);
  const isNamed =
    config.bucketOwner !== undefined || (kept !== undefined && bound?.isGenerated === false);
  const user = await getUser(act.ceph, gateway, uid);
  const former =
    bound === undefined || bound.user === uid ? user : await getUser(act.ceph, gateway, bound.user);
  const path = bucketPath(source.bucket, uid);
  const formerPath = bucketPath(source.bucket, bound?.user ?? uid);
  const bucket = await getBucket(act.ceph, gateway, isShared ? source.bucket : path);
  const refusal =
    (isNamed
      ? refuseOwner(uid, user, asked, path === (isShared ? source.bucket : formerPath))
      : undefined) ?? refuseBucket(bucket, asked);
  if (refusal !== undefined) return { outcome: refusal };
  const isOwn = user === undefined || isOwnUser(claim, bound, user) || isLeftTo(claim, user);
  const choice = {
    uid,
    user,
    tenure: isNamed ? "named" : isOwn ? "own" : "borrowed",
    bucket,
    former,
  } as const;
  const remarks =
    isNamed && config.bucketOwner === undefined
      ? [explainClaim({ type: "ownerKept", user: uid })]
      : [];
  const chosen = { outcome: done, found: choice, findings: remarks.map(asRemark) };
  if (isShared) {
    const isNewGuest = bound === undefined && bucket !== undefined;
    return (isNewGuest ? await waitIfReleased(claim, act, source, bucket) : undefined) ?? chosen;
  }
  const taken = { outcome: refuse("BucketTaken", { type: "bucketTaken", bucket: source.bucket }) };
  if (bound === undefined && (await isClaimed(act, source, bucket))) return taken;
  if (bucket === undefined) return chosen;
  const isOfUser = owns(user, bucket) || owns(former, bucket);
  if (bound !== undefined) return isOfUser ? chosen : taken;
  // this comes before `inherit` reads the owner, whose tags change until the hour has ended
  const wait = await waitIfReleased(claim, act, source, bucket);
  if (isOfUser) return wait ?? chosen;
  const inherited = (isNamed ? undefined : await inherit(claim, act, asked, bucket)) ?? taken;
  return wait !== undefined && "found" in inherited ? wait : inherited;
}

/**
 * A bucket that waits for its purge goes to no claim. The pass over its ObjectBucket ends that wait
 * if a claim of the same namespace wants it, so a purge and a binding never overlap. A guest of
 * another namespace gets the bucket after the hour, because its StorageClass shares it.
 */
async function waitIfReleased(
  claim: ObjectBucketClaim,
  { live }: Act,
  { isShared }: Source,
  { bucket, marker }: RgwBucket,
): Promise<StepResult<never, ClaimReason> | undefined> {
  const released = (await listReleasedBuckets(live)).find(({ bucketId }) => bucketId === marker);
  if (released === undefined) return undefined;
  if (released.claim.namespace === claim.metadata.namespace) {
    const message = explainClaim({ type: "stillReleased", bucket });
    return { outcome: waiting("CancellingPurge", message, recheck.change) };
  }
  if (!isShared) return { outcome: refuse("BucketTaken", { type: "bucketTaken", bucket }) };
  const message = explainClaim({ type: "releasedElsewhere", bucket });
  return { outcome: waiting("CancellingPurge", message, recheck.repair) };
}

/** The id of a new user: `obc-namespace-name-uid`, shortened so that the user can have a policy. */
function generatedUid(claim: ObjectBucketClaim): string {
  const end = `-${claim.metadata.uid}`;
  return objectBucketNameOf(claim).slice(0, longestIamUid - end.length) + end;
}

/** Why a claim must not get the keys of its `bucketOwner`; undefined if it may. */
function refuseOwner(
  uid: string,
  user: RgwUser | undefined,
  { gateway }: Asked,
  isInTenant: boolean,
): StepOutcome<ClaimReason> | undefined {
  if (user === undefined)
    return waiting(
      "OwnerUnusable",
      explainClaim({ type: "ownerMissing", user: uid }),
      recheck.slowWork,
    );
  const opensAllBuckets = user.system === true || user.admin === true;
  if (opensAllBuckets || isReservedUser(user, gateway))
    return refuse("OwnerUnusable", { type: "ownerReserved", user: uid });
  return isInTenant
    ? undefined
    : refuse("OwnerUnusable", { type: "ownerInOtherTenant", user: uid });
}

/** Why the claim cannot go on with what has its bucket's name now; undefined if it can. */
function refuseBucket(
  bucket: RgwBucket | undefined,
  { source, gateway }: Asked,
): StepOutcome<ClaimReason> | undefined {
  const { bound, isShared, bucket: name } = source;
  if (bucket !== undefined) {
    const isReplaced = isShared && (bound?.bucketId ?? bucket.marker) !== bucket.marker;
    return isReplaced
      ? refuse("BucketMissing", { type: "sharedBucketReplaced", bucket: name })
      : undefined;
  }
  if (isShared)
    return waiting(
      "BucketMissing",
      explainClaim({ type: "bucketMissing", bucket: name }),
      recheck.repair,
    );
  const hadBucket = bound?.bucketId !== undefined || bound?.wasBound === true;
  return hadBucket
    ? refuse("BucketMissing", { type: "bucketLost", bucket: name, store: gateway.store })
    : undefined;
}

/**
 * Chooses the bucket's owner, if it comes from a claim of the same namespace. Undefined if the
 * bucket is in use by others.
 */
async function inherit(
  claim: ObjectBucketClaim,
  act: Act,
  { gateway }: Asked,
  bucket: RgwBucket,
): Promise<StepResult<Choice, ClaimReason> | undefined> {
  const uid = bucket.owner;
  const user = await getUser(act.ceph, gateway, uid);
  if (user === undefined) return undefined;
  if (!isOfNamespace(claim, user)) return refuseIfKept(claim, user, bucket);
  const found = { uid, user, bucket, former: user };
  if (isLeftTo(claim, user) || isOwnUser(claim, undefined, user))
    return { outcome: done, found: { ...found, tenure: "own" } };
  // a restored claim looks like one whose original is in use in another cluster, so it gets only
  // the keys that it already has
  const { namespace, name } = claim.metadata;
  const { found: secret } = await findHandout(act.live, Secret, { namespace, name });
  if (
    hasKeys(user, {
      accessKey: secretText(secret, "AWS_ACCESS_KEY_ID"),
      secretKey: secretText(secret, "AWS_SECRET_ACCESS_KEY"),
    })
  )
    return { outcome: done, found: { ...found, tenure: "borrowed" } };
  return {
    outcome: refuse("BucketTaken", {
      type: "bucketInUse",
      bucket: bucket.bucket,
      handOver: explainHandOver(claim, uid),
    }),
  };
}

/** Says where a bucket is that a deleted claim has left to another namespace. */
function refuseIfKept(
  claim: ObjectBucketClaim,
  owner: RgwUser,
  { bucket }: RgwBucket,
): StepResult<never, ClaimReason> | undefined {
  const namespace = namespaceLeftTo(owner);
  if (namespace === undefined) return undefined;
  const handOver = explainHandOver(claim, owner.user_id);
  return { outcome: refuse("BucketTaken", { type: "keptElsewhere", bucket, namespace, handOver }) };
}

/** Whether another claim owns the bucket, or is about to. */
async function isClaimed(
  { kube, live }: Act,
  source: Source,
  bucket: RgwBucket | undefined,
): Promise<boolean> {
  // without a bucket, RGW decides a race
  const all = await (bucket === undefined ? kube : live).list(ObjectBucket);
  return all.some((other) => {
    if (other.spec.endpoint?.bucketName !== source.bucket) return false;
    const binding =
      other.spec.additionalState?.["shared"] === "true" ? undefined : bindingOf(other);
    if (binding === undefined) return false;
    // several stores may serve one zone
    return (
      binding.user === bucket?.owner ||
      (binding.store.name === source.store.name &&
        binding.store.namespace === source.store.namespace)
    );
  });
}
