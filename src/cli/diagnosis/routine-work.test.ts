// The status through each routine task, asked every few seconds on machines of realistic speed.
// Nobody has to act, so no status may be a fault or an outage.

import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { parseAllDocuments } from "yaml";
import { csiDefinitions } from "../../../test/support/csi-definitions.ts";
import { decideChecked } from "../../../test/support/decide-checked.ts";
import { drainNode } from "../../../test/support/drain-node.ts";
import { exampleFilesystem } from "../../../test/support/example-filesystem.ts";
import { namespace, screen, showPgs } from "../../../test/support/status-scene.ts";
import { keyOf, objectOf, storeSpec } from "../../../test/support/store-objects.ts";
import { createTestWorld, type TestWorld } from "../../../test/support/test-world.ts";
import { CustomResourceDefinition, Deployment, Node } from "../../library/kube/index.ts";
import { disksAnnotation } from "../../library/simkube/index.ts";
import { CephBlockPool } from "../../operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster } from "../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../operator/api/ceph-filesystem/ceph-filesystem.ts";
import { CephObjectStore } from "../../operator/api/ceph-object-store/ceph-object-store.ts";
import { CephError } from "../../operator/ceph/ceph-error.ts";
import { boundTo } from "../../operator/daemons/pod/pods.ts";
import { operatorKinds } from "../../operator/kinds/index.ts";
import type { Status } from "./decide.ts";
import { observe } from "./observe.ts";

const stepMs = 4000;
const timing = { startMs: 3000, readyMs: 3000, stopMs: 2000 };
const whileEmpty = { osdBootMs: 6000, reportMs: 5000 };
const withData = { ...whileEmpty, recoveryMs: 8000, backfillMs: 20_000 };

/** A new cluster with what the chart creates by default: a pool, a file system and a store. */
async function install(): Promise<TestWorld> {
  const world = await createTestWorld({
    devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] },
    spec: {
      cephVersion: { image: "quay.io/ceph/ceph:v20.2.5" },
      storage: { useAllNodes: true, useAllDevices: true },
    },
    timing,
  });
  const { kube } = world;
  for (const each of csiDefinitions) await kube.create(CustomResourceDefinition, each);
  await kube.create(CephBlockPool, objectOf(CephBlockPool, "images", { replicated: { size: 3 } }));
  await kube.create(CephFilesystem, exampleFilesystem);
  await kube.create(CephObjectStore, objectOf(CephObjectStore, "my-store", storeSpec(3)));
  return world;
}

/** A new cluster from the files that the quick start applies. The first has the CephCluster. */
async function installFiles(nodes: number, files: readonly string[]): Promise<TestWorld> {
  const [cluster, ...others] = files
    .flatMap((file) => parseAllDocuments(readFileSync(`manifests/${file}`, "utf8")))
    .map((document) => document.toJS());
  const disks = { node1: "sdb", node2: "sdb", node3: "sdb" };
  const world = await createTestWorld({ nodes, devices: {}, disks, cluster, timing });
  for (const object of others) {
    const definition = operatorKinds.find(({ kind }) => kind.kind === object.kind);
    if (definition !== undefined) await world.kube.create(definition.kind, object);
  }
  return world;
}

const isAlarm = ({ state }: Status) => state === "fault" || state === "outage";

/**
 * Runs the operator until the status `isEnd`, or has been calm for some looks. Returns the screens
 * of the alarms before that.
 */
async function alarmsUntilDone(
  world: TestWorld,
  pace = whileEmpty,
  isEnd = (_status: Status) => false,
): Promise<string[]> {
  const { kube, ceph, clock } = world;
  const alarms = new Map<string, string>();
  let calmLooks = 0;
  for (let step = 0; calmLooks < 3; step += 1) {
    if (ceph.state() !== undefined) ceph.setPace(pace);
    for (const name of await world.names(CephCluster)) await world.reconcile(keyOf(name));
    await world.reconcileOthers();
    await clock.advance(stepMs);
    const status = decideChecked(await observe({ kube, connector: ceph, clock, namespace }));
    if (isEnd(status)) break;
    if (isAlarm(status)) alarms.set(status.problems.map(({ code }) => code).join(), screen(status));
    calmLooks = isAlarm(status) || status.state === "progress" ? 0 : calmLooks + 1;
    if (step === 150) return [...alarms.values(), `the work does not end: ${screen(status)}`];
  }
  return [...alarms.values()];
}

async function runningCluster(): Promise<TestWorld> {
  const world = await install();
  await world.settle();
  await world.clock.advance(3_600_000);
  return world;
}

