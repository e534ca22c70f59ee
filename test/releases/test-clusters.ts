import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { type Kind, type KubeObject, Secret } from "../../src/library/kube/index.ts";
import { CephBlockPool } from "../../src/operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephBlockPoolRadosNamespace } from "../../src/operator/api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import { CephFilesystem } from "../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import { realmData } from "../../src/simceph/state/sim-realm-data.ts";
import { type CrashWorld, createCrashWorld } from "../crash/crash-world.ts";
import { changedIdentity } from "../crash/releases/identity.ts";
import { openCluster } from "../crash/releases/open-cluster.ts";
import { type ClusterName, clusterNames, readCluster } from "../crash/releases/recorded-cluster.ts";
import { runPlan } from "../crash/run-plan.ts";
import { editObject } from "../crash/user-acts.ts";
import { updateFrom } from "../crash/workloads/releases.ts";
import type { Release } from "./releases.ts";

/**
 * The clusters whose two OSDs get new programs. Ceph never agrees to stop one of two, so the
 * operator restarts them in turn, and clients wait.
 */
const withPause: Readonly<Record<string, readonly ClusterName[]>> = {
  "16ac5eea": ["encrypted-disks", "encrypted-claims"],
  e61fbb3d: ["encrypted-disks", "encrypted-claims"],
  a4ed5eb9: ["encrypted-disks", "encrypted-claims"],
  bdbeb5e5: ["encrypted-disks", "encrypted-claims"],
};

/** Tests that today's operator takes over the recorded clusters of these releases. */
export function testClusters(releases: readonly Release[]): void {
  for (const release of releases) {
    const text = readFileSync(release.clusters, "utf8");
    const names = clusterNames(text);
    describe(`a cluster of release ${release.commit}`, () => testUpdates(release, names));
    if (!names.includes("buckets")) continue;
    describe(`what release ${release.commit} has created`, () => {
      testRemovals(text);
      testComparison(text);
    });
  }
}

function testUpdates(release: Release, names: readonly ClusterName[]): void {
  test.each(names)(
    "%s: becomes Ready with the same identity, and no daemon restarts more than it must",
    async (name) => {
      const { problems } = await runPlan(updateFrom(release, name), { type: "none" });

      expect(problems).toEqual(
        withPause[release.commit]?.includes(name) === true
          ? ["in rook-ceph: an OSD is stopped that 1 PGs need"]
          : [],
      );
    },
  );
}

/** The recorded cluster, before an operator has started. */
const open = async (text: string, name: ClusterName) =>
  createCrashWorld({ fault: { type: "none" }, from: await openCluster(readCluster(text, name)) });

const storeOf = ({ sim }: CrashWorld) => realmData(sim.ceph.state() ?? {}, "store");

async function runOperator(world: CrashWorld): Promise<void> {
  world.startOperator();
  expect(await world.settle(20_000)).toBe(true);
  world.stopOperators();
  expect(world.violations()).toEqual([]);
}

function testRemovals(text: string): void {
  test("goes with its objects, also if they are deleted before the new operator starts; what is retained or made by hand stays", async () => {
    const world = await open(text, "buckets");
    const kinds = world.sim.store
      .resources()
      .filter(({ kind }) => /^(ObjectBucketClaim|CephObjectStore.+|CephBucket.+)$/.test(kind));
    for (const kind of kinds)
      for (const object of world.user.list(kind)) world.user.remove(kind, object);

    await runOperator(world);
    // a bucket with objects outlives its claim by an hour
    expect([...storeOf(world).buckets.keys()]).toContain("photos");
    await world.clock.advance(3_600_000);
    await runOperator(world);

    const { users, buckets, accounts, topics } = storeOf(world);
    expect(kinds.flatMap((kind) => world.user.list(kind))).toEqual([]);
    expect([...buckets.keys()].sort()).toEqual(["archive", "by-hand"]);
    expect([...users.keys()].sort()).toEqual([
      "by-hand",
      buckets.get("archive")?.owner,
      "rgw-admin-ops-user",
    ]);
    expect([...accounts.keys(), ...topics.keys()]).toEqual([]);
  });

  test("is no longer mirrored once its spec says so", async () => {
    const world = await open(text, "mirroring");
    const stopMirroring = (
      kind: Kind<KubeObject & { spec: { mirroring?: unknown } }>,
      name: string,
    ) =>
      editObject(world, kind, name, ({ spec: { mirroring: _mirroring, ...spec }, ...object }) => ({
        ...object,
        spec,
      }));
    const mirrored = () => {
      const { objects = [], fsMap } = world.sim.ceph.state() ?? {};
      const keys = [...objects].flatMap(([, inPool]) =>
        [...inPool].flatMap(([name, each]) => (name.includes("mirror") ? each : [])),
      );
      const modesAndPeers = keys.filter((key) => !key.startsWith("remote_namespace"));
      return {
        keys: modesAndPeers,
        peers: Object.keys(fsMap?.filesystems.get("myfs")?.peers ?? {}),
      };
    };
    expect(mirrored()).toEqual({
      keys: expect.arrayContaining([expect.stringContaining("mirror_peer")]),
      peers: [expect.any(String)],
    });
    stopMirroring(CephBlockPoolRadosNamespace, "team");
    stopMirroring(CephBlockPool, "images");
    stopMirroring(CephFilesystem, "myfs");

    await runOperator(world);

    expect(mirrored()).toEqual({ keys: [], peers: [] });
  });
}

function testComparison(text: string): void {
  const forget = (keys: RegExp) => (world: CrashWorld) => {
    const { configKeys } = world.sim.ceph.state() ?? {};
    for (const key of configKeys?.keys() ?? []) if (keys.test(key)) configKeys?.delete(key);
  };
  const empty = (names: RegExp) => (world: CrashWorld) => {
    for (const secret of world.user.list(Secret))
      if (names.test(secret.metadata.name ?? ""))
        world.user.change(Secret, secret, (each) => ({ ...each, data: {} }));
  };

  test.each<[ClusterName, string, (world: CrashWorld) => unknown]>([
    ["buckets", "user backup of store", (world) => storeOf(world).users.delete("backup")],
    ["buckets", "bucket photos of store", (world) => storeOf(world).buckets.delete("photos")],
    ["buckets", "AWS_SECRET_ACCESS_KEY of Secret apps/photos", empty(/^photos$/)],
    [
      "zones",
      "zone east in storage",
      ({ sim }) => sim.ceph.state("storage")?.rgw?.zones.delete("east"),
    ],
    ["encrypted-disks", "config-key dm-crypt/", forget(/^dm-crypt/)],
    ["encrypted-claims", "dmcrypt-key of Secret", empty(/encryption-key/)],
    [
      "rotated-keys",
      "the key of client.csi-rbd-node.2",
      ({ sim }) => sim.ceph.state()?.entities.delete("client.csi-rbd-node.2"),
    ],
    ["mirroring", "config-key rbd/mirror/peer/", forget(/mirror\/peer/)],
    [
      "nfs",
      "object share/grace share.b",
      ({ sim }) => sim.ceph.setObject(".nfs", "share/grace", ["share.a"]),
    ],
  ])("%s: the comparison notices the loss of %s", async (name, what, lose) => {
    const world = await open(text, name);

    lose(world);

    expect(changedIdentity(world, readCluster(text, name))).toContainEqual(
      expect.stringContaining(what),
    );
  });
}
