import type { Deployment, Named, PodDisruptionBudget } from "../../kube/index.ts";
import { isAsleep } from "./asleep.ts";
import type { BuildContext } from "./context.ts";
import { ownedBy } from "./metadata.ts";
import { creationFailure } from "./pods.ts";

/** Terms of a PodDisruptionBudget. */
export interface BudgetTerms {
  readonly name: string;
  /** Its own labels; the same as `selected` unless set. */
  readonly labels?: Readonly<Record<string, string>>;
  readonly selected: Readonly<Record<string, string>>;
  readonly allowed: { readonly maxUnavailable: number } | { readonly minAvailable: number };
}

/**
 * Builds every budget of the operator. A Pod that is not ready may always be evicted, so that a
 * broken daemon does not block a drain.
 */
export function budgetOf(
  context: BuildContext,
  { name, selected, labels = selected, allowed }: BudgetTerms,
): Named<PodDisruptionBudget> {
  return {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: ownedBy(context, name, labels),
    spec: {
      ...allowed,
      selector: { matchLabels: selected },
      unhealthyPodEvictionPolicy: "AlwaysAllow",
    },
  };
}

/**
 * The budget for daemons of which some may sleep. Kubernetes counts the ready Pod of a sleeping
 * daemon as available, so the budget must keep one more Pod for each.
 */
export function keepingSleepers(
  budget: PodDisruptionBudget,
  deployments: readonly Deployment[],
): PodDisruptionBudget {
  const sleeping = deployments
    .filter(isAsleep)
    .reduce((sum, { status }) => sum + (status?.readyReplicas ?? 0), 0);
  const { minAvailable } = budget.spec ?? {};
  if (sleeping === 0 || typeof minAvailable !== "number") return budget;
  return { ...budget, spec: { ...budget.spec, minAvailable: minAvailable + sleeping } };
}

/**
 * Whether a budget with `maxUnavailable` misses this daemon while it is away. Kubernetes finds the
 * expected Pods through those that exist, so it misses no daemon whose Pod it refuses to create.
 */
export function isExpectedByBudgets(deployment: Deployment): boolean {
  return deployment.spec?.replicas !== 0 && creationFailure(deployment) === undefined;
}
