import type { Misfit } from "../../operator/daemons/pod/pod-fit.ts";
import { counted, sayObjects } from "../../operator/text.ts";
import { linkTo } from "../frame/printable.ts";
import { saySize } from "../frame/terminal.ts";
import type { Room, Shortage } from "./room.ts";

const daemonsOf = {
  manifest: `a mon, a mgr and an OSD of ${linkTo("manifests/cluster.yaml")}`,
  chart: "a mon, a mgr, an OSD and an MDS with the defaults of the chart rook-ceph-cluster",
} as const;

const seePage = "see docs/install/profiles.md";

const sayCpus = (count: number) => counted(count, "CPU");

function sayMisfit(misfit: Misfit): string {
  if (misfit.type === "resources") return `too little ${misfit.resource}`;
  return misfit.type === "tolerations" ? misfit.taint : misfit.type;
}

/** How many nodes can take a cluster of this size. */
export function explainRoom(size: keyof typeof daemonsOf, { nodes, misfits }: Room): string {
  return `${nodes - misfits.length} of ${nodes} nodes can run ${daemonsOf[size]}`;
}

/**
 * The same if they are too few, with a size that fits. `small` is the room for the profile for
 * small nodes.
 */
export function explainLackOfRoom(size: keyof typeof daemonsOf, room: Room, small: Room): string {
  const { needed, requests, misfits } = room;
  return [
    `${explainRoom(size, room)}, which needs ${needed}`,
    `these request ${sayCpus(requests.cpu)} and ${saySize(requests.memory)}`,
    ...(misfits.length > 0
      ? [
          `unsuitable nodes: ${sayObjects(misfits.map(({ node, misfit }) => `${node} (${sayMisfit(misfit)})`))}`,
        ]
      : []),
    small.isEnough
      ? `the profile for small nodes would fit: ${seePage}`
      : `${linkTo("manifests/cluster-test.yaml")} runs on one small node`,
  ].join("; ");
}

/** Compares the Pod's request with a node, and names a remedy. */
export function explainShortage({
  pod,
  runsOn,
  node,
  resource,
  requested,
  allocatable,
  ofCluster,
  profileHelps,
}: Shortage): string {
  const say = resource === "cpu" ? sayCpus : saySize;
  const name = `Pod ${pod.namespace}/${pod.name}`;
  const subject = runsOn === undefined ? name : `if ${runsOn} fails, no node takes ${name}: it`;
  const request = `${subject} requests ${say(requested)}${resource === "cpu" ? "" : " of memory"}`;
  const taken = `the Pods in namespace ${ofCluster.namespace} request ${say(ofCluster.requested)}`;
  const remedy = profileHelps
    ? `with the requests of the profile for small nodes it would fit: ${seePage}`
    : "lower the requests, or free resources on a node";
  return `${request}, but ${node} can allocate ${say(allocatable)}, of which ${taken}; ${remedy}`;
}
