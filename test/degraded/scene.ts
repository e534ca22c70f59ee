// A small cluster with one object of each usual kind, and the faults that it keeps for days.

import { decide } from "../../src/cli/diagnosis/decide.ts";
import { observe } from "../../src/cli/diagnosis/observe.ts";
import { Deployment, Job, Node, Pod, Secret } from "../../src/library/kube/index.ts";
import { type Power, powerAnnotation } from "../../src/library/simkube/controllers/nodes.ts";
import { disksAnnotation, makeCertificate } from "../../src/library/simkube/index.ts";
import { CephBlockPool } from "../../src/operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephFilesystem } from "../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import { CephNFS } from "../../src/operator/api/ceph-nfs/ceph-nfs.ts";
import { CephObjectStore } from "../../src/operator/api/ceph-object-store/ceph-object-store.ts";
import { CephObjectStoreUser } from "../../src/operator/api/ceph-object-store-user/ceph-object-store-user.ts";
import { ObjectBucketClaim } from "../../src/operator/api/object-bucket-claim/object-bucket-claim.ts";
import { StorageClass } from "../../src/operator/api/object-bucket-claim/storage-class.ts";
import { boundTo, isReady } from "../../src/operator/daemons/pod/pods.ts";
import { drainNode } from "../support/drain-node.ts";
import { exampleFilesystem } from "../support/example-filesystem.ts";
import { runFor } from "../support/go-back.ts";
import { breakMons, change, cutPower } from "../support/mon-world.ts";
import { namespace, operatorDeployment } from "../support/status-scene.ts";
import { bucketClass, keyOf, objectOf, storeSpec } from "../support/store-objects.ts";
import { createTestWorld, type TestWorld, type TestWorldState } from "../support/test-world.ts";

/** The node of the faults. It has a mon, an OSD, a mgr, an MDS, an RGW and the NFS server. */
export const victim = "node3";

export const pool = { replicated: { size: 3 } };

export const outOfService = {
  key: "node.kubernetes.io/out-of-service",
  value: "nodeshutdown",
  effect: "NoExecute",
};

const podsOf = (world: TestWorld, type: string) =>
  world.kube.list(Pod, { labels: { app: `rook-ceph-${type}` } });

export const readyPods = async (world: TestWorld, type: string) =>
  (await podsOf(world, type)).filter(isReady);

/** What `jackdaw status` finds. */
export const statusOf = async ({ kube, ceph, clock }: TestWorld) =>
  decide(await observe({ kube, connector: ceph, clock, namespace }));

/** The id of the victim's mon or OSD. */
export async function daemonOfVictim(world: TestWorld, type: "mon" | "osd"): Promise<string> {
  const all = await world.kube.list(Deployment, { labels: { app: `rook-ceph-${type}` } });
  return all.find((each) => boundTo(each) === victim)?.metadata.labels?.["ceph_daemon_id"] ?? "";
}

export const setDisks = (world: TestWorld, node: string, disks: string) =>
  change(world, Node, node, { metadata: { annotations: { [disksAnnotation]: disks } } });

/** Makes the operator look at the disks of a node again. */
export async function inspectDisks(world: TestWorld, node: string): Promise<void> {
  for (const name of await world.names(Job))
    if (name.startsWith(`rook-ceph-osd-prepare-${node}`))
      await world.kube.delete(Job, keyOf(name), { propagationPolicy: "Background" });
}

/** Creates or renews the certificate of the RGWs. */
export async function issueCertificate(world: TestWorld): Promise<void> {
  const { cert, key } = await makeCertificate(world.clock.now());
  const data = { "tls.crt": btoa(cert), "tls.key": btoa(key) };
  const secret = { apiVersion: "v1", kind: "Secret", metadata: keyOf("tls"), data };
  await world.kube.apply(Secret, secret, { fieldManager: "cert-manager" });
}

const optionsOf = (nodes: number) => ({
  nodes,
  devices: {},
  disks: Object.fromEntries(Array.from({ length: nodes }, (_, n) => [`node${n + 1}`, `sdb#d${n}`])),
  spec: {
    cephVersion: { image: "quay.io/ceph/ceph:v20.2.5" },
    dashboard: { enabled: false },
    storage: { useAllNodes: true, useAllDevices: true },
  },
});

const saved = new Map<string, Promise<TestWorldState>>();

/** A copy of the world with this name, which `prepare` makes only once. */
async function copyOf(name: string, nodes: number, prepare: () => Promise<TestWorld>) {
  const state = saved.get(name) ?? prepare().then((world) => world.save());
  saved.set(name, state);
  const world = await createTestWorld({ ...optionsOf(nodes), from: await state });
  await world.clock.advance(100);
  return world;
}

async function createObjects(world: TestWorld): Promise<void> {
  const { kube } = world;
  await issueCertificate(world);
  await kube.create(CephBlockPool, objectOf(CephBlockPool, "images", pool));
  await kube.create(CephFilesystem, exampleFilesystem);
  const gateway = { port: 80, securePort: 443, sslCertificateRef: "tls", instances: 2 };
  const store = { ...storeSpec(3), gateway };
  await kube.create(CephObjectStore, objectOf(CephObjectStore, "my-store", store));
  await kube.create(CephNFS, objectOf(CephNFS, "nfs", { server: { active: 1 } }));
  await kube.create(StorageClass, bucketClass("buckets", "Delete"));
  const user = { store: "my-store" };
  await kube.create(CephObjectStoreUser, objectOf(CephObjectStoreUser, "alice", user));
  const claim = { storageClassName: "buckets", bucketName: "photos" };
  await kube.create(ObjectBucketClaim, objectOf(ObjectBucketClaim, "photos", claim));
}

