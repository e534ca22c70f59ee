import { beforeEach, describe, expect, test } from "@jest/globals";
import { csiDefinitions } from "../../../test/support/csi-definitions.ts";
import { createSettledWorld, type TestWorld } from "../../../test/support/test-world.ts";
import { type Export, exportCluster } from "../../cli/commands/export-external/export-cluster.ts";
import {
  ConfigMap,
  CustomResourceDefinition,
  Deployment,
  EndpointSlice,
  Job,
  type Kind,
  type KubeObject,
  Lease,
  Namespace,
  PersistentVolume,
  Secret,
  Service,
} from "../../library/kube/index.ts";
import { leaseHeldBy } from "../../library/runtime/election/lease-record.ts";
import { typedStore } from "../../library/simkube/index.ts";
import { makeNamespace } from "../../simceph/sim-cluster.ts";
import { CephBlockPool } from "../api/ceph-block-pool/ceph-block-pool.ts";
import { CephBlockPoolRadosNamespace } from "../api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import { CephCluster, type CephClusterSpec } from "../api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../api/ceph-filesystem/ceph-filesystem.ts";
import { CephFilesystemSubVolumeGroup } from "../api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import { ClientProfile } from "../api/shared/client-profile.ts";
import { CephConnection } from "../csi/configure/ceph-connection.ts";
import { readImport } from "../daemons/external-import.ts";
import { createReconciler } from "../reconciler/create-reconciler.ts";
import { csiUsers } from "./csi/csi-users.ts";
import { clusterKind } from "./kind.ts";

const namespace = "consumer";
const key = { namespace, name: namespace };
const provider = { namespace: "rook-ceph", name: "rook-ceph" };
const identity = { namespace, name: "rook-ceph-mon" };
const endpoints = { namespace, name: "rook-ceph-mon-endpoints" };
const wanted: Export = {
  namespace,
  operatorNamespace: "rook-ceph",
  name: "east",
  pools: ["*"],
  filesystem: "*",
};

let world: TestWorld;
const pass = () => world.reconcile(key);
const status = async () => (await world.kube.get(CephCluster, key))?.status;
const ready = async (kind: Kind = CephCluster, name = namespace) =>
  ((await world.kube.get(kind, { namespace, name })) as CephCluster).status?.conditions?.find(
    ({ type }) => type === "Ready",
  );
const listedMons = async (where = namespace) =>
  (await world.kube.get(ConfigMap, { ...endpoints, namespace: where }))?.data?.["data"] ?? "";
const listMons = (data: string) => world.kube.mergePatch(ConfigMap, endpoints, { data: { data } });
const setSecret = (entries: Record<string, string | null>) =>
  world.kube.mergePatch(Secret, identity, {
    data: Object.fromEntries(
      Object.entries(entries).map(([name, text]) => [name, text && btoa(text)]),
    ),
  });
const keyOf = (user: string) => world.ceph.state()?.entities.get(user)?.key ?? "";
const change = (spec: CephClusterSpec) => world.kube.mergePatch(CephCluster, key, { spec });
const create = (kind: Kind, spec: object) =>
  world.kube.create(kind, {
    apiVersion: kind.apiVersion,
    kind: kind.kind,
    metadata: { namespace, name: "a" },
    spec,
  } as KubeObject);

beforeEach(async () => {
  world = await createSettledWorld({
    devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] },
    nodes: 4,
  });
  for (const definition of csiDefinitions)
    await world.kube.create(CustomResourceDefinition, definition);
  for (const object of await exportCluster(world.ceph.admin(), wanted)) {
    const kind = ([Namespace, Secret, ConfigMap, CephCluster] as Kind[]).find(
      (each) => each.kind === object.kind,
    );
    if (kind !== undefined) await world.kube.create(kind, object);
  }
  world.ceph.clearCommands();
});

