import type {
  ApplyOptions,
  DeleteOptions,
  Kube,
  KubeReader,
  ListSelection,
  MergePatch,
  PatchOptions,
} from "./kube.ts";
import type { Kind, KubeObject, ObjectKey, ObjectMeta } from "./object.ts";

/** An object that the API server has returned, so its name and UID are certain. */
export type Stored<T extends KubeObject> = T & {
  metadata: { name: string; uid: string; resourceVersion: string; creationTimestamp: string };
};

/** An object that has a name, whether or not it is stored. */
export type Named<T extends KubeObject> = T & { metadata: { name: string } };

/**
 * The base of a namespaced kind whose objects are only read: its type can promise the namespace,
 * which `Stored` cannot.
 */
export interface NamespacedObject extends KubeObject {
  metadata: ObjectMeta & { name: string; namespace: string };
}

/** A `KubeReader` whose types say that its results are `Stored`. */
export interface StoredReader extends KubeReader {
  get<T extends KubeObject>(kind: Kind<T>, key: ObjectKey): Promise<Stored<T> | undefined>;
  list<T extends KubeObject>(kind: Kind<T>, selection?: ListSelection): Promise<Stored<T>[]>;
}

/** A `Kube` whose types say that its results are `Stored`. */
export interface StoredKube extends StoredReader, Omit<Kube, keyof KubeReader> {
  create<T extends KubeObject>(kind: Kind<T>, object: T): Promise<Stored<T>>;
  update<T extends KubeObject>(kind: Kind<T>, object: T): Promise<Stored<T>>;
  apply<T extends KubeObject>(kind: Kind<T>, object: T, options: ApplyOptions): Promise<Stored<T>>;
  mergePatch<T extends KubeObject>(
    kind: Kind<T>,
    key: ObjectKey,
    patch: MergePatch,
    options?: PatchOptions,
  ): Promise<Stored<T>>;
}

/**
 * The same client with more precise types. This holds for the API server, the caches and the fake.
 *
 * @example const names: string[] = (await asStored(kube).list(Pod)).map((pod) => pod.metadata.name);
 */
export function asStored<K extends Kube>(kube: K): StoredKube & K {
  return kube as StoredKube & K;
}

/**
 * The key of an object; without a namespace for one of a cluster-scoped kind.
 *
 * @example await kube.delete(Pod, keyOf(pod));
 */
export function keyOf({ metadata: { namespace, name = "" } }: KubeObject): ObjectKey {
  return namespace === undefined || namespace === "" ? { name } : { namespace, name };
}

/**
 * The namespace of a stored object.
 *
 * @throws Error for an object of a cluster-scoped kind, because a list in the namespace "" would
 *   cover all namespaces
 * @example const siblings = await kube.list(Pod, { namespace: namespaceOf(pod) });
 */
export function namespaceOf({ kind, metadata: { namespace, name } }: KubeObject): string {
  if (namespace === undefined) throw new Error(`${kind} ${name} has no namespace`);
  return namespace;
}

/**
 * Deletes the object that was read; `conflict` if another one has taken its name since.
 *
 * @example await deleteStored(kube, ConfigMap, object, { propagationPolicy: "Background" });
 */
export function deleteStored(
  kube: Pick<Kube, "delete">,
  kind: Kind,
  object: Stored<KubeObject>,
  options?: DeleteOptions,
): Promise<boolean> {
  return kube.delete(kind, keyOf(object), { ...options, uid: object.metadata.uid });
}
