import { ObjectBucketClaim } from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { isUidOfClaim } from "../../api/shared/reserved-uid.ts";
import { objectsIn, type RgwBucket } from "../../ceph/gateway/buckets.ts";
import { keysOf, type RgwUser } from "../../ceph/gateway/users.ts";
import type { Proof } from "../../reconciler/deletion/gate.ts";
import {
  adoptionMark,
  generatedReleaseMark,
  hasMark,
  markIn,
  namespaceMark,
  ownerMark,
} from "../../rgw/owner-mark.ts";
import type { Bound, Source } from "./source.ts";

/** The display name of a claim's user. */
export function displayNameOf({ metadata }: ObjectBucketClaim): string {
  return `ObjectBucketClaim ${metadata.namespace}/${metadata.name}`;
}

/** Whether a user may count as the owner of a bucket: itself, or its account. */
export function owns(user: RgwUser | undefined, bucket: RgwBucket): boolean {
  return user !== undefined && bucket.owner === (user.account_id || user.user_id);
}

const isGeneratedFor = ({ metadata }: ObjectBucketClaim, uid: string): boolean =>
  uid.endsWith(`-${metadata.uid}`);

const isReleasedBy = ({ metadata: { uid } }: ObjectBucketClaim, user: RgwUser): boolean =>
  uid !== undefined && hasMark(user, generatedReleaseMark(uid));

/**
 * Whether the user belongs to this very claim: it has the claim's UID in its id or in its mark. The
 * id counts first, because earlier releases let a copy of the claim take the user. They have set no
 * mark, nor has Rook: there, the UID may be in the ObjectBucket that names the user.
 */
export function isOwnUser(
  claim: ObjectBucketClaim,
  bound: Bound | undefined,
  user: RgwUser,
): boolean {
  if (isGeneratedFor(claim, user.user_id)) return true;
  // an interrupted deletion has left it to the namespace already
  if (isReleasedBy(claim, user)) return true;
  if (markIn(user.placement_tags) !== undefined) return hasMark(user, ownerMark(claim));
  if (hasMark(user, adoptionMark(claim))) return false;
  return bound?.isOfClaim === true && bound.user === user.user_id;
}

/**
 * The namespace of a claim's user from before there were marks, as a mark. Only its display name
 * says it: the id `obc-a-b-c` may come from namespace `a` or `a-b`.
 */
function formerMarkOf({ user_id, display_name }: RgwUser): string | undefined {
  const [, namespace] = /^ObjectBucketClaim ([a-z0-9-]+)\//.exec(display_name) ?? [];
  const { apiVersion, kind } = ObjectBucketClaim;
  return namespace === undefined || !isUidOfClaim(user_id)
    ? undefined
    : namespaceMark({ apiVersion, kind, metadata: { namespace } });
}

/**
 * The mark that a user has, or should have: one that an earlier release has retained shows only by
 * its lack of keys.
 */
export function markOfClaimUser(user: RgwUser): string | undefined {
  return (
    markIn(user.placement_tags) ?? (keysOf(user).length === 0 ? formerMarkOf(user) : undefined)
  );
}

/** Whether a deleted claim has left the user, with its bucket, to the namespace of this one. */
export function isLeftTo(claim: ObjectBucketClaim, user: RgwUser): boolean {
  return namespaceLeftTo(user) === claim.metadata.namespace;
}

/** The namespace to which a deleted claim has left the user; undefined for any other user. */
export function namespaceLeftTo(user: RgwUser): string | undefined {
  const { apiVersion, kind } = ObjectBucketClaim;
  const mark = markOfClaimUser(user);
  const namespace = mark?.split("/").at(-1) ?? "";
  const isLeft = mark === namespaceMark({ apiVersion, kind, metadata: { namespace } });
  return isLeft ? namespace : undefined;
}

/**
 * Whether the user comes from a claim in a namespace with the name of this one's, in any Kubernetes
 * cluster.
 */
export function isOfNamespace(claim: ObjectBucketClaim, user: RgwUser): boolean {
  return `${markIn(user.placement_tags) ?? formerMarkOf(user)}/`.startsWith(
    `${namespaceMark(claim)}/`,
  );
}

/**
 * Whether this is the bucket that the claim got, and not one that only has its name. `user` is the
 * one that the ObjectBucket names.
 */
export function isBoundBucket(
  claim: ObjectBucketClaim,
  bound: Bound,
  bucket: RgwBucket,
  user: RgwUser | undefined,
): boolean {
  // only the claim has the keys with which its own user could have created another bucket
  if (bound.isGenerated && user !== undefined && !isOwnUser(claim, bound, user)) return false;
  if (bound.isGenerated && owns(user, bucket)) return true;
  // objects that are there before the claim is bound come from the `bucketOwner`
  const mayBeCreated = owns(user, bucket) && (bound.wasBound || objectsIn(bucket) === 0);
  return (
    bound.isOfClaim &&
    (bound.bucketId === undefined ? mayBeCreated : bound.bucketId === bucket.marker)
  );
}

/** A bound claim's bucket, with the user that its ObjectBucket names. */
export interface BoundBucket {
  readonly source: Source;
  readonly bound: Bound;
  readonly bucket: RgwBucket;
  readonly user: RgwUser | undefined;
}

/**
 * Whether the claim may delete the bucket or give it away. Of a `bucketOwner`'s bucket, only Delete
 * says that the claim has created it. A claim that was never bound owns at most an empty bucket
 * that it has created itself.
 */
export function ownershipOfBucket(
  claim: ObjectBucketClaim,
  { source, bound, bucket, user }: BoundBucket,
  wayOut: string,
): Proof {
  if (!owns(user, bucket)) return { no: "the claim's user does not own it", wayOut };
  if (!isBoundBucket(claim, bound, bucket, user))
    return { no: "it was not created for this claim", wayOut };
  if (!bound.isGenerated && source.reclaimPolicy !== "Delete")
    return { no: `user ${bound.user} may have had it before the claim`, wayOut };
  const isInherited = bound.isGenerated && !isGeneratedFor(claim, bound.user);
  if (!bound.wasBound && (isInherited || objectsIn(bucket) > 0))
    return { no: "the claim was never bound to it", wayOut };
  return { yes: isInherited ? "the claim has taken it over" : "it was created for this claim" };
}