describe("an external cluster", () => {
  test.each([
    ["3300", "prefer-crc"],
    ["6789", undefined],
  ])(
    "whose mons are imported with port %s has CephFS volumes with the ms_mode %s, also in subvolume groups",
    async (port, mode) => {
      const pool = { replicated: { size: 1 } };
      const spec = { metadataPool: pool, dataPools: [pool], metadataServer: { activeCount: 1 } };
      const metadata = { ...provider, name: "files" };
      await world.kube.create(CephFilesystem, {
        apiVersion: CephFilesystem.apiVersion,
        kind: CephFilesystem.kind,
        metadata,
        spec,
      });
      await listMons((await listedMons()).replaceAll(":6789", `:${port}`));
      await create(CephFilesystemSubVolumeGroup, { filesystemName: "files", clusterID: "group" });
      await pass();
      await world.settle();

      const profiles = await Promise.all(
        [namespace, "group"].map((name) => world.kube.get(ClientProfile, { ...provider, name })),
      );
      expect(
        profiles.map((each) =>
          each === undefined ? "missing" : each.spec.cephFs?.kernelMountOptions?.["ms_mode"],
        ),
      ).toEqual([mode, mode]);
    },
  );

  test.each([
    ["a=192.0.2.3:44441", "192.0.2.3:44441"],
    [
      "a=pve1.example.org:6789,b=[2001:db8::1]:3300,c=pve1.example.org",
      "pve1.example.org:6789,[2001:db8::1]:3300",
    ],
    [
      "a=192.0.2.3:6789,b=192.0.2.4:3300",
      "[v2:192.0.2.3:3300,v1:192.0.2.3:6789],[v2:192.0.2.4:3300]",
    ],
  ])("with the mons %s is reached at %s", async (listed, monHost) => {
    await listMons(listed);
    expect(await readImport(world.kube, namespace)).toMatchObject({ identity: { monHost } });
  });

  test("says that its cephConfig has no effect", async () => {
    await change({ cephConfig: { global: { osd_pool_default_size: "2" } } });
    await pass();

    expect(await ready()).toMatchObject({
      status: "True",
      message: expect.stringContaining("cephConfig has no effect"),
    });
  });

  test("is Connected with what export-external prints, without a daemon or a change in Ceph, and then rests", async () => {
    await pass();

    expect(await status()).toMatchObject({
      phase: "Connected",
      state: "Connected",
      ceph: { health: "HEALTH_OK" },
    });
    expect(await ready()).toMatchObject({
      status: "True",
      reason: "ClusterConnected",
      message: expect.stringMatching(/^Cluster connected/),
    });
    expect([
      await world.kube.list(Deployment, { namespace }),
      await world.kube.list(Job, { namespace }),
      world.ceph.mutations(),
    ]).toEqual([[], [], []]);
    world.kube.clearWrites();
    expect(await pass()).toEqual({});
    expect(world.kube.writes()).toEqual([]);
  });

  test("finds all mons from one, follows a new one, and tells the CSI drivers", async () => {
    await listMons((await listedMons()).split(",")[0] ?? "");
    await world.kube.mergePatch(CephCluster, provider, { spec: { mon: { count: 4 } } });
    await world.settle();
    await pass();

    expect(await listedMons()).toBe(await listedMons(provider.namespace));
    const connection = await world.kube.get(CephConnection, {
      namespace: "rook-ceph",
      name: namespace,
    });
    expect(connection?.spec.monitors).toEqual(
      (await listedMons()).split(",").map((mon) => mon.slice(2)),
    );
    expect(connection?.spec.monitors).toHaveLength(4);
  });

  test.each([
    ["as it is printed", { "ceph-username": null, "ceph-secret": null }],
    [
      "after Rook has loaded it",
      { "ceph-username": "client.admin", "ceph-secret": "admin-secret" },
    ],
  ])(
    "accepts a mon with a host's name and no port, a key with a line break, and Rook's JSON output %s",
    async (_when, entries) => {
      const address = /=([^:]+)/.exec(await listedMons())?.[1] ?? "";
      await listMons(`ceph-01.example.org=${address}`);
      await setSecret(entries);
      const data = {
        userID: btoa("healthchecker-east"),
        userKey: btoa(`${keyOf("client.healthchecker-east")}\n`),
      };
      await world.kube.create(Secret, {
        apiVersion: "v1",
        kind: "Secret",
        metadata: { namespace, name: "rook-ceph-operator-creds" },
        data,
      });
      await pass();

      expect((await status())?.phase).toBe("Connected");
    },
  );

  test.each<[string, () => Promise<unknown>, string, string]>([
    [
      "no Secret",
      () => world.kube.delete(Secret, identity),
      "ClusterConnecting",
      "Secret rook-ceph-mon of the external cluster is missing",
    ],
    [
      "no mon",
      () => listMons("192.0.2.1:6789"),
      "ImportInvalid",
      "entry data of ConfigMap rook-ceph-mon-endpoints is 192.0.2.1:6789; it must be",
    ],
    [
      "a silent mon",
      () => listMons("a=192.0.2.1:6789"),
      "ClusterConnecting",
      "do not answer (a=192.0.2.1:6789)",
    ],
    [
      "a damaged key",
      () => setSecret({ "ceph-secret": "hunter2" }),
      "ImportInvalid",
      "entry ceph-secret of Secret rook-ceph-mon is no key;",
    ],
    [
      "the key of another user",
      () => setSecret({ "ceph-secret": keyOf("client.admin") }),
      "ImportInvalid",
      "refuses client.healthchecker-east",
    ],
    [
      "a spec that is not external",
      () => change({ external: { enable: false } }),
      "InvalidSpec",
      "was imported from an external cluster",
    ],
  ])("with %s says what is wrong, and starts nothing", async (_what, spoil, reason, message) => {
    await spoil();
    await pass();

    expect(await ready()).toMatchObject({
      status: "False",
      reason,
      message: expect.stringContaining(message),
    });
    expect(await world.kube.list(Job, { namespace })).toEqual([]);
  });

  test("cannot be a cluster whose mons run here", async () => {
    await world.kube.mergePatch(CephCluster, provider, { spec: { external: { enable: true } } });
    await world.reconcile(provider);

    expect(await world.condition("Ready")).toMatchObject({
      reason: "InvalidSpec",
      message: expect.stringContaining("mons of this cluster run here"),
    });
  });

  test("has a Service with the mgrs' addresses while monitoring is enabled", async () => {
    const metrics = { namespace, name: "rook-ceph-mgr-external" };
    await change({
      monitoring: {
        enabled: true,
        externalMgrEndpoints: [{ ip: "192.0.2.7" }],
        externalMgrPrometheusPort: 9000,
      },
    });
    await pass();
    expect((await world.kube.get(Service, metrics))?.spec?.selector).toBeUndefined();
    expect(await world.kube.get(EndpointSlice, metrics)).toMatchObject({
      endpoints: [{ addresses: ["192.0.2.7"] }],
      ports: [{ port: 9000 }],
    });

    await change({ monitoring: { enabled: false } });
    await pass();
    expect([
      await world.kube.get(Service, metrics),
      await world.kube.get(EndpointSlice, metrics),
    ]).toEqual([undefined, undefined]);
  });
});

