/** Runs `work` after all earlier work with the same key has ended, for a read and a write that Ceph cannot make one step. */
export type InTurn = <T>(key: string, work: () => Promise<T>) => Promise<T>;

/** The turns of one operator. They keep nothing of a key without work. */
export function createTurns(): InTurn {
  const last = new Map<string, Promise<unknown>>();
  return async (key, work) => {
    const own = (last.get(key) ?? Promise.resolve()).then(work, work);
    last.set(key, own);
    try {
      return await own;
    } finally {
      if (last.get(key) === own) last.delete(key);
    }
  };
}
