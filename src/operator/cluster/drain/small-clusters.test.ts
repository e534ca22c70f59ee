import { describe, expect, test } from "@jest/globals";
import { drainNode } from "../../../../test/support/drain-node.ts";
import {
  change,
  cutPower,
  keyOf,
  live,
  request,
  sayOf,
} from "../../../../test/support/mon-world.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { Node, Pod, PodDisruptionBudget } from "../../../library/kube/kinds.ts";
import { typedStore } from "../../../library/simkube/controllers/sim-kinds.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";

const two = ["sdb", "sdc"];
const oneCopy = { global: { osd_pool_default_size: "1" } };
const threeNodes = { devices: { node1: two, node2: two, node3: two } };
const drain = (world: TestWorld, name: string, by?: "taint" | "evictionsAlone") =>
  drainNode(world.sim.store, world.clock, name, typedStore(world.sim.store), by);
const stopManaging = (world: TestWorld) =>
  world.kube.mergePatch(CephCluster, request, {
    spec: { disruptionManagement: { managePodBudgets: false } },
  });

describe("a drain ends", () => {
  test("if the tool only taints the node, with the same protection as for a cordon", async () => {
    const world = await createSettledWorld(threeNodes);
    const work = drain(world, "node2", "taint");
    await live(world, 60);

    expect(work.isDone()).toBe(true);
    expect([...(world.ceph.state()?.crushNodeFlags.keys() ?? [])]).toEqual(["node2"]);
    expect(await sayOf(world)).toMatchObject({
      reason: "NodeDrained",
      message: expect.stringMatching(
        /^node2 has the taint example.com\/disrupted: osd.\d and osd.\d are down/,
      ),
    });

    await change(world, Node, "node2", { spec: { taints: null } });
    await world.settle();
    expect(world.ceph.state()?.crushNodeFlags.size).toBe(0);
    expect(await sayOf(world)).toMatchObject({ status: "True" });
  });

  test("if the tool only evicts the Pods, which come back one by one", async () => {
    const world = await createSettledWorld(threeNodes);
    const work = drain(world, "node2", "evictionsAlone");
    await live(world, 90);

    expect(work.isDone()).toBe(true);
  });

  test("on the only node, whose drain also stops the operator", async () => {
    const spec = { mon: { count: 3, allowMultiplePerNode: true } };
    const world = await createSettledWorld({ nodes: 1, devices: { node1: two }, spec });
    const work = drain(world, "node1");
    await world.clock.advance(60_000);

    expect(work.isDone()).toBe(true);
  });

  test("with one mon and one OSD", async () => {
    const world = await createSettledWorld({
      nodes: 2,
      devices: { node1: ["sdb"] },
      spec: { mon: { count: 1 }, cephConfig: oneCopy },
    });
    const work = drain(world, "node1");
    await live(world, 60);

    expect(work.isDone()).toBe(true);
  });
});

describe("the status names the budget that a drain waits for, and a remedy that works", () => {
  test.each([
    [
      "the only mon is evicted before the last OSD",
      { nodes: 2, devices: { node1: two, node2: ["sdb"] }, spec: { mon: { count: 1 } } },
      "PodDisruptionBudget rook-ceph-osd allows no eviction from node1: that cannot change without a quorum of mons",
    ],
    [
      "two of three mons are on the node",
      {
        nodes: 2,
        devices: { node2: ["sdb"] },
        spec: { mon: { count: 3, allowMultiplePerNode: true } },
      },
      "PodDisruptionBudget rook-ceph-mon-pdb allows no eviction from node1: a majority of the mons has to keep running",
    ],
    [
      "a pool has more copies than there are nodes",
      { nodes: 3, devices: { node1: two, node3: two }, spec: {} },
      "PodDisruptionBudget rook-ceph-osd allows no eviction from node1: it waits until every PG has all its replicas",
    ],
  ])("%s", async (_case, options, sentence) => {
    const world = await createSettledWorld(options);
    const work = drain(world, "node1");
    await live(world, 90);

    expect(work.isDone()).toBe(false);
    expect((await sayOf(world)).message).toContain(sentence);
    expect((await sayOf(world)).message).toContain(
      "set disruptionManagement.managePodBudgets to false",
    );

    await stopManaging(world);
    await live(world, 60);
    expect(work.isDone()).toBe(true);
  });

  test("nothing marks the node, and the PGs never become clean", async () => {
    const world = await createSettledWorld({ devices: { node1: two, node3: two } });

    expect((await sayOf(world)).message).toContain(
      "PodDisruptionBudget rook-ceph-osd allows no eviction until every PG has all its replicas",
    );
  });

  test("nothing marks the node, and another node has been lost for minutes", async () => {
    const world = await createSettledWorld(threeNodes);
    await cutPower(world, "node3");
    await live(world, 420);

    expect((await sayOf(world)).message).toContain(
      "no drain can evict the Pods of PodDisruptionBudget rook-ceph-mon-pdb and rook-ceph-osd until the missing ones are back",
    );
  });

  test("but not for an old Pod that has just been deleted", async () => {
    const world = await createSettledWorld(threeNodes);
    await world.clock.advance(600_000);
    const held = { metadata: { finalizers: ["example.com/slow"] } };
    for (const { metadata } of await world.kube.list(Pod, { labels: { mon: "b" } })) {
      await world.kube.mergePatch(Pod, metadata, held);
      await world.kube.delete(Pod, metadata);
    }
    await world.clock.advance(100);
    await world.reconcile(request);

    const budget = await world.kube.get(PodDisruptionBudget, keyOf("rook-ceph-mon-pdb"));
    expect(budget?.status?.disruptionsAllowed).toBe(0);
    expect((await sayOf(world)).message).not.toContain("no drain can evict");
  });

  test("the budget is a user's", async () => {
    const world = await createSettledWorld({
      devices: { node1: ["sdb"] },
      spec: { mgr: { count: 1 } },
    });
    const matchLabels = { app: "rook-ceph-mgr" };
    const spec = { minAvailable: 1, selector: { matchLabels } };
    await world.kube.create(PodDisruptionBudget, {
      apiVersion: "policy/v1",
      kind: "PodDisruptionBudget",
      metadata: keyOf("mine"),
      spec,
    });
    const [mgr] = await world.kube.list(Pod, { labels: matchLabels });
    await change(world, Node, mgr?.spec?.nodeName ?? "", { spec: { unschedulable: true } });
    await live(world, 20);

    expect((await sayOf(world)).message).toMatch(
      /PodDisruptionBudget mine allows no eviction from node\d: .*change or delete it/,
    );
  });
});
