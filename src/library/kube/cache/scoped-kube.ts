import { isSameKind, type Kind } from "../object.ts";
import { type CachedKube, type CachedKubeOptions, createCachedKube } from "./cached-kube.ts";
import type { CachedKind, KindHealth } from "./held-kind.ts";
import type { StoreChange } from "./store.ts";

export interface ScopedKubeOptions extends CachedKubeOptions {
  /** One of `kinds`. Every namespace with an object of this kind is a home. */
  home: Kind;
  /** The additional kinds to cache in each home; the cache sets `namespace`. */
  inHomes: (namespace: string) => readonly CachedKind[];
  /**
   * Called when a home has synced after its first list had failed: changes in between are not
   * reported. Must be fast. Not called if the first list succeeds.
   */
  onRecovered: (namespace: string) => void;
}

/** The cached collections of one home. */
interface Home {
  /** Names of the `home` objects in the namespace. */
  readonly names: Set<string>;
  readonly cache: CachedKube;
  readonly over: AbortController;
}

/**
 * A `CachedKube` that caches some kinds only in namespaces with an object of the kind `home`. It
 * starts watching a namespace with the first such object, and drops it with the last.
 *
 * Guarantees: the same as `CachedKube`. A read in a home waits for the first list of that home, so
 * that an unread object never looks like a missing one. If the list failed, reads go to the server,
 * and the caller gets its error. An unreadable home delays neither other homes nor `synced`.
 * Caveats: dropping a home reports no deletions of its objects.
 *
 * @example
 * const cache = createScopedKube({
 *   kube,
 *   clock,
 *   log,
 *   onChange: controller.onChange,
 *   kinds: [{ kind: Widget }],
 *   home: Widget,
 *   inHomes: () => [{ kind: Pod, labels: { app: "widgets" } }, { kind: Secret }],
 *   onRecovered: (namespace) => controller.enqueue({ namespace, name: "web" }),
 * });
 */
export function createScopedKube(options: ScopedKubeOptions): CachedKube {
  const { kube, home, onChange } = options;
  const homes = createHomes(options);
  const wide = createCachedKube({
    ...options,
    onChange: (kind, change) => {
      // first, so that a reconciler triggered by this change waits for the home
      if (isSameKind(kind, home)) homes.note(change);
      onChange(kind, change);
    },
  });
  const holder = (kind: Kind, namespace: string | undefined): CachedKube =>
    homes.holder(kind, namespace) ?? wide;
  /** The same, after the first list of the home has ended. */
  const reader = async (kind: Kind, namespace: string | undefined): Promise<CachedKube> => {
    await homes.holder(kind, namespace)?.looked();
    return holder(kind, namespace);
  };
  return {
    get: async (kind, key) => (await reader(kind, key.namespace)).get(kind, key),
    list: async (kind, selection) =>
      (await reader(kind, selection?.namespace)).list(kind, selection),
    create: (kind, object) => holder(kind, object.metadata.namespace).create(kind, object),
    update: (kind, object) => holder(kind, object.metadata.namespace).update(kind, object),
    apply: (kind, object, how) => holder(kind, object.metadata.namespace).apply(kind, object, how),
    mergePatch: (kind, key, patch, how) =>
      holder(kind, key.namespace).mergePatch(kind, key, patch, how),
    delete: (kind, key, how) => holder(kind, key.namespace).delete(kind, key, how),
    watch: (kind, how) => kube.watch(kind, how),
    listForWatch: (kind, how) => kube.listForWatch(kind, how),
    start: (signal) => {
      wide.start(signal);
      if (signal.aborted) homes.end();
      else signal.addEventListener("abort", homes.end, { once: true });
    },
    synced: async () => {
      await wide.synced();
      await homes.looked();
    },
    looked: async () => {
      await wide.looked();
      await homes.looked();
    },
    listAgain: async () => {
      await Promise.all([wide.listAgain(), homes.listAgain()]);
    },
    health: () => {
      const health = wide.health();
      return { ...health, kinds: [...health.kinds, ...homes.health()] };
    },
  };
}

/** The current homes. */
interface Homes {
  /** Called for each change of a `home` object. */
  note(change: StoreChange): void;
  /**
   * The cached collection of a kind in a namespace; undefined if the namespace is not a home or the
   * kind is not cached there.
   */
  holder(kind: Kind, namespace: string | undefined): CachedKube | undefined;
  /** Resolves when the first lists of all homes have ended. */
  looked(): Promise<unknown>;
  listAgain(): Promise<unknown>;
  health(): KindHealth[];
  /** Stops all homes. */
  readonly end: () => void;
}

function createHomes({ inHomes, onRecovered, ...options }: ScopedKubeOptions): Homes {
  const homes = new Map<string, Home>();
  const held = inHomes("").map(({ kind }) => kind);

  const follow = (namespace: string): Home => {
    const kinds = inHomes(namespace).map((each) => ({ ...each, namespace }));
    const made: Home = {
      names: new Set(),
      cache: createCachedKube({ ...options, kinds }),
      over: new AbortController(),
    };
    homes.set(namespace, made);
    made.cache.start(made.over.signal);
    void tellRecovery(made, () => onRecovered(namespace));
    return made;
  };
  const forget = (namespace: string, { over }: Home): void => {
    homes.delete(namespace);
    over.abort(new Error(`the namespace ${namespace} is no longer being watched`));
  };
  return {
    note: ({ type, object }) => {
      const { namespace = "", name = "" } = object.metadata;
      const known = homes.get(namespace);
      if (type !== "deleted") return void (known ?? follow(namespace)).names.add(name);
      known?.names.delete(name);
      if (known?.names.size === 0) forget(namespace, known);
    },
    holder: (kind, namespace) =>
      held.some((each) => isSameKind(each, kind)) ? homes.get(namespace ?? "")?.cache : undefined,
    looked: () => Promise.all([...homes.values()].map(({ cache }) => cache.looked())),
    listAgain: () => Promise.all([...homes.values()].map(({ cache }) => cache.listAgain())),
    health: () => [...homes.values()].flatMap(({ cache }) => cache.health().kinds),
    end: () => {
      for (const [namespace, each] of homes) forget(namespace, each);
    },
  };
}

/** Calls `tell` when a home has synced after its first list had failed. */
async function tellRecovery({ cache }: Home, tell: () => void): Promise<void> {
  await cache.looked();
  if (cache.health().synced) return;
  await cache.synced().then(tell, () => {
    // the home was dropped before
  });
}
