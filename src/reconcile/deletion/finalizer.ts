import type { Kind, KubeObject, MergePatch } from "../../kube/index.ts";
import { withFinalizer as heldBy, hasFinalizer as isHeldBy, withoutFinalizer as releasedBy } from "../../runtime/index.ts";

export { heldBy, isHeldBy, releasedBy };

/** The finalizer of a kind, equal to Rook's: `cephblockpool.ceph.rook.io`. */
export function finalizerOf(kind: Kind): string {
  return kind.apiVersion.startsWith("objectbucket.io/") ? "objectbucket.io/finalizer" : `${kind.kind.toLowerCase()}.ceph.rook.io`;
}

export function hasFinalizer(kind: Kind, object: KubeObject): boolean {
  return isHeldBy(object, finalizerOf(kind));
}

/** A patch that adds it; fails with a conflict if the object has changed. */
export function withFinalizer(kind: Kind, object: KubeObject): MergePatch {
  return heldBy(object, finalizerOf(kind));
}

/** A patch that removes it; fails with a conflict if the object has changed. */
export function withoutFinalizer(kind: Kind, object: KubeObject): MergePatch {
  return releasedBy(object, finalizerOf(kind));
}

/**
 * The message for an object that is being deleted and has only finalizers of other controllers left; otherwise undefined.
 */
export function heldByOthers(kind: Kind, { metadata: { deletionTimestamp, finalizers = [] } }: KubeObject): string | undefined {
  if (deletionTimestamp === undefined || finalizers.length === 0 || finalizers.includes(finalizerOf(kind))) return undefined;
  return `The operator has finished; Kubernetes deletes the object once these finalizers are removed: ${finalizers.join(", ")}`;
}
