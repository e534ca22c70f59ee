import { describe, expect, test } from "@jest/globals";
import { problemsOf } from "../../../test/support/application-scene.ts";
import { drainNode } from "../../../test/support/drain-node.ts";
import { exampleFilesystem } from "../../../test/support/example-filesystem.ts";
import { runFor } from "../../../test/support/go-back.ts";
import {
  commandsOf,
  namespace,
  rbd,
  screen,
  showPgs,
  statusScene,
} from "../../../test/support/status-scene.ts";
import { keyOf } from "../../../test/support/store-objects.ts";
import { createSettledWorld, type TestWorld } from "../../../test/support/test-world.ts";
import { Deployment, Node, Pod } from "../../library/kube/index.ts";
import { disksAnnotation, powerAnnotation } from "../../library/simkube/index.ts";
import { CephBlockPool } from "../../operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster } from "../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../operator/api/ceph-filesystem/ceph-filesystem.ts";
import { CephError } from "../../operator/ceph/ceph-error.ts";
import { exitLogs } from "../../simceph/pods/exit-logs.ts";
import { decide, type Status } from "./decide.ts";
import { observe } from "./observe.ts";

const alarm = /needs your help|has an outage/;
const verdictsOf = (status: Status) =>
  problemsOf(status).map(({ severity, code }) => `${severity} ${code}`);

const oneDiskEach = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };
const lookAt = async ({ kube, ceph, clock }: TestWorld) =>
  decide(await observe({ kube, connector: ceph, clock, namespace }));

async function plannedScene() {
  const scene = await statusScene();
  const { world, kube, look, after } = scene;
  // in a new cluster, more counts as progress
  await world.clock.advance(3_600_000);
  const annotate = (name: string, annotations: object) =>
    kube.mergePatch(Node, { name }, { metadata: { annotations } });
  const change = (spec: object) => kube.mergePatch(CephCluster, keyOf(namespace), { spec });
  /** Looks now and after each step, and expects that no status asks for help. */
  const calmFor = async (seconds: number, step: number) => {
    let status = await look();
    for (let passed = 0; ; passed += step) {
      expect(screen(status)).not.toMatch(alarm);
      if (passed >= seconds) return status;
      status = await after(step, step);
    }
  };
  /** The same for the statuses before the one that `isEnd`. */
  const calmUntil = async (isEnd: (status: Status) => boolean) => {
    for (let step = 0; step < 100; step += 1) {
      const status = await after(3, 3);
      if (isEnd(status)) return status;
      expect(screen(status)).not.toMatch(alarm);
    }
    throw new Error(`the work does not end: ${screen(await look())}`);
  };
  return {
    ...scene,
    calmUntil,
    annotate,
    change,
    calmFor,
    drain: (name: string) => drainNode(world.sim.store, world.clock, name),
    power: (name: string, to: "on" | "off") => annotate(name, { [powerAnnotation]: to }),
    cordon: (name: string, unschedulable: boolean) =>
      kube.mergePatch(Node, { name }, { spec: { unschedulable } }),
  };
}

