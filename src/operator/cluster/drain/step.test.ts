import { describe, expect, test } from "@jest/globals";
import { cordon, drainNode } from "../../../../test/support/drain-node.ts";
import {
  createSettledWorld,
  createTestWorld,
  type TestWorld,
  type TestWorldOptions,
} from "../../../../test/support/test-world.ts";
import { Deployment, Node, Pod, PodDisruptionBudget } from "../../../library/kube/kinds.ts";
import { powerAnnotation } from "../../../library/simkube/controllers/nodes.ts";
import { typedStore } from "../../../library/simkube/controllers/sim-kinds.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephError } from "../../ceph/ceph-error.ts";
import { purgeOsd } from "../../ceph/commands/osd.ts";
import { permitted } from "../../ceph/permit.ts";

const request = { namespace: "rook-ceph", name: "rook-ceph" };
const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };
const always = ["rook-ceph-mgr-pdb", "rook-ceph-mon-pdb"];

/** A Ready cluster of three nodes with an OSD each. */
function ready(more: Partial<TestWorldOptions> = {}): Promise<TestWorld> {
  return createSettledWorld({ devices, ...more });
}

/** Runs passes and advances the time, as watches and timers would. */
async function live(world: TestWorld, seconds: number): Promise<void> {
  const step = seconds > 300 ? 20 : 5;
  for (let second = 0; second < seconds; second += step) {
    await world.reconcile(request);
    await world.clock.advance(step * 1000);
  }
  await world.reconcile(request);
}

const drain = (world: TestWorld, name: string) => drainNode(world.sim.store, world.clock, name);
const uncordon = (world: TestWorld, name: string) =>
  cordon(typedStore(world.sim.store), name, false);
const flags = (world: TestWorld) =>
  Object.fromEntries(
    [...(world.ceph.state()?.crushNodeFlags ?? [])].map(([name, set]) => [name, [...set]]),
  );
const budgets = (world: TestWorld) => world.names(PodDisruptionBudget);
const allowed = async (world: TestWorld, name: string) =>
  (await world.kube.get(PodDisruptionBudget, { namespace: "rook-ceph", name }))?.spec
    ?.maxUnavailable;
const refuseToUnset = (world: TestWorld) =>
  world.ceph.intercept(({ prefix }) => {
    if (prefix === "osd unset-group") throw new CephError("EACCES", prefix, "access denied");
  });

