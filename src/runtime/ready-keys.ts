import { type Clock, monotonicMs } from "../kube/clock.ts";
import type { WorkQueueObserver } from "./work-queue.ts";

/** Keys that workers may take, in the order in which they became ready. No two workers have the same key. */
export interface ReadyKeys {
  has(key: string): boolean;
  /** Makes a key ready; a key that is already ready keeps its place. */
  add(key: string): void;
  /** Resolves to the next key as soon as one is ready; undefined after `close`. */
  take(): Promise<string | undefined>;
  /** The worker has finished with its key. */
  done(key: string): void;
  /** Drops all keys and returns no more. Keys that are added later are ignored. */
  close(): void;
  /** The number of ready keys, and for each key in progress the milliseconds since a worker took it. */
  state(): { ready: number; runningMs: number[] };
}

/**
 * Creates an empty collection. Reports `added`, `taken` and `finished` to `observer`.
 *
 * @example
 * const keys = createReadyKeys(systemClock);
 * keys.add("default/web");
 * const key = await keys.take(); // "default/web"
 * if (key !== undefined) keys.done(key);
 */
export function createReadyKeys(clock: Clock, observer?: Omit<WorkQueueObserver, "retried">): ReadyKeys {
  /** Ready keys in order, with the time at which they became ready. */
  const ready = new Map<string, number>();
  /** Keys in progress, with the time at which a worker took them. */
  const running = new Map<string, number>();
  const idleWorkers: ((key: string | undefined) => void)[] = [];
  let closed = false;
  let handingOut = false;

  const nextReady = (): string | undefined => {
    for (const key of ready.keys()) if (!running.has(key)) return key;
    return undefined;
  };
  const handOut = (): void => {
    while (idleWorkers.length > 0) {
      const key = nextReady();
      if (key === undefined) return;
      const now = monotonicMs(clock);
      observer?.taken(now - (ready.get(key) ?? now));
      ready.delete(key);
      running.set(key, now);
      idleWorkers.shift()?.(key);
    }
  };
  /** Not immediately, so that a burst of triggers, such as a first list, causes one pass and not two */
  const handOutSoon = (): void => {
    if (handingOut) return;
    handingOut = true;
    queueMicrotask(() => {
      handingOut = false;
      handOut();
    });
  };

  return {
    has: (key) => ready.has(key),
    add: (key) => {
      if (closed || ready.has(key)) return;
      ready.set(key, monotonicMs(clock));
      observer?.added();
      handOutSoon();
    },
    take: () =>
      new Promise((resolve) => {
        if (closed) return resolve(undefined);
        idleWorkers.push(resolve);
        handOut();
      }),
    done: (key) => {
      const since = running.get(key);
      if (since === undefined) return;
      running.delete(key);
      observer?.finished(monotonicMs(clock) - since);
      handOut();
    },
    close: () => {
      closed = true;
      ready.clear();
      for (const resolve of idleWorkers.splice(0)) resolve(undefined);
    },
    state: () => ({ ready: ready.size, runningMs: [...running.values()].map((since) => monotonicMs(clock) - since) }),
  };
}
