// Tells planned work from a failure. Each rule needs a sign of that work, and ends after the time
// that the work may take.

import { withDefaults } from "../../../api/ceph-cluster/defaults.ts";
import { knowsAes256k, parseCephVersion } from "../../../ceph/ceph-version.ts";
import { fenceTrouble, nodeTrouble } from "../../../daemons/diagnosis/node-trouble.ts";
import type { Trouble } from "../../../daemons/diagnosis/trouble.ts";
import { generationOf, keyRecordOf } from "../../../daemons/key-record.ts";
import { labelled, withHostname } from "../../../daemons/lookups.ts";
import { hasEnded, readySince, runningSince, timeOf } from "../../../daemons/pod/pods.ts";
import {
  hostnameOf,
  matchesAffinity,
  untoleratedTaint,
} from "../../../daemons/pod/schedulable-nodes.ts";
import { apps, closureOf } from "../../../kinds/ceph-cluster/for-commands.ts";
import type { KubeObject, Node, Pod, Stored } from "../../../kube/index.ts";
import type { OperatorState } from "../rules/operator.ts";
import { hasJustStarted } from "./observe/restarts.ts";
import type { Observed } from "./observe.ts";
import { patienceMs } from "./problem.ts";
import { claimsOnNodes } from "./problems/claims.ts";
import { objectStates } from "./problems/object-states.ts";

/** Milliseconds within which a new Pod of the operator has pulled its image, and is ready. */
const operatorStartMs = 300_000;
/** Milliseconds within which a node that is ready again loses its taints, and starts its Pods. */
const returnMs = 120_000;
/** Milliseconds by which the taint with the time of a cordon may follow the first eviction. */
const taintDelayMs = 10_000;
/** Milliseconds within which the mons notice that one has come or gone, and elect a leader. */
const electionMs = 30_000;
/** Milliseconds after the last restart within which the operator changes the type of tickets. */
const ticketsMs = 120_000;

/** Milliseconds for which a drained node may stay away. */
export const maintenanceMsOf = ({ cluster }: Observed): number =>
  withDefaults(cluster?.spec ?? {}).disruptionManagement.osdMaintenanceTimeoutMs;

const schedulingOf = ({ status }: Pod) =>
  status?.conditions?.find(({ type }) => type === "PodScheduled");

/** When a Pod got its node, in milliseconds since 1970; 0 if it has none, or does not say. */
export function scheduledAt(pod: Pod): number {
  const scheduling = schedulingOf(pod);
  return scheduling?.status === "True" ? (timeOf(scheduling.lastTransitionTime) ?? 0) : 0;
}

/** Whether a node has just become ready, while this Pod was waiting for it. */
export function hasJustReturned({ now }: Observed, node: Node, pod: Pod): boolean {
  const ready = node.status?.conditions?.find(({ type }) => type === "Ready");
  const since = timeOf(ready?.lastTransitionTime) ?? 0;
  return ready?.status === "True" && readySince(pod) < since && now - since < returnMs;
}

/** A cordoned node may be off, unless it has failed first, or still has applications' volumes. */
function isInMaintenance(seen: Observed, node: Stored<Node>): boolean {
  if (!node.spec?.unschedulable || fenceTrouble(node) !== undefined) return false;
  const lost = nodeTrouble(node);
  if (lost === undefined) return true;
  const hasFailedFirst = (lost.since ?? 0) < (closureOf(node)?.since ?? 0);
  return !hasFailedFirst && claimsOnNodes(seen, [node]).length === 0;
}

const hostnameFor = ({ spec }: Pod) => spec?.nodeSelector?.["kubernetes.io/hostname"];

/** The nodes that a Pod without a node may get; none once it has waited longer than a drain may. */
function awaitedNodes(seen: Observed, pod: Pod): Stored<Node>[] {
  if (pod.spec?.nodeName || seen.now - readySince(pod) >= maintenanceMsOf(seen)) return [];
  const hostname = hostnameFor(pod);
  const nodes = hostname === undefined ? seen.nodes : withHostname(seen.nodes, hostname);
  return nodes.filter((node) => matchesAffinity(node, pod.spec?.affinity));
}

/** The nodes in maintenance for which a Pod waits; none if its absence blocks their own drain. */
export function drainedNodesOf(seen: Observed, pod: Pod): Stored<Node>[] {
  const isBlocked = (node: Stored<Node>) =>
    seen.drains.some(
      ({ hostnames, missing }) =>
        hostnames.includes(hostnameOf(node)) &&
        missing.some(({ metadata }) => metadata.uid === pod.metadata.uid),
    );
  // a cordon from long ago, or a later one, has not evicted a Pod that may run on several nodes
  const hasEvicted = (node: Node) => {
    const afterMs = readySince(pod) - (closureOf(node)?.since || readySince(pod));
    const isRefused = schedulingOf(pod)?.status === "False";
    return isRefused && afterMs > -taintDelayMs && afterMs < maintenanceMsOf(seen);
  };
  return awaitedNodes(seen, pod)
    .filter((node) => isInMaintenance(seen, node) && !isBlocked(node))
    .filter((node) => hostnameFor(pod) !== undefined || hasEvicted(node));
}

