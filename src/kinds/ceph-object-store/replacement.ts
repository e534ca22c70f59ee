import { hasEnded, hasOnlyNewPods, isReady } from "../../daemons/pod/pods.ts";
import type { Deployment, Pod, PodSpec } from "../../kube/index.ts";

/** How the RGWs of a store give way to their successors. */
export interface Replacement {
  /** Whether a new RGW is ready before an old one stops. */
  readonly startsFirst: boolean;
  /** Seconds for which an old RGW stays after its successor is ready; undefined if it stays long enough by itself. */
  readonly overlapSeconds?: number | undefined;
  /** Labels that keep the old RGWs out of the Service; undefined if they may be in it. */
  readonly successors?: Readonly<Record<string, string>> | undefined;
}

/** As long as drain.sh waits for the clients of an RGW. */
const drainSeconds = 25;
const templateLabel = "pod-template-hash";

/**
 * Decides by the store's Deployment and its Pods. A new RGW starts first, unless Kubernetes has found no room for it. Rook's RGWs end at once
 * when their Pods are deleted, so they leave the Service as soon as a successor is ready, and are deleted only after their clients have left.
 */
export function replacementOf(deployment: Deployment | undefined, pods: readonly Pod[]): Replacement {
  if (deployment === undefined) return { startsFirst: true };
  const ready = pods.filter(isReady);
  const hasAbrupt = ready.some(({ spec }) => !drains(spec));
  const template = ready.find(({ spec }) => drains(spec))?.metadata.labels?.[templateLabel];
  return {
    startsFirst: startsFirst(deployment, pods),
    overlapSeconds: hasAbrupt ? drainSeconds : undefined,
    successors: hasAbrupt && template !== undefined ? { [templateLabel]: template } : undefined,
  };
}

const drains = (spec: PodSpec | undefined): boolean =>
  spec?.containers.find(({ name }) => name === "rgw")?.lifecycle?.preStop !== undefined;

function startsFirst(deployment: Deployment, pods: readonly Pod[]): boolean {
  if (hasOnlyNewPods(deployment)) return true;
  const { metadata, spec, status } = deployment;
  // a roll-out that has found no room once would find none for its other Pods
  if (spec?.strategy?.rollingUpdate?.maxSurge === 0) return false;
  // an outdated status does not say whether there are old Pods, and each change of the strategy would cause the next
  const isObserved = (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0);
  return !isObserved || !lacksRoom(deployment, pods);
}

/** Only Kubernetes knows: Pods of other namespaces use the nodes, too. A Pod that fails for another reason must not cost the old one. */
function lacksRoom({ status }: Deployment, pods: readonly Pod[]): boolean {
  if (status?.conditions?.some(({ type, message = "" }) => type === "ReplicaFailure" && message.includes("exceeded quota"))) return true;
  // a Pod behind a scheduling gate has not been tried, and one with a nominated node is about to get room
  const isUnschedulable = (pod: Pod) =>
    !pod.status?.nominatedNodeName &&
    pod.status?.conditions?.some((each) => each.type === "PodScheduled" && each.reason === "Unschedulable");
  // a Pod that has just been replaced is about to make room
  const isLeaving = (pod: Pod) => pod.metadata.deletionTimestamp !== undefined && !hasEnded(pod) && isServing(pod);
  return pods.some(isUnschedulable) && !pods.some(isLeaving);
}

/** Unlike `isReady`, also true while the Pod drains. A Pod on a lost node is not, and may never end. */
const isServing = ({ status }: Pod): boolean =>
  status?.conditions?.some((each) => each.type === "Ready" && each.status === "True") === true;
