import type { StepOutcome } from "../../../reconcile/outcome.ts";
import type { ClusterEvent, ConditionReason } from "./reasons.ts";

export { blocked, done, doneFor, notYet, recheckDelay, waiting } from "../../../reconcile/outcome.ts";

/** The progress of a CephCluster's step. */
export type Outcome = StepOutcome<ConditionReason>;

/** The result of a step: its progress, what it found for later steps, and additional messages. */
export interface StepResult<T> {
  readonly outcome: Outcome;
  readonly found?: T | undefined;
  /** Events that the operator records after it has written the pass's status. */
  readonly notes?: readonly ClusterEvent[];
  /** Remarks that follow the message when all steps are done. */
  readonly remarks?: readonly string[];
  /** Sentences that follow the message in any case. */
  readonly additions?: readonly string[];
}
