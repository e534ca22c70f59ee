import { describe, expect, test } from "@jest/globals";
import { annotateNode } from "../../../../test/support/applications.ts";
import { drainNode } from "../../../../test/support/drain-node.ts";
import { osdDeployments, placedOsds } from "../../../../test/support/osd-world.ts";
import { stretchMons, stretchZones, zoneLabel } from "../../../../test/support/stretch-cluster.ts";
import { createTestWorld } from "../../../../test/support/test-world.ts";
import { Deployment, keyOf, Node, Pod } from "../../../library/kube/index.ts";
import { disksAnnotation } from "../../../library/simkube/controllers/nodes.ts";
import { typedStore } from "../../../library/simkube/index.ts";
import { pgStates } from "../../../simceph/state/placement-groups.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { osdDump, osdOkToStop } from "../../ceph/commands/osd.ts";

const namespace = "rook-ceph";
const key = { namespace, name: "rook-ceph" };
const onFourNodes = (...disks: string[]) => ({
  node1: disks,
  node2: disks,
  node3: disks,
  node4: disks,
});
const onTwoNodes = (...disks: string[]) => ({ node1: disks, node3: disks });
const moreCpu = { resources: { osd: { requests: { cpu: "200m" } } } };

async function stretchScene(devices: Record<string, string[]>, subFailureDomain: string) {
  const mon = {
    ...stretchMons,
    stretchCluster: { ...stretchMons.stretchCluster, subFailureDomain },
  };
  const spec = { mon, dashboard: { enabled: false }, crashCollector: { disable: true } };
  const world = await createTestWorld({ devices, nodes: 6, spec, timing: { startMs: 2000 } });
  const { kube, ceph, clock, sim } = world;
  for (const [index, zone] of stretchZones.entries()) {
    const labels = { [zoneLabel]: zone };
    await kube.mergePatch(Node, { name: `node${index + 1}` }, { metadata: { labels } });
  }
  await world.settle();
  expect(ceph.state()?.stretch).toBeDefined();
  const osds = await placedOsds(world);
  const idsOn = (node: string) =>
    osds.filter(({ hostname }) => hostname === node).map(({ id }) => id);

  /** Runs the operator. Returns whether a PG was inactive, and the most OSDs that were down. */
  const run = async (seconds: number) => {
    const seen = { hasStalled: false, mostDown: 0 };
    for (let second = 0; second < seconds; second += 1) {
      if (second % 10 === 0) await world.reconcile(key);
      await clock.advance(1000);
      const down = (await osdDump(ceph.admin())).osds.filter(({ up }) => up === 0);
      const state = ceph.state();
      seen.mostDown = Math.max(seen.mostDown, down.length);
      seen.hasStalled ||=
        !state || pgStates(state).some((pgs) => !pgs.state_name.includes("active"));
    }
    return seen;
  };
  return {
    world,
    idsOn,
    run,
    change: (change: object) => kube.mergePatch(CephCluster, key, { spec: change }),
    drain: (node: string) => drainNode(sim.store, clock, node),
    status: async () => JSON.stringify((await world.cluster()).status?.conditions),
    notUpdated: async () =>
      (await osdDeployments(world))
        .filter((each) => !JSON.stringify(each.spec).includes('"200m"'))
        .map(({ metadata }) => Number(metadata.labels?.["ceph-osd-id"])),
    stop: async (ids: readonly number[]) => {
      for (const id of ids)
        await kube.mergePatch(
          Deployment,
          { namespace, name: `rook-ceph-osd-${id}` },
          { spec: { replicas: 0 } },
        );
    },
    /** Leaves the node only these disks, and restarts its OSDs. */
    keepDisks: async (node: string, disks: string) => {
      annotateNode(typedStore(sim.store), node, disksAnnotation, disks);
      for (const pod of await kube.list(Pod, { namespace, labels: { app: "rook-ceph-osd" } }))
        if (pod.spec?.nodeName === node) await kube.delete(Pod, keyOf(pod));
    },
  };
}

