import { mergePatchTo } from "../../kube/apply/merge-patch-to.ts";
import type { Kube, KubeReader } from "../../kube/kube.ts";
import { isKubeError } from "../../kube/kube-error.ts";
import type { Kind, KubeObject } from "../../kube/object.ts";
import { keyOf } from "../../kube/stored.ts";

/**
 * Replaces the status of the object that a pass has read. Resolves to false if that object was
 * deleted or replaced by another one with its name. It never overwrites a status that the cache has
 * not seen yet: that is a conflict, which is thrown like any other error, so that the pass is
 * retried. An operator that was paused or has old data therefore reports nothing.
 *
 * @param clients `kube`: the cache; `live`: the API server.
 * @example await patchStatus({ kube: cache, live: kube }, Widget, widget, { ...widget.status, url: "https://example.org" });
 */
export async function patchStatus<T extends KubeObject & { status?: object | undefined }>(
  clients: {
    readonly kube: Pick<Kube, "get" | "mergePatch">;
    readonly live: Pick<KubeReader, "get">;
  },
  kind: Kind<T>,
  object: T,
  wanted: object,
): Promise<boolean> {
  const key = keyOf(object);
  const { uid } = object.metadata;
  // the pass itself may have changed the object since it read it
  const now = await clients.kube.get(kind, key);
  if (now === undefined || now.metadata.uid !== uid) return false;
  const { resourceVersion } = now.metadata;
  // fields that another client has added to the status meanwhile stay
  const theirs = Object.entries(now.status ?? {}).filter(
    ([field]) => !(field in (object.status ?? {})),
  );
  const status =
    mergePatchTo({ ...now.status }, { ...Object.fromEntries(theirs), ...wanted }) ?? {};
  try {
    await clients.kube.mergePatch(
      kind,
      key,
      { metadata: { uid, resourceVersion }, status },
      { subresource: "status" },
    );
    return true;
  } catch (error) {
    if (isKubeError(error, "notFound")) return false;
    // the resourceVersion belongs to a deleted object, and another one has its name now
    if (
      isKubeError(error, "conflict", "invalid") &&
      (await clients.live.get(kind, key))?.metadata.uid !== uid
    )
      return false;
    throw error;
  }
}
