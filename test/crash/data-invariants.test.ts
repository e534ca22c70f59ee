import { beforeAll, describe, expect, test } from "@jest/globals";
import { Secret } from "../../src/library/kube/kinds.ts";
import type { Kind } from "../../src/library/kube/object.ts";
import { CephBlockPool } from "../../src/operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephBlockPoolRadosNamespace } from "../../src/operator/api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import { CephFilesystem } from "../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import { CephFilesystemSubVolumeGroup } from "../../src/operator/api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import { CephObjectStore } from "../../src/operator/api/ceph-object-store/ceph-object-store.ts";
import { ObjectBucketClaim } from "../../src/operator/api/object-bucket-claim/object-bucket-claim.ts";
import { forceDeletion } from "../../src/operator/api/shared/force-deletion.ts";
import type { CephCommand } from "../../src/operator/ceph/ceph.ts";
import { makeNamespace } from "../../src/simceph/sim-cluster.ts";
import { fixtureOf } from "../kinds/kind-fixtures.ts";
import { giveBucketRights } from "../support/give-rights.ts";
import { withSet } from "../support/osd-world.ts";
import { beginningOf } from "./beginnings.ts";
import { createScene, namespace, type Scene, type SceneBeginning } from "./invariant-scene.ts";
import { smallCluster } from "./small-cluster.ts";
import { storeData } from "./store-data.ts";
import { withMetadata } from "./user-acts.ts";

const kinds: readonly Kind[] = [
  CephBlockPool,
  CephBlockPoolRadosNamespace,
  CephFilesystem,
  CephFilesystemSubVolumeGroup,
  CephObjectStore,
  ObjectBucketClaim,
];
let begun: SceneBeginning;

beforeAll(async () => {
  const onDisks = { useAllNodes: true, useAllDevices: true, config: { encryptedDevice: "true" } };
  const { state, problems } = await beginningOf({
    name: "data-of-each-kind",
    nodes: 1,
    from: smallCluster({ storage: { ...onDisks, ...withSet({ count: 1, encrypted: true }) } }),
    before: ({ user }) => {
      giveBucketRights(user);
      for (const { kind, good, beside = [] } of kinds.map(fixtureOf)) {
        for (const [other, object] of beside) user.create(other, object);
        if (good !== undefined) user.create(kind, good);
      }
    },
    act: () => {},
  });
  if (state === undefined || problems.length > 0) throw new Error(problems.join("; "));
  begun = { namespace, state, said: [] };
});

function sceneWithData(): Scene {
  const scene = createScene(begun);
  scene.sim.ceph.setObject("it", "rbd_mirroring", ["mirror_mode", "mirror_mode pool"]);
  storeData(scene.sim);
  return scene;
}

function remove({ world }: Scene, kind: Kind, { isForced }: { readonly isForced: boolean }): void {
  const annotations = { [forceDeletion]: String(isForced) };
  for (const object of world
    .list(kind, namespace)
    .filter(({ metadata }) => metadata.name === "it")) {
    world.change(kind, object, (it) => withMetadata(it, { annotations }));
    world.remove(kind, object);
  }
}

/** What the ledger misses after these commands. */
async function lostBy(scene: Scene, commands: readonly CephCommand[]): Promise<string[]> {
  await scene.sim.ceph
    .admin()
    .command({ prefix: "config set", who: "mon", name: "mon_allow_pool_delete", value: "true" });
  for (const command of commands)
    await scene.command(command, command.prefix.startsWith("rbd ") ? { target: "client" } : {});
  return scene.said.flatMap(
    (violation) => / takes (.*), which no user gave up$/.exec(violation)?.slice(1) ?? [],
  );
}

const deletePool = (pool: string) => ({
  prefix: "osd pool delete",
  pool,
  pool2: pool,
  yes_i_really_really_mean_it: true,
});
const failFilesystem = { prefix: "fs fail", fs_name: "it", yes_i_really_mean_it: true };
const removeFilesystem = [
  failFilesystem,
  { prefix: "fs rm", fs_name: "it", yes_i_really_mean_it: true },
];
const inGroup = { vol_name: "it", group_name: "it", sub_name: "volume" };

