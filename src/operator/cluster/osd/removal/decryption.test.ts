import { expect, test } from "@jest/globals";
import { goBack, runFor } from "../../../../../test/support/go-back.ts";
import {
  namespace,
  osdWorld,
  patchSpec,
  placedOsds,
  readiness,
} from "../../../../../test/support/osd-world.ts";
import type { TestWorld } from "../../../../../test/support/test-world.ts";
import { Deployment, Job } from "../../../../library/kube/index.ts";
import { CephCluster } from "../../../api/ceph-cluster/ceph-cluster.ts";

const cluster = { namespace, name: "rook-ceph" };
const disks = ["sdb#a", "sdb#b", "sdb#c", "sdb#d"];
const all = { useAllNodes: true, useAllDevices: true };
const encrypted = { config: { encryptedDevice: "true" } };
const plain = { config: { encryptedDevice: "false" } };
const migration = { confirmation: "yes-really-migrate-osds" };

const annotate = ({ kube }: TestWorld, id: number, value: string | null) =>
  kube.mergePatch(
    Deployment,
    { namespace, name: `rook-ceph-osd-${id}` },
    { metadata: { annotations: { "osd.rook.io/decrypt": value } } },
  );

const confirm = (world: TestWorld, id: number) =>
  annotate(world, id, `yes-really-decrypt-osd-${id}`);

const listEncrypted = async (world: TestWorld) =>
  (await placedOsds(world)).filter(({ isEncrypted }) => isEncrypted).map(({ id }) => id);

async function setStorage(world: TestWorld, storage: object): Promise<void> {
  await world.kube.mergePatch(CephCluster, cluster, { spec: { storage } });
  await runFor(world, 900);
}

test("a restore of etcd leaves the OSDs that were encrypted after its snapshot", async () => {
  const world = await osdWorld(disks, { ...all, migration });
  const snapshot = world.save();
  await setStorage(world, encrypted);
  const osds = await placedOsds(world);
  expect(await listEncrypted(world)).toEqual([0, 1, 2, 3]);

  const restored = await goBack(world, snapshot);
  await runFor(restored, 60);
  // as the status asks for the Deployments of the previous OSDs
  for (const { id } of osds)
    await restored.kube.delete(Deployment, { namespace, name: `rook-ceph-osd-${id}` });
  await runFor(restored, 600);

  expect(await listEncrypted(restored)).toEqual([0, 1, 2, 3]);
  expect(await placedOsds(restored)).toMatchObject(osds.map(({ uuid }) => ({ uuid })));
  expect(await readiness(restored)).toContain(
    "kubectl -n rook-ceph annotate --overwrite deployment rook-ceph-osd-0 osd.rook.io/decrypt=yes-really-decrypt-osd-0",
  );
});

test("a restored confirmation does not cover the OSD that was encrypted again since", async () => {
  const world = await osdWorld(disks, { ...all, ...encrypted });
  await confirm(world, 0);
  await world.kube.mergePatch(CephCluster, cluster, { spec: { storage: { ...plain, migration } } });
  const snapshot = world.save();
  await runFor(world, 300);
  expect(await listEncrypted(world)).toEqual([1, 2, 3]);
  await setStorage(world, encrypted);

  const restored = await goBack(world, snapshot);
  await runFor(restored, 600);

  expect(await listEncrypted(restored)).toEqual([0, 1, 2, 3]);
  expect(await readiness(restored)).toContain("rook-ceph-osd-0, which is older than the OSD");
});

test("a migration removes the encryption only of an OSD for which the user has confirmed it", async () => {
  const world = await osdWorld(disks, { ...all, ...encrypted });
  await annotate(world, 0, "yes-really-decrypt-osd-2");
  await confirm(world, 2);

  await setStorage(world, { ...plain, migration });

  expect(await listEncrypted(world)).toEqual([0, 1, 3]);
  expect(await placedOsds(world)).toHaveLength(4);
});

test("the annotation alone removes no encryption", async () => {
  const world = await osdWorld(disks, { ...all, ...encrypted });
  await confirm(world, 0);

  await patchSpec(world, { storage: plain });

  expect(await listEncrypted(world)).toEqual([0, 1, 2, 3]);
  expect(await readiness(world)).toContain("set storage.migration.confirmation");
});

test("a user cancels the removal of an OSD's encryption by removing the annotation", async () => {
  // on three nodes, the data of an OSD has no other place
  const world = await osdWorld(disks.slice(0, 3), { ...all, ...encrypted });
  await confirm(world, 0);
  await patchSpec(world, { storage: { ...plain, migration } });
  expect(await world.names(Job)).toContain("rook-ceph-osd-wipe-0");

  await annotate(world, 0, null);
  await world.settle();

  expect(await world.names(Job)).not.toContain("rook-ceph-osd-wipe-0");
  expect(world.ceph.state()?.osds.get(0)).toMatchObject({ up: true, in: true });
});
