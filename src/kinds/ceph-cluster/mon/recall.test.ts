import { expect, test } from "@jest/globals";
import { monsToRecall } from "./recall.ts";

const outside = { id: "a", runs: true, isInMap: true, isInQuorum: false };

/** The seconds count from the change of the monmap. */
const recalled = (mon: typeof outside, electedAt: number, now: number) =>
  monsToRecall([mon], { mapChangedAt: 0, ageMs: (now - electedAt) * 1000 }, now * 1000);

test("a mon that runs outside the quorum gets time to rejoin, and then an election", () => {
  expect(recalled(outside, 5, 19)).toEqual([]);
  expect(recalled(outside, 5, 20)).toEqual(["a"]);
  expect(recalled(outside, 5, 3600)).toEqual(["a"]);
});

test("it gets no second election, which would delay its replacement", () => {
  expect(recalled(outside, 15, 3600)).toEqual([]);
});

test.each([{ runs: false }, { isInMap: false }, { isInQuorum: true }])(
  "an election does not help a mon with %o",
  (other) => {
    expect(recalled({ ...outside, ...other }, 5, 60)).toEqual([]);
  },
);
