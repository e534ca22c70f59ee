import { describe, expect, test } from "@jest/globals";
import { cutPower, live } from "../../../../../test/support/mon-world.ts";
import { createSettledWorld, type TestWorld } from "../../../../../test/support/test-world.ts";
import { Deployment, Node, Pod } from "../../../../library/kube/kinds.ts";
import { disksAnnotation } from "../../../../library/simkube/controllers/nodes.ts";
import { hangsAnnotation } from "../../../../simceph/pods/daemon-pods.ts";
import { CephCluster, type CephClusterSpec } from "../../../api/ceph-cluster/ceph-cluster.ts";
import { CephError } from "../../../ceph/ceph-error.ts";
import { markOsdsOut } from "../../../ceph/commands/osd.ts";

const key = { namespace: "rook-ceph", name: "rook-ceph" };
const nodes = ["node1", "node2", "node3"];
const devices = (...names: string[]) => Object.fromEntries(nodes.map((node) => [node, names]));

async function readyCluster(
  disks: readonly string[],
  spec: CephClusterSpec = {},
): Promise<TestWorld> {
  const world = await createSettledWorld({ devices: devices(...disks), spec });
  expect(await world.condition("Ready")).toMatchObject({ status: "True" });
  return world;
}

const edit = (world: TestWorld, spec: CephClusterSpec) =>
  world.kube.mergePatch(CephCluster, key, { spec });
const moreMemory: CephClusterSpec = { resources: { osd: { requests: { memory: "4Gi" } } } };
const messageOf = async (world: TestWorld) => (await world.cluster()).status?.message ?? "";

/** Adds a pool whose PGs all have the same state. */
function addPool(world: TestWorld, pool_name: string, size: number, min_size: number): void {
  const pools = world.ceph.state()?.pools;
  const [first] = pools ?? [];
  if (pools === undefined || first === undefined) throw new Error("there is no pool yet");
  pools.push({ ...first, pool: pools.length + 1, pool_name, size, min_size, pg_num: 8 });
}

/**
 * Runs passes until `ends` is true for the message; returns the updated OSDs of each pass that
 * updated any.
 */
async function batchesUntil(
  world: TestWorld,
  ends: (message: string) => boolean,
): Promise<string[][]> {
  const batches: string[][] = [];
  for (let round = 0; round < 300; round += 1) {
    const before = world.kube.writes().length;
    await world.reconcile(key);
    const changed = world.kube.writes().slice(before);
    const osds = changed
      .filter(
        ({ verb, kind, name }) =>
          verb === "apply" && kind === "Deployment" && name.includes("-osd-"),
      )
      .map(({ name }) => name.replace("rook-ceph-", ""));
    if (osds.length > 0) batches.push(osds);
    if (ends(await messageOf(world))) return batches;
    await world.clock.advance(1000);
  }
  throw new Error(`never so; last: ${await messageOf(world)}`);
}

const isReady = (message: string) => message.startsWith("Cluster created successfully");

