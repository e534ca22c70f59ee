import { beforeAll, describe, expect, test } from "@jest/globals";
import type { Backup } from "../../src/cli/backups/format.ts";
import { keyOf, Pod } from "../../src/library/kube/index.ts";
import { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { isServed } from "../../src/simceph/state/sim-filesystem.ts";
import { backupOf } from "../support/backup-world.ts";
import { recoverIn } from "../support/recover-world.ts";
import { createTestWorld, type TestWorld, type TestWorldState } from "../support/test-world.ts";
import { ends } from "./ends.ts";
import { applied, emptyWorldFor, notReady, type SpecWorld } from "./spec-world.ts";

const losses = ["Kubernetes", "all mon stores", "Kubernetes and all mon stores"] as const;
type Loss = (typeof losses)[number];

/** One spec of each shape that can form a cluster. */
interface Shape {
  readonly number: string;
  readonly shape: string;
  /**
   * What only a backup brings back: the claims after a loss of Kubernetes, or the passphrases after
   * one of the stores.
   */
  readonly backupHas?: "claims" | "passphrases";
  /** The rules of `placement.mon` allow no more mons than `mon.count`. */
  readonly isFull?: true;
  /** A file system with several active MDSs. */
  readonly withRanks?: string;
}

const shapes: readonly Shape[] = [
  { number: "001", shape: "mons on claims, and OSDs on disks", backupHas: "claims" },
  { number: "005", shape: "logical volumes" },
  { number: "017", shape: "IPv6, and address ranges" },
  { number: "019", shape: "mons and OSDs on claims, with Ceph 19", backupHas: "claims" },
  { number: "023", shape: "the host network with msgr2 alone, and two disks on each node" },
  { number: "027", shape: "one mon, on two nodes" },
  { number: "041", shape: "an erasure coded data pool" },
  { number: "045", shape: "rotated keys, disks of other clusters to wipe, and a placement" },
  { number: "055", shape: "two file systems" },
  { number: "067", shape: "one node, and another dataDirHostPath" },
  { number: "079", shape: "encrypted claims on the host network", backupHas: "claims" },
  { number: "089", shape: "three active MDSs, with Ceph 18", withRanks: "backup" },
  { number: "093", shape: "encrypted disks, and five mons", backupHas: "passphrases" },
  { number: "103", shape: "one mon on a claim in each zone", backupHas: "claims", isFull: true },
];

const refusalWith = (words: string) => ({ code: 1, output: expect.stringContaining(words) });

/** What a recovery must bring back. */
function contentsOf({ ceph }: TestWorld) {
  const { fsid, quorum, osds, pools, fsMap } = ceph.state() ?? {};
  return {
    fsid,
    mons: quorum?.length,
    osds: [...(osds?.values() ?? [])].map(({ id, uuid, up }) => ({ id, uuid, up })),
    pools: pools?.map(({ pool, pool_name, application_metadata }) => ({
      pool,
      pool_name,
      application_metadata,
    })),
    filesystems: [...(fsMap?.filesystems.values() ?? [])].map(
      ({ name, metadataPool, dataPools, maxMds }) => ({
        name,
        metadataPool,
        dataPools,
        maxMds,
        isServed: fsMap && isServed(fsMap, name),
      }),
    ),
  };
}

describe.each(shapes)("a real spec with $shape", ({ number, backupHas, isFull, withRanks }) => {
  let spec: SpecWorld;
  let empty: TestWorldState;
  let backup: Backup | undefined;

  beforeAll(async () => {
    const blank = await emptyWorldFor(number);
    empty = blank.world.save();
    spec = await applied(blank);
    await spec.world.settle();
    backup = backupHas && (await backupOf(spec.world));
  }, 60_000);

  /** The world after a loss, and after the manual's steps before the run that recovers it. */
  async function after(loss: Loss, hasBackup: boolean): Promise<TestWorld> {
    const saved = spec.world.save();
    const store = loss === "all mon stores" ? saved.sim.store : empty.sim.store;
    const folders = loss === "Kubernetes" ? saved.sim.folders : new Map();
    const from = { ...saved, sim: { ...saved.sim, store, folders } };
    const world = await createTestWorld({ devices: {}, cluster: await spec.world.cluster(), from });
    for (const pod of await world.kube.list(Pod, { labels: { app: "rook-ceph-mon" } }))
      await world.kube.delete(Pod, keyOf(pod));
    await world.clock.advance(60_000);
    if (loss === "all mon stores" || hasBackup) return world;
    // GitOps may be faster only while stores keep the operator from wiping the disks
    if (loss !== "Kubernetes")
      expect(await recoverIn(world)).toEqual(refusalWith("now create the CephCluster"));
    await applied({ ...spec, world });
    await world.settle();
    return world;
  }

  test.each(losses)(
    "is recovered after the loss of %s",
    async (loss) => {
      const needsBackup =
        backupHas !== undefined &&
        loss !== (backupHas === "claims" ? "all mon stores" : "Kubernetes");
      const world = await after(loss, needsBackup);
      const expected = { ...contentsOf(spec.world), notReady: ends[number], written: [] };
      const without = withRanks === undefined || loss === "Kubernetes" ? [] : [`fs.${withRanks}`];
      if (without.length > 0) {
        expect(await recoverIn(world)).toEqual(
          refusalWith(`continue with --without ${without.join()}`),
        );
        // no empty one takes its place
        Object.assign(expected, {
          filesystems: [],
          notReady: ["CephFilesystem FilesystemRefused"],
        });
      }

      const { code, output } = await recoverIn(world, {
        without,
        backup: needsBackup ? backup : undefined,
      });

      expect([code, output]).toEqual([0, expect.stringContaining("is recovered")]);
      if (isFull) {
        expect(output).toContain("set mon.count to 1 until the recovered mon is gone");
        for (const count of [1, 3]) {
          await world.kube.mergePatch(CephCluster, keyOf(await world.cluster()), {
            spec: { mon: { count } },
          });
          await world.settle();
        }
      }
      expect({
        ...contentsOf(world),
        notReady: await notReady({ ...spec, world }),
        written: world.disks.writes(),
      }).toEqual(expected);
    },
    60_000,
  );
});
