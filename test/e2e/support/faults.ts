import { createHash } from "node:crypto";
import type { Deployment, Pod } from "../../../src/library/kube/kinds.ts";
import { eventually } from "./eventually.ts";
import { kubectl, listObjects } from "./kubectl.ts";
import { namespace } from "./operator.ts";
import { testCluster } from "./test-cluster.ts";

/** A fault that has begun: what it hit, and what ends it. */
interface Injected {
  readonly victim: string;
  readonly end?: () => Promise<unknown>;
}

/** A real fault of the test cluster. `pick` is from 0 to below 1, and chooses its victim. */
interface Fault {
  readonly name: string;
  /** For how many seconds it lasts, at least and at most. */
  readonly seconds: readonly [number, number];
  begin(pick: number): Promise<Injected>;
}

/** One fault of a sequence, and the calm after it. */
export interface PlannedFault {
  readonly fault: Fault;
  readonly pick: number;
  readonly seconds: number;
  readonly calmSeconds: number;
}

const daemons = "app in (rook-ceph-mon,rook-ceph-mgr,rook-ceph-osd,rook-ceph-mds)";

const faults: readonly Fault[] = [
  { name: "operator killed", seconds: [0, 0], begin: killOperator },
  { name: "node cut off", seconds: [20, 90], begin: cutOffNode },
  { name: "API server frozen", seconds: [5, 35], begin: freezeApiServer },
  {
    name: "mgr frozen",
    seconds: [10, 45],
    begin: (pick) => freeze("app=rook-ceph-mgr,mgr_role!=standby", pick),
  },
  { name: "mon frozen", seconds: [10, 45], begin: (pick) => freeze("app=rook-ceph-mon", pick) },
  { name: "MDSs away", seconds: [40, 100], begin: stopMdss },
  { name: "all Pods deleted", seconds: [0, 0], begin: deletePods },
  { name: "Deployments deleted", seconds: [0, 0], begin: deleteDeployments },
];

/**
 * Faults for at least these minutes, in rounds that have each kind once. The same seed gives the
 * same sequence.
 */
export function planFaults(seed: string, minutes: number): PlannedFault[] {
  let drawn = 0;
  const draw = () =>
    createHash("sha256").update(`${seed} ${drawn++}`).digest().readUInt32BE() / 2 ** 32;
  const between = (least: number, most: number) => Math.round(least + draw() * (most - least));
  const plan: PlannedFault[] = [];
  for (let left = minutes * 60; left > 0;) {
    const isFirstRound = plan.length === 0;
    for (const { fault } of faults
      .map((each) => ({ fault: each, place: draw() }))
      .sort((a, b) => a.place - b.place)) {
      if (left <= 0 && !isFirstRound) break;
      const planned = {
        fault,
        pick: draw(),
        seconds: between(...fault.seconds),
        calmSeconds: between(3, 30),
      };
      plan.push(planned);
      left -= planned.seconds + planned.calmSeconds;
    }
  }
  return plan;
}

/** One of the containers that run; waits for one, because the last fault may have left none. */
function runningContainer(selector: string, pick: number) {
  const attempt = async () => {
    const running = (await listObjects<Pod>(namespace, "pods", selector)).flatMap(
      ({ metadata, spec, status }) => {
        const [container] = status?.containerStatuses ?? [];
        if (metadata.deletionTimestamp !== undefined || container?.state?.running === undefined)
          return [];
        const id = container.containerID?.replace("containerd://", "") ?? "";
        return [
          { pod: metadata.name ?? "", node: Number(spec?.nodeName?.replace("node", "")), id },
        ];
      },
    );
    const chosen = running[Math.floor(pick * running.length)];
    if (chosen === undefined) throw new Error("none runs");
    return chosen;
  };
  return eventually(`a container of ${selector} runs`, attempt, { seconds: 360 });
}

/** Kills all processes of the operator; its kubelet starts it again. */
export function killOperator(pick = 0): Promise<Injected> {
  return eventually("the operator is killed", async () => {
    const { pod, node, id } = await runningContainer("app=rook-ceph-operator", pick);
    await testCluster.killContainer(node, id);
    return { victim: pod };
  });
}

async function cutOffNode(pick: number): Promise<Injected> {
  const node = 1 + Math.floor(pick * 3);
  await testCluster.setLink(node, "down");
  return { victim: `node${node}`, end: () => testCluster.setLink(node, "up") };
}

async function freezeApiServer(): Promise<Injected> {
  await testCluster.signalApiServer("SIGSTOP");
  return { victim: "kube-apiserver", end: () => testCluster.signalApiServer("SIGCONT") };
}

function freeze(selector: string, pick: number): Promise<Injected> {
  return eventually("a daemon is frozen", async () => {
    const { pod, node, id } = await runningContainer(selector, pick);
    await testCluster.signalContainer(node, id, "SIGSTOP");
    // the kubelet may have killed it meanwhile
    return {
      victim: pod,
      end: () => testCluster.signalContainer(node, id, "SIGCONT").catch(() => {}),
    };
  });
}

/**
 * Without an MDS, a command about subvolumes blocks the mgr until long after librados has stopped
 * waiting.
 */
async function stopMdss(): Promise<Injected> {
  const scale = (replicas: number) =>
    eventually(
      `the MDSs are scaled to ${replicas}`,
      () =>
        kubectl([
          "scale",
          "-n",
          namespace,
          "deployment",
          "-l",
          "app=rook-ceph-mds",
          `--replicas=${replicas}`,
        ]),
      { seconds: 360 },
    );
  await scale(0);
  return { victim: "all MDSs", end: () => scale(1) };
}

async function deletePods(pick: number): Promise<Injected> {
  const withOperator = pick < 0.5;
  await kubectl([
    "delete",
    "pods",
    "-n",
    namespace,
    "--wait=false",
    ...(withOperator ? ["--all"] : ["-l", daemons]),
  ]);
  return { victim: withOperator ? "the whole namespace" : "all daemons" };
}

async function deleteDeployments(pick: number): Promise<Injected> {
  const all = (await listObjects<Deployment>(namespace, "deployments", daemons)).map(
    ({ metadata }) => metadata.name ?? "",
  );
  // all of them, or those that the bits of the pick choose
  const names =
    pick < 0.3 ? all : all.filter((_name, index) => Math.floor(pick * 2 ** (index + 3)) % 2 === 1);
  if (names.length > 0)
    await kubectl([
      "delete",
      "deployment",
      "-n",
      namespace,
      "--wait=false",
      "--ignore-not-found",
      ...names,
    ]);
  return { victim: names.join(" ").replaceAll("rook-ceph-", "") };
}
