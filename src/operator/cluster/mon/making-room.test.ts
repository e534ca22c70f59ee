import { expect, test } from "@jest/globals";
import { live, monsOf, setCount, startWith } from "../../../../test/support/mon-world.ts";
import type { TestWorld } from "../../../../test/support/test-world.ts";
import { Node, Pod } from "../../../library/kube/index.ts";

async function damageStore(world: TestWorld, id: string): Promise<void> {
  world.sim.faults.onStart(({ metadata }) =>
    metadata.labels?.["mon"] === id ? { type: "crash", exitCode: 1, message: "" } : undefined,
  );
  for (const { metadata } of await world.kube.list(Pod, { labels: { mon: id } }))
    await world.kube.delete(Pod, metadata);
}

test("a new mon that fails on the only free node makes room for another one", async () => {
  const world = await startWith(4);
  await damageStore(world, "d");

  await setCount(world, 4);
  await live(world, 900);

  expect(await monsOf(world)).toMatchObject({ deployments: "abce", quorum: "abce" });
});

test("a mon that has made room is not awaited if more mons are wanted meanwhile", async () => {
  const world = await startWith(4);
  const cordon = (unschedulable: boolean) =>
    world.kube.mergePatch(Node, { name: "node4" }, { spec: { unschedulable } });
  await cordon(true);
  await damageStore(world, "a");
  while (!(await monsOf(world)).deployments.includes("d")) await live(world, 5);

  await cordon(false);
  await setCount(world, 5);
  await live(world, 1500);

  expect(await monsOf(world)).toMatchObject({ deployments: "bcde", quorum: "bcde" });
});
