// Starts the Pods on the nodes, and collects what they find. judge-nodes.ts and judge-network.ts
// say what it means.

import type { Pod } from "../../../library/kube/index.ts";
import { labelled } from "../../../operator/daemons/lookups.ts";
import { apps } from "../../../operator/daemons/names.ts";
import { attachedTo, networksIn } from "../../../operator/daemons/pod/multus.ts";
import { isReady } from "../../../operator/daemons/pod/pods.ts";
import { counted } from "../../../operator/text.ts";
import type { Network, Plan, PlannedNode } from "./plan.ts";
import { askPod, endPod, existingFolder, folder, type PodWish, startPod } from "./pods.ts";
import type { Actions, AnswerTo, Reached } from "./program.ts";
import { cephPorts, ownPorts, type Peer, type Port, routesAmong, type Station } from "./routes.ts";
import { inParallel, type Run, together } from "./tools.ts";

/** Why a Pod has given no answer. */
export interface Silence {
  readonly state: "refused" | "noFolder" | "failed";
  readonly why: string;
}

/** The calls of one Pod, each with its end. */
export interface Called {
  readonly from: Pick<Station, "node" | "network">;
  readonly peers: readonly (Peer & Reached)[];
  readonly ports: readonly (Port & Reached)[];
}

/** `isElsewhere`: the mons' folder does not exist yet, so it is about the kubelet's folder. */
export type StoreFacts = AnswerTo<"store"> & { readonly isElsewhere: boolean };

export interface NodeFacts {
  readonly stations: readonly Station[];
  /** The Pods on networks that have given no answer. */
  readonly silences: readonly (Pick<Station, "node" | "network"> & Silence)[];
  readonly calls: readonly Called[];
  /** By node. A node that has loaded all the modules that it needs has no entry. */
  readonly modules: ReadonlyMap<string, AnswerTo<"modules"> | Silence>;
  /** By node, for those with the store of a mon. */
  readonly stores: ReadonlyMap<string, StoreFacts | Silence>;
}

const networksAnnotation = "k8s.v1.cni.cncf.io/networks";
/** The most Pods that the command starts or asks at a time. */
const atOnce = 24;
/** Seconds for which a Pod waits for an answer from the network. */
const patienceSeconds = 4;

/** Before a cluster exists, nothing is demanded, but the user learns what volumes will lack. */
export const modulesToLookFor = ({ spec }: Plan, node: PlannedNode): string[] =>
  spec === undefined
    ? [...new Set(["rbd", "ceph", ...node.modules.keys()])]
    : [...node.modules.keys()];

/** Whether the command measures the folder of the mons' stores on a node. */
export const keepsStore = ({ spec }: Plan, node: PlannedNode): boolean =>
  node.hasMon && spec?.mon.claim === undefined;

type StationWish = PodWish & Pick<Station, "network">;

/** The annotations with which a Pod gets the networks of Multus that the node's daemons have. */
function attachmentsOn({ spec, seen }: Plan, { servesCeph, hasOsd }: PlannedNode) {
  if (spec === undefined || !servesCeph) return undefined;
  const networks = hasOsd ? (["public", "cluster"] as const) : (["public"] as const);
  const context = { spec, namespace: seen.namespace };
  return attachedTo(context, networks, { labels: {}, spec: { containers: [] } }).annotations;
}

function wishOn(plan: Plan, node: PlannedNode, network: Network): StationWish {
  return {
    purpose: network,
    network,
    node: node.name,
    isOnHostNetwork: network === "host",
    annotations: network === "pod" ? attachmentsOn(plan, node) : undefined,
  };
}

/** Whether Ceph has no daemons yet, or `--node` does not name the operator's node. */
export function leavesOutOperator({ seen, ports, choices: { nodes } }: Plan): boolean {
  const isNamed = seen.operator?.pods.some(({ spec }) => nodes.includes(spec?.nodeName ?? ""));
  return ports.length === 0 || (nodes.length > 0 && !isNamed);
}

/** A Pod with the node and the networks of the operator's. */
function wishOfOperator(plan: Plan): StationWish[] {
  const pod = plan.seen.operator?.pods.find(isReady);
  const node = pod?.spec?.nodeName;
  if (pod === undefined || node === undefined || leavesOutOperator(plan)) return [];
  // the operator has its fixed addresses in use
  const networks = networksIn(pod.metadata.annotations?.[networksAnnotation] ?? "[]").map(
    (each) => ({ ...each, ips: undefined, mac: undefined }),
  );
  return [
    {
      purpose: "operator",
      network: "operator",
      node,
      isOnHostNetwork: pod.spec?.hostNetwork === true,
      annotations:
        networks.length === 0 ? undefined : { [networksAnnotation]: JSON.stringify(networks) },
    },
  ];
}

/** The Pods that call each other and Ceph. */
export function stationWishes(plan: Plan): StationWish[] {
  const ofNodes = plan.nodes
    .filter(({ skipped }) => skipped === undefined)
    .flatMap((node) => node.networks.map((network) => wishOn(plan, node, network)));
  return [...ofNodes, ...wishOfOperator(plan)];
}

/** Starts a Pod for one request, and deletes it. */
async function askOnce<Action extends "modules" | "store">(
  run: Run,
  plan: Plan,
  wish: PodWish,
  action: Action,
  request: Parameters<Actions[Action]>[0],
): Promise<AnswerTo<Action> | Silence> {
  const started = await startPod(run, plan, wish);
  const reply = started.state === "running" && (await askPod(run, started.pod, action, request));
  await endPod(run, started);
  if (started.state !== "running") return { state: started.state, why: started.why };
  if (reply && reply.failure === undefined) return reply.answer;
  return { state: "failed", why: (reply && reply.failure) || "" };
}

