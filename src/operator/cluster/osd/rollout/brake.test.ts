import { beforeEach, describe, expect, test } from "@jest/globals";
import { cutPower, live } from "../../../../../test/support/mon-world.ts";
import { createSettledWorld, type TestWorld } from "../../../../../test/support/test-world.ts";
import { Deployment, Pod } from "../../../../library/kube/index.ts";
import { CephCluster, type CephClusterSpec } from "../../../api/ceph-cluster/ceph-cluster.ts";
import { CephError } from "../../../ceph/ceph-error.ts";
import { markOsdsOut } from "../../../ceph/commands/osd.ts";
import { beforeChangeLabel } from "../../../daemons/rollout/change-record.ts";

const key = { namespace: "rook-ceph", name: "rook-ceph" };
const nodes = ["node1", "node2", "node3", "node4", "node5", "node6"];
const devices = Object.fromEntries(nodes.map((node) => [node, ["sdb"]]));

const edit = (world: TestWorld, spec: CephClusterSpec) =>
  world.kube.mergePatch(CephCluster, key, { spec });
const withTeam = (team: string) => ({ annotations: { osd: { team } } });

async function osdsOf({ kube }: TestWorld, team: string) {
  const osds = await kube.list(Deployment, { labels: { app: "rook-ceph-osd" } });
  return osds
    .filter(({ spec }) => spec?.template.metadata?.annotations?.["team"] === team)
    .map(({ status }) => (status?.readyReplicas ? "runs" : "lost"));
}

/** Only osd.0 survives the change to the team `bad`. */
async function braked(): Promise<TestWorld> {
  const world = await createSettledWorld({ nodes: 6, devices });
  world.sim.faults.onStart(({ metadata: { annotations, labels } }) =>
    annotations?.["team"] === "bad" && labels?.["ceph-osd-id"] !== "0"
      ? { type: "crash", exitCode: 1 }
      : undefined,
  );
  await edit(world, withTeam("bad"));
  await live(world, 2100);
  return world;
}

test("two lost OSDs stop a change that another has survived, and its revert brings them back", async () => {
  const world = await braked();

  expect(await osdsOf(world, "bad")).toEqual(["runs", "lost", "lost"]);
  expect(await world.condition("Progressing")).toMatchObject({
    status: "False",
    message: expect.stringMatching(
      /did not come back: osd\.1 is crash-looping.*osd\.2 is crash-looping.*remove OSDs whose disks are lost/,
    ),
  });
  await edit(world, withTeam("good"));
  await live(world, 300);
  expect(await osdsOf(world, "good")).toEqual(nodes.map(() => "runs"));
});

test("a correction reaches the lost OSDs that are out, before it stops one that runs", async () => {
  const world = await braked();
  await markOsdsOut(world.ceph.admin(), [1, 2]);
  await live(world, 30);

  await edit(world, withTeam("good"));
  await world.reconcile(key);

  expect(await osdsOf(world, "good")).toHaveLength(2);
  expect(await osdsOf(world, "bad")).toEqual(["runs"]);
});

test("a change takes no further OSD after the records are lost", async () => {
  const world = await braked();

  for (const { metadata } of await world.kube.list(Deployment))
    await world.kube.mergePatch(
      Deployment,
      { ...key, name: metadata.name },
      { metadata: { labels: { [beforeChangeLabel]: null } } },
    );
  await live(world, 300);

  expect(await osdsOf(world, "bad")).toEqual(["runs", "lost", "lost"]);
  expect(JSON.stringify(await world.condition("Progressing"))).toContain(
    "scale its Deployment to 0",
  );
});

test("a change stops once two OSDs have died of it, however long they have run with it", async () => {
  const world = await createSettledWorld({ nodes: 6, devices });
  const hold = world.ceph.intercept(({ prefix, ids }) => {
    const isEarly = Array.isArray(ids) && ids.every((id) => Number(id) < 3);
    if (prefix === "osd ok-to-stop" && !isEarly)
      throw new CephError("timedOut", prefix, "no answer");
  });
  await edit(world, withTeam("bad"));
  await live(world, 300);
  await world.clock.advance(7_200_000);

  await killOsds(world, [0, 1]);
  hold();
  await live(world, 300);

  expect(await osdsOf(world, "bad")).toEqual(["lost", "lost", "runs"]);
});

