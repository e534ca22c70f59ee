// The owner of a released bucket has a placement tag with the UID of the deleted claim. The tag is
// removed before anybody else gets the bucket. A restore of etcd brings back an ObjectBucket, but
// not that tag, so only a bucket whose owner still has it may be purged.

import type { ReleasedBucket } from "../../api/object-bucket-claim/released-bucket.ts";
import type { RgwBucket } from "../../ceph/gateway/buckets.ts";
import type { Gateway } from "../../ceph/gateway/gateway.ts";
import { getUser, modifyUser, type RgwUser } from "../../ceph/gateway/users.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import { hasMark, releaseMark, releaseMarksOf } from "../../rgw/owner-mark.ts";

/** The user of a bucket, and the claim that releases the bucket. */
type Release = Pick<ReleasedBucket, "user" | "isGenerated" | "bucketId"> & {
  readonly claim: { readonly uid: string };
};

/** Adds or removes the tag; a missing user stays missing. */
export function setReleaseMark(
  act: Act,
  gateway: Gateway,
  release: Release,
  isWanted: boolean,
): Promise<void> {
  const mark = releaseMark(release.claim.uid, release);
  return changeTags(act, gateway, release.user, (user) => {
    if (hasMark(user, mark) === isWanted) return undefined;
    return isWanted ? [...without(user, [mark]), mark] : without(user, [mark]);
  });
}

/** Removes the tags of all claims that have released this bucket of the user `uid`. */
export function removeReleaseMarks(
  act: Act,
  gateway: Gateway,
  uid: string,
  bucket: RgwBucket,
): Promise<void> {
  return changeTags(act, gateway, uid, (user) => {
    const marks = releaseMarksOf(user, bucket);
    return marks.length === 0 ? undefined : without(user, marks);
  });
}

const without = (user: RgwUser, marks: readonly string[]): string[] =>
  (user.placement_tags ?? []).filter((tag) => !marks.includes(tag));

/**
 * RGW can only replace all tags, and a `bucketOwner` may have many claims, so they take turns.
 * `change` returns undefined to leave the tags as they are.
 */
function changeTags(
  { ceph, inTurn, signal }: Act,
  gateway: Gateway,
  uid: string,
  change: (user: RgwUser) => string[] | undefined,
): Promise<void> {
  const update = async () => {
    const user = await getUser(ceph, gateway, uid);
    const tags = user && change(user);
    if (tags !== undefined) await modifyUser(ceph, gateway, uid, { tags });
  };
  return inTurn(signal, update, `tags of ${uid}`);
}
