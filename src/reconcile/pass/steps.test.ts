import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "@jest/globals";
import { done, waiting } from "./outcome.ts";
import type { Act, World } from "./pass.ts";
import { stepsOf } from "./steps.ts";

test.each([
  [
    "lets other passes run before each step in a cluster with a thousand daemons",
    1000,
    ["other", "step"],
  ],
  ["does not pause in a small cluster", 10, ["step", "other"]],
])("a pass %s", async (_how, length, expected) => {
  const order: string[] = [];
  const world = { deployments: Array.from({ length }) } as unknown as World;
  const { run } = stepsOf(world, { signal: new AbortController().signal } as Act, {
    patienceMs: 300,
  });
  const other = nextTurn().then(() => order.push("other"));

  await run("step", () => {
    order.push("step");
    return Promise.resolve(done);
  });
  await other;

  expect(order).toEqual(expected);
});

test("a step that needs an unfinished one does not run, and leaves the status to that one", async () => {
  const { run, results } = stepsOf(
    { deployments: [] } as unknown as World,
    { signal: new AbortController().signal } as Act,
    {
      patienceMs: 300,
    },
  );
  const first = await run("first", async () => done);
  const second = await run("second", async () => waiting("Starting", "not up yet"), {
    needs: first,
  });
  const third = await run("third", async () => done, { needs: second });

  expect(third.outcome.state).toBe("notYet");
  expect(results().map(({ outcome }) => outcome.state)).toEqual(["done", "waiting"]);
});