describe("a drain", () => {
  test.each(["node1", "node2"])("and a long reboot of %s are progress", async (node) => {
    const { look, change, calmFor, drain, power, cordon } = await plannedScene();
    await change({ disruptionManagement: { managePodBudgets: true } });
    await calmFor(10, 10);
    const draining = drain(node);
    expect(screen(await look())).not.toContain("cannot end");
    await calmFor(4, 1);
    await calmFor(40, 10);
    expect(draining.isDone()).toBe(true);

    await power(node, "off");
    const off = await calmFor(1500, 300);
    expect(verdictsOf(off)).toEqual(["progress NodeInMaintenance"]);
    expect(commandsOf(off)).toEqual([`kubectl uncordon ${node}`]);

    await power(node, "on");
    await calmFor(10, 10);
    await cordon(node, false);
    await calmFor(4, 1);
    // the simulated scheduler ignores that the evicted MDS prefers a node without another MDS
    const verdicts = verdictsOf(await calmFor(90, 15));
    expect(verdicts.filter((each) => each !== "warning DaemonsShareNode")).toEqual([]);
  });

  async function drained() {
    const scene = await plannedScene();
    scene.drain("node2");
    expect(verdictsOf(await scene.after(60))).toEqual(["progress NodeInMaintenance"]);
    return scene;
  }

  test.each([
    ["on", "fault DaemonDown"],
    ["off", "fault NodeNotReady"],
  ] as const)("that outlasts its time with the node %s is the %s", async (to, verdict) => {
    const { change, power, after } = await drained();
    await change({ disruptionManagement: { osdMaintenanceTimeout: 5 } });
    await power("node2", to);

    expect(verdictsOf(await after(300, 150))).toEqual([verdict]);
  });

  test("does not excuse a dead node that still has a volume", async () => {
    const { kube, power, after } = await drained();
    const status = {
      volumesAttached: [{ name: `kubernetes.io/csi/${rbd}^block`, devicePath: "" }],
    };
    await kube.mergePatch(Node, { name: "node2" }, { status }, { subresource: "status" });
    await power("node2", "off");

    expect(problemsOf(await after(60))).toMatchObject([
      { severity: "fault", code: "NodeNotReady", claims: ["shop/db"] },
    ]);
  });

  test("does not excuse a node that has died first", async () => {
    const { drain, power, after } = await plannedScene();
    await power("node2", "off");
    await after(120, 60);
    drain("node2");

    expect(verdictsOf(await after(60))).toEqual(["fault NodeNotReady"]);
  });

  test("does not excuse a node that has died with a mere cordon", async () => {
    const { cordon, power, after } = await plannedScene();
    await cordon("node2", true);
    await power("node2", "off");

    expect(verdictsOf(await after(600, 200))[0]).toBe("fault NodeNotReady");
  });

  test("leaves a warning of the scheduler, which says nothing about a slow start", async () => {
    const { world, cordon, calmFor } = await drained();
    const warning = { reason: "FailedScheduling", message: "1 node(s) were unschedulable" };
    world.sim.faults.onStart(() => ({ type: "stuck", warning }));
    await cordon("node2", false);

    expect((await calmFor(40, 20)).state).toBe("progress");
  });

  /** The status of a drained node2, with the scheduler's words and the cordon as given. */
  async function refusedFor(reasons: string, unschedulable: boolean, laterMs = 0) {
    const { kube, ceph, clock } = (await drained()).world;
    const seen = await observe({ kube, connector: ceph, clock, namespace });
    const message = `0/5 nodes are available: ${reasons}. preemption: not helpful, no victims.`;
    const status = { conditions: [{ type: "PodScheduled", status: "False", message }] };
    return decide({
      ...seen,
      now: seen.now + laterMs,
      pods: seen.pods.map((pod) => ({ ...pod, status })),
      nodes: seen.nodes.map((node) =>
        node.metadata.name === "node2" ? { ...node, spec: { unschedulable } } : node,
      ),
    });
  }

  test.each([
    ["1 node(s) were unschedulable, 2 node(s) had untolerated taint(s)", "progress"],
    ["3 node(s) had untolerated taint(s)", "progress"],
    ["1 Insufficient memory, 2 node(s) had untolerated taint(s)", "fault"],
  ])("that has ended, while the scheduler says %s, is %s", async (reasons, state) => {
    expect((await refusedFor(reasons, false)).state).toBe(state);
  });

  test("that is overdue is to be ended, whatever taints other nodes have", async () => {
    const reasons = "1 node(s) were unschedulable, 2 node(s) had untolerated taint(s)";
    const status = await refusedFor(reasons, true, 3_600_000);

    expect([status.state, ...commandsOf(status)]).toEqual(["fault", "kubectl uncordon node2"]);
  });

  test("stands below a disk that fails elsewhere", async () => {
    const { annotate, after } = await drained();
    await annotate("node3", { [disksAnnotation]: "" });

    expect(verdictsOf(await after(140))).toEqual([
      "outage DaemonDown",
      "progress NodeInMaintenance",
    ]);
  });

  test("beside a pool that needs all its copies is to be ended now", async () => {
    const { world, after } = await drained();
    await world.ceph
      .admin()
      .command({ prefix: "osd pool set", pool: ".mgr", var: "min_size", val: "3" });
    const [problem] = (await after(120, 60)).problems;

    expect(problem).toMatchObject({
      severity: "outage",
      detail: expect.stringContaining("min_size"),
      remedy: [{ text: "end the maintenance now", commands: ["kubectl uncordon node2"] }],
    });
  });

  test("names the only RGW if no other node can take it", async () => {
    const { kube, drain, after } = await plannedScene();
    const [rgw] = await kube.list(Pod, { labels: { app: "rook-ceph-rgw" } });
    const home = rgw?.spec?.nodeName ?? "";
    const taints = [{ key: "dedicated", effect: "NoSchedule" }];
    for (const name of Object.keys(oneDiskEach).filter((each) => each !== home))
      await kube.mergePatch(Node, { name }, { spec: { taints } });

    drain(home);

    const [problem] = (await after(60)).problems;
    expect(problem).toMatchObject({ severity: "outage", code: "NodeInMaintenance" });
    expect(problem?.evidence.join("\n")).toMatch(/no other node can take rgw my-store: .*taint/);
    expect(problem?.remedy.at(-1)?.text).toMatch(/let another node take rgw my-store$/);
  });

  test("of a second node by force, which ends the quorum, is an outage", async () => {
    const { kube, cordon, world, look } = await drained();
    await cordon("node3", true);
    for (const { metadata } of await kube.list(Pod, { fields: { "spec.nodeName": "node3" } }))
      await kube.delete(Pod, metadata);
    await world.clock.advance(60_000);
    const status = await look();

    expect(verdictsOf(status)[0]).toBe("outage NodeInMaintenance");
    expect(commandsOf(status)).toContain("kubectl uncordon node3");
  });
});

