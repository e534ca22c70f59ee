import type { MergePatch } from "../../kube/kube.ts";
import type { KubeObject } from "../../kube/object.ts";

/**
 * Whether an object has this finalizer.
 *
 * @example if (hasFinalizer(widget, "example.org/cleanup")) log.info("Cleaning up");
 */
export function hasFinalizer({ metadata }: KubeObject, finalizer: string): boolean {
  return metadata.finalizers?.includes(finalizer) === true;
}

/**
 * A merge patch that adds a finalizer. It fails with a conflict if the object has changed, so it never drops that of another controller.
 *
 * @example await kube.mergePatch(Widget, widget.metadata, withFinalizer(widget, "example.org/cleanup"));
 */
export function withFinalizer(object: KubeObject, finalizer: string): MergePatch {
  const { finalizers = [] } = object.metadata;
  return patchOf(object, finalizers.includes(finalizer) ? finalizers : [...finalizers, finalizer]);
}

/**
 * A merge patch that removes a finalizer. It fails with a conflict if the object has changed.
 *
 * @example await kube.mergePatch(Widget, widget.metadata, withoutFinalizer(widget, "example.org/cleanup"));
 */
export function withoutFinalizer(object: KubeObject, finalizer: string): MergePatch {
  const { finalizers = [] } = object.metadata;
  return patchOf(
    object,
    finalizers.filter((each) => each !== finalizer),
  );
}

function patchOf({ metadata: { uid, resourceVersion } }: KubeObject, finalizers: readonly string[]): MergePatch {
  return { metadata: { uid, resourceVersion, finalizers } };
}