describe("a site with two storage nodes", () => {
  test("is updated and then drained one node at a time", async () => {
    const { change, run, drain, notUpdated } = await stretchScene(
      onFourNodes("sdb", "sdc"),
      "host",
    );
    await change(moreCpu);
    expect(await run(120)).toEqual({ hasStalled: false, mostDown: 2 });
    expect(await notUpdated()).toEqual([]);

    const drains = [drain("node1"), drain("node2")];
    expect(await run(60)).toMatchObject({ hasStalled: false });
    expect(drains.map((each) => each.isDone())).toEqual([true, false]);
  });

  test("keeps its last copy in an update after a disk has failed", async () => {
    const scene = await stretchScene(onFourNodes("sdb"), "host");
    await scene.keepDisks("node1", "");
    await scene.run(400);
    await scene.change(moreCpu);

    expect(await scene.run(600)).toMatchObject({ hasStalled: false });
    expect(await scene.notUpdated()).toEqual(scene.idsOn("node2"));
    expect(await scene.status()).toContain("would have no replica in zone east");
  });

  test("begins no migration after a disk has failed", async () => {
    const { keepDisks, run, change } = await stretchScene(onFourNodes("sdb"), "host");
    await keepDisks("node2", "");
    await run(30);
    const migration = { confirmation: "yes-really-migrate-osds" };
    await change({ storage: { config: { encryptedDevice: "true" }, migration } });

    expect(await run(120)).toEqual({ hasStalled: false, mostDown: 1 });
  });

  test("holds the drain of a node that may have both copies", async () => {
    const { drain, run, status } = await stretchScene(onFourNodes("sdb", "sdc"), "osd");
    drain("node1");

    expect(await run(60)).toEqual({ hasStalled: false, mostDown: 1 });
    expect(await status()).toMatch(/no more OSDs may be evicted: .* no replica in zone east/);
  });

  test("holds the drain of its second node, also if its copies are spread over OSDs", async () => {
    const { drain, run } = await stretchScene(onFourNodes("sdb"), "osd");
    const drains = [drain("node1"), drain("node2")];

    expect(await run(60)).toMatchObject({ hasStalled: false });
    expect(drains.map((each) => each.isDone())).toEqual([true, false]);
  });
});

describe("a site with one storage node", () => {
  test("stalls all PGs without its OSDs, although Ceph lets them stop", async () => {
    const { world, idsOn, stop, run } = await stretchScene(onTwoNodes("sdb", "sdc"), "osd");
    expect(await osdOkToStop(world.ceph.admin(), idsOn("node1"))).toEqual({ ok: true });
    await stop(idsOn("node1"));

    expect(await run(10)).toEqual({ hasStalled: true, mostDown: 2 });
  });

  test("restarts one OSD at a time", async () => {
    const { change, run, notUpdated } = await stretchScene(onTwoNodes("sdb", "sdc"), "osd");
    await change(moreCpu);

    expect(await run(120)).toEqual({ hasStalled: false, mostDown: 1 });
    expect(await notUpdated()).toEqual([]);
  });

  test("holds an update while a user has stopped its other OSD", async () => {
    const { stop, idsOn, change, run, status } = await stretchScene(
      onTwoNodes("sdb", "sdc"),
      "osd",
    );
    await stop(idsOn("node3").slice(0, 1));
    await run(10);
    await change(moreCpu);

    expect(await run(90)).toMatchObject({ hasStalled: false });
    expect(await status()).toContain("no replica in zone west");
  });

  test("can be drained, and the status says what clients will feel", async () => {
    const { drain, run, status } = await stretchScene(onTwoNodes("sdb", "sdc"), "osd");
    expect(await status()).toMatch(/all reads and writes wait.*SiteHasOneNode=east/);
    const drained = drain("node1");
    await run(60);

    expect(drained.isDone()).toBe(true);
  });
});

test("a site that can have only one copy is updated once the user accepts the pauses", async () => {
  const devices = { node1: ["sdb", "sdc"], node3: ["sdb"], node4: ["sdb"] };
  const { change, run, status, notUpdated } = await stretchScene(devices, "host");
  await change(moreCpu);
  expect(await run(90)).toMatchObject({ hasStalled: false });
  expect(await status()).toContain("or add a storage node");

  await change({ skipUpgradeChecks: true });
  await run(120);
  expect(await notUpdated()).toEqual([]);
});
