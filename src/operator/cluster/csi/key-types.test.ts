import { describe, expect, test } from "@jest/globals";
import { oneNodeSpec } from "../../../../test/kinds/kind-fixtures.ts";
import { installDrivers, setKernel } from "../../../../test/support/key-types.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { Secret } from "../../../library/kube/index.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { StorageClass } from "../../api/object-bucket-claim/storage-class.ts";
import { cephxKeyType } from "../../ceph/cephx-key.ts";

const namespace = "rook-ceph";
const newKernel = { kernel: "7.0.1-generic" };
const oldKernel = { kernel: "6.12.4" };
const generation = (keyGeneration: number) => ({
  keyRotationPolicy: "KeyGeneration",
  keyGeneration,
});

async function start(): Promise<TestWorld> {
  const world = await createSettledWorld({
    nodes: 2,
    devices: { node1: ["sdb"] },
    spec: oneNodeSpec,
  });
  await setKernel(world, "node2", "7.2.0");
  return world;
}

async function setCsi(world: TestWorld, csi: object): Promise<void> {
  const spec = { security: { cephx: { csi } } };
  await world.kube.mergePatch(CephCluster, { namespace, name: "rook-ceph" }, { spec });
  await world.settle();
}

function csiKeys(world: TestWorld): string[] {
  const users = [...(world.ceph.state()?.entities ?? [])];
  return users.filter(([name]) => name.startsWith("client.csi-")).map(([, { key }]) => key);
}

const typesOf = (world: TestWorld) => csiKeys(world).map(cephxKeyType);
const fourOf = (type: string) => [type, type, type, type];
const message = async (world: TestWorld) =>
  (await world.conditionOf(CephCluster, "rook-ceph", "Ready"))?.message;

describe("the first keys of the CSI drivers", () => {
  test("have the type aes256k if all nodes and drivers know it, and Ceph accepts no other", async () => {
    const world = await start();

    await installDrivers(world, newKernel);

    expect(typesOf(world)).toEqual(fourOf("aes256k"));
    expect(world.ceph.state()?.monCiphers.get("auth_allowed_ciphers")).toBe("aes256k");
    expect((await world.cluster()).status?.cephx?.csi?.keyType).toBe("aes256k");
  });

  test.each([
    ["one node has an old kernel", oldKernel],
    ["one node has not reported its kernel", { kernel: "" }],
    ["the driver is old", { ...newKernel, image: "quay.io/cephcsi/cephcsi:v3.16.2" }],
  ])("have the type aes if %s", async (_, surroundings) => {
    const world = await start();

    await installDrivers(world, surroundings);

    expect(typesOf(world)).toEqual(fourOf("aes"));
  });

  test("have the type aes if a class has a driver of an unknown version", async () => {
    const world = await start();
    await world.kube.create(StorageClass, {
      apiVersion: StorageClass.apiVersion,
      kind: StorageClass.kind,
      metadata: { name: "block" },
      provisioner: "rbd.csi.ceph.com",
      parameters: { clusterID: namespace },
    });

    await installDrivers(world, newKernel);

    expect(typesOf(world)).toEqual(fourOf("aes"));
  });

  test("have the type in the spec, and stay when the spec no longer names it", async () => {
    const world = await start();
    await setCsi(world, { ...generation(1), keyType: "aes" });
    await installDrivers(world, newKernel);
    const first = csiKeys(world);
    expect(typesOf(world)).toEqual(fourOf("aes"));

    await setCsi(world, { keyType: null });

    expect(csiKeys(world)).toEqual(first);
  });
});

describe("without a type in the spec", () => {
  test.each([
    ["aes", oldKernel, newKernel],
    ["aes256k", newKernel, oldKernel],
  ])("a rotation keeps the type %s, whatever the kernels are then", async (type, first, later) => {
    const world = await start();
    await installDrivers(world, first);
    await setKernel(world, "node1", later.kernel);

    await setCsi(world, { ...generation(2), keepPriorKeyCountMax: 1 });

    expect(typesOf(world)).toEqual([...fourOf(type), ...fourOf(type)]);
  });

  test("a user that is lost with its Secret gets the type of the others", async () => {
    const world = await start();
    await installDrivers(world, oldKernel);
    await setKernel(world, "node1", newKernel.kernel);

    await world.kube.delete(Secret, { namespace, name: "rook-csi-rbd-node" });
    await world.ceph.admin().command({ prefix: "auth rm", entity: "client.csi-rbd-node" });
    await world.settle();

    expect(typesOf(world)).toEqual(fourOf("aes"));
  });

  test("the remedy for a node that cannot use the keys ends the warning", async () => {
    const world = await start();
    await installDrivers(world, newKernel);
    await setKernel(world, "node2", oldKernel.kernel);
    await world.settle();
    expect(await message(world)).toMatch(
      /node2 cannot mount volumes, .* keyGeneration: 2, keyType: aes\} \[KernelLacksKeyType=6.12.4\]/,
    );

    await setCsi(world, { ...generation(2), keyType: "aes" });

    expect((await world.cluster()).status?.cephx?.csi?.keyType).toBe("aes");
    expect(await message(world)).not.toContain("KernelLacksKeyType");
  });
});

test("the type aes from another chart's defaults replaces no key until the generation is raised", async () => {
  const world = await start();
  await installDrivers(world, oldKernel);
  await setKernel(world, "node1", newKernel.kernel);
  await setCsi(world, { ...generation(2), keyType: "aes256k" });
  const rotated = csiKeys(world);

  await setCsi(world, { keyType: "aes" });
  expect(csiKeys(world)).toEqual(rotated);
  expect(await message(world)).toContain(
    "security.cephx.csi.keyType is aes, but the keys keep the stronger type aes256k; set keyType to aes256k, or, if a client needs aes, raise keyGeneration to 3",
  );

  await setCsi(world, generation(3));
  expect((await world.cluster()).status?.cephx?.csi).toMatchObject({
    keyGeneration: 3,
    keyType: "aes",
  });
  expect(await message(world)).not.toContain("stronger type");
});
