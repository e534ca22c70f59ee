import { describe, expect, test } from "@jest/globals";
import { csiDefinitions } from "../../../test/support/csi-definitions.ts";
import { cephfsDriver, driverDefinitions } from "../../../test/support/csi-drivers.ts";
import { exampleFilesystem } from "../../../test/support/example-filesystem.ts";
import { setKernel } from "../../../test/support/key-types.ts";
import { createTestWorld, type TestWorld } from "../../../test/support/test-world.ts";
import { CustomResourceDefinition, Deployment, type KubeObject } from "../../library/kube/index.ts";
import { CephCluster } from "../api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../api/ceph-filesystem/ceph-filesystem.ts";
import { Driver } from "../csi/observe/drivers.ts";
import { acceptAnnotation, findHazards } from "./find-hazards.ts";

const key = { namespace: "rook-ceph", name: "rook-ceph" };
const oneNode = (spec: object) =>
  createTestWorld({
    nodes: 1,
    devices: { node1: ["sdb"] },
    spec: { mon: { count: 1 }, mgr: { count: 1 }, ...spec },
  });
const messageOf = async (world: TestWorld) => (await world.cluster()).status?.message;

describe("an upgrade to Ceph 21 with read affinity", () => {
  const image = "quay.io/ceph/ceph:v21.2.2";

  async function upgrade({ kernel = "6.18.42", hasCephFs = true }): Promise<TestWorld> {
    const world = await oneNode({ csi: { readAffinity: { enabled: true } } });
    await setKernel(world, "node1", kernel);
    if (hasCephFs) await world.kube.create(CephFilesystem, exampleFilesystem);
    await world.settle();
    await world.kube.mergePatch(CephCluster, key, { spec: { cephVersion: { image } } });
    await world.settle();
    return world;
  }
  const hasBegun = async ({ kube }: TestWorld) =>
    (await kube.list(Deployment)).some(
      ({ spec }) => spec?.template.spec?.containers[0]?.image === image,
    );

  test("waits while a kernel may lose writes, until the user accepts that", async () => {
    const world = await upgrade({});
    expect(await hasBegun(world)).toBe(false);
    expect(await world.condition("Ready")).toMatchObject({
      reason: "UpgradeRefused",
      message: expect.stringMatching(
        /as on node1 .* first set the previous image.*accept the hazard ReadAffinityLosesWrites/,
      ),
    });

    const annotations = { [acceptAnnotation]: "ReadAffinityLosesWrites" };
    await world.kube.mergePatch(CephCluster, key, { metadata: { annotations } });
    await world.settle();
    expect(await hasBegun(world)).toBe(true);
  });

  test("begins without a word if every kernel has the fix", async () => {
    const world = await upgrade({ kernel: "7.3.10-talos" });

    expect(await hasBegun(world)).toBe(true);
    expect(await messageOf(world)).not.toContain("readAffinity");
  });

  test("begins without a file system, and then warns", async () => {
    const world = await upgrade({ hasCephFs: false });

    expect(await hasBegun(world)).toBe(true);
    expect(await messageOf(world)).toContain("[ReadAffinityLosesWrites]");
  });
});

describe("a mount mode", () => {
  const msgr2 = { requireMsgr2: true };
  const encrypted = { encryption: { enabled: true } };
  const classOf = (driver: string, fields: object) => ({
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "a" },
    provisioner: `rook-ceph.${driver}.csi.ceph.com`,
    ...fields,
  });
  const ofCephFs = (mode: string) => classOf("cephfs", { mountOptions: ["noatime", mode] });
  const ofRbd = (mode: string) => classOf("rbd", { parameters: { mapOptions: `krbd:${mode}` } });

  test.each<[string, KubeObject, object, boolean]>([
    ["for msgr2 fails on the older port", ofCephFs("ms_mode=prefer-crc"), {}, true],
    ["for msgr2 works with requireMsgr2", ofCephFs("ms_mode=prefer-crc"), msgr2, false],
    ["for msgr2 works for RBD on any port", ofRbd("ms_mode=prefer-crc"), {}, false],
    ["for msgr1 works by default", ofCephFs("ms_mode=legacy"), {}, false],
    ["for msgr1 fails with requireMsgr2", ofRbd("ms_mode=legacy"), msgr2, true],
    ["without encryption fails with encryption", ofRbd("ms_mode=crc"), encrypted, true],
    ["that allows encryption works with it", ofCephFs("ms_mode=prefer-crc"), encrypted, false],
  ])("%s", (_what, object, connections, isRefused) => {
    const cluster = { metadata: key, spec: { network: { connections } } } as CephCluster;

    const codes = findHazards(object, { operator: "jackdaw", cluster }).map(({ code }) => code);

    expect(codes.includes("MountModeRefused")).toBe(isRefused);
  });

  test("of the Driver is in the CephCluster's status", async () => {
    const world = await oneNode({});
    for (const definition of [...driverDefinitions, ...csiDefinitions])
      await world.kube.create(CustomResourceDefinition, definition);
    const kernelMountOptions = { ms_mode: "prefer-crc" };
    await world.kube.create(Driver, cephfsDriver(key.namespace, { kernelMountOptions }));

    await world.settle();

    expect(await messageOf(world)).toMatch(/CephFS Driver .* has ms_mode=prefer-crc/);
  });
});
