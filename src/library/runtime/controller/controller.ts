import type { StoreChange } from "../../kube/cache/store.ts";
import type { Backoff } from "../../kube/client/backoff.ts";
import { requestedDelayMs } from "../../kube/client/retry.ts";
import { type Clock, monotonicMs } from "../../kube/clock.ts";
import { isKubeError } from "../../kube/kube-error.ts";
import type { Logger } from "../../kube/logger.ts";
import type { Kind } from "../../kube/object.ts";
import { createFailureLog } from "../logging/failure-log.ts";
import type { ControllerMetrics } from "../metrics/controller-metrics.ts";
import type { RuntimeMetrics } from "../metrics/metrics.ts";
import { createPace } from "./pace.ts";
import type { Reconciler, Request } from "./reconciler.ts";
import { TerminalError } from "./terminal-error.ts";
import { createTimeLimits } from "./time-limits.ts";
import type { Trigger } from "./triggers.ts";
import { createWorkQueue, type WorkQueue } from "./work-queue.ts";

/** The log line about a late pass. A crash test that fails looks for it, to give a hint. */
export const outOfTimeLine = "Pass exceeded its time limit; aborting its signal";

/** Options of `createController`. */
export interface ControllerOptions {
  /** The name in metrics and logs. */
  name: string;
  reconciler: Reconciler;
  /** Which changes trigger which requests. */
  triggers: readonly Trigger[];
  /**
   * Called after each pass that succeeds or throws a `TerminalError`: after how many milliseconds
   * to reconcile again for changes that no watch reports; undefined for never. Any earlier trigger
   * replaces this timer.
   */
  intervalFor?: (request: Request) => number | undefined | Promise<number | undefined>;
  /**
   * Milliseconds that a trigger waits for further triggers of the same object, so that a burst of
   * changes causes one pass. Kubernetes' controllers react to a write within milliseconds, and a
   * pass may be expensive. Counts from the first trigger, so no trigger waits longer. 0 if absent.
   */
  gatherMs?: number;
  /**
   * Maximum number of objects reconciled concurrently. 100 if absent: passes mostly wait for
   * answers, and slow ones must not hold up the others.
   */
  maxConcurrentReconciles?: number;
  /**
   * Maximum number of them in one namespace, so that thousands of objects there do not make other
   * namespaces wait. No limit if absent.
   */
  maxConcurrentPerNamespace?: number;
  /**
   * Milliseconds after which the signal of a pass aborts. If absent, twice the time that the
   * object's last pass took, at least 60 s and at most 8 minutes.
   */
  reconcileTimeoutMs?: number;
  backoff?: Backoff;
  /** Rate limit for the retries of all objects together. */
  rate?: { perSecond: number; burst: number };
  clock: Clock;
  /** Uniform in [0, 1). */
  random: () => number;
  log: Logger;
  metrics: RuntimeMetrics;
}

/**
 * Runs one reconciler.
 *
 * Guarantees: an object never has two concurrent passes. A trigger during a pass causes another
 * pass afterwards. No error of a reconciler escapes. A failed pass is retried with increasing
 * delays, and not before the API server's `Retry-After`; after a `TerminalError` there is no retry.
 * Caveats: a pass that ignores its signal continues, and its object waits for it, because a second
 * concurrent pass would be worse; `health` reports it.
 */
export interface Controller {
  readonly name: string;
  /** Queues an object for reconciliation. Objects queued before `run` wait for it. */
  enqueue(request: Request): void;
  /** Queues the objects that are affected by a change. */
  onChange(kind: Kind, change: StoreChange): void;
  /**
   * Reconciles until `stop` aborts, and resolves when all passes have ended. `abort` also aborts
   * the signals of passes. Must be called only once.
   */
  run(signals: { stop: AbortSignal; abort: AbortSignal }): Promise<void>;
  /** A sentence if a pass is stuck; undefined if healthy. */
  health(): string | undefined;
}