test("a lost mon and its starting successor are no sign of a lost quorum", async () => {
  const world = await createSettledWorld({ devices: oneDiskEach, nodes: 4 });
  world.sim.faults.onStart(() => ({ type: "noImage", message: "denied" }));
  const off = { annotations: { [powerAnnotation]: "off" } };
  await world.kube.mergePatch(Node, { name: "node2" }, { metadata: off });
  for (let step = 0; step < 7; step += 1) {
    await world.clock.advance(120_000);
    await world.reconcile(keyOf(namespace));
  }
  world.ceph.intercept(({ prefix }) => {
    throw new CephError("timedOut", prefix, "no answer within 4 s");
  });

  expect(await world.names(Deployment)).toContain("rook-ceph-mon-d");
  expect((await lookAt(world)).state).toBe("fault");
});

test("the only mon and a second one that has never run are no sign of a lost quorum", async () => {
  const world = await createSettledWorld({ devices: oneDiskEach, spec: { mon: { count: 1 } } });
  await world.clock.advance(3_600_000);
  world.sim.faults.onStart(() => ({ type: "noImage", message: "denied" }));
  await world.kube.mergePatch(CephCluster, keyOf(namespace), { spec: { mon: { count: 3 } } });
  for (let step = 0; step < 3; step += 1) {
    await world.reconcile(keyOf(namespace));
    await world.clock.advance(30_000);
  }
  world.ceph.intercept(({ prefix }) => {
    throw new CephError("timedOut", prefix, "no answer within 4 s");
  });

  expect(await world.names(Deployment)).toContain("rook-ceph-mon-b");
  expect((await lookAt(world)).state).toBe("fault");
});

test.each([
  ["has left the monmap", exitLogs.removedMon, "fault"],
  ["has crashed", "Caught signal (Aborted)", "outage"],
])("beside a missing mon, a surplus one that %s", async (_what, log, state) => {
  const spec = { mon: { count: 5 } };
  const world = await createSettledWorld({ devices: oneDiskEach, nodes: 5, spec });
  await world.clock.advance(3_600_000);
  await world.kube.mergePatch(CephCluster, keyOf(namespace), { spec: { mon: { count: 3 } } });
  await world.kube.delete(Deployment, keyOf("rook-ceph-mon-e"));
  await world.kube.mergePatch(Deployment, keyOf("rook-ceph-mon-b"), { spec: { replicas: 0 } });
  world.sim.faults.onStart(() => ({ type: "crash", exitCode: 1, log }));
  const [first] = await world.kube.list(Pod, { labels: { mon: "a" } });
  world.sim.controllers.crash(keyOf(first?.metadata.name ?? ""), log);
  await world.clock.advance(120_000);
  world.ceph.intercept(({ prefix }) => {
    throw new CephError("timedOut", prefix, "no answer within 4 s");
  });

  expect((await lookAt(world)).state).toBe(state);
});

