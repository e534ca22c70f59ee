import type { Node } from "../../kube/index.ts";
import type { Trouble } from "./trouble.ts";

/** Why a node runs no Pods; undefined if it is ready or no kubelet reports its status. */
export function nodeTrouble(node: Node): Trouble | undefined {
  const ready = node.status?.conditions?.find((c) => c.type === "Ready");
  if (ready === undefined || ready.status === "True") return undefined;
  return {
    what: "is not ready",
    since: ready.lastTransitionTime ? Date.parse(ready.lastTransitionTime) : undefined,
    detail: ready.message,
    help: "bring the node back up; if it is permanently lost, delete its Node object",
  };
}
