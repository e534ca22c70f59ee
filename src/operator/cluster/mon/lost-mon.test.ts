import { describe, expect, test } from "@jest/globals";
import {
  allAre,
  breakMons,
  change,
  cutPower,
  keyOf,
  live,
  monsOf,
  request,
  restorePower,
  sayOf,
  setCount,
  startWith,
} from "../../../../test/support/mon-world.ts";
import { refuseNewPods } from "../../../../test/support/namespace-limits.ts";
import type { TestWorld } from "../../../../test/support/test-world.ts";
import { Deployment, Node, Pod, PodDisruptionBudget } from "../../../library/kube/kinds.ts";
import type { PodPlan } from "../../../library/simkube/controllers/pod-behaviour.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { doNotReconcileLabel } from "../../daemons/labels.ts";

describe("a mon that is lost", () => {
  test("is replaced after ten minutes by a mon with a new letter, which joins the quorum first", async () => {
    const world = await startWith(4);
    await cutPower(world, "node2");
    await live(world, 540);
    expect(await sayOf(world)).toMatchObject({
      reason: "StartingMons",
      message: expect.stringMatching(
        /^Starting mons: 2 of 3 in quorum; mon b on node2 waits for node2, which is not ready \(since \d\d:\d\d:\d\dZ\): .*; mon b will be replaced at \d\d:\d\d:\d\dZ unless it comes back/,
      ),
    });
    expect(await monsOf(world)).toMatchObject({
      ...allAre("abc", "2"),
      outOfQuorum: "b",
      quorum: "ac",
    });

    const seen: string[] = [];
    for (let n = 0; n < 40; n += 1) {
      await world.reconcile(request);
      await world.clock.advance(5000);
      const { monmap, quorum } = await monsOf(world);
      if (seen.at(-1) !== `${monmap} ${quorum}`) seen.push(`${monmap} ${quorum}`);
    }

    expect(seen).toEqual(["abc ac", "abcd acd", "acd acd"]);
    expect(await monsOf(world)).toEqual(allAre("acd", "3"));
    expect(world.events()).toContainEqual(
      expect.objectContaining({
        type: "Warning",
        reason: "MonFailover",
        message: expect.stringMatching(
          /^mon b on node2 is not ready \(since .*\); mon d on node4 replaces it$/,
        ),
      }),
    );
  });

  test("is replaced immediately if its node is deleted", async () => {
    const world = await startWith(4);
    await world.kube.delete(Node, { name: "node2" });
    await world.clock.advance(1000);
    await world.reconcile(request);

    expect(await sayOf(world)).toMatchObject({
      reason: "ReplacingMon",
      message: expect.stringMatching(
        /^Replacing mon b on node2: not ready \(since \d\d:\d\d:\d\dZ\), node node2 is gone; mon d on node4 is joining/,
      ),
    });
    await world.settle();
    expect(await monsOf(world)).toEqual(allAre("acd", "3"));
  });

  test("is replaced after the timeout in the spec", async () => {
    const world = await startWith(4, {
      healthCheck: { daemonHealth: { mon: { timeout: "60s" } } },
    });
    await cutPower(world, "node2");
    await live(world, 90);
    expect((await monsOf(world)).monmap).toBe("abc");

    await live(world, 60);
    expect(await monsOf(world)).toEqual(allAre("acd", "3"));
  });

  test.each([
    ["the time is 0", { timeout: "0" }],
    ["the check is disabled", { disabled: true, timeout: "60s" }],
  ])("is never replaced if %s", async (_when, mon) => {
    const world = await startWith(4, { healthCheck: { daemonHealth: { mon } } });
    await world.kube.delete(Node, { name: "node2" });
    await live(world, 1200);

    expect(await monsOf(world)).toMatchObject({ monmap: "abc", deployments: "abc", quorum: "ac" });
  });

  test("stays if it comes back in time", async () => {
    const world = await startWith(4);
    await cutPower(world, "node2");
    await live(world, 500);
    await restorePower(world, "node2");
    await live(world, 600);

    expect(await monsOf(world)).toEqual(allAre("abc", "2"));
  });

  test("stays if it comes back before its successor is in quorum, and the successor leaves", async () => {
    const world = await startWith(4);
    await cutPower(world, "node2");
    await live(world, 640);
    // a node on which no Pod can start
    await cutPower(world, "node4");
    await live(world, 20);
    expect(await monsOf(world)).toMatchObject({ endpoints: "abcd", monmap: "abc" });

    await restorePower(world, "node2");
    await live(world, 60);
    expect(await monsOf(world)).toEqual(allAre("abc", "3"));
  });

  test("is reported with the reason for each node if it cannot be replaced", async () => {
    const world = await startWith(3);
    await world.kube.delete(Node, { name: "node2" });
    await live(world, 20);

    expect(await sayOf(world)).toMatchObject({
      reason: "MonFailoverBlocked",
      message: expect.stringMatching(
        /^Replacing mon b on node2: not ready \(since \S+\), node node2 is gone; no node can take a new mon: node1 has mon a, node3 has mon c; add a node, or bring node2 back/,
      ),
    });
    expect((await monsOf(world)).monmap).toBe("abc");
  });

  test("makes room for its successor on its own node if that is healthy and the only one", async () => {
    const world = await startWith(3, {
      healthCheck: { daemonHealth: { mon: { timeout: "60s" } } },
    });
    const [pod] = await world.kube.list(Pod, { labels: { app: "rook-ceph-mon", mon: "b" } });
    await breakMons(world, "node2", "b");
    await world.kube.delete(Pod, keyOf(pod?.metadata.name ?? ""));
    await live(world, 30);
    expect((await monsOf(world)).quorum).toBe("ac");
    await live(world, 180);

    expect(await monsOf(world)).toEqual(allAre("acd", "3"));
    expect(await sayOf(world)).toMatchObject({ status: "True" });
  });

  test("makes room although mon.count exceeds the number of nodes", async () => {
    const world = await startWith(3, {
      healthCheck: { daemonHealth: { mon: { timeout: "60s" } } },
    });
    await setCount(world, 5);
    await world.settle();
    const [pod] = await world.kube.list(Pod, { labels: { app: "rook-ceph-mon", mon: "c" } });
    await breakMons(world, "node3", "c");
    await world.kube.delete(Pod, keyOf(pod?.metadata.name ?? ""));
    await live(world, 240);

    expect(await monsOf(world)).toEqual(allAre("abd", "3"));
    expect(await sayOf(world)).toMatchObject({ reason: "NotEnoughNodes" });
  });

  test("is named although mon.count exceeds the number of nodes", async () => {
    const world = await startWith(4);
    await setCount(world, 5);
    await world.settle();
    expect(await sayOf(world)).toMatchObject({ reason: "NotEnoughNodes" });
    await world.kube.delete(Node, { name: "node4" });
    await live(world, 20);

    expect(await sayOf(world)).toMatchObject({
      reason: "MonFailoverBlocked",
      message: expect.stringMatching(
        /^Replacing mon d on node4: .*node node4 is gone; no node can take a new mon: node1 has mon a, /,
      ),
    });
  });

  test("is replaced on another node if the first attempts fail", async () => {
    const world = await startWith(5, {
      healthCheck: { daemonHealth: { mon: { timeout: "60s" } } },
    });
    await cutPower(world, "node3");
    await breakMons(world, "node4", "d e f g h i");
    await breakMons(world, "node5", "d");
    await live(world, 500);

    // the operator tried d on node5 and e on node4
    expect(await monsOf(world)).toEqual(allAre("abf", "5"));
  });

  test("continues if its successor on the same node fails", async () => {
    const world = await startWith(3, {
      healthCheck: { daemonHealth: { mon: { timeout: "60s" } } },
    });
    const [pod] = await world.kube.list(Pod, { labels: { app: "rook-ceph-mon", mon: "b" } });
    await breakMons(world, "node2", "b d");
    await world.kube.delete(Pod, keyOf(pod?.metadata.name ?? ""));
    await live(world, 110);
    expect((await world.kube.get(Deployment, keyOf("rook-ceph-mon-b")))?.spec?.replicas).toBe(0);
    expect(await monsOf(world)).toMatchObject({ monmap: "abc", deployments: "abcd", quorum: "ac" });

    // a user repairs the node's disk
    await breakMons(world, "node2", "");
    await live(world, 400);
    expect(await monsOf(world)).toEqual(allAre("acd", "3"));
  });

  test("is not replaced without a majority, and the status names the remedy", async () => {
    const world = await startWith(5);
    await cutPower(world, "node2");
    await cutPower(world, "node3");
    await live(world, 900);

    expect(await sayOf(world)).toMatchObject({
      reason: "MonFailoverBlocked",
      message: expect.stringContaining("restore-quorum"),
    });
    expect(await monsOf(world)).toMatchObject({ deployments: "abc", monmap: "abc" });
  });

  test("re-creates its store if its folder is gone and the others have a quorum, and not without one", async () => {
    const world = await startWith(3);
    const loseFolder = async (node: string, id: string) => {
      world.folders.remove(node, `/var/lib/rook/mon-${id}`);
      for (const pod of await world.kube.list(Pod, { labels: { app: "rook-ceph-mon", mon: id } }))
        await world.kube.delete(Pod, keyOf(pod.metadata.name ?? ""));
    };
    await loseFolder("node1", "a");
    await world.settle();
    expect(await sayOf(world)).toMatchObject({ status: "True" });

    await loseFolder("node1", "a");
    await loseFolder("node2", "b");
    await live(world, 120);
    expect(await sayOf(world)).toMatchObject({
      reason: "StartingMons",
      message: expect.stringMatching(
        /; mon a on node1 \(also mon b on node2\) cannot start .* it has no store, .*: jackdaw recover; or bring back folder mon-a on node1 and folder mon-b on node2$/,
      ),
    });
    expect((await monsOf(world)).quorum).toBe("c");
  });

  test("still counts in the mons' budget while Ceph does not answer", async () => {
    const world = await startWith(3);
    for (const node of ["node2", "node3"]) await cutPower(world, node);
    await world.clock.advance(60_000);
    await world.kube.mergePatch(PodDisruptionBudget, keyOf("rook-ceph-mon-pdb"), {
      spec: { maxUnavailable: 0 },
    });
    await world.reconcile(request);

    expect(
      (await world.kube.get(PodDisruptionBudget, keyOf("rook-ceph-mon-pdb")))?.spec?.maxUnavailable,
    ).toBe(0);
  });

  test.each([
    ["45 s", {}, 1230],
    ["healthCheck.daemonHealth.mon.interval", { interval: "5m" }, 1470],
  ])(
    "gets twice the time while its node is cordoned, as in a drain, and %s",
    async (_time, mon, stays) => {
      const world = await startWith(4, { healthCheck: { daemonHealth: { mon } } });
      await change(world, Node, "node2", { spec: { unschedulable: true } });
      for (const pod of await world.kube.list(Pod, { labels: { app: "rook-ceph-mon", mon: "b" } }))
        await world.kube.delete(Pod, keyOf(pod.metadata.name ?? ""));
      await live(world, stays);
      expect((await monsOf(world)).monmap).toBe("abc");

      await live(world, 60);
      expect((await monsOf(world)).monmap).toBe("acd");
    },
  );

  test("is not replaced while its Deployment is paused", async () => {
    const world = await startWith(4);
    await change(world, Deployment, "rook-ceph-mon-b", { spec: { paused: true } });
    await cutPower(world, "node2");
    await live(world, 720);

    expect(await monsOf(world)).toMatchObject({ deployments: "abc", quorum: "ac" });
  });

  test("is not replaced while a user works on it; the others are", async () => {
    const world = await startWith(5);
    await change(world, Deployment, "rook-ceph-mon-b", {
      metadata: { labels: { [doNotReconcileLabel]: "true" } },
      spec: { replicas: 0 },
    });
    await live(world, 1200);
    expect(await sayOf(world)).toMatchObject({
      message: expect.stringContaining("mon b on node2 is not reconciled"),
    });
    expect(await monsOf(world)).toMatchObject({ monmap: "abc", deployments: "abc", quorum: "ac" });

    await setCount(world, 5);
    await live(world, 120);
    expect(await monsOf(world)).toMatchObject({ monmap: "abcde", quorum: "acde" });
  });
});

