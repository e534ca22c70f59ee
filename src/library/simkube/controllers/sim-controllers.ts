import type { Clock } from "../../kube/clock.ts";
import {
  Node,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  ResourceQuota,
} from "../../kube/kinds.ts";
import type { ObjectKey } from "../../kube/object.ts";
import type { Change } from "../api/change-log.ts";
import { quotaStatus } from "../api/quotas.ts";
import type { SimResource } from "../api/resources.ts";
import type { KubeStore } from "../api/store.ts";
import { type Agenda, createAgenda } from "./agenda.ts";
import { reconcileBudget } from "./budgets.ts";
import { claimsOf, keepClaim } from "./claims.ts";
import { canUnmount } from "./csi-volumes.ts";
import { establish } from "./establish.ts";
import { createKubelet } from "./kubelet.ts";
import { endNamespace, giveAccount } from "./namespaces.ts";
import { createNodePower, type NodePower } from "./node-power.ts";
import { hasPower, isOff, isOutOfService, tellCordon } from "./nodes.ts";
import { createObjectIndex, type ObjectIndex } from "./object-index.ts";
import { controllerOf, isStaying } from "./owned.ts";
import { defaultTiming, type PodBehaviour, type PodTiming } from "./pod-behaviour.ts";
import { createPodDesk, type PodDesk } from "./pod-desk.ts";
import { createPodIndex, type PodIndex } from "./pod-index.ts";
import { createSimFaults, type SimFaults } from "./sim-faults.ts";
import { ReplicaSet, type TypedStore, typedStore } from "./sim-kinds.ts";
import { createWorkloads, type Workloads } from "./workloads.ts";

export interface SimControllersOptions {
  readonly store: KubeStore;
  readonly clock: Clock;
  readonly behaviour: PodBehaviour;
  /** None unless set. */
  readonly faults?: SimFaults;
  readonly timing?: Partial<PodTiming>;
}

/**
 * The controllers and kubelets of a simulated cluster, driven by changes of the store and by the
 * clock: Deployments with their ReplicaSets, StatefulSets, Jobs, scheduling, the lifecycle of Pods
 * and nodes, disruption budgets, Namespaces, and garbage collection. ResourceQuotas without scopes
 * limit the number of Pods, their CPU and their memory, and the number of ReplicaSets. Not
 * simulated: other quotas, completions and parallelism of Jobs, the room on nodes, preemption,
 * probes, init containers, endpoints and
 * networks, storage classes, DaemonSets, CronJobs, autoscaling, service accounts except the
 * `default` of each namespace, tokens, and the speed of real controllers. StatefulSets ignore
 * `podManagementPolicy`, `minReadySeconds`, `maxUnavailable`, `ordinals` and `whenScaled`, and a
 * Pod that is created again below the `partition` gets the new template.
 */
export interface SimControllers {
  /**
   * The containers of a Pod exit with an error, and with these last words in their log; those of a
   * daemon are restarted.
   */
  crash(pod: ObjectKey, log: string): void;
  /**
   * The kubelet evicts a running Pod with this message, as under pressure. The Pod stays as a
   * failed one.
   */
  evict(pod: ObjectKey, message: string): void;
  /** The log of a Pod's last run that failed; undefined if none has. */
  crashLogOf(pod: ObjectKey): string | undefined;
  stop(): void;
}

/** Creates and starts the controllers. */
export function createSimControllers(options: SimControllersOptions): SimControllers {
  const { store: raw, clock, behaviour, faults = createSimFaults() } = options;
  const store = typedStore(raw);
  const timing: PodTiming = { ...defaultTiming, ...options.timing };
  const agenda = createAgenda({
    store,
    clock,
    reactMs: timing.reactMs,
    onDone: () => raw.collectGarbage(),
  });
  const pods = createPodIndex();
  const podsOn = (node: string) => pods.on(node);
  const sets = createObjectIndex<ReplicaSet>();
  const nodeOf = (pod: Pod) =>
    pod.spec?.nodeName ? store.get(Node, { name: pod.spec.nodeName }) : undefined;
  const kubelet = createKubelet({
    store,
    clock,
    timing,
    behaviour,
    faults,
    nodeOf,
    isAlive: hasPower,
    canUnmount: (pod, node) => canUnmount(store, node, pod, podsOn(node.metadata.name ?? "")),
  });
  const parts: Parts = {
    raw,
    store,
    clock,
    agenda,
    pods,
    sets,
    desk: createPodDesk({ store, clock, agenda, kubelet, podsOn }),
    workloads: createWorkloads({
      store,
      clock,
      faults,
      agenda,
      podsOf: (uid) => pods.of(uid),
      setsOf: (uid) => sets.of(uid),
    }),
    power: createNodePower({ store, clock, timing, agenda, kubelet, podsOn }),
  };

  const unsubscribe = raw.subscribe((resource, change) => react(parts, resource, change));
  for (const resource of raw.resources())
    for (const object of raw.list(resource))
      react(parts, resource, { version: 0, type: "added", object });
  return {
    crash: (key, log) => {
      const pod = store.get(Pod, key);
      if (pod !== undefined) kubelet.crash(pod, log);
    },
    evict: (key, message) => {
      const pod = store.get(Pod, key);
      if (pod !== undefined) kubelet.evict(pod, message);
    },
    crashLogOf: (key) => {
      const pod = store.get(Pod, key);
      return pod && kubelet.crashLogOf(pod);
    },
    stop: () => {
      unsubscribe();
      agenda.stop();
      parts.power.stop();
    },
  };
}

