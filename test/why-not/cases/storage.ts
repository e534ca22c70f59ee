import type { Kind, KubeObject } from "../../../src/library/kube/object.ts";
import { CephBlockPool } from "../../../src/operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephClient } from "../../../src/operator/api/ceph-client/ceph-client.ts";
import { CephCluster } from "../../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import { type CrashWorld, clusterKey, clusterOf } from "../../crash/crash-world.ts";
import { exampleFilesystem } from "../../support/example-filesystem.ts";
import type { Row, WhyNotCase } from "../why-not-case.ts";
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
  void world.user.create(CephBlockPool, {
    apiVersion: "ceph.rook.io/v1",
    kind: "CephBlockPool",
    metadata: { namespace, name: as },
    spec,
  });
const changePool = (world: CrashWorld, spec: PoolSpec): void =>
  changeObject(world, CephBlockPool, name, (pool) => ({ ...pool, spec }));
const createClient = (world: CrashWorld, spec: Partial<CephClient["spec"]>, as = name): void =>
  void world.user.create(CephClient, {
    apiVersion: "ceph.rook.io/v1",
    kind: "CephClient",
    metadata: { namespace, name: as },
    spec: { caps: { mon: "profile rbd" }, ...spec },
  });
const createFilesystem = (world: CrashWorld): void =>
  void world.user.create(CephFilesystem, exampleFilesystem);

/** The file system `old`, which has no MDSs of its own. */
async function createFilesystemByHand(world: CrashWorld): Promise<void> {
  const ceph = world.sim.ceph.admin();
  const pools = { metadata: "old-metadata", data: "old-data" };
  for (const pool of Object.values(pools)) await ceph.command({ prefix: "osd pool create", pool });
  await ceph.command({ prefix: "fs new", fs_name: "old", ...pools });
}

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
const pool = (row: Row, spec: PoolSpec, values: Record<string, string> = {}): WhyNotCase => ({
  ...row,
  told: tell(CephBlockPool),
  plant: (world) => createPool(world, spec),
  cure: (world) => changePool(world, three),
  values: { pool: name, ...values },
});

