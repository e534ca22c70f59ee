import type { ObjectMeta } from "../../kube/object.ts";

/**
 * Indexes objects by owner, and marks owners that the garbage collection has to check. Each object
 * is identified by an entry, which is any string.
 */
export interface OwnerIndex {
  /** An object with this UID exists. */
  born(uid: string): void;
  isAlive(uid: string): boolean;
  /** The entry's owners changed from those of `before` to those of `now`. */
  link(entry: string, now: ObjectMeta, before: ObjectMeta | undefined): void;
  /**
   * The object was deleted. Its dependents may have to be deleted, and an owner that waits for it
   * may continue.
   */
  died(entry: string, last: ObjectMeta): void;
  /** The owner's dependents have to be checked. */
  mark(uid: string): void;
  /** Removes and returns one of the marked owners; undefined if no owner is marked. */
  takeMarked(): string | undefined;
  /** The entries with this owner. */
  dependentsOf(uid: string): readonly string[];
  /** No entry has this owner any more. */
  forget(uid: string): void;
}

/** Creates an empty index. */
export function createOwnerIndex(): OwnerIndex {
  /** Dependents by the owner's UID. */
  const dependents = new Map<string, Set<string>>();
  const alive = new Set<string>();
  /** UIDs of owners whose dependents may have to be deleted. */
  const marked = new Set<string>();
  return {
    born: (uid) => void alive.add(uid),
    isAlive: (uid) => alive.has(uid),
    link: (entry, now, before) => {
      const owners = now.ownerReferences ?? [];
      for (const { uid: owner } of before?.ownerReferences ?? [])
        if (!owners.some((o) => o.uid === owner)) dependents.get(owner)?.delete(entry);
      for (const { uid: owner } of owners) {
        dependents.getOrInsert(owner, new Set()).add(entry);
        // the owner does not exist or is being deleted: the garbage collection has to check it
        if (!alive.has(owner)) marked.add(owner);
      }
    },
    died: (entry, { uid = "", ownerReferences = [] }) => {
      alive.delete(uid);
      if (dependents.has(uid)) marked.add(uid);
      for (const { uid: owner, blockOwnerDeletion } of ownerReferences) {
        dependents.get(owner)?.delete(entry);
        // an owner that waits for its dependents may be deleted now
        if (blockOwnerDeletion !== undefined) marked.add(owner);
      }
    },
    mark: (uid) => void marked.add(uid),
    takeMarked: () => {
      for (const uid of marked) {
        marked.delete(uid);
        return uid;
      }
      return undefined;
    },
    dependentsOf: (uid) => [...(dependents.get(uid) ?? [])],
    forget: (uid) => void dependents.delete(uid),
  };
}
