// What Kubernetes and Ceph show of a state. The operator's own functions read these objects.

import type {
  ConfigMap,
  Deployment,
  KubeObject,
  Node,
  Pod,
  Service,
  Stored,
} from "../../../src/library/kube/index.ts";
import { newNode, runningNodeStatus } from "../../../src/library/simkube/controllers/nodes.ts";
import { msgr1Port } from "../../../src/operator/ceph/mon-host.ts";
import type { PlacedMon } from "../../../src/operator/cluster/for-steps/placed-mon.ts";
import { endpointsConfigMap } from "../../../src/operator/cluster/mon/network/build-endpoints.ts";
import { contextOfMon } from "../../../src/operator/cluster/mon/network/network.ts";
import type { MonObjects, MonQuorum } from "../../../src/operator/cluster/mon/observe.ts";
import { monDeployment, monService } from "../../../src/operator/cluster/mon/pod/build.ts";
import {
  monConfirmation,
  replaceMonAnnotation,
} from "../../../src/operator/daemons/mon-request.ts";
import { fieldManager } from "../../../src/operator/daemons/names.ts";
import { buildContexts } from "../../builders/build-contexts.ts";
import { image } from "../../builders/built.ts";
import {
  encodeMon,
  listVoters,
  type Mon,
  type NodeState,
  nameMon,
  nameNode,
  type State,
} from "./state.ts";

export const now = Date.parse("2026-01-02T00:00:00Z");
const longAgoMs = 3_600_000;
const longAgo = new Date(now - longAgoMs).toISOString();
/** So long ago that the status should worry, and so lately that no timeout has ended. */
const minutesAgo = new Date(now - 300_000).toISOString();
const justNow = new Date(now - 1000).toISOString();

export const context = buildContexts.plain;

function store<T extends KubeObject>(object: T, creationTimestamp = longAgo): Stored<T> {
  const { name = "" } = object.metadata;
  const fields = { name, uid: name, resourceVersion: "1", generation: 1, creationTimestamp };
  return { ...object, metadata: { ...object.metadata, ...fields } };
}

const addressOfNode = (node: number) => `192.0.2.${node + 1}`;

export const placeMon = (mon: Mon): PlacedMon => ({
  id: nameMon(mon),
  hostname: nameNode(mon.node),
  address: mon.isOnHost ? addressOfNode(mon.node) : `10.96.0.${mon.index + 1}`,
  port: msgr1Port,
});

const isReady = (node: NodeState | undefined) =>
  node === "up" || node === "drained" || node === "cutOff";

function buildNode(state: NodeState, index: number): Stored<Node> {
  const address = addressOfNode(index);
  const ready = { type: "Ready", status: isReady(state) ? "True" : "Unknown" };
  const conditions = [{ ...ready, lastTransitionTime: longAgo }];
  return store({
    ...newNode(nameNode(index), { address, disks: "" }),
    spec: { unschedulable: state === "drained" },
    status: { ...runningNodeStatus([address], now), conditions },
  });
}

const buildContext = (mon: Mon) =>
  contextOfMon(context, { onHost: mon.isOnHost, family: "IPv4" }, mon.sharesNode);

/** When the mon's Pod became ready or not ready. */
function dateChange(mon: Mon, isUp: boolean): string {
  if (mon.isOverdue || (isUp && mon.isInMap)) return longAgo;
  return isUp ? minutesAgo : justNow;
}

function buildDeployment(mon: Mon, node: NodeState): Stored<Deployment> {
  const isStopped = mon.deployment === "stopped";
  const built = monDeployment(buildContext(mon), placeMon(mon), image, { isStopped });
  const isUp = mon.pod === "runs" && isReady(node);
  const request = { [replaceMonAnnotation]: monConfirmation(nameMon(mon)) };
  const fieldsV1 = { "f:spec": { "f:replicas": {} } };
  const metadata = {
    ...built.metadata,
    annotations: mon.isRequested ? request : {},
    managedFields: [{ manager: fieldManager, operation: "Apply", time: longAgo, fieldsV1 }],
  };
  const available = { type: "Available", status: isUp || isStopped ? "True" : "False" };
  const status = {
    observedGeneration: 1,
    readyReplicas: Number(isUp),
    conditions: [{ ...available, lastTransitionTime: dateChange(mon, isUp) }],
  };
  // later letters are younger, and only a mon that has yet to join is as young as its outage
  const since = mon.isInMap ? now - 2 * longAgoMs : Date.parse(dateChange(mon, false)) - 9000;
  const created = new Date(since + mon.index * 500).toISOString();
  return store({ ...built, metadata, status }, created);
}

/** Why the scheduler leaves a Pod without a node; undefined if it is about to give it one. */
function explainPending(node: NodeState, isKeptOff: boolean): string | undefined {
  if (node === "drained") return "1 node(s) were unschedulable";
  if (node === "deleted") return "3 node(s) didn't match Pod's node affinity/selector";
  if (!isReady(node)) return "1 node(s) had untolerated taint(s)";
  return isKeptOff ? "1 node(s) didn't match pod anti-affinity rules" : undefined;
}

