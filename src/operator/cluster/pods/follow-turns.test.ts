import { describe, expect, test } from "@jest/globals";
import { exampleFilesystem } from "../../../../test/support/example-filesystem.ts";
import { runFor } from "../../../../test/support/go-back.ts";
import { cutPower, keyOf, request } from "../../../../test/support/mon-world.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { Deployment, Pod, ResourceQuota } from "../../../library/kube/index.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { markOsdsOut } from "../../ceph/commands/osd.ts";
import { doNotReconcileLabel } from "../../daemons/labels.ts";
import { readRecord } from "../../daemons/rollout/change-record.ts";

const threeDevices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };
const devices = { ...threeDevices, node4: ["sdb"] };

const edit = ({ kube }: TestWorld, spec: object) => kube.mergePatch(CephCluster, request, { spec });
const withTier = (tier: string) => ({ labels: { all: { tier } } });

/** The daemons whose Pod templates contain this text. */
async function daemonsWith({ kube }: TestWorld, text: string): Promise<string[]> {
  return (await kube.list(Deployment))
    .filter(({ spec }) => JSON.stringify(spec?.template).includes(text))
    .map(({ metadata }) => metadata.name.replace("rook-ceph-", ""))
    .filter((name) => /^(mon|mgr|osd)/.test(name))
    .toSorted();
}
const monsAndMgrs = ["mgr-a", "mgr-b", "mon-a", "mon-b", "mon-c"];

/** An edit of all daemons has passed the mons and mgrs, and has crashed osd.0. */
async function brokenByEdit(): Promise<TestWorld> {
  return breakByEdit(await createSettledWorld({ nodes: 4, devices }));
}

async function breakByEdit(world: TestWorld): Promise<TestWorld> {
  world.sim.faults.onStart(({ metadata: { annotations, labels } }) =>
    annotations?.["team"] === "bad-team" && labels?.["app"] === "rook-ceph-osd"
      ? { type: "crash", exitCode: 1 }
      : undefined,
  );
  await edit(world, { annotations: { all: { team: "bad-team" } } });
  await runFor(world, 420, 20);
  expect(await daemonsWith(world, "bad-team")).toEqual([...monsAndMgrs, "osd-0"]);
  return world;
}

describe("while an edit has crashed an OSD", () => {
  test("five further edits reach only that OSD, and the status says why", async () => {
    const world = await brokenByEdit();

    for (const tier of ["tier-1", "tier-2", "tier-3", "tier-4", "tier-5"]) {
      await edit(world, withTier(tier));
      await runFor(world, 90, 30);
      expect(await daemonsWith(world, tier)).toEqual(["osd-0"]);
    }

    expect(JSON.stringify(await world.condition("Ready"))).toContain(
      "waits: osd.0 has not come back from a change; fix or revert that change, or scale its Deployment to 0",
    );
  });

  test("the mgrs keep their Pods, too", async () => {
    const world = await brokenByEdit();

    await edit(world, { labels: { mgr: { tier: "tier-1" } } });
    await runFor(world, 90, 30);

    expect(await daemonsWith(world, "tier-1")).toEqual([]);
  });

  test("a fix reaches the OSD although it is out, and then all others", async () => {
    const world = await brokenByEdit();
    await markOsdsOut(world.ceph.admin(), [0]);

    await edit(world, { annotations: { all: { team: "good-team" } } });
    await runFor(world, 420, 20);

    expect(await daemonsWith(world, "good-team")).toHaveLength(9);
  });

  test("a revert reaches the mons and mgrs beside a dead disk", async () => {
    const world = await brokenByEdit();
    await killDisk(world, "0");

    await edit(world, { annotations: null });
    await runFor(world, 300, 20);

    expect(await daemonsWith(world, "bad-team")).toEqual([]);
  });

  test.each([
    ["has the label", { metadata: { labels: { [doNotReconcileLabel]: "" } } }, null],
    ["is paused", { spec: { paused: true } }, null],
    ["keeps the edit", {}, { all: null, osd: { team: "bad-team" } }],
  ])(
    "the mons and mgrs get their former Pods back while the OSD %s",
    async (_, hold, annotations) => {
      const world = await brokenByEdit();
      await world.kube.writesAs("kubectl").mergePatch(Deployment, keyOf("rook-ceph-osd-0"), hold);

      await edit(world, { annotations });
      await runFor(world, 240, 20);

      const left = await daemonsWith(world, "bad-team");
      expect(left.filter((daemon) => daemon !== "osd-0")).toEqual([]);
    },
  );

  test("a file system whose edit waits behind that of the mons names the OSD", async () => {
    const world = await createSettledWorld({ nodes: 4, devices });
    await world.kube.create(CephFilesystem, exampleFilesystem);
    await world.settle();
    await breakByEdit(world);

    await edit(world, { labels: { mon: { tier: "tier-1" } } });
    await world.kube.mergePatch(CephFilesystem, keyOf("myfs"), {
      spec: { metadataServer: { labels: { tier: "tier-1" } } },
    });
    await runFor(world, 90, 30);

    expect((await world.conditionOf(CephFilesystem, "myfs", "Ready"))?.message).toContain(
      "osd.0 has not come back from a change",
    );
  });

  test("the mons get new network settings, which they need before any OSD", async () => {
    const world = await brokenByEdit();

    await edit(world, { network: { connections: { compression: { enabled: true } } } });
    await runFor(world, 120, 20);

    expect(await daemonsWith(world, "ms-osd-compress-mode")).toContain("mon-a");
  });

  test("an edit goes on once that OSD is scaled to 0", async () => {
    const world = await brokenByEdit();
    await edit(world, withTier("tier-1"));
    await runFor(world, 60, 30);

    await world.kube
      .writesAs("kubectl")
      .mergePatch(Deployment, keyOf("rook-ceph-osd-0"), { spec: { replicas: 0 } });
    await runFor(world, 240, 20);

    expect(await daemonsWith(world, "tier-1")).toEqual(expect.arrayContaining(monsAndMgrs));
  });
});

