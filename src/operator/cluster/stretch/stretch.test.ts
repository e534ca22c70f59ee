import { beforeAll, beforeEach, describe, expect, test } from "@jest/globals";
import { stretchMons, stretchZones, zoneLabel } from "../../../../test/support/stretch-cluster.ts";
import {
  createTestWorld,
  type TestWorld,
  type TestWorldState,
} from "../../../../test/support/test-world.ts";
import { Deployment, Node, Pod } from "../../../library/kube/index.ts";
import { CephBlockPool } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster, type CephClusterSpec } from "../../api/ceph-cluster/ceph-cluster.ts";
import { stretchProblems } from "../../api/ceph-cluster/stretch.ts";
import { configDump } from "../../ceph/commands/config.ts";

const key = { namespace: "rook-ceph", name: "rook-ceph" };
const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"], node4: ["sdb"] };
const taint = { key: "witness", effect: "NoSchedule" };

let world: TestWorld;
const state = () => world.ceph.state();
const zonesOfMons = () =>
  (state()?.mons ?? []).map(({ location }) => location?.slice("zone=".length) ?? "").sort();
const tiebreaker = () => state()?.mons.find(({ name }) => name === state()?.stretch?.tiebreaker);
const reporterLevels = async () =>
  (await configDump(world.ceph.admin())).flatMap(({ name, value }) =>
    name === "mon_osd_reporter_subtree_level" ? [value] : [],
  );

async function start(
  spec: CephClusterSpec,
  storage: Readonly<Record<string, readonly string[]>> = devices,
  zones: readonly string[] = stretchZones,
  prepare?: () => unknown,
): Promise<void> {
  world = await createTestWorld({ devices: storage, nodes: 6, spec });
  for (const [index, zone] of zones.entries()) {
    const taints = zone === "middle" && spec.placement ? [taint] : [];
    await world.kube.mergePatch(
      Node,
      { name: `node${index + 1}` },
      { metadata: { labels: { [zoneLabel]: zone } }, spec: { taints } },
    );
  }
  prepare?.();
  await world.settle();
}

async function createPool(spec: CephBlockPool["spec"]): Promise<unknown> {
  await world.kube.create(CephBlockPool, {
    apiVersion: "ceph.rook.io/v1",
    kind: "CephBlockPool",
    metadata: { ...key, name: "a" },
    spec,
  });
  await world.settle();
  return world.conditionOf(CephBlockPool, "a", "Ready");
}

describe("a stretch cluster whose arbiter zone has a taint", () => {
  let ready: TestWorldState;
  beforeAll(async () => {
    await start({
      mon: stretchMons,
      placement: { arbiter: { tolerations: [{ key: taint.key, operator: "Exists" }] } },
    });
    ready = world.save();
  });
  beforeEach(async () => {
    world = await createTestWorld({ devices, from: ready });
    await world.clock.advance(100);
  });

  test("has two mons in each data zone and the tie-breaker in the third, and then rests", async () => {
    expect(await world.condition("Ready")).toMatchObject({
      status: "True",
      message: "Cluster created successfully",
    });
    expect(zonesOfMons()).toEqual(["east", "east", "middle", "west", "west"]);
    expect(tiebreaker()?.location).toBe("zone=middle");
    expect([await world.reconcile(key), world.ceph.mutations()]).toEqual([{}, []]);
  });

  test("asks the scheduler to run its mgrs in different zones", async () => {
    const mgrs = await world.kube.list(Pod, {
      namespace: key.namespace,
      labels: { app: "rook-ceph-mgr" },
    });
    const labelSelector = { matchLabels: { app: "rook-ceph-mgr" } };
    const spread = [
      { topologyKey: zoneLabel, maxSkew: 1, whenUnsatisfiable: "ScheduleAnyway", labelSelector },
    ];
    expect(mgrs.map(({ spec }) => spec?.topologySpreadConstraints)).toMatchObject([spread, spread]);
  });

  test("lets Ceph create a pool without a size or a rule", async () => {
    await world.ceph.admin().command({ prefix: "osd pool create", pool: "plain" });
    expect(state()?.pools.at(-1)).toMatchObject({
      pool_name: "plain",
      size: 4,
      crush_rule: state()?.stretch?.rule,
    });
  });

  test("tells a pool with a device class that stretch mode has none", async () => {
    const message = expect.stringContaining("stretch mode supports no device classes");
    expect(await createPool({ replicated: { size: 4 }, deviceClass: "hdd" })).toMatchObject({
      status: "True",
      message,
    });
  });

  test("still needs reports from two hosts to mark an OSD down", async () => {
    expect(await reporterLevels()).toEqual([]);
  });

  test("replaces a lost tie-breaker in its zone", async () => {
    const lost = tiebreaker()?.name ?? "";
    const deployment = await world.kube.get(Deployment, { ...key, name: `rook-ceph-mon-${lost}` });
    await world.kube.delete(Node, {
      name: deployment?.spec?.template.spec?.nodeSelector?.["kubernetes.io/hostname"] ?? "",
    });
    await world.settle();

    expect(zonesOfMons()).toEqual(["east", "east", "middle", "west", "west"]);
    expect(tiebreaker()).toMatchObject({ name: "f", location: "zone=middle" });
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
  });

  test("gives a pool of size 4 the common rule, without a remark", async () => {
    expect(await createPool({ replicated: { size: 4 } })).toMatchObject({
      status: "True",
      message: "Everything matches the spec",
    });
    expect(state()?.pools.map(({ crush_rule }) => crush_rule)).toEqual([
      state()?.stretch?.rule,
      state()?.stretch?.rule,
    ]);
  });

  test.each<CephBlockPool["spec"]>([
    { replicated: { size: 3 } },
    { erasureCoded: { dataChunks: 2, codingChunks: 2 } },
  ])("refuses the pool %j", async (spec) => {
    expect(await createPool(spec)).toMatchObject({
      status: "False",
      message: expect.stringContaining("set replicated.size to 4"),
    });
  });

  test("keeps its mons as they are if the spec loses stretchCluster", async () => {
    await world.kube.mergePatch(CephCluster, key, { spec: { mon: { stretchCluster: null } } });
    const before = await world.kube.list(Deployment);
    await world.settle();

    expect(await world.condition("Ready")).toMatchObject({
      status: "False",
      reason: "SpecNotSupported",
    });
    expect(await world.kube.list(Deployment)).toEqual(before);
  });
});