test("the newer of two mons has its vote also while it is scaled to 0", async () => {
  const world = await createSettledWorld({ devices: oneDiskEach, spec: { mon: { count: 1 } } });
  await world.clock.advance(3_600_000);
  await world.kube.mergePatch(CephCluster, keyOf(namespace), { spec: { mon: { count: 2 } } });
  await world.settle();
  await world.kube.mergePatch(Deployment, keyOf("rook-ceph-mon-b"), { spec: { replicas: 0 } });
  await world.clock.advance(120_000);

  expect((await lookAt(world)).state).toBe("outage");
});

test.each([
  ["node.kubernetes.io/not-ready", "progress"],
  ["example.com/reserved", "fault"],
])("a ready node that the spec gains with the taint %s is %s", async (key, state) => {
  const world = await createSettledWorld({ devices: oneDiskEach, nodes: 4 });
  await world.clock.advance(3_600_000);
  const taints = [{ key, effect: "NoExecute" as const }];
  await world.kube.mergePatch(Node, { name: "node4" }, { spec: { taints } });
  const nodes = [1, 2, 3, 4].map((n) => ({ name: `node${n}`, devices: [{ name: "sdb" }] }));
  const storage = { useAllNodes: false, useAllDevices: false, nodes };
  await world.kube.mergePatch(CephCluster, keyOf(namespace), { spec: { storage } });
  for (let pass = 0; pass < 4; pass += 1) {
    await world.clock.advance(5000);
    await world.reconcile(keyOf(namespace));
  }

  const status = await lookAt(world);
  expect(screen(status)).toContain("node4");
  expect(status.state).toBe(state);
});

describe("an election, in which Ceph is silent,", () => {
  async function silentAfter(mons: number, edit: (world: TestWorld) => Promise<unknown>) {
    const world = await createSettledWorld({ devices: oneDiskEach, nodes: 5 });
    await world.clock.advance(3_600_000);
    await edit(world);
    await world.reconcile(keyOf(namespace));
    await world.clock.advance(10_000);
    expect((await world.names(Deployment)).filter((name) => /-mon-/.test(name))).toHaveLength(mons);
    world.ceph.intercept(({ prefix }) => {
      throw new CephError("timedOut", prefix, "no answer within 4 s");
    });
    return world;
  }

  test("is progress for a short time after a further mon has started", async () => {
    const world = await silentAfter(4, ({ kube }) =>
      kube.mergePatch(CephCluster, keyOf(namespace), { spec: { mon: { count: 5 } } }),
    );
    expect((await lookAt(world)).state).toBe("progress");

    await world.clock.advance(60_000);
    expect((await lookAt(world)).state).toBe("fault");
  });

  test.each([
    [["0"], "progress"],
    [["0", "1"], "outage"],
  ])("also to the operator, while the OSDs %j restart, is %s", async (ids, state) => {
    const world = await silentAfter(3, async ({ kube, sim }) => {
      sim.faults.onStart(() => ({ type: "serve", readyAfterMs: 60_000 }));
      for (const labels of [{ mon: "a" }, ...ids.map((id) => ({ "ceph-osd-id": id }))])
        for (const { metadata } of await kube.list(Pod, { labels }))
          await kube.delete(Pod, metadata);
    });
    await world.reconcile(keyOf(namespace));

    expect((await lookAt(world)).state).toBe(state);
  });

  test("does not hide that a mon is replaced because its node has failed", async () => {
    const world = await silentAfter(4, async (failing) => {
      const metadata = { annotations: { [powerAnnotation]: "no-peers" } };
      await failing.kube.mergePatch(Node, { name: "node3" }, { metadata });
      await runFor(failing, 600, 300);
    });

    expect(screen(await lookAt(world))).toMatch(/ReplacingMon|Replacing mon c/);
    expect((await lookAt(world)).state).toBe("fault");
  });

  test("does not hide such a failover if the operator gets no answer either", async () => {
    const world = await silentAfter(4, async (failing) => {
      const metadata = { annotations: { [powerAnnotation]: "no-peers" } };
      await failing.kube.mergePatch(Node, { name: "node3" }, { metadata });
      await runFor(failing, 600, 300);
    });
    await world.reconcile(keyOf(namespace));

    expect(screen(await lookAt(world))).toMatch(alarm);
  });

  test("is progress during a mon's replacement, until the operator gets no answer either", async () => {
    const metadata = { annotations: { "mon.rook.io/replace": "yes-really-replace-mon-a" } };
    const world = await silentAfter(4, ({ kube }) =>
      kube.mergePatch(Deployment, keyOf("rook-ceph-mon-a"), { metadata }),
    );
    await world.clock.advance(40_000);
    expect((await lookAt(world)).state).toBe("progress");

    await world.reconcile(keyOf(namespace));
    expect(screen(await lookAt(world))).toMatch(alarm);
  });
});

