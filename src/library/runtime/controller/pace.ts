import { type Clock, monotonicMs } from "../../kube/clock.ts";
import type { Result } from "./reconciler.ts";

/** A slower poll prolongs a wait by at most this part of its length: a second for each minute. */
const shareOfWait = 1 / 60;

/**
 * The effect of a watched change may show later, so polls are quick after it. If the finding stays,
 * they slow down again sooner: a Pod in a crash loop changes every five minutes.
 */
const shareSinceTrigger = 1 / 8;

/** Since when an object has had its finding, and when a watch last triggered it. */
interface Wait {
  readonly finding: string;
  readonly since: number;
  triggeredAt: number;
}

/** The slowest poll in milliseconds. A repair that no watch reports is noticed within this time. */
const slowestMs = 60_000;

/** Decides when an object gets its next pass. What it remembers only delays polls. */
interface Pace {
  /** A watch has reported a change, so the object's polls are quick again. */
  triggered(key: string): void;
  /** Milliseconds until the pass that follows one with this result; undefined for none. */
  after(key: string, result: Result, intervalMs: number | undefined): number | undefined;
}

/**
 * Creates the pace of one controller.
 *
 * @example createPace(systemClock).after("default/web", { requeueAfterMs: 500 }, 30_000) // 500
 */
export function createPace(clock: Clock): Pace {
  const waits = new Map<string, Wait>();
  const leastDelayMs = (key: string, finding: string): number => {
    const now = monotonicMs(clock);
    const known = waits.get(key);
    if (known?.finding === finding)
      return Math.min(
        (now - known.since) * shareOfWait,
        (now - known.triggeredAt) * shareSinceTrigger,
      );
    waits.set(key, { finding, since: now, triggeredAt: now });
    return 0;
  };
  return {
    triggered: (key) => {
      const wait = waits.get(key);
      if (wait !== undefined) wait.triggeredAt = monotonicMs(clock);
    },
    after: (key, { requeueAfterMs = 0, poll }, intervalMs = 0) => {
      if (poll === undefined || requeueAfterMs <= 0) {
        waits.delete(key);
        return earliest([requeueAfterMs, intervalMs]);
      }
      const slowedMs = Math.min(slowestMs, leastDelayMs(key, poll.finding));
      return earliest([Math.max(requeueAfterMs, slowedMs), poll.deadlineMs ?? 0, intervalMs]);
    },
  };
}

/** A delay of 0 or less asks for no pass. */
function earliest(delays: readonly number[]): number | undefined {
  const asked = delays.filter((ms) => ms > 0);
  return asked.length === 0 ? undefined : Math.min(...asked);
}

/**
 * The result with a further pass that must come on time, if `ms` is given.
 *
 * @example withPassAfter({ requeueAfterMs: 5000 }, 1000) // { requeueAfterMs: 1000 }
 */
export function withPassAfter(result: Result, ms: number | undefined): Result {
  if (ms === undefined) return result;
  const { requeueAfterMs = 0, poll } = result;
  const dueMs = Math.max(1, ms);
  const sooner = { requeueAfterMs: earliest([requeueAfterMs, dueMs]) ?? dueMs };
  if (poll === undefined) return sooner;
  return { ...sooner, poll: { ...poll, deadlineMs: Math.min(poll.deadlineMs ?? dueMs, dueMs) } };
}
