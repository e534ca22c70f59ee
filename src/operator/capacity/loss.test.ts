import { expect, test } from "@jest/globals";
import { hostsOf, spaceFacts, stepsOf, withPgs } from "../../../test/support/space-facts.ts";
import type { Ceph, CephCommand } from "../ceph/ceph.ts";
import { noOsd } from "../ceph/commands/pg.ts";
import { layOutForLosses } from "./layout.ts";
import { lossModel, mayFillAnother } from "./loss.ts";
import { observeSpace, type SpaceFacts } from "./observe.ts";

function without(facts: SpaceFacts, ...ids: number[]) {
  const layouts = layOutForLosses(facts);
  const loss = lossModel(facts, layouts).without(layouts.disks.filter((it) => ids.includes(it.id)));
  return { ...loss, osd: loss.fullest?.osd, percent: Math.round(100 * (loss.fullest?.ratio ?? 0)) };
}

function worstDisk(facts: SpaceFacts) {
  return lossModel(facts, layOutForLosses(facts)).worstDevice()?.loss;
}

const moving = "active+remapped+backfill_wait";
const degraded = "active+undersized+degraded+remapped+backfill_wait";
const singles = { a: [100], b: [100], c: [100] };
const pairs = { a: [100, 100], b: [100, 100], c: [100, 100] };

test("with three hosts, the other disk of the host takes all data of a lost one", () => {
  expect([0.4, 0.5].map((ratio) => without(spaceFacts(hostsOf(pairs, ratio)), 2))).toMatchObject([
    { outcome: "restores", osd: 3, percent: 80, stoppedPools: [] },
    { outcome: "outOfRoom", osd: 3, percent: 100 },
  ]);
});

test("the cluster's own backfillfull_ratio decides", () => {
  const facts = spaceFacts(hostsOf(pairs, 0.4));

  const strict = { ...facts, osdMap: { ...facts.osdMap, backfillfull_ratio: 0.75 } };

  expect(without(strict, 2).outcome).toBe("outOfRoom");
});

test("with a fourth host, copies also go there, but chunks mostly stay in their host", () => {
  const disks = hostsOf({ ...pairs, d: [100, 100] }, 0.48);

  // of 48 GiB, a third goes to the disk's neighbor; of chunks, 15/16 and a third of the rest
  expect(without(spaceFacts(disks), 0)).toMatchObject({ outcome: "restores", osd: 1, percent: 64 });
  expect(without(spaceFacts(disks, [{ pool_name: "coded", dataChunks: 2 }]), 0)).toMatchObject({
    outcome: "outOfRoom",
    percent: 94,
  });
});

test("the copies of a lost host stay missing with three hosts, and are restored with four", () => {
  expect(without(spaceFacts(hostsOf(pairs, 0.6)), 0, 1)).toMatchObject({
    outcome: "copiesMissing",
    percent: 60,
    stoppedPools: [],
  });
  expect(without(spaceFacts(hostsOf({ ...pairs, d: [100, 100] }, 0.6)), 0, 1)).toMatchObject({
    outcome: "restores",
    percent: 80,
  });
});

test("an OSD that is too full already does not count if it has to take nothing", () => {
  const disks = hostsOf(pairs, 0.2).map((disk, id) => (id === 5 ? { ...disk, used: 92 } : disk));

  expect(without(spaceFacts(disks), 0)).toMatchObject({ outcome: "restores", osd: 5, percent: 92 });
});

test("only disks of the pool's class take its copies", () => {
  const flash = hostsOf(pairs, 0.5).map((disk) => ({ ...disk, deviceClass: "ssd" }));
  const steps = stepsOf("default~ssd", "chooseleaf_firstn 0 host");
  const facts = spaceFacts([...flash, { host: "a", size: 9000 }], [{ pool_name: "fast", steps }]);

  expect(without(facts, 0)).toMatchObject({ outcome: "outOfRoom", osd: 1 });
  expect(without(facts, 6)).toMatchObject({ outcome: "restores", fullest: undefined });
});

