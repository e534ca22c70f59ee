import { describe, expect, test } from "@jest/globals";
import { exampleFilesystem } from "../../../test/support/example-filesystem.ts";
import { keyOf, objectOf } from "../../../test/support/store-objects.ts";
import {
  createSettledWorld,
  createTestWorld,
  type TestWorld,
  type TestWorldState,
} from "../../../test/support/test-world.ts";
import { decide } from "../../cli/diagnosis/decide.ts";
import { observe } from "../../cli/diagnosis/observe.ts";
import { Deployment, Job, type Kind, Node, Pod } from "../../library/kube/index.ts";
import { disksAnnotation, powerAnnotation } from "../../library/simkube/index.ts";
import { hangsAnnotation } from "../../simceph/pods/daemon-pods.ts";
import { CephBlockPool } from "../api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster } from "../api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../api/ceph-filesystem/ceph-filesystem.ts";
import { CephFilesystemSubVolumeGroup } from "../api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import { CephError } from "../ceph/ceph-error.ts";
import type { CephStatus } from "../ceph/commands/cluster.ts";

const namespace = "rook-ceph";
const options = { devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb", "sdc"] } };
const objects: readonly (readonly [Kind, string])[] = [
  [CephCluster, namespace],
  [CephBlockPool, "images"],
  [CephFilesystem, "myfs"],
  [CephFilesystemSubVolumeGroup, "group"],
];
const allReady = objects.map(() => "True");
const states = new Map<string, Promise<TestWorldState>>();

/** A world in which all objects are Ready. */
const start = () =>
  shared("ready", async () => {
    const world = await createTestWorld(options);
    await world.kube.create(
      CephBlockPool,
      objectOf(CephBlockPool, "images", { replicated: { size: 3 } }),
    );
    await world.kube.create(CephFilesystem, exampleFilesystem);
    await world.kube.create(
      CephFilesystemSubVolumeGroup,
      objectOf(CephFilesystemSubVolumeGroup, "group", { filesystemName: "myfs" }),
    );
    await world.settle();
    return world;
  });

/**
 * The same, over an hour after the disk of osd.3 has died: Ceph has marked it out, and the operator
 * has inspected its node again.
 */
const withDeadDisk = () =>
  shared("dead disk", async () => {
    const world = await start();
    await annotate(world, "node3", { [disksAnnotation]: "sdb" });
    for (const seconds of [20, 600, 3600, 20, 20]) await after(world, seconds);
    return world;
  });

async function shared(name: string, prepare: () => Promise<TestWorld>): Promise<TestWorld> {
  const state = states.get(name) ?? prepare().then((world) => world.save());
  states.set(name, state);
  const world = await createTestWorld({ ...options, from: await state });
  await world.clock.advance(100);
  return world;
}

/** The status of each object's condition Ready, after some time and one pass. */
async function after(world: TestWorld, seconds: number): Promise<unknown[]> {
  await world.clock.advance(seconds * 1000);
  await world.reconcile(keyOf(namespace));
  await world.reconcileOthers();
  return Promise.all(
    objects.map(async ([kind, name]) => (await world.conditionOf(kind, name, "Ready"))?.status),
  );
}

const annotate = ({ kube }: TestWorld, name: string, annotations: object) =>
  kube.mergePatch(Node, { name }, { metadata: { annotations } });
const look = async ({ kube, ceph, clock }: TestWorld) =>
  decide(await observe({ kube, connector: ceph, clock, namespace }));

/** Changes what Ceph says of its mgr and of all PGs, until the returned function is called. */
function pretend(
  world: TestWorld,
  { hasMgr = true, pgs }: { readonly hasMgr?: boolean; readonly pgs?: string },
): () => void {
  const since = new Date(world.clock.now()).toISOString();
  let isOver = false;
  world.ceph.surround(async (command, run) => {
    const answer = await run();
    if (isOver) return answer;
    if (command.prefix === "mgr dump") return { ...(answer as object), active_change: since };
    if (command.prefix === "pg dump_stuck" && pgs !== undefined) {
      const isStuck = String(command["stuckops"]) !== "inactive,stale" || !pgs.startsWith("active");
      const all = world.ceph
        .state()
        ?.pools.map(({ pool }) => ({ pgid: `${pool}.0`, state: pgs, up: [0, 1, 2] }));
      return { stuck_pg_stats: isStuck ? all : [] };
    }
    if (command.prefix !== "status") return answer;
    const { mgrmap, pgmap, ...rest } = answer as CephStatus;
    const pgs_by_state =
      pgs === undefined ? pgmap.pgs_by_state : [{ state_name: pgs, count: pgmap.num_pgs }];
    return { ...rest, mgrmap: { ...mgrmap, available: hasMgr }, pgmap: { ...pgmap, pgs_by_state } };
  });
  return () => {
    isOver = true;
  };
}

/** From now on, these daemons crash when they start. */
function breakDaemons({ sim }: TestWorld, ...ids: string[]): void {
  sim.faults.onStart((pod) =>
    ids.includes(daemonOf(pod)) ? { type: "crash", exitCode: 1 } : undefined,
  );
}

async function restart({ kube }: TestWorld, ...ids: string[]): Promise<void> {
  for (const pod of await kube.list(Pod))
    if (ids.includes(daemonOf(pod))) await kube.delete(Pod, keyOf(pod.metadata.name));
}

const daemonOf = ({ metadata: { labels } }: Pod) =>
  `${labels?.["ceph_daemon_type"]}.${labels?.["ceph_daemon_id"]}`;

describe("a dead disk", () => {
  test("is a warning once its OSD is out and all copies exist, and a fault in jackdaw status", async () => {
    const world = await withDeadDisk();

    expect(await after(world, 1)).toEqual(allReady);
    expect((await world.cluster()).status?.message).toMatch(
      /^Cluster created successfully; warning: it serves without osd\.3; osd\.3 on node3 is crash-looping .*yes-really-replace-osd-3$/,
    );
    expect(await look(world)).toMatchObject({
      state: "fault",
      problems: [{ summary: "osd.3 on node3 is crash-looping" }],
    });
  });

  test("is a fault in jackdaw status also if its Pod stays ready", async () => {
    const world = await start();
    const [pod] = await world.kube.list(Pod, { labels: { "ceph-osd-id": "3" } });
    await world.kube.mergePatch(Pod, keyOf(pod?.metadata.name ?? ""), {
      metadata: { annotations: { [hangsAnnotation]: "" } },
    });
    await after(world, 20);

    expect(await after(world, 700)).toEqual(allReady);
    expect(await look(world)).toMatchObject({ state: "fault" });
  });

  test("takes Ready away while its OSD is in, and while the PGs may not show the loss yet", async () => {
    const world = await start();
    await annotate(world, "node3", { [disksAnnotation]: "sdb" });
    pretend(world, { pgs: "active+clean" });
    expect(await after(world, 20)).toEqual(["False", "True", "True", "True"]);

    await world.ceph.admin().command({ prefix: "osd out", ids: ["3"] });
    expect((await after(world, 10))[0]).toBe("False");
    expect((await after(world, 60))[0]).toBe("True");
  });

  test.each([
    ["active+undersized+degraded+remapped+backfilling", "False"],
    ["active+remapped+backfilling", "True"],
  ])("with PGs that are %s makes Ready %s", async (pgs, status) => {
    const world = await withDeadDisk();
    pretend(world, { pgs });

    expect((await after(world, 1))[0]).toBe(status);
  });

  test.each([
    ["the last report of a mgr that is gone", { hasMgr: false }],
    ["the first report of a new mgr", { pgs: "unknown" }],
  ])("neither loses nor regains Ready by %s", async (_what, failover) => {
    const world = await withDeadDisk();
    const readyWhile = async (seen: Parameters<typeof pretend>[1]) => {
      const end = pretend(world, seen);
      const [ready] = await after(world, 1);
      end();
      return ready;
    };

    expect(await readyWhile(failover)).toBe("True");
    expect(await readyWhile({ pgs: "active+undersized" })).toBe("False");
    expect(await readyWhile(failover)).toBe("False");
    expect(await readyWhile({})).toBe("True");
  });

  test("does not regain Ready by the report that the mons repeat until a new mgr has its own", async () => {
    const world = await withDeadDisk();
    const end = pretend(world, { pgs: "active+undersized" });
    await after(world, 1);
    end();
    world.ceph.surround(async ({ prefix }, run) =>
      prefix === "pg stat" ? { pg_ready: false } : run(),
    );

    expect((await after(world, 1))[0]).toBe("False");
  });

  test("takes Ready away if its OSD was out before, and no mgr says whether it still had copies", async () => {
    const world = await start();
    await world.ceph.admin().command({ prefix: "osd out", ids: ["3"] });
    expect((await after(world, 20))[0]).toBe("True");

    pretend(world, { hasMgr: false });
    await annotate(world, "node3", { [disksAnnotation]: "sdb" });
    expect((await after(world, 20))[0]).toBe("False");
  });

  test("does not hide a mon that is out of quorum", async () => {
    const world = await withDeadDisk();
    breakDaemons(world, "mon.b");
    await restart(world, "mon.b");
    await after(world, 20);

    expect(await world.condition("Ready")).toMatchObject({
      status: "False",
      reason: "StartingMons",
    });
  });

  test("is not missed once it has returned, although the last inspection lacks it", async () => {
    const world = await start();
    await annotate(world, "node3", { [disksAnnotation]: "sdb" });
    for (const job of await world.kube.list(Job, { labels: { app: "rook-ceph-osd-prepare" } }))
      await world.kube.delete(Job, keyOf(job.metadata.name), { propagationPolicy: "Background" });
    for (const seconds of [20, 20, 20, 20]) await after(world, seconds);
    expect((await world.cluster()).status?.message).toContain("sdc does not exist on this node");

    await annotate(world, "node3", { [disksAnnotation]: "sdb sdc" });
    await restart(world, "osd.3");
    await after(world, 20);

    expect(await after(world, 20)).toEqual(allReady);
    expect((await world.cluster()).status?.message).toBe("Cluster created successfully");
  });

  test.each([
    ["in addition to the dead one", withDeadDisk, ["sdb", "sdc", "sdx"]],
    ["instead of one whose OSD runs", start, ["sdb", "sdx"]],
  ])("does not excuse a missing device that the spec names %s", async (_how, begin, names) => {
    const world = await begin();
    const nodes = (await world.cluster()).spec.storage?.nodes?.map((node) =>
      node.name === "node3" ? { ...node, devices: names.map((name) => ({ name })) } : node,
    );
    await world.kube.mergePatch(CephCluster, keyOf(namespace), { spec: { storage: { nodes } } });
    for (const seconds of [1, 20, 20]) await after(world, seconds);

    expect(await world.condition("Ready")).toMatchObject({
      status: "False",
      reason: "DevicesRefused",
    });
  });
});

test("a dead node is a warning once the other nodes have its mon and all copies", async () => {
  const world = await createSettledWorld({
    nodes: 4,
    devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"], node4: ["sdb"] },
  });
  await annotate(world, "node3", { [powerAnnotation]: "off" });
  for (const seconds of [60, 700, 20, 20, 20, 3600, 20, 20, 600, 20]) await after(world, seconds);

  expect(await world.condition("Ready")).toMatchObject({
    status: "True",
    message: expect.stringContaining("it serves without osd.2"),
  });
});

describe.each([
  {
    daemon: "mgr.b",
    other: "mgr.a",
    index: 0,
    change: { resources: { mgr: { requests: { cpu: "100m" } } } },
  },
  {
    daemon: "mds.myfs-b",
    other: "mds.myfs-a",
    index: 2,
    change: { metadataServer: { resources: { requests: { cpu: "100m" } } } },
  },
])("the standby $daemon", ({ daemon, other, index, change }) => {
  const [kind, name] = objects[index] ?? [CephCluster, ""];

  test("takes Ready from nothing while it restarts", async () => {
    const world = await start();
    await restart(world, daemon);

    for (const seconds of [0, 0.1, 0.5, 1, 2, 5, 15])
      expect(await after(world, seconds)).toEqual(allReady);
    expect(world.events().filter(({ reason }) => reason === "AtRisk")).toEqual([]);
  });

  test("is a warning if it has served and crashes now, but not with a Pod that has never served", async () => {
    const world = await start();
    breakDaemons(world, daemon);
    await restart(world, daemon);

    expect(await after(world, 60)).toEqual(allReady);
    expect((await world.conditionOf(kind, name, "Ready"))?.message).toMatch(
      `; warning: it serves without ${daemon}; `,
    );
    expect(await look(world)).toMatchObject({
      state: "fault",
      problems: [{ summary: expect.stringContaining("is crash-looping") }],
    });

    await world.kube.mergePatch(kind, keyOf(name), { spec: change });
    for (const seconds of [0, 0.1, 1, 20, 60])
      expect((await after(world, seconds))[index]).toBe("False");
  });

  test("is missed once the other one crashes too", async () => {
    const world = await start();
    breakDaemons(world, daemon, other);
    await restart(world, daemon, other);

    expect((await after(world, 60))[index]).toBe("False");
  });
});

describe("while all OSDs are up", () => {
  test.each([
    ["peering", "False"],
    ["stale+active+clean", "False"],
    ["undersized+peered", "True"],
  ])("PGs of all pools that are stuck %s make the CephCluster's Ready %s", async (pgs, status) => {
    const world = await start();
    pretend(world, { pgs });

    expect(await after(world, 1)).toEqual([status, "False", "False", "False"]);
  });

  test("unfound objects are a warning, and a fault in jackdaw status", async () => {
    const world = await start();
    pretend(world, { pgs: "active+recovery_unfound+degraded" });

    expect(await after(world, 1)).toEqual(allReady);
    for (const [kind, name] of objects)
      expect((await world.conditionOf(kind, name, "Ready"))?.message).toContain(
        "; warning: Ceph cannot find some objects of pool",
      );
    const { problems } = await look(world);
    expect(problems.filter(({ severity }) => severity !== "note")).toMatchObject([
      { severity: "fault", code: "ObjectsUnfound" },
    ]);
  });

  test("a pool with several roots stays Ready while Ceph fills the OSDs that its rule has found", async () => {
    const world = await start();
    for (const osd of world.ceph.state()?.osds.values() ?? [])
      osd.deviceClass = osd.id === 3 ? "ssd" : "hdd";
    const replicated = {
      size: 3,
      hybridStorage: { primaryDeviceClass: "ssd", secondaryDeviceClass: "hdd" },
    };
    await world.kube.create(CephBlockPool, objectOf(CephBlockPool, "hybrid", { replicated }));
    await after(world, 1);
    pretend(world, { pgs: "active+undersized+degraded+remapped+backfill_wait" });
    await after(world, 5);

    expect(await world.conditionOf(CephBlockPool, "hybrid", "Ready")).toMatchObject({
      status: "True",
    });
  });
});

describe("without an active mgr", () => {
  test("all objects stay Ready while a new mgr knows no PG, but not if that lasts", async () => {
    const world = await start();
    pretend(world, { pgs: "unknown" });

    expect(await after(world, 30)).toEqual(allReady);
    expect(await after(world, 40)).toEqual(["True", "False", "False", "False"]);
  });

  test("all objects stay Ready if PGs peer while the mgr is silent", async () => {
    const world = await start();
    pretend(world, { pgs: "peering" });
    world.ceph.intercept(({ prefix }) => {
      if (prefix === "pg dump_stuck") throw new CephError("timedOut", prefix, "no answer");
    });

    expect(await after(world, 1)).toEqual(allReady);
  });

  test("no object regains Ready if its PGs were inactive", async () => {
    const world = await start();
    const end = pretend(world, { pgs: "down" });
    await after(world, 1);
    end();
    pretend(world, { pgs: "down", hasMgr: false });

    expect(await after(world, 1)).not.toContain("True");
  });

  test("all objects stay Ready while the standby takes over, also with a dead disk", async () => {
    const world = await withDeadDisk();
    world.ceph.setPace({ reportMs: 10_000 });
    await restart(world, `mgr.${world.ceph.state()?.mgrs[0]?.name}`);

    for (const seconds of [0, 0.5, 1, 2, 5, 15])
      expect(await after(world, seconds)).toEqual(allReady);
  });

  test("all objects stay Ready during a failover, and only the CephCluster reports one that does not end", async () => {
    const world = await start();
    pretend(world, { hasMgr: false });

    expect(await after(world, 30)).toEqual(allReady);
    expect(await after(world, 120)).toEqual(["False", "True", "True", "True"]);
  });

  test("a subvolume group is not Ready with a new spec", async () => {
    const world = await start();
    pretend(world, { hasMgr: false });
    await world.kube.mergePatch(CephFilesystemSubVolumeGroup, keyOf("group"), {
      spec: { quota: "1Gi" },
    });

    expect(await after(world, 1)).toEqual(["True", "True", "True", "False"]);
  });
});

test("the cluster is not Ready while PGs lack the copies of a dead OSD that has left the spec with its Deployment", async () => {
  const world = await createSettledWorld({
    devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] },
  });
  const nodes = ["node1", "node2"].map((name) => ({ name, devices: [{ name: "sdb" }] }));
  await world.kube.mergePatch(CephCluster, keyOf(namespace), { spec: { storage: { nodes } } });
  await world.kube.delete(Deployment, keyOf("rook-ceph-osd-2"));

  await world.settle();

  expect(await world.condition("Ready")).toMatchObject({
    status: "False",
    message: expect.stringContaining("osd.2 is down without"),
  });
});