/** How a pass ended. */
type PassOutcome =
  | { type: "done"; againAfterMs: number | undefined; asked: boolean }
  | { type: "failed"; error: unknown }
  | { type: "terminal"; error: TerminalError }
  | { type: "stopped" };

/**
 * Maximum delay after a conflict. A conflict means that the cache is behind for a moment, and no
 * trigger follows once it has caught up.
 */
const longestAfterConflictMs = 2_000;

/**
 * Creates a controller, which is idle until `run`.
 *
 * @example
 * const controller = createController({
 *   name: "widgets",
 *   reconciler: { reconcile: async ({ namespace, name }) => ({ requeueAfterMs: 60_000 }) },
 *   triggers: [triggerSelf(Widget), triggerOwner(ConfigMap, Widget)],
 *   clock: systemClock,
 *   random: Math.random,
 *   log,
 *   metrics: createRuntimeMetrics(new Registry()),
 * });
 * await controller.run({ stop, abort });
 */
export function createController(options: ControllerOptions): Controller {
  const { name, reconciler, triggers, intervalFor, clock, random, backoff, rate } = options;
  const { gatherMs = 0, maxConcurrentReconciles = 100 } = options;
  const log = options.log.child({ controller: name });
  const metrics = options.metrics.controller(name, maxConcurrentReconciles);
  const queue = createWorkQueue({
    clock,
    random,
    ...(backoff === undefined ? {} : { backoff }),
    ...(rate === undefined ? {} : { rate }),
    perGroup: {
      groupOf: (key) => requestOf(key).namespace,
      most: options.maxConcurrentPerNamespace ?? maxConcurrentReconciles,
    },
    observer: options.metrics.queue(name, () => queue.state()),
  });

  const pace = createPace(clock);
  const timeLimits = createTimeLimits(clock, options.reconcileTimeoutMs);
  const failureLog = createFailureLog(log, clock);

  const enqueue = (request: Request): void => {
    pace.triggered(keyOf(request));
    queue.addAfter(keyOf(request), gatherMs);
  };

  const reconcileOnce = async (request: Request, signal: AbortSignal): Promise<PassOutcome> => {
    const result = await reconciler.reconcile(request, signal);
    return {
      type: "done",
      againAfterMs: pace.after(keyOf(request), result, await intervalFor?.(request)),
      asked: (result.requeueAfterMs ?? 0) > 0,
    };
  };

  /** The cause of a terminal error may be in another system, which only the interval looks at. */
  const keepInterval = async (request: Request): Promise<void> => {
    try {
      const interval = (await intervalFor?.(request)) ?? 0;
      if (interval > 0) queue.addAfter(keyOf(request), interval);
    } catch (error) {
      // an invalid spec may have no interval either
      log.warn("Failed to find the interval", { ...request, error });
    }
  };

  const work = async (abort: AbortSignal): Promise<void> => {
    for (let key = await queue.take(); key !== undefined; key = await queue.take()) {
      const request = requestOf(key);
      const startedAt = monotonicMs(clock);
      const limitMs = timeLimits.begin(key);
      metrics.started();
      const outcome = await passOf((signal) => reconcileOnce(request, signal), {
        abort,
        clock,
        limitMs,
        onLate: () => {
          metrics.timedOut();
          log.warn(outOfTimeLine, { ...request, limitMs });
        },
      });
      timeLimits.end(key);
      const failures = failureLog(request);
      settle({ queue, metrics, log: failures.log }, key, outcome, monotonicMs(clock) - startedAt);
      if (outcome.type !== "stopped" && !isConflicted(outcome)) failures.end();
      if (outcome.type === "terminal") await keepInterval(request);
      metrics.idle();
      queue.done(key);
    }
  };

  return {
    name,
    enqueue,
    onChange: (kind, change) => {
      for (const trigger of triggers) {
        if (trigger.kind.kind !== kind.kind || trigger.kind.apiVersion !== kind.apiVersion)
          continue;
        for (const request of trigger.requestsFor(change)) enqueue(request);
      }
    },
    run: async ({ stop, abort }) => {
      if (stop.aborted) queue.close();
      else stop.addEventListener("abort", () => queue.close(), { once: true });
      await Promise.all(Array.from({ length: maxConcurrentReconciles }, () => work(abort)));
    },
    health: () => {
      const stuckMs = timeLimits.stuckForMs();
      if (stuckMs === undefined) return undefined;
      return `A pass of the controller ${name} has run for ${Math.round(stuckMs / 1000)} s and ignores its time limit.`;
    },
  };
}

