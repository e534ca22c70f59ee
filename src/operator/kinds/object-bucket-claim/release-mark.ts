// The owner of a released bucket has a placement tag with the UID of the deleted claim. The tag is
// removed before anybody else gets the bucket. A restore of etcd brings back an ObjectBucket, but
// not that tag, so only a bucket whose owner still has it may be purged.

import type { ReleasedBucket } from "../../api/object-bucket-claim/released-bucket.ts";
import type { Gateway } from "../../ceph/gateway/gateway.ts";
import { getUser, modifyUser } from "../../ceph/gateway/users.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import { hasMark, releaseMark } from "../../rgw/owner-mark.ts";

/** The user of a bucket, and the claim that releases the bucket. */
type Release = Pick<ReleasedBucket, "user" | "isGenerated"> & {
  readonly claim: { readonly uid: string };
};

/**
 * Adds or removes the tag; a missing user stays missing. RGW can only replace all tags, and a
 * `bucketOwner` may have many claims, so they take turns.
 */
export function setReleaseMark(
  { ceph, inTurn, signal }: Act,
  gateway: Gateway,
  release: Release,
  isWanted: boolean,
): Promise<void> {
  const mark = releaseMark(release.claim.uid, release);
  const update = async () => {
    const user = await getUser(ceph, gateway, release.user);
    if (user === undefined || hasMark(user, mark) === isWanted) return;
    const others = (user.placement_tags ?? []).filter((tag) => tag !== mark);
    await modifyUser(ceph, gateway, release.user, { tags: isWanted ? [...others, mark] : others });
  };
  return inTurn(signal, update, `tags of ${release.user}`);
}