test("after a reinstallation, the mons' old stores are one problem, whose first remedy is the way back, and whose last destroys", async () => {
  const world = await startWith(3);
  const { apiVersion, kind, spec } = await world.cluster();
  await world.kube.delete(CephCluster, request);
  await world.settle();
  await world.kube.create(CephCluster, { apiVersion, kind, metadata: request, spec });
  const clauses = [
    "Starting mons: 0 of 3 in quorum",
    "mon a on node1 (also mon b on node2 and mon c on node3) cannot start: exit code 1: its store in dataDirHostPath belongs to another cluster",
    "to get that cluster back with its data, as after a reinstallation: jackdaw recover",
    "to leave it as it is, use another dataDirHostPath",
    "only if nobody needs that cluster's data, remove folder mon-a on node1, folder mon-b on node2 and folder mon-c on node3",
  ];

  for (const [seconds, reason] of [
    [120, "StartingMons"],
    [700, "MonFailoverBlocked"],
  ] as const) {
    await live(world, seconds);

    const told = await world.conditionOf(CephCluster, request.name, "Progressing");
    expect([told?.reason, told?.message?.replace(/ \(since \S+\)/, "").split("; ")]).toEqual([
      reason,
      clauses,
    ]);
  }
});

test("the message about a mon that runs out of quorum is the same in each fraction of a second", async () => {
  const world = await startWith(4);
  await cutPower(world, "node2");
  // Ceph notices the loss before Kubernetes does
  await world.clock.advance(20_000);
  const messages = new Set<string | undefined>();
  for (let pass = 0; pass < 12; pass += 1) {
    await world.reconcile(request);
    messages.add(/mon b on.*comes back/.exec((await sayOf(world)).message)?.[0]);
    await world.clock.advance(170);
  }

  expect([...messages]).toEqual([
    "mon b on node2 is running but not in quorum; mon b will be replaced within 10 min unless it comes back",
  ]);
});

