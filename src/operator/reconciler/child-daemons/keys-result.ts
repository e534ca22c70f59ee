import { explainFight } from "../../daemons/keys/explain.ts";
import type { TendedKeys } from "../../daemons/keys/tend-keys.ts";
import { asWarning } from "../pass/findings.ts";
import { done, doneUntil, recheck } from "../pass/outcome.ts";
import type { StepResult } from "../pass/steps.ts";

/** The result of a step that has called `tendKeys`. It holds up no other step. */
export function reportTendedKeys({ isWatched, fights }: TendedKeys): StepResult {
  return {
    outcome: isWatched ? doneUntil(recheck.settling) : done,
    findings: fights.map(explainFight).map(asWarning),
  };
}
