// Tells planned work from a failure. Each rule needs a sign of that work, and ends after the time
// that the work may take.

import {
  type Deployment,
  type Job,
  jobEnd,
  type KubeObject,
  type Node,
  type Pod,
  type Stored,
} from "../../library/kube/index.ts";
import { withDefaults } from "../../operator/api/ceph-cluster/defaults.ts";
import { knowsAes256k, parseCephVersion } from "../../operator/ceph/ceph-version.ts";
import { daemonIndex } from "../../operator/ceph/daemon-letters.ts";
import { apps, closureOf } from "../../operator/cluster/for-commands.ts";
import { isStopped, stateOf } from "../../operator/daemons/daemon-state.ts";
import { generationOf, keyRecordOf } from "../../operator/daemons/keys/key-record.ts";
import { appOf } from "../../operator/daemons/labels.ts";
import { belongingTo, labelled, withHostname } from "../../operator/daemons/lookups.ts";
import { monConfirmation, replaceMonAnnotation } from "../../operator/daemons/mon-request.ts";
import {
  appliedAt,
  hasEnded,
  isReady,
  readySince,
  runningSince,
  timeOf,
  unreadySince,
} from "../../operator/daemons/pod/pods.ts";
import {
  hostnameOf,
  matchesAffinity,
  untoleratedTaint,
} from "../../operator/daemons/pod/schedulable-nodes.ts";
import { fenceTrouble, nodeTrouble } from "../../operator/daemons/trouble/node-trouble.ts";
import { isPodInTheWay, lacksRoom } from "../../operator/daemons/trouble/pod-trouble.ts";
import type { Trouble } from "../../operator/daemons/trouble/trouble.ts";
import { isRook, type OperatorState } from "../rules/operator.ts";
import { hasJustStarted } from "./observe/restarts.ts";
import type { Observed } from "./observe.ts";
import { patienceMs } from "./problem.ts";
import { claimsOnNodes } from "./problems/claims.ts";
import { objectStates } from "./problems/object-states.ts";

/** Milliseconds within which a new Pod of the operator has pulled its image, and is ready. */
const operatorStartMs = 300_000;
/** Milliseconds within which a node that is ready again loses its taints, and starts its Pods. */
const returnMs = 120_000;
/** Milliseconds within which the scheduler places a Pod that fits. */
const schedulingMs = 2000;
/** Milliseconds within which a Pod ends, and the scheduler gives its node to the next. */
const handoverMs = 90_000;
/** Milliseconds within which a deleted Pod is killed, and the scheduler tries its successor again. */
const deletionMs = 40_000;
/** Milliseconds by which the taint with the time of a cordon may follow the first eviction. */
const taintDelayMs = 10_000;
/** Milliseconds within which the mons notice that one has come or gone, and elect a leader. */
const electionMs = 30_000;
/** Milliseconds for which the stop and the start of a mon, with an election each, may silence Ceph. */
const silenceMs = 2 * electionMs;
/** Milliseconds after the last restart within which the operator changes the type of tickets. */
const ticketsMs = 120_000;

/** Milliseconds for which a drained node may stay away. */
export const maintenanceMsOf = ({ cluster }: Observed): number =>
  withDefaults(cluster?.spec ?? {}).disruptionManagement.osdMaintenanceTimeoutMs;

const schedulingOf = ({ status }: Pod) =>
  status?.conditions?.find(({ type }) => type === "PodScheduled");

/**
 * When a Pod that had to wait for a node got one, in milliseconds since 1970; else 0. A Pod that
 * got its node at once is merely new, which is no sign of progress.
 */
export function scheduledAt(pod: Pod): number {
  const scheduling = schedulingOf(pod);
  const at = scheduling?.status === "True" ? (timeOf(scheduling.lastTransitionTime) ?? 0) : 0;
  return at - (timeOf(pod.metadata.creationTimestamp) ?? 0) > schedulingMs ? at : 0;
}

function deploymentOfPod({ deployments }: Observed, pod: Pod) {
  const id = pod.metadata.labels?.["ceph_daemon_id"] ?? "";
  return labelled(deployments, "ceph_daemon_id", id).find((each) => appOf(each) === appOf(pod));
}

