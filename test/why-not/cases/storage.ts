import { CephBlockPool } from "../../../src/api/ceph-block-pool/ceph-block-pool.ts";
import { CephClient } from "../../../src/api/ceph-client/ceph-client.ts";
import { CephCluster } from "../../../src/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../../src/api/ceph-filesystem/ceph-filesystem.ts";
import type { Kind, KubeObject } from "../../../src/kube/object.ts";
import { type CrashWorld, clusterKey, clusterOf } from "../../crash/crash-world.ts";
import { exampleFilesystem } from "../../support/example-filesystem.ts";
import type { WhyNotCase } from "../why-not-case.ts";
import { changeObject, failAs, namespace, removeObject } from "./plant.ts";

type PoolSpec = CephBlockPool["spec"];

const tentacle = "quay.io/ceph/ceph:v20.2.4";
const name = "images";
const three: PoolSpec = { replicated: { size: 3 } };
const oneMon = { mon: { count: 1 } };

const tell =
  <T extends KubeObject>(kind: Kind<T>, of = name) =>
  (world: CrashWorld): KubeObject | undefined =>
    world.user.get(kind, { namespace, name: of });
const createPool = (world: CrashWorld, spec: PoolSpec, as = name): void =>
  void world.user.create(CephBlockPool, { apiVersion: "ceph.rook.io/v1", kind: "CephBlockPool", metadata: { namespace, name: as }, spec });
const changePool = (world: CrashWorld, spec: PoolSpec): void => changeObject(world, CephBlockPool, name, (pool) => ({ ...pool, spec }));
const createClient = (world: CrashWorld, spec: Partial<CephClient["spec"]>, as = name): void =>
  void world.user.create(CephClient, {
    apiVersion: "ceph.rook.io/v1",
    kind: "CephClient",
    metadata: { namespace, name: as },
    spec: { caps: { mon: "profile rbd" }, ...spec },
  });
const createFilesystem = (world: CrashWorld): void => void world.user.create(CephFilesystem, exampleFilesystem);

/** Two copies anywhere, and the third on an SSD, which no node has. */
function addRuleWithTwoRoots(world: CrashWorld): void {
  const take = (item_name: string, num: number) => [
    { op: "take", item: -1, item_name },
    { op: "chooseleaf_firstn", num, type: "host" },
    { op: "emit" },
  ];
  const steps = [...take("default", 2), ...take("default~ssd", 1)];
  world.sim.ceph.state()?.crushRules.push({ rule_id: 7, rule_name: "two-roots", type: 1, steps });
}

/** A pool with a spec that cannot be fulfilled, until the spec asks for three copies. */
const pool = (cause: string, spec: PoolSpec, values: Record<string, string> = {}): WhyNotCase => ({
  cause,
  told: tell(CephBlockPool),
  plant: (world) => createPool(world, spec),
  cure: (world) => changePool(world, three),
  values: { pool: name, ...values },
});

/** Causes in pools, file systems and clients. */
export const storageCases: readonly WhyNotCase[] = [
  pool("a pool with a device class that no OSD has", { replicated: { size: 3 }, deviceClass: "nvme" }, { class: "nvme" }),
  {
    ...pool("a pool with a failure domain that does not exist", { replicated: { size: 3 }, failureDomain: "rack" }, { domain: "rack" }),
    cure: (world) => changePool(world, { ...three, failureDomain: "host", enableCrushUpdates: true }),
  },
  pool("a pool under a CRUSH root that does not exist", { replicated: { size: 3 }, crushRoot: "elsewhere" }, { root: "elsewhere" }),
  pool("more copies than failure domains", { replicated: { size: 4 } }, { copies: "4", domains: "3" }),
  {
    ...pool("a pool whose custom CRUSH rule finds too few OSDs", three, { rule: "two-roots" }),
    plant: (world) => {
      addRuleWithTwoRoots(world);
      createPool(world, { ...three, parameters: { crush_rule: "two-roots" } });
    },
    cure: (world) => changePool(world, { ...three, parameters: { crush_rule: "replicated_rule" } }),
  },
  {
    ...pool("more chunks than failure domains", { erasureCoded: { dataChunks: 4, codingChunks: 2 } }, { chunks: "6", domains: "3" }),
    incurable: "a pool cannot change its chunks, and adding enough hosts takes longer than a minute",
  },
  { ...pool("a pool without a type", {}), values: {} },
  {
    cause: "a pool whose OSDs are down",
    told: tell(CephBlockPool),
    values: { pool: name },
    plant: (world) => {
      createPool(world, three);
      return failAs(world, { app: "osd" }, { type: "crash", exitCode: 1, message: "" });
    },
  },
  {
    cause: "a pool without a CephCluster",
    isThereBefore: true,
    isWithoutCluster: true,
    told: tell(CephBlockPool),
    plant: (world) => createPool(world, three),
    cure: (world) => void world.user.create(CephCluster, clusterOf(oneMon)),
    values: { namespace },
  },
  {
    cause: "a pool before Ceph responds",
    isThereBefore: true,
    told: tell(CephBlockPool),
    spec: { ...oneMon, cephVersion: { image: "quay.io/ceph/ceph:nosuch" } },
    plant: (world) => createPool(world, three),
    cure: (world) =>
      changeObject(world, CephCluster, clusterKey.name, (c) => ({ ...c, spec: { ...c.spec, cephVersion: { image: tentacle } } })),
    values: { namespace },
  },
  {
    cause: "a deleted pool that is not empty",
    told: tell(CephBlockPool),
    status: "True",
    condition: "DeletionIsBlocked",
    plant: (world) => {
      createPool(world, three);
      world.clock.after(20_000, () => {
        world.sim.ceph.setObject(name, "rbd_directory", ["id_1", "name_a"]);
        removeObject(world, CephBlockPool, name);
      });
    },
    incurable: "after their removal the pool no longer exists",
    values: { pool: name, count: "1", images: "a" },
  },
  {
    cause: "a file system whose MDSs do not start",
    told: tell(CephFilesystem, "myfs"),
    plant: (world) => {
      const end = failAs(world, { app: "mds" }, { type: "crash", exitCode: 1, message: "" });
      createFilesystem(world);
      return end;
    },
    values: { filesystem: "myfs", mds: "myfs-a" },
  },
  {
    cause: "a client's Secret that belongs to another object",
    told: tell(CephClient),
    plant: (world) => createClient(world, { secretName: "rook-ceph-mon" }),
    cure: (world) =>
      changeObject(world, CephClient, name, (client) => ({ ...client, spec: { ...client.spec, secretName: "rook-ceph-client-images" } })),
    values: { secret: "rook-ceph-mon" },
  },
  {
    cause: "two CephClients with the same user",
    told: tell(CephClient, "copy"),
    plant: (world) => {
      createClient(world, {});
      world.clock.after(5_000, () => createClient(world, { name, secretName: "copy" }, "copy"));
    },
    cure: (world) => removeObject(world, CephClient, name),
    values: { client: name, user: name },
  },
  {
    cause: "a client with a type of key that Ceph does not accept",
    told: tell(CephClient),
    plant: (world) => createClient(world, { security: { cephx: { keyType: "aes" } } }),
    cure: (world) => changeObject(world, CephClient, name, (client) => ({ ...client, spec: { caps: { mon: "profile rbd" } } })),
    values: { type: "aes", accepted: "aes256k" },
  },
];
