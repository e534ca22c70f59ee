import { expect, test } from "@jest/globals";
import { authGet } from "../../../src/operator/ceph/commands/auth.ts";
import { clusterStatus } from "../../../src/operator/ceph/commands/cluster.ts";
import { meansOsds, removeBucket } from "../../../src/operator/ceph/commands/crush.ts";
import {
  destroyOsd,
  hasHadOsd,
  markOsdsOut,
  type OsdMapEntry,
  osdDump,
  osdMapTime,
  osdOkToStop,
  osdTree,
  purgeOsd,
} from "../../../src/operator/ceph/commands/osd.ts";
import { unservedPgs } from "../../../src/operator/ceph/commands/pg.ts";
import { poolUsage } from "../../../src/operator/ceph/commands/pool.ts";
import { permitted } from "../../../src/operator/ceph/permit.ts";
import { askAboutPgs } from "../../../src/operator/cluster/dead-nodes/observe.ts";
import { waitingPgs } from "../../../src/operator/cluster/dead-nodes/waiting-pgs.ts";
import { isCountedEmpty, whyUncounted } from "../../../src/operator/pools/why-uncounted.ts";
import { isSafeToDestroy } from "../../../src/operator/reconciler/deletion/gate-osd.ts";
import { eventually, type GuardSubject, lookAtPool, verdictOn } from "./subject.ts";

/** What Ceph says while it loses one OSD after the other. The pool `things` has two objects. */
export function osdRows(subject: () => GuardSubject): void {
  test("osd set-group reads a number up to 65535, any and all as OSDs, and not as a bucket", () =>
    checkAmbiguousBuckets(subject()));
  test("the mons neither destroy nor purge an OSD that is up", () => checkUp(subject()));
  test("the map of down_at has the time at which an OSD went down, until the mons trim it", () =>
    checkDownTime(subject()));
  test("a new mgr counts the objects of a peered PG, and lets an OSD stop for which that PG waits", () =>
    checkPeered(subject()));
  test("a pool without any OSD never counts as empty, and its OSDs are not safe to destroy", () =>
    checkUnserved(subject()));
  test("the mons destroy an OSD whose data is needed, with its key and passphrase, and keep its id", () =>
    checkDestroyed(subject()));
  test("the map remembers the id of a purged OSD, and a new OSD takes the lowest free one", () =>
    checkPurged(subject()));
  test("a host outlasts its last OSD, and keeps its flags until it is removed", () =>
    checkEmptyHost(subject()));
}

const entryOf = async ({ ceph }: GuardSubject, id: number): Promise<OsdMapEntry | undefined> =>
  (await osdDump(ceph)).osds.find(({ osd }) => osd === id);

async function stopOsd(subject: GuardSubject, id: number): Promise<void> {
  await subject.stop("osd", String(id));
  await eventually(subject, async () => expect((await entryOf(subject, id))?.up).toBe(0));
}

async function restartMgr(subject: GuardSubject): Promise<void> {
  const hasMgr = async () => (await clusterStatus(subject.ceph)).mgrmap.available;
  await subject.stop("mgr", "a");
  await eventually(subject, async () => expect(await hasMgr()).toBe(false));
  await subject.start("mgr", "a");
  await eventually(subject, async () => expect(await hasMgr()).toBe(true));
}

/**
 * The mgr's count of the pool `things`, whether the operator trusts it, and the state of its PG.
 */
async function count(subject: GuardSubject) {
  const { pass, pool } = await lookAtPool(subject, "things");
  const usage = (await poolUsage(pass.ceph)).find(({ name }) => name === "things");
  const unserved = await unservedPgs(pass.ceph, 0);
  return {
    objects: usage?.stats.objects,
    isTrusted: (await whyUncounted(pass, pool, usage)) === undefined,
    state: unserved.find(({ pgid }) => pgid.startsWith(`${pool.pool_id}.`))?.state,
  };
}

async function checkUp({ ceph }: GuardSubject): Promise<void> {
  const permit = permitted(ceph);
  expect(await verdictOn(destroyOsd(permit, 2))).toBe("EBUSY");
  expect(await verdictOn(purgeOsd(permit, 2))).toBe("EBUSY");
}

async function checkDownTime(subject: GuardSubject): Promise<void> {
  const { ceph } = subject;
  const before = subject.now();
  await stopOsd(subject, 2);
  const downAt = (await entryOf(subject, 2))?.down_at ?? 0;

  const time = await osdMapTime(ceph, downAt);
  expect(time).toBeGreaterThanOrEqual(before);
  expect(time).toBeLessThanOrEqual(subject.now());

  for (const prefix of ["osd set", "osd unset", "osd set"])
    await ceph.command({ prefix, key: "noscrub" });
  await subject.trimMaps(downAt);
  await eventually(subject, async () => expect(await osdMapTime(ceph, downAt)).toBeUndefined());
  expect((await entryOf(subject, 2))?.down_at).toBe(downAt);
}