function progressOfDaemon(seen: Observed, pod: Pod) {
  return deploymentOfPod(seen, pod)?.status?.conditions?.find(({ type }) => type === "Progressing");
}

/**
 * Since when the daemon of an unready Pod is away, in milliseconds since 1970. Its Deployment and
 * the nodes for which it waits outlive the Pod, so a new Pod does not start this time again.
 */
export function absentSince(seen: Observed, pod: Pod, awaited: readonly Node[] = []): number {
  const deployment = deploymentOfPod(seen, pod);
  const earlier = [
    deployment && stateOf(deployment, seen).awaySince,
    ...awaited.map((node) => nodeTrouble(node)?.since),
  ].filter((at) => at !== undefined);
  return Math.min(unreadySince(pod, seen.now), ...earlier);
}

/**
 * Since when that daemon has been trying to start. Only a new chance starts this time again: a
 * roll-out, the return of its node, or the end of its wait for a node.
 */
export function startingSince(seen: Observed, pod: Pod, node: Node | undefined): number {
  const rolledOut = progressOfDaemon(seen, pod)?.lastUpdateTime;
  const ready = node?.status?.conditions?.find(({ type }) => type === "Ready");
  const chance = Math.max(timeOf(rolledOut) ?? 0, timeOf(ready?.lastTransitionTime) ?? 0);
  // Kubernetes also updates the condition when a roll-out misses its deadline
  const taken = Math.min(chance, unreadySince(pod, seen.now));
  return Math.max(absentSince(seen, pod), taken, scheduledAt(pod));
}

/**
 * Whether a new Pod may wait for its predecessor to end. Two mons cannot share a node, and neither
 * can two RGWs on the host network. A Pod that a user has deleted also keeps its memory until then.
 */
export function awaitsPredecessor(seen: Observed, pod: Pod, trouble: Trouble | undefined): boolean {
  if (trouble?.code !== "unschedulable") return false;
  const { detail = "" } = trouble;
  const absentMs = seen.now - absentSince(seen, pod);
  const isRolledOut = progressOfDaemon(seen, pod)?.reason === "NewReplicaSetAvailable";
  if (!isRolledOut) return isPodInTheWay(detail) && absentMs < handoverMs;
  return (isPodInTheWay(detail) || lacksRoom(detail)) && absentMs < deletionMs;
}

