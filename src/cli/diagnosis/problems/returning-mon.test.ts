import { describe, expect, test } from "@jest/globals";
import { drainNode } from "../../../../test/support/drain-node.ts";
import { change, request } from "../../../../test/support/mon-world.ts";
import { screen, statusScene } from "../../../../test/support/status-scene.ts";
import { Node } from "../../../library/kube/index.ts";

/** The operator has made one pass since the uncordon, before the scheduler has placed mon b. */
async function justUncordoned() {
  const scene = await statusScene();
  const { world, after } = scene;
  // in a new cluster, more counts as progress
  await world.clock.advance(3_600_000);
  drainNode(world.sim.store, world.clock, "node2");
  await after(1500, 300);
  await change(world, Node, "node2", { spec: { unschedulable: false } });
  await world.reconcile(request);
  expect(await world.condition("Ready")).toMatchObject({ reason: "MonFailoverBlocked" });
  return scene;
}

describe("a drain that has outlasted the timeout of its mon", () => {
  test("is still progress after the uncordon", async () => {
    const { world, look } = await justUncordoned();

    for (let second = 0; second < 8; second += 1) {
      expect((await look()).state).toBe("progress");
      await world.clock.advance(1000);
    }
  });

  test("is a fault if the mon then does not start", async () => {
    const { world, look } = await justUncordoned();
    world.sim.faults.onStart(({ metadata }) =>
      metadata.labels?.["mon"] === "b" ? { type: "crash", exitCode: 1, message: "" } : undefined,
    );
    await world.clock.advance(180_000);
    const status = await look();

    expect(status.state).toBe("fault");
    expect(screen(status)).not.toMatch(/yet\s+to\s+notice/);
  });
});
