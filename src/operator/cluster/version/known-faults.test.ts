import { describe, expect, test } from "@jest/globals";
import { createTestWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { Deployment, Node } from "../../../library/kube/kinds.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";

const key = { namespace: "rook-ceph", name: "rook-ceph" };
const imageOf = (version: string) => `quay.io/ceph/ceph:v${version}`;

async function start(version: string, allowUnsupported = false): Promise<TestWorld> {
  const cephVersion = { image: imageOf(version), allowUnsupported };
  const spec = { cephVersion, mon: { count: 1 }, mgr: { count: 1 }, disruptionManagement: {} };
  const world = await createTestWorld({ nodes: 1, devices: { node1: ["sdb"] }, spec });
  await world.settle();
  return world;
}

async function change(
  world: TestWorld,
  cephVersion: { readonly image?: string; readonly allowUnsupported?: boolean },
): Promise<void> {
  await world.kube.mergePatch(CephCluster, key, { spec: { cephVersion } });
  await world.settle();
}

async function images(world: TestWorld): Promise<unknown[]> {
  return [
    ...new Set(
      (await world.kube.list(Deployment)).map(
        ({ spec }) => spec?.template.spec?.containers[0]?.image,
      ),
    ),
  ];
}

const regression =
  "whose BlueStore has a critical regression (https://github.com/ceph/ceph/pull/61653)";

const holesOf = (version: string) =>
  `the cluster runs Ceph ${version}, which lacks urgent security fixes, such as that for a bypass of cephx (https://ceph.io/en/news/blog/2026/v20-2-4-v19-2-6-combo-released/); Ceph 18 gets no fix, so upgrade to 19.2.9 or 20.2.6`;

describe("an official image with Python 3.6", () => {
  const refusal = `cephVersion.image ${imageOf("18.2.2")} contains Ceph 18.2.2, whose official image has Python 3.6, and the operator's programs need 3.9; use 18.2.7 or later, or set cephVersion.allowUnsupported if this image has Python 3.9`;

  test("is refused for a new cluster", async () => {
    const world = await start("18.2.2");

    expect(await world.condition("Ready")).toMatchObject({
      reason: "UnsupportedVersion",
      message: refusal,
    });
    expect(await images(world)).toEqual([]);
  });

  test("keeps the daemons that run it as they are, until an update replaces it", async () => {
    const world = await start("18.2.2", true);
    const templates = async () =>
      (await world.kube.list(Deployment)).map(({ spec }) => spec?.template);
    const before = await templates();

    await world.kube.mergePatch(CephCluster, key, {
      spec: { cephVersion: { allowUnsupported: false }, labels: { all: { team: "a" } } },
    });
    await world.settle();
    expect(await world.condition("Ready")).toMatchObject({
      reason: "UnsupportedVersion",
      message: refusal,
    });
    expect(await templates()).toEqual(before);

    await change(world, { image: imageOf("18.2.7") });
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    expect(await images(world)).toEqual([imageOf("18.2.7")]);
  });
});

describe("a version that damages data", () => {
  test.each(["18.2.5", "18.2.6"])("is refused for a new cluster: %s", async (version) => {
    const world = await start(version);

    expect(await world.condition("Ready")).toMatchObject({
      reason: "UnsupportedVersion",
      message: `cephVersion.image ${imageOf(version)} contains Ceph ${version}, ${regression}; use 18.2.7 or later, or set cephVersion.allowUnsupported to use it anyway`,
    });
    expect(await images(world)).toEqual([]);
  });

  test("is refused as the target of an update", async () => {
    const world = await start("18.2.4");
    await change(world, { image: imageOf("18.2.6") });

    expect(await world.condition("Ready")).toMatchObject({ reason: "UnsupportedVersion" });
    expect(await images(world)).toEqual([imageOf("18.2.4")]);
  });

  test("that a cluster runs is reported; the cluster gets its daemons back, and can leave the version", async () => {
    const world = await start("18.2.6", true);
    await change(world, { allowUnsupported: false });
    const warned = {
      status: "True",
      message: `Cluster created successfully; the cluster runs Ceph 18.2.6, ${regression}; update to 18.2.7 or later; ${holesOf("18.2.6")}`,
    };
    expect(await world.condition("Ready")).toMatchObject(warned);

    for (const name of await world.names(Deployment))
      await world.kube.delete(Deployment, { ...key, name });
    await world.settle();
    expect(await world.condition("Ready")).toMatchObject(warned);

    await change(world, { image: "mirror.example.com/ceph/ceph:v18.2.6" });
    expect(await images(world)).toEqual(["mirror.example.com/ceph/ceph:v18.2.6"]);

    await change(world, { image: imageOf("18.2.7") });
    expect(await world.condition("Ready")).toMatchObject({
      status: "True",
      message: `Cluster created successfully; ${holesOf("18.2.7")}`,
    });
    expect(await images(world)).toEqual([imageOf("18.2.7")]);
  });
});

test.each([
  [
    "19.2.3",
    /runs Ceph 19\.2\.3, .*bluestore_elastic_shared_blobs.*70390\); update .*cephx.*; update to 19\.2\.9 or later$/,
  ],
  ["19.2.5", /bypass of cephx .*; update to 19\.2\.9 or later$/],
  ["20.2.3", /bypass of cephx .*; update to 20\.2\.6 or later$/],
  ["19.2.6", /^Cluster created successfully$/],
  [
    "20.2.0",
    /read affinity.*16839\), and .*allow_ec_optimizations.*71642\); update .*cephx.*; update to 20\.2\.6 or later$/,
  ],
])("a cluster with Ceph %s is Ready, and names the known faults", async (version, message) => {
  expect(await (await start(version)).condition("Ready")).toMatchObject({
    status: "True",
    message: expect.stringMatching(message),
  });
});

test.each([
  ["18.2.4", "OSDs crash on arm64"],
  ["20.2.1", "rbd-mirror crashes on arm64"],
])("the fault of %s is reported only if a node has its architecture", async (version, words) => {
  const world = await start(version);
  expect(await world.condition("Ready")).toMatchObject({
    message: expect.not.stringContaining(words),
  });

  await world.kube.mergePatch(
    Node,
    { name: "node1" },
    { metadata: { labels: { "kubernetes.io/arch": "arm64" } } },
  );
  await world.settle();
  expect(await world.condition("Ready")).toMatchObject({
    status: "True",
    message: expect.stringContaining(words),
  });
});

test("an update that is known to fail is refused, even with allowUnsupported", async () => {
  const world = await start("19.2.6", true);
  await change(world, { image: imageOf("20.2.3") });
  expect(await world.condition("Ready")).toMatchObject({
    reason: "UpgradeRefused",
    message: expect.stringMatching(
      /20\.2\.3, which lacks the cephx key type aes256k .*, but daemons run 19\.2\.6; use 20\.2\.6 or later/,
    ),
  });
  expect(await images(world)).toEqual([imageOf("19.2.6")]);

  await change(world, { image: imageOf("20.2.4") });
  expect(await images(world)).toEqual([imageOf("20.2.4")]);
});
