import type { Finding } from "../../reconciler/pass/findings.ts";
import type { Outcome } from "./outcome.ts";
import type { DeletionReason, EventReason } from "./reasons.ts";

/** The progress of deleting a CephCluster. */
export type Deletion =
  /**
   * Other objects depend on it, or the operator cannot determine whether any do: the cluster is
   * kept running until they are gone.
   */
  | {
      readonly state: "blocked";
      readonly reason: Extract<
        DeletionReason,
        "ObjectHasDependents" | "VolumesExist" | "DependentsUnknown"
      >;
      readonly message: string;
    }
  /** The operator is deleting its daemons and, if the user has confirmed that, its data. */
  | {
      readonly state: "going";
      readonly outcome: Outcome;
      readonly findings?: readonly Finding<EventReason>[] | undefined;
    }
  /** The operator does not know whether the deletion has started: it does nothing. */
  | { readonly state: "unknown"; readonly outcome: Outcome }
  /** Its finalizer is removed: Kubernetes deletes it and everything that it owns. */
  | { readonly state: "released" };
