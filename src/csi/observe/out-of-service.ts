import type { Node } from "../../kube/index.ts";

export type Taint = NonNullable<NonNullable<Node["spec"]>["taints"]>[number];

/**
 * With this taint, Kubernetes deletes a node's Pods and detaches its volumes without waiting for
 * its kubelet.
 */
export const outOfService = "node.kubernetes.io/out-of-service";

/** The policy in manifests/fencing.yaml allows the operator no other values. */
const ownPrefix = "jackdaw-";

/** The taint that the operator sets. Its value names the boot that was fenced. */
export function taintFor(bootID: string): Taint {
  return {
    key: outOfService,
    value: `${ownPrefix}${bootID.replace(/\W/g, "-")}`,
    effect: "NoExecute",
  };
}

/** Whether the operator has set this taint. */
export const isOwnTaint = ({ key, value }: Taint): boolean =>
  key === outOfService && value?.startsWith(ownPrefix) === true;

/** Whether the operator has taken the node out of service. */
export const hasOwnTaint = (node: Node | undefined): boolean =>
  node?.spec?.taints?.some(isOwnTaint) === true;

/** Whether the operator or a person has. */
export const isOutOfService = ({ spec }: Node): boolean =>
  spec?.taints?.some(({ key }) => key === outOfService) === true;

/**
 * Since when the node's kubelet has not reported; undefined if it reports, and so can unmount
 * volumes itself.
 */
export function silentSince({ status }: Node): number | undefined {
  const ready = status?.conditions?.find(({ type }) => type === "Ready");
  return ready?.status === "Unknown" ? Date.parse(ready.lastTransitionTime ?? "") : undefined;
}
