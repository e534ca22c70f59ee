import { existsSync, readFileSync } from "node:fs";
import { beforeAll, expect, test } from "@jest/globals";
import { changedFields } from "./declared-breaks.ts";
import { releases } from "./releases.ts";
import { playScene, simulationRecordOf } from "./simulation.ts";

const recorded = releases.filter(({ commit }) => existsSync(simulationRecordOf(commit)));

let today: ReadonlySet<string>;

beforeAll(async () => {
  today = new Set((await playScene(".")).split("\n"));
}, 60_000);

/** The fields of a release's scene that today's scene lacks, or has with another value. */
const lostSince = (commit: string) =>
  readFileSync(simulationRecordOf(commit), "utf8")
    .split("\n")
    .filter((line) => !today.has(line));

test.each(recorded)(
  "a test finds the fields that it found in the simulation of release $commit",
  ({ commit }) => {
    const isDeclared = (line: string) => changedFields.some((pattern) => pattern.test(line));

    expect(lostSince(commit).filter((line) => !isDeclared(line))).toEqual([]);
  },
);

test("each declared change of the simulation is needed", () => {
  const lost = recorded.flatMap(({ commit }) => lostSince(commit));

  expect(changedFields.filter((pattern) => !lost.some((line) => pattern.test(line)))).toEqual([]);
});
