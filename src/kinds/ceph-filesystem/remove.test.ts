import { expect, test } from "@jest/globals";
import { oneNodeSpec } from "../../../test/kinds/kind-fixtures.ts";
import { createScene } from "../../../test/support/kind-scene.ts";
import { createSettledWorld } from "../../../test/support/test-world.ts";
import { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import type { FsMap } from "../../ceph/commands/fs.ts";

test("the files in preserved pools keep a new CephFilesystem that Ceph refuses, until it is forced", async () => {
  const world = await createSettledWorld({ nodes: 1, devices: { node1: ["sdb"] }, spec: oneNodeSpec });
  const metadata = { namespace: "rook-ceph", name: "myfs" };
  const pool = { replicated: { size: 1 } };
  const pools = () => world.ceph.state()?.pools.flatMap(({ pool_name }) => (pool_name.startsWith("myfs") ? pool_name : []));
  const createAndDelete = async (preservePoolsOnDelete: boolean) => {
    const spec = { metadataPool: pool, dataPools: [pool], metadataServer: { activeCount: 1 }, preservePoolsOnDelete };
    await world.kube.create(CephFilesystem, { apiVersion: "ceph.rook.io/v1", kind: "CephFilesystem", metadata, spec });
    await world.settle();
    await world.kube.delete(CephFilesystem, metadata);
    await world.settle();
  };
  await createAndDelete(true);
  world.ceph.setObject("myfs-data0", "10000000000.00000000", []);

  await createAndDelete(false);
  expect((await world.conditionOf(CephFilesystem, "myfs", "Ready"))?.message).toContain("objects of files in pool myfs-data0: 1;");
  expect(pools()).toEqual(["myfs-metadata", "myfs-data0"]);

  await world.kube.mergePatch(CephFilesystem, metadata, { metadata: { annotations: { "rook.io/force-deletion": "true" } } });
  await world.settle();
  expect([await world.names(CephFilesystem), pools()]).toEqual([[], []]);
});

const replicated = { size: 1 };
const plain = { metadataPool: { replicated }, dataPools: [{ replicated }], metadataServer: { activeCount: 1 } };

test("a file system stays if a deleted CephFilesystem only has its name, also if forced", async () => {
  const { world, put, force, remove, said } = await createScene();
  await put(CephFilesystem, "myfs", { ...plain, preserveFilesystemOnDelete: true });
  await remove(CephFilesystem, "myfs");
  await put(CephFilesystem, "myfs", { ...plain, metadataPool: { name: "m", replicated }, dataPools: [{ name: "d", replicated }] });
  await force(CephFilesystem, "myfs");
  await remove(CephFilesystem, "myfs");

  expect([world.ceph.state()?.fsMap.filesystems.has("myfs"), await world.names(CephFilesystem)]).toEqual([true, []]);
  expect(said("Preserved")).toContainEqual(expect.stringContaining("it uses none of the pools of the spec"));
});

test("a data pool that has left its file system is checked for files on its own", async () => {
  const { world, put, remove, ready } = await createScene();
  await put(CephFilesystem, "myfs", { ...plain, dataPools: [{ replicated }, { replicated }] });
  await put(CephFilesystem, "myfs", plain);
  world.ceph.setObject("myfs-data1", "10000000000.00000000", []);
  world.ceph.surround(async ({ prefix }, run) => {
    const answer = await run();
    if (prefix === "fs dump")
      for (const { mdsmap } of (answer as FsMap).filesystems) Object.assign(mdsmap, { data_pools: mdsmap.data_pools.slice(0, 1) });
    return answer;
  });
  await remove(CephFilesystem, "myfs");

  expect((await ready(CephFilesystem, "myfs"))?.message).toContain("objects of files in pool myfs-data1: 1");
});

test("a file system stays if its CephFilesystem names no data pool", async () => {
  const { world, put, remove } = await createScene();
  await put(CephFilesystem, "myfs", plain);
  await put(CephFilesystem, "myfs", { ...plain, dataPools: [] });
  await remove(CephFilesystem, "myfs");

  expect([world.ceph.state()?.fsMap.filesystems.has("myfs"), await world.names(CephFilesystem)]).toEqual([true, []]);
});
