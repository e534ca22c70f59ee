// RGW has no labels. A user's placement tags and an account's email are free text, which RGW stores
// with the thing at its creation, and replicates with it. Rook changes neither, and a placement tag
// that no placement lists has no effect.

import type { KubeObject } from "../../library/kube/index.ts";
import type { RgwBucket } from "../ceph/gateway/buckets.ts";
import type { RgwUser } from "../ceph/gateway/users.ts";

// older versions of radosgw-admin split tags at "="
const ownerPrefix = "ceph.rook.io/owner:";

/**
 * The mark of a user or an account that this object has created. Like an owner reference, it has
 * the UID, which no copy of the object has.
 */
export function ownerMark(object: KubeObject): string {
  return `${namespaceMark(object)}/${object.metadata.name}/${object.metadata.uid}`;
}

/** The mark of a user that a deleted object has left to the next one of its kind and namespace. */
export function namespaceMark({ kind, metadata }: KubeObject): string {
  return `${ownerPrefix}${kind.toLowerCase()}/${metadata.namespace}`;
}

const generatedReleasePrefix = `${ownerPrefix}released-by/`;
const namedReleasePrefix = "ceph.rook.io/released-by:";

/**
 * The tag of a user whose bucket waits for its purge, because the claim with this UID was deleted.
 * A generated user has it behind its `namespaceMark`, and with the prefix of an owner's mark. So
 * each release of the operator removes it when it gives the user to another claim. A `bucketOwner`
 * may have many buckets, so its tag ends with the bucket's marker.
 */
export function releaseMark(
  claimUid: string,
  { isGenerated, bucketId }: { readonly isGenerated: boolean; readonly bucketId: string },
): string {
  return isGenerated
    ? generatedReleaseMark(claimUid)
    : `${namedReleasePrefix}${claimUid}/${bucketId}`;
}

/** The `releaseMark` of a generated user. It needs no marker, because that user has one bucket. */
export function generatedReleaseMark(claimUid: string): string {
  return `${generatedReleasePrefix}${claimUid}`;
}

/** Whether this is the `generatedReleaseMark` of any claim. */
export function isGeneratedReleaseMark(tag: string): boolean {
  return tag.startsWith(generatedReleasePrefix);
}

/** The tags by which any claims have released this bucket of the user. */
export function releaseMarksOf(user: RgwUser | undefined, { marker }: RgwBucket): string[] {
  return (user?.placement_tags ?? []).filter(
    (tag) =>
      isGeneratedReleaseMark(tag) ||
      (tag.startsWith(namedReleasePrefix) && tag.endsWith(`/${marker}`)),
  );
}

/**
 * The tag of a user without an owner, which says that this object has found it. It keeps the object
 * from ever counting as its creator.
 */
export function adoptionMark({ metadata }: KubeObject): string {
  return `ceph.rook.io/adopted-by:${metadata.uid}`;
}

/**
 * The mark of the owner among these texts; undefined for what an administrator, Rook or an earlier
 * release has created.
 */
export function markIn(texts: readonly (string | undefined)[] = []): string | undefined {
  return texts.find((text) => text?.startsWith(ownerPrefix));
}

/** Whether the user has this mark. */
export function hasMark(user: RgwUser | undefined, mark: string): boolean {
  return user?.placement_tags?.includes(mark) === true;
}

/** The user's tags with this mark, which replaces that of another owner. */
export function withMark(user: RgwUser | undefined, mark: string): string[] {
  const tags = user?.placement_tags ?? [];
  return [
    ...tags.filter(
      (tag) => tag !== mark && !(tag.startsWith(ownerPrefix) && mark.startsWith(ownerPrefix)),
    ),
    mark,
  ];
}

/** The clause that says how an object gets a user that was created for another one. */
export function explainHandOver(object: KubeObject, uid: string): string {
  return `if its former ${object.kind} exists in no cluster, an administrator can give user ${uid} the placement tag ${ownerMark(object)}`;
}
