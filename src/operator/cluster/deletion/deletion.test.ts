import { describe, expect, test } from "@jest/globals";
import { csiDefinitions } from "../../../../test/support/csi-definitions.ts";
import {
  createSettledWorld,
  createTestWorld,
  type TestWorld,
} from "../../../../test/support/test-world.ts";
import type { Kube } from "../../../library/kube/index.ts";
import {
  ConfigMap,
  CustomResourceDefinition,
  Deployment,
  PersistentVolume,
  Pod,
  Secret,
  Service,
} from "../../../library/kube/kinds.ts";
import { KubeError } from "../../../library/kube/kube-error.ts";
import { type KubeObject } from "../../../library/kube/object.ts";
import { CephClient } from "../../api/ceph-client/ceph-client.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { ClientProfile } from "../../api/shared/client-profile.ts";
import { createReconciler } from "../../reconciler/create-reconciler.ts";
import { clusterKind } from "../kind.ts";

const namespace = "rook-ceph";
const request = { namespace, name: "rook-ceph" };
const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };
const identity = { namespace, name: "rook-ceph-mon" };
const endpoints = { namespace, name: "rook-ceph-mon-endpoints" };

const wayBack =
  "if the deletion is a mistake, delete nothing else, suspend GitOps, and run jackdaw recover --namespace rook-ceph";

function readyWorld(): Promise<TestWorld> {
  return createSettledWorld({ devices });
}

const client = (name: string): CephClient => ({
  apiVersion: "ceph.rook.io/v1",
  kind: "CephClient",
  metadata: { namespace, name },
  spec: { caps: { mon: "profile rbd" } },
});

const volume = (name: string, driver: string, clusterID: string, more = {}): PersistentVolume => ({
  apiVersion: "v1",
  kind: "PersistentVolume",
  metadata: { name },
  spec: { csi: { driver, volumeHandle: name, volumeAttributes: { clusterID, ...more } } },
});

describe("a CephCluster", () => {
  test("gets its finalizer before the operator creates anything for it", async () => {
    const world = await createTestWorld({ devices });

    await world.reconcile(request);

    const [first] = world.kube.writes();
    expect(first).toEqual({ verb: "patch", kind: "CephCluster", name: "rook-ceph" });
    expect((await world.cluster()).metadata.finalizers).toEqual(["cephcluster.ceph.rook.io"]);
  });

  test("keeps the finalizers of other clients", async () => {
    const world = await createTestWorld({ devices });
    await world.kube.mergePatch(CephCluster, request, {
      metadata: { finalizers: ["example.com/mine"] },
    });

    await world.reconcile(request);

    expect((await world.cluster()).metadata.finalizers).toEqual([
      "example.com/mine",
      "cephcluster.ceph.rook.io",
    ]);
  });

  test("gets a finalizer on its identity and its list of mons", async () => {
    const world = await readyWorld();

    for (const [kind, key] of [[Secret, identity] as const, [ConfigMap, endpoints] as const])
      expect((await world.kube.get(kind as typeof Secret, key))?.metadata.finalizers).toEqual([
        "ceph.rook.io/disaster-protection",
      ]);
  });

  test("reports a status for the API server's spec if the cache learns of the deletion during the pass", async () => {
    const world = await readyWorld();
    await world.kube.create(CephClient, client("glance"));
    await world.kube.delete(CephCluster, request);
    const old = await world.cluster();
    await world.kube.mergePatch(CephCluster, request, {
      spec: { crashCollector: { disable: true } },
    });
    const now = await world.cluster();
    let isLate = true;
    const get: Kube["get"] = async (kind, key) => {
      if (kind.kind !== CephCluster.kind || !isLate) return world.kube.get(kind, key);
      isLate = false;
      return old as KubeObject as never;
    };

    const reconciler = createReconciler(clusterKind, {
      ...world.dependencies,
      kube: { ...world.kube, get },
    });
    await reconciler.reconcile(request, new AbortController().signal);

    expect(now.metadata.generation).toBe((old.metadata.generation ?? 0) + 1);
    expect((await world.cluster()).status?.observedGeneration).toBe(now.metadata.generation);
  });

  test("gets a finalizer on the identity that an older operator created", async () => {
    const world = await readyWorld();
    await world.kube.mergePatch(Secret, identity, { metadata: { finalizers: null } });

    await world.settle();

    expect((await world.kube.get(Secret, identity))?.metadata.finalizers).toEqual([
      "ceph.rook.io/disaster-protection",
    ]);
  });

  test("loses nothing if its identity is deleted by accident, and reports it", async () => {
    const world = await readyWorld();
    const before = (await world.kube.get(Secret, identity))?.data;

    await world.kube.delete(Secret, identity);
    await world.settle();

    expect((await world.kube.get(Secret, identity))?.data).toEqual(before);
    expect(await world.condition("Ready")).toMatchObject({
      status: "True",
      message: expect.stringContaining(
        "Secret rook-ceph-mon, the cluster's identity, is being deleted and only finalizer",
      ),
    });
  });

  test("gets a deleted list of mons back unchanged", async () => {
    const world = await readyWorld();
    const before = await world.kube.get(ConfigMap, endpoints);
    const told = (object: ConfigMap | undefined) => ({
      data: object?.data,
      finalizers: object?.metadata.finalizers,
    });

    await world.kube.delete(ConfigMap, endpoints);
    await world.settle();

    const after = await world.kube.get(ConfigMap, endpoints);
    expect(after?.metadata.uid).not.toBe(before?.metadata.uid);
    expect(after?.metadata.deletionTimestamp).toBeUndefined();
    expect(told(after)).toEqual(told(before));
  });
});