test("a loss names the pools that may stop, and those that may lose data", () => {
  const byOsd = stepsOf("default", "chooseleaf_firstn 0 osd");
  const pools = [
    { pool_name: "by-host" },
    { pool_name: "by-osd", steps: byOsd },
    { pool_name: "coded", dataChunks: 2, steps: byOsd },
    { pool_name: "single", size: 1, min_size: 1 },
  ];

  expect(without(spaceFacts(hostsOf(pairs, 0.1), pools), 0, 1)).toMatchObject({
    stoppedPools: ["by-osd", "coded", "single"],
    lostPools: ["coded", "single"],
  });
});

test("an OSD that is down or being emptied counts as lost, with the data that it should have", () => {
  const three = { a: [100, 100, 100], b: [100, 100, 100], c: [100, 100, 100] };
  // each OSD should have 12 of the PGs
  const first = (state: "down" | "out", pgs = state === "out" ? 12 : 0) =>
    spaceFacts(
      hostsOf(three, 0.25).map((disk, id) => (id === 0 ? { ...disk, state, pgs } : disk)),
      [{ pool_name: "images", stored: 75, pg_num: 36 }],
    );

  expect(without(first("out", 6), 1)).toMatchObject({ osd: 2, percent: 63 });
  expect(without(first("down"), 1)).toMatchObject({ osd: 2, percent: 75 });
  expect(without(first("out"), 1)).toMatchObject({ osd: 2, percent: 75 });
  expect(without(first("down"), 3).stoppedPools).toEqual(["images"]);
  expect(without(first("out"), 3).stoppedPools).toEqual([]);
});

test("a dead OSD that Ceph has marked out counts until its copies are restored", () => {
  const withDead = (sizes: Record<string, number[]>, count: number) => {
    const disks = hostsOf(sizes, 0.6).map((disk, id) =>
      id === 0 ? { ...disk, state: "downAndOut" as const } : disk,
    );
    const stored = 60 * (sizes["a"]?.length ?? 0);
    const pgStates = count > 0 ? [{ state_name: degraded, count }] : [];
    return { ...spaceFacts(disks, [{ pool_name: "images", stored }]), pgStates };
  };

  // it had 16 of the 32 PGs
  expect(without(withDead(pairs, 16), 0)).toMatchObject({ outcome: "outOfRoom", percent: 120 });
  const { pgs } = withPgs(withDead(pairs, 4), degraded, [1, 2, 4], [2, 4]);
  const nearlyDone = pgs.map((pg, n) =>
    n < 4 ? pg : { ...pg, state: "active+clean", acting: pg.up },
  );
  expect(without({ ...withDead(pairs, 4), pgs: nearlyDone }, 0)).toMatchObject({
    outcome: "restores",
    percent: 75,
  });
  expect(without(withDead(pairs, 16), 2).stoppedPools).toEqual(["images"]);
  expect(without(withDead(pairs, 0), 2).stoppedPools).toEqual([]);
  const homeless = withPgs(withDead(singles, 32), "active+undersized+degraded", [1, 2]);
  expect(without(homeless, 0).outcome).toBe("copiesMissing");
});

test.each([
  ["active+clean+scrubbing", 0],
  [moving, 32],
  [degraded, 32],
  ["stale+active+clean", 32],
])("if the PGs are %s, the estimate of losses lists %d of them", async (state, count) => {
  const facts = withPgs(spaceFacts(hostsOf(singles)), state, [0, 1, 2]);
  const answers: Record<string, object> = {
    status: { pgmap: { pgs_by_state: facts.pgStates } },
    df: { pools: [] },
    "pg dump": { pg_stats: facts.pgs },
  };
  const ceph = { command: async ({ prefix }: CephCommand) => answers[prefix] } as Ceph;

  expect((await observeSpace(ceph, facts)).pgs).toHaveLength(count);
});