test("a mgr that an edit has crashed gets a further edit before the mons", async () => {
  const world = await createSettledWorld({ nodes: 4, devices });
  world.sim.faults.onStart(({ metadata: { annotations } }) =>
    annotations?.["team"] === "bad-team" ? { type: "crash", exitCode: 1 } : undefined,
  );
  await edit(world, { annotations: { mgr: { team: "bad-team" } } });
  await runFor(world, 420, 20);

  await edit(world, withTier("tier-1"));
  await runFor(world, 90, 30);

  expect(await daemonsWith(world, "tier-1")).toEqual(await daemonsWith(world, "bad-team"));
  expect(JSON.stringify(await world.condition("Ready"))).toMatch(
    /waits: mgr\.\w has not come back/,
  );
});

describe("the record of a change", () => {
  const recorded = async ({ kube }: TestWorld) =>
    (await kube.list(Deployment)).flatMap((each) =>
      readRecord(each) === undefined ? [] : [each.metadata.name.replace("rook-ceph-", "")],
    );

  test("stays while the roll-out stands still, and goes when it has ended", async () => {
    const world = await brokenByEdit();
    expect((await recorded(world)).toSorted()).toEqual([...monsAndMgrs, "osd-0"]);

    await edit(world, { annotations: { all: { team: "good-team" } } });
    await runFor(world, 420, 20);

    expect(await recorded(world)).toEqual([]);
  });
});

async function killDisk(world: TestWorld, id: string): Promise<void> {
  world.sim.faults.onStart(({ metadata }) =>
    metadata.labels?.["ceph-osd-id"] === id ? { type: "crash", exitCode: 1 } : undefined,
  );
  for (const { metadata } of await world.kube.list(Pod, { labels: { "ceph-osd-id": id } }))
    world.sim.controllers.crash(keyOf(metadata.name), "abort");
}