describe("a deleted CephCluster", () => {
  test("disappears with everything that it owned if nothing depends on it", async () => {
    const world = await readyWorld();

    await world.kube.delete(CephCluster, request);
    await world.settle();

    expect(await world.kube.get(CephCluster, request)).toBeUndefined();
    for (const kind of [Deployment, Service, Secret, ConfigMap, Pod])
      expect(await world.names(kind)).toEqual([]);
  });

  test("closes the connection to its Ceph", async () => {
    const world = await readyWorld();
    const ceph = world.ceph.connect({ namespace, fsid: "any", monHost: "", user: "", key: "" });

    await world.kube.delete(CephCluster, request);
    await world.settle();

    await expect(ceph.command({ prefix: "status" })).rejects.toMatchObject({ code: "aborted" });
  });

  test("disappears immediately if the operator never created anything for it", async () => {
    const world = await createTestWorld({ devices, spec: { dataDirHostPath: "/etc/ceph" } });
    await world.settle();

    await world.kube.delete(CephCluster, request);
    await world.reconcile(request);

    expect(await world.kube.get(CephCluster, request)).toBeUndefined();
  });

  test("waits for its dependents, lists and counts them, and checks again soon", async () => {
    const world = await readyWorld();
    for (const name of ["glance", "cinder"]) await world.kube.create(CephClient, client(name));

    await world.kube.delete(CephCluster, request);
    const result = await world.reconcile(request);

    const message = `CephCluster "rook-ceph/rook-ceph" will not be deleted until all dependents are removed: CephClient: [cinder glance] (2); ${wayBack}; delete them only if nobody needs their data`;
    expect(result.requeueAfterMs).toBeLessThanOrEqual(10_000);
    expect(await world.condition("DeletionIsBlocked")).toMatchObject({
      status: "True",
      reason: "ObjectHasDependents",
      message,
    });
    expect(await world.condition("Deleting")).toMatchObject({
      status: "True",
      reason: "ClusterDeleting",
    });
    expect((await world.cluster()).status).toMatchObject({
      phase: "Deleting",
      state: "Deleting",
      message,
    });
    expect(world.events()).toContainEqual({
      type: "Warning",
      reason: "ObjectHasDependents",
      message,
    });
    // it keeps running and reports its state
    expect(await world.condition("Ready")).toMatchObject({
      status: "True",
      reason: "ClusterCreated",
    });
    expect(await world.condition("Progressing")).toMatchObject({ status: "False" });
  });

  test("keeps running while its dependents are unknown, and reports why", async () => {
    const world = await readyWorld();
    const list = world.kube.list.bind(world.kube);
    world.kube.list = (kind, selection) =>
      kind.kind === "CephNFS"
        ? Promise.reject(new KubeError("forbidden", "may not list cephnfses"))
        : list(kind, selection);
    await world.kube.delete(CephCluster, request);
    await world.kube.delete(Deployment, { namespace, name: "rook-ceph-mon-b" });
    await world.settle();

    expect(await world.names(Deployment)).toContain("rook-ceph-mon-b");
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    expect(await world.condition("DeletionIsBlocked")).toMatchObject({
      status: "True",
      reason: "DependentsUnknown",
      message: expect.stringMatching(
        /is not deleted yet: the operator cannot determine whether objects or volumes depend on it: .*may not list cephnfses/,
      ),
    });
    world.kube.list = list;
    await world.settle();
    expect(await world.kube.get(CephCluster, request)).toBeUndefined();
  });

  test("does nothing while it is unknown whether the clean-up has started", async () => {
    const world = await readyWorld();
    const list = world.kube.list.bind(world.kube);
    world.kube.list = (kind, selection) =>
      selection?.labels?.["app"] === "rook-ceph-cleanup"
        ? Promise.reject(new KubeError("forbidden", "no"))
        : list(kind, selection);
    await world.kube.delete(CephCluster, request);
    await world.reconcile(request);

    expect(await world.condition("DeletionIsBlocked")).toMatchObject({
      status: "Unknown",
      reason: "DependentsUnknown",
    });
    expect(await world.condition("Ready")).toMatchObject({ status: "False", reason: "StepFailed" });
  });

  test("does not wait for a kind that is not installed", async () => {
    const world = await readyWorld();
    await world.kube.delete(CustomResourceDefinition, { name: "cephobjectstores.ceph.rook.io" });

    await world.kube.delete(CephCluster, request);
    await world.reconcile(request);

    expect(await world.kube.get(CephCluster, request)).toBeUndefined();
  });

  test("keeps running while it waits", async () => {
    const world = await readyWorld();
    await world.kube.create(CephClient, client("glance"));
    await world.kube.delete(CephCluster, request);
    await world.settle();

    await world.kube.delete(Deployment, { namespace, name: "rook-ceph-mon-b" });
    await world.settle();

    expect(await world.names(Deployment)).toContain("rook-ceph-mon-b");
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    world.kube.clearWrites();
    await world.reconcile(request);
    expect(world.kube.writes()).toEqual([]);
  });

  test("disappears when the last dependent is gone", async () => {
    const world = await readyWorld();
    await world.kube.create(CephClient, client("glance"));
    await world.kube.delete(CephCluster, request);
    await world.settle();

    await world.kube.delete(CephClient, { namespace, name: "glance" });
    await world.settle();

    expect(await world.kube.get(CephCluster, request)).toBeUndefined();
    expect(await world.names(Secret)).toEqual([]);
  });

  test("waits for volumes that store data in it", async () => {
    const world = await readyWorld();
    await world.kube.create(
      PersistentVolume,
      volume("pvc-1", "rook-ceph.rbd.csi.ceph.com", "rook-ceph"),
    );
    await world.kube.create(
      PersistentVolume,
      volume("pvc-2", "rook-ceph.cephfs.csi.ceph.com", "rook-ceph"),
    );
    // the prefix is the user's choice: csiDriverNamePrefix of the chart
    await world.kube.create(
      PersistentVolume,
      volume("pvc-3", "storage-drivers.rbd.csi.ceph.com", "rook-ceph"),
    );
    await world.kube.create(PersistentVolume, volume("pvc-4", "nfs.csi.ceph.com", "rook-ceph"));
    // the ClientProfile of a subvolume group
    for (const definition of csiDefinitions)
      await world.kube.create(CustomResourceDefinition, definition);
    await world.kube.create(ClientProfile, {
      apiVersion: "csi.ceph.io/v1",
      kind: "ClientProfile",
      metadata: { namespace, name: "team-id" },
      spec: { cephConnectionRef: { name: namespace } },
    });
    await world.kube.create(
      PersistentVolume,
      volume("pvc-5", "rook-ceph.cephfs.csi.ceph.com", "team-id"),
    );
    await world.kube.create(
      PersistentVolume,
      volume("elsewhere", "rook-ceph.rbd.csi.ceph.com", "another"),
    );
    await world.kube.create(PersistentVolume, volume("not-rooks", "ebs.csi.aws.com", "rook-ceph"));

    await world.kube.delete(CephCluster, request);
    await world.settle();

    expect(await world.condition("DeletionIsBlocked")).toMatchObject({
      status: "True",
      reason: "VolumesExist",
      message: expect.stringContaining(
        `PersistentVolume: [pvc-1 pvc-2 pvc-3 pvc-4 pvc-5] (5); ${wayBack}; only if nobody needs their data, delete their Pods, their PersistentVolumeClaims and the Released volumes, or set cleanupPolicy.allowUninstallWithVolumes`,
      ),
    });
    await world.kube.mergePatch(CephCluster, request, {
      spec: { cleanupPolicy: { allowUninstallWithVolumes: true } },
    });
    await world.settle();
    expect(await world.kube.get(CephCluster, request)).toBeUndefined();
  });

  test("stays with its remaining finalizers if a user removed the operator's, and reports it", async () => {
    const world = await readyWorld();
    await world.kube.mergePatch(CephCluster, request, {
      metadata: { finalizers: ["example.com/mine"] },
    });
    await world.kube.delete(CephCluster, request);
    world.kube.clearWrites();

    expect(await world.reconcile(request)).toEqual({});

    expect(world.kube.writes().map(({ kind, subresource }) => [kind, subresource])).toEqual([
      ["CephCluster", "status"],
    ]);
    expect(await world.condition("Ready")).toMatchObject({
      status: "False",
      reason: "Deleting",
      message:
        "The operator has finished; Kubernetes deletes the object once these finalizers are removed: example.com/mine",
    });
    world.kube.clearWrites();
    await world.reconcile(request);
    expect(world.kube.writes()).toEqual([]);
  });

  test("starts the daemons again, the mons at their addresses, if a foreground deletion is blocked", async () => {
    const world = await readyWorld();
    await world.kube.create(CephClient, client("glance"));
    const addresses = async () =>
      (await world.kube.list(Service, { labels: { app: "rook-ceph-mon" } })).map(
        ({ spec }) => spec?.clusterIP,
      );
    const before = { daemons: await world.names(Deployment), addresses: await addresses() };

    await world.kube.delete(CephCluster, request, { propagationPolicy: "Foreground" });
    await world.settle();

    expect({ daemons: await world.names(Deployment), addresses: await addresses() }).toEqual(
      before,
    );
    expect(await world.condition("DeletionIsBlocked")).toMatchObject({
      status: "True",
      reason: "ObjectHasDependents",
    });
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });

    await world.kube.delete(CephClient, { namespace, name: "glance" });
    await world.settle();

    expect(await world.kube.get(CephCluster, request)).toBeUndefined();
    expect(await world.names(Deployment)).toEqual([]);
    expect(await world.names(Secret)).toEqual([]);
  });
});