/**
 * A Pod that mounts a folder above the mons' would also get the mounts of all volumes on the node,
 * and keep them busy. So the kubelet's folder stands in for one that is missing.
 */
async function measureStore(run: Run, plan: Plan, node: string): Promise<StoreFacts | Silence> {
  const wish = { purpose: "store", node, volume: existingFolder(plan.dataDir), isRoot: true };
  const measure = async (where: PodWish, isElsewhere = false) => {
    const found = await askOnce(run, plan, where, "store", { folder });
    return "state" in found ? found : { ...found, isElsewhere };
  };
  const found = await measure(wish);
  if (!("state" in found) || found.state !== "noFolder") return found;
  const mons = labelled(plan.daemons, "app", apps.mon).filter(
    (pod) => pod.spec?.nodeName === node && isReady(pod),
  );
  if (mons.length === 0)
    return measure({ purpose: "scratch", node, volume: { emptyDir: {} } }, true);
  // A kubelet in a container, as on Talos, may not see the folder. Without a type it does not look,
  // but the runtime would create a missing folder. So a running mon must show that it exists.
  if (!mons.some((pod) => mountsBelow(pod, plan.dataDir))) return found;
  return measure({
    ...wish,
    purpose: "unseen-store",
    volume: { hostPath: { path: plan.dataDir } },
  });
}

function mountsBelow({ spec }: Pod, path: string): boolean {
  const prefix = path.replace(/\/*$/, "/");
  return (spec?.volumes ?? []).some(({ hostPath }) => hostPath?.path.startsWith(prefix));
}

/** @throws KubeError, or the reason of the run's signal */
export async function tryNodes(run: Run, plan: Plan): Promise<NodeFacts> {
  const nodes = plan.nodes.filter(({ skipped }) => skipped === undefined);
  const wishes = stationWishes(plan);
  const stations: Station[] = [];
  const silences: NodeFacts["silences"][number][] = [];
  const calls: Called[] = [];
  const modules = new Map<string, AnswerTo<"modules"> | Silence>();
  const stores = new Map<string, StoreFacts | Silence>();

  run.say(`Starting ${counted(wishes.length, "Pod")} on ${counted(nodes.length, "node")}`);
  const pods = await inParallel(wishes, atOnce, async (wish) => ({
    wish,
    started: await startPod(run, plan, wish),
  }));
  await inParallel(pods, atOnce, async ({ wish: { node, network }, started }) => {
    if (started.state !== "running")
      return silences.push({ node, network, state: started.state, why: started.why });
    const planned = nodes.find(({ name }) => name === node);
    const listens = planned?.servesCeph && plan.cephNetworks.some((each) => each === network);
    const { answer, failure } = await askPod(run, started.pod, "begin", {
      token: run.id,
      modules: planned ? modulesToLookFor(plan, planned) : [],
      ports: listens && plan.listensAsCeph ? cephPorts : [],
      choices: listens ? ownPorts : [],
      seconds: (2 * run.timeoutMs) / 1000 + wishes.length,
    });
    return failure === undefined
      ? stations.push({ node, network, pod: started.pod, facts: answer })
      : silences.push({ node, network, state: "failed", why: failure });
  });
  const order = wishes.map(({ node, network }) => `${node} ${network}`);
  const placeOf = ({ node, network }: Station) => order.indexOf(`${node} ${network}`);
  stations.sort((a, b) => placeOf(a) - placeOf(b));

  run.say("Testing the network, the kernels and the mons' disks");
  const callsOf = routesAmong(plan, stations);
  const call = async (station: Station) => {
    const { node, network, pod } = station;
    const { peers, ports } = callsOf(station);
    if (peers.length + ports.length === 0) return;
    const request = { token: run.id, peers, ports, seconds: patienceSeconds };
    const { answer, failure } = await askPod(run, pod, "reach", request);
    if (failure !== undefined)
      return void silences.push({ node, network, state: "failed", why: failure });
    calls.push({
      from: { node, network },
      peers: peers.map((peer, index) => ({ ...peer, ...answer.peers[index] })),
      ports: ports.map((port, index) => ({ ...port, ...answer.ports[index] })),
    });
  };
  const inspect = async (node: PlannedNode) => {
    const station = stations.find((each) => each.node === node.name);
    if (station === undefined) return;
    const wanted = modulesToLookFor(plan, node);
    const volume = existingFolder("/lib/modules");
    const wish = { purpose: "modules", node: node.name, volume, isReadOnly: true };
    if (wanted.some((module) => !station.facts.loaded.includes(module))) {
      const request = { folder, modules: wanted };
      modules.set(node.name, await askOnce(run, plan, wish, "modules", request));
    }
  };
  const measure = async (node: PlannedNode) => {
    if (keepsStore(plan, node) && stations.some((each) => each.node === node.name))
      stores.set(node.name, await measureStore(run, plan, node.name));
  };
  await together(
    () => inParallel(stations, atOnce, call),
    () => inParallel(nodes, atOnce, inspect),
    () => inParallel(nodes, atOnce, measure),
  );
  await inParallel(pods, atOnce, ({ started }) => endPod(run, started));
  calls.sort((a, b) => a.from.node.localeCompare(b.from.node));
  return { stations, silences, calls, modules, stores };
}
