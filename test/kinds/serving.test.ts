import { beforeAll, describe, expect, test } from "@jest/globals";
import type { Kind, KubeObject } from "../../src/library/kube/object.ts";
import type { Condition } from "../../src/library/runtime/pass/conditions.ts";
import { CephBlockPool } from "../../src/operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { CephObjectStore } from "../../src/operator/api/ceph-object-store/ceph-object-store.ts";
import { CephError } from "../../src/operator/ceph/ceph-error.ts";
import { operatorKinds } from "../../src/operator/kinds/index.ts";
import { createTestWorld, type TestWorld, type TestWorldState } from "../support/test-world.ts";
import { fixtureOf, oneNodeSpec } from "./kind-fixtures.ts";

const options = { devices: { node1: ["sdb"] }, nodes: 1, spec: oneNodeSpec };
const serving = operatorKinds
  .filter(({ reasons }) => "OSDsFull" in reasons)
  .map(({ kind }) => kind);

async function make(world: TestWorld, kind: Kind): Promise<void> {
  const { good, key, needs, beside = [] } = fixtureOf(kind);
  if (good === undefined || (await world.kube.get(kind, key)) !== undefined) return;
  for (const needed of needs) await make(world, needed);
  for (const [other, object] of beside) await world.kube.create(other, object);
  await world.kube.create(kind, good);
  await world.settle();
}

async function readyOf(world: TestWorld, kind: Kind): Promise<Condition | undefined> {
  const object: (KubeObject & { status?: { conditions?: Condition[] } }) | undefined =
    await world.kube.get(kind, fixtureOf(kind).key);
  return object?.status?.conditions?.find(({ type }) => type === "Ready");
}

async function fill(world: TestWorld, used: number): Promise<void> {
  for (const osd of world.ceph.state()?.osds.values() ?? []) osd.used = used;
  await world.settle();
}

async function worldWith(...kinds: Kind[]): Promise<TestWorld> {
  const world = await createTestWorld(options);
  await world.settle();
  for (const kind of kinds) await make(world, kind);
  return world;
}

test("the kinds that serve data report Ceph's health", () => {
  expect(serving.map(({ kind }) => kind).sort()).toEqual([
    "CephBlockPool",
    "CephBlockPoolRadosNamespace",
    "CephCluster",
    "CephFilesystem",
    "CephFilesystemSubVolumeGroup",
    "CephNFS",
    "CephNVMeOFGateway",
    "CephObjectRealm",
    "CephObjectStore",
    "CephObjectZone",
    "ObjectBucketClaim",
  ]);
});

test.each(serving.map((kind) => [kind.kind, kind] as const))(
  "a %s is not Ready while OSDs are full, until a user follows it",
  async (_, kind) => {
    const world = await worldWith(kind);

    await fill(world, 0.955);
    expect(await readyOf(world, kind)).toMatchObject({
      status: "False",
      reason: "OSDsFull",
      message:
        "Clients cannot write: osd.0 is full; add OSDs, or raise the limit and delete data (docs/disks/free-space.md): ceph osd set-full-ratio 0.96",
    });

    await world.ceph.admin().command({ prefix: "osd set-full-ratio", ratio: 0.96 });
    await world.settle();
    expect(await readyOf(world, kind)).toMatchObject({ status: "True" });
  },
);

describe("a cluster with a pool and a store", () => {
  let made: TestWorldState;
  beforeAll(async () => {
    made = (await worldWith(CephBlockPool, CephObjectStore)).save();
  });

  test("a quota that is reached takes Ready only from the pool's object", async () => {
    const world = await createTestWorld({ ...options, from: made });
    const setQuota = async (maxSize: string) => {
      await world.kube.mergePatch(CephBlockPool, fixtureOf(CephBlockPool).key, {
        spec: { quotas: { maxSize } },
      });
      await world.settle();
    };
    const state = world.ceph.state();
    if (state !== undefined)
      state.storedBytes = new Map(state.pools.map(({ pool }) => [pool, 2 ** 30]));

    await setQuota("1Gi");
    expect(await readyOf(world, CephBlockPool)).toMatchObject({
      status: "False",
      reason: "PoolQuotaReached",
    });
    expect(await readyOf(world, CephObjectStore)).toMatchObject({
      status: "True",
      message: expect.stringMatching(
        /^Everything matches the spec; the RGWs of Ceph 20.2.4 refuse uploads [^;]+; update to 20.2.6 or later$/,
      ),
    });
    expect(await readyOf(world, CephCluster)).toMatchObject({
      status: "True",
      message: "Cluster created successfully",
    });

    await setQuota("2Gi");
    expect(await readyOf(world, CephBlockPool)).toMatchObject({ status: "True" });
  });

  test("OSDs that are nearly full leave everything Ready, and the CephCluster warns", async () => {
    const world = await createTestWorld({ ...options, from: made });
    await fill(world, 0.91);

    expect(await readyOf(world, CephBlockPool)).toMatchObject({
      status: "True",
      message: "Everything matches the spec",
    });
    expect(await readyOf(world, CephCluster)).toMatchObject({
      status: "True",
      message: expect.stringContaining("warning: osd.0 is nearly full, which holds up recovery"),
    });
  });

  test("full OSDs leave nothing Ready while Ceph fails to give its map", async () => {
    const world = await createTestWorld({ ...options, from: made });
    await fill(world, 0.99);
    world.ceph.intercept(({ prefix }) => {
      if (prefix === "osd dump") throw new CephError("EIO", prefix, "the answer is truncated");
    });

    await world.reconcile(fixtureOf(CephCluster).key);
    await world.reconcileOthers();

    for (const kind of [CephCluster, CephBlockPool, CephObjectStore])
      expect((await readyOf(world, kind))?.status).not.toBe("True");
  });

  test("a pause stops everything", async () => {
    const world = await createTestWorld({ ...options, from: made });
    await world.ceph.admin().command({ prefix: "osd set", key: "pause" });
    await world.settle();

    for (const kind of [CephCluster, CephBlockPool, CephObjectStore])
      expect(await readyOf(world, kind)).toMatchObject({
        status: "False",
        reason: "ClientsPaused",
      });
  });
});

test("a full cluster still gets a new disk", async () => {
  const world = await createTestWorld({
    devices: { node1: ["sdb"] },
    disks: { node2: "sdb" },
    nodes: 2,
    spec: oneNodeSpec,
  });
  await world.settle();
  await make(world, CephBlockPool);
  await fill(world, 0.99);

  const nodes = ["node1", "node2"].map((name) => ({ name, devices: [{ name: "sdb" }] }));
  await world.kube.mergePatch(CephCluster, fixtureOf(CephCluster).key, {
    spec: { storage: { nodes } },
  });
  await world.settle();

  expect([...(world.ceph.state()?.osds.values() ?? [])].map(({ up }) => up)).toEqual([true, true]);
  expect(await readyOf(world, CephCluster)).toMatchObject({ reason: "OSDsFull" });
});