const withMemory = (gib: number) => ({ resources: { osd: { requests: { memory: `${gib}Gi` } } } });

/** What each OSD that is down, and each that runs, requests in memory. */
async function requestsOf({ kube }: TestWorld) {
  const osds = await kube.list(Deployment, { labels: { app: "rook-ceph-osd" } });
  const of = (runs: boolean) =>
    osds
      .filter(({ status }) => Boolean(status?.readyReplicas) === runs)
      .map(({ spec }) => spec?.template.spec?.containers[0]?.resources?.requests?.["memory"]);
  return { down: of(false), running: [...new Set(of(true))] };
}

/** Lets the OSDs with these ids fail for good, as if their disks had died. */
async function killOsds(world: TestWorld, ids: readonly number[]): Promise<void> {
  world.sim.faults.onStart(({ metadata }) =>
    ids.includes(Number(metadata.labels?.["ceph-osd-id"]))
      ? { type: "crash", exitCode: 1 }
      : undefined,
  );
  for (const id of ids)
    for (const { metadata } of await world.kube.list(Pod, { labels: { "ceph-osd-id": `${id}` } }))
      world.sim.controllers.crash({ ...key, name: metadata.name }, "abort");
  await markOsdsOut(world.ceph.admin(), ids);
  await live(world, 120);
}

/** The team `bad` crashes every OSD. The edit takes these OSDs down, and each is marked out. */
async function loseOsds(world: TestWorld, ids: readonly number[]): Promise<void> {
  world.sim.faults.onStart(({ metadata }) =>
    metadata.annotations?.["team"] === "bad" ? { type: "crash", exitCode: 1 } : undefined,
  );
  await edit(world, withTeam("bad"));
  for (const id of ids) {
    await live(world, 90);
    await markOsdsOut(world.ceph.admin(), [id]);
  }
}

describe("with six OSDs", () => {
  let world: TestWorld;
  beforeEach(async () => {
    world = await createSettledWorld({ nodes: 6, devices });
  });

  test("five edits that cure no lost OSD reach only the lost ones, and the sixth cures all", async () => {
    await loseOsds(world, [0, 1]);

    for (const gib of [3, 4, 5, 6, 7]) {
      await edit(world, withMemory(gib));
      await live(world, 60);
      await world.clock.advance(600_000);
      await live(world, 20);
      expect(await requestsOf(world)).toEqual({
        down: [`${gib}Gi`, `${gib}Gi`],
        running: [undefined],
      });
    }
    expect(await world.condition("Progressing")).toMatchObject({
      status: "False",
      message: expect.stringMatching(/did not come back.*scale its Deployment to 0/),
    });

    await edit(world, withTeam("good"));
    await live(world, 300);
    expect(await requestsOf(world)).toEqual({ down: [], running: ["7Gi"] });
  });

  test("a dead disk blocks none of five edits", async () => {
    await killOsds(world, [5]);

    for (const gib of [3, 4, 5, 6, 7]) {
      await edit(world, withMemory(gib));
      await live(world, 120);
      expect((await requestsOf(world)).running).toEqual([`${gib}Gi`]);
    }
  });

  test("a revert reaches the OSD that has survived the change, also if the lost ones stay down", async () => {
    const fails = new Set(["1", "2"]);
    world.sim.faults.onStart(({ metadata }) =>
      fails.has(metadata.labels?.["ceph-osd-id"] ?? "")
        ? { type: "crash", exitCode: 1 }
        : undefined,
    );
    await edit(world, withTeam("bad"));
    for (const id of [1, 2]) {
      await live(world, 90);
      await markOsdsOut(world.ceph.admin(), [id]);
    }
    await live(world, 120);
    expect(await osdsOf(world, "bad")).toEqual(["runs", "lost", "lost"]);

    await world.kube.mergePatch(CephCluster, key, { spec: { annotations: null } });
    await live(world, 60);

    expect(await osdsOf(world, "bad")).toEqual([]);
  });
});