test("a new Pod does not give a daemon that never starts more time", async () => {
  const { world, kube, after } = await plannedScene();
  world.sim.faults.onStart(() => ({ type: "serve", readyAfterMs: 86_400_000 }));
  const stateWithNewPod = async () => {
    for (const { metadata } of await kube.list(Pod, { labels: { "ceph-osd-id": "0" } }))
      await kube.delete(Pod, metadata);
    return (await after(540, 60)).state;
  };

  expect([await stateWithNewPod(), await stateWithNewPod()]).toEqual(["progress", "fault"]);
});

describe("a restart of mons", () => {
  async function restarted(ids: string[], type: "unready" | "stuck" = "unready") {
    const scene = await plannedScene();
    const { world, kube } = scene;
    const warning = { reason: "Unhealthy", message: "Startup probe failed: no socket" };
    world.sim.faults.onStart(() => ({ type, warning }));
    for (const mon of ids)
      for (const { metadata } of await kube.list(Pod, { labels: { mon } }))
        await kube.delete(Pod, metadata);
    const stateAfter = async (seconds: number) => {
      await world.clock.advance(seconds * 1000);
      return (await scene.look()).state;
    };
    return { world, stateAfter };
  }

  test.each([
    ["runs", "unready"],
    ["does not show as running yet", "stuck"],
  ] as const)("may fail the startup probe for 90 s, if the container %s", async (_, type) => {
    const { stateAfter } = await restarted(["a"], type);

    expect([await stateAfter(60), await stateAfter(80)]).toEqual(["progress", "fault"]);
  });

  test("may keep Ceph silent for an election, although most are not ready yet", async () => {
    const { world, stateAfter } = await restarted(["a", "b"]);
    world.ceph.intercept(({ prefix }) => {
      throw new CephError("timedOut", prefix, "no answer within 4 s");
    });

    expect([await stateAfter(15), await stateAfter(30)]).toEqual(["progress", "outage"]);
  });

  test("is no mere election if most of them have been away for minutes", async () => {
    const { world, stateAfter } = await restarted(["a", "b"]);
    await world.clock.advance(600_000);
    for (const { metadata } of await world.kube.list(Pod, { labels: { mon: "a" } }))
      await world.kube.delete(Pod, metadata);
    world.ceph.intercept(({ prefix }) => {
      throw new CephError("timedOut", prefix, "no answer within 4 s");
    });

    expect(await stateAfter(15)).toBe("fault");
  });

  test("is no mere election if half of them have been away for minutes", async () => {
    const { world, stateAfter } = await restarted(["a"]);
    await world.clock.advance(600_000);
    await world.kube.delete(Deployment, keyOf("rook-ceph-mon-c"));
    for (const { metadata } of await world.kube.list(Pod, { labels: { mon: "a" } }))
      await world.kube.delete(Pod, metadata);
    world.ceph.intercept(({ prefix }) => {
      throw new CephError("timedOut", prefix, "no answer within 4 s");
    });

    expect(await stateAfter(15)).toBe("fault");
  });

  test("is no mere election if most of them have just returned from a long absence", async () => {
    const { world, look } = await plannedScene();
    const power = async (state: string) => {
      const metadata = { annotations: { [powerAnnotation]: state } };
      for (const name of ["node1", "node2"])
        await world.kube.mergePatch(Node, { name }, { metadata });
    };
    await power("off");
    await world.clock.advance(3_600_000);
    await power("on");
    await world.clock.advance(20_000);
    world.ceph.intercept(({ prefix }) => {
      throw new CephError("timedOut", prefix, "no answer within 4 s");
    });

    expect(verdictsOf(await look())).toContain("fault CephUnreachable");
  });

  test.each([
    ["its node returns", "off"],
    ["it gets a new Pod", "no-peers"],
  ])("does not excuse an older loss of the quorum if %s", async (_what, fault) => {
    const { world, kube, annotate, power, look } = await plannedScene();
    await annotate("node1", { [powerAnnotation]: fault });
    await annotate("node3", { [powerAnnotation]: "no-peers" });
    await runFor(world, 1200, 300);
    world.sim.faults.onStart(() => ({ type: "serve", readyAfterMs: 60_000 }));
    if (fault === "off") await power("node1", "on");
    for (const { metadata } of await kube.list(Pod, { labels: { mon: "a" } }))
      await kube.delete(Pod, metadata);
    await runFor(world, 10, 5);
    world.ceph.intercept(({ prefix }) => {
      throw new CephError("timedOut", prefix, "no answer within 4 s");
    });
    const status = await look();

    expect(status.state).toBe("outage");
    expect(screen(status)).not.toContain("comes or goes");
  });

  test("in a long update may keep Ceph silent for the operator too", async () => {
    const { world, kube, change, look } = await plannedScene();
    await change({ resources: { mon: { requests: { memory: "2Gi" } } } });
    await world.reconcile(keyOf(namespace));
    await world.clock.advance(600_000);
    world.sim.faults.onStart(() => ({ type: "serve", readyAfterMs: 60_000 }));
    await runFor(world, 10, 5);
    world.ceph.intercept(({ prefix }) => {
      throw new CephError("timedOut", prefix, "no answer within 4 s");
    });
    await world.reconcile(keyOf(namespace));

    const cluster = await kube.get(CephCluster, keyOf(namespace));
    expect(cluster?.status?.ceph?.details).toHaveProperty("error");
    expect((await look()).state).toBe("progress");
  });

  test("does not excuse a silent Ceph whose PGs were last inactive", async () => {
    const { world, stateAfter } = await restarted(["a"]);
    const details = { PG_AVAILABILITY: { severity: "HEALTH_WARN", message: "1 pg inactive" } };
    const status = { ceph: { health: "HEALTH_WARN", details } };
    await world.kube.mergePatch(
      CephCluster,
      keyOf(namespace),
      { status },
      { subresource: "status" },
    );
    world.ceph.intercept(({ prefix }) => {
      throw new CephError("timedOut", prefix, "no answer within 4 s");
    });

    expect(await stateAfter(15)).toBe("fault");
  });
});