test("a pool that moves to another class is lost with the disks that still have it", () => {
  const flash = hostsOf(singles).map((disk) => ({ ...disk, deviceClass: "ssd" }));
  const steps = stepsOf("default~ssd", "chooseleaf_firstn 0 host");
  const before = spaceFacts(
    [...hostsOf(singles, 0.4), ...flash],
    [{ pool_name: "images", stored: 40, steps }],
  );
  const facts = withPgs(before, moving, [3, 4, 5], [0, 1, 2]);

  expect(without(facts, 0, 1, 2)).toMatchObject({
    outcome: "copiesMissing",
    lostPools: ["images"],
  });
  expect(without(facts, 0)).toMatchObject({ outcome: "restores", percent: 40, stoppedPools: [] });
  expect(without(facts, 3, 4, 5).lostPools).toEqual([]);
});

test("an OSD without weight is not empty while it has PGs", () => {
  const disks = [...hostsOf(singles, 0.4), { host: "a", size: 40 }];
  const before = spaceFacts(disks, [{ pool_name: "images", stored: 40 }]);
  const use = before.use.map((osd) => (osd.id === 0 ? { ...osd, crush_weight: 0 } : osd));
  const reported = withPgs({ ...before, use }, moving, [3, 1, 2], [0, 1, 2]);
  const notYetReported = withPgs({ ...before, use }, "active+clean", [0, 1, 2]);

  expect(without(reported, 0)).toMatchObject({ outcome: "outOfRoom", osd: 3, percent: 100 });
  expect(without(notYetReported, 0)).toMatchObject({ outcome: "unknown", why: "pgs" });
  expect(without({ ...notYetReported, pgs: [] }, 0).outcome).toBe("unknown");
});

test("the data of an OSD that is out counts once, in its removal and in its loss", () => {
  const leaving = { host: "a", size: 100, state: "out" } as const;
  const disks = [leaving, ...hostsOf({ b: [100], c: [100] }, 0.4), { host: "a", size: 50 }];
  const before = spaceFacts(disks, [{ pool_name: "images", stored: 40 }]);
  const facts = withPgs(before, moving, [3, 1, 2], [0, 1, 2]);
  const model = lossModel(facts, layOutForLosses(facts));

  expect(without(facts, 0)).toMatchObject({ outcome: "restores", osd: 3, percent: 80 });
  expect(without(facts, 0)).toMatchObject({ ...model.afterRemovalOf(model.leaving) });
});

test.each([
  ["copies", {}, [1, 2], []],
  ["chunks", { dataChunks: 2 }, [noOsd, 1, 2], ["images"]],
])("a replaced disk that is still empty has none of the %s", (_, more, acting, lostPools) => {
  const disks = [{ host: "a", size: 100 }, ...hostsOf({ b: [100], c: [100] }, 0.4)];
  const before = spaceFacts(disks, [{ pool_name: "images", stored: 40, ...more }]);
  const facts = withPgs(before, degraded, [0, 1, 2], acting);

  expect(without(facts, 1)).toMatchObject({ stoppedPools: ["images"], lostPools });
  expect(without(facts, 0).stoppedPools).toEqual([]);
  expect(worstDisk(facts)?.stoppedPools).toEqual(["images"]);
});

test.each([
  ["active+recovery_wait+undersized+degraded", [0, 2]],
  ["active+degraded", [0, 2, 4]],
  ["peering", [0, 2, 4]],
  ["stale+active+clean", [0, 2, 4]],
  ["unknown", []],
])("PGs that are %s do not tell which OSDs have their data", (state, acting) => {
  const facts = withPgs(spaceFacts(hostsOf(pairs, 0.1)), state, acting);

  expect(without(facts, 0)).toMatchObject({ outcome: "unknown", why: "pgs" });
});