test("an edit that does not cure the first lost OSD costs no more OSDs than the first edit", async () => {
  const world = await createSettledWorld({ nodes: 6, devices });
  await loseOsds(world, []);
  await live(world, 180);

  await edit(world, withMemory(3));
  await live(world, 2100);

  expect(await requestsOf(world)).toEqual({ down: ["3Gi", "3Gi"], running: [undefined] });
});

test("a return to earlier settings that loses OSDs is not spread by the next edit", async () => {
  const world = await createSettledWorld({ nodes: 6, devices, spec: withTeam("bad") });
  await edit(world, withTeam("good"));
  await live(world, 150);
  await world.clock.advance(7_200_000);
  await loseOsds(world, [0, 1]);
  await live(world, 120);

  await edit(world, withMemory(3));
  await live(world, 300);

  expect(await requestsOf(world)).toEqual({ down: ["3Gi", "3Gi"], running: [undefined] });
});

test("an edit goes on once the lost OSDs are scaled to 0", async () => {
  const world = await braked();
  await edit(world, withMemory(3));
  await live(world, 60);
  expect((await requestsOf(world)).running).toEqual([undefined]);

  for (const id of [1, 2])
    await world.kube.mergePatch(
      Deployment,
      { ...key, name: `rook-ceph-osd-${id}` },
      { spec: { replicas: 0 } },
    );
  await live(world, 60);

  expect((await requestsOf(world)).running).toContain("3Gi");
});

async function putToSleep({ kube }: TestWorld, ids: readonly number[]): Promise<void> {
  for (const id of ids) {
    const osd = { ...key, name: `rook-ceph-osd-${id}` };
    const found = await kube.get(Deployment, osd);
    const containers = (found?.spec?.template.spec?.containers ?? []).map(
      ({ args: _args, livenessProbe: _liveness, startupProbe: _startup, ...container }) => ({
        ...container,
        command: ["sleep", "infinity"],
      }),
    );
    await kube
      .writesAs("kubectl-patch")
      .mergePatch(Deployment, osd, { spec: { template: { spec: { containers } } } });
  }
}

test("a change takes no further OSD while a user examines the lost ones in their sleep", async () => {
  const world = await braked();

  await putToSleep(world, [1, 2]);
  await live(world, 300);

  expect(await osdsOf(world, "bad")).toHaveLength(3);
});

test("OSDs that ran until a user put them to sleep block no edit", async () => {
  const world = await createSettledWorld({ nodes: 6, devices });
  await edit(world, withTeam("first"));
  await live(world, 150);
  await putToSleep(world, [4, 5]);
  await markOsdsOut(world.ceph.admin(), [4, 5]);
  await live(world, 120);

  await edit(world, withTeam("good"));
  await live(world, 150);

  expect(await osdsOf(world, "good")).toEqual(["runs", "runs", "runs", "runs"]);
});

test("two dead disks block neither an edit nor its revert nor the next edit", async () => {
  const world = await createSettledWorld({ nodes: 6, devices, spec: withMemory(2) });
  await killOsds(world, [4, 5]);

  for (const gib of [3, 2, 4]) {
    await edit(world, withMemory(gib));
    await live(world, 120);
    expect((await requestsOf(world)).running).toEqual([`${gib}Gi`]);
  }
});

test("two disks that have died after an update block no further edit", async () => {
  const world = await createSettledWorld({ nodes: 6, devices });
  await edit(world, withMemory(2));
  await live(world, 150);
  await killOsds(world, [4, 5]);

  await edit(world, withMemory(3));
  await live(world, 120);

  expect((await requestsOf(world)).running).toEqual(["3Gi"]);
});

test("a revert reaches the OSD that has survived, while the lost ones are held by a user", async () => {
  const world = await braked();
  await putToSleep(world, [1, 2]);

  await world.kube.mergePatch(CephCluster, key, { spec: { annotations: null } });
  await live(world, 120);

  expect(await osdsOf(world, "bad")).toHaveLength(2);
});

