// An RGW on a node that has lost its peers still answers its probe, so the Service keeps sending it
// requests. The operator deletes its Pod. The successor prefers another node while that Pod ends.
// On the same node it would not become ready before the repair, and so would get no requests.

import {
  type Deployment,
  deleteStored,
  Node,
  namespaceOf,
  Pod,
  type Stored,
} from "../../../library/kube/index.ts";
import { type CephStatus, listedGateways } from "../../ceph/commands/cluster.ts";
import { osdDump } from "../../ceph/commands/osd.ts";
import { heldBy } from "../../daemons/daemon-state.ts";
import { selectedBy } from "../../daemons/lookups.ts";
import { podFit } from "../../daemons/pod/pod-fit.ts";
import { isReady, presentPods, timeOf } from "../../daemons/pod/pods.ts";
import { hasOwner, isOverdue } from "../../daemons/pod/stuck-pods.ts";
import {
  type Contacts,
  findSilentNodes,
  joinsWithinMs,
  missesSeveral,
  type SilentNodes,
  shouldHaveJoined,
} from "../../daemons/silent-nodes.ts";
import { done, type StepOutcome } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import { explainStore } from "./explain.ts";
import type { World } from "./observe.ts";

/** What the pass knows of a store's RGWs. `pods` are all Pods of the Ceph cluster. */
interface Gateways {
  readonly deployment: Deployment;
  readonly pods: readonly Stored<Pod>[];
  /** Whether an RGW has just answered the operator. */
  readonly hasAnswered: boolean;
  /** Whether a new Pod would find its Secrets, and could read its ceph.conf. */
  readonly canStart: boolean;
}

/** Deletes the Pods of RGWs whose node has lost its peers, those of one node at a time. */
export async function replaceCutOffGateways(
  { object, now, ceph: { status } }: World,
  { ceph, kube, record }: Act,
  gateways: Gateways,
): Promise<StepOutcome<never>> {
  const { deployment, pods } = gateways;
  const isEnding = (pod: Pod) =>
    pod.metadata.deletionTimestamp !== undefined && !isOverdue(pod, now);
  if (heldBy(deployment) !== undefined || selectedBy(pods, deployment).some(isEnding)) return done;
  const own = presentPods(pods, deployment).filter(hasOwner);
  if (own.every((pod) => contactWith(pod, status, now) === "fine")) return done;

  const [{ osds }, nodes] = await Promise.all([osdDump(ceph), kube.list(Node)]);
  const seen = { status, osds, pods, nodes, now };
  const silent = findSilentNodes(seen);
  const [[node, cutOff] = ["", []]] = Map.groupBy(
    chooseGateways(gateways, own, seen, silent),
    nodeOf,
  );
  for (const pod of cutOff) {
    await deleteStored(kube, Pod, pod);
    const fact = { pod: pod.metadata.name, node, missed: silent.get(node) ?? [] };
    const message = explainStore(object, { type: "cutOff", ...fact });
    record({ type: "Warning", reason: "RGWCutOff", message });
  }
  return done;
}

const nodeOf = ({ spec }: Pod): string => spec?.nodeName ?? "";

/**
 * `missed`: the active mgr does not list the RGW. `unknown`: the RGW does not become ready, or no
 * mgr keeps the list up to date. `fine`: it is listed, or has just started.
 */
function contactWith(pod: Pod, status: CephStatus, now: number): "fine" | "missed" | "unknown" {
  if (!isReady(pod))
    return now - (timeOf(pod.metadata.creationTimestamp) ?? now) < joinsWithinMs
      ? "fine"
      : "unknown";
  if (!shouldHaveJoined(pod, now)) return "fine";
  const listed = listedGateways(status)?.map(({ metadata }) => metadata?.pod_name);
  if (!status.mgrmap.available || listed === undefined) return "unknown";
  if (listed.includes(pod.metadata.name)) return "fine";
  return listed.includes(undefined) ? "unknown" : "missed";
}

/**
 * The Pods to delete:
 *
 * 1. Ceph hears no mon or OSD of the node, and misses either the RGW or several other daemons there.
 * 2. While another RGW serves, only those that are in the Service, and none if the mgr misses that
 *    RGW too.
 * 3. Otherwise only if none has answered, because then the mgr's list is wrong. And only if a
 *    successor could run elsewhere, because the present RGW would serve sooner after the repair.
 */
function chooseGateways(
  gateways: Gateways,
  own: readonly Stored<Pod>[],
  seen: Contacts & { readonly status: CephStatus },
  silent: SilentNodes,
): Stored<Pod>[] {
  const cutOff = own.filter((pod) => {
    const contact = contactWith(pod, seen.status, seen.now);
    if (contact === "fine") return false;
    return contact === "missed" ? silent.has(nodeOf(pod)) : missesSeveral(silent, nodeOf(pod));
  });
  const serving = own.filter((pod) => isReady(pod) && !cutOff.includes(pod));
  // a list that lacks those too proves nothing
  if (serving.some((pod) => contactWith(pod, seen.status, seen.now) === "missed")) return [];
  if (serving.length > 0) return cutOff.filter(isReady);
  if (gateways.hasAnswered || !gateways.canStart) return [];

  const { deployment, pods } = gateways;
  const fit = podFit(namespaceOf(deployment), seen.nodes, pods);
  const successor = {
    template: deployment.spec?.template ?? {},
    replaces: deployment.spec?.selector,
  };
  const isElsewhere = ({ metadata: { name } }: Stored<Node>) =>
    !missesSeveral(silent, name) && !cutOff.some((pod) => nodeOf(pod) === name);
  const hasNode = seen.nodes.some(
    (node) => isElsewhere(node) && fit(successor, node) === undefined,
  );
  return hasNode ? cutOff : [];
}
