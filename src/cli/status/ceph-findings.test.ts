import { expect, test } from "@jest/globals";
import { createSettledWorld } from "../../../test/support/test-world.ts";
import { clusterStatus } from "../../ceph/commands/cluster.ts";
import { decide, exitCodeOf } from "./decide.ts";
import { observe } from "./observe.ts";

test.each(["peering", "activating+degraded", "unknown", "stale+active+clean"])("a script waits for PGs that are %s", async (state_name) => {
  const { kube, ceph, clock } = await createSettledWorld({ devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] } });
  const look = async () => decide(await observe({ kube, connector: ceph, clock, namespace: "rook-ceph" }));
  expect(exitCodeOf(await look())).toBe(0);

  const status = await clusterStatus(ceph.admin());
  const pgs_by_state = [
    { state_name: "active+clean", count: 30 },
    { state_name, count: 2 },
  ];
  const pgmap = { ...status.pgmap, num_pgs: 32, pgs_by_state };
  ceph.surround(({ prefix }, run) => (prefix === "status" ? { ...status, pgmap } : run()));
  const seen = await look();

  expect(seen.problems[0]).toMatchObject({
    severity: "progress",
    summary: "2 of 32 placement groups are not active yet, so their clients wait",
  });
  expect(exitCodeOf(seen)).toBe(2);
});
