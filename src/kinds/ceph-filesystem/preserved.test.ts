import { expect, test } from "@jest/globals";
import { exampleFilesystem } from "../../../test/support/example-filesystem.ts";
import { keyOf } from "../../../test/support/store-objects.ts";
import { createTestWorld } from "../../../test/support/test-world.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";

test("the changes that a preserved file system holds up name it, and go on once it has its CephFilesystem again", async () => {
  const spec = {
    cephVersion: { image: "quay.io/ceph/ceph:v19.2.3" },
    mon: { count: 1 },
    mgr: { count: 1 },
  };
  const world = await createTestWorld({
    devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] },
    spec,
  });
  const kept = {
    ...exampleFilesystem,
    metadata: keyOf("kept"),
    spec: { ...exampleFilesystem.spec, preserveFilesystemOnDelete: true },
  };
  const ofOther = () => world.conditionOf(CephFilesystem, "myfs", "Ready");
  const naming = {
    message: expect.stringContaining(
      "; no MDS serves file system kept; if its CephFilesystem was deleted, create it again",
    ),
  };
  for (const filesystem of [exampleFilesystem, kept])
    await world.kube.create(CephFilesystem, filesystem);
  await world.settle();
  await world.kube.delete(CephFilesystem, keyOf("kept"));
  await world.settle();

  await world.kube.mergePatch(CephFilesystem, keyOf("myfs"), {
    spec: { metadataServer: { resources: { requests: { cpu: "100m" } } } },
  });
  await world.settle();
  expect(await ofOther()).toMatchObject({ reason: "UpdatingMDSs", ...naming });

  await world.kube.mergePatch(CephCluster, keyOf("rook-ceph"), {
    spec: { cephVersion: { image: "quay.io/ceph/ceph:v20.2.4" } },
  });
  await world.settle();
  expect(await world.condition("Ready")).toMatchObject({ reason: "UpgradeRefused", ...naming });

  await world.kube.create(CephFilesystem, kept);
  await world.settle();
  expect([await world.condition("Ready"), await ofOther()]).toMatchObject([
    { status: "True" },
    { status: "True" },
  ]);
});