describe("draining nodes", () => {
  test("a drained node leaves the others protected, keeps its data in place, and is reported; afterwards the budgets are as before", async () => {
    const world = await ready();
    expect(await budgets(world)).toEqual([...always, "rook-ceph-osd"]);

    const one = drain(world, "node2");
    await live(world, 30);

    expect(one.isDone()).toBe(true);
    expect(await budgets(world)).toEqual([
      ...always,
      "rook-ceph-osd-host-node1",
      "rook-ceph-osd-host-node3",
    ]);
    expect(await allowed(world, "rook-ceph-osd-host-node1")).toBe(0);
    expect(flags(world)).toEqual({ node2: ["noout"] });
    expect(await world.condition("Ready")).toMatchObject({
      status: "False",
      reason: "NodeDrained",
      message: expect.stringMatching(
        /^node2 is cordoned: osd\.\d is down \(since \d\d:\d\d:\d\dZ\), mon\.\w is out of quorum; its data stays where it is \(noout\) until \d\d:\d\d:\d\dZ/,
      ),
    });

    uncordon(world, "node2");
    await world.settle();

    expect(await budgets(world)).toEqual([...always, "rook-ceph-osd"]);
    expect(await allowed(world, "rook-ceph-osd")).toBe(1);
    expect(flags(world)).toEqual({});
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
  });

  test("pgHealthyRegex decides when the other nodes may be drained again", async () => {
    const world = await ready();
    const setRegex = (pgHealthyRegex: string | null) =>
      world.kube.mergePatch(CephCluster, request, {
        spec: { disruptionManagement: { pgHealthyRegex } },
      });
    drain(world, "node2");
    await live(world, 30);

    await setRegex("^active.clean.scrubbing$");
    uncordon(world, "node2");
    await live(world, 60);
    expect(await allowed(world, "rook-ceph-osd")).toBe(0);

    await setRegex(null);
    await world.settle();
    expect(await allowed(world, "rook-ceph-osd")).toBe(1);
  });

  test("a second drain evicts nothing until the first node is back", async () => {
    const world = await ready();
    drain(world, "node2");
    await live(world, 30);

    const second = drain(world, "node3");
    await live(world, 60);
    expect(second.isDone()).toBe(false);
    expect(second.refused()).toEqual([
      expect.stringMatching(/^rook-ceph-mon-.*disruption budget/),
      expect.stringMatching(/^rook-ceph-osd-.*disruption budget/),
    ]);
    expect((await world.cluster()).status?.message).toContain(
      "the OSDs of node3 may be evicted once those of node2 are back and every PG has all its replicas",
    );

    uncordon(world, "node2");
    await live(world, 60);
    expect(second.isDone()).toBe(true);
    expect(flags(world)).toEqual({ node3: ["noout"] });
    expect(await budgets(world)).toEqual([
      ...always,
      "rook-ceph-osd-host-node1",
      "rook-ceph-osd-host-node2",
    ]);
  });

  test.each([
    ["two nodes of one zone are drained together", undefined, ["node1", "node2"]],
    ["a node whose zone changed only in Kubernetes is drained alone", "a", ["node1"]],
  ])("%s", async (_what, newZone, drained) => {
    const world = await createTestWorld({
      devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"], node4: ["sdb"] },
      nodes: 4,
    });
    const setZone = (name: string, zone: string) =>
      world.kube.mergePatch(
        Node,
        { name },
        { metadata: { labels: { "topology.kubernetes.io/zone": zone } } },
      );
    await setZone("node1", "a");
    await setZone("node2", newZone === undefined ? "a" : "b");
    await setZone("node3", "c");
    await setZone("node4", "b");
    await world.settle();
    const ceph = world.ceph.admin();
    await ceph.command({
      prefix: "osd crush rule create-replicated",
      name: "zones",
      root: "default",
      type: "zone",
    });
    await ceph.command({
      prefix: "osd pool create",
      pool: "data",
      pool_type: "replicated",
      rule: "zones",
      size: 3,
    });
    await ceph.command({ prefix: "osd pool set", pool: ".mgr", var: "crush_rule", val: "zones" });
    if (newZone !== undefined) await setZone("node2", newZone);
    await world.settle();

    const drains = ["node1", "node2"].map((name) => ({ name, drain: drain(world, name) }));
    await live(world, 60);

    const osds = await world.kube.list(Pod, { labels: { app: "rook-ceph-osd" } });
    const without = drains
      .filter(({ name }) => !osds.some(({ spec }) => spec?.nodeName === name))
      .map(({ name }) => name);
    expect(without).toEqual(drained);
  });

  test("evicts all OSDs of a node, although normally only one at a time may go", async () => {
    const world = await ready({
      devices: { node1: ["sdb", "sdc"], node2: ["sdb", "sdc"], node3: ["sdb", "sdc"] },
    });

    const one = drain(world, "node1");
    expect(one.refused().length).toBe(1);
    await live(world, 30);

    expect(one.isDone()).toBe(true);
    expect((await world.cluster()).status?.message).toMatch(/osd\.\d and osd\.\d are down \(since/);
  });

  test("leaves data in place for osdMaintenanceTimeout and no longer", async () => {
    const spec = { disruptionManagement: { managePodBudgets: true, osdMaintenanceTimeout: 12 } };
    const world = await ready({ spec });
    drain(world, "node2");
    await live(world, 11 * 60);
    expect(flags(world)).toEqual({ node2: ["noout"] });
    expect([...(world.ceph.state()?.osds.values() ?? [])].map((osd) => osd.in)).toEqual([
      true,
      true,
      true,
    ]);

    await live(world, 2 * 60);

    expect(flags(world)).toEqual({});
    expect([...(world.ceph.state()?.osds.values() ?? [])].filter((osd) => !osd.in).length).toBe(1);
    expect((await world.cluster()).status?.message).toContain(
      "Ceph has been free to copy its data elsewhere since",
    );
    expect(await budgets(world)).toEqual([
      ...always,
      "rook-ceph-osd-host-node1",
      "rook-ceph-osd-host-node3",
    ]);
  });

  test("allows the next drain once the data is elsewhere", async () => {
    const four = { ...devices, node4: ["sdb"] };
    const spec = { disruptionManagement: { managePodBudgets: true, osdMaintenanceTimeout: 5 } };
    const world = await ready({ devices: four, nodes: 4, spec });
    const first = drain(world, "node4");
    await live(world, 9 * 60);
    expect(first.isDone()).toBe(true);
    expect(await allowed(world, "rook-ceph-osd-host-node1")).toBe(0);

    await live(world, 90);

    expect(await budgets(world)).toEqual([...always, "rook-ceph-osd"]);
    expect(await allowed(world, "rook-ceph-osd")).toBe(2);
    expect(flags(world)).toEqual({});
  });

  test("recognizes a drain while another cordoned node has been down for long", async () => {
    const four = { ...devices, node4: ["sdb", "sdc"] };
    const spec = { disruptionManagement: { managePodBudgets: true, osdMaintenanceTimeout: 5 } };
    const world = await ready({ devices: four, nodes: 4, spec });
    drain(world, "node1");
    await live(world, 12 * 60);
    expect(await allowed(world, "rook-ceph-osd")).toBe(2);

    const second = drain(world, "node4");
    await live(world, 30);

    expect(second.refused().filter((why) => why.includes("rook-ceph-osd"))).toEqual([]);
    expect(await budgets(world)).toEqual([
      ...always,
      "rook-ceph-osd-host-node1",
      "rook-ceph-osd-host-node2",
      "rook-ceph-osd-host-node3",
    ]);
    expect(flags(world)).toEqual({ node4: ["noout"] });
  });

  test("allows a drain although a purged OSD still has a Deployment", async () => {
    const world = await ready({ devices: { ...devices, node4: ["sdb"] }, nodes: 4 });
    await world.kube.mergePatch(
      Node,
      { name: "node4" },
      { metadata: { annotations: { [powerAnnotation]: "off" } } },
    );
    await live(world, 60);
    const [lost] = await world.kube.list(Deployment, {
      labels: { app: "rook-ceph-osd", "topology-location-host": "node4" },
    });
    const id = lost?.metadata.labels?.["ceph-osd-id"] ?? "";
    await purgeOsd(permitted(world.ceph.admin()), Number(id));
    await live(world, 90);
    expect(await allowed(world, "rook-ceph-osd")).toBe(2);

    const one = drain(world, "node2");
    await live(world, 60);

    expect(one.refused().filter((why) => why.includes("rook-ceph-osd"))).toEqual([]);
    expect(flags(world)).toEqual({ node2: ["noout"] });
  });

  test("removes the flag when the drained node's OSDs are gone", async () => {
    const world = await ready({ devices: { ...devices, node4: ["sdb"] }, nodes: 4 });
    drain(world, "node4");
    await live(world, 30);
    expect(flags(world)).toEqual({ node4: ["noout"] });

    const [gone] = await world.kube.list(Deployment, {
      labels: { app: "rook-ceph-osd", "topology-location-host": "node4" },
    });
    await world.kube.delete(Deployment, {
      namespace: "rook-ceph",
      name: gone?.metadata.name ?? "",
    });
    await live(world, 30);

    expect(flags(world)).toEqual({});
  });

  test.each([true, false])(
    "says that Ceph refuses to remove the flag, and removes it later; managePodBudgets: %s",
    async (managePodBudgets) => {
      const world = await ready();
      drain(world, "node2");
      await live(world, 30);
      const relent = refuseToUnset(world);

      await world.kube.mergePatch(CephCluster, request, {
        spec: { disruptionManagement: { managePodBudgets } },
      });
      uncordon(world, "node2");
      await live(world, 60);
      expect((await world.cluster()).status?.message).toContain("access denied");

      relent();
      await world.settle();
      expect(flags(world)).toEqual({});
    },
  );

  test("closes the drained node when another one fails, although Ceph refuses to remove the flag", async () => {
    const world = await ready();
    drain(world, "node2");
    await live(world, 30);
    refuseToUnset(world);
    uncordon(world, "node2");
    await live(world, 60);

    await world.kube.mergePatch(
      Node,
      { name: "node3" },
      { metadata: { annotations: { [powerAnnotation]: "off" } } },
    );
    await live(world, 60);

    expect(await allowed(world, "rook-ceph-osd")).toBe(0);
  });

  test("keeps a flag that a user set", async () => {
    const world = await ready();
    await world.ceph.admin().command({ prefix: "osd set-group", flags: "noout", who: ["node1"] });
    drain(world, "node2");
    await live(world, 30);
    expect(flags(world)).toEqual({ node1: ["noout"], node2: ["noout"] });

    uncordon(world, "node2");
    await world.settle();

    expect(flags(world)).toEqual({ node1: ["noout"] });
  });

  test("removes everything of the operator if budgets are no longer managed", async () => {
    const world = await ready();
    drain(world, "node2");
    await live(world, 30);

    await world.kube.mergePatch(CephCluster, request, {
      spec: { disruptionManagement: { managePodBudgets: false } },
    });
    await live(world, 10);

    expect(await budgets(world)).toEqual([]);
    expect(flags(world)).toEqual({});
    expect((await world.cluster()).status?.message).toMatch(
      /^node2 is cordoned: osd\.\d is down \(since/,
    );
  });

  test("evicts no OSD while copies are missing; the cluster stays Ready and reports it", async () => {
    const world = await ready();
    const pools = world.ceph.state()?.pools ?? [];
    const [pool] = pools.splice(0);
    if (pool !== undefined) pools.push({ ...pool, size: 4 });

    await world.reconcile(request);

    expect(await allowed(world, "rook-ceph-osd")).toBe(0);
    expect(await world.condition("Ready")).toMatchObject({
      status: "True",
      message: expect.stringContaining(
        "; PodDisruptionBudget rook-ceph-osd allows no eviction until every PG has all its replicas;",
      ),
    });
  });

  test("evicts the remaining OSDs of a node with a failed OSD only if Ceph agrees while copies are missing", async () => {
    const world = await ready({
      devices: { node1: ["sdb", "sdc"], node2: ["sdb", "sdc"], node3: ["sdb", "sdc"] },
    });
    const pools = world.ceph.state()?.pools ?? [];
    // as during recovery after another node's drain: no node has a copy to spare
    pools.splice(0, pools.length, ...pools.map((pool) => ({ ...pool, size: 4, min_size: 3 })));
    await live(world, 10);
    const [own] =
      (await world.kube.list(Pod, {
        labels: { app: "rook-ceph-osd", "topology-location-host": "node2" },
      })) ?? [];
    cordon(typedStore(world.sim.store), "node2", true);
    await world.kube.delete(Pod, { namespace: "rook-ceph", name: own?.metadata.name ?? "" });
    await live(world, 30);

    expect(await allowed(world, "rook-ceph-osd")).toBe(0);
    expect(await budgets(world)).toEqual([...always, "rook-ceph-osd"]);
    expect((await world.cluster()).status?.message).toMatch(
      /no more OSDs may be evicted: Ceph says it is not ok to stop: .* would become inactive/,
    );
  });

  test("ignores a node that is only cordoned", async () => {
    const world = await ready();
    world.kube.clearWrites();
    const node = await world.kube.get(Node, { name: "node2" });
    expect(node).toBeDefined();
    cordon(typedStore(world.sim.store), "node2", true);
    await live(world, 20);
    expect(world.kube.writes()).toEqual([]);
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
  });
});
