import type { Deployment, Named, PodDisruptionBudget } from "../../kube/index.ts";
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
 * Whether a budget with `maxUnavailable` misses this daemon while it is away. Kubernetes finds the
 * expected Pods through those that exist, so it misses no daemon whose Pod it refuses to create.
 */
export function isExpectedByBudgets(deployment: Deployment): boolean {
  return deployment.spec?.replicas !== 0 && creationFailure(deployment) === undefined;
}
