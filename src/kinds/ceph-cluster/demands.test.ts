import { describe, expect, test } from "@jest/globals";
import { createTestWorld, type TestWorld } from "../../../test/support/test-world.ts";
import { CephCluster, type CephClusterSpec } from "../../api/ceph-cluster/ceph-cluster.ts";
import { Deployment } from "../../kube/kinds.ts";

const key = { namespace: "rook-ceph", name: "rook-ceph" };
const devices = { node1: ["sdb"], node2: ["sdb"] };
const small = { mon: { count: 1 }, mgr: { count: 1 } };
const encrypted = { config: { encryptedDevice: "true" } };

async function settled(spec: CephClusterSpec): Promise<TestWorld> {
  const world = await createTestWorld({ devices, nodes: 2, spec: { ...small, ...spec } });
  await world.settle();
  return world;
}

async function change(world: TestWorld, spec: object): Promise<void> {
  await world.kube.mergePatch(CephCluster, key, { spec });
  await world.settle();
}

const osds = async (world: TestWorld) => (await world.names(Deployment)).filter((name) => name.startsWith("rook-ceph-osd-"));

describe("unsupported OSDs", () => {
  test.each<[string, CephClusterSpec["storage"]]>([
    ["encrypted", { useAllNodes: true, useAllDevices: true, ...encrypted }],
    ["with a metadata device", { useAllNodes: true, useAllDevices: true, config: { metadataDevice: "nvme0n1", databaseSizeMB: "1024" } }],
    ["only on claims", { storageClassDeviceSets: [{ name: "set1", count: 3, volumeClaimTemplates: [] }] }],
  ])("%s are not created, and the cluster is not Ready", async (_name, storage) => {
    const world = await settled({ storage });

    expect(await world.condition("Ready")).toMatchObject({
      status: "False",
      reason: "StorageNotSupported",
      message: expect.stringMatching(/^Starting OSDs: spec\.storage\.\S+ is .* not yet supported/),
    });
    expect(await osds(world)).toEqual([]);
    expect(world.disks.writes()).toEqual([]);
    expect(await world.names(Deployment)).toContain("rook-ceph-mgr-a");
  });

  test("are not created on the node that requests them, without an effect on other nodes", async () => {
    const nodes = [
      { name: "node1", devices: [{ name: "sdb" }] },
      { name: "node2", devices: [{ name: "sdb", ...encrypted }] },
    ];
    const world = await settled({ storage: { nodes } });

    expect(await osds(world)).toEqual(["rook-ceph-osd-0"]);
    expect(await world.condition("Ready")).toMatchObject({
      status: "False",
      reason: "StorageNotSupported",
      message: expect.stringContaining("the operator creates no new OSD on node2 and keeps existing ones"),
    });

    await change(world, { storage: { nodes: [nodes[0], { name: "node2", devices: [{ name: "sdb" }] }] } });
    expect(await osds(world)).toEqual(["rook-ceph-osd-0", "rook-ceph-osd-1"]);
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
  });

  test("that already exist keep running if the request comes later", async () => {
    const world = await settled({});
    await change(world, { storage: encrypted });
    await world.kube.delete(Deployment, { namespace: "rook-ceph", name: "rook-ceph-osd-1" });
    await world.settle();

    // an OSD without a Deployment is found again
    expect(await osds(world)).toEqual(["rook-ceph-osd-0", "rook-ceph-osd-1"]);
    expect((await world.cluster()).status?.storage).toMatchObject({ deviceClasses: [{ name: "hdd" }] });
    expect(await world.condition("Ready")).toMatchObject({ status: "False", reason: "StorageNotSupported" });
  });
});
