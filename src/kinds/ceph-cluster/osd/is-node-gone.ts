import { hostnameOf } from "../../../daemons/pod/schedulable-nodes.ts";
import type { World } from "../pass/world.ts";

/** Whether Kubernetes no longer has the node of an OSD: its disk may be on another node now. */
export function isNodeGone({ nodes }: Pick<World, "nodes">, { hostname }: { readonly hostname: string }): boolean {
  return !nodes.some((node) => hostnameOf(node) === hostname);
}