function buildPod(mon: Mon, node: NodeState, isKeptOff: boolean, owner: Deployment): Stored<Pod> {
  const { metadata, spec = { containers: [] } } = owner.spec?.template ?? {};
  const isUp = mon.pod === "runs" && isReady(node);
  const lastTransitionTime = dateChange(mon, isUp);
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { ...metadata, name: `${owner.metadata.name}-1`, namespace: context.namespace },
  } as const;
  if (mon.pod === "none") {
    const message = explainPending(node, isKeptOff);
    const refusal = { type: "PodScheduled", status: "False", lastTransitionTime };
    const conditions = message === undefined ? [] : [{ ...refusal, message }];
    return store({ ...pod, spec, status: { phase: "Pending", conditions } }, lastTransitionTime);
  }
  const container = { name: "mon", image: image.image, imageID: "", ready: mon.pod !== "crashes" };
  const running = { restartCount: 0, state: { running: { startedAt: dateChange(mon, true) } } };
  const crashing = {
    restartCount: 5,
    state: { waiting: { reason: "CrashLoopBackOff" } },
    lastState: { terminated: { exitCode: 1, finishedAt: justNow } },
  };
  const status = {
    phase: "Running",
    conditions: [{ type: "Ready", status: isUp ? "True" : "False", lastTransitionTime }],
    containerStatuses: [{ ...container, ...(mon.pod === "crashes" ? crashing : running) }],
  };
  const nodeName = nameNode(mon.node);
  return store({ ...pod, spec: { ...spec, nodeName }, status }, lastTransitionTime);
}

/** Whether the rules or the ports of another mon's Pod keep this mon's Pod off its node. */
export function isKeptOff({ mons }: State, mon: Mon): boolean {
  const mayShare = (other: Mon) =>
    mon.sharesNode && other.sharesNode && !(mon.isOnHost && other.isOnHost);
  return mons.some(
    (other) => other !== mon && other.node === mon.node && other.pod !== "none" && !mayShare(other),
  );
}

interface ObjectsOfMon {
  readonly service?: Stored<Service> | undefined;
  readonly deployment?: Stored<Deployment> | undefined;
  readonly pod?: Stored<Pod> | undefined;
}

function buildMon(mon: Mon, node: NodeState, isKeptOff: boolean): ObjectsOfMon {
  const placed = placeMon(mon);
  const service = mon.hasService
    ? store(monService(buildContext(mon), placed, placed.address))
    : undefined;
  if (mon.deployment === "none") return { service };
  const deployment = buildDeployment(mon, node);
  if (mon.deployment === "stopped") return { service, deployment };
  return { service, deployment, pod: buildPod(mon, node, isKeptOff, deployment) };
}

// many states share these, and building them would take most of the time
const builtNodes = new Map<string, Stored<Node>[]>();
const builtEndpoints = new Map<string, ConfigMap>();
const builtMons = new Map<string, ObjectsOfMon>();

export function buildObjects(state: State): MonObjects {
  const nodes = builtNodes.getOrInsertComputed(state.nodes.join(), () =>
    state.nodes.flatMap((node, index) => (node === "deleted" ? [] : buildNode(node, index))),
  );
  const mons = state.mons.map((mon) => {
    const node = state.nodes[mon.node] ?? "deleted";
    const isOff = isKeptOff(state, mon);
    const key = `${encodeMon(mon)} ${node} ${isOff}`;
    return builtMons.getOrInsertComputed(key, () => buildMon(mon, node, isOff));
  });
  const members = state.mons.filter((mon) => mon.isMember);
  const places = members.map(({ index, node, isOnHost }) => [index, node, isOnHost]);
  const endpoints = builtEndpoints.getOrInsertComputed(
    `${places.join()} ${state.lastIndex} ${nodes.map(({ metadata }) => metadata.name).join()}`,
    () =>
      endpointsConfigMap(context, members.map(placeMon), {
        maxMonId: state.lastIndex,
        outOfQuorum: [],
        nodes,
        onHost: members.filter((mon) => mon.isOnHost).map(nameMon),
      }),
  );
  return {
    endpoints,
    nodes,
    services: mons.flatMap(({ service }) => service ?? []),
    deployments: mons.flatMap(({ deployment }) => deployment ?? []),
    pods: mons.flatMap(({ pod }) => pod ?? []),
  };
}

/** Ceph's answer in a state with a quorum. */
export function buildQuorum(state: State): MonQuorum {
  const inMap = state.mons.filter((mon) => mon.isInMap).map(placeMon);
  const absent = state.mons.filter((mon) => mon.isInMap && !listVoters(state).includes(mon));
  // a mon that runs out of quorum is dated by the last election
  const isNews = absent.some((mon) => mon.pod === "runs" && !mon.isOverdue);
  return {
    map: new Map(inMap.map((mon) => [mon.id, mon])),
    inQuorum: new Set(listVoters(state).map(nameMon)),
    ageMs: isNews ? 300_000 : longAgoMs,
  };
}
