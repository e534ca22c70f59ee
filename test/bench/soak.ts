// `make measure WHAT=soak`: 24 simulated hours, each with namespaces that come and go, a node that
// flaps, a drain, a restart of the API server and an update. The operator has a process of its own.
// Fails if it holds more at the end than in the beginning. The argument is the number of hours.

import { fork } from "node:child_process";
import { once } from "node:events";
import { demoCluster, demoImages, demoKey } from "../../src/cli/commands/demo/demo-cluster.ts";
import { startEmbeddedCluster } from "../../src/cli/commands/demo/embedded-cluster.ts";
import { type Kind, type KubeObject, Namespace, Node } from "../../src/library/kube/index.ts";
import { powerAnnotation } from "../../src/library/simkube/controllers/nodes.ts";
import { typedStore } from "../../src/library/simkube/index.ts";
import { createVirtualClock } from "../../src/library/simkube/virtual-clock.ts";
import { CephBlockPool } from "../../src/operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephClient } from "../../src/operator/api/ceph-client/ceph-client.ts";
import { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { CephObjectStore } from "../../src/operator/api/ceph-object-store/ceph-object-store.ts";
import { ObjectBucketClaim } from "../../src/operator/api/object-bucket-claim/object-bucket-claim.ts";
import { StorageClass } from "../../src/operator/api/object-bucket-claim/storage-class.ts";
import { makeCephNamespace, makeNamespace } from "../../src/simceph/sim-cluster.ts";
import { cordon, drainNode } from "../support/drain-node.ts";
import { bucketClass, objectOf, storeSpec } from "../support/store-objects.ts";
import { imageEnvironment, imageFlags } from "./image-options.ts";
import { notReady } from "./scale-operator.ts";
import type { Holdings, Order } from "./soak-operator.ts";

const hours = Number(process.argv[2] ?? 24);
if (!Number.isInteger(hours) || hours < 2) {
  process.stderr.write(
    `make measure WHAT=soak: HOURS is ${process.argv[2]}; use a whole number of at least 2\n`,
  );
  process.exit(2);
}
const minute = 60_000;
const stepMs = 5000;
const nodes = 4;
const mostGrowth = { heapMb: 5, dataMb: 1.5, privateMb: 15 };

const clock = createVirtualClock(Date.now());
const cluster = await startEmbeddedCluster({ clock, nodes, disks: () => "sdb sdc" });
const store = typedStore(cluster.sim.store);
const operator = fork("build/soak-operator.mjs", [cluster.kubeconfig, String(clock.now())], {
  execArgv: [...imageFlags(), "--expose-gc"],
  stdio: ["ignore", "ignore", "ignore", "ipc"],
  env: imageEnvironment(),
});
const failOnExit = (code: number | null) => {
  throw new Error(`the operator has ended with code ${code}`);
};
operator.on("exit", failOnExit);
await once(operator, "message");

async function order(what: Order): Promise<unknown> {
  const answer = once(operator, "message");
  operator.send(what);
  return (await answer)[0];
}

/** Both clocks advance in turns. */
async function pass(ms: number): Promise<void> {
  for (const end = clock.now() + ms; clock.now() < end;) {
    await clock.advance(stepMs);
    await order({ type: "advance", to: clock.now() });
  }
}

const kinds: readonly Kind[] = [
  CephCluster,
  CephObjectStore,
  CephBlockPool,
  CephClient,
  ObjectBucketClaim,
];

/** Lets time pass until `isDone` holds and all objects are Ready. */
async function until(what: string, isDone: () => boolean = () => true): Promise<void> {
  const deadline = clock.now() + 30 * minute;
  const waiting = () => kinds.flatMap((kind) => notReady(store, kind));
  do {
    if (clock.now() > deadline)
      throw new Error(
        `${what} has not ended in 30 minutes; not Ready: ${waiting().join("; ") || "nothing"}`,
      );
    await pass(stepMs);
  } while (!isDone() || waiting().length > 0);
}

function change<T extends KubeObject>(
  kind: Kind<T>,
  key: { readonly name: string },
  how: (object: T) => T,
): void {
  const found = store.get(kind, key);
  if (found === undefined) throw new Error(`${kind.kind} ${key.name} is gone`);
  store.change(kind, found, how);
}

/** A second CephCluster, and an application with a bucket. Their names are new in each hour. */
async function addNamespaces(hour: number): Promise<string[]> {
  const tenant = `tenant-${hour}`;
  const apps = `apps-${hour}`;
  makeCephNamespace(store, tenant);
  const spec = {
    cephVersion: { image: demoImages.new },
    dataDirHostPath: `/var/lib/${tenant}`,
    mon: { count: 1 },
  };
  store.create(CephCluster, objectOf(CephCluster, `${tenant}/${tenant}`, spec));
  store.create(
    CephClient,
    objectOf(CephClient, `${tenant}/client-${hour}`, { caps: { mon: "allow r" } }),
  );
  makeNamespace(store, apps);
  store.create(
    ObjectBucketClaim,
    objectOf(ObjectBucketClaim, `${apps}/data`, {
      storageClassName: "buckets",
      generateBucketName: apps,
    }),
  );
  await until("the creation of the namespaces");
  return [tenant, apps];
}

async function removeNamespaces(names: readonly string[]): Promise<void> {
  const left = () => names.flatMap((name) => store.get(Namespace, { name }) ?? []);
  for (const namespace of left()) store.remove(Namespace, namespace);
  await until("the deletion of the namespaces", () => left().length === 0);
}

async function flap(name: string): Promise<void> {
  for (const power of ["off", "on", "off", "on"]) {
    change(Node, { name }, (node) => ({
      ...node,
      metadata: {
        ...node.metadata,
        annotations: { ...node.metadata.annotations, [powerAnnotation]: power },
      },
    }));
    await pass(minute);
  }
  await until(`the flapping of ${name}`);
}

async function drain(name: string): Promise<void> {
  const draining = drainNode(cluster.sim.store, clock, name);
  await pass(3 * minute);
  if (!draining.isDone())
    throw new Error(`the drain of ${name} is refused: ${draining.refused().join("; ")}`);
  cordon(store, name, false);
  await until(`the drain of ${name}`);
}

async function update(version: string): Promise<void> {
  change(CephCluster, demoKey, (found) => ({
    ...found,
    spec: { ...found.spec, cephVersion: { image: `quay.io/ceph/ceph:v${version}` } },
  }));
  await until(`the update to ${version}`, () =>
    [...(cluster.sim.ceph.state()?.osds.values() ?? [])].every((osd) => osd.version === version),
  );
}

async function liveThrough(hour: number): Promise<Holdings> {
  const end = clock.now() + 60 * minute;
  const node = `node${(hour % nodes) + 1}`;
  await removeNamespaces(await addNamespaces(hour));
  await flap(node);
  await drain(node);
  cluster.server.dropConnections();
  await update(`20.2.${4 + hour}`);
  await pass(end - clock.now());
  cluster.sim.ceph.clearCommands();
  return (await order({ type: "measure" })) as Holdings;
}

store.create(CephCluster, demoCluster(nodes, demoImages.new));
store.create(CephBlockPool, objectOf(CephBlockPool, "blocks", { replicated: { size: 3 } }));
store.create(CephObjectStore, objectOf(CephObjectStore, "my-store", storeSpec(3)));
store.create(StorageClass, bucketClass("buckets", "Delete"));
await until("the bring-up");

const print = (cells: readonly (string | number)[]) =>
  process.stdout.write(`${cells.map((cell) => String(cell).padStart(11)).join("")}\n`);
print([
  "hour",
  "RSS MB",
  "private MB",
  "heap MB",
  "data MB",
  "timers",
  "listeners",
  "handles",
  "passes",
]);
const measured: Holdings[] = [];
for (let hour = 1; hour <= hours; hour += 1) {
  const now = await liveThrough(hour);
  measured.push(now);
  const memory = [now.rssMb, now.privateMb, now.heapMb, now.dataMb].map((mb) => mb.toFixed(1));
  print([hour, ...memory, now.timers, now.listeners, now.handles, now.passes]);
}
operator.off("exit", failOnExit).disconnect();
await cluster.close();

/** In fewer hours, an idle connection more or less would look like a leak. */
const fewestHoursForCounts = 12;

/**
 * Counts go up and down with the idle connections, and private memory with V8's spare pages; a leak
 * raises even their minimum.
 */
function growthOf(what: keyof Holdings): number {
  const counts = measured.map((each) => each[what]);
  const third = Math.ceil(hours / 3);
  return Math.min(...counts.slice(-third)) - Math.max(...counts.slice(0, third));
}
const sinceFirstHour = (what: keyof Holdings): number =>
  (measured.at(-1)?.[what] ?? 0) - (measured[0]?.[what] ?? 0);
const grown = [
  ...(sinceFirstHour("heapMb") > mostGrowth.heapMb
    ? [`the heap, by more than ${mostGrowth.heapMb} MB`]
    : []),
  ...(sinceFirstHour("dataMb") > mostGrowth.dataMb
    ? [`the heap without code, by more than ${mostGrowth.dataMb} MB`]
    : []),
  ...(growthOf("privateMb") > mostGrowth.privateMb
    ? [`the private memory, by more than ${mostGrowth.privateMb} MB`]
    : []),
  ...(["timers", "listeners", "handles"] as const).filter(
    (what) => hours >= fewestHoursForCounts && growthOf(what) > 0,
  ),
];
const fine =
  hours >= fewestHoursForCounts
    ? "nothing has grown"
    : `the memory is within its limits; counts are judged after ${fewestHoursForCounts} hours`;
process.stdout.write(grown.length === 0 ? `${fine}\n` : `grown: ${grown.join(", ")}\n`);
process.exitCode = grown.length === 0 ? 0 : 1;
