// What a user does with kubectl, Helm or a GitOps tool.
import { isKubeError } from "../../src/library/kube/kube-error.ts";
import type { ObjectKey } from "../../src/library/kube/object.ts";
import type { SimResource } from "../../src/library/simkube/api/resources.ts";
import type { SimObject } from "../../src/library/simkube/api/sim-object.ts";
import type { KubeStore } from "../../src/library/simkube/api/store.ts";
import { cephNamespace } from "./installations.ts";
import { isProtected } from "./protection.ts";

/** Undefined if the API server does not serve the object's kind. */
function placeOf(
  store: KubeStore,
  { apiVersion, kind, metadata: { namespace = cephNamespace, name = "" } }: SimObject,
): { resource: SimResource; key: ObjectKey } | undefined {
  const resource = store
    .resources()
    .find((each) => each.apiVersion === apiVersion && each.kind === kind);
  return resource && { resource, key: resource.namespaced ? { namespace, name } : { name } };
}

/** The stored object with the kind and name of this one. */
export function findObject(store: KubeStore, object: SimObject): SimObject | undefined {
  const place = placeOf(store, object);
  return place && store.get(place.resource, place.key);
}

const comesFirst = ({ kind }: SimObject) =>
  kind === "CustomResourceDefinition" || kind === "Namespace";

/** Creates the missing objects, and returns the refusals of the API server. */
export function createMissing(store: KubeStore, objects: readonly SimObject[]): string[] {
  const ordered = [...objects.filter(comesFirst), ...objects.filter((each) => !comesFirst(each))];
  return ordered.flatMap((object) => {
    const place = placeOf(store, object);
    if (place === undefined) return `no matches for kind ${object.kind}`;
    if (store.get(place.resource, place.key) !== undefined) return [];
    const { namespace: _namespace, ...metadata } = object.metadata;
    try {
      const placed = { ...object, metadata: { ...metadata, ...place.key } };
      store.create(place.resource, placed, { fieldManager: "kubectl" });
      return [];
    } catch (error) {
      if (!isKubeError(error)) throw error;
      return error.message;
    }
  });
}

/** Deletes an object if it exists, unless an admission policy denies that. */
export function deleteObject(
  store: KubeStore,
  object: SimObject,
  propagationPolicy: "Background" | "Foreground" = "Background",
): "accepted" | "refused" {
  const place = placeOf(store, object);
  const stored = findObject(store, object);
  if (place === undefined || stored === undefined) return "accepted";
  const options = { propagationPolicy };
  if (isProtected(store, { resource: place.resource, object: stored, options })) return "refused";
  store.delete(place.resource, place.key, options);
  return "accepted";
}
