import { sayTroubles, type Troubled } from "../../daemons/diagnosis/trouble.ts";
import { blocked, type StepOutcome } from "./outcome.ts";

/** Milliseconds until the next attempt. No watch reports that a policy or a quota has changed. */
const againMs = 10_000;

/**
 * Adds the objects that the API server rejects to the outcome of a step that did everything else. Such a step is never done; `reason` counts
 * if nothing else is missing.
 */
export function withRejections<R extends string>(outcome: StepOutcome<R>, reason: R, rejected: readonly Troubled[] = []): StepOutcome<R> {
  if (rejected.length === 0) return outcome;
  const sentences = sayTroubles(rejected, 0).join("; ");
  if (outcome.state === "done" || outcome.state === "notYet") return blocked(reason, sentences, againMs);
  return { ...outcome, message: `${outcome.message}; ${sentences}`, recheckAfterMs: Math.min(outcome.recheckAfterMs ?? againMs, againMs) };
}