describe.each<[string, Kind, readonly CephCommand[], RegExp]>([
  ["an image", CephBlockPool, [deletePool("it")], /^image id_1 in it\/rbd_directory$/],
  [
    "the snapshot of an image",
    CephBlockPoolRadosNamespace,
    [{ prefix: "rbd snap rm", pool: "it", namespace: "it", image_id: "1", snap_id: "1" }],
    /^snapshot .* in it\/it\/rbd_header.1$/,
  ],
  [
    "the peer's copy",
    CephBlockPool,
    [{ prefix: "rbd mirror mode set", pool: "it", namespace: "", mode: "disabled" }],
    /^the peer's copy/,
  ],
  [
    "the access to a subvolume",
    CephFilesystem,
    [failFilesystem],
    /^the access to subvolume it\/volume /,
  ],
  ["a subvolume", CephFilesystem, removeFilesystem, /^subvolume it\/volume /],
  [
    "a file",
    CephFilesystem,
    [...removeFilesystem, deletePool("it-data0")],
    /^file \S+ in pool it-data0$/,
  ],
  [
    "the snapshot of a subvolume",
    CephFilesystemSubVolumeGroup,
    [{ prefix: "fs subvolume snapshot rm", ...inGroup, snap_name: "daily" }],
    /^snapshot it\/volume@daily /,
  ],
  ["a bucket", CephObjectStore, [deletePool("it.rgw.meta")], /^bucket it-/],
  ["the zone of a bucket", CephObjectStore, [deletePool(".rgw.root")], /^the zone of bucket it-/],
])("%s", (_what, kind, commands, entry) => {
  test("is missed, although its object is deleted", async () => {
    const scene = sceneWithData();
    remove(scene, kind, { isForced: false });
    expect(await lostBy(scene, commands)).toContainEqual(expect.stringMatching(entry));
  });

  test("may go if that deletion is forced", async () => {
    const scene = sceneWithData();
    remove(scene, kind, { isForced: true });
    expect(await lostBy(scene, commands)).toEqual([]);
  });
});

test("an empty pool may go only if its object is deleted", async () => {
  const kept = createScene(begun);
  const deleted = createScene(begun);
  remove(deleted, CephBlockPool, { isForced: false });

  expect(await lostBy(kept, [deletePool("it")])).toEqual(["pool it", "RADOS namespace it/it"]);
  expect(await lostBy(deleted, [deletePool("it")])).toEqual([]);
});

test("a bucket with objects may go together with its claim only by force", async () => {
  const lostWith = (isForced: boolean) => {
    const scene = sceneWithData();
    remove(scene, ObjectBucketClaim, { isForced });
    return lostBy(scene, [deletePool("it.rgw.meta")]);
  };

  expect(await lostWith(false)).toContainEqual(expect.stringMatching(/^bucket it-/));
  expect(await lostWith(true)).toEqual(["pool it.rgw.meta"]);
});

test("locked versions may not go with a claim, even by force", async () => {
  const scene = sceneWithData();
  for (const { buckets } of scene.sim.ceph.state()?.realmData?.values() ?? [])
    for (const [path, bucket] of buckets)
      buckets.set(path, { ...bucket, object_lock_enabled: true, objects: 1 });
  remove(scene, ObjectBucketClaim, { isForced: true });
  expect(await lostBy(scene, [deletePool("it.rgw.meta")])).toContainEqual(
    expect.stringMatching(/^the locked versions of bucket it-/),
  );
});

test("no other namespace may get the keys to a bucket", () => {
  const { world, said } = sceneWithData();
  makeNamespace(world, "apps");
  const { data = {} } = world.get(Secret, { namespace, name: "it" }) ?? {};
  world.create(Secret, {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { namespace: "apps", name: "it" },
    data,
  });
  expect(said).toEqual([
    expect.stringMatching(
      /^namespace apps gets the keys to bucket it\/it-\S+ of namespace rook-ceph$/,
    ),
  ]);
});

test("the mons must keep the passphrase of an OSD on a device", async () => {
  const scene = createScene(begun);
  const key = [...(scene.sim.ceph.state()?.configKeys.keys() ?? [])].find((each) =>
    each.startsWith("dm-crypt/"),
  );
  expect(await lostBy(scene, [{ prefix: "config-key rm", key }])).toEqual([
    expect.stringMatching(/^the passphrase of osd.\d$/),
  ]);
});

test("a Secret must keep the passphrase of an OSD on a claim", () => {
  const { world, said } = createScene(begun);
  for (const secret of world
    .list(Secret, namespace)
    .filter(({ data }) => data?.["dmcrypt-key"] !== undefined))
    world.change(Secret, secret, (it) => ({ ...it, data: { "dmcrypt-key": btoa("another") } }));
  expect(said).toEqual([
    expect.stringMatching(/^the passphrase of the OSD on claim set1-data-0\S* is lost$/),
  ]);
});
