import { describe, expect, test } from "@jest/globals";
import { backupOf } from "../../../../test/support/backup-world.ts";
import { exampleFilesystem } from "../../../../test/support/example-filesystem.ts";
import {
  devices,
  loseStores,
  namespace,
  recoverIn,
} from "../../../../test/support/recover-world.ts";
import { changeStores, createRecoveryScene } from "../../../../test/support/recovery-scene.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { ConfigMap, PersistentVolume, Pod } from "../../../library/kube/index.ts";
import { CephFilesystem } from "../../../operator/api/ceph-filesystem/ceph-filesystem.ts";
import { fsDump } from "../../../operator/ceph/commands/fs.ts";
import { explainFilesystemRefusal } from "./explain-filesystems.ts";
import {
  type DeclaredFilesystem,
  type Evidence,
  lostFilesystems,
  withSeveralRanks,
} from "./filesystems.ts";
import type { TaggedPool } from "./node-program.ts";
import { declaredFilesystems } from "./observe.ts";
import type { RecoveryOptions } from "./recovery.ts";

describe("a file system on the pools of an OSD map", () => {
  const pools: readonly TaggedPool[] = [
    { name: "rbd", id: 1 },
    { name: "more", id: 4, data: "fs" },
    { name: "meta", id: 2, metadata: "fs" },
    { name: "first", id: 3, data: "fs" },
  ];
  const declared: DeclaredFilesystem = {
    name: "fs",
    metadataPool: "meta",
    dataPools: ["first", "more"],
    activeCount: 1,
    reportedFirstPool: undefined,
    reportedMdss: ["fs-a"],
    volumeIds: [3],
  };
  const past: Evidence = {
    name: "fs",
    id: 5,
    metadataPool: 2,
    firstDataPool: 4,
    ranks: 1,
    source: "the backup",
  };
  const reordered = { dataPools: ["more", "first"] };

  function resultFor(
    change: Partial<DeclaredFilesystem>,
    evidence: readonly Evidence[] = [],
    flags: Partial<RecoveryOptions> = {},
    ofMap = pools,
  ) {
    const facts = { declared: [{ ...declared, ...change }], evidence };
    const { filesystems, refusals } = lostFilesystems(ofMap, facts, { without: [], ...flags });
    return refusals.length > 0
      ? refusals.map(({ type }) => type).join()
      : filesystems.map(({ dataPools, id }) => `${dataPools.join()} ${id}`).join();
  }

  test("has the first pool of its spec and the id of its volumes, if nothing speaks against them", () => {
    expect(resultFor({})).toBe("first,more 3");
    expect(resultFor({ volumeIds: [] })).toBe("first,more undefined");
  });

  test("has the first pool and the id of the newest evidence, whatever the spec and older volumes say", () => {
    const older = { ...past, id: 1, firstDataPool: 3 };
    expect(resultFor({ volumeIds: [1, 3] }, [past, older])).toBe("more,first 5");
    expect(resultFor({ dataPools: [] }, [past])).toBe("more,first 5");
  });

  test("has the id of its volumes if it was created again after the evidence", () => {
    expect(resultFor({ volumeIds: [6] }, [past])).toBe("more,first 6");
  });

  test("is refused if only some volumes have a higher id than the evidence", () => {
    const flags = { filesystemIds: new Map([["fs", 5]]) };
    expect(resultFor({ volumeIds: [5, 6] }, [past])).toBe("idInDoubt");
    expect(resultFor({ volumeIds: [5, 6] }, [past], flags)).toBe("more,first 5");
  });

  test("is refused if volumes with a higher id may belong to something else", () => {
    const other = { ...past, name: "other", id: 6 };
    expect(resultFor({ volumeIds: [6] }, [past, other])).toBe("idInDoubt");
    const facts = { declared: [declared], evidence: [{ ...past, id: 1 }], isReplaced: true };
    expect(
      lostFilesystems(pools, facts, { without: [] }).refusals.map(explainFilesystemRefusal),
    ).toEqual([expect.stringMatching(/id 1 in the backup, but .* the id 3; .*--fs-id fs=ID$/)]);
  });

  test.each([{ metadataPool: 9 }, { firstDataPool: 9 }, { name: "other" }])(
    "takes nothing from the evidence of another file system, with %j",
    (change) => {
      expect(resultFor({}, [{ ...past, ranks: 2, ...change }])).toBe("first,more 3");
    },
  );

  test("is refused if it had several ranks, unless the user knows better", () => {
    const wide = { ...past, ranks: 2 };
    expect(resultFor({}, [wide])).toBe("hadSeveralRanks");
    expect(resultFor({}, [wide], { withOneRank: ["other"] })).toBe("hadSeveralRanks");
    expect(resultFor({}, [wide], { withOneRank: ["fs"] })).toBe("more,first 5");
    expect(withSeveralRanks([declared, { ...declared, activeCount: 2 }], { without: [] })).toEqual([
      { type: "severalRanks", name: "fs" },
    ]);
  });

  test("is refused if its status names several active MDSs, even beside evidence of one rank", () => {
    const wide = { reportedMdss: ["fs-a", "fs-b"] };
    expect(resultFor(wide)).toBe("reportedSeveralRanks");
    expect(resultFor(wide, [past])).toBe("reportedSeveralRanks");
    expect(resultFor(wide, [], { withOneRank: ["fs"] })).toBe("first,more 3");
  });

  test("is refused if the spec begins with another pool than the status names, or else than the oldest", () => {
    expect(resultFor(reordered)).toBe("firstPoolInDoubt");
    expect(resultFor({ dataPools: ["rbd"] })).toBe("firstPoolInDoubt");
    expect(resultFor({ reportedFirstPool: "more" })).toBe("firstPoolInDoubt");
    expect(resultFor({ ...reordered, reportedFirstPool: "more" })).toBe("more,first 3");
  });

  test("is not in doubt because of an older erasure-coded pool", () => {
    const coded = pools.map((pool) => ({ ...pool, isErasureCoded: pool.name === "first" }));
    expect(resultFor(reordered, [], {}, coded)).toBe("more,first 3");
  });

  test("takes the user's first pool only if that is its own, and no evidence shows another", () => {
    const giving = (pool: string) => ({ firstPools: new Map([["fs", pool]]) });
    expect(resultFor(reordered, [], giving("first"))).toBe("first,more 3");
    expect(resultFor({}, [], giving("rbd"))).toBe("firstPoolUnknown");
    expect(resultFor({}, [past], giving("first"))).toBe("firstPoolDisproved");
  });

  test("is refused if its volumes have different ids, until the user gives one", () => {
    const flags = { filesystemIds: new Map([["fs", 2]]) };
    expect(resultFor({ volumeIds: [1, 2] })).toBe("idInDoubt");
    expect(resultFor({ volumeIds: [1, 2] }, [], flags)).toBe("first,more 2");
  });

  test("needs a CephFilesystem, unless it is left out", () => {
    expect(resultFor({ name: "other" })).toBe("filesystemUnknown");
    expect(resultFor({ name: "other" }, [], { without: ["fs.fs"] })).toBe("");
  });

  test("is created once if an earlier one has left a metadata pool with its tag", () => {
    const left = { name: "earlier", id: 0, metadata: "fs" };
    const facts = { declared: [declared], evidence: [] };
    expect(lostFilesystems([left, ...pools], facts, { without: [] }).filesystems).toMatchObject([
      { metadataPool: "meta" },
    ]);
  });
});

