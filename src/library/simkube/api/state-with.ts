import type { Kind } from "../../kube/object.ts";
import { resourceOfDefinition } from "./custom-resources.ts";
import type { KubeStoreState, Stored } from "./kube-store.ts";
import { builtInResources, undescribed } from "./resources.ts";
import type { SimObject } from "./sim-object.ts";
import { idOf, resourceId } from "./store-core.ts";

/**
 * The state of a store with these objects exactly as an API server returned them, including UIDs,
 * versions and field managers. The definitions describe their custom resources.
 *
 * @example const store = createKubeStore({ from: stateWith([crd], [[Widget, await kube.list(Widget)]]) });
 */
export function stateWith(
  definitions: readonly SimObject[],
  found: readonly (readonly [Kind, readonly SimObject[]])[],
): KubeStoreState {
  const resources = new Map(
    [...builtInResources, ...definitions.flatMap(resourceOfDefinition)].map((each) => [
      resourceId(each),
      each,
    ]),
  );
  const objects = new Map<string, Map<string, Stored>>();
  let version = 100;
  for (const [kind, list] of found) {
    const id = resourceId(kind);
    if (!resources.has(id)) resources.set(id, undescribed(kind));
    const collection = objects.getOrInsert(id, new Map());
    for (const object of list) {
      version = Math.max(version, Number(object.metadata.resourceVersion) || 0);
      collection.set(idOf(object.metadata), {
        object: { ...object, apiVersion: kind.apiVersion, kind: kind.kind },
      });
    }
  }
  return { webhook: undefined, version, resources, objects };
}
