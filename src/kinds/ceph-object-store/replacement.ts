import { storeLabel } from "../../api/ceph-object-store/ceph-object-store.ts";
import { needsNoMore, podFit } from "../../daemons/pod/pod-fit.ts";
import { hasEnded, hasOnlyNewPods, isReady, readySince } from "../../daemons/pod/pods.ts";
import {
  type Deployment,
  type Node,
  namespaceOf,
  type Pod,
  type PodSpec,
  type Service,
  type Stored,
} from "../../kube/index.ts";

/** How the RGWs of a store give way to their successors. */
export interface Replacement {
  /** Whether a new RGW is ready before an old one stops. */
  readonly startsFirst: boolean;
  /**
   * Seconds for which an old RGW stays after its successor is ready; undefined if it stays long
   * enough by itself.
   */
  readonly overlapSeconds?: number | undefined;
  /** Labels that keep the old RGWs out of the Service; undefined if they may be in it. */
  readonly successors?: Readonly<Record<string, string>> | undefined;
}

/** What surrounds the RGWs of a store. `pods` are all Pods of the Ceph cluster. */
interface Surroundings {
  readonly now: number;
  readonly nodes: readonly Stored<Node>[];
  readonly pods: readonly Stored<Pod>[];
}

/** As long as drain.sh waits for the clients of an RGW. */
const drainSeconds = 25;
const templateLabel = "pod-template-hash";

/**
 * Decides by the store's Deployment and its Pods. A new RGW starts first, unless Kubernetes has
 * found no room for it. Rook's RGWs end at once when their Pods are deleted, so they leave the
 * Service as soon as a successor is ready, and are deleted only after their clients have left.
 */
export function replacementOf(
  deployment: Deployment | undefined,
  around: Surroundings,
): Replacement {
  if (deployment === undefined) return { startsFirst: true };
  const pods = around.pods.filter(
    ({ metadata }) => metadata.labels?.[storeLabel] === deployment.metadata.labels?.[storeLabel],
  );
  const hasAbrupt = pods.some((pod) => isReady(pod) && !drains(pod.spec));
  return {
    startsFirst: startsFirst(deployment, pods, around),
    overlapSeconds: hasAbrupt ? drainSeconds : undefined,
    successors: hasAbrupt ? successorsOf(deployment, pods, around.now) : undefined,
  };
}

/**
 * Whether the Service selects the Pods of one template only, and so would lose its endpoints with
 * the next template.
 */
export const isPinned = ({ spec }: Service): boolean =>
  spec?.selector?.[templateLabel] !== undefined;

/**
 * The labels of the successors, only while they are there to stay, and Kubernetes is about to
 * delete an old RGW for one of them.
 */
function successorsOf(
  { spec }: Deployment,
  pods: readonly Pod[],
  now: number,
): Replacement["successors"] {
  const successors = pods.filter(
    (pod) => drains(pod.spec) && !hasEnded(pod) && pod.metadata.deletionTimestamp === undefined,
  );
  const [template, other] = new Set(
    successors.map(({ metadata }) => metadata.labels?.[templateLabel]),
  );
  // a roll-out that stands still must not leave all requests to its first Pod
  const isMoving = successors.some(
    (pod) => isReady(pod) && now - readySince(pod) < 2 * drainSeconds * 1000,
  );
  const willStay = other === undefined && drains(spec?.template.spec);
  return template !== undefined && isMoving && willStay ? { [templateLabel]: template } : undefined;
}

const drains = (spec: PodSpec | undefined): boolean =>
  spec?.containers.find(({ name }) => name === "rgw")?.lifecycle?.preStop !== undefined;

function startsFirst(deployment: Deployment, pods: readonly Pod[], around: Surroundings): boolean {
  if (hasOnlyNewPods(deployment)) return true;
  const { metadata, spec, status } = deployment;
  // a roll-out that has found no room once would find none for its other Pods
  if (spec?.strategy?.rollingUpdate?.maxSurge === 0) return false;
  // an outdated status does not say whether there are old Pods, and each change of the strategy
  // would cause the next
  const isObserved = (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0);
  if (!isObserved || !lacksRoom(deployment, pods)) return true;
  const [last, another] = pods.filter(isReady);
  return last !== undefined && another === undefined && !makesRoom(last, deployment, around);
}

/**
 * Whether a new Pod could take the place of `old`. If it asks for more or for other nodes, it may
 * not run at all.
 */
function makesRoom(old: Pod, { spec }: Deployment, { nodes, pods }: Surroundings): boolean {
  const node = nodes.find((each) => each.metadata.name === old.spec?.nodeName);
  if (node === undefined || spec === undefined || !needsNoMore(spec.template.spec, old.spec))
    return false;
  return (
    podFit(
      namespaceOf(old),
      nodes,
      pods,
    )({ template: spec.template, replaces: spec.selector }, node) === undefined
  );
}

/**
 * Only Kubernetes knows: Pods of other namespaces use the nodes, too. A Pod that fails for another
 * reason must not cost the old one.
 */
function lacksRoom({ status }: Deployment, pods: readonly Pod[]): boolean {
  if (
    status?.conditions?.some(
      ({ type, message = "" }) => type === "ReplicaFailure" && message.includes("exceeded quota"),
    )
  )
    return true;
  // a Pod behind a scheduling gate has not been tried, and one with a nominated node is about to
  // get room
  const isUnschedulable = (pod: Pod) =>
    !pod.status?.nominatedNodeName &&
    pod.status?.conditions?.some(
      (each) => each.type === "PodScheduled" && each.reason === "Unschedulable",
    );
  // a Pod that has just been replaced is about to make room
  const isLeaving = (pod: Pod) =>
    pod.metadata.deletionTimestamp !== undefined && !hasEnded(pod) && isServing(pod);
  return pods.some(isUnschedulable) && !pods.some(isLeaving);
}

/**
 * Unlike `isReady`, also true while the Pod drains. A Pod on a lost node is not, and may never end.
 */
const isServing = ({ status }: Pod): boolean =>
  status?.conditions?.some((each) => each.type === "Ready" && each.status === "True") === true;
