import type { Kind, Kube, KubeObject } from "../../../library/kube/index.ts";
import { hasFinalizer, removeFinalizer } from "../../../library/runtime/index.ts";
import { recheck, type StepOutcome, waiting } from "../pass/outcome.ts";

/** While a deleted object has this finalizer, Kubernetes deletes all that the object owns. */
const finalizer = "foregroundDeletion";

/** Whether Kubernetes deletes the object's daemons now, and each one that is created again. */
export function isDeletedInForeground(object: KubeObject): boolean {
  return object.metadata.deletionTimestamp !== undefined && hasFinalizer(object, finalizer);
}

/**
 * Turns a deletion in the foreground into one in the background. The operator's own finalizer still
 * holds the object, so the next pass can start its daemons again.
 */
export async function moveToBackground(
  kube: Kube,
  kind: Kind,
  object: KubeObject,
): Promise<StepOutcome<"Deleting">> {
  await removeFinalizer(kube, kind, object, finalizer);
  return waiting(
    "Deleting",
    "Foreground deletion: Kubernetes has begun to delete the daemons; the operator starts them again if they are still needed",
    recheck.moreWork,
  );
}