test.each([
  ["keeps its MDSs while it has a volume", { fsName: "myfs" }, true],
  ["does not wait for a volume of another one", { fsName: "other" }, false],
  [
    "does not wait if its deletion is forced",
    { fsName: "myfs", annotations: { "rook.io/force-deletion": "true" } },
    false,
  ],
  [
    "does not wait with allowUninstallWithVolumes",
    { fsName: "myfs", allowUninstallWithVolumes: true },
    false,
  ],
])("a deleted file system that is preserved %s", async (_, given, isServed) => {
  const { fsName, annotations, allowUninstallWithVolumes } = {
    annotations: {},
    allowUninstallWithVolumes: false,
    ...given,
  };
  const world = await readyWorld();
  const key = { namespace, name: "myfs" };
  const pool = { replicated: { size: 3 } };
  const spec = {
    metadataPool: pool,
    dataPools: [pool],
    metadataServer: { activeCount: 1 },
    preserveFilesystemOnDelete: true,
  };
  await world.kube.create(CephFilesystem, {
    apiVersion: "ceph.rook.io/v1",
    kind: "CephFilesystem",
    metadata: { ...key, annotations },
    spec,
  });
  await world.kube.create(
    PersistentVolume,
    volume("pvc-1", "rook-ceph.cephfs.csi.ceph.com", namespace, { fsName }),
  );
  await world.kube.mergePatch(CephCluster, request, {
    spec: { cleanupPolicy: { allowUninstallWithVolumes } },
  });
  await world.settle();

  await world.kube.delete(CephFilesystem, key);
  await world.settle();

  expect((await world.names(Deployment)).includes("rook-ceph-mds-myfs-a")).toBe(isServed);
});