/** Runs one pass with a signal that aborts with `abort` and after `limitMs`. Never rejects. */
async function passOf(
  reconcile: (signal: AbortSignal) => Promise<PassOutcome>,
  {
    abort,
    clock,
    limitMs,
    onLate,
  }: { abort: AbortSignal; clock: Clock; limitMs: number; onLate: () => void },
): Promise<PassOutcome> {
  const pass = new AbortController();
  const onAbort = (): void => pass.abort(abort.reason);
  const cancelTimer = clock.after(limitMs, () => {
    onLate();
    // named like the reason of `AbortSignal.timeout`, so that a reconciler can tell it from a stop
    pass.abort(
      Object.assign(new Error(`The pass took longer than ${limitMs / 1000} s`), {
        name: "TimeoutError",
      }),
    );
  });
  abort.addEventListener("abort", onAbort, { once: true });
  try {
    if (abort.aborted) return { type: "stopped" };
    return await reconcile(pass.signal);
  } catch (error) {
    if (abort.aborted) return { type: "stopped" };
    if (error instanceof TerminalError) return { type: "terminal", error };
    return { type: "failed", error };
  } finally {
    cancelTimer();
    abort.removeEventListener("abort", onAbort);
  }
}

/** Updates the queue, the metrics and the log for an outcome. */
function settle(
  { queue, metrics, log }: { queue: WorkQueue; metrics: ControllerMetrics; log: Logger },
  key: string,
  outcome: PassOutcome,
  ms: number,
): void {
  const request = requestOf(key);
  switch (outcome.type) {
    case "done":
      queue.forget(key);
      if (outcome.againAfterMs !== undefined) queue.addAfter(key, outcome.againAfterMs);
      metrics.ended(outcome.asked ? "requeue_after" : "success", ms);
      log.debug("Pass done", { ...request, ms, againAfterMs: outcome.againAfterMs });
      return;
    case "failed": {
      const isConflict = isConflicted(outcome);
      if (isFault(outcome.error)) metrics.panicked();
      const retryInMs = queue.retry(
        key,
        isConflict ? longestAfterConflictMs : undefined,
        requestedDelayMs(outcome.error),
      );
      metrics.ended("error", ms);
      const level = isConflict ? "info" : "error";
      log[level]("Pass failed; retrying", { ...request, ms, retryInMs, error: outcome.error });
      return;
    }
    case "terminal":
      queue.forget(key);
      metrics.ended("terminal", ms);
      log.error("Pass failed; not retrying", { ...request, ms, error: outcome.error });
      return;
    case "stopped":
      log.debug("Pass stopped", { ...request, ms });
      return;
  }
}

function isConflicted(outcome: PassOutcome): boolean {
  return outcome.type === "failed" && isKubeError(outcome.error, "conflict");
}

/** Whether an error is a bug in the program, like a panic in other languages. */
function isFault(error: unknown): boolean {
  return (
    error instanceof TypeError ||
    error instanceof ReferenceError ||
    error instanceof RangeError ||
    !(error instanceof Error)
  );
}

/** Names in Kubernetes contain no slash. */
function keyOf({ namespace, name }: Request): string {
  return `${namespace}/${name}`;
}

function requestOf(key: string): Request {
  const slash = key.indexOf("/");
  return { namespace: key.slice(0, slash), name: key.slice(slash + 1) };
}
