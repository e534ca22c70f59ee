import { expect, test } from "@jest/globals";
import type { Ceph } from "../../src/operator/ceph/ceph.ts";
import { isCephError } from "../../src/operator/ceph/ceph-error.ts";
import { clusterStatus } from "../../src/operator/ceph/commands/cluster.ts";
import { configRemove, configSet } from "../../src/operator/ceph/commands/config.ts";
import {
  markOsdsIn,
  markOsdsOut,
  osdMapAt,
  osdOkToStop,
  osdSafeToDestroy,
} from "../../src/operator/ceph/commands/osd.ts";
import { currentPgs, irregularPgsOn, pgsOfPool } from "../../src/operator/ceph/commands/pg.ts";
import { poolDetails, setPool } from "../../src/operator/ceph/commands/pool.ts";

/**
 * A Ceph with the mgr `a`, the OSDs 0 to 3 on four hosts, and data in three copies; real or
 * simulated.
 */
export interface RecoverySubject {
  readonly ceph: Ceph;
  readonly start: (type: "mgr" | "osd", id: string) => Promise<unknown>;
  readonly stop: (type: "mgr" | "osd", id: string) => Promise<unknown>;
  /** Changes objects in many PGs. */
  readonly write: () => Promise<unknown>;
  /** Rejects unless the startup probe of the OSD succeeds. */
  readonly probe: (id: string) => Promise<unknown>;
  /** Lets some seconds pass. */
  readonly wait: (seconds: number) => Promise<unknown>;
}

/**
 * What Ceph reports while copies are missing or on their way, and what it cannot know without a
 * mgr. The tests run in order.
 */
export function recoveryContract(subject: () => RecoverySubject): void {
  test("a larger size raises min_size, which stops PGs until they have that many copies", () =>
    checkMoreCopies(subject()));
  test("PGs lack a copy while an OSD is down", () => checkDown(subject()));
  test("an OSD answers its probe before it is up", () => checkProbe(subject()));
  test("PGs stay degraded until an OSD that is back has the writes that it missed", () =>
    checkRecovery(subject()));
  test("PGs keep all copies while an OSD that is up is emptied or filled", () =>
    checkMisplaced(subject()));
  test("PGs lack a copy until another OSD has the data of one that is down and out", () =>
    checkBackfill(subject()));
  test("the status repeats the last report of a mgr until there is another", () =>
    checkFrozen(subject()));
  test("nobody answers questions about PGs without a mgr", () => checkSilence(subject()));
}

const setFlag = ({ ceph }: RecoverySubject, key: string) =>
  ceph.command({ prefix: "osd set", key });
const unsetFlag = ({ ceph }: RecoverySubject, key: string) =>
  ceph.command({ prefix: "osd unset", key });
const mayStop = async ({ ceph }: RecoverySubject, id: number) => (await osdOkToStop(ceph, [id])).ok;
const mayDestroy = async ({ ceph }: RecoverySubject, id: number) =>
  (await osdSafeToDestroy(ceph, [id])).safe_to_destroy.includes(id);
const checksOf = async ({ ceph }: RecoverySubject) =>
  Object.keys((await clusterStatus(ceph)).health.checks);

/** Tries for two minutes. */
async function eventually({ wait }: RecoverySubject, attempt: () => Promise<void>): Promise<void> {
  for (let second = 0; second < 120; second += 1) {
    try {
      return await attempt();
    } catch {
      await wait(1);
    }
  }
  return attempt();
}

/** Expects PGs in the first state, and none but in these states or clean. */
async function expectPgs(
  { ceph }: RecoverySubject,
  usual: string,
  ...others: string[]
): Promise<void> {
  const states = (await clusterStatus(ceph)).pgmap.pgs_by_state.map(({ state_name }) => state_name);
  expect(states).toContain(usual);
  expect([usual, ...others, "active+clean"]).toEqual(expect.arrayContaining(states));
}

/** Waits for such PGs, and expects them to stay for longer than two reports take. */
async function expectHeld(
  subject: RecoverySubject,
  usual: string,
  ...others: string[]
): Promise<void> {
  await eventually(subject, () => expectPgs(subject, usual, ...others));
  await subject.wait(12);
  await expectPgs(subject, usual, ...others);
}

