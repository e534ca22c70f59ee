import { expect, test } from "@jest/globals";
import { type Model, type Move, searchAllStates } from "./search.ts";

/** A model whose states are numbers. It starts at 0, and its work is done at 3. */
const modelOf = (moves: Readonly<Record<number, readonly Move<number>[]>>): Model<number> => ({
  starts: [0],
  keyOf: String,
  movesOf: (state) => moves[state] ?? [],
  judgeEnd: (state) => (state === 3 ? undefined : "it stands still"),
  describe: (state) => `at ${state}`,
});

const step = (to: number, more?: Partial<Move<number>>) => ({ label: `to ${to}`, to, ...more });

test("visits each state once, and accepts a loop that the work can leave", () => {
  const model = modelOf({ 0: [step(1), step(2)], 1: [step(0), step(2)], 2: [step(3)] });

  expect(searchAllStates(model)).toEqual({ states: 4, failures: [] });
});

test("prints the shortest path to a broken promise", () => {
  const broken = step(9, { breaks: "data is lost" });
  const model = modelOf({ 0: [step(1), step(2)], 1: [step(2)], 2: [broken, step(3)] });

  expect(searchAllStates(model).failures).toEqual(["data is lost:\n  to 2\n  to 9\n  => at 9"]);
});

test("does not count on an optional move to end the work", () => {
  const model = modelOf({ 0: [step(1)], 1: [step(3, { isOptional: true })] });

  expect(searchAllStates(model).failures).toEqual(["it stands still:\n  to 1\n  => at 1"]);
});

test("finds a loop that the work cannot leave", () => {
  const model = modelOf({
    0: [step(3), step(1, { isOptional: true })],
    1: [step(2)],
    2: [step(1)],
  });

  expect(searchAllStates(model).failures).toEqual(["the work never ends:\n  to 1\n  => at 1"]);
});
