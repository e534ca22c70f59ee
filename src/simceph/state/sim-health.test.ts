import { expect, test } from "@jest/globals";
import { createSettledWorld } from "../../../test/support/test-world.ts";
import { healthOf } from "./sim-health.ts";

const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };

test.each([
  [1, false],
  [2, true],
])("PGs that peer while %i of 3 OSDs are down are unavailable: %s", async (down, isUnavailable) => {
  const world = await createSettledWorld({ devices });
  const state = world.ceph.state();
  if (state === undefined) throw new Error("there is no Ceph");
  for (const osd of state.osds.values()) osd.up = osd.id >= down;
  state.lateReports = [{ pgs: [{ state_name: "peering", count: 1 }], until: Infinity }];

  expect("PG_AVAILABILITY" in healthOf(state, false).checks).toBe(isUnavailable);
});
