import { beforeEach, describe, expect, test } from "@jest/globals";
import {
  coded,
  createPoolScene,
  replicated,
  threeNodes,
} from "../../../test/support/pool-scene.ts";
import type { PoolSpec } from "../api/shared/pool-spec.ts";
import { configSet } from "../ceph/commands/config.ts";
import { pgsOfPool } from "../ceph/commands/pg.ts";
import { setPool } from "../ceph/commands/pool.ts";

const { start, running, ensure, settle, pool, changes } = createPoolScene();
const backfillMs = 3_600_000;

beforeEach(() => start([...threeNodes, { node: "node4" }, { node: "node5" }]));

const withMinSize = (size: number, min_size: string) =>
  replicated(size, { parameters: { min_size } });
const setDefault = (value: string) =>
  configSet(running().ceph, "global", "osd_pool_default_min_size", value);

async function createWithData(spec: PoolSpec): Promise<void> {
  await settle(spec);
  running().fake.setPace({ backfillMs });
  changes();
}

/** `size/min_size` */
async function sizes(): Promise<string> {
  const now = await pool();
  return `${now?.size}/${now?.min_size}`;
}

const pgState = async () => (await pgsOfPool(running().ceph, "a"))?.[0]?.state;

/** The sizes that the pool has during each backfill. Its PGs must be active after every pass. */
async function stepsTo(spec: PoolSpec): Promise<string[]> {
  const steps: string[] = [];
  while (steps.length < 9) {
    await ensure(spec);
    expect(await pgState()).toMatch(/^active/);
    changes();
    const { outcome, serves } = await ensure(spec);
    expect([changes(), serves]).toEqual([[], true]);
    steps.push(await sizes());
    if (outcome.state === "done") break;
    await running().clock.advance(backfillMs);
  }
  return steps;
}

describe("more copies stop no client", () => {
  test.each([
    ["1 to 3", replicated(1), replicated(3), "2/1 3/2"],
    ["1 to 5", replicated(1), replicated(5), "2/1 4/2 5/3"],
    ["2 to 3", replicated(2), replicated(3), "3/2"],
    ["1 to 3 with min_size 1", replicated(1), withMinSize(3, "1"), "3/1"],
    ["1 to 3 with min_size 2", replicated(1), withMinSize(3, "2"), "2/1 3/2"],
    ["1 to 3 with min_size 3", replicated(1), withMinSize(3, "3"), "2/1 3/2 3/3"],
    ["1 to 2 with min_size 2", replicated(1), withMinSize(2, "2"), "2/1 2/2"],
    ["3 to 4, keeping a former min_size of 3", withMinSize(3, "3"), replicated(4), "4/3"],
  ])("from %s", async (_name, from, to, steps) => {
    await createWithData(from);

    expect((await stepsTo(to)).join(" ")).toBe(steps);
  });

  test.each([
    ["1", "3/1"],
    ["2", "2/1 3/2"],
  ])("from 1 to 3 with osd_pool_default_min_size %s", async (option, steps) => {
    await setDefault(option);
    await createWithData(replicated(1));

    expect((await stepsTo(replicated(3))).join(" ")).toBe(steps);
  });

  test("a default min_size as large as the new size is left to the spec", async () => {
    await setDefault("2");
    await createWithData(replicated(1));

    expect(await stepsTo(replicated(2))).toEqual(["2/1"]);
    const defaults = { osd_pool_default_min_size: "2" };
    const { remarks } = await ensure(replicated(2), { defaults });
    expect(remarks.join()).toContain("parameters.min_size 1 (2 clears it)");
  });

  test("the status has the progress", async () => {
    await createWithData(replicated(1));

    expect((await ensure(replicated(3))).outcome).toMatchObject({
      state: "waiting",
      reason: "AddingCopies",
      message:
        "Pool a has size 2 and min_size 1 on its way to 3 and 2, so that its clients can go on: 0 of 1 placement groups have 2 replicas",
    });
  });

  test("a change that does not raise min_size waits for no backfill", async () => {
    await createWithData(replicated(2));
    await ensure(replicated(3));

    expect(await stepsTo(replicated(4))).toEqual(["4/2"]);
  });

  test("min_size of an erasure coded pool waits for a missing chunk", async () => {
    await createWithData(coded);
    running().setUp(0, false);

    const { outcome } = await ensure({ ...coded, parameters: { min_size: "3" } });

    expect([await sizes(), outcome]).toMatchObject(["3/2", { reason: "AddingCopies" }]);
  });

  test("min_size does not rise while no mgr can count the copies", async () => {
    await createWithData(replicated(2));
    running().setMgr(false);

    await ensure(replicated(3));

    expect(await sizes()).toBe("2/1");
  });

  test("a new pool gets its min_size at once", async () => {
    await ensure(withMinSize(3, "3"));

    expect(await sizes()).toBe("3/3");
  });
});

describe("after Ceph has raised min_size together with size", () => {
  beforeEach(async () => {
    await setDefault("2");
    await createWithData(replicated(1));
    await setPool(running().ceph, "a", "size", "2");
  });

  test("the next pass restores the former min_size", async () => {
    expect(await pgState()).toMatch(/peered$/);

    expect(await stepsTo(replicated(3))).toEqual(["2/1", "3/2"]);
  });

  test("it does so before the mons have heard that PGs have stopped", async () => {
    const lateReports = [{ pgs: [{ state_name: "active+clean", count: 2 }], until: Infinity }];
    Object.assign(running().fake.state() ?? {}, { lateReports });

    await ensure(replicated(3));

    expect(await sizes()).toBe("2/1");
  });

  test("a pool that has had its copies since keeps min_size in an outage", async () => {
    await running().clock.advance(backfillMs);
    running().setUp(0, false);
    expect(await pgState()).toMatch(/peered$/);

    await ensure(replicated(2));

    expect(await sizes()).toBe("2/2");
  });

  test("a min_size that a user has set afterwards stays", async () => {
    await setPool(running().ceph, "a", "min_size", "1");
    await setPool(running().ceph, "a", "min_size", "2");

    await ensure(replicated(2));

    expect(await sizes()).toBe("2/2");
  });
});