const waitForClean = (subject: RecoverySubject) =>
  eventually(subject, async () => {
    expect((await clusterStatus(subject.ceph)).osdmap).toMatchObject({ num_remapped_pgs: 0 });
    await expectPgs(subject, "active+clean");
  });

async function checkMoreCopies(subject: RecoverySubject): Promise<void> {
  const { ceph } = subject;
  const set = (name: string, value: number) => setPool(ceph, "things", name, String(value));
  const isThings = ({ pool_name }: { pool_name: string }) => pool_name === "things";
  const pool = async () => (await poolDetails(ceph)).find(isThings);
  const pgs = async () => (await pgsOfPool(ceph, "things")) ?? [];
  const waitForPgs = (state: RegExp, copies: number) =>
    eventually(subject, async () => {
      const all = await pgs();
      expect(all).toHaveLength(32);
      expect(all.filter((pg) => !state.test(pg.state) || pg.osds.length !== copies)).toEqual([]);
    });
  await configSet(ceph, "global", "mon_allow_pool_size_one", "true");
  await set("size", 1);
  await waitForPgs(/^active\+clean$/, 1);
  // the other OSDs delete their copies
  await subject.wait(15);
  await setFlag(subject, "nobackfill");

  await set("size", 3);
  expect(await pool()).toMatchObject({ min_size: 2 });
  await waitForPgs(/^undersized\+degraded\+remapped\+backfill\w+\+peered$/, 1);
  const changedIn = Number((await pool())?.last_change);
  const before = (await osdMapAt(ceph, changedIn - 1))?.pools.find(isThings);
  expect(before).toMatchObject({ size: 1, min_size: 1 });
  expect(Number(before?.last_change)).toBeLessThan(changedIn);
  expect((await osdMapAt(ceph, changedIn))?.pools.find(isThings)?.last_change).toBe(`${changedIn}`);
  expect((await pgs()).filter((pg) => pg.lastEpochClean >= changedIn)).toEqual([]);

  await configSet(ceph, "global", "osd_pool_default_min_size", "3");
  await subject.wait(2);
  await set("size", 2);
  expect(await pool()).toMatchObject({ min_size: 2 });
  await configRemove(ceph, "global", "osd_pool_default_min_size");
  await set("min_size", 1);
  await waitForPgs(/^active\+undersized\+degraded\+remapped\+backfill\w+$/, 1);

  await set("size", 3);
  await unsetFlag(subject, "nobackfill");
  await waitForPgs(/^active\+clean$/, 3);
  const filledSince = Number((await pool())?.last_change);
  expect((await pgs()).filter((pg) => pg.lastEpochClean < filledSince)).toEqual([]);
}

/** A real OSD that once had a PG may stand in for the one that is down. */
const whileDown = [
  "active+undersized+degraded",
  "active+undersized",
  "active+clean+remapped",
] as const;

async function checkDown(subject: RecoverySubject): Promise<void> {
  await waitForClean(subject);
  expect([await mayStop(subject, 0), await mayDestroy(subject, 0)]).toEqual([true, false]);

  await subject.stop("osd", "3");

  await expectHeld(subject, ...whileDown);
  expect(await checksOf(subject)).toEqual(expect.arrayContaining(["OSD_DOWN", "PG_DEGRADED"]));
  expect([
    await mayStop(subject, 0),
    await mayStop(subject, 3),
    await mayDestroy(subject, 3),
  ]).toEqual([false, true, false]);
}

async function checkProbe(subject: RecoverySubject): Promise<void> {
  await subject.write();
  await setFlag(subject, "noup");
  await expect(subject.probe("3")).rejects.toThrow();

  await subject.start("osd", "3");

  await eventually(subject, async () => {
    await subject.probe("3");
  });
  expect((await clusterStatus(subject.ceph)).osdmap.num_up_osds).toBe(3);
}

