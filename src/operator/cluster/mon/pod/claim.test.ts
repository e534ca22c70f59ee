import { beforeEach, describe, expect, test } from "@jest/globals";
import {
  createTestWorld,
  type TestWorld,
  type TestWorldState,
} from "../../../../../test/support/test-world.ts";
import { Deployment, Node, PersistentVolumeClaim, Pod } from "../../../../library/kube/kinds.ts";
import { powerAnnotation } from "../../../../library/simkube/controllers/nodes.ts";
import { CephCluster, type CephClusterSpec } from "../../../api/ceph-cluster/ceph-cluster.ts";

const key = { namespace: "rook-ceph", name: "rook-ceph" };
const template = {
  spec: { storageClassName: "fast", resources: { requests: { storage: "20Gi" } } },
};
const onClaims: NonNullable<CephClusterSpec["mon"]> = { count: 3, volumeClaimTemplate: template };

const start = (mon: CephClusterSpec["mon"], from?: TestWorldState) =>
  createTestWorld({
    devices: { node1: ["sdb"] },
    nodes: 4,
    spec: { mon },
    ...(from ? { from } : {}),
  });

const claims = async (world: TestWorld) =>
  Object.fromEntries(
    (await world.kube.list(PersistentVolumeClaim, { namespace: "rook-ceph" })).map(
      ({ metadata, spec }) => [
        metadata.name?.replace("rook-ceph-mon-", ""),
        `${spec?.resources?.requests?.["storage"] ?? ""} ${spec?.storageClassName ?? "default"}`,
      ],
    ),
  );
const pods = async (world: TestWorld) =>
  Object.fromEntries(
    (await world.kube.list(Pod, { labels: { app: "rook-ceph-mon" } }))
      .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
      .map(({ metadata, spec }) => [metadata.labels?.["mon"], spec?.nodeName]),
  );
async function change(world: TestWorld, mon: object): Promise<void> {
  await world.kube.mergePatch(CephCluster, key, { spec: { mon } });
  await world.settle();
}

describe("mons on volume claims", () => {
  let saved: TestWorldState | undefined;
  let world: TestWorld;
  beforeEach(async () => {
    world = await start(onClaims, saved);
    await world.settle();
    saved ??= world.save();
  });

  test("have a claim each, and run on any node", async () => {
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    expect(await claims(world)).toEqual({ a: "20Gi fast", b: "20Gi fast", c: "20Gi fast" });
    const mons = await world.kube.list(Deployment, { labels: { app: "rook-ceph-mon" } });
    expect(mons.map(({ spec }) => spec?.template.spec?.nodeSelector)).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  });

  test("move to another node with their data when their node is lost", async () => {
    const { a: node = "" } = await pods(world);
    await world.kube.mergePatch(
      Node,
      { name: node },
      { metadata: { annotations: { [powerAnnotation]: "off" } } },
    );
    for (let n = 0; n < 40; n += 1) {
      await world.clock.advance(10_000);
      await world.reconcile(key);
    }

    const { a, ...others } = await pods(world);
    expect([node, ...Object.values(others)]).not.toContain(a);
    expect([...(world.ceph.state()?.quorum ?? [])].sort()).toEqual(["a", "b", "c"]);
  });

  test("that leave take their claims along", async () => {
    await change(world, { count: 1 });

    expect(await claims(world)).toEqual({ a: "20Gi fast" });
  });

  test("are replaced one by one by mons with folders when the spec requests no claims", async () => {
    await change(world, { volumeClaimTemplate: null });

    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    expect(await claims(world)).toEqual({});
    expect(Object.keys(await pods(world))).toEqual(["d", "e", "f"]);
  });

  test("keep their claims when the CephCluster is deleted without confirmation", async () => {
    await world.kube.delete(CephCluster, key);
    await world.settle();

    expect(Object.keys(await claims(world))).toEqual(["a", "b", "c"]);
  });

  test("also keep claims that belonged to the CephCluster, as those of Rook do", async () => {
    const { metadata } = (await world.kube.get(CephCluster, key)) ?? {};
    const owner = {
      apiVersion: "ceph.rook.io/v1",
      kind: "CephCluster",
      name: "rook-ceph",
      uid: metadata?.uid ?? "",
    };
    const claim = { namespace: "rook-ceph", name: "rook-ceph-mon-a" };
    await world.kube.mergePatch(PersistentVolumeClaim, claim, {
      metadata: { ownerReferences: [owner] },
    });
    await world.reconcile(key);
    await world.kube.delete(CephCluster, key);
    await world.settle();

    expect(Object.keys(await claims(world))).toEqual(["a", "b", "c"]);
  });

  test("lose their claims when the CephCluster is deleted with all its data, but a user's claim stays", async () => {
    const metadata = { namespace: "rook-ceph", name: "theirs" };
    const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    await world.kube.create(PersistentVolumeClaim, {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata,
      spec,
    });
    const mon = structuredClone(
      await world.kube.get(Deployment, { namespace: "rook-ceph", name: "rook-ceph-mon-a" }),
    );
    mon?.spec?.template.spec?.volumes?.push({
      name: "theirs",
      persistentVolumeClaim: { claimName: "theirs" },
    });
    if (mon !== undefined) await world.kube.writesAs("user").update(Deployment, mon);
    await world.kube.mergePatch(CephCluster, key, {
      spec: { cleanupPolicy: { confirmation: "yes-really-destroy-data" } },
    });
    await world.kube.delete(CephCluster, key);
    await world.settle();

    expect(await claims(world)).toEqual({ theirs: "1Gi default" });
  });
});

