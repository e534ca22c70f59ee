// If a node is not Ready, Kubernetes replaces its mgrs and MDSs, although they may still run. The
// mons list only one process of a name, and drop the other one. That one starts itself again and
// displaces the first, without end. It has to log in for that, so a new key ends the fight.

import type { Node, Pod } from "../../../library/kube/index.ts";
import { keyCreatedAt } from "../../ceph/cephx-key.ts";
import { named } from "../lookups.ts";
import { hasEnded, runningSince } from "../pod/pods.ts";
import { isNodeReady } from "../pod/schedulable-nodes.ts";
import { hasOwner } from "../pod/stuck-pods.ts";

/** The annotation of a Pod's template with which `kubectl rollout restart` replaces the Pod. */
export const restartAnnotation = "kubectl.kubernetes.io/restartedAt";

/** The value of `restartAnnotation` for Pods that start with this key: the key's creation time. */
export function restartTimeFor(key: string): string {
  return new Date(keyCreatedAt(key)).toISOString();
}

/** The Pods of a mgr or an MDS, and the process that the mons list under its name. */
export interface Processes {
  /** All that its Deployment selects. */
  readonly pods: readonly Pod[];
  readonly nodes: readonly Node[];
  /**
   * Undefined if the mons list none. `podName` is undefined for a process outside Kubernetes, and
   * `pod` if no Pod of the namespace has that name.
   */
  readonly listed:
    | { readonly podName: string | undefined; readonly pod: Pod | undefined }
    | undefined;
  /** The mons' last election, in milliseconds since 1970. */
  readonly quorumSince: number;
  /** Milliseconds since 1970. */
  readonly now: number;
}

/** A listed process that no kubelet will end. `pod` is undefined after a forced deletion. */
export interface FormerProcess {
  readonly podName: string;
  readonly pod: Pod | undefined;
}

/** The listed process, if its Pod is gone, or is deleted on a node that is not Ready. */
export function findFormer({ listed, nodes }: Processes): FormerProcess | undefined {
  if (listed?.podName === undefined) return undefined;
  const { podName, pod } = listed;
  return pod === undefined || isLeftBehind(pod, nodes) ? { podName, pod } : undefined;
}

/** The Pod that Kubernetes runs for the daemon on a Ready node. A user's own Pod has no owner. */
export function findSuccessor({ pods, nodes }: Pick<Processes, "pods" | "nodes">): Pod | undefined {
  return pods.find(
    (pod) =>
      pod.metadata.deletionTimestamp === undefined &&
      !hasEnded(pod) &&
      hasOwner(pod) &&
      isOnReadyNode(pod, nodes),
  );
}

/**
 * Milliseconds for which the successor has been able to report to the mons; undefined while it does
 * not run. Without a quorum, the mons hear no report and drop no dead process.
 */
export function measureSuccessorTime(processes: Processes): number | undefined {
  const successor = findSuccessor(processes);
  const startedAt = successor && runningSince(successor);
  if (startedAt === undefined) return undefined;
  return processes.now - Math.max(startedAt, processes.quorumSince);
}

/** Milliseconds after the successor's start in which the operator looks closely for a fight. */
export const watchedMs = 120_000;

/** The age of the successor's Pod from which a start of its container renews that time no more. */
const watchedPodAgeMs = 600_000;

/**
 * Whether the next look should come soon. The mons list two processes in turns, so one look does
 * not show that only one runs.
 */
export function needsCloseWatch(processes: Processes): boolean {
  const { pods, nodes, now } = processes;
  const successor = findSuccessor(processes);
  const timeMs = measureSuccessorTime(processes);
  if (successor === undefined || timeMs === undefined || timeMs >= watchedMs) return false;
  if (now - Date.parse(successor.status?.startTime ?? "") >= watchedPodAgeMs) return false;
  return (
    findFormer(processes) !== undefined ||
    pods.some((pod) => isLeftBehind(pod, nodes)) ||
    successor.metadata.annotations?.[restartAnnotation] !== undefined
  );
}

export function isOnReadyNode(pod: Pod, nodes: readonly Node[]): boolean {
  return named(nodes, pod.spec?.nodeName).some(isNodeReady);
}

/** Whether the Pod is deleted, and its node is not Ready. */
export function isLeftBehind(pod: Pod, nodes: readonly Node[]): boolean {
  return (
    pod.metadata.deletionTimestamp !== undefined &&
    !hasEnded(pod) &&
    named(nodes, pod.spec?.nodeName).some((node) => !isNodeReady(node))
  );
}