test("a running cluster becomes a stretch cluster", async () => {
  await start({ mon: { count: 3 } });
  await world.kube.mergePatch(CephCluster, key, { spec: { mon: stretchMons } });
  await world.settle();

  expect(await world.condition("Ready")).toMatchObject({ status: "True" });
  expect([zonesOfMons(), tiebreaker()?.location]).toEqual([
    ["east", "east", "middle", "west", "west"],
    "zone=middle",
  ]);
});

test("zones with dots have the same names for mons as for OSDs, which therefore stay up", async () => {
  const zones = stretchMons.stretchCluster.zones.map((zone) => ({
    ...zone,
    name: `dc.${zone.name}`,
  }));
  await start(
    { mon: { ...stretchMons, stretchCluster: { zones } } },
    devices,
    stretchZones.map((zone) => `dc.${zone}`),
  );

  expect([...(state()?.osds.values() ?? [])].map(({ up }) => up)).toEqual([true, true, true, true]);
  expect([zonesOfMons(), tiebreaker()?.location]).toEqual([
    ["dc-east", "dc-east", "dc-middle", "dc-west", "dc-west"],
    "zone=dc-middle",
  ]);
  expect(await world.condition("Ready")).toMatchObject({ status: "True" });
});

test.each([
  ["an OSD in the arbiter zone", { ...devices, node5: ["sdb"] }, "keep OSDs out of middle"],
  ["zones of different capacity", { ...devices, node1: ["sdb", "sdc"] }, "differing weights"],
])("with %s, the status says why stretch mode is off", async (_what, storage, message) => {
  await start({ mon: stretchMons }, storage);

  expect(await world.condition("Ready")).toMatchObject({
    reason: "EnablingStretchMode",
    message: expect.stringContaining(message),
  });
});

test.each<[CephClusterSpec["mon"], string]>([
  [{ ...stretchMons, count: 4 }, "mon.count"],
  [
    { stretchCluster: { zones: [{ name: "a" }, { name: "b" }, { name: "c" }] } },
    "mon.stretchCluster.zones",
  ],
  [
    { stretchCluster: { zones: [{ name: "a", arbiter: true }, { name: "b" }, { name: "b" }] } },
    "mon.stretchCluster.zones",
  ],
  [
    { stretchCluster: { ...stretchMons.stretchCluster, failureDomainLabel: "site" } },
    "mon.stretchCluster.failureDomainLabel",
  ],
])("%j is invalid in %s", (mon, field) => {
  expect(stretchProblems(mon).map((problem) => problem.field)).toEqual([field]);
});

describe("with one storage node in each zone", () => {
  const storage = { node1: ["sdb", "sdc"], node3: ["sdb", "sdc"] };
  const byOsd = {
    ...stretchMons,
    stretchCluster: { ...stretchMons.stretchCluster, subFailureDomain: "osd" },
  };

  test("the OSDs of one host suffice to report the loss of a zone", async () => {
    await start({ mon: byOsd }, storage);

    expect(await reporterLevels()).toEqual(["osd"]);
    expect(await world.condition("Ready")).toMatchObject({
      status: "True",
      message: expect.not.stringContaining("missing a replica"),
    });
  });

  test("a user's choice of reporters stays", async () => {
    await start(
      { mon: byOsd, cephConfig: { global: { mon_osd_min_down_reporters: "1" } } },
      storage,
    );

    expect(await reporterLevels()).toEqual([]);
  });

  test("the status warns if the two copies of a zone need two hosts", async () => {
    await start({ mon: stretchMons }, storage);

    expect(await reporterLevels()).toEqual(["osd"]);
    expect((await world.conditionOf(CephCluster, key.name, "Ready"))?.message).toMatch(
      /warning: .*only one host .*east and west; add a storage node/,
    );
  });
});

test("stretch mode waits for the first pool, from which Ceph takes the rule of later ones", async () => {
  let hasPool = false;
  await start({ mon: stretchMons }, devices, stretchZones, () =>
    world.ceph.surround(async ({ prefix }, run) =>
      prefix === "osd pool ls" && !hasPool ? [] : run(),
    ),
  );
  expect([
    state()?.stretch,
    (await world.conditionOf(CephCluster, key.name, "Ready"))?.message,
  ]).toEqual([undefined, expect.stringContaining("first pool")]);

  hasPool = true;
  await world.reconcile(key);
  expect(state()?.stretch).toBeDefined();
});

test("zones whose capacities differ by less than a tenth are enough", async () => {
  const disks = (count: number) =>
    Array.from({ length: count }, (_, index) => `sd${"bcdefghijklm".charAt(index)}`);
  await start(
    { mon: stretchMons },
    { node1: disks(11), node2: disks(1), node3: disks(10), node4: disks(1) },
  );

  expect(state()?.stretch).toBeDefined();
});
