// The status through each routine task, asked every few seconds on machines of realistic speed.
// Nobody has to act, so no status may be a fault or an outage.

import { describe, expect, test } from "@jest/globals";
import { csiDefinitions } from "../../../test/support/csi-definitions.ts";
import { decideChecked } from "../../../test/support/decide-checked.ts";
import { exampleFilesystem } from "../../../test/support/example-filesystem.ts";
import { namespace, screen } from "../../../test/support/status-scene.ts";
import { keyOf, objectOf, storeSpec } from "../../../test/support/store-objects.ts";
import { createTestWorld, type TestWorld } from "../../../test/support/test-world.ts";
import { CustomResourceDefinition, Node } from "../../library/kube/index.ts";
import { disksAnnotation } from "../../library/simkube/index.ts";
import { CephBlockPool } from "../../operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster } from "../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../operator/api/ceph-filesystem/ceph-filesystem.ts";
import { CephObjectStore } from "../../operator/api/ceph-object-store/ceph-object-store.ts";
import { CephError } from "../../operator/ceph/ceph-error.ts";
import { observe } from "./observe.ts";

const stepMs = 4000;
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
    timing: { startMs: 3000, readyMs: 3000, stopMs: 2000 },
  });
  const { kube } = world;
  for (const each of csiDefinitions) await kube.create(CustomResourceDefinition, each);
  await kube.create(CephBlockPool, objectOf(CephBlockPool, "images", { replicated: { size: 3 } }));
  await kube.create(CephFilesystem, exampleFilesystem);
  await kube.create(CephObjectStore, objectOf(CephObjectStore, "my-store", storeSpec(3)));
  return world;
}

/** Runs the operator until no status is progress any more. Returns the screens of all alarms. */
async function alarmsUntilDone(world: TestWorld, pace = whileEmpty): Promise<string[]> {
  const { kube, ceph, clock } = world;
  const alarms = new Map<string, string>();
  let calmLooks = 0;
  for (let step = 0; calmLooks < 3; step += 1) {
    if (ceph.state() !== undefined) ceph.setPace(pace);
    await world.reconcile(keyOf(namespace));
    await world.reconcileOthers();
    await clock.advance(stepMs);
    const status = decideChecked(await observe({ kube, connector: ceph, clock, namespace }));
    const isAlarm = status.state === "fault" || status.state === "outage";
    if (isAlarm) alarms.set(status.problems.map(({ code }) => code).join(), screen(status));
    calmLooks = isAlarm || status.state === "progress" ? 0 : calmLooks + 1;
    if (step === 150) return [...alarms.values(), `the work does not end: ${screen(status)}`];
  }
  return [...alarms.values()];
}

describe("an installation raises no alarm", () => {
  test("if all nodes are equally fast", async () => {
    expect(await alarmsUntilDone(await install())).toEqual([]);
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

describe("no alarm is raised by", () => {
  const change = (spec: object) => (world: TestWorld) =>
    world.kube.mergePatch(CephCluster, keyOf(namespace), { spec });
  const rotation = { keyRotationPolicy: "KeyGeneration", keyGeneration: 2 };

  test.each([
    ["an update of Ceph", change({ cephVersion: { image: "quay.io/ceph/ceph:v20.2.6" } })],
    ["a rotation of keys", change({ security: { cephx: { daemon: rotation } } })],
    [
      "a new disk",
      async (world: TestWorld) => {
        const annotations = { [disksAnnotation]: "sdb sdc" };
        await world.kube.mergePatch(Node, { name: "node1" }, { metadata: { annotations } });
        await change({ storage: { deviceFilter: "^sd[bc]$", useAllDevices: false } })(world);
      },
    ],
    [
      "an uninstall",
      async (world: TestWorld) => {
        await change({ cleanupPolicy: { confirmation: "yes-really-destroy-data" } })(world);
        await world.kube.delete(CephBlockPool, keyOf("images"));
        await world.kube.delete(CephFilesystem, keyOf("myfs"));
        await world.kube.delete(CephObjectStore, keyOf("my-store"));
      },
    ],
  ])("%s", async (_task, begin) => {
    const world = await install();
    await world.settle();
    await world.clock.advance(3_600_000);

    await begin(world);

    expect(await alarmsUntilDone(world, withData)).toEqual([]);
  });
});