/** Whether the operator has taken this mon out of the monmap, upon which the mon exits. */
export function isMonLeaving(seen: Observed, deployment: Deployment): boolean {
  const { ceph, cluster } = seen;
  if (appOf(deployment) !== apps.mon || ceph.type !== "answered") return false;
  const { quorum_names, monmap } = ceph.health.status;
  const { labels, annotations } = deployment.metadata;
  const id = labels?.["mon"] ?? "";
  if (quorum_names.length < monmap.num_mons || quorum_names.includes(id)) return false;
  const conditions = cluster?.status?.conditions ?? [];
  const reasons = conditions.map(({ reason }) => reason);
  // an earlier step may give the reason, but a mon with a successor in the monmap cannot be joining
  const isAtWork = conditions.some(
    ({ type, status }) => type === "Progressing" && status === "True",
  );
  const hasSuccessor = quorum_names.some(
    (name) =>
      daemonIndex(name) > daemonIndex(id) && labelled(seen.deployments, "mon", name).length > 0,
  );
  if (isAtWork && hasSuccessor && !isRook(seen)) return true;
  // a successor that fails to start is not in the monmap either
  const isRequested = annotations?.[replaceMonAnnotation] === monConfirmation(id);
  return reasons.includes("RemovingMon") || (isRequested && reasons.includes("ReplacingMon"));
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
    .filter((node) => seen.now - absentSince(seen, pod, [node]) < maintenanceMsOf(seen))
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

/** Whether each mon is in quorum, or has just got its node back after a maintenance. */
export function areMonsReturning(seen: Observed): boolean {
  const { ceph, deployments, workloads, now } = seen;
  if (ceph.type !== "answered") return false;
  const isReturning = (pod: Pod) => awaitsScheduler(seen, pod) || now - scheduledAt(pod) < returnMs;
  const pods = labelled(workloads.pods, "app", apps.mon);
  return labelled(deployments, "app", apps.mon)
    .map(({ metadata }) => metadata.labels?.["mon"] ?? "")
    .filter((id) => !ceph.health.status.quorum_names.includes(id))
    .every((id) => labelled(pods, "mon", id).some(isReturning));
}

/** Whether a daemon's Pod waits for the end of a maintenance, or for the scheduler after it. */
export const hasDrainedDaemons = (seen: Observed): boolean =>
  seen.pods.some((pod) => drainedNodesOf(seen, pod).length > 0 || awaitsScheduler(seen, pod));

/** Whether a Job has just failed because a drain took its Pod. The operator then starts it again. */
export function wasJobEvicted(
  { causes, workloads, nodes, now }: Observed,
  job: Stored<Job>,
): boolean {
  const failure = jobEnd(job, "Failed");
  if (failure?.reason !== "BackoffLimitExceeded") return false;
  const hasLostPod = belongingTo([...causes.jobPods, ...workloads.pods], job).every(
    ({ metadata }) => metadata.deletionTimestamp !== undefined,
  );
  const isRecent = now - (timeOf(failure.lastTransitionTime) ?? 0) < handoverMs;
  const isDraining = nodes.some((node) => now - (closureOf(node)?.since ?? 0) < patienceMs);
  return hasLostPod && isRecent && isDraining;
}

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

/** Whether a Pod has started only now, minutes after its creation, as when its node returns. */
function hasStartedLate({ now }: Observed, pod: Pod): boolean {
  const started = runningSince(pod) ?? 0;
  const created = timeOf(pod.metadata.creationTimestamp) ?? started;
  return now - started < electionMs && started - created > returnMs;
}

/** Whether so many mons have been away for minutes that the others have had no quorum. */
function haveMonsBeenAway(seen: Observed): boolean {
  const away = labelled(seen.pods, "app", apps.mon)
    .filter((pod) => !isReady(pod) && !hasEnded(pod))
    .filter((pod) => seen.now - absentSince(seen, pod) > returnMs);
  const returned = labelled(seen.workloads.pods, "app", apps.mon).filter(
    (pod) => isReady(pod) && hasStartedLate(seen, pod),
  );
  const absent = away.length + returned.length;
  return absent * 2 >= labelled(seen.deployments, "app", apps.mon).length;
}

/** Whether a mon has just joined or got another Pod, so that the mons may be electing a leader. */
export function isMonRestarting(seen: Observed): boolean {
  if (haveMonsBeenAway(seen)) return false;
  const { workloads, deployments, now } = seen;
  const createdAt = ({ metadata }: KubeObject) => timeOf(metadata.creationTimestamp) ?? 0;
  const mons = labelled(deployments, "app", apps.mon);
  return labelled(workloads.pods, "app", apps.mon).some((pod) => {
    const { deletionTimestamp } = pod.metadata;
    const isSuccessor = mons.some((mon) => createdAt(pod) - createdAt(mon) > electionMs);
    const started = hasJustStarted(pod, now) ? runningSince(pod) : undefined;
    const changed = timeOf(deletionTimestamp) ?? (isSuccessor ? (started ?? createdAt(pod)) : 0);
    return now - changed < electionMs;
  });
}

/**
 * Whether something shows that Ceph has answered within the last minute: the CephCluster was Ready,
 * Rook has noted a change of its health, or a roll-out has reached a mon. A mon's start does not show
 * that, because mons also start in the middle of an outage.
 */
export function hasJustAnswered({ cluster, deployments, now }: Observed): boolean {
  const ready = cluster?.status?.conditions?.find(({ type }) => type === "Ready");
  const mons = labelled(deployments, "app", apps.mon);
  // a failover also writes the mons' Deployments, but it follows a fault
  const mayFailOver =
    mons.length > withDefaults(cluster?.spec ?? {}).mon.count || mons.some(isStopped);
  return [
    timeOf(ready?.lastTransitionTime),
    timeOf(cluster?.status?.ceph?.lastChanged),
    ...(mayFailOver ? [] : mons.map(appliedAt)),
  ].some((at = 0) => now - at < silenceMs);
}

/** Whether the operator reports that it changes the monmap. Each such change starts an election. */
export const isChangingMons = (seen: Observed): boolean =>
  objectStates(seen).some(({ reason }) => reason === "ReplacingMon" || reason === "RemovingMon");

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
