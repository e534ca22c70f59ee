import { tellsDeletes } from "../client/delete-outcome.ts";
import type { Clock } from "../clock.ts";
import type { Kube, ListSelection, PatchOptions } from "../kube.ts";
import type { Logger } from "../logger.ts";
import type { Kind, KubeObject, ObjectKey, Stored } from "../object.ts";
import { type CachedKind, type HeldKind, holdKind, type KindHealth } from "./held-kind.ts";
import type { ObjectStore, StoreChange } from "./store.ts";

export interface CachedKubeOptions {
  kube: Kube;
  clock: Clock;
  log: Logger;
  kinds: readonly CachedKind[];
  /**
   * Called once for every change of a cached kind, including this process's own writes. Must be
   * fast; exceptions are logged.
   */
  onChange: (kind: Kind, change: StoreChange) => void;
  /** Uniform in [0, 1); `Math.random` if absent. */
  random?: () => number;
  /** For tests: changing an object from the cache throws. */
  freeze?: boolean;
}

export interface CacheHealth {
  /** All cached kinds have synced. */
  synced: boolean;
  /** A sentence for each kind that is currently not being watched. */
  details: string[];
  kinds: KindHealth[];
}

export interface CachedKube extends Kube {
  /** Starts watching, until the signal aborts. Later calls have no effect. */
  start(signal: AbortSignal): void;
  /** Resolves when all cached kinds have synced; rejects if the signal of `start` aborts first. */
  synced(): Promise<void>;
  /**
   * Resolves when the first list of every cached kind has succeeded or failed, or the signal of
   * `start` aborts.
   */
  looked(): Promise<void>;
  /**
   * Lists every cached kind again, and reports what differs. After a restore of etcd, the server
   * may accept a watch from a version that it has not reached, and send nothing. Resolves when each
   * list has succeeded or failed; until one succeeds, reads of its kind go to the server. A
   * cache of your own may lack it, and then stays as it is.
   */
  listAgain(): Promise<void>;
  health(): CacheHealth;
}

/**
 * A `Kube` that answers `get` and `list` for its cached kinds from memory, and forwards everything
 * else.
 *
 * Guarantees: reads reflect all earlier writes through the same cache. Reads of a kind that has not
 * synced, or that the client may no longer read, go to the server.
 * Caveats: writes of other clients appear with a short delay; before a destructive operation, read
 * from the inner `Kube`. Objects are shared and must not be changed.
 *
 * @example
 * const cache = createCachedKube({ kube, clock, log, kinds: [{ kind: Pod, labelKeys: ["app"] }], onChange: controller.onChange });
 * cache.start(signal);
 * await cache.synced();
 * const pods = await cache.list(Pod, { namespace: "default", labels: { app: "web" } });
 */
export function createCachedKube(options: CachedKubeOptions): CachedKube {
  const { kube } = options;
  const { held, sync, look } = holdKinds(options);

  const holders = (kind: Kind, namespace: string | undefined): HeldKind[] =>
    held.filter((each) => each.holds(kind, namespace));
  const readable = <T extends KubeObject>(
    kind: Kind<T>,
    namespace: string | undefined,
    selection?: ListSelection,
  ) =>
    holders(kind, namespace).flatMap((each) => each.reader(selection) ?? [])[0] as
      | ObjectStore<Stored<T>>
      | undefined;
  const wrote = <T extends KubeObject>(kind: Kind, object: T, { dryRun }: PatchOptions = {}): T => {
    if (dryRun !== true)
      for (const each of holders(kind, object.metadata.namespace)) each.wrote(object);
    return object;
  };

  let started = false;
  return {
    get: async (kind, key) => {
      const store = readable(kind, key.namespace);
      return store === undefined ? kube.get(kind, key) : store.get(key);
    },
    list: async (kind, selection = {}) => {
      const store = readable(kind, selection.namespace, selection);
      return store === undefined ? kube.list(kind, selection) : store.list(selection);
    },
    create: async (kind, object) => wrote(kind, await kube.create(kind, object)),
    update: async (kind, object) => wrote(kind, await kube.update(kind, object)),
    apply: async (kind, object, how) => wrote(kind, await kube.apply(kind, object, how), how),
    mergePatch: async (kind, key, patch, how) =>
      wrote(kind, await kube.mergePatch(kind, key, patch, how), how),
    delete: async (kind, key: ObjectKey, deleteOptions) => {
      if (!tellsDeletes(kube)) return kube.delete(kind, key, deleteOptions);
      const outcome = await kube.deleteAndTell(kind, key, deleteOptions);
      if (outcome.type === "terminating") wrote(kind, outcome.object);
      const uid = outcome.type === "gone" ? (outcome.uid ?? deleteOptions?.uid) : undefined;
      if (uid !== undefined)
        for (const each of holders(kind, key.namespace)) each.removed(key, uid);
      return outcome.type !== "absent";
    },
    watch: (kind, watchOptions) => kube.watch(kind, watchOptions),
    listForWatch: (kind, listOptions) => kube.listForWatch(kind, listOptions),
    start: (signal) => {
      if (started) return;
      started = true;
      const stop = (): void => {
        sync.reject(signal.reason);
        look.resolve();
      };
      if (signal.aborted) stop();
      else signal.addEventListener("abort", stop, { once: true });
      for (const each of held) each.run(signal);
    },
    synced: () => sync.promise,
    looked: () => look.promise,
    listAgain: async () => {
      await Promise.all(held.map((each) => each.listAgain()));
    },
    health: () => {
      const kinds = held.flatMap((each) => each.health() ?? []);
      return {
        synced: held.every((each) => each.isSynced()),
        details: kinds.flatMap(({ trouble }) => (trouble === undefined ? [] : [trouble.detail])),
        kinds,
      };
    },
  };
}

/**
 * Prepares the cached kinds without starting them. Also returns a promise for the successful first
 * lists of all kinds, and one for the end of all first lists.
 */
function holdKinds(options: CachedKubeOptions): {
  readonly held: readonly HeldKind[];
  readonly sync: PromiseWithResolvers<void>;
  readonly look: PromiseWithResolvers<void>;
} {
  const { kube, clock, log, random = Math.random, freeze = false } = options;
  const sync = Promise.withResolvers<void>();
  const look = Promise.withResolvers<void>();
  // an unhandled rejection must not end the process
  sync.promise.catch(() => {});

  const onChange = (kind: Kind, change: StoreChange): void => {
    try {
      options.onChange(kind, change);
    } catch (error) {
      log.error("Change handler failed", {
        kind: kind.kind,
        name: change.object.metadata.name,
        error,
      });
    }
  };
  const onProgress = (): void => {
    if (held.every((each) => each.hasLooked())) look.resolve();
    if (held.every((each) => each.isSynced())) sync.resolve();
  };
  const held = options.kinds.map((spec) =>
    holdKind(spec, { kube, clock, log, random, freeze, onChange, onProgress }),
  );
  onProgress();
  return { held, sync, look };
}