test("a mon whose Pod is refused stays in the monmap, and gets no successor", async () => {
  const world = await startWith(3, { network: { provider: "host" } });
  refuseNewPods(() => world.sim.store, "isDown");
  const [pod] = await world.kube.list(Pod, { labels: { mon: "b" } });
  await world.kube.delete(Pod, keyOf(pod?.metadata.name ?? ""));

  await live(world, 900);

  expect((await monsOf(world)).monmap).toBe("abc");
  const { message } = await sayOf(world);
  expect(message).toMatch(/mon b on node2 has no Pod.*repair that webhook/);
  expect(message).not.toContain("will be replaced");
});

/** A cluster whose mon b gets its first Pod after 15 minutes, which has `plan`. */
async function afterRefusal(plan: PodPlan): Promise<TestWorld> {
  const world = await startWith(3, { network: { provider: "host" } });
  const accept = world.sim.faults.refusePods(() => "exceeded quota");
  const podsOfB = () => world.kube.list(Pod, { labels: { mon: "b" } });
  const [pod] = await podsOfB();
  await world.kube.delete(Pod, keyOf(pod?.metadata.name ?? ""));
  await live(world, 900);
  world.sim.faults.onStart(({ metadata }) => (metadata.labels?.["mon"] === "b" ? plan : undefined));
  accept();
  // Kubernetes tries again after up to 17 minutes
  while ((await podsOfB()).length === 0) await world.clock.advance(100);
  return world;
}

describe("a mon whose Pod was refused for long", () => {
  test("gets ten minutes to start, once it has one", async () => {
    const world = await afterRefusal({ type: "serve", readyAfterMs: 540_000 });

    await live(world, 600);

    expect(await monsOf(world)).toMatchObject({ maxMonId: "2", quorum: "abc" });
  });

  test("is replaced if that Pod has not started after ten minutes", async () => {
    const warning = { reason: "FailedMount", message: "timed out" };
    const world = await afterRefusal({ type: "stuck", warning });

    await live(world, 720);

    expect((await monsOf(world)).quorum).toBe("acd");
  });

  test("is replaced without a further wait if that Pod crashes", async () => {
    const world = await afterRefusal({ type: "crash", exitCode: 1 });

    await live(world, 120);

    expect((await monsOf(world)).quorum).toBe("acd");
  });
});