/** Moves a daemon of this type to the victim, unless one runs there. */
async function moveToVictim(world: TestWorld, type: string): Promise<void> {
  const pods = await podsOf(world, type);
  if (pods.some(({ spec }) => spec?.nodeName === victim)) return;
  const others = (await world.names(Node)).filter((name) => name !== victim);
  for (const name of others) await change(world, Node, name, { spec: { unschedulable: true } });
  await world.kube.delete(Pod, keyOf(pods[0]?.metadata.name ?? ""));
  await world.clock.advance(60_000);
  for (const name of others) await change(world, Node, name, { spec: { unschedulable: false } });
}

export const healthyWorld = (nodes = 3): Promise<TestWorld> =>
  copyOf(`${nodes} nodes`, nodes, async () => {
    const world = await createTestWorld(optionsOf(nodes));
    await world.kube.create(Deployment, operatorDeployment("Jackdaw"));
    await world.settle();
    await createObjects(world);
    await world.settle();
    for (const type of ["mgr", "mds", "rgw", "nfs"]) await moveToVictim(world, type);
    await world.settle();
    await runFor(world, 1200, 600);
    return world;
  });

const fillOsd = (used: number) => async (world: TestWorld) => {
  const id = Number(await daemonOfVictim(world, "osd"));
  Object.assign(world.ceph.state()?.osds.get(id) ?? {}, { used });
};

const failPart = (power: Power) => (world: TestWorld) =>
  change(world, Node, victim, { metadata: { annotations: { [powerAnnotation]: power } } });

export const faults = {
  healthy: () => Promise.resolve(),
  /** Its Pods stay Terminating. */
  nodeOff: (world) => cutPower(world, victim),
  /** The same, after the taint has removed those Pods. */
  nodeOutOfService: async (world) => {
    await cutPower(world, victim);
    await runFor(world, 120, 60);
    const { spec } = (await world.kube.get(Node, { name: victim })) ?? {};
    const taints = [...(spec?.taints ?? []), outOfService];
    await change(world, Node, victim, { spec: { taints } });
  },
  /** Its daemons go on. So they do if it has no route to the API server. */
  frozenKubelet: failPart("no-kubelet"),
  stoppedContainerd: failPart("no-runtime"),
  /** It stays Ready. */
  noRouteToNodes: failPart("no-peers"),
  /** The operator replaces its mon, and Ceph restores the copies of its OSD. */
  oneOfFiveOff: (world) => cutPower(world, victim),
  deadDisk: (world) => setDisks(world, victim, ""),
  drained: async (world) => void drainNode(world.sim.store, world.clock, victim),
  /** With one RGW for each node, on the host network. */
  drainedRgwHost: async (world) => {
    const gateway = { instances: 3, hostNetwork: true };
    await world.kube.mergePatch(CephObjectStore, keyOf("my-store"), { spec: { gateway } });
    await world.settle();
    drainNode(world.sim.store, world.clock, victim);
  },
  backfill: async (world) => {
    world.ceph.setPace({ backfillMs: 5 * 86_400_000 });
    await setDisks(world, victim, "sdb#d2 sdc#more");
    await inspectDisks(world, victim);
  },
  nearlyFullOsd: fillOsd(0.87),
  fullOsd: fillOsd(0.96),
  /** Each mon on the victim crashes, also a successor. */
  crashingMon: async (world) => {
    const id = await daemonOfVictim(world, "mon");
    await breakMons(world, victim, "a b c d e f g h i j k l m n o p q r s t u v w x y z");
    const [pod] = await world.kube.list(Pod, { labels: { mon: id } });
    world.sim.controllers.crash(keyOf(pod?.metadata.name ?? ""), "Corruption");
  },
} satisfies Record<string, (world: TestWorld) => Promise<unknown>>;

export type Fault = keyof typeof faults;

export const nodesOf = (fault: Fault) => (fault === "oneOfFiveOff" ? 5 : 3);

/** A cluster that has had the fault for two hours. */
export const degradedWorld = (fault: Fault): Promise<TestWorld> =>
  copyOf(fault, nodesOf(fault), async () => {
    const world = await healthyWorld(nodesOf(fault));
    await faults[fault](world);
    await runFor(world, 180, 30);
    await runFor(world, 1200, 120);
    await runFor(world, 5400, 900);
    await runFor(world, 90, 30);
    return world;
  });

/** The same, half an hour after the update with this name has begun. */
export const updatingWorld = (
  fault: Fault,
  name: string,
  update: (world: TestWorld) => Promise<unknown>,
): Promise<TestWorld> =>
  copyOf(`${fault}+${name}`, nodesOf(fault), async () => {
    const world = await degradedWorld(fault);
    await update(world);
    await runFor(world, 500, 20);
    await runFor(world, 1200, 300);
    return world;
  });
