import { describe, expect, test } from "@jest/globals";
import { cluster, createDeletionScene, pool } from "../../../../../test/support/deletion-scene.ts";
import { changeStores, createRecoveryScene } from "../../../../../test/support/recovery-scene.ts";
import { keyOf, objectOf } from "../../../../../test/support/store-objects.ts";
import { ConfigMap, Deployment } from "../../../../library/kube/index.ts";
import { CephClient } from "../../../../operator/api/ceph-client/ceph-client.ts";
import { CephError } from "../../../../operator/ceph/ceph-error.ts";

const client = keyOf("contractor");

/** A cluster with a CephClient whose deletion waits. */
async function withDeletedClient({ hasQuorum }: { readonly hasQuorum: boolean }) {
  const scene = await createRecoveryScene();
  const { world } = scene;
  const { kube } = world;
  await kube.create(CephClient, objectOf(CephClient, "contractor", { caps: { mon: "allow r" } }));
  await world.settle();
  if (hasQuorum) changeStores(scene, { state: "inQuorum" });
  else {
    for (const name of ["node1", "node2"]) scene.node(name).stores = [];
    for (const id of ["a", "b"])
      await kube.mergePatch(Deployment, keyOf(`rook-ceph-mon-${id}`), { spec: { replicas: 0 } });
    await world.clock.advance(60_000);
  }
  await kube.delete(CephClient, client);
  const isDeleted = async () =>
    (await kube.get(CephClient, client))?.metadata.deletionTimestamp !== undefined;
  return { ...scene, isDeleted, output: () => scene.said.join("\n") };
}

describe("without a quorum", () => {
  test("one run repairs the mons, and undoes no deletion", async () => {
    const { run, output, isDeleted } = await withDeletedClient({ hasQuorum: false });

    expect(await run()).toBe(true);

    expect(output()).toContain("  CephClient rook-ceph/contractor");
    expect(output()).toContain("the only mon");
    expect(await isDeleted()).toBe(true);
  });

  test("a dry run shows both the deletions and the repair", async () => {
    const { run, output, writes } = await withDeletedClient({ hasQuorum: false });

    await run({ isDryRun: true, asksToCancel: () => Promise.reject(new Error("has asked")) });

    expect(output()).toMatch(/CephClient rook-ceph\/contractor.*the only mon/s);
    expect(writes).toEqual([]);
  });

  test("a deleted CephCluster is still brought back first", async () => {
    const scene = await createDeletionScene();
    await scene.kube.mergePatch(Deployment, keyOf("rook-ceph-mon-a"), { spec: { replicas: 0 } });
    await scene.world.clock.advance(60_000);
    await scene.remove([pool, cluster]);

    await expect(scene.run()).rejects.toThrow("may still need a recovery");

    expect((await scene.get(cluster))?.metadata.deletionTimestamp).toBeUndefined();
  });
});

test("mons that run but do not answer are looked at before a deletion is undone", async () => {
  const scene = await createDeletionScene();
  await scene.remove([pool]);
  const silent = {
    command: () => Promise.reject(new CephError("unreachable", "quorum_status", "no answer")),
    close: async () => {},
  };

  await expect(scene.run({ connector: { connect: () => silent } })).rejects.toThrow(
    "the command has begun to read the nodes",
  );

  expect((await scene.get(pool))?.metadata.deletionTimestamp).toBeDefined();
});

describe("with a quorum", () => {
  test("an unfinished recovery continues, and undoes no deletion", async () => {
    const scene = await createDeletionScene();
    const sign = { apiVersion: "v1", kind: "ConfigMap", metadata: keyOf("jackdaw-recovery") };
    await scene.kube.create(ConfigMap, sign);
    await scene.remove([pool]);

    await expect(scene.run()).rejects.toThrow("the command has begun to read the nodes");

    expect((await scene.get(pool))?.metadata.deletionTimestamp).toBeDefined();
  });

  test("a recovery that finds nothing to repair undoes no deletion", async () => {
    const { run, output, isDeleted } = await withDeletedClient({ hasQuorum: true });
    const silent = {
      command: () => Promise.reject(new CephError("unreachable", "quorum_status", "no answer")),
      close: async () => {},
    };
    const connector = { connect: () => silent };
    // the first run gives the Secret the keys of the scene's stores
    await run({ connector });

    await run({ connector });

    expect(output()).toContain("there is nothing to recover");
    expect(await isDeleted()).toBe(true);
  });

  test("a declined cancellation does not end the command", async () => {
    const { run, output, isDeleted } = await withDeletedClient({ hasQuorum: true });

    expect(await run({ confirm: async () => false })).toBe(false);

    expect(output()).toMatch(/cancel the deletion.*Looking at 3 nodes/s);
    expect(await isDeleted()).toBe(true);
  });
});