async function checkPeered(subject: GuardSubject): Promise<void> {
  await eventually(subject, async () => expect(await unservedPgs(subject.ceph, 0)).toEqual([]));
  await stopOsd(subject, 1);
  await eventually(subject, async () => {
    const osdMap = await osdDump(subject.ceph);
    const waiting = waitingPgs([1], osdMap, await askAboutPgs(subject.ceph, [1], osdMap));
    expect(waiting?.pools).toContain("things");
  });
  await restartMgr(subject);

  await eventually(subject, async () =>
    expect(await count(subject)).toEqual({
      objects: 2,
      isTrusted: true,
      state: expect.stringContaining("peered"),
    }),
  );
  expect((await osdOkToStop(subject.ceph, [1])).ok).toBe(true);
  expect((await osdOkToStop(subject.ceph, [0])).ok).toBe(false);
  // unlike the mons, the mgr still judges the others beside an id that it does not know
  expect((await osdOkToStop(subject.ceph, [0, 99])).ok).toBe(false);
}

async function checkUnserved(subject: GuardSubject): Promise<void> {
  const expectGuarded = async () => {
    for (let second = 0; second < 10; second += 1) {
      const { pass, pool } = await lookAtPool(subject, "things");
      expect(await isCountedEmpty(pass, pool)).toBe(false);
      expect(await isSafeToDestroy(subject, 0)).toBe(false);
      await subject.wait(1);
    }
  };
  await stopOsd(subject, 0);
  await markOsdsOut(subject.ceph, [0]);
  await expectGuarded();
  expect(await count(subject)).toMatchObject({ isTrusted: false });

  await restartMgr(subject);
  await expectGuarded();
  await eventually(subject, async () =>
    expect(await count(subject)).toEqual({ objects: 0, isTrusted: false, state: "unknown" }),
  );
}

function newOsd({ ceph }: GuardSubject, digit: number, more: { readonly id?: number } = {}) {
  const uuid = `${String(digit).repeat(8)}-0000-4000-8000-000000000000`;
  return ceph.command({ prefix: "osd new", uuid, ...more }, { input: "{}" });
}

async function checkDestroyed(subject: GuardSubject): Promise<void> {
  const { ceph } = subject;
  const key = `dm-crypt/osd/${(await entryOf(subject, 0))?.uuid}/luks`;
  await ceph.command({ prefix: "config-key set", key, val: "passphrase" });

  await destroyOsd(permitted(ceph), 0);

  expect(await entryOf(subject, 0)).toMatchObject({
    uuid: "00000000-0000-0000-0000-000000000000",
    state: expect.arrayContaining(["destroyed"]),
  });
  expect(await authGet(ceph, "osd.0")).toBeUndefined();
  expect(await verdictOn(ceph.command({ prefix: "config-key get", key }))).toBe("ENOENT");
  expect(await newOsd(subject, 3)).toEqual({ osdid: 3 });
  expect(await newOsd(subject, 4, { id: 0 })).toEqual({ osdid: 0 });
  expect((await entryOf(subject, 0))?.state).not.toContain("destroyed");
}

async function checkPurged(subject: GuardSubject): Promise<void> {
  const { ceph } = subject;

  for (const id of [3, 1]) await purgeOsd(permitted(ceph), id);

  const map = await osdDump(ceph);
  expect(map.osds.map(({ osd }) => osd)).toEqual([0, 2]);
  expect([hasHadOsd(map, 3), hasHadOsd(map, 4)]).toEqual([true, false]);
  expect(await authGet(ceph, "osd.1")).toBeUndefined();
  expect(await newOsd(subject, 5)).toEqual({ osdid: 1 });
  expect(await entryOf(subject, 1)).toMatchObject({ up_from: 0 });
}

async function checkAmbiguousBuckets({ ceph }: GuardSubject): Promise<void> {
  const meanings = { "01": [1], "osd.2": [2], all: [0, 1, 2], any: [0, 1, 2], "65535": [] };
  for (const [name, ids] of Object.entries(meanings)) {
    await ceph.command({ prefix: "osd set-group", flags: "noout", who: [name] });
    const { osds, crush_node_flags } = await osdDump(ceph);
    const flagged = osds.filter(({ state }) => state.includes("noout")).map(({ osd }) => osd);
    await ceph.command({ prefix: "osd unset-group", flags: "noout", who: [name] });

    expect({ name, flagged, crush_node_flags }).toEqual({
      name,
      flagged: ids,
      crush_node_flags: {},
    });
    expect(meansOsds(name)).toBe(true);
  }
  expect(meansOsds("65536")).toBe(false);
  await expect(
    ceph.command({ prefix: "osd set-group", flags: "noout", who: ["65536"] }),
  ).rejects.toMatchObject({ code: "EINVAL" });
}

async function checkEmptyHost(subject: GuardSubject): Promise<void> {
  const { ceph } = subject;
  const hosts = async () => (await osdTree(ceph)).nodes.filter(({ type }) => type === "host");
  const name = (await hosts()).find(({ children }) => children?.includes(2))?.name ?? "";
  await stopOsd(subject, 2);

  await purgeOsd(permitted(ceph), 2);

  expect(await hosts()).toContainEqual(expect.objectContaining({ name, children: [] }));
  await ceph.command({ prefix: "osd set-group", flags: "noout", who: [name] });
  expect((await osdDump(ceph)).crush_node_flags).toEqual({ [name]: ["noout"] });

  await removeBucket(ceph, name);

  expect(await hosts()).not.toContainEqual(expect.objectContaining({ name }));
  expect((await osdDump(ceph)).crush_node_flags).toEqual({});
}