/** The parts that the controllers share; `raw` is the store behind `store`. */
interface Parts {
  readonly raw: KubeStore;
  readonly store: TypedStore;
  readonly clock: Clock;
  readonly agenda: Agenda;
  readonly pods: PodIndex;
  readonly sets: ObjectIndex<ReplicaSet>;
  readonly desk: PodDesk;
  readonly workloads: Workloads;
  readonly power: NodePower;
}

/** Adds the work for a change to the agenda. */
function react(parts: Parts, resource: SimResource, { type, object, before }: Change): void {
  const { raw, agenda, sets, workloads } = parts;
  const isThere = type !== "deleted";
  const markGarbage = (): void => agenda.mark("garbage", () => {});
  switch (resource.kind) {
    case "Pod":
      return onPod(parts, object, isThere);
    case "Node":
      return onNode(parts, object, before, isThere);
    case "ReplicaSet":
      sets.keep(controllerOf(object), object as unknown as ReplicaSet, isThere);
      if (isThere) workloads.markSet(object as unknown as ReplicaSet);
      else markGarbage();
      if (type !== "modified") markQuotas(parts, object.metadata.namespace ?? "");
      return workloads.markOwner(object);
    case "Deployment":
      return isThere ? workloads.markDeployment(object) : markGarbage();
    case "Job":
      return isThere ? workloads.markJob(object) : markGarbage();
    case "StatefulSet":
      return isThere ? workloads.markStatefulSet(object) : markGarbage();
    case "PodDisruptionBudget":
      return isThere ? markBudgets(parts, object.metadata.namespace ?? "") : undefined;
    case "ResourceQuota":
      return markQuotas(parts, object.metadata.namespace ?? "");
    case "PersistentVolumeClaim":
      if (isThere) agenda.markObject(PersistentVolumeClaim, object, (now) => keepClaim(parts, now));
      return parts.desk.markPending();
    case "Namespace":
      return !isThere
        ? undefined
        : isStaying(object)
          ? giveAccount(parts, object)
          : endNamespace(parts, object);
    case "CustomResourceDefinition":
      return isThere
        ? agenda.mark(`crd ${object.metadata.name ?? ""}`, () => establish(raw, object))
        : undefined;
    default:
      return isThere && isStaying(object) ? undefined : markGarbage();
  }
}

function onPod(parts: Parts, pod: Pod, isThere: boolean): void {
  parts.pods.keep(pod, isThere);
  parts.desk.see(pod, isThere);
  parts.workloads.markOwner(pod);
  markBudgets(parts, pod.metadata.namespace ?? "");
  markQuotas(parts, pod.metadata.namespace ?? "");
  const name = pod.spec?.nodeName;
  if (!isThere && name && isOutOfService(parts.store.get(Node, { name })))
    parts.power.podHasGone(name);
  if (!isThere)
    for (const claim of claimsOf(parts.store, pod))
      parts.agenda.markObject(PersistentVolumeClaim, claim, (now) => keepClaim(parts, now));
}

function onNode(
  { store, clock, agenda, pods, power, desk }: Parts,
  node: Node,
  before: Node | undefined,
  isThere: boolean,
): void {
  const name = node.metadata.name ?? "";
  if (!isThere) {
    // the Pod garbage collector: without the node there is no kubelet to terminate them
    for (const pod of pods.on(name))
      agenda.mark(`lost ${pod.metadata.uid ?? ""}`, () => store.remove(Pod, pod, true));
  } else if (before === undefined || hasPower(before) !== hasPower(node))
    power.watch(node, isOff(before));
  if (isThere && isOutOfService(node) && !isOutOfService(before)) power.empty(name);
  if (isThere && !isOutOfService(node) && isOutOfService(before)) power.readmit(name);
  // a saved world may have a node whose taint has not followed its cordon yet
  if (isThere && (before === undefined || before.spec?.unschedulable !== node.spec?.unschedulable))
    agenda.mark(`cordon ${name}`, () => {
      const now = store.get(Node, { name });
      if (now !== undefined) tellCordon(store, now, clock.now());
    });
  desk.markPending();
}

function markBudgets({ store, agenda, clock }: Parts, namespace: string): void {
  agenda.mark(`budgets ${namespace}`, () => {
    const pods = store.list(Pod, namespace);
    for (const budget of store.list(PodDisruptionBudget, namespace))
      reconcileBudget(store, budget, pods, clock.now());
  });
}

function markQuotas({ store, agenda }: Parts, namespace: string): void {
  agenda.mark(`quotas ${namespace}`, () => {
    for (const quota of store.list(ResourceQuota, namespace)) {
      const sets = store.list(ReplicaSet, namespace).length;
      store.setStatus(ResourceQuota, quota, quotaStatus(quota, store.list(Pod, namespace), sets));
    }
  });
}