describe("an update of OSDs", () => {
  test("changes an OSD that runs but has long been down: it may never come up otherwise", async () => {
    const world = await readyCluster(["sdb"]);
    const { ceph } = world;
    await ceph.admin().command({ prefix: "osd set", key: "noup" });
    const [pod] = await world.kube.list(Pod, {
      labels: { app: "rook-ceph-osd", "ceph-osd-id": "0" },
    });
    await world.kube.delete(Pod, { namespace: key.namespace, name: pod?.metadata.name ?? "" });
    await world.clock.advance(30_000);
    await edit(world, moreMemory);
    await world.reconcile(key);
    const memory = async () =>
      (await world.kube.get(Deployment, { namespace: key.namespace, name: "rook-ceph-osd-0" }))
        ?.spec?.template.spec?.containers[0]?.resources;
    expect(await memory()).toBeUndefined();

    await world.clock.advance(60_000);
    await world.reconcile(key);
    expect(await memory()).toEqual(moreMemory.resources?.["osd"]);
  });

  test("waits for an OSD that went down just now, however long its Pod has been ready", async () => {
    const world = await readyCluster(["sdb"]);
    await world.clock.advance(600_000);
    await world.ceph.admin().command({ prefix: "osd set", key: "noup" });
    const state = world.ceph.state();
    const osd = state?.osds.get(0);
    if (state === undefined || osd === undefined) throw new Error("there is no OSD yet");
    const now = world.clock.now();
    state.osdEpoch++;
    state.osdEpochs.set(state.osdEpoch, now);
    Object.assign(osd, { up: false, downAt: state.osdEpoch, downStamp: now });
    await edit(world, moreMemory);
    await world.reconcile(key);

    expect(
      world.kube
        .writes()
        .filter(({ kind, name }) => kind === "Deployment" && name === "rook-ceph-osd-0"),
    ).toEqual([]);
  });

  test("changes OSDs that have long been down with few questions, however many they are", async () => {
    const world = await readyCluster(["sdb", "sdc", "sdd", "sde"]);
    await world.clock.advance(600_000);
    await world.ceph.admin().command({ prefix: "osd set", key: "noup" });
    const state = world.ceph.state();
    if (state === undefined) throw new Error("there is no cluster");
    // one after another, the last two just now
    for (let id = 0; id < 8; id += 1) {
      const downStamp = world.clock.now() - (id < 6 ? 500_000 - id * 1000 : 0);
      state.osdEpoch += 1;
      state.osdEpochs.set(state.osdEpoch, downStamp);
      Object.assign(state.osds.get(id) ?? {}, { up: false, downAt: state.osdEpoch, downStamp });
    }
    const questions = async () => {
      const before = world.ceph.commands().length;
      await world.reconcile(key);
      return world.ceph
        .commands()
        .slice(before)
        .filter(({ prefix, ...args }) => prefix === "osd dump" && "epoch" in args).length;
    };
    const others = await questions();
    expect(others).toBeLessThanOrEqual(4);

    const before = world.kube.writes().length;
    await edit(world, moreMemory);
    expect((await questions()) - others).toBeLessThanOrEqual(4);
    const changed = world.kube.writes().slice(before);
    expect(changed.flatMap(({ kind, name }) => (kind === "Deployment" ? name : [])).sort()).toEqual(
      [0, 1, 2, 3, 4, 5].map((id) => `rook-ceph-osd-${id}`),
    );
  });

  test("does not wait for the clock of a node that is ahead", async () => {
    const world = await readyCluster(["sdb"]);
    const [pod] = await world.kube.list(Pod, {
      labels: { app: "rook-ceph-osd", "ceph-osd-id": "2" },
    });
    const lastTransitionTime = new Date(world.clock.now() + 3_600_000).toISOString();
    const conditions = pod?.status?.conditions?.map((each) =>
      each.type === "Ready" ? { ...each, lastTransitionTime } : each,
    );
    const pods = { namespace: key.namespace, name: pod?.metadata.name ?? "" };
    await world.kube.mergePatch(Pod, pods, { status: { conditions } }, { subresource: "status" });
    await edit(world, moreMemory);
    await world.reconcile(key);

    expect(await messageOf(world)).toMatch(/^Updating OSDs: 0 of 3; osd\.0/);
    expect(await messageOf(world)).not.toContain("settling");
  });

  test("runs in batches of one host, starting with a single OSD, with few questions", async () => {
    const world = await readyCluster(["sdb", "sdc", "sdd", "sde"]);
    const hostOf = async (name: string) =>
      (await world.kube.get(Deployment, { namespace: key.namespace, name: `rook-ceph-${name}` }))
        ?.metadata.labels?.["topology-location-host"] ?? "";
    await edit(world, moreMemory);

    const batches = await batchesUntil(world, isReady);

    expect(batches.map((batch) => batch.length)).toEqual([1, 3, 4, 4]);
    expect(batches.flat().length).toBe(new Set(batches.flat()).size);
    for (const batch of batches) expect(new Set(await Promise.all(batch.map(hostOf))).size).toBe(1);
    expect(world.ceph.commands().filter(({ prefix }) => prefix === "osd ok-to-stop")).toHaveLength(
      4,
    );
  });

  test("updates no more OSDs together than osdMaxUpdatesInParallel allows", async () => {
    const world = await readyCluster(["sdb", "sdc", "sdd", "sde"], {
      storage: {
        osdMaxUpdatesInParallel: 2,
        nodes: nodes.map((name) => ({
          name,
          devices: ["sdb", "sdc", "sdd", "sde"].map((device) => ({ name: device })),
        })),
      },
    });
    await edit(world, moreMemory);

    const batches = await batchesUntil(world, isReady);

    expect(Math.max(...batches.map((batch) => batch.length))).toBe(2);
  });

  test.each([
    ["root", [1, 1, 2, 2]],
    ["rack", [1, 1, 1, 1, 1, 1]],
  ])("with osdUpdateFailureDomain %s, updates batches of %j", async (type, sizes) => {
    const world = await readyCluster(["sdb", "sdc"]);
    await edit(world, { ...moreMemory, storage: { osdUpdateFailureDomain: type } });

    const batches = await batchesUntil(world, isReady);

    expect(batches.map((batch) => batch.length)).toEqual(sizes);
  });

  test("names the pool that blocks it, and continues after the pool is fixed", async () => {
    const world = await readyCluster(["sdb"]);
    addPool(world, "rbd", 2, 2);
    await edit(world, moreMemory);

    await world.settle();

    expect(await world.condition("Ready")).toMatchObject({
      status: "False",
      reason: "UpdatingOSDs",
      message:
        "Updating OSDs: 0 of 3; osd.0 waits: Ceph says it is not ok to stop: 8 PGs of pool rbd (size 2, min_size 2) would become inactive; raise its size or lower min_size; warning: the loss of one node can stop pool rbd, because min_size equals size; run ceph osd pool set rbd size 3 && ceph osd pool set rbd min_size 2 [DependsOnOneNode=minSize]",
    });
    const pools = world.ceph.state()?.pools ?? [];
    const [last] = pools.splice(-1, 1);
    if (last !== undefined) pools.push({ ...last, min_size: 1 });
    await batchesUntil(world, isReady);
  });

  test("asks an mgr that does not answer only once in a pass, and reports it", async () => {
    const world = await readyCluster(["sdb", "sdc", "sdd"]);
    await edit(world, moreMemory);
    await batchesUntil(world, (message) =>
      message.includes("osd.1 waits: PG states are still settling"),
    );
    const isStop = ({ prefix }: { prefix: string }) => prefix === "osd ok-to-stop";
    const before = world.ceph.commands().filter(isStop).length;
    const end = world.ceph.intercept((command, when) => {
      if (isStop(command) && when === "before")
        throw new CephError("timedOut", command.prefix, "no answer within 5 s");
    });
    await world.clock.advance(7000);

    await world.reconcile(key);

    expect(await messageOf(world)).toBe(
      "Updating OSDs: 1 of 9; osd.1 waits: the active mgr does not answer whether it is safe to stop: no answer within 5 s",
    );
    expect(world.ceph.commands().filter(isStop).length - before).toBe(1);
    end();
    await batchesUntil(world, isReady);
  });

  test("continues after a timeout if the user allows it, one OSD after another", async () => {
    const world = await readyCluster(["sdb", "sdc"], {
      continueUpgradeAfterChecksEvenIfNotHealthy: true,
      waitTimeoutForHealthyOSDInMinutes: 3,
    });
    addPool(world, "rbd", 2, 2);
    await edit(world, moreMemory);

    await batchesUntil(world, (message) =>
      message.includes("continueUpgradeAfterChecksEvenIfNotHealthy"),
    );
    const began = world.clock.now();
    const [first] = await batchesUntil(world, (message) =>
      message.startsWith("Updating OSDs: 1 of 6"),
    );

    expect(first).toEqual(["osd-0"]);
    expect(world.clock.now() - began).toBeGreaterThan(60_000);
    await batchesUntil(world, (message) =>
      /^Updating OSDs: 1 of 6.*it will be restarted anyway/.test(message),
    );
  });

  test("does not ask Ceph if the user disables that, and still updates one OSD after another", async () => {
    const world = await readyCluster(["sdb"], { skipUpgradeChecks: true });
    addPool(world, "rbd", 2, 2);
    await edit(world, moreMemory);

    const batches = await batchesUntil(world, isReady);

    expect(batches).toEqual([["osd-0"], ["osd-1"], ["osd-2"]]);
    expect(world.ceph.commands().map(({ prefix }) => prefix)).not.toContain("osd ok-to-stop");
  });

  test("waits for clean PGs if the user requests it", async () => {
    const world = await readyCluster(["sdb"], { upgradeOSDRequiresHealthyPGs: true });
    addPool(world, "wide", 4, 1);
    await edit(world, moreMemory);

    await world.settle();

    expect(await messageOf(world)).toBe(
      "Updating OSDs: 0 of 3; osd.0 waits: 8 PGs are not clean (8 active+undersized), and upgradeOSDRequiresHealthyPGs is set",
    );
  });

  test("skips an OSD that a user works on, and reports it at the end", async () => {
    const world = await readyCluster(["sdb"], {
      cephVersion: { image: "quay.io/ceph/ceph:v20.2.1" },
    });
    const name = { namespace: key.namespace, name: "rook-ceph-osd-1" };
    await world.kube.mergePatch(Deployment, name, {
      metadata: { labels: { "ceph.rook.io/do-not-reconcile": "true" } },
    });
    await edit(world, { cephVersion: { image: "quay.io/ceph/ceph:v20.2.4" } });

    const batches = await batchesUntil(world, (message) =>
      message.includes("it is not reconciled"),
    );

    expect(batches).toEqual([["osd-0"], ["osd-2"]]);
    expect(await messageOf(world)).toBe(
      "Updating OSDs: osd.1 waits: it is not reconciled and stays at 20.2.1; remove its label ceph.rook.io/do-not-reconcile, or end its maintenance. Also, osd.1 is not reconciled (label ceph.rook.io/do-not-reconcile)",
    );
    expect(world.ceph.state()?.requireOsdRelease).toBe("tentacle");
  });

  test("stops after it has killed two OSDs", async () => {
    const world = await readyCluster(["sdb", "sdc"]);
    await edit(world, moreMemory);

    for (const [index, id] of ["0", "1"].entries()) {
      await batchesUntil(world, (message) => message.includes(`osd.${id} is being changed`));
      await pullDiskOf(world, id);
      const said = await batchesUntil(
        world,
        (message) => message.includes(`osd.${id} on node`) && message.includes("no device"),
      ).then(() => messageOf(world));
      expect(said).toMatch(new RegExp(`^Updating OSDs: 0 of 6, ${5 - index} of 6 up; osd`));
      // Ceph has copied its data elsewhere by now
      await markOsdsOut(world.ceph.admin(), [Number(id)]);
    }
    await batchesUntil(world, (message) => message.includes("did not come back"));
    await world.settle();

    const changed = (
      await world.kube.list(Deployment, { labels: { app: "rook-ceph-osd" } })
    ).filter(
      (each) => each.spec?.template.spec?.containers[0]?.resources?.requests?.["memory"] === "4Gi",
    );
    expect(
      changed.map(({ metadata }) => metadata.name).toSorted((a = "", b = "") => a.localeCompare(b)),
    ).toEqual(["rook-ceph-osd-0", "rook-ceph-osd-1"]);
  });

  test("stops after two OSDs that run and never come up, also after their Pods were replaced", async () => {
    const world = await readyCluster(["sdb", "sdc", "sdd", "sde"]);
    const hanging = async () =>
      (await world.kube.list(Pod)).filter(
        ({ metadata }) => metadata.annotations?.[hangsAnnotation] !== undefined,
      );
    await edit(world, { annotations: { osd: { [hangsAnnotation]: "true" } } });

    await live(world, 1400);
    for (const { metadata } of await hanging())
      await world.kube.delete(Pod, { ...key, name: metadata.name });
    await world.clock.advance(10_000);
    await live(world, 60);

    expect(await hanging()).toHaveLength(2);
    expect(await messageOf(world)).toContain("OSDs updated earlier did not come back");
  });

  test("takes no further OSD with a fix that leaves two OSDs running but down", async () => {
    const world = await readyCluster(["sdb", "sdc", "sdd", "sde"]);
    await edit(world, { annotations: { osd: { [hangsAnnotation]: "true" } } });
    await live(world, 1400);

    await edit(world, moreMemory);
    await live(world, 900);

    const hanging = (await world.kube.list(Pod)).filter(
      ({ metadata }) => metadata.annotations?.[hangsAnnotation] !== undefined,
    );
    expect(hanging).toHaveLength(2);
  });

  test.each([
    ["long after their last update", true],
    ["soon after their creation", false],
  ])("is not held by OSDs with other settings that have died %s", async (_when, wereUpdated) => {
    const ownMemory = (memory: string): CephClusterSpec => ({
      storage: {
        nodes: [
          ...nodes.map((name) => ({ name, devices: [{ name: "sdb" }] })),
          {
            name: "node4",
            devices: [{ name: "sdb" }, { name: "sdc" }],
            resources: { requests: { memory } },
          },
        ],
      },
    });
    const all = { ...devices("sdb"), node4: ["sdb", "sdc"] };
    const world = await createSettledWorld({ nodes: 4, devices: all, spec: ownMemory("2Gi") });
    if (wereUpdated) {
      await edit(world, ownMemory("3Gi"));
      await batchesUntil(world, isReady);
      await world.clock.advance(3_600_000);
    }
    await cutPower(world, "node4");
    await live(world, 60);
    await markOsdsOut(world.ceph.admin(), [3, 4]);
    await edit(world, moreMemory);

    await live(world, 300);

    const osds = await world.kube.list(Deployment, { labels: { app: "rook-ceph-osd" } });
    const memory = osds.map(
      ({ spec }) => spec?.template.spec?.containers[0]?.resources?.requests?.["memory"],
    );
    expect(memory.slice(0, 3)).toEqual(["4Gi", "4Gi", "4Gi"]);
  });

  test("stops after two OSDs also if each node has other settings", async () => {
    const own = nodes.map((name, index) => ({
      name,
      devices: ["sdb", "sdc", "sdd", "sde"].map((disk) => ({ name: disk })),
      resources: { requests: { memory: `${index + 2}Gi` } },
    }));
    const world = await readyCluster(["sdb", "sdc", "sdd", "sde"], { storage: { nodes: own } });
    await world.clock.advance(3_600_000);
    await edit(world, { annotations: { osd: { [hangsAnnotation]: "true" } } });

    await live(world, 2100);

    const pods = await world.kube.list(Pod);
    expect(pods.filter(({ metadata }) => metadata.annotations?.[hangsAnnotation])).toHaveLength(2);
    expect(await messageOf(world)).toContain("OSDs updated earlier did not come back");
  });

  test("finishes although disks had failed before: it updates their OSDs immediately, and does not report them", async () => {
    const world = await readyCluster(["sdb", "sdc"]);
    await pullDiskOf(world, "0");
    await pullDiskOf(world, "2");
    for (const id of ["0", "2"]) {
      const [pod] = await world.kube.list(Pod, {
        labels: { app: "rook-ceph-osd", "ceph-osd-id": id },
      });
      await world.kube.delete(Pod, { namespace: key.namespace, name: pod?.metadata.name ?? "" });
    }
    await batchesUntil(
      world,
      (message) =>
        message.includes("osd.0") &&
        message.includes("osd.2") &&
        message.includes("is crash-looping"),
    );
    await world.clock.advance(360_000);
    world.kube.clearWrites();
    await edit(world, moreMemory);

    const first = await batchesUntil(world, (message) =>
      message.includes("osd.1 waits: osd.0 is not back yet"),
    );
    await markOsdsOut(world.ceph.admin(), [0, 2]);
    const then = await batchesUntil(
      world,
      (message) => isReady(message) && message.includes("without osd.0 and osd.2"),
    );

    expect(first).toEqual([["osd-0", "osd-2"]]);
    expect(then[0]).toHaveLength(1);
    expect(then.flat()).toHaveLength(4);
  });

  test("starts with a single OSD if it concerns only some", async () => {
    const world = await readyCluster(["sdb", "sdc", "sdd", "sde"]);
    const { storage } = (await world.cluster()).spec;
    const changed = storage?.nodes?.map((node) =>
      node.name === "node1" ? { ...node, resources: { requests: { memory: "4Gi" } } } : node,
    );
    await edit(world, { storage: { ...storage, nodes: changed } });

    const batches = await batchesUntil(world, isReady);

    expect(batches.map((batch) => batch.length)).toEqual([1, 3]);
  });

  test("does not wait for an OSD that has long been lost and is out, and updates it last", async () => {
    const world = await readyCluster(["sdb", "sdc"]);
    await pullDiskOf(world, "0");
    await markOsdsOut(world.ceph.admin(), [0]);
    await world.settle();
    await edit(world, moreMemory);

    const batches = await batchesUntil(
      world,
      (message) => isReady(message) && message.includes("without osd.0"),
    );

    expect(batches.flat()).toHaveLength(6);
    expect(batches.at(-1)).toEqual(["osd-0"]);
  });
});

