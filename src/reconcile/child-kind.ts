import type { FieldTable } from "../api/ceph-cluster/unsupported.ts";
import type { SpecProblem } from "../api/shared/spec-problem.ts";
import type { ChildPass } from "./child-pass.ts";
import type { CommonReason } from "./common-reasons.ts";
import type { Dependents } from "./dependents.ts";
import type { ManagedObject, ManagedStatus } from "./managed-kind.ts";
import type { OperatorKind } from "./operator-kind.ts";
import type { StepOutcome } from "./outcome.ts";

export type { Dependents } from "./dependents.ts";

/** An object that belongs to the CephCluster of its namespace: a pool, a file system, a client. */
export type ChildObject = ManagedObject;

/** A condition that reports whether an object's deletion is blocked. */
export interface DeletionCondition {
  readonly type: string;
  /** Its reason while something uses the object. */
  readonly blocked: string;
  /** Its reason once nothing does. */
  readonly free: string;
}

/** Result of a reconcile pass: the outcomes of its steps, and more for the status. */
export interface ChildFindings<S> {
  /** The outcomes of all steps, in order. */
  readonly outcomes: readonly StepOutcome<string>[];
  /** The status fields that are specific to the kind. Missing or undefined ones are removed from the status, except `keptFields`. */
  readonly status: Omit<S, keyof ManagedStatus>;
  /** Appended to the message when the object is Ready. */
  readonly remarks?: readonly string[];
}

/**
 * One kind of object that belongs to a CephCluster. All functions are idempotent and write only differences. `workOnChild` contains what
 * all these kinds share: finding the cluster, checking that Ceph responds, the finalizer.
 */
export interface ChildKind<T extends ChildObject>
  extends Omit<OperatorKind<T>, "createReconciler" | "triggers" | "intervalFor" | "events"> {
  /** Rook's equivalent of `DeletionIsBlocked` for this kind, with its two reasons. */
  readonly deletionCondition?: DeletionCondition;
  /** Problems that the schema cannot catch; empty for a valid spec. */
  problems(object: T): readonly SpecProblem[];
  /** The fields of this spec that have an effect; the operator reports all others. */
  fields(object: T): FieldTable;
  /** Makes Ceph and Kubernetes match the spec, as far as possible now. Throws the errors of Ceph and Kubernetes. */
  reconcile(pass: ChildPass<T>): Promise<ChildFindings<NonNullable<T["status"]>>>;
  /** What still uses the object. It is removed only once this list is empty. */
  dependents(pass: ChildPass<T>): Promise<readonly Dependents[]>;
  /** Removes what was created in Ceph; done when nothing is left. Kubernetes deletes objects with an owner reference. */
  remove(pass: ChildPass<T>): Promise<StepOutcome<string>>;
}

/** Possible reasons of a child's conditions. */
export type ChildReason<Own extends string> = Own | CommonReason;
