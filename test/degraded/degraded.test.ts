import { describe, expect, test } from "@jest/globals";
import type { Kind } from "../../src/library/kube/index.ts";
import { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import { CephObjectStore } from "../../src/operator/api/ceph-object-store/ceph-object-store.ts";
import { runFor } from "../support/go-back.ts";
import { cutPower } from "../support/mon-world.ts";
import { keyOf } from "../support/store-objects.ts";
import type { TestWorld } from "../support/test-world.ts";
import { type Cell, complaintsOf, titleOf } from "./cells.ts";
import { changes } from "./changes.ts";
import { degradedWorld, healthyWorld, readyPods, updatingWorld } from "./scene.ts";

const timeoutMs = 120_000;

const someCells: readonly Cell[] = [
  { fault: "drainedRgwHost", change: "certificate" },
  { fault: "nodeOutOfService", change: "mgrMemory" },
  { fault: "nodeOutOfService", change: "patchUpdate" },
  { fault: "nodeOutOfService", update: "operatorUpdate", change: "mdsMemory" },
  { fault: "deadDisk", update: "patchUpdate", change: "nfsMemory" },
  { fault: "frozenKubelet", change: "mdsMemory" },
  { fault: "oneOfFiveOff", change: "patchUpdate" },
];

test.each(someCells.map((cell) => [titleOf(cell), cell] as const))(
  "a change happens, or the status says why not: %s",
  async (_, cell) => {
    expect(await complaintsOf(cell)).toEqual([]);
  },
  timeoutMs,
);

const messageOf = async (world: TestWorld, kind: Kind, name: string) =>
  (await world.conditionOf(kind, name, "Ready"))?.message;

const editCluster = (world: TestWorld, spec: object) =>
  world.kube.mergePatch(CephCluster, keyOf("rook-ceph"), { spec });

describe("while a mon is away", () => {
  test(
    "RGWs keep their network and say why, but get more instances",
    async () => {
      const world = await updatingWorld(
        "nodeOutOfService",
        "operatorUpdate",
        changes.operatorUpdate.act,
      );
      const gateway = { hostNetwork: true, instances: 3 };
      await world.kube.mergePatch(CephObjectStore, keyOf("my-store"), { spec: { gateway } });

      await runFor(world, 120, 30);

      const rgws = await readyPods(world, "rgw");
      expect(rgws.map(({ spec }) => spec?.hostNetwork === true)).toEqual([false, false, false]);
      expect(await messageOf(world, CephObjectStore, "my-store")).toContain(
        "its change includes other network settings, which the mon daemons get first; their update waits until mon.c is back",
      );
    },
    timeoutMs,
  );

  test(
    "mgrs keep their network, and the CephCluster says why",
    async () => {
      const world = await degradedWorld("nodeOutOfService");
      const before = await readyPods(world, "mgr");
      await editCluster(world, { network: { connections: { compression: { enabled: true } } } });

      await runFor(world, 120, 30);

      expect(await readyPods(world, "mgr")).toEqual(before);
      expect(await messageOf(world, CephCluster, "rook-ceph")).toContain(
        "Updating mgrs: their change includes other network settings, and waits until mon.c is back",
      );
    },
    timeoutMs,
  );

  test(
    "the CephCluster says that a change of the OSDs waits for it",
    async () => {
      const world = await degradedWorld("crashingMon");
      await editCluster(world, { labels: { osd: { tier: "gold" } } });

      await runFor(world, 60, 30);

      expect(await messageOf(world, CephCluster, "rook-ceph")).toMatch(
        /Updating OSDs: their change waits until mon\.\w is back/,
      );
    },
    timeoutMs,
  );

  test(
    "the CephCluster promises no replacement of a mon whose successor crashes, too",
    async () => {
      const world = await degradedWorld("crashingMon");

      const message = await messageOf(world, CephCluster, "rook-ceph");

      expect(message).toContain("is stopped so that its successor can start");
      expect(message).not.toContain("will be replaced");
    },
    timeoutMs,
  );

  test(
    "it is not said to restart, if its node has just died",
    async () => {
      const world = await healthyWorld();
      await cutPower(world, "node1");
      await runFor(world, 90, 30);

      await changes.mdsMemory.act(world);
      await runFor(world, 60, 30);

      expect(await messageOf(world, CephFilesystem, "myfs")).toContain(
        "waits: mon.a has just gone away, and gets 5 minutes to come back",
      );
    },
    timeoutMs,
  );
});

test.each(["mon", "osd"])(
  "later daemons keep their Pods while a %s has the change and is not back",
  async (type) => {
    const world = await healthyWorld();
    world.sim.faults.onStart(({ metadata: { labels, annotations } }) =>
      labels?.["app"] === `rook-ceph-${type}` && annotations?.["release"] !== undefined
        ? { type: "noImage", message: "not found" }
        : undefined,
    );
    await changes.operatorUpdate.act(world);

    await runFor(world, 400, 20);
    await runFor(world, 900, 300);

    const later = type === "mon" ? ["mgr", "mds", "rgw"] : ["mds", "rgw"];
    const pods = (await Promise.all(later.map((each) => readyPods(world, each)))).flat();
    expect(pods.map(({ metadata }) => metadata.annotations?.["release"])).toEqual(
      Array.from({ length: 2 * later.length }, () => undefined),
    );
  },
  timeoutMs,
);
