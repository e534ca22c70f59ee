import { describe, expect, test } from "@jest/globals";
import { goBack, runFor } from "../../../../../test/support/go-back.ts";
import {
  change,
  cutPower,
  keyOf,
  monsOf,
  request,
  restorePower,
  sayOf,
  startWith,
} from "../../../../../test/support/mon-world.ts";
import {
  createTestWorld,
  type TestWorld,
  type TestWorldState,
} from "../../../../../test/support/test-world.ts";
import {
  ConfigMap,
  Deployment,
  Job,
  type Kube,
  KubeError,
  Node,
} from "../../../../library/kube/index.ts";
import { createReconciler } from "../../../reconciler/create-reconciler.ts";
import type { OperatorDependencies } from "../../../reconciler/dependencies.ts";
import { clusterKind } from "../../kind.ts";
import { explainKept } from "./explain.ts";

const dayMs = 86_400_000;

async function replaceMon(world: TestWorld, id: string): Promise<void> {
  const annotations = { "mon.rook.io/replace": `yes-really-replace-mon-${id}` };
  await change(world, Deployment, `rook-ceph-mon-${id}`, { metadata: { annotations } });
  await runFor(world, 120);
  await world.settle();
}

let saved: Promise<TestWorldState> | undefined;

async function replaceAndWait(): Promise<TestWorldState> {
  const world = await startWith(4);
  await replaceMon(world, "b");
  await world.clock.advance(dayMs - 600_000);
  await world.settle();
  expect([storesOn(world, "node2"), await jobsOf(world)]).toEqual([["mon-b"], []]);
  await world.clock.advance(600_000);
  return world.save();
}

/** Four nodes. Mon b has left node2 a day ago, and no pass has seen that day end. */
async function aDayLater(): Promise<TestWorld> {
  return createTestWorld({ devices: {}, from: await (saved ??= replaceAndWait()) });
}

const storesOn = ({ folders }: TestWorld, node: string) =>
  [...folders.on(node).keys()].flatMap((path) => /mon-\w+$/.exec(path) ?? []);

const jobsOf = async (world: TestWorld) =>
  (await world.names(Job)).filter((name) => name.startsWith("rook-ceph-mon-removal"));

/** One pass with other clients. */
const passWith = (world: TestWorld, others: Partial<OperatorDependencies>) =>
  createReconciler(clusterKind, { ...world.dependencies, ...others }).reconcile(
    request,
    new AbortController().signal,
  );

/** What one pass asks of Ceph and of the API server. */
async function costsOfPass(world: TestWorld): Promise<string[]> {
  const { live } = world.dependencies;
  const reads: string[] = [];
  const counting: typeof live = {
    ...live,
    get: (kind, key) => live.get(kind, key).finally(() => reads.push(kind.kind)),
    list: (kind, which) => live.list(kind, which).finally(() => reads.push(kind.kind)),
  };
  const before = world.ceph.commands().length;
  await passWith(world, { live: counting });
  const commands = world.ceph.commands().slice(before);
  return [...reads, ...commands.map(({ prefix }) => prefix)].sort();
}

test("a day after a mon was replaced, its store is removed, and no other", async () => {
  const world = await aDayLater();
  world.folders.write("node3", "/var/lib/rook/mon-b", "the fsid of another cluster");

  await world.reconcile(request);
  expect(await jobsOf(world)).toHaveLength(3);
  expect(await sayOf(world)).toMatchObject({ status: "True" });
  await world.settle();

  expect(["node1", "node2", "node3", "node4"].map((node) => storesOn(world, node))).toEqual([
    ["mon-a"],
    [],
    ["mon-b", "mon-c"],
    ["mon-d"],
  ]);
  expect(await jobsOf(world)).toHaveLength(4);
});

test("a cluster that has never replaced a mon starts no Job, and one that has then costs no more", async () => {
  const untouched = await startWith(4);
  const young = await costsOfPass(untouched);
  await untouched.clock.advance(dayMs);
  await untouched.settle();
  const cleaned = await aDayLater();
  await cleaned.settle();

  expect(await jobsOf(untouched)).toEqual([]);
  expect([await costsOfPass(untouched), await costsOfPass(cleaned)]).toEqual([young, young]);
});

test("the nodes are visited again after the next replacement, and a deleted node loses its Job", async () => {
  const world = await aDayLater();
  await world.settle();
  await replaceMon(world, "d");
  await world.clock.advance(dayMs);
  await world.settle();
  expect(storesOn(world, "node4")).toEqual([]);

  await world.kube.delete(Node, { name: "node4" });
  await world.settle();

  expect(await jobsOf(world)).not.toContain("rook-ceph-mon-removal-node4");
});

test("a node that is down gets its Job when it returns", async () => {
  const world = await aDayLater();
  await world.settle();
  await replaceMon(world, "d");
  await cutPower(world, "node4");
  await world.clock.advance(dayMs);
  await world.settle();
  expect(storesOn(world, "node4")).toEqual(["mon-d"]);

  await restorePower(world, "node4");
  await runFor(world, 60);

  expect(storesOn(world, "node4")).toEqual([]);
});

