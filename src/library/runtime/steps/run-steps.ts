import { requestedDelayMs } from "../../kube/client/retry.ts";
import { ConfigurationError } from "../../kube/credentials/configuration-error.ts";
import { isKubeError } from "../../kube/kube-error.ts";
import { withPassAfter } from "../controller/pace.ts";
import type { Result } from "../controller/reconciler.ts";
import { TerminalError } from "../controller/terminal-error.ts";
import { explainError } from "../pass/explain-error.ts";
import type { Pass } from "../pass/pass.ts";
import { blocked, type StepOutcome } from "./outcome.ts";
import { createStepRunner, type StepRunner } from "./step-runner.ts";
import { summarizeSteps } from "./summarize-steps.ts";

type StepPass = Pick<
  Pass,
  "setCondition" | "isReadySetByKubelet" | "keepFinalizer" | "record" | "log" | "signal"
>;

const retryAfterMs = 3000;
const allDone = { reason: "ReconcileSucceeded", message: "Everything matches the spec." } as const;
const unexplained = { reason: "Reconciling", message: "A step has yet to run." } as const;

/**
 * Runs the steps that `steps` names, and sets the conditions from their outcomes. Return its result
 * from the reconciler: it asks for the next pass. Give the union of the kind's reasons as `Reason`,
 * and a misspelled one does not compile.
 *
 * 1. `Ready` is true if all steps are done. That of a Node or a Pod stays: the kubelet sets it.
 * 2. `Progressing` is true until then, unless all unfinished steps are blocked.
 * 3. The first unfinished step gives the reason and the message of both.
 * 4. A step that throws is blocked with the reason `StepFailed`, and the next pass follows after
 *    3 s, except for a `TerminalError`; that delay grows while the failure lasts. Only a conflict
 *    ends the pass, which is then retried.
 * 5. In a clean-up, the finalizer stays until all steps are done.
 *
 * @example
 * manager.controller(Widget).reconcile(({ spec }, pass) =>
 *   runSteps<"TooLarge">(pass, async ({ run }) => {
 *     const size = await run("size", () => (spec.size > 9 ? blocked("TooLarge", "Use at most 9.") : done));
 *     await run("daemons", () => done, { needs: [size] });
 *   }),
 * );
 */
export async function runSteps<Reason extends string = string>(
  pass: StepPass,
  steps: (runner: StepRunner<Reason>) => Promise<void>,
): Promise<Result> {
  const runner = createStepRunner<Reason>({
    signal: pass.signal,
    log: pass.log,
    onError: (error, step) => reportFailure(pass, step, error),
  });
  const running = new Set<string>();
  await steps({
    ...runner,
    run: (name, step, options) => {
      running.add(name);
      return runner.run(name, step, options).finally(() => running.delete(name));
    },
  });
  // without that step's outcome, the object could become Ready too early
  const [forgotten] = running;
  if (forgotten !== undefined)
    throw new ConfigurationError(`The step "${forgotten}" is still running; await each run().`);
  const outcomes = runner.results().map(({ outcome }) => outcome);
  const { isReady, isProgressing, unfinished } = summarizeSteps(outcomes);
  const { reason, message } = isReady ? allDone : (unfinished[0] ?? unexplained);
  pass.setCondition({ type: "Progressing", status: isProgressing, reason, message });
  if (pass.isReadySetByKubelet !== true)
    pass.setCondition({ type: "Ready", status: isReady, reason, message });
  if (!isReady) pass.keepFinalizer?.();
  return nextPassAfter(outcomes);
}

/** The retry of a failed step is a poll. The delay that a step has asked for may be a deadline. */
function nextPassAfter(outcomes: readonly StepOutcome[]): Result {
  const hasFailed = (outcome: StepOutcome) =>
    outcome.state === "blocked" && outcome.reason === "StepFailed";
  const failed = summarizeSteps(outcomes.filter(hasFailed));
  const others = summarizeSteps(outcomes.filter((outcome) => !hasFailed(outcome)));
  const finding = failed.unfinished.map(({ message }) => message).join("; ");
  const retry: Result =
    failed.recheckAfterMs === undefined
      ? {}
      : { requeueAfterMs: Math.max(1, failed.recheckAfterMs), poll: { finding } };
  return withPassAfter(retry, others.recheckAfterMs);
}

function reportFailure(
  { log, record }: StepPass,
  step: string,
  error: unknown,
): StepOutcome<"StepFailed"> {
  // A conflict shows that the pass has read outdated objects, which would mislead later steps too.
  if (isKubeError(error, "conflict")) throw error;
  const message = `${step}: ${explainError(error)}`;
  log.warn("Step failed", { step, error });
  record({ type: "Warning", reason: "StepFailed", message });
  return error instanceof TerminalError
    ? blocked("StepFailed", message)
    : blocked("StepFailed", message, Math.max(retryAfterMs, requestedDelayMs(error)));
}