const key = { namespace, name: "myfs" };
const poolsNamed = (...names: string[]) => names.map((name) => ({ name, replicated: { size: 3 } }));
const filesystemWith = (spec: object) => ({
  ...exampleFilesystem,
  spec: { ...exampleFilesystem.spec, ...spec },
});

async function worldWith(spec: object, later?: object): Promise<TestWorld> {
  const world = await createSettledWorld({ devices });
  await world.kube.create(CephFilesystem, filesystemWith(spec));
  await world.settle();
  if (later === undefined) return world;
  await world.kube.mergePatch(CephFilesystem, key, { spec: later });
  await world.settle();
  return world;
}

async function inCeph({ ceph }: TestWorld) {
  const { filesystems } = await fsDump(ceph.admin());
  return filesystems.map(({ id, mdsmap }) => ({ id, firstPool: mdsmap.data_pools[0] }));
}

/** Runs the command, and expects that it refuses without a pause and without ending a Pod. */
async function refusalIn(world: TestWorld, options: Partial<RecoveryOptions> = {}) {
  const before = await world.names(Pod);
  const { code, output } = await recoverIn(world, options);
  await world.clock.advance(60_000);
  expect([code, await world.names(Pod)]).toEqual([1, before]);
  expect(await world.names(ConfigMap)).not.toContain("jackdaw-recovery");
  return output;
}

