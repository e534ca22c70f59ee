import { beforeEach, describe, expect, test } from "@jest/globals";
import { cordon } from "../../../../test/support/drain-node.ts";
import {
  type Deployment,
  Deployment as DeploymentKind,
  Job,
  Node,
  Pod,
  PodDisruptionBudget,
  ResourceQuota,
} from "../../kube/kinds.ts";
import { createKubeStore, type KubeStore } from "../api/store.ts";
import { createVirtualClock, type VirtualClock } from "../virtual-clock.ts";
import { terminationMessage } from "./containers.ts";
import { newNode, powerAnnotation, runningNodeStatus } from "./nodes.ts";
import type { ContainerEnd, PodPlan } from "./pod-behaviour.ts";
import { createSimControllers, type SimControllers } from "./sim-controllers.ts";
import { ReplicaSet, type TypedStore, typedStore } from "./sim-kinds.ts";

let store: KubeStore;
let world: TypedStore;
let clock: VirtualClock;
let controllers: SimControllers;
let plan: PodPlan;

const deployment = (more: object = {}): Deployment => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { namespace: "ns", name: "web" },
  spec: {
    replicas: 1,
    strategy: { type: "Recreate" },
    selector: { matchLabels: { app: "web" } },
    template: {
      metadata: { labels: { app: "web" } },
      spec: { containers: [{ name: "c", image: "1" }], ...more },
    },
  },
});
const pods = () => world.list(Pod, "ns");
const states = () =>
  pods().map(
    (pod) =>
      `${pod.metadata.deletionTimestamp ? "ending" : (pod.status?.phase ?? "new")} ${pod.spec?.nodeName ?? ""}`,
  );

beforeEach(() => {
  clock = createVirtualClock();
  store = createKubeStore({ now: () => clock.now() });
  world = typedStore(store);
  plan = { type: "serve", readyAfterMs: 100 };
  controllers = createSimControllers({
    store,
    clock,
    behaviour: () => plan,
    timing: { stopMs: 1000 },
  });
  for (const name of ["node1", "node2"]) {
    const node = world.create(Node, newNode(name, { address: "192.0.2.1", disks: "" }));
    world.setStatus(Node, node, runningNodeStatus(["192.0.2.1"], clock.now()));
  }
});