describe("an installation raises no alarm", () => {
  test("if all nodes are equally fast", async () => {
    expect(await alarmsUntilDone(await install())).toEqual([]);
  });

  test.each([
    [1, ["cluster-test.yaml", "pools-test.yaml"]],
    [3, ["cluster.yaml", "examples/pool.yaml", "examples/filesystem.yaml"]],
  ])("with the quick start's files for %d nodes", async (nodes, files) => {
    expect(await alarmsUntilDone(await installFiles(nodes, files))).toEqual([]);
  });

  test("if one node has its OSD long before the others", async () => {
    const world = await install();
    world.sim.faults.onStart(({ metadata, spec }) =>
      metadata.labels?.["app"] === "rook-ceph-osd" && spec?.nodeName !== "node1"
        ? { type: "serve", readyAfterMs: 40_000 }
        : undefined,
    );

    expect(await alarmsUntilDone(world)).toEqual([]);
  });

  test("while the status of a store is from before the last OSD, but only for a minute", async () => {
    const world = await install();
    const { kube, ceph, clock } = world;
    const look = async () =>
      decideChecked(await observe({ kube, connector: ceph, clock, namespace }));
    const storeWaits = async () =>
      (await world.conditionOf(CephObjectStore, "my-store", "Ready"))?.reason ===
      "NotEnoughDomains";
    while ((await world.cluster()).status?.phase !== "Ready") {
      await world.reconcile(keyOf(namespace));
      if (!(await storeWaits())) await world.reconcileOthers();
      await clock.advance(1000);
    }

    expect((await look()).state).toBe("progress");
    await clock.advance(60_000);
    expect((await look()).state).toBe("fault");
  });

  test("while the mons still refuse the keys of the CSI drivers", async () => {
    const world = await install();
    let refusals = 0;
    world.ceph.intercept(({ prefix, entity }, when) => {
      const isOfCsi = prefix === "auth get-or-create" && String(entity).includes("csi");
      if (isOfCsi && when === "before" && refusals++ < 12)
        throw new CephError("EINVAL", prefix, "insecure key type not allowed");
    });

    expect(await alarmsUntilDone(world)).toEqual([]);
    expect(refusals).toBeGreaterThan(12);
  });
});

test.each([
  ["undersized+peered", 5, "progress"],
  ["undersized+peered", 90, "outage"],
  ["undersized+degraded+peered", 5, "outage"],
])(
  "PGs that are %s, %d s after the last OSD has come up, are %s",
  async (state, seconds, verdict) => {
    const world = await install();
    const { kube, ceph, clock } = world;
    await world.settle();
    showPgs(world, { [state]: 1 });
    const modified = new Date(clock.now() - seconds * 1000).toISOString().replace("Z", "000+0000");
    ceph.surround(async ({ prefix }, run) => {
      const answer = (await run()) as object;
      if (prefix === "pg dump_stuck")
        return { ...answer, stuck_pg_stats: [{ pgid: "1.0", state }] };
      return prefix === "osd dump" ? { ...answer, modified } : answer;
    });

    const status = decideChecked(await observe({ kube, connector: ceph, clock, namespace }));

    expect(status.state).toBe(verdict);
  },
);

describe("no alarm is raised by", () => {
  const change = (spec: object) => (world: TestWorld) =>
    world.kube.mergePatch(CephCluster, keyOf(namespace), { spec });
  const addDisk = async (world: TestWorld) => {
    const annotations = { [disksAnnotation]: "sdb sdc" };
    await world.kube.mergePatch(Node, { name: "node1" }, { metadata: { annotations } });
    await change({ storage: { deviceFilter: "^sd[bc]$", useAllDevices: false } })(world);
  };
  const rotation = { keyRotationPolicy: "KeyGeneration", keyGeneration: 2 };

  test.each([
    ["an update of Ceph", change({ cephVersion: { image: "quay.io/ceph/ceph:v20.2.6" } })],
    ["a rotation of keys", change({ security: { cephx: { daemon: rotation } } })],
    ["a new disk", addDisk],
  ])("%s", async (_task, begin) => {
    const world = await runningCluster();

    await begin(world);

    expect(await alarmsUntilDone(world, withData)).toEqual([]);
  });

  test("a drain, and the return of the node", async () => {
    const world = await runningCluster();
    const began = world.clock.now();

    drainNode(world.sim.store, world.clock, "node2");
    const isOver = () => world.clock.now() - began > 120_000;
    const whileDrained = await alarmsUntilDone(world, withData, isOver);
    await world.kube.mergePatch(Node, { name: "node2" }, { spec: { unschedulable: false } });

    expect([...whileDrained, ...(await alarmsUntilDone(world, withData))]).toEqual([]);
  });

  test("the replacement of a disk, until the user has to swap it", async () => {
    const world = await runningCluster();
    await addDisk(world);
    await world.settle();
    const osds = await world.kube.list(Deployment, { labels: { app: "rook-ceph-osd" } });
    const { name = "", labels = {} } = osds.find((osd) => boundTo(osd) === "node1")?.metadata ?? {};
    const annotations = {
      "osd.rook.io/replace": `yes-really-replace-osd-${labels["ceph-osd-id"]}`,
    };

    await world.kube.mergePatch(Deployment, keyOf(name), { metadata: { annotations } });

    const asksForSwap = (status: Status) => JSON.stringify(status).includes("swap it");
    expect(await alarmsUntilDone(world, withData, asksForSwap)).toEqual([]);
    expect(await world.names(Deployment)).not.toContain(name);
  });

  test("an uninstall", async () => {
    const world = await runningCluster();

    await change({ cleanupPolicy: { confirmation: "yes-really-destroy-data" } })(world);
    await world.kube.delete(CephBlockPool, keyOf("images"));
    await world.kube.delete(CephFilesystem, keyOf("myfs"));
    await world.kube.delete(CephObjectStore, keyOf("my-store"));
    const ofObjects = await alarmsUntilDone(world, withData);
    await world.kube.delete(CephCluster, keyOf(namespace));
    const ofCluster = await alarmsUntilDone(world, withData, ({ name }) => name === undefined);

    expect([...ofObjects, ...ofCluster]).toEqual([]);
    expect(await world.names(CephCluster)).toEqual([]);
  });
});
