import type { CommonEvent } from "../status/common-reasons.ts";
import type { Finding } from "./findings.ts";
import type { StepOutcome } from "./outcome.ts";

/** Progress of an object's deletion. */
export type DeletionState<Own extends string = never> =
  /** Something still needs the object, or the operator cannot say whether something does. */
  | { readonly state: "blocked"; readonly reason: CommonEvent | Own; readonly message: string }
  /** The operator is removing what it created for the object. */
  | { readonly state: "going" }
  /** The operator cannot determine whether the removal has begun, and does nothing. */
  | { readonly state: "unknown" };

/** Result of a reconcile pass; `Own` are the specific event reasons of the kind. */
export interface PassResult<Own extends string = never> {
  /**
   * The outcomes of all steps in the order of the message. The first unfinished one sets the
   * reason.
   */
  readonly outcomes: readonly StepOutcome<string>[];
  /**
   * The status fields that are specific to the kind; undefined if the pass stopped earlier, so that
   * they stay unchanged, except that a health is removed.
   */
  readonly status?: object | undefined;
  /** What all steps have found besides, in the order of the message. */
  readonly findings?: readonly Finding<Own>[] | undefined;
  /** While the object is being deleted. */
  readonly deletion?: DeletionState<Own> | undefined;
  /** Further delays in milliseconds until the next pass, in addition to those of the outcomes. */
  readonly rechecks?: readonly number[] | undefined;
}
