import { expect, test } from "@jest/globals";
import { oneNodeSpec } from "../../../test/kinds/kind-fixtures.ts";
import { createSettledWorld } from "../../../test/support/test-world.ts";
import { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";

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
