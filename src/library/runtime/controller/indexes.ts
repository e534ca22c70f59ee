import type { StoreChange } from "../../kube/cache/store.ts";
import type { KubeObject, Stored } from "../../kube/object.ts";

/** The values under which an index lists an object: none, one or several. */
export type IndexValues = string | undefined | readonly (string | undefined)[];

/** Finds the cached objects of a kind by a value, without a search. */
export interface Index<T extends KubeObject> {
  /** The objects with this value, in no particular order; in all namespaces unless one is given. */
  find(value: string, namespace?: string): Stored<T>[];
  /** The number of objects with this value, in all namespaces. */
  count(value: string): number;
}

/** An index, and the side from which it is filled. */
export interface FilledIndex<T extends KubeObject> extends Index<T> {
  note(change: StoreChange): void;
  clear(): void;
}

/**
 * Creates an empty index.
 *
 * @example const byNode = createIndex<Pod>((pod) => pod.spec?.nodeName);
 */
export function createIndex<T extends KubeObject>(
  valuesOf: (object: Stored<T>) => IndexValues,
): FilledIndex<T> {
  const byValue = new Map<string, Map<string, Stored<T>>>();
  const values = (object: Stored<T>) =>
    [valuesOf(object)].flat().filter((value) => value !== undefined);
  return {
    find: (value, namespace) =>
      [...(byValue.get(value)?.values() ?? [])].filter(
        ({ metadata }) => namespace === undefined || metadata.namespace === namespace,
      ),
    count: (value) => byValue.get(value)?.size ?? 0,
    note: (given) => {
      const change = given as StoreChange<Stored<T>>;
      const { object } = change;
      for (const value of change.type === "added"
        ? []
        : values(change.type === "modified" ? change.old : object)) {
        const objects = byValue.get(value);
        objects?.delete(object.metadata.uid);
        if (objects?.size === 0) byValue.delete(value);
      }
      for (const value of change.type === "deleted" ? [] : values(object))
        byValue.getOrInsert(value, new Map()).set(object.metadata.uid, object);
    },
    clear: () => byValue.clear(),
  };
}
