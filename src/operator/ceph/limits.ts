import { type Clock, monotonicMs } from "../../library/kube/index.ts";
import type { Ceph, CephCommand, CephCommandOptions } from "./ceph.ts";
import { CephError } from "./ceph-error.ts";

/** Default time limit of a command in milliseconds. */
export const defaultTimeoutMs = 15_000;

/**
 * Waits for `work`, but no longer than `timeoutMs` (then `timedOut`) and only until `signal` or
 * `closing` aborts (then `aborted`). Work that has started may continue: a call into librados
 * cannot be canceled. The signal passed to `work` aborts once the caller no longer waits.
 */
export function withinLimits<T>(
  clock: Clock,
  prefix: string,
  options: Pick<CephCommandOptions, "signal" | "timeoutMs"> & { readonly closing?: AbortSignal },
  work: (givenUp: AbortSignal) => Promise<T>,
): Promise<T> {
  const { timeoutMs = defaultTimeoutMs } = options;
  const signals = [options.signal, options.closing].filter((signal) => signal !== undefined);
  const aborted = signals.find((signal) => signal.aborted);
  if (aborted !== undefined) return Promise.reject(abortedError(prefix, aborted));
  const givenUp = new AbortController();
  return new Promise<T>((resolve, reject) => {
    const giveUp = (error: CephError) => {
      end();
      reject(error);
      givenUp.abort(error);
    };
    const onAbort = (event: Event) => giveUp(abortedError(prefix, event.target as AbortSignal));
    const cancelTimer = clock.after(timeoutMs, () =>
      giveUp(new CephError("timedOut", prefix, `no answer within ${timeoutMs / 1000} s`)),
    );
    const end = () => {
      cancelTimer();
      for (const signal of signals) signal.removeEventListener("abort", onAbort);
    };
    for (const signal of signals) signal.addEventListener("abort", onAbort, { once: true });
    work(givenUp.signal).finally(end).then(resolve, reject);
  });
}

/** The error of a command whose caller no longer waits. */
export function abortedError(prefix: string, signal: AbortSignal): CephError {
  return new CephError("aborted", prefix, "canceled", { cause: signal.reason });
}

/** The same connection, on which every command has this time limit. */
export function withTimeout(ceph: Ceph, timeoutMs: number): Ceph {
  return {
    close: () => ceph.close(),
    command: (command, options) => ceph.command(command, { ...options, timeoutMs }),
  };
}

/**
 * The same connection, whose short time limits grow while Ceph is slow. A command gets at least
 * twice as long as the last answer of the mons took, up to the default limit. Otherwise, slow mons
 * would never get to answer the questions that are usually quick.
 */
export function atCephsPace(ceph: Ceph, clock: Clock): Ceph {
  let lastAnswerMs = 0;
  return {
    close: () => ceph.close(),
    async command<T>(command: CephCommand, options: CephCommandOptions = {}): Promise<T> {
      const leastMs = Math.min(2 * lastAnswerMs, defaultTimeoutMs);
      const isTooShort = (options.timeoutMs ?? defaultTimeoutMs) < leastMs;
      const sentAt = monotonicMs(clock);
      const answer = await ceph.command<T>(
        command,
        isTooShort ? { ...options, timeoutMs: Math.ceil(leastMs) } : options,
      );
      if ((options.target ?? "mon") === "mon") lastAnswerMs = monotonicMs(clock) - sentAt;
      return answer;
    },
  };
}
