import type { Node } from "../../../library/kube/index.ts";
import {
  isNodeReady,
  matchesAffinity,
  untoleratedTaint,
} from "../../daemons/pod/schedulable-nodes.ts";
import type { placementOf } from "./placement.ts";

export type MonPlacement = ReturnType<typeof placementOf>;

/**
 * Whether a mon could have run on the node. The operator does not wait for a node that is not
 * Ready: most likely it has no data of the cluster.
 */
export function mayHaveHadMon(node: Node, { affinity, tolerations = [] }: MonPlacement): boolean {
  const cordon = { key: "node.kubernetes.io/unschedulable", operator: "Exists" };
  return (
    isNodeReady(node) &&
    matchesAffinity(node, affinity) &&
    untoleratedTaint(node, [...tolerations, cordon]) === undefined
  );
}
