/** The object to reconcile; never the change that triggered it. */
export interface Request {
  readonly namespace: string;
  readonly name: string;
}

/**
 * The result of a successful pass. Empty: the next pass is triggered by a watch or the kind's
 * timer.
 */
export interface Result {
  /**
   * Reconcile again after this many milliseconds, for a change that no watch reports. 0 or less
   * asks for no pass.
   */
  readonly requeueAfterMs?: number;
  /**
   * Makes `requeueAfterMs` a poll, which slows down while `finding` stays the same: to a
   * sixtieth of that time, and at most to a minute or the object's shorter interval. After a
   * trigger, it is quick again for a while. A pass still comes after `deadlineMs`.
   */
  readonly poll?: { readonly finding: string; readonly deadlineMs?: number };
}

/**
 * Brings the actual state as close to the object's spec as is possible now. Each pass starts from
 * the first step, does not wait, and keeps no state. If it throws, the queue retries with
 * increasing delays. A spec that cannot be fulfilled is not an error: the reconciler reports it in
 * the object's status.
 */
export interface Reconciler {
  reconcile(request: Request, signal: AbortSignal): Promise<Result>;
}

/**
 * Whether the signal of a pass has aborted at the time limit. The pass may then still write its
 * status; a process that stops may not.
 *
 * @example const isStopping = signal.aborted && !isOutOfTime(signal);
 */
export function isOutOfTime({ reason }: AbortSignal): boolean {
  return reason instanceof Error && reason.name === "TimeoutError";
}