test.each([
  ["stale+active+clean", [0], { lostPools: ["images"] }],
  ["down", [1], { outcome: "unknown" }],
  ["incomplete", [1], { outcome: "unknown" }],
  ["active+recovery_unfound+degraded", [1], { outcome: "unknown" }],
  ["unknown", [], { outcome: "unknown" }],
  ["active+clean", [1], { outcome: "restores", fullest: undefined }],
])("a stopped OSD that no rule takes is judged by PGs that are %s", (state, acting, loss) => {
  const steps = stepsOf("default~ssd", "chooseleaf_firstn 0 host");
  const pool = { pool_name: "images", size: 1, min_size: 1, stored: 10, steps };
  const flash = { host: "b", size: 100, deviceClass: "ssd" };

  for (const stopped of ["down", "downAndOut"] as const) {
    const facts = spaceFacts([{ host: "a", size: 100, state: stopped }, flash], [pool]);
    expect(without(withPgs(facts, state, acting), 0)).toMatchObject(loss);
  }
});

test("an inconsistent PG leaves the loss of one of its OSDs unknown: that may have the good copy", () => {
  const all = spaceFacts(hostsOf(pairs, 0.1));
  const facts = withPgs(all, "active+clean+inconsistent", [0, 2, 4], [0, 2, 4]);

  expect(without(facts, 2)).toMatchObject({ outcome: "unknown", why: "pgs" });
});

test("unsettled PGs that are not listed leave a loss unknown", () => {
  const facts = withPgs(spaceFacts(hostsOf(pairs, 0.1)), degraded, [0, 2, 4], [2, 4]);

  expect(without({ ...facts, pgs: [] }, 2)).toMatchObject({ outcome: "unknown", why: "pgs" });
});

test.each([
  [[2000, 2000, 2000, 1000], 1000, [0]],
  [[4000, 4000, 4000, 1000], 1200, [0]],
  [[4000, 3000, 4000, 2000, 1000], 1100, [0, 1]],
])("if three hosts of %j are left, each takes all %d GiB", (sizes, stored, lost) => {
  const ratio = (3 * stored) / sizes.reduce((sum, size) => sum + size);
  const disks = sizes.flatMap((size, n) => hostsOf({ [`node${n}`]: [size] }, ratio));

  expect(without(spaceFacts(disks, [{ pool_name: "images", stored }]), ...lost)).toMatchObject({
    outcome: "outOfRoom",
    percent: stored / 10,
  });
});

test("a result within five points of the limit is close", () => {
  const isClose = (ratio: number) => without(spaceFacts(hostsOf(pairs, ratio)), 0).isClose;

  expect([0.42, 0.43, 0.47, 0.48].map(isClose)).toEqual([false, true, true, false]);
});

test("with few PGs, a result is close further from the limit", () => {
  const disks = hostsOf({ ...pairs, d: [100, 100] }, 0.6);
  const withCount = (pg_num: number) =>
    without(spaceFacts(disks, [{ pool_name: "images", stored: 160, pg_num }]), 0);

  expect([32, 1024].map(withCount)).toMatchObject([
    { percent: 80, isClose: true },
    { percent: 80, isClose: false },
  ]);
});

test.each([5, 9, 41])("the data of one of %d equal hosts spreads evenly", (count) => {
  const disks = Array.from({ length: count }, (_, n) => ({ host: `h${n}`, size: 100, used: 40 }));

  expect(without(spaceFacts(disks), 0).fullest?.ratio).toBeCloseTo((0.4 * count) / (count - 1), 6);
});

const onDevices = (ratio: number, osds: readonly { device: string; database?: string }[]) =>
  spaceFacts(hostsOf(singles, ratio).flatMap((disk) => osds.map((osd) => ({ ...disk, ...osd }))));

test("a disk takes all its OSDs with it", () => {
  const worstOn = (...names: string[]) =>
    worstDisk(
      onDevices(
        0.6,
        names.map((device) => ({ device })),
      ),
    );

  expect(worstOn("sdb", "sdb", "sdc", "sdc")).toMatchObject({ osds: [0, 1], outcome: "outOfRoom" });
  expect(worstOn("sdb", "sdb")).toMatchObject({ osds: [0, 1], outcome: "copiesMissing" });
  expect(worstOn("sdb,sdc", "sdc,sdd", "sde", "sdf")?.osds).toEqual([0, 1]);
});

