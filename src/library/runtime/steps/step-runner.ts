import type { Logger } from "../../kube/logger.ts";
import { isOutOfTime } from "../controller/reconciler.ts";
import type { PassLogger } from "../logging/pass-logger.ts";
import type { StepOutcome } from "./outcome.ts";

/** The outcome of a step, with what the step has found for later ones. */
export interface StepResult<Found = never, Reason extends string = string> {
  readonly outcome: StepOutcome<Reason>;
  /** Undefined if the step has failed, or did not run. */
  readonly found?: Found | undefined;
}

/**
 * One idempotent part of a pass. It does what is possible now, and never sleeps. It returns its
 * outcome, or `{ outcome, found }` if later steps need something from it.
 */
type Step<Found, Reason extends string> = () =>
  | StepOutcome<Reason>
  | StepResult<Found, Reason>
  | Promise<StepOutcome<Reason> | StepResult<Found, Reason>>;

/** Runs the steps of one pass, and collects their results. The functions can be destructured. */
export interface StepRunner<Reason extends string = string> {
  /**
   * Runs a step; await it before the next. An error of the step becomes its outcome, so the later
   * steps still run. `name` appears in the log and the message of that error.
   *
   * @throws the step's error if it ends the whole pass, and the signal's if the pass was stopped.
   *   At the time limit, it throws a `TimeoutError` that names the step.
   */
  readonly run: <Found = never>(
    name: string,
    step: Step<Found, Reason>,
    options?: {
      /** Results of earlier steps. Unless all of them are done, this step does not run. */
      readonly needs?: readonly StepResult<unknown>[];
      /** The result of an earlier step. In the status, this step comes before that one. */
      readonly reportBefore?: StepResult<unknown>;
    },
  ) => Promise<StepResult<Found, Reason | "StepFailed">>;
  /** Adds an outcome that is known without running a step. */
  readonly report: (result: StepOutcome<Reason> | StepResult<never, Reason>) => void;
  /** The results so far, as the steps have returned them, in the order for the status. */
  readonly results: () => readonly StepResult<unknown, Reason | "StepFailed">[];
}

/**
 * The pass has reached its time limit at this step. Its `cause` is what the step has thrown.
 *
 * @example const stepOf = (thrown: unknown) => (thrown instanceof StepTimeoutError ? thrown.step : undefined);
 */
export class StepTimeoutError extends Error {
  override readonly name = "TimeoutError";
  readonly step: string;

  constructor(step: string, { reason }: AbortSignal, cause: unknown) {
    super(`${(reason as Error).message}, and ended at the step "${step}"`, { cause });
    this.step = step;
  }
}

/**
 * Creates the runner for one pass of a controller that writes its status itself. Others use
 * `runSteps`. `onError` returns the outcome of a step that has thrown, or throws to end the pass.
 * If `log` is the logger of a pass, its lines name the running step, and it logs each step's outcome
 * and duration at `debug`.
 *
 * @example
 * const steps = createStepRunner({ signal, onError: (cause, step) => blocked("StepFailed", `${step}: ${String(cause)}`, 3000) });
 * await steps.run("configuration", () => done);
 */
export function createStepRunner<Reason extends string = string>({
  signal,
  onError,
  log,
}: {
  readonly signal: AbortSignal;
  readonly log?: Logger | PassLogger | undefined;
  readonly onError: (
    error: unknown,
    step: string,
  ) =>
    | StepOutcome<NoInfer<Reason> | "StepFailed">
    | Promise<StepOutcome<NoInfer<Reason> | "StepFailed">>;
}): StepRunner<Reason> {
  const results: StepResult<unknown, Reason | "StepFailed">[] = [];
  const attempt = async <Found>(name: string, step: Step<Found, Reason>) => {
    try {
      signal.throwIfAborted();
      return asResult(await step());
    } catch (error) {
      if (isOutOfTime(signal)) throw new StepTimeoutError(name, signal, error);
      if (signal.aborted) throw error;
      return { outcome: await onError(error, name) };
    }
  };
  return {
    run: async (name, step, { needs = [], reportBefore } = {}) => {
      if (!isDone(...needs)) return { outcome: { state: "notYet" } };
      const result = await (log !== undefined && "duringStep" in log
        ? log.duringStep(name, () => attempt(name, step))
        : attempt(name, step));
      const place = results.findIndex((each) => each === reportBefore);
      results.splice(place === -1 ? results.length : place, 0, result);
      return result;
    },
    report: (result) => void results.push(asResult(result)),
    results: () => results,
  };
}

/**
 * Whether all these steps have fulfilled their parts of the spec.
 *
 * @example const mayRestart = isDone({ outcome: done }, { outcome: waiting("Copying", "The backup runs.") });
 */
export function isDone(...results: readonly StepResult<unknown>[]): boolean {
  return results.every(({ outcome }) => outcome.state === "done");
}

function asResult<Found, Reason extends string>(
  returned: StepOutcome<Reason> | StepResult<Found, Reason>,
): StepResult<Found, Reason> {
  return "outcome" in returned ? returned : { outcome: returned };
}
