import { expect, test } from "@jest/globals";
import { problemsOf } from "../support/application-scene.ts";
import { runFor } from "../support/go-back.ts";
import { type Fault, faults, healthyWorld, nodesOf, statusOf, victim } from "./scene.ts";

const timeoutMs = 120_000;
const needNobody: readonly Fault[] = ["healthy", "backfill"];

/** The status a minute after Ceph or Kubernetes has noticed a fault. */
async function statusAfter(fault: Fault) {
  const world = await healthyWorld(nodesOf(fault));
  await faults[fault](world);
  for (let step = 0; step < 20 && (await statusOf(world)).state === "healthy"; step += 1)
    await runFor(world, 10, 10);
  await runFor(world, 60, 20);
  return statusOf(world);
}

test.each((Object.keys(faults) as Fault[]).filter((fault) => !needNobody.includes(fault)))(
  "a minute after the fault %s was noticed, the advice is not just to wait",
  async (fault) => {
    const [first] = (await statusAfter(fault)).problems;

    const commands = first?.remedy.flatMap((step) => step.commands) ?? [];
    expect(commands.filter((each) => each !== "jackdaw status --watch")).not.toEqual([]);
  },
  timeoutMs,
);

test(
  "a node whose daemons leave Ceph together is one fault",
  async () => {
    expect(problemsOf(await statusAfter("noRouteToNodes"))).toMatchObject([
      { severity: "fault", summary: expect.stringContaining(victim) },
    ]);
  },
  timeoutMs,
);