test("a metadata device takes all its OSDs with it, also in the quick check", () => {
  const sharing = ["sdb", "sdc", "sdd"].map((device) => ({ device, database: "nvme0n1" }));
  const facts = onDevices(0.3, [...sharing, { device: "sde" }]);

  expect(worstDisk(facts)).toMatchObject({ osds: [0, 1, 2], outcome: "outOfRoom" });
  expect(mayFillAnother(facts)).toBe(true);
});

test("the only copy is lost with a failed disk, but needs room if the OSD is removed", () => {
  const pool = { pool_name: "single", size: 1, min_size: 1 };
  const facts = spaceFacts(hostsOf({ a: [100, 100] }, 0.5), [pool]);
  const layouts = layOutForLosses(facts);

  expect(without(facts, 0)).toMatchObject({
    outcome: "copiesMissing",
    percent: 50,
    lostPools: ["single"],
  });
  expect(lossModel(facts, layouts).afterRemovalOf(layouts.disks.slice(0, 1))).toMatchObject({
    outcome: "outOfRoom",
    lostPools: [],
  });
});

test("the copies of a host that is gone also lack in the loss of a disk elsewhere", () => {
  const steps = stepsOf("default", "choose_firstn 0 host", "chooseleaf_firstn 2 osd");
  const pool = { pool_name: "twice", size: 4, steps };

  expect(without(spaceFacts(hostsOf({ a: [100, 100, 100] }, 0.1), [pool]), 0)).toMatchObject({
    outcome: "copiesMissing",
    stoppedPools: ["twice"],
    lostPools: [],
  });
});

test("with two copies in each zone, copies stay in their zone", () => {
  const disks = hostsOf({ a: [100], b: [100], c: [100], d: [100], e: [100] }, 0.4).map((disk) => ({
    ...disk,
    zone: "abc".includes(disk.host) ? "west" : "east",
  }));
  const steps = stepsOf("default", "choose_firstn 0 zone", "chooseleaf_firstn 2 host");
  const facts = spaceFacts(disks, [{ pool_name: "stretched", size: 4, steps }]);

  expect(without(facts, 0)).toMatchObject({ outcome: "restores", percent: 60 });
  expect(without(facts, 4).outcome).toBe("copiesMissing");
});

test("a disk of a rule that the model cannot follow has no estimate", () => {
  const steps = stepsOf("default", "choosemsr 3 host", "choosemsr 1 osd");
  const facts = spaceFacts(hostsOf(pairs, 0.5), [{ pool_name: "a" }, { pool_name: "b", steps }]);

  expect(without(facts, 0)).toMatchObject({ outcome: "unknown", fullest: undefined });
});

test("the worst disk is found among hundreds, and running out of room is worse than all else", () => {
  const zones = ["x", "y", "z"];
  const many = Array.from({ length: 300 }, (_, id) => ({
    host: `host${id % 150}`,
    zone: zones[id % 3] ?? "",
    size: id === 217 ? 400 : 100,
    used: id === 217 ? 160 : 40,
  }));
  const coded = spaceFacts(many, [{ pool_name: "coded", dataChunks: 2 }]);
  const lonely = spaceFacts(hostsOf({ a: [200], b: [100, 100], c: [200] }, 0.5));

  expect(worstDisk(coded)).toMatchObject({
    osds: [217],
    outcome: "outOfRoom",
    fullest: { osd: 67 },
  });
  expect(worstDisk(lonely)).toMatchObject({ osds: [1], outcome: "outOfRoom" });
  expect(worstDisk(spaceFacts([]))).toBeUndefined();
});

test("the quick check ends the search if no loss can fill a disk, or if Ceph warns itself", () => {
  const mayFill = (ratio: number, sizes = pairs) =>
    mayFillAnother(spaceFacts(hostsOf(sizes, ratio)));

  expect([0.44, 0.46, 0.86].map((ratio) => mayFill(ratio))).toEqual([false, true, false]);
  expect(mayFill(0.1, { ...pairs, a: [1000, 100] })).toBe(true);
});
