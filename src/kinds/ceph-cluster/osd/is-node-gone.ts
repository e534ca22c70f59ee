import { hostnameOf } from "../../../daemons/pod/schedulable-nodes.ts";
import type { World } from "../pass/world.ts";
import type { PlacedOsd } from "../storage/placed-osd.ts";

/** Whether Kubernetes no longer has the node of an OSD. A portable one has none of its own. */
export function isNodeGone({ nodes }: Pick<World, "nodes">, { hostname, claims }: Pick<PlacedOsd, "hostname" | "claims">): boolean {
  return claims?.isPortable !== true && !nodes.some((node) => hostnameOf(node) === hostname);
}

/** Whether the disk of an OSD may be on another node now. */
export const mayHaveMoved = (world: Pick<World, "nodes">, osd: PlacedOsd): boolean => osd.claims === undefined && isNodeGone(world, osd);
