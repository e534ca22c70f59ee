import {
  PodDisruptionBudget as BudgetKind,
  Deployment,
  type Pod,
  type PodDisruptionBudget,
} from "../../kube/kinds.ts";
import { specSelector } from "../api/selectors.ts";
import type { SimObject } from "../api/sim-object.ts";
import { controllerOf, isStaying } from "./owned.ts";
import { isPodReady } from "./replicas.ts";
import { ReplicaSet, type TypedStore } from "./sim-kinds.ts";

/** Milliseconds after which the controller no longer expects the deletion of an evicted Pod. */
const deletionMs = 120_000;

/**
 * The disruption controller: computes how many of the selected Pods may be evicted now. The
 * expected number of Pods is the replicas of their Deployments. An evicted Pod that still exists
 * does not count as healthy for `deletionMs`.
 */
export function reconcileBudget(
  store: TypedStore,
  budget: PodDisruptionBudget,
  pods: readonly Pod[],
  now: number,
): void {
  const selects = specSelector(budget.spec?.selector);
  const selected = pods.filter((pod) => selects(pod as unknown as SimObject));
  const evicted = Object.fromEntries(
    Object.entries(budget.status?.disruptedPods ?? {}).filter(
      ([name, at]) =>
        now - Date.parse(at) < deletionMs &&
        selected.some((pod) => pod.metadata.name === name && isStaying(pod)),
    ),
  );
  const healthy = selected.filter(
    (pod) => isStaying(pod) && isPodReady(pod) && evicted[pod.metadata.name ?? ""] === undefined,
  ).length;
  // no controller replaces a deleted Pod that has no owner
  const counted = selected.filter((pod) => isStaying(pod) || controllerOf(pod) !== undefined);
  const expected = expectedOf(store, counted);
  const { maxUnavailable, minAvailable } = budget.spec ?? {};
  const desired =
    maxUnavailable !== undefined
      ? Math.max(0, expected - countOf(maxUnavailable, expected))
      : countOf(minAvailable ?? 0, expected);
  store.setStatus(BudgetKind, budget, {
    currentHealthy: healthy,
    desiredHealthy: desired,
    disruptionsAllowed: Math.max(0, healthy - desired),
    expectedPods: expected,
    observedGeneration: budget.metadata.generation ?? 1,
    ...(Object.keys(evicted).length === 0 ? {} : { disruptedPods: evicted }),
  });
}

/**
 * The total replicas of the Deployments of these Pods; a Pod without a Deployment counts as one.
 */
function expectedOf(store: TypedStore, pods: readonly Pod[]): number {
  const asked = new Map<string, number>();
  for (const pod of pods) {
    const { namespace = "", ownerReferences, uid = "" } = pod.metadata;
    const owner = ownerReferences?.find((o) => o.controller === true);
    const set =
      owner?.kind === "ReplicaSet"
        ? store.get(ReplicaSet, { namespace, name: owner.name })
        : undefined;
    const above = set?.metadata.ownerReferences?.find(
      (o) => o.controller === true && o.kind === "Deployment",
    );
    const deployment = above && store.get(Deployment, { namespace, name: above.name });
    if (deployment === undefined) asked.set(uid, 1);
    else asked.set(deployment.metadata.uid ?? "", deployment.spec?.replicas ?? 1);
  }
  return [...asked.values()].reduce((sum, count) => sum + count, 0);
}

/** A number, or a percentage of `all`, rounded up. */
function countOf(value: number | string, all: number): number {
  return typeof value === "number"
    ? value
    : value.endsWith("%")
      ? Math.ceil((Number.parseFloat(value) / 100) * all)
      : Number(value);
}
