import { describe, expect, test } from "@jest/globals";
import { annotateNode, runApplication } from "../../../../test/support/applications.ts";
import {
  deadNodeScene,
  fenced,
  fencedScene,
  free,
  hour,
  minute,
  recordKey,
} from "../../../../test/support/dead-node-scene.ts";
import { block, unblock } from "../../../ceph/commands/blocklist.ts";
import { addressesAnnotation } from "../../../csi/observe/client-addresses.ts";
import { outOfService } from "../../../csi/observe/out-of-service.ts";
import { ConfigMap, Node, type StoredKube } from "../../../kube/index.ts";
import { typedStore } from "../../../simkube/index.ts";
import { leftOverFences } from "./left-over.ts";

describe("a fence", () => {
  test("stays if the node is back without a reboot, and the status asks for one", async () => {
    const { world, pass, power, state } = await fencedScene("cut-off");
    await power("on");
    await world.clock.advance(hour);

    expect(await pass()).toMatch(
      /node node4 is back without a reboot, and stays fenced.*; reboot it/,
    );
    expect(state()).toEqual(fenced);
  });

  test("is set again if someone removes or shortens it", async () => {
    const { world, pass, state, admin } = await fencedScene();
    await block(admin, "192.0.2.4", minute);
    await pass();
    await world.clock.advance(hour);
    await admin.command({ prefix: "status" });
    expect(state()).toEqual(fenced);

    await unblock(admin, "192.0.2.4");
    await pass();
    expect(state()).toEqual(fenced);
  });

  test("is set again if someone removes its entries and its taint before the reboot", async () => {
    const { world, pass, power, state, admin } = await fencedScene("cut-off");
    await power("on");
    await world.clock.advance(hour);
    await unblock(admin, "192.0.2.4");
    await world.kube.mergePatch(Node, { name: "node4" }, { spec: { taints: null } });

    await pass();

    expect(state()).toEqual(fenced);
  });

  test("gives an entry back that a person has added for its address meanwhile", async () => {
    const { world, pass, power, admin } = await fencedScene();
    await block(admin, "192.0.2.4", 5 * hour);
    const ofPerson = world.ceph.state()?.blocklist?.get("192.0.2.4:0/0")?.until ?? 0;
    await pass();
    await power("on");
    await pass();

    expect(world.ceph.state()?.blocklist?.get("192.0.2.4:0/0")?.until).toBeCloseTo(ofPerson, -4);
  });

  test("keeps its record for a minute after the boot, in which a driver may still add its range", async () => {
    const { pass, power, state, admin } = await fencedScene();
    await power("on");
    await pass();
    await pass();
    await block(admin, "192.0.2.4/32", 94_670_856_000);
    await pass();

    expect(state().blocked).toEqual([]);
  });

  test("leaves a taint that the cache does not show yet", async () => {
    const { world, store, passWith, power, frozenCache } = await fencedScene();
    await power("on");
    const kube = await frozenCache();
    const taints = [
      ...(store.get(Node, { name: "node4" })?.spec?.taints ?? []),
      { key: "repair", effect: "NoSchedule" },
    ];
    await world.kube.mergePatch(Node, { name: "node4" }, { spec: { taints } });

    await passWith({ kube });

    expect(store.get(Node, { name: "node4" })?.spec?.taints).toContainEqual({
      key: "repair",
      effect: "NoSchedule",
    });
  });

  test("is not lifted because the cache shows the boot before", async () => {
    const { pass, passWith, power, state, world } = await deadNodeScene();
    const nodes = await world.kube.list(Node);
    await power("off");
    await power("on");
    await power("cut-off");
    await pass();
    const { kube } = world.dependencies;
    const list: StoredKube["list"] = async (kind, selection) =>
      kind.kind === Node.kind ? (nodes as never) : kube.list(kind, selection);

    await passWith({ kube: { ...kube, list } });

    expect(state()).toEqual({ ...fenced, taints: ["jackdaw-192-0-2-4-2"] });
  });

  test("is not lifted because the cache shows the record before", async () => {
    const { world, pass, passWith, power, state, frozenCache } = await fencedScene();
    const kube = await frozenCache();
    await power("on");
    await pass();
    await world.clock.advance(minute);
    await pass();
    runApplication(world.sim, typedStore(world.sim.store), { name: "next", node: "node4" });
    await power("cut-off");
    await pass();

    await passWith({ kube });

    expect(state()).toEqual({ ...fenced, taints: ["jackdaw-192-0-2-4-2"] });
  });

  test("ends together with the driver's range, also a late one, but not with what a person has set", async () => {
    const { world, store, pass, power, state, admin } = await deadNodeScene();
    const ofDriverMs = 94_670_856_000;
    annotateNode(store, "node4", addressesAnnotation, "198.51.100.0/28");
    await block(admin, "192.0.2.4", 5 * hour);
    await block(admin, "198.51.100.1/32", ofDriverMs);
    await world.clock.advance(hour);
    await power("off");
    await pass();
    await block(admin, "192.0.2.4/32", ofDriverMs);
    await block(admin, "198.51.100.2/32", 5 * hour);
    await block(admin, "203.0.113.1/32", ofDriverMs);
    await power("on");
    await pass();
    await block(admin, "198.51.100.3/32", ofDriverMs);
    await pass();

    const kept = [
      "192.0.2.4:0/0",
      "cidr:198.51.100.1:0/32",
      "cidr:198.51.100.2:0/32",
      "cidr:203.0.113.1:0/32",
    ];
    expect(state().blocked.sort()).toEqual(kept);
    expect(world.ceph.state()?.blocklist?.get("192.0.2.4:0/0")?.until).toBeLessThan(
      world.clock.now() + 4 * hour,
    );
  });

  test("outlives its Node, and is reported until a person has lifted it", async () => {
    const { world, pass, state, admin } = await fencedScene();
    await world.kube.delete(Node, { name: "node4" });
    await world.clock.advance(hour);

    expect(await pass()).toMatch(
      /node node4 is still fenced, and no Node shows .*: ceph osd blocklist rm 192\.0\.2\.4$/,
    );
    expect(state()).toEqual({ ...fenced, taints: [] });

    await unblock(admin, "192.0.2.4");
    expect(await pass()).not.toContain("fenced");
    expect(state()).toEqual(free);
  });

  test("stays if another machine takes the node's name", async () => {
    const { world, pass, power, state } = await fencedScene();
    await power("on");
    await world.kube.mergePatch(
      Node,
      { name: "node4" },
      { status: { nodeInfo: { systemUUID: "another" } } },
      { subresource: "status" },
    );

    expect(await pass()).toContain("no Node shows whether that machine has booted anew");
    expect(state()).toEqual(fenced);
  });

  test("is reported, also to commands, once the setting is off", async () => {
    const { world, passWith, power, state } = await fencedScene();
    await power("on");
    const commands = `kubectl taint node node4 ${outOfService}:NoExecute-, ceph osd blocklist rm 192.0.2.4`;

    expect(await passWith({ fencesDeadNodes: false })).toContain(commands);
    expect(await leftOverFences(world.kube, ["rook-ceph"], await world.kube.list(Node))).toEqual([
      expect.stringContaining(commands),
    ]);
    expect(state()).toEqual(fenced);
  });

  test.each([
    [
      "deleted",
      null,
      "node node4 has the operator's taint, but ConfigMap jackdaw-fences has no fence for it",
    ],
    [
      "spoiled",
      '{"bootID":"b","since":"2026-01-01","addresses":["0.0.0.0/0"]}',
      "ConfigMap jackdaw-fences has no valid fence in node4",
    ],
  ])("whose record is %s is reported", async (_how, value, message) => {
    const { world, pass, state } = await fencedScene();
    await world.kube.mergePatch(ConfigMap, recordKey, { data: { node4: value } });

    expect(await pass()).toContain(message);
    expect(state().blocked).toEqual(fenced.blocked);
  });
});
