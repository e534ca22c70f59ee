import { expect, test } from "@jest/globals";
import { createSettledWorld } from "../../../../test/support/test-world.ts";
import { mgrStat } from "../../ceph/commands/mgr.ts";
import { activateStandby } from "./mgr-keys.ts";

test("a mgr that has just become active is not failed for the sake of a standby", async () => {
  const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };
  const world = await createSettledWorld({ devices, spec: { mgr: { count: 2 } } });
  const admin = world.ceph.admin();
  const failsOverAfter = async (ms: number) => {
    await world.clock.advance(ms);
    const standby = (await mgrStat(admin)).active_name === "a" ? "b" : "a";
    await activateStandby(admin, standby, world.clock.now());
    return (await mgrStat(admin)).active_name === standby;
  };

  expect(await failsOverAfter(60_000)).toBe(true);
  expect(await failsOverAfter(20_000)).toBe(false);
  expect(await failsOverAfter(20_000)).toBe(true);
});
