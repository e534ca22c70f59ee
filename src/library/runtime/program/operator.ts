import type { Container, PodSpec } from "../../kube/kinds.ts";
import type { ControllerManager } from "../manager/controller-manager.ts";

/** What the command `manifests` adds to the operator's Pod. `resources` replaces the default. */
export type OperatorPod = Pick<Container, "env" | "envFrom" | "resources" | "volumeMounts"> &
  Pick<PodSpec, "volumes">;

/** A named set of controllers. `runOperator` runs it as a program, and `crashTest` tests it. */
export interface Operator {
  /** See `ControllerManagerOptions.name`. */
  readonly name: string;
  /**
   * Declares the controllers. It is called once in each process, and must not use the cluster. If
   * it returns a promise, that is awaited.
   */
  readonly setup: (manager: ControllerManager) => unknown;
  /** Variables, volumes and resources for its Deployment. */
  readonly pod?: OperatorPod | undefined;
}

/**
 * Defines an operator.
 *
 * @example
 * const widgets = defineOperator("widgets", (manager) => {
 *   manager.controller(Widget).reconcile((widget, { log }) => log.info("Seen", { size: widget.spec.size }));
 * });
 */
export function defineOperator(
  name: string,
  setup: Operator["setup"],
  options: Pick<Operator, "pod"> = {},
): Operator {
  return { name, setup, ...options };
}
