// Reads the disruption budgets for which a drain waits.

import {
  type Deployment,
  type Node,
  Pod,
  PodDisruptionBudget,
  type Stored,
} from "../../../library/kube/index.ts";
import {
  type ClosedBudget,
  closedBudgets,
  closedNodes,
  type ExhaustedBudget,
  exhaustedBudgets,
  lastingMs,
} from "../../../operator/cluster/for-commands.ts";
import { selects } from "../../../operator/daemons/pod/label-selector.ts";
import { hasEnded, isReady, unreadySince } from "../../../operator/daemons/pod/pods.ts";
import { isReleased } from "../../../operator/daemons/pod/stuck-pods.ts";
import { type Look, read } from "../../cluster/look.ts";

/** A budget for which a drain waits. */
export interface BlockedDrain extends ExhaustedBudget {
  /** Its Pods that are not ready, and so use it up. */
  readonly missing: readonly Stored<Pod>[];
}

interface ObserveDrainsInput {
  readonly nodes: readonly Stored<Node>[];
  readonly deployments: readonly Stored<Deployment>[];
  readonly pods: readonly Stored<Pod>[];
}

/**
 * Costs no request unless a node is cordoned or tainted, and lists all Pods only if a budget allows
 * no eviction.
 */
export async function observeDrains(
  look: Look,
  { nodes, deployments, pods: known }: ObserveDrainsInput,
): Promise<BlockedDrain[]> {
  const { kube, namespace } = look;
  if (closedNodes(nodes, deployments, known).size === 0) return [];
  const budgets =
    (await read(
      look,
      kube.list(PodDisruptionBudget, { namespace }),
      "whether a drain can continue",
    )) ?? [];
  if (budgets.every(({ status }) => status?.disruptionsAllowed !== 0)) return [];
  const pods =
    (await read(look, kube.list(Pod, { namespace, labels: { rook_cluster: namespace } }))) ?? [];
  const now = look.clock.now();
  const counted = pods.filter((pod) => !hasEnded(pod) && !isReleased(pod, { nodes, now }));
  const unready = counted.filter((pod) => !isReady(pod));
  // every drain uses a budget up for a while, until the Pod runs elsewhere or the operator has made
  // room
  const lasts = ({ missing }: BlockedDrain) =>
    missing.length === 0 || missing.some((pod) => now - unreadySince(pod, now) >= lastingMs);
  return exhaustedBudgets(budgets, { pods, nodes, now })
    .filter(({ hostnames }) => hostnames.length > 0)
    .map((budget) => {
      const selector = budgets.find(({ metadata }) => metadata.name === budget.name)?.spec
        ?.selector;
      return {
        ...budget,
        missing: unready.filter(({ metadata }) => selects(selector, metadata.labels)),
      };
    })
    .filter(lasts);
}

/** The budgets that only the operator would open again. */
export async function observeClosedBudgets(look: Look): Promise<ClosedBudget[]> {
  const listing = look.kube.list(PodDisruptionBudget, { namespace: look.namespace });
  const budgets = (await read(look, listing, "whether a drain can continue")) ?? [];
  return closedBudgets(budgets);
}