describe("the mons and mgrs get an edit", () => {
  async function expectEditToGoOn(world: TestWorld): Promise<void> {
    await runFor(world, 420, 60);
    await edit(world, withTier("tier-1"));
    await runFor(world, 240, 20);
    expect(await daemonsWith(world, "tier-1")).toEqual(expect.arrayContaining(monsAndMgrs));
  }

  test("beside a dead disk", async () => {
    const world = await createSettledWorld({ nodes: 4, devices });
    await killDisk(world, "3");

    await expectEditToGoOn(world);
  });

  test("beside a disk that has died soon after a change which the other OSDs have survived", async () => {
    const world = await createSettledWorld({ nodes: 4, devices });
    await edit(world, { annotations: { osd: { team: "good-team" } } });
    await runFor(world, 240, 20);
    await killDisk(world, "3");

    await expectEditToGoOn(world);
  });

  test.each([-300, -45, -15, 0, 2, 45])(
    "and so do all OSDs, if a disk dies %i s after the edit",
    async (seconds) => {
      const timing = { startMs: 5000, readyMs: 10_000, stopMs: 2000 };
      const world = await createSettledWorld({ nodes: 4, devices, timing });
      const acts = [() => edit(world, withTier("tier-1")), () => killDisk(world, "3")];
      const [first, second] = seconds < 0 ? acts.toReversed() : acts;
      await first?.();
      await runFor(world, Math.abs(seconds), 15);
      await second?.();

      await runFor(world, 240, 15);
      await runFor(world, 1260, 60);

      expect(await daemonsWith(world, "tier-1")).toHaveLength(9);
    },
  );

  test("that had begun when a disk died, also if the CephCluster gets a label afterwards", async () => {
    const world = await createSettledWorld({ nodes: 4, devices });
    await world.clock.advance(3_600_000);
    await edit(world, withTier("tier-1"));
    await runFor(world, 2, 2);
    await killDisk(world, "3");
    await runFor(world, 20, 20);

    await world.kube.mergePatch(CephCluster, request, { metadata: { labels: { synced: "1" } } });
    await runFor(world, 900, 20);

    expect(await daemonsWith(world, "tier-1")).toHaveLength(9);
  });

  test("beside a node that has died during the change of its OSD", async () => {
    const world = await createSettledWorld({ nodes: 4, devices: { node4: ["sdb"] } });
    await edit(world, { annotations: { osd: { team: "good-team" } } });
    await world.reconcile(request);
    await cutPower(world, "node4");
    await runFor(world, 420, 60);

    await edit(world, { labels: { mon: { tier: "tier-1" } } });
    await runFor(world, 240, 20);

    expect(await daemonsWith(world, "tier-1")).toEqual(["mon-a", "mon-b", "mon-c"]);
  });

  const memory = (gib: number) => ({ requests: { memory: `${gib}Gi` } });

  test("that makes room on the node of a changed OSD", async () => {
    const spec = { resources: { mon: memory(10) } };
    const world = await createSettledWorld({ nodes: 3, devices: threeDevices, spec });
    // the operator does not see what other applications request
    for (const nodeName of Object.keys(threeDevices))
      await world.kube.create(Pod, {
        apiVersion: "v1",
        kind: "Pod",
        metadata: keyOf(`database-${nodeName}`),
        spec: {
          nodeName,
          containers: [{ name: "main", image: "database", resources: memory(10) }],
        },
      });
    await runFor(world, 60, 30);
    await edit(world, { resources: { osd: memory(16) } });
    await runFor(world, 420, 60);
    expect(JSON.stringify(await world.condition("Ready"))).toContain("Insufficient memory");

    await edit(world, { resources: { mon: memory(2) } });
    await runFor(world, 420, 20);

    expect(await daemonsWith(world, '"2Gi"')).toEqual(["mon-a", "mon-b", "mon-c"]);
    expect(await daemonsWith(world, '"16Gi"')).toEqual(["osd-0", "osd-1", "osd-2"]);
  });

  test("that frees the quota which a changed OSD lacks", async () => {
    const spec = { resources: { mon: memory(7) } };
    const world = await createSettledWorld({ nodes: 4, devices, spec });
    await runFor(world, 60, 30);
    await edit(world, { resources: { osd: memory(4) } });
    await world.reconcile(request);
    await world.kube.create(ResourceQuota, {
      apiVersion: "v1",
      kind: "ResourceQuota",
      metadata: keyOf("memory"),
      spec: { hard: { "requests.memory": "22Gi" } },
    });
    await runFor(world, 420, 60);
    expect(JSON.stringify(await world.condition("Ready"))).toContain("quota");

    await edit(world, { resources: { mon: memory(2) } });
    await runFor(world, 240, 20);

    expect(await daemonsWith(world, '"2Gi"')).toEqual(["mon-a", "mon-b", "mon-c"]);
  });
});
