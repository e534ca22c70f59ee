import type { FieldSet } from "./apply/field-set.ts";

/** Metadata in its wire format: times are RFC 3339 strings. */
export interface ObjectMeta {
  name?: string;
  generateName?: string;
  namespace?: string;
  uid?: string;
  resourceVersion?: string;
  generation?: number;
  creationTimestamp?: string;
  deletionTimestamp?: string;
  deletionGracePeriodSeconds?: number;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
  finalizers?: string[];
  ownerReferences?: OwnerReference[];
  /** Only for kinds with `keepsManagers`. */
  managedFields?: readonly ManagedFields[];
}

/** The fields of an object that one field manager owns. */
export interface ManagedFields {
  readonly manager?: string;
  /** `Apply` or `Update` */
  readonly operation?: string;
  /** `status`, `scale`; absent for the object itself. */
  readonly subresource?: string;
  readonly apiVersion?: string;
  /** RFC 3339: when it last changed its fields. */
  readonly time?: string;
  readonly fieldsType?: string;
  readonly fieldsV1?: FieldSet;
}

export interface OwnerReference {
  apiVersion: string;
  kind: string;
  name: string;
  uid: string;
  controller?: boolean;
  blockOwnerDeletion?: boolean;
}

/**
 * Any Kubernetes object in its JSON wire format. Objects read from a cache must not be changed in
 * place.
 */
export interface KubeObject {
  apiVersion: string;
  kind: string;
  metadata: ObjectMeta;
}

/** Identifies an object; `namespace` is absent for cluster-scoped kinds. */
export interface ObjectKey {
  namespace?: string;
  name: string;
}

/**
 * Client-node's types adapted to the wire format: `Date` is an RFC 3339 string, and fields such as
 * `_from` have their real names.
 */
export type Wire<T> = T extends Date
  ? string
  : T extends (infer U)[]
    ? Wire<U>[]
    : T extends readonly unknown[]
      ? { [K in keyof T]: Wire<T[K]> }
      : T extends object
        ? { [K in keyof T as WireName<K, T>]: Wire<T[K]> }
        : T;

/** Client-node renames reserved words, and the keywords of a CRD's schema. */
type WireName<K, T> =
  K extends `_${infer Word extends "continue" | "default" | "enum" | "from" | "int"}`
    ? Word
    : K extends `x_kubernetes_${string}`
      ? Dashed<K>
      : K extends "ref" | "schema"
        ? "x_kubernetes_list_type" extends keyof T
          ? `$${K}`
          : K
        : K;

type Dashed<Name> = Name extends `${infer First}_${infer Rest}` ? `${First}-${Dashed<Rest>}` : Name;

/** A kind of the Kubernetes API with the TypeScript type of its objects. */
export interface Kind<T extends KubeObject = KubeObject> {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  readonly namespaced: boolean;
  /**
   * Reads keep the `managedFields` of its objects, for `applyWhenDifferent`; for other kinds they
   * are dropped to save memory.
   */
  readonly keepsManagers?: true;
  /** With `keepsManagers`: reads also keep the entries about the subresource `status`. */
  readonly keepsStatusManagers?: true;
  /** Never set; only carries the type. */
  readonly objectType?: T;
}

/**
 * Defines a kind: `defineKind<Pod>({apiVersion: "v1", kind: "Pod", plural: "pods", namespaced:
 * true})`.
 *
 * @example
 * interface Widget extends KubeObject {
 *   spec: { size: number };
 * }
 * const Widget = defineKind<Widget>({ apiVersion: "example.org/v1", kind: "Widget", plural: "widgets", namespaced: true });
 */
export function defineKind<T extends KubeObject>(kind: Omit<Kind<T>, "objectType">): Kind<T> {
  return kind;
}

/**
 * Whether two kinds are the same resource of the API.
 *
 * @example isSameKind(Pod, { ...Pod, keepsManagers: true }) // true
 */
export function isSameKind(one: Kind, other: Kind): boolean {
  return one.plural === other.plural && one.apiVersion === other.apiVersion;
}

/**
 * The group of an API version; empty for the core group.
 *
 * @example groupOf("apps/v1") // "apps"
 */
export function groupOf(apiVersion: string): string {
  const slash = apiVersion.indexOf("/");
  return slash === -1 ? "" : apiVersion.slice(0, slash);
}

/** An object that the API server has returned, so its name and UID are certain. */
export type Stored<T extends KubeObject> = T & {
  metadata: { name: string; uid: string; resourceVersion: string; creationTimestamp: string };
};
