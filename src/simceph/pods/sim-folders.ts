/**
 * The data that Ceph's Pods have written to directories of their nodes, as path to fsid. It
 * outlives the Pods.
 */
export interface SimFolders {
  /**
   * The directories of a node, ordered by path. A mon's directory (`…/mon-a`) contains the fsid of
   * its cluster, all others an empty string.
   */
  on(node: string): ReadonlyMap<string, string>;
  write(node: string, path: string, known: string): void;
  remove(node: string, path: string): void;
  /** The content of all directories, as initial state for another instance. */
  save(): SimFoldersState;
}

/** Directories by node and path. */
export type SimFoldersState = ReadonlyMap<string, ReadonlyMap<string, string>>;

/** Creates nodes without directories, or with those of `from`. */
export function createSimFolders(from?: SimFoldersState): SimFolders {
  const known = new Map([...(from ?? [])].map(([node, folders]) => [node, new Map(folders)]));
  const of = (node: string): Map<string, string> => known.getOrInsert(node, new Map());
  return {
    on: (node) => new Map([...of(node)].sort(([a], [b]) => (a < b ? -1 : 1))),
    write: (node, path, by) => void of(node).set(path, by),
    remove: (node, path) => void of(node).delete(path),
    save: () => structuredClone(known),
  };
}
