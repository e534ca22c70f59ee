import type { Clock, CustomResourceDefinition, Kube, Logger, Pod } from "../kube/index.ts";
import type { Manager, Operator, RuntimeMetrics } from "../runtime/index.ts";
import type { PodPlan, TypedStore } from "../simkube/index.ts";
import type { Calls } from "./calls.ts";
import type { FaultKind } from "./fault.ts";

/** A simulated cluster with three nodes and the namespace `default`. Each plan has a new one. */
export interface World<Service = undefined> {
  /** Reads and writes objects as a user, at once and without faults. */
  readonly user: TypedStore;
  /** Virtual time. `clock.after(ms, act)` plans a later action; a plan lasts at most an hour. */
  readonly clock: Clock;
  /** What the scenario's `service` has returned for this plan. */
  readonly service: Service;
}

/** What a user does, and what must be true afterwards. */
export interface Workload<Service = undefined> {
  readonly name: string;
  /** Prepares the world. The operator finishes its work on that without a fault. */
  readonly before?: ((world: World<Service>) => void) | undefined;
  /** The user's action. Faults come from here on. */
  readonly act: (world: World<Service>) => void;
  /** Runs when nothing changes any more. The plan fails if it throws or returns false. */
  readonly check?: ((world: World<Service>) => unknown) | undefined;
  /** Like the scenario's `mayDiffer`, for this workload alone. */
  readonly mayDiffer?: RegExp | undefined;
  /** Runs only these kinds of faults; all if absent. */
  readonly underFaults?: readonly FaultKind[] | undefined;
}

/** What one process gets. An `Operator` needs only the calls and `service`; one that is wired by hand must use all the rest. */
export interface OperatorParts<Service = undefined> extends Calls {
  readonly kube: Kube;
  readonly clock: Clock;
  readonly random: () => number;
  readonly log: Logger;
  /** Tell the test whether a pass runs, the caches have synced, and the process is the leader. */
  readonly metrics: RuntimeMetrics;
  /** Its name in the leader election; undefined if the plan has no election. */
  readonly identity: string | undefined;
  readonly service: Service;
}

/** An operator and the workloads that it must withstand. */
export interface Scenario<Service = undefined> {
  /**
   * The result of `defineOperator`, which runs with its CRDs and with exactly the rights that it declares; or a function that returns one,
   * or a manager, for each process. A crash loses what that function and `setup` have created, but not the variables of modules.
   */
  readonly operator: Operator | ((parts: OperatorParts<Service>) => Operator | Pick<Manager, "run">);
  readonly workloads: readonly Workload<Service>[];
  /** CustomResourceDefinitions besides those of `defineResource`. The statuses of all custom resources get wiped. */
  readonly crds?: readonly CustomResourceDefinition[] | undefined;
  /** Creates the state of a system outside Kubernetes, as plain data with Maps and Sets. It is part of the end that plans must share. */
  readonly service?: (() => Service) | undefined;
  /** What a Pod's containers do. If absent, those of Jobs succeed after 1 s, and others are ready after 0.5 s. */
  readonly pods?: ((pod: Pod, world: World<Service>) => PodPlan) | undefined;
  /** Runs after every change, and must not be async. The plan fails if it throws or returns false. */
  readonly invariant?: ((world: World<Service>) => unknown) | undefined;
  /**
   * What may differ from the run without a fault, such as a random key. It is tested on objects (`Secret default/web`), their fields
   * (`Secret default/web data.token`), and creations and deletions (`added Job default/build`, `deleted Job default/build`).
   */
  readonly mayDiffer?: RegExp | undefined;
}
