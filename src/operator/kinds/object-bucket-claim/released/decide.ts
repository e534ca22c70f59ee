import type { ReleasedBucket } from "../../../api/object-bucket-claim/released-bucket.ts";
import type { RgwBucket } from "../../../ceph/gateway/buckets.ts";
import type { RgwUser } from "../../../ceph/gateway/users.ts";
import { hasMark, releaseMark } from "../../../rgw/owner-mark.ts";
import { namespaceLeftTo, owns } from "../ownership.ts";
import type { Objections } from "./observe.ts";

/** Why a released bucket is kept permanently. */
export type KeptBecause = "retained" | "crdDeleted" | "bound" | "awaited" | "taken" | "locked";

/** Whether RGW shows that no claim has had the user since the release. */
export function isStillReleased(released: ReleasedBucket, user: RgwUser | undefined): boolean {
  if (user === undefined || !hasMark(user, releaseMark(released.claim.uid, released))) return false;
  // an administrator may have handed the user over with another tag
  return !released.isGenerated || namespaceLeftTo(user) === released.claim.namespace;
}

/** What a pass knows of a released bucket that still exists. */
interface Seen extends Objections {
  readonly bucket: RgwBucket;
  readonly user: RgwUser | undefined;
  readonly isDue: boolean;
}

/**
 * Undefined if nothing speaks against the purge. Force overrules none of these rules. A claim of
 * another namespace cannot get the bucket, so it counts only if it still waits at the end.
 */
export function whyKept(released: ReleasedBucket, seen: Seen): KeptBecause | undefined {
  if (seen.isRetained) return "retained";
  if (seen.isCrdDeleted) return "crdDeleted";
  if (seen.isBound) return "bound";
  if (seen.awaitedIn.includes(released.claim.namespace)) return "awaited";
  if (seen.isDue && seen.awaitedIn.length > 0) return "awaited";
  if (!owns(seen.user, seen.bucket)) return "taken";
  return isStillReleased(released, seen.user) ? undefined : "taken";
}
