import { describe, expect, test } from "@jest/globals";
import { createScene } from "../../../../test/support/kind-scene.ts";
import type { Kind } from "../../../library/kube/index.ts";
import { CephBlockPool } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { CephBlockPoolRadosNamespace } from "../../api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import { CephNFS } from "../../api/ceph-nfs/ceph-nfs.ts";
import { CephNVMeOFGateway } from "../../api/ceph-nvmeof-gateway/ceph-nvmeof-gateway.ts";
import { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import { CephObjectZone } from "../../api/ceph-object-zone/ceph-object-zone.ts";
import { createPool, enablePoolApplication } from "../../ceph/commands/pool.ts";

const plain = { replicated: { size: 1 } };
const coded = { erasureCoded: { dataChunks: 2, codingChunks: 1 } };

async function poolScene() {
  const scene = await createScene();
  const { world } = scene;
  const has = (name: string) =>
    world.ceph.state()?.pools.some(({ pool_name }) => pool_name === name);
  /** A pool that a user has created an hour before. */
  const createByHand = async (name: string, application: string) => {
    await createPool(world.ceph.admin(), { name, type: "replicated", pgNum: 0, size: 1 });
    await enablePoolApplication(world.ceph.admin(), name, application);
    await world.clock.advance(3_600_000);
  };
  return { ...scene, has, createByHand };
}

describe("the pool of a deleted CephBlockPool", () => {
  test("goes if the object has adopted it, and an event says why", async () => {
    const { put, remove, has, createByHand, said } = await poolScene();
    await createByHand("images", "rbd");
    await put(CephBlockPool, "images", plain);
    await remove(CephBlockPool, "images");

    expect(has("images")).toBe(false);
    expect(said("Destroying")).toEqual([
      "The operator will delete pool images: its CephBlockPool is being deleted, no other CephBlockPool manages it, and nothing needs it",
    ]);
  });

  test("goes if the object has created it, whatever the spec says by now", async () => {
    const { put, remove, has } = await poolScene();
    await put(CephBlockPool, "images", plain);
    await put(CephBlockPool, "images", coded);
    await remove(CephBlockPool, "images");

    expect(has("images")).toBe(false);
  });

  test("stays if the object only has its name, also if forced", async () => {
    const { put, force, remove, has, createByHand, said, get } = await poolScene();
    await createByHand("images", "rbd");
    await put(CephBlockPool, "images", coded);
    await force(CephBlockPool, "images");
    await remove(CephBlockPool, "images");

    expect([has("images"), await get(CephBlockPool, "images")]).toEqual([true, undefined]);
    expect(said("Preserved")).toEqual([expect.stringContaining("has never managed it")]);
  });

  test("stays if another service has it, also if it is new", async () => {
    const { world, put, remove, has } = await poolScene();
    await createPool(world.ceph.admin(), { name: "files", type: "replicated", pgNum: 0, size: 1 });
    await enablePoolApplication(world.ceph.admin(), "files", "cephfs");
    await put(CephBlockPool, "files", plain);
    await remove(CephBlockPool, "files");

    expect(has("files")).toBe(true);
  });

  test("stays if it is the mgr's", async () => {
    const { put, force, remove, said } = await poolScene();
    await put(CephBlockPool, "builtin", { ...plain, name: ".mgr" });
    await force(CephBlockPool, "builtin");
    await remove(CephBlockPool, "builtin");

    expect(said("Destroying")).toEqual([
      expect.stringContaining("will reduce pool .mgr from 3 to 1 replica"),
    ]);
  });

  test("keeps its images while another deleted object for it is not forced", async () => {
    const { world, put, force, remove, has } = await poolScene();
    await put(CephBlockPool, "first", { ...plain, name: ".nfs" });
    world.ceph.setObject(".nfs", "rbd_directory", ["name_a"]);
    await remove(CephBlockPool, "first");
    const metadata = {
      namespace: "rook-ceph",
      name: "copy",
      finalizers: ["cephblockpool.ceph.rook.io"],
    };
    await world.kube.create(CephBlockPool, {
      apiVersion: CephBlockPool.apiVersion,
      kind: "CephBlockPool",
      metadata,
      spec: { ...plain, name: ".nfs" },
    });
    await world.kube.mergePatch(CephBlockPool, metadata, {
      metadata: { annotations: { "rook.io/force-deletion": "true" } },
    });
    await remove(CephBlockPool, "copy");
    expect(has(".nfs")).toBe(true);

    await force(CephBlockPool, "first");
    expect(has(".nfs")).toBe(false);
  });

  test("waits for its CephBlockPoolRadosNamespaces, also if forced", async () => {
    const { put, force, remove, has } = await poolScene();
    await put(CephBlockPool, "images", plain);
    await put(CephBlockPoolRadosNamespace, "team", { blockPoolName: "images" });
    await force(CephBlockPool, "images");
    await remove(CephBlockPool, "images");

    expect(has("images")).toBe(true);
  });
});

describe("an empty pool", () => {
  const sharedPools = { metadataPoolName: "meta", dataPoolName: "shared" };

  test.each<[string, string, Kind, object]>([
    ["a store's sharedPools", "shared", CephObjectStore, { sharedPools, gateway: { port: 80 } }],
    ["a zone's sharedPools", "shared", CephObjectZone, { sharedPools, zoneGroup: "group" }],
    [
      "a store that has no pools in its spec",
      "user.rgw.buckets.data",
      CephObjectStore,
      { gateway: { port: 80 } },
    ],
    ["NFS servers", ".nfs", CephNFS, { server: { active: 1 } }],
    [
      "NVMe-oF gateways",
      "shared",
      CephNVMeOFGateway,
      { pool: "shared", group: "group", instances: 1 },
    ],
  ])("stays for %s, until it is forced", async (_what, pool, kind, spec) => {
    const { world, put, force, remove, has, ready } = await poolScene();
    const [name, more] = pool === ".nfs" ? ["nfs", { name: pool } as const] : [pool, {}];
    await put(CephBlockPool, name, { ...plain, ...more });
    // so it writes nothing into the pool
    const metadata = {
      namespace: "rook-ceph",
      name: "user",
      labels: { "ceph.rook.io/do-not-reconcile": "true" },
    };
    const user = { apiVersion: kind.apiVersion, kind: kind.kind, metadata, spec };
    await world.kube.create(kind, user);
    await remove(CephBlockPool, name);
    expect([has(pool), (await ready(CephBlockPool, name))?.message]).toEqual([
      true,
      expect.stringContaining(`${kind.kind}: [user] (1)`),
    ]);

    await force(CephBlockPool, name);
    expect(has(pool)).toBe(false);
  });
});
