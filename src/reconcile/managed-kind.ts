import type { KubeObject } from "../kube/object.ts";
import type { Condition } from "../runtime/conditions.ts";
import type { Request } from "../runtime/reconciler.ts";
import type { CommonEvent } from "./common-reasons.ts";
import type { OperatorDependencies } from "./dependencies.ts";
import type { OperatorKind } from "./operator-kind.ts";
import type { DeletionState, PassResult } from "./pass-result.ts";
import type { Verdict } from "./verdict.ts";

/** Status fields of every kind. */
export interface ManagedStatus {
  phase?: string | undefined;
  observedGeneration?: number | undefined;
  conditions?: Condition[] | undefined;
}

/** An object that the operator reconciles. */
export interface ManagedObject extends KubeObject {
  spec: object;
  status?: ManagedStatus;
}

/** The context of one pass over one object, with the functions for its finalizer. */
export interface Holding<T extends ManagedObject> {
  readonly deps: OperatorDependencies;
  readonly object: T;
  readonly signal: AbortSignal;
  /**
   * Adds the kind's finalizer if it is missing, so that the object cannot disappear unnoticed. Must run before anything is created for it.
   * Returns the object.
   */
  readonly hold: () => Promise<T>;
  /**
   * Reads the object that is being deleted from the API server, as the basis for what to remove. Undefined if the operator has already
   * released it: Kubernetes deletes what it owned.
   */
  readonly asItIsNow: () => Promise<T | undefined>;
  /**
   * Removes the kind's finalizer. The API server deletes the object once no other finalizer is left. `latest` is the last version that was
   * read.
   */
  readonly release: (latest: T) => Promise<void>;
}

/** Result of a pass: `released` if the finalizer was removed, undefined if the operator had already released the object. */
export type Worked<T extends ManagedObject, Own extends string = never> =
  /** `latest`: a newer version of the object, if the pass has read one. The result is compared with its status. */
  (PassResult<Own> & { readonly latest?: T | undefined }) | "released" | undefined;

/** How a kind fills the common parts of the status; `Own` are its specific event reasons. */
export interface StatusTraits<T extends ManagedObject, Own extends string = never> {
  /** For a Ready object. */
  readonly done: { readonly reason: string; readonly message: string };
  /** While no step has a message. `who` looks like `CephClient "rook-ceph/a"`. */
  readonly unsaid: (who: string, isDeleting: boolean) => { readonly reason: string; readonly message: string };
  /** The phase while a step is blocked. */
  readonly blockedPhase: "Failure" | "Progressing";
  /** Its conditions while it is being deleted. */
  readonly deletionConditions: (
    who: string,
    deletion: DeletionState<Own>,
  ) => readonly Pick<Condition, "type" | "status" | "reason" | "message">[];
  /** Rook's status fields that derive from the verdict. */
  readonly fieldsOf?: (verdict: Verdict, deletion: DeletionState<Own> | undefined) => Partial<NonNullable<T["status"]>>;
  /** Status fields that repeat the message of the conditions. */
  readonly messageFields?: readonly (keyof NonNullable<T["status"]> & string)[];
  /** Whether two statuses are equivalent except for the times of conditions. Defaults to strict equality. */
  readonly isSame?: (left: NonNullable<T["status"]>, right: NonNullable<T["status"]>) => boolean;
  /** The reason of the event while a step is blocked. */
  readonly failureEvent?: (reason: string) => CommonEvent | Own;
  /** The reason of the event for the start of the removal; no event if missing. */
  readonly removalEvent?: CommonEvent | Own;
}

/** One kind, for `createReconciler`, which contains the parts that all kinds share. */
export interface ManagedKind<T extends ManagedObject, Own extends string = never> extends Pick<OperatorKind<T>, "kind"> {
  readonly traits: StatusTraits<T, Own>;
  /** Paths of fields that are set and have no effect. */
  readonly withoutEffect: (object: T) => readonly string[];
  /** Runs one pass. Idempotent. Throws the errors of Ceph and Kubernetes. */
  readonly work: (holding: Holding<T>) => Promise<Worked<T, Own>>;
  /** Called when the object no longer exists. */
  readonly gone?: (deps: OperatorDependencies, request: Request) => Promise<void>;
}