test.each([
  ["an update of Ceph", { cephVersion: { image: "quay.io/ceph/ceph:v20.2.6" } }],
  [
    "a rotation of keys",
    { security: { cephx: { daemon: { keyRotationPolicy: "KeyGeneration", keyGeneration: 2 } } } },
  ],
])("%s asks for no help", async (_work, spec) => {
  const { change, calmUntil } = await plannedScene();
  await change(spec);

  expect(verdictsOf(await calmUntil(({ state }) => state !== "progress"))).toEqual([]);
});

describe("the insecure keys that an update brings to light", () => {
  const cephVersion = { image: "quay.io/ceph/ceph:v20.2.5" };
  const daemon = { keyRotationPolicy: "KeyGeneration", keyGeneration: 2 } as const;
  const rotation = { security: { cephx: { daemon } } };
  const code = "AUTH_INSECURE_SERVICE_KEY_TYPE";

  test.each([
    ["with the update", {}, rotation, "progress"],
    ["never", {}, {}, "fault"],
    ["under the old Ceph", rotation, {}, "fault"],
  ])("if a rotation was requested %s", async (_when, before, along, severity) => {
    const spec = { cephVersion: { image: "quay.io/ceph/ceph:v19.2.3" }, ...before };
    const world = await createSettledWorld({ devices: oneDiskEach, spec });
    await world.clock.advance(600_000);
    await world.kube.mergePatch(CephCluster, keyOf(namespace), { spec: { cephVersion, ...along } });
    const told = new Set<string>();
    let verdicts: string[] = [];
    for (let step = 0; step < 40; step += 1) {
      await world.reconcile(keyOf(namespace));
      await world.clock.advance(10_000);
      verdicts = verdictsOf(await lookAt(world));
      for (const each of verdicts)
        if (/^(fault|outage)/.test(each) || each.endsWith(code)) told.add(each);
      if (!verdicts.some((each) => each.startsWith("progress"))) break;
    }

    expect([...told]).toEqual([`${severity} ${code}`]);
    expect(verdicts.join()).not.toContain("progress");
  });

  test("are progress just after the last daemon's rollout", async () => {
    const { world, kube, change } = await plannedScene();
    await change(rotation);
    await world.settle();
    world.ceph.setHealth(code, { severity: "HEALTH_ERR", message: "1 auth service entities" });
    const seen = await observe({ kube, connector: world.ceph, clock: world.clock, namespace });
    const afterRollout = (ms: number) => {
      const lastUpdateTime = new Date(seen.now - ms).toISOString();
      const conditions = [{ type: "Progressing", status: "True", lastUpdateTime }];
      const deployments = seen.deployments.map((each) => ({
        ...each,
        status: { ...each.status, conditions },
      }));
      return verdictsOf(decide({ ...seen, deployments }));
    };

    expect(afterRollout(30_000)).toEqual([`progress ${code}`]);
    expect(afterRollout(3_600_000)).toEqual([`fault ${code}`]);
  });

  test("are a fault again if they outlast the rotation, also in a later drain", async () => {
    const { world, change, after, drain } = await plannedScene();
    await change(rotation);
    await world.settle();
    world.ceph.setHealth(code, { severity: "HEALTH_ERR", message: "1 auth service entities" });

    expect(verdictsOf(await after(150, 150))).toEqual([`fault ${code}`]);

    await world.clock.advance(3_600_000);
    drain("node2");
    expect(verdictsOf(await after(60))).toContain(`fault ${code}`);
  });
});

