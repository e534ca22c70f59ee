import type { Clock } from "../clock.ts";
import type { Kube } from "../kube.ts";
import { type Logger, silentLogger } from "../logger.ts";
import type { Kind, ObjectKey } from "../object.ts";
import { createReflector } from "./reflector.ts";

/** What `followObject` needs. */
export interface FollowOptions {
  readonly kube: Pick<Kube, "listForWatch" | "watch">;
  readonly kind: Kind;
  /** The object need not exist. */
  readonly key: ObjectKey;
  readonly clock: Clock;
  /** Gets a warning whenever the watch fails, for example for a missing permission. */
  readonly log?: Logger;
  /**
   * Milliseconds between two looks, while the object cannot be watched or a look must be repeated.
   */
  readonly againMs: number;
  /**
   * Reads what depends on the object; `isThere` is undefined while the object cannot be watched.
   * Resolves to `again` if it has no answer yet, and to `enough` if no later change matters.
   */
  readonly look: (isThere: boolean | undefined) => Promise<"done" | "again" | "enough">;
}

/**
 * Calls `look` once the watch of one object has begun, and after each change of it, one call at a
 * time. Without the right to watch it, it looks periodically. Resolves when the signal aborts or a
 * look is enough.
 *
 * @example
 * const key = { namespace: "default", name: "settings" };
 * const look = async (isThere: boolean | undefined) => (isThere === true ? "enough" : "done");
 * await followObject({ kube, kind: ConfigMap, key, clock: systemClock, againMs: 10_000, look }, signal);
 */
export async function followObject(
  { kube, kind, key, clock, log = silentLogger, againMs, look }: FollowOptions,
  signal: AbortSignal,
): Promise<void> {
  let isDue = false;
  let isThere = false;
  let pause = new AbortController();
  const wake = (): void => {
    isDue = true;
    pause.abort();
  };
  const note = (exists: boolean): void => {
    isThere = exists;
    wake();
  };
  const reflector = createReflector({
    kube,
    kind,
    namespace: key.namespace,
    fields: { "metadata.name": key.name },
    sink: {
      replace: (items) => note(items.length > 0),
      event: ({ type }) => (type === "bookmark" ? undefined : note(type !== "deleted")),
    },
    // a single watch needs no jitter
    clock,
    random: () => 0.5,
    log,
  });
  const over = new AbortController();
  signal.addEventListener("abort", wake, { once: true });
  if (!signal.aborted) void reflector.run(over.signal);
  try {
    while (!signal.aborted) {
      pause = new AbortController();
      const isWatched = reflector.trouble() === undefined;
      if (isDue || !isWatched) {
        isDue = false;
        const result = await look(isWatched ? isThere : undefined);
        if (result === "enough") return;
        isDue ||= result === "again";
      }
      await clock.sleep(againMs, pause.signal).catch(() => {});
    }
  } finally {
    signal.removeEventListener("abort", wake);
    over.abort();
  }
}