async function addVolume({ kube }: TestWorld, name: string, id: number): Promise<void> {
  const volumeHandle = `0001-0009-rook-ceph-000000000000000${id}-11111111-2222-3333-4444-555555555555`;
  const volumeAttributes = { clusterID: namespace, fsName: "myfs" };
  await kube.create(PersistentVolume, {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name },
    spec: {
      accessModes: ["ReadWriteMany"],
      capacity: { storage: "1Gi" },
      csi: { driver: "rook-ceph.cephfs.csi.ceph.com", volumeHandle, volumeAttributes },
    },
  });
}

describe.each([
  ["were reordered", poolsNamed("fast", "first")],
  ["have lost the first one", poolsNamed("fast")],
])("a rebuild after the data pools of the spec %s", (_how, dataPools) => {
  const changedWorld = () => worldWith({ dataPools: poolsNamed("first", "fast") }, { dataPools });

  test("takes the first pool from a backup", async () => {
    const world = await changedWorld();
    const before = await inCeph(world);
    const backup = await backupOf(world);
    await loseStores(world);

    const { output } = await recoverIn(world, { backup });

    expect(await inCeph(world)).toEqual(before);
    expect(output).toMatch(/the first data pool myfs-first .* in the backup\.\n[^]*Stopping all/);
    expect(output).toContain("is recovered");
  });

  test("refuses without a backup before anything stops, and names the flag that goes on", async () => {
    const world = await changedWorld();
    const before = await inCeph(world);
    await loseStores(world);
    await world.settle();

    expect(await refusalIn(world)).toMatch(/--first-pool myfs=myfs-first$/);

    await recoverIn(world, { firstPools: new Map([["myfs", "myfs-first"]]) });
    expect(await inCeph(world)).toEqual(before);
  });
});

describe("a rebuild", () => {
  test("compares the spec with the pools' ids if no status names the first pool", async () => {
    const world = await worldWith({ dataPools: poolsNamed("first", "fast") });
    await loseStores(world);
    await world.kube.mergePatch(CephFilesystem, key, {
      spec: { dataPools: poolsNamed("fast", "first") },
    });
    await world.kube.mergePatch(
      CephFilesystem,
      key,
      { status: { info: null } },
      { subresource: "status" },
    );

    const { code, output } = await recoverIn(world);

    expect([code, output]).toEqual([1, expect.stringContaining("the oldest is myfs-first")]);
    expect(output).toMatch(/Only the spec specifies .*--first-pool myfs=myfs-fast now\.\nWaiting/);
    expect(output).toMatch(/--first-pool myfs=POOL; .* the spec is right if you have never/);
    expect(output).not.toContain("myfs=myfs-first");
    expect(output).not.toContain("Rebuilding");
  });

  test("refuses a file system whose backup shows two ranks, although activeCount is 1 by now", async () => {
    const world = await worldWith({ metadataServer: { activeCount: 2 } });
    const backup = await backupOf(world);
    await loseStores(world);
    expect(await refusalIn(world, { backup })).toContain("has an activeCount above 1");
    await world.kube.mergePatch(CephFilesystem, key, {
      spec: { metadataServer: { activeCount: 1 } },
    });

    expect(await refusalIn(world, { backup })).toContain("has 2 ranks in the backup");
    expect(await refusalIn(world, { backup, withOneRank: ["typo"] })).toContain('name "typo"');
  });

  test("refuses without a backup if the status shows two ranks, although activeCount is 1 by now", async () => {
    const world = await worldWith({ metadataServer: { activeCount: 2 } });
    await loseStores(world);
    await world.kube.mergePatch(CephFilesystem, key, {
      spec: { metadataServer: { activeCount: 1 } },
    });
    await world.settle();

    expect(await refusalIn(world)).toMatch(/active MDSs myfs-. and myfs-.*--one-rank myfs$/);

    const { code, output } = await recoverIn(world, { withOneRank: ["myfs"], isDryRun: true });
    expect([code, output]).toEqual([0, expect.stringContaining("File system myfs gets")]);
  });

  test("takes the ids of released volumes only if there are no others", async () => {
    const world = await worldWith({});
    const ids = async () => (await declaredFilesystems(world.kube, { namespace }))[0]?.volumeIds;
    await addVolume(world, "pvc-a", 1);
    await world.kube.mergePatch(
      PersistentVolume,
      { name: "pvc-a" },
      { status: { phase: "Released" } },
      { subresource: "status" },
    );
    expect(await ids()).toEqual([1]);

    await addVolume(world, "pvc-b", 2);

    expect(await ids()).toEqual([2]);
  });

  test("takes the id from the volumes, and not from an older backup", async () => {
    const world = await worldWith({});
    const backup = await backupOf(world);
    await addVolume(world, "pvc-a", 2);
    await loseStores(world);

    const { output } = await recoverIn(world, { backup });

    expect(await inCeph(world)).toMatchObject([{ id: 2 }]);
    expect(output).toMatch(
      /myfs gets the id 2, .* in the backup, with the id 1\.\n[^]*Stopping all/,
    );
    expect(output).not.toContain("will not mount");
  });

  test("takes the id from a backup, and not from the volume of an earlier file system", async () => {
    const world = await worldWith({});
    await world.kube.delete(CephFilesystem, key);
    await world.settle();
    await world.kube.create(CephFilesystem, exampleFilesystem);
    await world.settle();
    await addVolume(world, "pvc-a", 1);
    await addVolume(world, "pvc-b", 2);
    const backup = await backupOf(world);
    await loseStores(world);
    expect(await refusalIn(world)).toContain("its PersistentVolumes have the ids 1 and 2");

    const { output } = await recoverIn(world, { backup });

    expect(await inCeph(world)).toMatchObject([{ id: 2 }]);
    expect(output).toContain("PersistentVolumes of myfs with the id 1");
  });
});

