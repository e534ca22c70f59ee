import { type Clock, monotonicMs } from "../../kube/clock.ts";

const usualLimitMs = 60_000;

/** A pass that hangs delays the next edit of its object by at most this many milliseconds. */
const longestLimitMs = 480_000;

/** A pass that exceeds its limit by this many first limits ignores its signal. */
const stuckAfterLimits = 2;

/** The time limits of one controller's passes. What they remember only says how long to wait. */
interface TimeLimits {
  /** A pass over the object begins. Returns its limit in milliseconds. */
  begin(key: string): number;
  end(key: string): void;
  /** For how many milliseconds a pass that ignores its signal has run; undefined if none does. */
  stuckForMs(): number | undefined;
}

/**
 * Each pass starts at the first step. Beside a slow server, passes with the same limit would all
 * end at the same step. So a pass gets twice the time that its object's last pass took, from 1 to 8
 * minutes. With `fixedMs`, each pass gets that time.
 *
 * @example createTimeLimits(systemClock, undefined).begin("default/web") // 60,000
 */
export function createTimeLimits(clock: Clock, fixedMs: number | undefined): TimeLimits {
  const firstMs = fixedMs ?? usualLimitMs;
  const mostMs = fixedMs ?? longestLimitMs;
  const longerLimits = new Map<string, number>();
  const startTimes = new Map<string, number>();
  const limitOf = (key: string) => longerLimits.get(key) ?? firstMs;
  return {
    begin: (key) => {
      startTimes.set(key, monotonicMs(clock));
      return limitOf(key);
    },
    end: (key) => {
      const now = monotonicMs(clock);
      const tookSeconds = Math.floor((now - (startTimes.get(key) ?? now)) / 1000);
      const nextMs = Math.min(mostMs, 2 * tookSeconds * 1000);
      startTimes.delete(key);
      if (nextMs > firstMs) longerLimits.set(key, nextMs);
      else longerLimits.delete(key);
    },
    stuckForMs: () => {
      for (const [key, startedAt] of startTimes) {
        const runsMs = monotonicMs(clock) - startedAt;
        if (runsMs > limitOf(key) + stuckAfterLimits * firstMs) return runsMs;
      }
      return undefined;
    },
  };
}
