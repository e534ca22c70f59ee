import type { ApplyOptions, Kube, ListSelection, MergePatch, WriteOptions } from "./kube.ts";
import type { Kind, KubeObject, ObjectKey } from "./object.ts";

/** An object that the API server has returned, so its name and UID are certain. */
export type Stored<T extends KubeObject> = T & {
  metadata: { name: string; uid: string; resourceVersion: string; creationTimestamp: string };
};

/** A `Kube` whose types say that its results are `Stored`. */
export interface StoredKube extends Kube {
  get<T extends KubeObject>(kind: Kind<T>, key: ObjectKey): Promise<Stored<T> | undefined>;
  list<T extends KubeObject>(kind: Kind<T>, selection?: ListSelection): Promise<Stored<T>[]>;
  create<T extends KubeObject>(kind: Kind<T>, object: T): Promise<Stored<T>>;
  update<T extends KubeObject>(kind: Kind<T>, object: T): Promise<Stored<T>>;
  apply<T extends KubeObject>(kind: Kind<T>, object: T, options: ApplyOptions): Promise<Stored<T>>;
  mergePatch<T extends KubeObject>(kind: Kind<T>, key: ObjectKey, patch: MergePatch, options?: WriteOptions): Promise<Stored<T>>;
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