test("the brake does not hold back the cure of an OSD that is out", async () => {
  const world = await braked();
  const cured = "rook-ceph-osd-2";
  const host = (await world.kube.get(Deployment, { ...key, name: cured }))?.metadata.labels?.[
    "topology-location-host"
  ];
  // a third OSD is lost, so that the brake stays when the second gets its own change
  const [first] = await world.kube.list(Pod, { labels: { "ceph-osd-id": "0" } });
  world.sim.faults.onStart(({ metadata }) =>
    metadata.labels?.["ceph-osd-id"] === "0" ? { type: "crash", exitCode: 1 } : undefined,
  );
  world.sim.controllers.crash({ ...key, name: first?.metadata.name ?? "" }, "abort");
  await markOsdsOut(world.ceph.admin(), [0]);
  await live(world, 30);
  const resources = { requests: { memory: "8Gi" } };
  const own = nodes.map((name) => ({
    name,
    devices: [{ name: "sdb" }],
    ...(name === host && { resources }),
  }));

  await edit(world, { storage: { nodes: own } });
  await live(world, 30);

  const { spec } = (await world.kube.get(Deployment, { ...key, name: cured })) ?? {};
  expect(spec?.template.spec?.containers[0]?.resources).toEqual(resources);
  expect(await osdsOf(world, "bad")).toHaveLength(3);
});

test("OSDs whose nodes fail long after they have come back stop no change", async () => {
  const world = await createSettledWorld({
    nodes: 8,
    devices: {
      node4: ["sdb", "sdc"],
      ...Object.fromEntries([5, 6, 7, 8].map((n) => [`node${n}`, ["sdb"]])),
    },
  });
  const hold = world.ceph.intercept(({ prefix, ids }) => {
    const isEarly = Array.isArray(ids) && ids.every((id) => Number(id) < 3);
    if (prefix === "osd ok-to-stop" && !isEarly)
      throw new CephError("timedOut", prefix, "no answer");
  });
  await edit(world, withTeam("good"));
  await live(world, 600);
  expect(await osdsOf(world, "good")).toEqual(["runs", "runs", "runs"]);

  await cutPower(world, "node4");
  hold();
  await live(world, 1000);

  expect(await osdsOf(world, "good")).toHaveLength(6);
});

test("long-dead OSDs that get the change later hide no lost one", async () => {
  const world = await createSettledWorld({
    nodes: 6,
    devices: { ...devices, node6: ["sdb", "sdc", "sdd"] },
  });
  const dead = [5, 6, 7];
  world.sim.faults.onStart(({ metadata: { annotations, labels } }) => {
    const id = Number(labels?.["ceph-osd-id"]);
    const isLost = annotations?.["team"] === "bad" && id > 0;
    return dead.includes(id) || isLost ? { type: "crash", exitCode: 1 } : undefined;
  });
  for (const id of dead)
    for (const { metadata } of await world.kube.list(Pod, { labels: { "ceph-osd-id": `${id}` } }))
      world.sim.controllers.crash({ ...key, name: metadata.name }, "abort");
  await markOsdsOut(world.ceph.admin(), dead);
  await live(world, 600);
  const label = (value: string | null) =>
    Promise.all(
      dead.map((id) =>
        world.kube.mergePatch(
          Deployment,
          { ...key, name: `rook-ceph-osd-${id}` },
          { metadata: { labels: { "ceph.rook.io/do-not-reconcile": value } } },
        ),
      ),
    );
  await label("true");
  await edit(world, withTeam("bad"));
  await live(world, 60);
  await markOsdsOut(world.ceph.admin(), [1]);
  await live(world, 60);

  await label(null);
  await live(world, 30);
  await markOsdsOut(world.ceph.admin(), [2]);
  await live(world, 60);

  expect(await osdsOf(world, "bad")).toEqual(["runs", "lost", "lost", ...dead.map(() => "lost")]);
});