describe("the simulated controllers", () => {
  test("a Deployment gets a ReplicaSet and a ready Pod, and reports it in its status", async () => {
    world.create(DeploymentKind, deployment());
    await clock.advance(5000);
    expect(states()).toEqual(["Running node1"]);
    expect(world.list(DeploymentKind)[0]?.status).toMatchObject({
      replicas: 1,
      updatedReplicas: 1,
      availableReplicas: 1,
      observedGeneration: 1,
    });
  });

  test.each([
    [{ type: "Recreate" }, "False"],
    [{ type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }, "False"],
    [{ type: "RollingUpdate", rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } }, "True"],
  ])("a Deployment with %j and two of three Pods has Available %s", async (strategy, status) => {
    const term = {
      topologyKey: "kubernetes.io/hostname",
      labelSelector: { matchLabels: { app: "web" } },
    };
    const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
    const one = deployment({ affinity: { podAntiAffinity } });
    const spec = one.spec && { ...one.spec, replicas: 3, strategy };
    world.create(DeploymentKind, { ...one, ...(spec && { spec }) });
    await clock.advance(5000);

    expect(world.list(DeploymentKind)[0]?.status).toMatchObject({
      availableReplicas: 2,
      conditions: [
        { type: "Available", status },
        { type: "Progressing", reason: "ReplicaSetUpdated" },
      ],
    });
  });

  test("a Pod stays Pending until it gets its image, and counts no restart", async () => {
    plan = { type: "noImage", message: "pull access denied" };
    world.create(DeploymentKind, deployment());
    await clock.advance(60_000);
    expect(pods()[0]?.status).toMatchObject({
      phase: "Pending",
      containerStatuses: [{ restartCount: 0, state: { waiting: { reason: "ImagePullBackOff" } } }],
    });

    plan = { type: "serve", readyAfterMs: 100 };
    await clock.advance(60_000);
    expect(states()).toEqual(["Running node1"]);
  });

  test("with strategy Recreate there are never two Pods at a time", async () => {
    const made = world.create(DeploymentKind, deployment());
    await clock.advance(5000);
    world.change(DeploymentKind, made, () => deployment({ hostNetwork: true }));
    await clock.advance(500);
    expect(states()).toEqual(["ending node1"]);
    await clock.advance(5000);
    expect(pods().map((pod) => [pod.spec?.hostNetwork, pod.status?.phase])).toEqual([
      [true, "Running"],
    ]);
  });

  const withSpec = (each: Deployment, more: object): Deployment => ({
    ...each,
    ...(each.spec && { spec: { ...each.spec, ...more } }),
  });

  test("a paused Deployment keeps the Pods of its former template, and still scales them", async () => {
    const made = world.create(DeploymentKind, deployment());
    await clock.advance(5000);
    const changeTo = async (more: object) => {
      world.change(DeploymentKind, made, () => withSpec(deployment({ hostPID: true }), more));
      await clock.advance(5000);
      return pods().map((pod) => pod.spec?.hostPID === true);
    };

    expect(await changeTo({ paused: true })).toEqual([false]);
    expect(world.list(DeploymentKind)[0]?.status?.updatedReplicas).toBeUndefined();
    expect(await changeTo({ paused: true, replicas: 2 })).toEqual([false, false]);
    expect(await changeTo({})).toEqual([true]);
  });

  test("a Deployment keeps all its ReplicaSets until a roll-out is complete", async () => {
    const made = world.create(DeploymentKind, deployment());
    const changeTo = async (hostname: string) => {
      const next = withSpec(deployment({ hostname }), { revisionHistoryLimit: 1 });
      world.change(DeploymentKind, made, () => next);
      await clock.advance(5000);
    };
    await clock.advance(5000);

    plan = { type: "noImage", message: "pull access denied" };
    for (const hostname of ["a", "b", "c"]) await changeTo(hostname);
    expect(world.list(ReplicaSet)).toHaveLength(4);

    plan = { type: "serve", readyAfterMs: 100 };
    await changeTo("d");
    expect(world.list(ReplicaSet)).toHaveLength(2);
  });

  test("a deleted Pod is replaced; deleting a Deployment deletes its dependents", async () => {
    const made = world.create(DeploymentKind, deployment());
    await clock.advance(5000);
    const [first] = pods();
    if (first !== undefined) world.remove(Pod, first);
    await clock.advance(5000);
    expect(pods().map((pod) => pod.metadata.uid === first?.metadata.uid)).toEqual([false]);

    world.remove(DeploymentKind, made);
    await clock.advance(5000);
    expect(pods()).toEqual([]);
  });

  test("an unschedulable Pod waits, reports the reason, and is scheduled when possible", async () => {
    world.create(DeploymentKind, deployment({ nodeSelector: { disk: "fast" } }));
    await clock.advance(5000);
    expect(pods()[0]?.status?.conditions?.[0]).toMatchObject({
      status: "False",
      reason: "Unschedulable",
      message: "0/2 nodes are available: 2 node(s) didn't match Pod's node affinity/selector.",
    });
    const node = world.get(Node, { name: "node2" });
    if (node !== undefined)
      world.change(Node, node, (n) => ({
        ...n,
        metadata: { ...n.metadata, labels: { ...n.metadata.labels, disk: "fast" } },
      }));
    await clock.advance(5000);
    expect(states()).toEqual(["Running node2"]);
  });

  test.each([
    [0, "Complete"],
    [1, "Failed"],
  ])("a Job whose Pod exits with %i is %s", async (exitCode, condition) => {
    plan = { type: "end", afterMs: 100, exitCode, message: "done" };
    world.create(Job, {
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: { namespace: "ns", name: "work" },
      spec: {
        backoffLimit: 0,
        template: { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "1" }] } },
      },
    });
    await clock.advance(5000);
    expect(world.list(Job)[0]?.status?.conditions?.map((c) => c.type)).toEqual([condition]);
    expect(pods()[0]?.status?.containerStatuses?.[0]?.state?.terminated).toMatchObject({
      exitCode,
      message: "done",
    });
  });

  test("a crashed container is restarted after a delay", async () => {
    plan = { type: "crash", exitCode: 1, message: "no disk" };
    world.create(DeploymentKind, deployment());
    await clock.advance(5000);
    expect(pods()[0]?.status?.containerStatuses?.[0]).toMatchObject({
      state: { waiting: { reason: "CrashLoopBackOff" } },
      lastState: { terminated: { message: "no disk" } },
    });
    plan = { type: "serve", readyAfterMs: 0 };
    await clock.advance(20_000);
    expect(pods()[0]?.status?.conditions?.find((c) => c.type === "Ready")?.status).toBe("True");
  });

  test.each<[string, string | undefined, ContainerEnd, string]>([
    ["nothing from the log by default", undefined, { exitCode: 1, log: "no disk" }, ""],
    [
      "the end of the log, if the policy says so",
      "FallbackToLogsOnError",
      { exitCode: 1, log: "no disk\n" },
      "no disk\n",
    ],
    [
      "the file rather than the log",
      "FallbackToLogsOnError",
      { exitCode: 1, message: "full", log: "no disk" },
      "full",
    ],
    [
      "no log of a container that succeeded",
      "FallbackToLogsOnError",
      { exitCode: 0, log: "all is well" },
      "",
    ],
    [
      "the last 80 lines",
      "FallbackToLogsOnError",
      { exitCode: 1, log: "first\n".repeat(9) + "last\n".repeat(80) },
      "last\n".repeat(80),
    ],
    [
      "the last 2048 bytes",
      "FallbackToLogsOnError",
      { exitCode: 1, log: `begin${"x".repeat(2048)}` },
      "x".repeat(2048),
    ],
  ])(
    "the message of a terminated container is %s",
    (_what, terminationMessagePolicy, end, message) => {
      const container = {
        name: "c",
        ...(terminationMessagePolicy === undefined ? {} : { terminationMessagePolicy }),
      };
      expect(
        terminationMessage(
          { apiVersion: "v1", kind: "Pod", metadata: {}, spec: { containers: [container] } },
          end,
        ),
      ).toBe(message);
    },
  );

  test("after a reboot, a container is terminated with code 255 until it starts again", async () => {
    world.create(DeploymentKind, deployment());
    await clock.advance(5000);
    const serves = plan;
    plan = { type: "stuck", warning: { reason: "NetworkNotReady", message: "no CNI yet" } };
    for (const power of ["off", "on"]) {
      const [node] = world.list(Node);
      if (node !== undefined)
        world.change(Node, node, (n) => ({
          ...n,
          metadata: { ...n.metadata, annotations: { [powerAnnotation]: power } },
        }));
      await clock.advance(60_000);
    }
    const end = { terminated: { exitCode: 255, reason: "Unknown" } };
    expect(pods()[0]?.status).toMatchObject({
      phase: "Running",
      containerStatuses: [{ state: end, restartCount: 0 }],
    });

    plan = serves;
    await clock.advance(15_000);
    expect(pods()[0]?.status?.containerStatuses).toMatchObject([
      { ready: true, lastState: end, restartCount: 1 },
    ]);
  });

  test("with Recreate, a quota on ReplicaSets leaves a changed Deployment without a Pod", async () => {
    const web = world.create(DeploymentKind, deployment());
    const quota = world.create(ResourceQuota, {
      apiVersion: "v1",
      kind: "ResourceQuota",
      metadata: { namespace: "ns", name: "team" },
      spec: { hard: { "count/replicasets.apps": "1" } },
    });
    await clock.advance(5000);
    expect(world.list(ResourceQuota)[0]?.status?.used).toEqual({ "count/replicasets.apps": "1" });

    const { spec } = deployment({ priorityClassName: "system-node-critical" });
    world.change(DeploymentKind, web, (now) => ({ ...now, ...(spec && { spec }) }));
    await clock.advance(5000);
    expect(states()).toEqual([]);
    expect(world.list(DeploymentKind)[0]?.status?.conditions).toContainEqual(
      expect.objectContaining({ status: "False", reason: "ReplicaSetCreateError" }),
    );

    world.remove(ResourceQuota, quota);
    await clock.advance(20_000);
    expect(states()).toEqual(["Running node1"]);
  });

  test("a node without power is marked lost after 40 s; its Pods are evicted after 5 minutes, and end when the node is deleted", async () => {
    world.create(DeploymentKind, deployment());
    await clock.advance(5000);
    const node = world.get(Node, { name: "node1" });
    if (node === undefined) throw new Error("node1 is not there");
    world.change(Node, node, (n) => ({
      ...n,
      metadata: { ...n.metadata, annotations: { [powerAnnotation]: "off" } },
    }));
    await clock.advance(30_000);
    expect(pods()[0]?.status?.conditions?.find((c) => c.type === "Ready")?.status).toBe("True");
    await clock.advance(20_000);
    expect(pods()[0]?.status?.conditions?.find((c) => c.type === "Ready")?.status).toBe("False");
    expect(world.get(Node, { name: "node1" })?.status?.conditions?.[0]).toMatchObject({
      type: "Ready",
      status: "Unknown",
    });
    await clock.advance(310_000);
    expect(states().sort()).toEqual(["Running node2", "ending node1"]);
    world.remove(Node, node);
    await clock.advance(1000);
    expect(states()).toEqual(["Running node2"]);
  });

  test.each([
    ["was ready", 100],
    ["was still starting", 10_000],
  ])(
    "a Pod that %s is ready without a restart once its node is no longer cut off",
    async (_state, readyAfterMs) => {
      plan = { type: "serve", readyAfterMs };
      world.create(DeploymentKind, deployment());
      await clock.advance(5000);
      const readiness: unknown[] = [];
      for (const power of ["cut-off", "on"]) {
        const [node] = world.list(Node);
        if (node !== undefined)
          world.change(Node, node, (n) => ({
            ...n,
            metadata: { ...n.metadata, annotations: { [powerAnnotation]: power } },
          }));
        await clock.advance(60_000);
        readiness.push(pods()[0]?.status?.conditions?.find((c) => c.type === "Ready")?.status);
      }
      expect(readiness).toEqual(["False", "True"]);
      expect(pods()[0]?.status?.containerStatuses).toMatchObject([{ restartCount: 0 }]);
    },
  );

  test("a budget reports how many Pods may be evicted", async () => {
    world.create(DeploymentKind, deployment());
    world.create(PodDisruptionBudget, {
      apiVersion: "policy/v1",
      kind: "PodDisruptionBudget",
      metadata: { namespace: "ns", name: "web" },
      spec: { maxUnavailable: 1, selector: { matchLabels: { app: "web" } } },
    });
    await clock.advance(5000);
    expect(world.list(PodDisruptionBudget)[0]?.status).toMatchObject({
      currentHealthy: 1,
      desiredHealthy: 0,
      disruptionsAllowed: 1,
    });
    controllers.crash({ namespace: "ns", name: pods()[0]?.metadata.name ?? "" }, "boom");
    await clock.advance(100);
    expect(world.list(PodDisruptionBudget)[0]?.status).toMatchObject({
      currentHealthy: 0,
      disruptionsAllowed: 0,
    });
  });
});

test("new controllers remove the taint of a node that was uncordoned before they began", async () => {
  const taints = () => world.get(Node, { name: "node1" })?.spec?.taints;
  cordon(world, "node1", true);
  await clock.advance(1000);
  controllers.stop();
  cordon(world, "node1", false);
  expect(taints()).toHaveLength(1);

  controllers = createSimControllers({ store, clock, behaviour: () => plan });
  await clock.advance(1000);

  expect(taints()).toEqual([]);
});
