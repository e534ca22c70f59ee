import { isKubeError, type Kind, type KubeObject, mergePatchTo } from "../kube/index.ts";
import type { OperatorDependencies } from "./dependencies.ts";

/**
 * Updates the status of the object that a pass has read. Resolves to false if that object was deleted or replaced by another one with its
 * name. It never overwrites a status that another client has written meanwhile: that is a conflict, which is thrown like any other error,
 * so that the pass is retried. An operator that was paused or has old data therefore reports nothing.
 */
export async function patchStatus<T extends KubeObject & { status?: object | undefined }>(
  deps: Pick<OperatorDependencies, "kube" | "live">,
  kind: Kind<T>,
  { metadata: { namespace = "", name = "", uid }, status: seen }: T,
  wanted: object,
): Promise<boolean> {
  const key = { namespace, name };
  // the pass itself may have changed the object since it read it
  const now = await deps.kube.get(kind, key);
  if (now === undefined || now.metadata.uid !== uid) return false;
  const { resourceVersion } = now.metadata;
  // fields that another client has added to the status meanwhile stay
  const theirs = Object.entries(now.status ?? {}).filter(([field]) => !(field in (seen ?? {})));
  const status = mergePatchTo({ ...now.status }, { ...Object.fromEntries(theirs), ...wanted }) ?? {};
  try {
    await deps.kube.mergePatch(kind, key, { metadata: { uid, resourceVersion }, status }, { subresource: "status" });
    return true;
  } catch (error) {
    if (isKubeError(error, "notFound")) return false;
    // the resourceVersion belongs to a deleted object, and another one has its name now
    if (isKubeError(error, "conflict", "invalid") && (await deps.live.get(kind, key))?.metadata.uid !== uid) return false;
    throw error;
  }
}
