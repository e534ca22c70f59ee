import { recover } from "../../src/cli/commands/recover/recover.ts";
import type { RecoveryOptions, RecoveryTools } from "../../src/cli/commands/recover/recovery.ts";
import { type Kind, type Kube, Lease } from "../../src/library/kube/index.ts";
import { CephBlockPool } from "../../src/operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import { CephObjectStore } from "../../src/operator/api/ceph-object-store/ceph-object-store.ts";
import { ObjectBucketClaim } from "../../src/operator/api/object-bucket-claim/object-bucket-claim.ts";
import { oneNodeSpec } from "../kinds/kind-fixtures.ts";
import { dataOf, keyOf, objectOf } from "./store-objects.ts";
import { createStoreScene } from "./store-scene.ts";
import { createTestWorld, type TestWorld, type TestWorldState } from "./test-world.ts";

/** A kind, and `name` or `namespace/name`. */
export type Target = readonly [kind: Kind, path: string];

export const cluster: Target = [CephCluster, "rook-ceph"];
export const pool: Target = [CephBlockPool, "images"];
export const filesystem: Target = [CephFilesystem, "files"];
export const store: Target = [CephObjectStore, "my-store"];
export const claim: Target = [ObjectBucketClaim, "apps/photos"];

const inFiles = { vol_name: "files", group_name: "csi" };
let filled: Promise<TestWorldState> | undefined;

async function withData(): Promise<TestWorldState> {
  const { world, kube, data, create } = await createStoreScene();
  const spec = { replicated: { size: 1, requireSafeReplicaSize: false } };
  await kube.create(CephBlockPool, objectOf(CephBlockPool, "images", spec));
  const files = { metadataPool: spec, dataPools: [spec], metadataServer: { activeCount: 1 } };
  await kube.create(CephFilesystem, objectOf(CephFilesystem, "files", files));
  await create(ObjectBucketClaim, "apps/photos", {
    storageClassName: "deleted",
    bucketName: "photos",
  });
  await world.settle();
  world.ceph.setObject("images", "rbd_directory", ["id_1", "name_a"]);
  await world.ceph
    .admin()
    .command({ prefix: "fs subvolume create", ...inFiles, sub_name: "pvc-1" });
  for (const [path, bucket] of data.buckets) data.buckets.set(path, { ...bucket, objects: 5 });
  await world.settle();
  return world.save();
}

/** How a test runs `jackdaw recover`. */
export interface Running
  extends Partial<RecoveryOptions>,
    Partial<Pick<RecoveryTools, "confirm" | "asksToCancel" | "connector">> {
  /** Called after each write, with the number of this run's writes. If it throws, the run dies. */
  readonly afterWrite?: (write: string, count: number) => unknown;
  /** What the operator does while the command waits; by default a pass over each object. */
  readonly operator?: () => Promise<unknown>;
  readonly kube?: Kube;
}

/** A cluster on one node, with data in a pool, a file system and the bucket of a claim. */
export async function createDeletionScene(from?: TestWorldState) {
  const world = await createTestWorld({
    devices: { node1: ["sdb"] },
    nodes: 1,
    spec: oneNodeSpec,
    from: from ?? (await (filled ??= withData())),
  });
  await world.clock.advance(100);
  const said: string[] = [];
  const writes: string[] = [];
  return {
    world,
    kube: world.kube,
    said,
    /** Those of the command, without the ones for its Lease. */
    writes,
    get: ([kind, path]: Target) => world.kube.get({ ...kind, keepsManagers: true }, keyOf(path)),
    remove: async (targets: readonly Target[], how: "Background" | "Foreground" = "Background") => {
      for (const [kind, path] of targets)
        await world.kube.delete(kind, keyOf(path), { propagationPolicy: how });
    },
    /** What Ceph has. */
    contents: async () => ({
      fsid: world.ceph.state()?.fsid,
      pools: world.ceph.state()?.pools.map((each) => `${each.pool} ${each.pool_name}`),
      subvolumes: await world.ceph
        .admin()
        .command({ prefix: "fs subvolume ls", ...inFiles }, { target: "mgr" }),
      objects: dataOf(world.sim).buckets.get("photos")?.objects,
    }),
    run: (running: Running = {}) => runIn(world, { said, writes }, running),
  };
}

export type DeletionScene = Awaited<ReturnType<typeof createDeletionScene>>;

function runIn(
  world: TestWorld,
  { said, writes }: { readonly said: string[]; readonly writes: string[] },
  {
    confirm = async () => true,
    asksToCancel,
    connector = world.ceph,
    afterWrite,
    operator = () => world.reconcile(keyOf("rook-ceph")).then(() => world.reconcileOthers()),
    kube = { ...world.kube, ...world.kube.writesAs("jackdaw-recover") },
    ...options
  }: Running,
) {
  const first = writes.length;
  const noting = async <T>(verb: string, { kind }: Kind, name = "", done: Promise<T>) => {
    const result = await done;
    if (kind === Lease.kind) return result;
    const write = `${verb} ${kind} ${name}`;
    writes.push(write);
    await afterWrite?.(write, writes.length - first);
    return result;
  };
  const noted: Kube = {
    ...kube,
    create: (kind, made) => noting("create", kind, made.metadata.name, kube.create(kind, made)),
    apply: (kind, made, how) =>
      noting("apply", kind, made.metadata.name, kube.apply(kind, made, how)),
    mergePatch: (kind, key, ...rest) =>
      noting("patch", kind, key.name, kube.mergePatch(kind, key, ...rest)),
    delete: (kind, key, how) => noting("delete", kind, key.name, kube.delete(kind, key, how)),
  };
  const { clock } = world;
  return recover(
    {
      kube: noted,
      exec: () => Promise.reject(new Error("the command has begun to read the nodes")),
      connector,
      clock: { ...clock, sleep: (ms) => operator().then(() => clock.advance(ms)) },
      say: (line) => void said.push(line),
      confirm,
      asksToCancel,
    },
    { namespace: "rook-ceph", without: [], mayRebuild: false, isDryRun: false, ...options },
  );
}