describe("an OSD that is out and up", () => {
  test("does not keep an update from finishing", async () => {
    const world = await readyCluster(["sdb", "sdc"], {
      cephVersion: { image: "quay.io/ceph/ceph:v18.2.7" },
    });
    await markOsdsOut(world.ceph.admin(), [0]);
    await world.settle();
    await edit(world, { cephVersion: { image: "quay.io/ceph/ceph:v20.2.4" } });

    await batchesUntil(world, (message) => isReady(message) && message.includes("is up but out"));
    await world.settle();

    expect(world.ceph.state()?.requireOsdRelease).toBe("tentacle");
  });

  test("is not stopped without asking Ceph while its Pod is not ready", async () => {
    const world = await readyCluster(["sdb"]);
    addPool(world, "rbd", 2, 2);
    await markOsdsOut(world.ceph.admin(), [0]);
    await world.settle();
    await edit(world, moreMemory);
    const name = { namespace: key.namespace, name: "rook-ceph-osd-0" };
    await world.kube.mergePatch(
      Deployment,
      name,
      { status: { availableReplicas: 0, readyReplicas: 0 } },
      { subresource: "status" },
    );
    world.kube.clearWrites();

    await world.reconcile(key);

    expect(
      world.kube
        .writes()
        .filter(({ kind, name: changed }) => kind === "Deployment" && changed.includes("-osd-")),
    ).toEqual([]);
    expect(await messageOf(world)).toContain("osd.1 waits: Ceph says it is not ok to stop");
  });
});

/** A user pulls the disk of an OSD. */
async function pullDiskOf(world: TestWorld, id: string): Promise<void> {
  const env = (
    await world.kube.get(Deployment, { namespace: key.namespace, name: `rook-ceph-osd-${id}` })
  )?.spec?.template.spec?.containers[0]?.env;
  const [node, disk] = ["ROOK_NODE_NAME", "ROOK_BLOCK_PATH"].map(
    (name) => env?.find((each) => each.name === name)?.value ?? "",
  );
  const found = await world.kube.get(Node, { name: node ?? "" });
  const left = (found?.metadata.annotations?.[disksAnnotation] ?? "")
    .split(" ")
    .filter((name) => `/dev/${name}` !== disk);
  await world.kube.mergePatch(
    Node,
    { name: node ?? "" },
    { metadata: { annotations: { [disksAnnotation]: left.join(" ") } } },
  );
}
