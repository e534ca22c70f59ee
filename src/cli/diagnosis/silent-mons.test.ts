import { expect, test } from "@jest/globals";
import { power, slowCeph, statusOf, threeNodes } from "../../../test/support/slow-scene.ts";
import { operatorDeployment } from "../../../test/support/status-scene.ts";
import { createSettledWorld, type TestWorld } from "../../../test/support/test-world.ts";
import { Deployment } from "../../library/kube/index.ts";
import { CephError } from "../../operator/ceph/ceph-error.ts";
import { decide } from "./decide.ts";
import { observe } from "./observe.ts";

const request = { namespace: "rook-ceph", name: "rook-ceph" };

async function createScene(): Promise<TestWorld> {
  const world = await createSettledWorld({ devices: threeNodes });
  await world.kube.create(Deployment, operatorDeployment("Jackdaw"));
  await world.clock.advance(600_000);
  return world;
}

/** What the command says if each answer of Ceph takes this long. */
async function lookSlowly(world: TestWorld, answerMs: number) {
  const { kube, clock } = world;
  const connector = slowCeph(world, () => answerMs);
  const observing = observe({ kube, connector, clock, namespace: request.namespace });
  await clock.advance(60_000);
  return decide(await observing);
}

/** The simulated Ceph looks at its daemons only when it is asked. */
async function readQuorum(world: TestWorld): Promise<readonly string[] | undefined> {
  await world.ceph.admin().command({ prefix: "status" });
  return world.ceph.state()?.quorum;
}

test("mons that need 6 s for each answer are asked at their pace", async () => {
  const status = await lookSlowly(await createScene(), 6000);

  expect(status.ceph).toMatchObject({ health: "HEALTH_OK", isLive: true });
  expect(status.problems.map(({ code }) => code)).not.toContain("CephUnreachable");
});

test("mons that run and answer nobody have an unknown quorum, and need no recovery", async () => {
  const world = await createScene();
  world.ceph.intercept(({ prefix }) => {
    throw new CephError("timedOut", prefix, "no answer within 15 s");
  });
  await world.reconcile(request);

  const status = await statusOf(world);

  expect(status.state).toBe("outage");
  expect(JSON.stringify(status.problems)).toContain("the quorum is unknown (3 of 3 mons run)");
  expect(JSON.stringify(status)).not.toMatch(/no quorum|jackdaw recover/);
});

test("a mon under a frozen kubelet keeps the quorum, also if one question times out", async () => {
  const world = await createScene();
  await power(world, "node1", "off");
  await power(world, "node3", "no-kubelet");
  await world.clock.advance(120_000);
  expect(await readQuorum(world)).toHaveLength(2);
  world.ceph.surround(async ({ prefix }, run) => {
    if (prefix === "status") throw new CephError("timedOut", prefix, "no answer within 4 s");
    return run();
  });

  const status = await statusOf(world);

  expect(status.state).toBe("fault");
  expect(JSON.stringify(status)).not.toMatch(/no quorum|jackdaw recover/);
});

test("two of three nodes without power are a lost quorum within a minute", async () => {
  const world = await createScene();
  await power(world, "node1", "off");
  await power(world, "node3", "off");
  await world.clock.advance(55_000);

  const status = await statusOf(world);

  expect(status.state).toBe("outage");
  expect(JSON.stringify(status.problems)).toContain("The mons have no quorum (1 of 3 mons run)");
});
