import { expect, test } from "@jest/globals";
import { hostsOf, spaceFacts, stepsOf } from "../../test/support/space-facts.ts";
import type { Ceph, CephCommand } from "../ceph/ceph.ts";
import { layOutForLosses } from "./layout.ts";
import { lossModel, mayFillAnother } from "./loss.ts";
import { observeSpace, type SpaceFacts } from "./observe.ts";

function without(facts: SpaceFacts, ...ids: number[]) {
  const layouts = layOutForLosses(facts);
  const loss = lossModel(facts, layouts).without(layouts.disks.filter((it) => ids.includes(it.id)));
  return { ...loss, osd: loss.fullest?.osd, percent: Math.round(100 * (loss.fullest?.ratio ?? 0)) };
}

function worstDisk(facts: SpaceFacts) {
  const layouts = layOutForLosses(facts);
  return lossModel(facts, layouts).worstOf(layouts.disks.map((disk) => ({ disks: [disk] })))?.loss;
}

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
  const withDead = (sizes: Record<string, number[]>, degradedPgs: number) => {
    const disks = hostsOf(sizes, 0.6).map((disk, id) =>
      id === 0 ? { ...disk, state: "downAndOut" as const } : disk,
    );
    const stored = 60 * (sizes["a"]?.length ?? 0);
    return { ...spaceFacts(disks, [{ pool_name: "images", stored }]), degradedPgs };
  };

  // it had 16 of the 32 PGs
  expect(without(withDead(pairs, 16), 0)).toMatchObject({ outcome: "outOfRoom", percent: 120 });
  expect(without(withDead(pairs, 4), 0)).toMatchObject({ outcome: "restores", percent: 75 });
  expect(without(withDead(pairs, 16), 2).stoppedPools).toEqual(["images"]);
  expect(without(withDead(pairs, 0), 2).stoppedPools).toEqual([]);
  expect(without(withDead({ a: [100], b: [100], c: [100] }, 32), 0).outcome).toBe("copiesMissing");
});

test("the degraded PGs are counted only while an OSD is down and out", async () => {
  const pgs_by_state = [
    { state_name: "active+clean", count: 16 },
    { state_name: "active+undersized+degraded+remapped+backfill_toofull", count: 16 },
  ];
  const answers: Record<string, object> = {
    status: { pgmap: { pgs_by_state } },
    df: { pools: [] },
  };
  const ceph = { command: async ({ prefix }: CephCommand) => answers[prefix] } as Ceph;
  const degradedWith = async (state: "down" | "downAndOut") =>
    (await observeSpace(ceph, spaceFacts([{ host: "a", size: 100, state }]))).degradedPgs;

  expect([await degradedWith("down"), await degradedWith("downAndOut")]).toEqual([0, 16]);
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
  const mayFill = (ratio: number, sizes = pairs) => {
    const { use, osdMap } = spaceFacts(hostsOf(sizes, ratio));
    return mayFillAnother(use, osdMap);
  };

  expect([0.44, 0.46, 0.86].map((ratio) => mayFill(ratio))).toEqual([false, true, false]);
  expect(mayFill(0.1, { ...pairs, a: [1000, 100] })).toBe(true);
});