test("the removal of a dead OSD leads to the manual, unless PGs wait for their turn", async () => {
  const world = await createSettledWorld({ devices: oneDiskEach });
  const pulled = { annotations: { [disksAnnotation]: "" } };
  await world.kube.mergePatch(Node, { name: "node2" }, { metadata: pulled });
  const request = { annotations: { "osd.rook.io/remove": "yes-really-remove-osd-1" } };
  await world.kube.mergePatch(Deployment, keyOf("rook-ceph-osd-1"), { metadata: request });
  for (let step = 0; step < 4; step += 1) {
    await world.clock.advance(30_000);
    await world.reconcile(keyOf(namespace));
  }
  const stalled = await lookAt(world);

  expect(verdictsOf(stalled)[0]).toBe("fault RemovingOSDs");
  expect(stalled.problems[0]?.detail).toMatch(/add a disk first.*ceph osd destroy 1/);
  expect(stalled.problems[0]?.remedy[0]?.text).toContain("docs/disks/replace.md#if-no-other-host");

  const message = "1 slow ops, oldest one blocked for 203 sec, mon.a has slow ops";
  world.ceph.setHealth("SLOW_OPS", { severity: "HEALTH_WARN", message });
  const [own, ...general] = stalled.problems[0]?.remedy ?? [];
  const ofSlowOps = [/^see what they wait for/, /restart it/, /MTU/].map((text) =>
    expect.objectContaining({ text: expect.stringMatching(text) }),
  );
  expect((await lookAt(world)).problems[0]?.remedy).toEqual([own, ...ofSlowOps, ...general]);
  world.ceph.setHealth("SLOW_OPS", undefined);

  // the PGs may not show a change of the OSD map yet
  await world.ceph.admin().command({ prefix: "osd primary-affinity", id: 0, weight: 0.5 });
  expect(screen(await lookAt(world))).not.toContain("Ceph moves no data");
  await world.clock.advance(60_000);
  expect(screen(await lookAt(world))).toContain("Ceph moves no data");

  showPgs(world, { "active+remapped+backfill_wait": 1 });
  expect(verdictsOf(await lookAt(world))[0]).toBe("progress RemovingOSDs");

  await world.clock.advance(3_600_000);
  const late = await lookAt(world);
  expect(verdictsOf(late)).toContain("fault RemovingOSDs");
  expect(screen(late)).not.toContain("#if-no-other-host");
});