describe("in an external cluster", () => {
  test("a RADOS namespace gets only its ClientProfile, which goes with it", async () => {
    const profile = () => world.kube.get(ClientProfile, { namespace: "rook-ceph", name: "tenant" });
    await create(CephBlockPoolRadosNamespace, { blockPoolName: "images", clusterID: "tenant" });
    await world.reconcileOthers();
    expect(await ready(CephBlockPoolRadosNamespace, "a")).toMatchObject({ status: "True" });
    expect((await profile())?.spec.rbd?.radosNamespace).toBe("a");

    await world.kube.delete(CephBlockPoolRadosNamespace, { namespace, name: "a" });
    await world.reconcileOthers();
    expect([
      await profile(),
      await world.names(CephBlockPoolRadosNamespace),
      world.ceph.mutations(),
    ]).toEqual([undefined, [], []]);
  });

  test.each<[string, Kind, object]>([
    ["RADOS namespace", CephBlockPoolRadosNamespace, { blockPoolName: "images" }],
    ["subvolume group", CephFilesystemSubVolumeGroup, { filesystemName: "files" }],
  ])("a volume keeps its deleted %s, the ClientProfile and the cluster", async (_, kind, spec) => {
    await pass();
    await create(kind, { ...spec, clusterID: "tenant" });
    await world.reconcileOthers();
    const volumeAttributes = { clusterID: "tenant" };
    await world.kube.create(PersistentVolume, {
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: "pvc-1" },
      spec: {
        accessModes: ["ReadWriteOnce"],
        capacity: { storage: "1Gi" },
        csi: { driver: "rook-ceph.rbd.csi.ceph.com", volumeHandle: "1", volumeAttributes },
      },
    });

    await world.kube.delete(kind, { namespace, name: "a" });
    await world.kube.delete(CephCluster, key);
    await world.reconcileOthers();
    await pass();

    expect(await world.names(kind)).toEqual(["a"]);
    expect(await world.names(ClientProfile)).toContain("tenant");
    expect(await world.kube.get(CephCluster, key)).toBeDefined();
  });

  test("the admin's key creates pools", async () => {
    await setSecret({ "ceph-username": "client.admin", "ceph-secret": keyOf("client.admin") });
    await create(CephBlockPool, { replicated: { size: 3 } });
    await world.settle();

    expect(await ready(CephBlockPool, "a")).toMatchObject({ status: "True" });
    expect(world.ceph.state()?.pools.map(({ pool_name }) => pool_name)).toContain("a");
  });

  test("the admin's key changes no CSI user of the provider, and the status asks for imported ones", async () => {
    await world.settle();
    await setSecret({ "ceph-username": "client.admin", "ceph-secret": keyOf("client.admin") });
    for (const { secret } of csiUsers) await world.kube.delete(Secret, { namespace, name: secret });
    await change({
      security: { cephx: { csi: { keyRotationPolicy: "KeyGeneration", keyGeneration: 2 } } },
    });
    world.ceph.clearCommands();
    await pass();

    expect([keyOf("client.csi-rbd-node") !== "", world.ceph.mutations()]).toEqual([true, []]);
    expect(await ready()).toMatchObject({
      status: "True",
      message: expect.stringContaining("import them with jackdaw export-external"),
    });
  });

  test("a file system is refused before it gets a pool", async () => {
    const pool = { replicated: { size: 3 } };
    await create(CephFilesystem, {
      metadataPool: pool,
      dataPools: [pool],
      metadataServer: { activeCount: 1 },
    });
    await world.reconcileOthers();

    expect([(await ready(CephFilesystem, "a"))?.reason, world.ceph.mutations()]).toEqual([
      "ClusterIsExternal",
      [],
    ]);
  });

  test("a deletion wipes no node, even with a confirmation, and keeps the import", async () => {
    const cleanupPolicy = { confirmation: "yes-really-destroy-data" };
    await change({
      dataDirHostPath: "/var/lib/rook",
      storage: { useAllNodes: true, useAllDevices: true },
      cleanupPolicy,
    });
    await pass();
    await world.kube.delete(CephCluster, key);
    await pass();

    expect([
      await world.kube.get(CephCluster, key),
      await world.kube.list(Job, { namespace }),
    ]).toEqual([undefined, []]);
    expect(await world.kube.get(Secret, identity)).toBeDefined();
  });
});