/** Whether the scheduler has refused a Pod for a cordon or a taint that is gone, or about to go. */
export function awaitsScheduler(seen: Observed, pod: Pod): boolean {
  const { message = "" } = schedulingOf(pod) ?? {};
  const open = awaitedNodes(seen, pod).filter(
    (node) =>
      nodeTrouble(node) === undefined && closureOf(node, pod.spec?.tolerations) === undefined,
  );
  if (open.length === 0) return false;
  const hasCordon = seen.nodes.some(({ spec }) => spec?.unschedulable);
  if (message.includes("unschedulable") && !hasCordon) return true;
  const [reasons = ""] = message.split("preemption:");
  const isOnlyClosed =
    /unschedulable|untolerated taint/.test(reasons) &&
    reasons
      .split(", ")
      .every((each) => /unschedulable|untolerated taint|Pod's node affinity/.test(each));
  const isOwnAndFree = (node: Node) =>
    hostnameFor(pod) !== undefined &&
    untoleratedTaint(node, pod.spec?.tolerations ?? []) === undefined;
  return (
    isOnlyClosed && open.some((node) => isOwnAndFree(node) || hasJustReturned(seen, node, pod))
  );
}

/** Whether a daemon's Pod waits for the end of a maintenance, or for the scheduler after it. */
export const hasDrainedDaemons = (seen: Observed): boolean =>
  seen.pods.some((pod) => drainedNodesOf(seen, pod).length > 0 || awaitsScheduler(seen, pod));

/** Whether Kubernetes is replacing the operator's Pod, and nothing has gone wrong with that. */
export function isOperatorStarting({ operator, now }: Observed, state: OperatorState): boolean {
  if (state.type !== "down" || !state.isOnlyUnready) return false;
  const pods = (operator?.pods ?? []).filter((pod) => !hasEnded(pod));
  const staying = pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const containers = staying.flatMap(({ status }) => status?.containerStatuses ?? []);
  if (containers.some(({ restartCount }) => restartCount > 0)) return false;
  const changes =
    pods.length > 0
      ? pods.map(({ metadata }) => metadata.deletionTimestamp ?? metadata.creationTimestamp)
      : [
          operator?.deployment?.metadata.creationTimestamp,
          ...(operator?.deployment?.status?.conditions ?? []).map((each) => each.lastUpdateTime),
        ];
  return changes.some((at) => now - (timeOf(at) ?? 0) < operatorStartMs);
}

/** Whether a Pod only fails the probe that waits for its start, and may still do so. */
export function isStartingSlowly(
  { now }: Observed,
  pod: Pod,
  trouble: Trouble | undefined,
): boolean {
  // the event of a failed probe can arrive before the Pod's status shows a running container
  const since = runningSince(pod) ?? readySince(pod);
  return trouble?.code === "failsProbe" && hasJustStarted(pod, now, since);
}

/** Whether the Pod of a mon is being replaced, so that the mons may be electing a leader. */
export function isMonRestarting({ workloads, deployments, now }: Observed): boolean {
  const createdAt = ({ metadata }: KubeObject) => timeOf(metadata.creationTimestamp) ?? 0;
  return labelled(workloads.pods, "app", apps.mon).some((pod) => {
    const { deletionTimestamp, labels } = pod.metadata;
    const [deployment] = labelled(deployments, "mon", labels?.["mon"] ?? "");
    const isSuccessor =
      deployment !== undefined && createdAt(pod) - createdAt(deployment) > electionMs;
    const started = hasJustStarted(pod, now) ? runningSince(pod) : undefined;
    const changed = timeOf(deletionTimestamp) ?? (isSuccessor ? (started ?? createdAt(pod)) : 0);
    return now - changed < electionMs;
  });
}

/** Whether daemons are being updated, or have just been. A drain changes no Deployment. */
function isRollingOut(seen: Observed): boolean {
  if (objectStates(seen).some(({ reason }) => /^(Updating|RotatingKeys)/.test(reason))) return true;
  return seen.deployments
    .flatMap(({ status }) => status?.conditions ?? [])
    .filter(({ type }) => type === "Progressing")
    .some(({ lastUpdateTime }) => seen.now - (timeOf(lastUpdateTime) ?? 0) < patienceMs);
}

/** Whether the spec requests keys of the type aes256k that a daemon may have yet to get. */
function requestsSecureKeys(seen: Observed): boolean {
  const { cluster } = seen;
  const { isRotated, generation, type } = withDefaults(cluster?.spec ?? {}).security.cephx.daemon;
  if (!isRotated || type === "aes") return false;
  const record = keyRecordOf(cluster?.status?.cephx?.osd);
  if (generation > generationOf(record)) return true;
  // a request stays in the spec, also one that an older Ceph has met with keys of the type aes
  const version = parseCephVersion(record?.keyCephVersion ?? "");
  return version !== undefined && knowsAes256k(version) && isRollingOut(seen);
}

/**
 * Whether the operator is replacing the daemons' insecure keys, or updates Ceph before that. If
 * this work stalls, its object is a fault.
 */
export function isReplacingKeys(seen: Observed): boolean {
  if (!requestsSecureKeys(seen)) return false;
  return objectStates(seen)
    .filter(({ definition }) => (definition.daemonTypes ?? []).length > 0)
    .some(({ isReady, isProgressing, since = 0 }) =>
      isReady ? seen.now - since < ticketsMs : isProgressing,
    );
}
