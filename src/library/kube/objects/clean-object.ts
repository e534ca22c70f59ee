import type { Kind, KubeObject } from "../object.ts";

const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";

/**
 * Prepares an object from the server for the cache: sets kind and apiVersion, which list items
 * lack, and drops large unused fields (`managedFields` unless the kind keeps them, and kubectl's
 * copy of the object). Changes it in place.
 *
 * @example const pods = body.items.map((item) => cleanObject(Pod, item));
 */
export function cleanObject<T extends KubeObject>(kind: Kind<T>, object: T): T {
  object.kind ??= kind.kind;
  object.apiVersion ??= kind.apiVersion;
  object.metadata ??= {};
  const managers =
    kind.keepsManagers &&
    object.metadata.managedFields?.filter(
      ({ subresource }) => subresource !== "status" || kind.keepsStatusManagers === true,
    );
  if (managers === undefined) delete object.metadata.managedFields;
  else object.metadata.managedFields = managers;
  const annotations = object.metadata.annotations;
  if (annotations?.[lastApplied] !== undefined) {
    delete annotations[lastApplied];
    if (Object.keys(annotations).length === 0) delete object.metadata.annotations;
  }
  return object;
}
