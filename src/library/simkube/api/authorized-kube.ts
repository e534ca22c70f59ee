import type { Kube, ListSelection } from "../../kube/kube.ts";
import type { Kind, KubeObject } from "../../kube/object.ts";
import { type AccessRequest, authorize } from "./authorize.ts";
import type { FakeKube } from "./fake-kube.ts";

/**
 * Wraps `kube` for a user: rejects requests that the Roles and ClusterRoles in its store do not
 * allow. See `authorize`.
 */
export function authorizedKube(kube: FakeKube, user: string): FakeKube {
  const { store } = kube;
  const check = (
    verb: AccessRequest["verb"],
    kind: Kind,
    where: Omit<AccessRequest, "verb" | "kind"> = {},
  ): void => authorize(store, user, { ...where, verb, kind });
  const placeOf = ({ metadata: { namespace, name } }: KubeObject) => ({ namespace, name });
  const watch: Kube["watch"] = async function* (kind, options) {
    check("watch", kind, selected(options));
    yield* kube.watch(kind, options);
  };
  return {
    ...kube,
    watch,
    get: async (kind, key) => {
      check("get", kind, key);
      return kube.get(kind, key);
    },
    list: async (kind, selection) => {
      check("list", kind, selected(selection));
      return kube.list(kind, selection);
    },
    listForWatch: async (kind, options) => {
      check("list", kind, selected(options));
      return kube.listForWatch(kind, options);
    },
    create: async (kind, object) => {
      check("create", kind, { namespace: object.metadata.namespace });
      return kube.create(kind, object);
    },
    update: async (kind, object) => {
      check("update", kind, placeOf(object));
      return kube.update(kind, object);
    },
    apply: async (kind, object, options) => {
      const { namespace, name = "" } = object.metadata;
      check("patch", kind, { ...placeOf(object), subresource: options.subresource });
      // an apply that creates an object also requires the verb create, for which it has a name
      const key = namespace === undefined ? { name } : { namespace, name };
      if (store.get(store.resource(kind), key) === undefined) check("create", kind, key);
      return kube.apply(kind, object, options);
    },
    mergePatch: async (kind, key, patch, options) => {
      check("patch", kind, { ...key, subresource: options?.subresource });
      return kube.mergePatch(kind, key, patch, options);
    },
    delete: async (kind, key, options) => {
      check("delete", kind, key);
      return kube.delete(kind, key, options);
    },
    deleteAndTell: async (kind, key, options) => {
      check("delete", kind, key);
      return kube.deleteAndTell(kind, key, options);
    },
  };
}

/**
 * A selector for one name makes a request one for that object, which a rule with `resourceNames`
 * allows.
 */
function selected({
  namespace,
  fields,
}: ListSelection = {}): Pick<AccessRequest, "namespace" | "name"> {
  const name = fields?.["metadata.name"];
  return typeof name === "string" ? { namespace, name } : { namespace };
}