test("a deletion that stands still is a fault, also while data moves", async () => {
  const world = await createSettledWorld({ devices: oneDiskEach });
  await world.kube.create(CephFilesystem, exampleFilesystem);
  await world.settle();
  for (const { metadata } of await world.kube.list(Pod, { labels: { app: "rook-ceph-mds" } }))
    await world.kube.mergePatch(Pod, keyOf(metadata.name), {
      metadata: { finalizers: ["example.com/keep"] },
    });
  await world.kube.delete(CephFilesystem, keyOf("myfs"));
  await runFor(world, 120, 20);
  await runFor(world, 3600, 1800);
  showPgs(world, { "active+remapped+backfilling": 1 });

  const { problems } = await lookAt(world);

  expect(problems.find(({ code }) => code === "Deleting")?.severity).toBe("fault");
});

test("PGs that stay undersized get their remedy from the status", async () => {
  const world = await createSettledWorld({ devices: { node1: ["sdb", "sdc"], node2: ["sdb"] } });
  await world.clock.advance(600_000);

  expect(screen(await lookAt(world))).toMatch(/needs 3 failure domains.*there are 2/s);
});

test("the replacement of an OSD asks for no help until its disk is to be swapped", async () => {
  const { kube, calmUntil } = await plannedScene();
  const annotations = { "osd.rook.io/replace": "yes-really-replace-osd-1" };
  await kube.mergePatch(Deployment, keyOf("rook-ceph-osd-1"), { metadata: { annotations } });
  const status = await calmUntil((each) => JSON.stringify(each).includes("swap it"));

  expect(verdictsOf(status)).toEqual(["fault DevicesRefused"]);
});

describe("a new Pod of the operator", () => {
  const app = "rook-ceph-operator";

  test("is progress during a roll-out", async () => {
    const { kube, world, look } = await plannedScene();
    const strategy = { type: "Recreate", rollingUpdate: null };
    const template = { metadata: { annotations: { restarted: "now" } } };
    await kube.mergePatch(Deployment, keyOf(app), { spec: { strategy, template } });
    const verdicts = new Set<string>();
    for (let step = 0; step < 10; step += 1) {
      await world.clock.advance(500);
      for (const verdict of verdictsOf(await look())) verdicts.add(verdict);
    }

    expect([...verdicts]).toEqual(["progress OperatorDown"]);
  });

  test("gets time to see old objects, as after a take-over", async () => {
    const { kube, world, look } = await plannedScene();
    const status = { conditions: null, observedGeneration: null };
    await kube.mergePatch(CephBlockPool, keyOf("images"), { status }, { subresource: "status" });
    for (const { metadata } of await kube.list(Pod, { labels: { app } }))
      await kube.delete(Pod, metadata);

    await world.clock.advance(60_000);
    expect(verdictsOf(await look())).toEqual(["progress NotObserved"]);
    await world.clock.advance(900_000);
    expect(verdictsOf(await look())).toEqual(["fault NotObserved"]);
  });

  const unready = {
    type: "stuck",
    warning: { reason: "Unhealthy", message: "Readiness probe failed" },
  } as const;

  test.each([
    [unready, 60, "progress"],
    [unready, 330, "fault"],
    [{ type: "crash", exitCode: 1, message: "" }, 20, "fault"],
  ] as const)("with %j is, after %d s, %s", async (fault, seconds, severity) => {
    const { kube, world, look } = await plannedScene();
    world.sim.faults.onStart(() => fault);
    for (const { metadata } of await kube.list(Pod, { labels: { app } }))
      await kube.delete(Pod, metadata);
    await world.clock.advance(seconds * 1000);

    expect(verdictsOf(await look())).toEqual([`${severity} OperatorDown`]);
  });
});
