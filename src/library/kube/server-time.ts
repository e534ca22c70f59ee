// The time of the API servers, from the header `Date` of their answers.
import { type Clock, monotonicMs } from "./clock.ts";

/** An answer of an API server that has just arrived. */
export interface DatedAnswer {
  /** Its header `Date` in milliseconds since 1970. The server has rounded it down to a second. */
  readonly date: number;
  /** How long ago the request was sent. The server has read its clock within that time. */
  readonly tookMs: number;
}

/** What another machine's clock shows now is between these times, in milliseconds since 1970. */
export interface TimeRange {
  readonly from: number;
  readonly to: number;
}

/** What the answers show of the API servers' clocks. It sends no request. */
export interface ServerTime {
  readonly note: (answer: DatedAnswer) => void;
  /** The different clocks of the servers, the earliest first; none before the first answer. */
  readonly clocks: () => TimeRange[];
}

/** A clock of one or more servers, relative to the monotonic time of this process. */
interface ServerClock {
  readonly offset: TimeRange;
  /** By the monotonic time. */
  readonly heardAt: number;
  /** What this machine's clock was ahead of the monotonic time when this clock was first heard. */
  readonly ownOffsetMs: number;
}

/** Clocks that differ by no more milliseconds than this count as the same. */
const toleranceMs = 2_000;

/**
 * A clock is forgotten if only other clocks have answered for this many milliseconds. A client at
 * rest hears from a server only when it renews a watch.
 */
const rememberedMs = 360_000;

/** Limits the memory beside a server whose clock jumps all the time. */
const mostClocks = 8;

const shifted = ({ from, to }: TimeRange, ms: number) => ({ from: from + ms, to: to + ms });

const agrees = (time: number, { from, to }: TimeRange) =>
  time >= from - toleranceMs && time <= to + toleranceMs;

/**
 * Follows the servers' clocks with the monotonic time of `own`. So they stay known without further
 * answers, also if the time of day of `own` jumps. A slow answer gives a wide range, and each
 * further answer can only narrow it.
 *
 * @example
 * const serverTime = createServerTime(systemClock);
 * const kube = createHttpKube({ credentials, clock: systemClock, log, userAgent: "widgets", onDate: serverTime.note });
 */
export function createServerTime(own: Clock): ServerTime {
  /** The one that was heard last comes first. */
  let known: readonly ServerClock[] = [];
  return {
    note: ({ date, tookMs }) => {
      const heardAt = monotonicMs(own);
      const ownOffsetMs = own.now() - heardAt;
      const time = { from: date, to: date + 1000 + tookMs };
      const offset = shifted(time, -heardAt);
      // The monotonic time stands still while a laptop sleeps, which outdates all offsets. Then
      // both the machine's clock and the server's seem to have jumped.
      const isOutdated = (clock: ServerClock) =>
        agrees(own.now(), time) && Math.abs(clock.ownOffsetMs - ownOffsetMs) > toleranceMs;
      const recent = known.filter(
        (clock) => heardAt - clock.heardAt < rememberedMs && !isOutdated(clock),
      );
      const same = recent.find((clock) => overlapOf(clock.offset, offset) !== undefined);
      const heard = {
        offset: (same && overlapOf(same.offset, offset)) ?? offset,
        heardAt,
        ownOffsetMs: same?.ownOffsetMs ?? ownOffsetMs,
      };
      known = [heard, ...recent.filter((clock) => clock !== same)].slice(0, mostClocks);
    },
    clocks: () => {
      const monotonic = monotonicMs(own);
      return known.map(({ offset }) => shifted(offset, monotonic)).sort((a, b) => a.to - b.to);
    },
  };
}

function overlapOf(one: TimeRange, other: TimeRange): TimeRange | undefined {
  const from = Math.max(one.from, other.from);
  const to = Math.min(one.to, other.to);
  return from <= to ? { from, to } : undefined;
}

/**
 * A clock for comparisons with the timestamps of other machines. It shows the time of `own`, which
 * is more precise, while that agrees with `reference` or there is none. Otherwise, it shows the
 * earliest time of `reference`: a clock that is behind lengthens a timeout, and never shortens one.
 *
 * @example
 * const serverTime = createServerTime(systemClock);
 * const clock = correctedClock(systemClock, () => serverTime.clocks()[0]);
 */
export function correctedClock(own: Clock, reference: () => TimeRange | undefined): Clock {
  return {
    now: () => {
      const range = reference();
      const time = own.now();
      return range === undefined || agrees(time, range) ? time : range.from;
    },
    monotonic: () => monotonicMs(own),
    sleep: (ms, signal) => own.sleep(ms, signal),
    after: (ms, fn) => own.after(ms, fn),
  };
}
