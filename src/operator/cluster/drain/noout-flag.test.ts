import { describe, expect, test } from "@jest/globals";
import { cordon, drainNode } from "../../../../test/support/drain-node.ts";
import { createTestWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { Node } from "../../../library/kube/kinds.ts";
import { typedStore } from "../../../library/simkube/controllers/sim-kinds.ts";
import { osdDump } from "../../ceph/commands/osd.ts";
import { nooutBuckets } from "./noout-flag.ts";

const request = { namespace: "rook-ceph", name: "rook-ceph" };

/** Three racks with one node each, and a pool that spreads over them. Returns node1's OSDs too. */
async function inRacks(racks: readonly string[]) {
  const world = await createTestWorld({
    devices: { node1: ["sdb", "sdc"], node2: ["sdb"], node3: ["sdb"] },
  });
  for (const [index, rack] of racks.entries()) {
    const labels = { "topology.rook.io/rack": rack };
    await world.kube.mergePatch(Node, { name: `node${index + 1}` }, { metadata: { labels } });
  }
  await world.settle();
  const ceph = world.ceph.admin();
  const rule = "racks";
  await ceph.command({
    prefix: "osd crush rule create-replicated",
    name: rule,
    root: "default",
    type: "rack",
  });
  await ceph.command({ prefix: "osd pool set", pool: ".mgr", var: "crush_rule", val: rule });
  await world.settle();
  const osds = [...(world.ceph.state()?.osds.values() ?? [])];
  return { world, onNode1: osds.filter((osd) => osd.hostname === "node1").map(({ id }) => id) };
}

async function live(world: TestWorld, minutes: number): Promise<void> {
  for (let second = 0; second < minutes * 60; second += 20) {
    await world.reconcile(request);
    await world.clock.advance(20_000);
  }
}

async function osdsOf(world: TestWorld) {
  const { osds } = await osdDump(world.ceph.admin());
  return {
    noout: osds.filter(({ state }) => state.includes("noout")).map(({ osd }) => osd),
    out: osds.filter((each) => each.in === 0).map(({ osd }) => osd),
  };
}

describe("a drain in a rack whose name Ceph reads as OSDs", () => {
  test.each(["03", "all"])("sets noout on the OSDs of rack %s, and removes it", async (rack) => {
    const { world, onNode1 } = await inRacks([rack, "02", "01"]);

    drainNode(world.sim.store, world.clock, "node1");
    await live(world, 12);
    expect(await osdsOf(world)).toEqual({ noout: onNode1, out: [] });

    cordon(typedStore(world.sim.store), "node1", false);
    await live(world, 3);
    expect(await osdsOf(world)).toEqual({ noout: [], out: [] });
  });

  test("completes a flag that only one of its OSDs has, and leaves those of other racks", async () => {
    const { world, onNode1 } = await inRacks(["1", "2", "3"]);
    const other = [0, 1, 2, 3].find((id) => !onNode1.includes(id));
    const who = [`osd.${onNode1[0]}`, `osd.${other}`];
    await world.ceph.admin().command({ prefix: "osd set-group", flags: "noout", who });

    drainNode(world.sim.store, world.clock, "node1");
    await live(world, 2);
    expect(new Set((await osdsOf(world)).noout)).toEqual(new Set([...onNode1, other]));

    cordon(typedStore(world.sim.store), "node1", false);
    await live(world, 3);
    expect((await osdsOf(world)).noout).toEqual([other]);
  });
});

test("a bucket with another flag has no noout", () => {
  const crush_node_flags = { node1: ["noin", "noout"], node2: ["noin"] };

  expect(nooutBuckets({ osds: [], crush_node_flags }, []).flagged).toEqual(new Set(["node1"]));
});