async function checkRecovery(subject: RecoverySubject): Promise<void> {
  await setFlag(subject, "norecover");
  await unsetFlag(subject, "noup");

  await expectHeld(subject, "active+recovery_wait+degraded", "active+recovering+degraded");
  expect((await clusterStatus(subject.ceph)).osdmap).toMatchObject({
    num_up_osds: 4,
    num_remapped_pgs: 0,
  });
  expect(await checksOf(subject)).toContain("PG_DEGRADED");
  expect([await mayStop(subject, 0), await mayStop(subject, 3)]).toEqual([false, true]);
  const recovering = await irregularPgsOn(subject.ceph, 0, {});
  expect(recovering).not.toEqual([]);
  expect(recovering.flatMap(({ osds }) => osds)).not.toContain(3);

  await unsetFlag(subject, "norecover");
  await waitForClean(subject);
  expect(await mayStop(subject, 0)).toBe(true);
}

async function checkMisplaced(subject: RecoverySubject): Promise<void> {
  for (const mark of [markOsdsOut, markOsdsIn]) {
    await setFlag(subject, "nobackfill");
    await mark(subject.ceph, [3]);

    await expectHeld(subject, "active+remapped+backfill_wait", "active+remapped+backfilling");
    expect((await clusterStatus(subject.ceph)).osdmap).not.toMatchObject({ num_remapped_pgs: 0 });
    expect(await checksOf(subject)).not.toContain("PG_DEGRADED");
    expect([await mayStop(subject, 0), await mayDestroy(subject, 3)]).toEqual([true, false]);

    await unsetFlag(subject, "nobackfill");
    await waitForClean(subject);
    await eventually(subject, async () =>
      expect(await mayDestroy(subject, 3)).toBe(mark === markOsdsOut),
    );
  }
}

async function checkBackfill(subject: RecoverySubject): Promise<void> {
  await setFlag(subject, "nobackfill");
  await subject.stop("osd", "3");
  await eventually(subject, () => expectPgs(subject, ...whileDown));
  await markOsdsOut(subject.ceph, [3]);

  await expectHeld(
    subject,
    "active+undersized+degraded+remapped+backfill_wait",
    "active+undersized+degraded+remapped+backfilling",
  );
  const checks = await checksOf(subject);
  expect([checks.includes("PG_DEGRADED"), checks.includes("OSD_DOWN")]).toEqual([true, false]);
  expect([await mayStop(subject, 0), await mayDestroy(subject, 3)]).toEqual([false, false]);

  await unsetFlag(subject, "nobackfill");
  await waitForClean(subject);
  expect([await mayStop(subject, 0), await mayDestroy(subject, 3)]).toEqual([true, true]);
}

async function checkFrozen(subject: RecoverySubject): Promise<void> {
  const { ceph } = subject;
  await subject.stop("mgr", "a");
  await subject.wait(1);
  await subject.stop("osd", "2");

  await eventually(subject, async () => {
    expect(await clusterStatus(ceph)).toMatchObject({
      mgrmap: { available: false },
      osdmap: { num_up_osds: 2 },
    });
  });
  await expectHeld(subject, "active+clean");
  const checks = await checksOf(subject);
  expect([checks.includes("PG_DEGRADED"), checks.includes("OSD_DOWN")]).toEqual([false, true]);

  await subject.start("mgr", "a");

  // the new mgr never repeats the old report, although the status may for some seconds
  await eventually(subject, async () =>
    expect((await clusterStatus(ceph)).mgrmap.available).toBe(true),
  );
  const current = (await currentPgs(ceph, { timeoutMs: 60_000 })) ?? [];
  expect(current.map(({ state_name }) => state_name)).not.toContain("active+clean");
  await eventually(subject, () =>
    expectPgs(subject, "active+undersized+degraded", "active+undersized"),
  );
}

async function checkSilence(subject: RecoverySubject): Promise<void> {
  await subject.stop("mgr", "a");
  await subject.wait(1);

  const questions = [
    { prefix: "pg stat" },
    { prefix: "osd ok-to-stop", ids: ["0"] },
    { prefix: "osd safe-to-destroy", ids: ["3"] },
  ];
  const answers = questions.map((question) =>
    subject.ceph
      .command(question, { target: "mgr", timeoutMs: 5000 })
      .catch((error: unknown) => isCephError(error) && error.unanswered),
  );

  expect(await Promise.all(answers)).toEqual([true, true, true]);
}