describe("export-external", () => {
  test("keeps the keys and narrows the capabilities when it runs again with a pool", async () => {
    const before = keyOf("client.csi-rbd-node-east");
    await world.ceph.admin().command({ prefix: "osd pool create", pool: "images" });
    await exportCluster(world.ceph.admin(), { ...wanted, pools: ["images"] });

    expect(world.ceph.state()?.entities.get("client.csi-rbd-node-east")).toMatchObject({
      key: before,
      caps: { osd: "profile rbd pool=images" },
    });
  });

  test.each<[Partial<Export>, string]>([
    [{ pools: ["imagse"] }, '--pools specifies "imagse", but the cluster has'],
    [{ filesystem: "myfs" }, '--filesystem specifies "myfs", but the cluster has none'],
  ])("refuses %j", async (flags, message) => {
    await expect(exportCluster(world.ceph.admin(), { ...wanted, ...flags })).rejects.toThrow(
      message,
    );
  });
});

test("a second operator changes nothing for an external cluster of the first", async () => {
  await pass();
  makeNamespace(typedStore(world.sim.store), "other");
  const metadata = { namespace: "rook-ceph", name: "rook-ceph-operator" };
  const timing = { identity: "a", leaseDurationMs: 15_000 };
  await world.kube.create(Lease, leaseHeldBy({ metadata }, timing, world.clock.now()));
  const second = { ...world.dependencies, operatorNamespace: "other" };
  const before = world.sim.store.version();

  await createReconciler(clusterKind, second).reconcile(key, new AbortController().signal);

  expect(world.sim.store.version()).toBe(before);
});