describe("the operator checks again just before, and starts no Job", () => {
  /** A pass in which something happens just before the live check, and so after the cached one. */
  async function passAfter(world: TestWorld, happen: () => Promise<unknown>) {
    const { live } = world.dependencies;
    const list: typeof live.list = async (kind, which) => {
      if (kind.kind === Job.kind) await happen();
      return live.list(kind, which);
    };
    await passWith(world, { live: { ...live, list } });
  }

  test("if a recovery has begun", async () => {
    const world = await aDayLater();
    const pause = { apiVersion: "v1", kind: "ConfigMap", metadata: keyOf("jackdaw-recovery") };

    await passAfter(world, () => world.kube.create(ConfigMap, pause));

    expect(await jobsOf(world)).toEqual([]);
  });

  test("if a mon has left the quorum", async () => {
    const world = await aDayLater();

    await passAfter(world, async () => {
      await change(world, Deployment, "rook-ceph-mon-a", { spec: { replicas: 0 } });
      await world.clock.advance(20_000);
    });

    expect(await jobsOf(world)).toEqual([]);
  });

  test("if the former mon has a Deployment again", async () => {
    const world = await aDayLater();
    const { metadata, spec } = (await world.kube.get(Deployment, keyOf("rook-ceph-mon-a"))) ?? {};
    const restored = {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { ...keyOf("rook-ceph-mon-b"), labels: { ...metadata?.labels, mon: "b" } },
      spec: { ...spec, replicas: 0 },
    } as Deployment;

    await passAfter(world, () => world.kube.create(Deployment, restored));

    expect(await jobsOf(world)).toEqual([]);
  });
});

test("a Job that has not ended is deleted once the check no longer holds", async () => {
  const world = await aDayLater();
  await world.reconcile(request);
  await world.ceph.admin().command({ prefix: "osd new", uuid: crypto.randomUUID() });

  await world.reconcile(request);

  expect(await jobsOf(world)).toEqual([]);
});

test("a Job that Kubernetes refuses is a remark of a Ready cluster", async () => {
  const world = await aDayLater();
  const { kube } = world.dependencies;
  const refusal = new KubeError("forbidden", "admission webhook denied the request");
  const apply: Kube["apply"] = (kind, object, how) =>
    kind.kind === Job.kind ? Promise.reject(refusal) : kube.apply(kind, object, how);

  await passWith(world, { kube: { ...kube, apply } });

  expect(await sayOf(world)).toMatchObject({ status: "True" });
  expect(JSON.stringify((await world.cluster()).status)).toContain(
    "The stores of former mons may remain on their nodes",
  );
});

test("a store that a Job has kept is named with the reason", () => {
  const answer = JSON.stringify({ removed: [], kept: [["b", "unreadable"]] });

  expect(explainKept({ name: "job", hostname: "node2", answer }, "/var/lib/rook")).toEqual([
    expect.stringMatching(/^\/var\/lib\/rook\/mon-b on node node2 .* its fsid cannot be read/),
  ]);
});

test.each([
  ["four nodes", 4, {}],
  ["three nodes", 3, {}],
  ["three nodes on the host network", 3, { network: { provider: "host" } }],
] as const)(
  "on %s, a restore of etcd that brings back a mon without its store ends with three mons",
  async (_, nodes, spec) => {
    const world = await startWith(nodes, spec);
    const snapshot = world.save();
    await replaceMon(world, "a");
    await world.clock.advance(dayMs);
    await world.settle();
    expect(storesOn(world, "node1")).not.toContain("mon-a");

    // the mon joins before the first pass, between two passes, or not at all
    for (const timing of [{}, { readyMs: 12_000 }, { startMs: 30_000 }]) {
      const restored = await goBack(world, snapshot, { timing });
      await runFor(restored, 240);

      const { quorum, monmap, endpoints } = await monsOf(restored);
      expect([timing, quorum.length, monmap, endpoints]).toEqual([timing, 3, quorum, quorum]);
      expect(await sayOf(restored)).toMatchObject({ status: "True" });
    }
  },
);

test("after a restore of etcd, mons whose stores are all removed form no empty cluster", async () => {
  const world = await startWith(4);
  const snapshot = world.save();
  for (const id of ["a", "b", "c"]) await replaceMon(world, id);
  await world.clock.advance(dayMs);
  await world.settle();
  const stores = (of: TestWorld) => [1, 2, 3, 4].flatMap((n) => storesOn(of, `node${n}`)).sort();
  expect(stores(world)).toEqual(["mon-d", "mon-e", "mon-f"]);

  const restored = await goBack(world, snapshot);
  await runFor(restored, 120);

  expect(stores(restored)).toEqual(["mon-d", "mon-e", "mon-f"]);
});