test("mons in folders are replaced when the spec requests claims, and the status says why", async () => {
  const world = await start({ count: 3 });
  await world.settle();
  await world.kube.mergePatch(CephCluster, key, { spec: { mon: onClaims } });
  await world.reconcile(key);
  expect(await world.condition("Ready")).toMatchObject({
    message: expect.stringContaining(
      "its data is in dataDirHostPath, but spec.mon requests a PVC; mon d is joining",
    ),
  });
  await world.settle();

  expect(await claims(world)).toEqual({ d: "20Gi fast", e: "20Gi fast", f: "20Gi fast" });
  expect(await world.condition("Ready")).toMatchObject({ status: "True" });
});

test("a mon whose claim gets no volume keeps the cluster from Ready, and the status says so", async () => {
  const world = await start({
    count: 1,
    volumeClaimTemplate: { spec: { storageClassName: "missing" } },
  });
  await world.settle();

  expect(await claims(world)).toEqual({ a: "10Gi missing" });
  expect(await world.condition("Ready")).toMatchObject({
    status: "False",
    message: expect.stringContaining("pod has unbound immediate PersistentVolumeClaims"),
  });
});

test("mons on claims in zones stay in their zone", async () => {
  const zones = [
    { name: "a" },
    { name: "b", volumeClaimTemplate: { spec: { storageClassName: "b-only" } } },
  ];
  const world = await start({
    count: 2,
    failureDomainLabel: "room",
    zones,
    volumeClaimTemplate: {},
  });
  for (const [node, room] of Object.entries({ node1: "a", node2: "a", node3: "b", node4: "b" }))
    await world.kube.mergePatch(Node, { name: node }, { metadata: { labels: { room } } });
  await world.settle();

  const mons = await world.kube.list(Deployment, { labels: { app: "rook-ceph-mon" } });
  expect(mons.map(({ spec }) => spec?.template.spec?.nodeSelector)).toEqual([
    { room: "a" },
    { room: "b" },
  ]);
  expect(await claims(world)).toEqual({ a: "10Gi default", b: "10Gi b-only" });
});

test("a mon on the host network has the claim of its zone", async () => {
  const zones = [{ name: "a", volumeClaimTemplate: { spec: { storageClassName: "a-only" } } }];
  const mon = { count: 1, failureDomainLabel: "room", zones };
  const spec: CephClusterSpec = { mon, mgr: { count: 1 }, network: { provider: "host" } };
  const world = await createTestWorld({ devices: { node1: ["sdb"] }, nodes: 1, spec });
  await world.kube.mergePatch(Node, { name: "node1" }, { metadata: { labels: { room: "a" } } });
  await world.settle();

  expect(await claims(world)).toEqual({ a: "10Gi a-only" });
  expect(await world.condition("Ready")).toMatchObject({ status: "True" });
});

test("a claim grows with its template, and never shrinks", async () => {
  const world = await start({ count: 1, volumeClaimTemplate: template });
  await world.settle();
  const withSize = (storage: string) => ({
    volumeClaimTemplate: { spec: { resources: { requests: { storage } } } },
  });

  await change(world, withSize("30Gi"));
  expect(await claims(world)).toEqual({ a: "30Gi fast" });
  await change(world, withSize("5Gi"));
  expect(await claims(world)).toEqual({ a: "30Gi fast" });
  expect(await world.condition("Ready")).toMatchObject({ status: "True" });
});
