import { describe, expect, test } from "@jest/globals";
import { cordon } from "../../../../test/support/drain-node.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import type { MgrStat } from "../../../ceph/commands/mgr.ts";
import { Pod } from "../../../kube/kinds.ts";
import { typedStore } from "../../../simkube/controllers/sim-kinds.ts";

const request = { namespace: "rook-ceph", name: "rook-ceph" };

/** The mgrs that one pass fails after these have lost their Pods. Unlike the simulated mons, real ones do not notice that at once. */
async function failedAfter(world: TestWorld, stopped: readonly string[], active: string): Promise<unknown[]> {
  const before = await world.ceph.admin().command<{ mgrmap: object }>({ prefix: "status" });
  const failed: unknown[] = [];
  world.ceph.surround(async (command, run) => {
    const answer = await run();
    if (command.prefix === "mgr fail") failed.push(command["who"]);
    if (command.prefix === "status") return { ...(answer as object), mgrmap: before.mgrmap };
    return command.prefix === "mgr stat" ? { ...(answer as MgrStat), active_name: active } : answer;
  });
  for (const mgr of stopped)
    for (const { metadata } of await world.kube.list(Pod, { labels: { mgr } }))
      await world.kube.delete(Pod, { namespace: request.namespace, name: metadata.name });
  await world.reconcile(request);
  return failed;
}

describe("the active mgr", () => {
  test.each([
    ["is replaced at once if a drain has evicted it", { isDrain: true, stopped: ["a"], active: "a" }, ["a"]],
    ["stays while it runs on a cordoned node", { isDrain: true, stopped: [], active: "a" }, []],
    ["stays if the standby is evicted", { isDrain: true, stopped: ["b"], active: "a" }, []],
    ["stays if the standby is evicted as well", { isDrain: true, stopped: ["a", "b"], active: "a" }, []],
    ["stays if it runs outside Kubernetes", { isDrain: true, stopped: [], active: "elsewhere" }, []],
    ["is left to its next Pod without a drain", { isDrain: false, stopped: ["a"], active: "a" }, []],
  ])("%s", async (_what, { isDrain, stopped, active }, failed) => {
    const world = await createSettledWorld({ devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] } });
    for (const node of ["node1", "node2", "node3"]) cordon(typedStore(world.sim.store), node, isDrain);

    expect(await failedAfter(world, stopped, active)).toEqual(failed);
  });
});