describe("a rebuild next to old stores", () => {
  const pools = [
    { name: "myfs-metadata", id: 2, metadata: "myfs" },
    { name: "myfs-first", id: 3, data: "myfs" },
    { name: "myfs-fast", id: 4, data: "myfs" },
  ];
  const past = { name: "myfs", id: 7, metadataPool: 2, firstDataPool: 3, ranks: 1 };

  async function sceneWithOldStores(poolsOfOsds = pools) {
    const scene = await createRecoveryScene();
    const reordered = filesystemWith({ dataPools: poolsNamed("fast", "first") });
    await scene.world.kube.create(CephFilesystem, reordered);
    const saved = { users: [], configKeys: {}, filesystems: [past] };
    changeStores(scene, { osdEpoch: 40, pools, saved });
    for (const place of scene.osdPlaces)
      Object.assign(scene.node(place), { areRunning: true, collected: { pools: poolsOfOsds } });
    return scene;
  }

  test("takes the first pool and the id from them", async () => {
    const scene = await sceneWithOldStores();

    await scene.run({ mayRebuild: true });

    expect(scene.node("node1").rebuiltWith?.filesystems).toMatchObject([
      { id: 7, dataPools: ["myfs-first", "myfs-fast"] },
    ]);
  });

  const withFastFirst = { mayRebuild: true, firstPools: new Map([["myfs", "myfs-fast"]]) };

  test("takes the user's first pool for a file system that was created anew since", async () => {
    const scene = await sceneWithOldStores(pools.map((pool) => ({ ...pool, id: pool.id + 10 })));

    await scene.run(withFastFirst);

    expect(scene.node("node1").rebuiltWith?.filesystems).toMatchObject([
      { dataPools: ["myfs-fast", "myfs-first"] },
    ]);
  });

  test("warns of a first pool that they disprove, and refuses it if the OSDs have the same pools", async () => {
    const scene = await sceneWithOldStores();

    await expect(scene.run(withFastFirst)).rejects.toThrow("is myfs-first in the store of mon");

    expect(scene.said.join("\n")).toContain("and then refuse: the first data pool");
    expect(scene.node("node1").rebuiltWith).toBeUndefined();
  });

  test("believes none that the user has left out", async () => {
    const scene = await sceneWithOldStores();

    const run = scene.run({ mayRebuild: true, without: ["mon.a", "mon.b", "mon.c"] });

    await expect(run).rejects.toThrow("the oldest is myfs-first");
    expect(scene.writes).toEqual([]);
  });
});