/** Causes in pools, file systems and clients. */
export const storageCases: readonly WhyNotCase[] = [
  pool(
    {
      cause: "a pool with a device class that no OSD has",
      reason: "DeviceClassMissing",
      message:
        "Pool <pool>: no OSD under root default has device class <class> (available: hdd); correct deviceClass, or add such devices",
    },
    { replicated: { size: 3 }, deviceClass: "nvme" },
    { class: "nvme" },
  ),
  {
    ...pool(
      {
        cause: "a pool with a failure domain that does not exist",
        reason: "NotEnoughDomains",
        message:
          "Pool <pool> needs 3 failure domains of type <domain> with OSDs under root default, but there are 0: clients cannot write; add some, reduce the number of replicas or chunks, or choose a smaller failureDomain",
      },
      { replicated: { size: 3 }, failureDomain: "rack" },
      { domain: "rack" },
    ),
    cure: (world) =>
      changePool(world, { ...three, failureDomain: "host", enableCrushUpdates: true }),
  },
  pool(
    {
      cause: "a pool under a CRUSH root that does not exist",
      reason: "CrushRootMissing",
      message:
        "Pool <pool>: CRUSH has no root <root>; correct crushRoot, or add OSDs with that root",
    },
    { replicated: { size: 3 }, crushRoot: "elsewhere" },
    { root: "elsewhere" },
  ),
  pool(
    {
      cause: "more copies than failure domains",
      reason: "NotEnoughDomains",
      message:
        "Pool <pool> needs <copies> failure domains of type host with OSDs under root default, but there are <domains>: less redundancy than requested; add some, reduce the number of replicas or chunks, or choose a smaller failureDomain",
    },
    { replicated: { size: 4 } },
    { copies: "4", domains: "3" },
  ),
  {
    ...pool(
      {
        cause: "a pool whose custom CRUSH rule finds too few OSDs",
        reason: "NotEnoughDomains",
        message:
          "Pool <pool>: CRUSH rule <rule> finds too few OSDs for 1 of 1 placement groups, such as <pg> (<state>); add OSDs that match the rule, or change the rule",
      },
      three,
      { rule: "two-roots" },
    ),
    plant: (world) => {
      addRuleWithTwoRoots(world);
      createPool(world, { ...three, parameters: { crush_rule: "two-roots" } });
    },
    cure: (world) => changePool(world, { ...three, parameters: { crush_rule: "replicated_rule" } }),
  },
  {
    ...pool(
      {
        cause: "more chunks than failure domains",
        reason: "NotEnoughDomains",
        message:
          "Pool <pool> needs <chunks> failure domains of type host with OSDs under root default, but there are <domains>: clients cannot write; add some, reduce the number of replicas or chunks, or choose a smaller failureDomain",
      },
      { erasureCoded: { dataChunks: 4, codingChunks: 2 } },
      { chunks: "6", domains: "3" },
    ),
    incurable:
      "a pool cannot change its chunks, and adding enough hosts takes longer than a minute",
  },
  {
    ...pool(
      {
        cause: "a pool without a type",
        reason: "InvalidSpec",
        message:
          "spec.replicated.size is not set: replicated.size or erasureCoded.dataChunks and codingChunks must be set",
      },
      {},
    ),
    values: {},
  },
  {
    cause: "a pool whose OSDs are down",
    reason: "CreatingPool",
    message:
      "Creating pool <pool>: not all placement groups (1) exist yet (since <time>); if this persists, check ceph osd tree for down OSDs",
    told: tell(CephBlockPool),
    values: { pool: name },
    plant: (world) => {
      createPool(world, three);
      return failAs(world, { app: "osd" }, { type: "crash", exitCode: 1, message: "" });
    },
  },
  {
    cause: "a pool without a CephCluster",
    reason: "ClusterMissing",
    message: "There is no CephCluster in namespace <namespace>",
    isThereBefore: true,
    isWithoutCluster: true,
    told: tell(CephBlockPool),
    plant: (world) => createPool(world, three),
    cure: (world) => void world.user.create(CephCluster, clusterOf(oneMon)),
    values: { namespace },
  },
  {
    cause: "a pool before Ceph responds",
    reason: "CephUnreachable",
    message: "no mon of the cluster in namespace <namespace> is running",
    isThereBefore: true,
    told: tell(CephBlockPool),
    spec: { ...oneMon, cephVersion: { image: "quay.io/ceph/ceph:nosuch" } },
    plant: (world) => createPool(world, three),
    cure: (world) =>
      changeObject(world, CephCluster, clusterKey.name, (c) => ({
        ...c,
        spec: { ...c.spec, cephVersion: { image: tentacle } },
      })),
    values: { namespace },
  },
  {
    cause: "a deleted pool that is not empty",
    reason: "ObjectHasDependents",
    message:
      'CephBlockPool "rook-ceph/<pool>" will not be deleted until all dependents are removed: <pool>: [<images>] (<count>)',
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
    reason: "StartingMDSs",
    message:
      "Starting MDSs of <filesystem>: 0 of 2 running; mds <mds> on node3 is crash-looping (since <time>): exit code 1; see kubectl logs -n rook-ceph <pod> --previous",
    told: tell(CephFilesystem, "myfs"),
    plant: (world) => {
      const end = failAs(world, { app: "mds" }, { type: "crash", exitCode: 1, message: "" });
      createFilesystem(world);
      return end;
    },
    values: { filesystem: "myfs", mds: "myfs-a" },
  },
  {
    cause: "a standby MDS that serves another file system",
    reason: "MDSServesOtherFilesystem",
    message:
      "File system <filesystem>: 1 rank active, 1 wanted; 0 of 1 standby MDSs; mds <mds> has rank 0 of file system <other>; this file system gets its MDS back when the MDSs of the other file system run again; if that does not happen, see docs/troubleshoot/daemons.md#an-mds-serves-another-file-system",
    told: tell(CephFilesystem, "myfs"),
    plant: (world) => void createFilesystemByHand(world).then(() => createFilesystem(world)),
    cure: (world) => void world.sim.ceph.admin().command({ prefix: "fs fail", fs_name: "old" }),
    values: { filesystem: "myfs", mds: "myfs-a", other: "old" },
  },
  {
    cause: "a client's Secret that belongs to another object",
    reason: "SecretTaken",
    message:
      "Secret <secret> exists and does not belong to this CephClient; set spec.secretName to another name",
    told: tell(CephClient),
    plant: (world) => createClient(world, { secretName: "rook-ceph-mon" }),
    cure: (world) =>
      changeObject(world, CephClient, name, (client) => ({
        ...client,
        spec: { ...client.spec, secretName: "rook-ceph-client-images" },
      })),
    values: { secret: "rook-ceph-mon" },
  },
  {
    cause: "two CephClients with the same user",
    reason: "UserTaken",
    message:
      "CephClient <client> (created <time>) already manages user client.<user>; delete one of the two",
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
    reason: "KeyTypeRefused",
    message:
      "spec.security.cephx.keyType is <type>: Ceph accepts only keys of type <accepted>; set another type, or set the CephCluster's security.cephx.allowedCiphers to [aes, aes256k]",
    told: tell(CephClient),
    plant: (world) => createClient(world, { security: { cephx: { keyType: "aes" } } }),
    cure: (world) =>
      changeObject(world, CephClient, name, (client) => ({
        ...client,
        spec: { caps: { mon: "profile rbd" } },
      })),
    values: { type: "aes", accepted: "aes256k" },
  },
];
