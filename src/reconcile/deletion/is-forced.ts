import { isTrue } from "../../api/shared/is-true.ts";
import type { KubeObject } from "../../kube/index.ts";

/** Rook's annotation: with the value `true`, the object is deleted with all its contents. */
export const forceDeletion = "rook.io/force-deletion";

/** Whether the user has set the annotation to delete the object with all its contents. */
export function isForced({ metadata }: KubeObject): boolean {
  return isTrue(metadata.annotations?.[forceDeletion]);
}