describe("a volume that holds up a deletion with all data", () => {
  const myfs = { namespace, name: "myfs" };
  const pool = { replicated: { size: 3 } };
  const mds = { namespace, name: "rook-ceph-mds-myfs-a" };

  async function deleteCluster(): Promise<TestWorld> {
    const world = await readyWorld();
    const spec = { metadataPool: pool, dataPools: [pool], metadataServer: { activeCount: 1 } };
    await world.kube.create(CephFilesystem, {
      apiVersion: "ceph.rook.io/v1",
      kind: "CephFilesystem",
      metadata: myfs,
      spec,
    });
    await world.kube.create(
      PersistentVolume,
      volume("pvc-1", "rook-ceph.cephfs.csi.ceph.com", namespace),
    );
    await world.settle();
    await world.kube.mergePatch(CephCluster, request, {
      spec: { cleanupPolicy: { confirmation: "yes-really-destroy-data" } },
    });
    await world.kube.delete(CephCluster, request);
    return world;
  }

  test("keeps a deleted file system served, so that its node can unmount it", async () => {
    const world = await deleteCluster();
    await world.kube.delete(CephFilesystem, myfs);
    await world.settle();

    expect(await world.condition("DeletionIsBlocked")).toMatchObject({ reason: "VolumesExist" });
    expect((await world.kube.get(CephFilesystem, myfs))?.status?.conditions).toContainEqual(
      expect.objectContaining({
        type: "DeletionIsBlocked",
        message: expect.stringContaining("PersistentVolume: [pvc-1]"),
      }),
    );
    expect(await world.names(Deployment)).toContain(mds.name);

    await world.kube.delete(PersistentVolume, { name: "pvc-1" });
    await world.settle();
    expect(await world.kube.get(CephCluster, request)).toBeUndefined();
  });

  test("keeps a file system reconciled, so that a lost MDS comes back", async () => {
    const world = await deleteCluster();
    await world.kube.delete(Deployment, mds);
    await world.settle();

    expect(await world.names(Deployment)).toContain(mds.name);
  });

  test("holds up nothing with allowUninstallWithVolumes", async () => {
    const world = await deleteCluster();
    await world.kube.mergePatch(CephCluster, request, {
      spec: { cleanupPolicy: { allowUninstallWithVolumes: true } },
    });
    await world.kube.delete(CephFilesystem, myfs);
    await world.settle();

    expect(await world.kube.get(CephCluster, request)).toBeUndefined();
  });
});
