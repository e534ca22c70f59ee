import { expect, test } from "@jest/globals";
import { Deployment } from "../../src/library/kube/kinds.ts";
import { CephBlockPool } from "../../src/operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import { CephObjectStore } from "../../src/operator/api/ceph-object-store/ceph-object-store.ts";
import { objectOf, storeSpec } from "../support/store-objects.ts";
import { createTestWorld } from "../support/test-world.ts";
import { oneNodeSpec } from "./kind-fixtures.ts";

const key = { namespace: "rook-ceph", name: "rook-ceph" };
const imageOf = (version: string) => `quay.io/ceph/ceph:v${version}`;
const pool = { replicated: { size: 1, requireSafeReplicaSize: false } };

test("a cluster with a pool, a file system and a store goes from Ceph 19 to 21, and the store names the versions that refuse uploads", async () => {
  const spec = { ...oneNodeSpec, cephVersion: { image: imageOf("19.2.6") } };
  const world = await createTestWorld({ nodes: 1, devices: { node1: ["sdb"] }, spec });
  await world.kube.create(CephBlockPool, objectOf(CephBlockPool, "images", pool));
  const files = { metadataPool: pool, dataPools: [pool], metadataServer: { activeCount: 1 } };
  await world.kube.create(CephFilesystem, objectOf(CephFilesystem, "files", files));
  await world.kube.create(CephObjectStore, objectOf(CephObjectStore, "my-store", storeSpec(1)));

  /** Updates to the version, checks that all follows, and returns the store's message. */
  const runOn = async (version: string) => {
    await world.kube.mergePatch(CephCluster, key, {
      spec: { cephVersion: { image: imageOf(version) } },
    });
    await world.settle();
    const images = (await world.kube.list(Deployment)).map(
      (each) => each.spec?.template.spec?.containers[0]?.image,
    );
    expect([...new Set(images)]).toEqual([imageOf(version)]);
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    expect(await world.conditionOf(CephBlockPool, "images", "Ready")).toMatchObject({
      status: "True",
    });
    expect(await world.conditionOf(CephFilesystem, "files", "Ready")).toMatchObject({
      status: "True",
    });
    const store = await world.conditionOf(CephObjectStore, "my-store", "Ready");
    expect(store).toMatchObject({ status: "True" });
    return store?.message;
  };

  expect(await runOn("19.2.6")).toMatch(
    /RGWs of Ceph 19.2.6 refuse uploads .* restic .*; update to 19.2.9 or later/,
  );
  expect(await runOn("20.2.4")).toContain("RGWs of Ceph 20.2.4 refuse uploads");
  expect(await runOn("20.2.5")).not.toContain("uploads");

  expect(await runOn("21.2.0")).not.toContain("uploads");
  expect(world.ceph.state()?.requireOsdRelease).toBe("umbrella");
});

test("a store becomes Ready on Ceph 19.2.2, which does not know the capability accounts", async () => {
  const spec = { ...oneNodeSpec, cephVersion: { image: imageOf("19.2.2") } };
  const world = await createTestWorld({ nodes: 1, devices: { node1: ["sdb"] }, spec });
  await world.kube.create(CephObjectStore, objectOf(CephObjectStore, "my-store", storeSpec(1)));

  await world.settle();

  const ready = await world.conditionOf(CephObjectStore, "my-store", "Ready");
  expect(ready).toMatchObject({ status: "True" });
});
