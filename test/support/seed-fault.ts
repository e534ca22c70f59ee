import { type AnyFaultKind, runWorkload, type Scenario, type Workload } from "jackdaw/crashtest";
import type { Kind, KubeObject } from "jackdaw/kube";
import type { ControllerManager, Operator, ReconcileFunction } from "jackdaw/runtime";

/** Changes a reconciler. It is called once in each process. */
export type Spoil<T extends KubeObject> = (reconcile: ReconcileFunction<T>) => ReconcileFunction<T>;

/** The operator with a fault in its reconciler of one kind. */
export function withFault<T extends KubeObject>(
  { name, setup }: Operator,
  spoiled: Kind<T>,
  spoil: Spoil<T>,
): Operator {
  const spoiling =
    (manager: ControllerManager): ControllerManager["controller"] =>
    (kind, settings) => {
      const builder = manager.controller(kind, settings);
      const reconcile = builder.reconcile.bind(builder);
      if (kind.kind === spoiled.kind)
        builder.reconcile = (fn) => reconcile(spoil(fn as never) as never);
      return builder;
    };
  return { name, setup: (manager) => setup({ ...manager, controller: spoiling(manager) }) };
}

/** The problems of the selected plans, each as `plan: problem`. */
export async function problemsOf<S>(
  scenario: Omit<Scenario<S>, "workloads">,
  workload: Workload<S, AnyFaultKind>,
  plans: string,
): Promise<string[]> {
  const { failures } = await runWorkload(scenario, workload, plans);
  return failures.flatMap(({ plan, problems }) => problems.map((problem) => `${plan}: ${problem}`));
}
