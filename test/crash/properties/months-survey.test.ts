import { Worker } from "node:worker_threads";
import { expect, test } from "@jest/globals";
import { surveyMonths } from "./months-survey.ts";

/** Month 1 fails, the worker throws in month 2, and month 3 never ends. */
const program = `
const { parentPort } = require("node:worker_threads");
parentPort.on("message", ({ path }) => {
  if (path === 2) throw new Error("out of memory");
  if (path !== 3) parentPort.postMessage({ states: 10, failure: path === 1 ? "a PG is lost" : undefined });
});`;

async function survey(paths: number[], limitMs: number) {
  const lines: string[] = [];
  const totals = await surveyMonths({
    seed: 7,
    paths,
    jobs: 2,
    limitMs,
    startWorker: () => new Worker(program, { eval: true }),
    print: (line) => lines.push(line),
  });
  return { totals, lines };
}

test("a survey continues after failures, and prints their commands and their rate", async () => {
  const { totals, lines } = await survey([1, 2, 4, 5, 6], 600_000);

  expect(totals).toEqual({ passed: 3, failed: 2 });
  expect(lines).toContain("month 1 has failed: a PG is lost");
  expect(lines).toContain("month 2 has failed: Error: out of memory");
  expect(lines).toContain('again: make properties ARGS="months --seed 7 --path 2 --runs 1"');
  expect(lines.at(-1)).toBe("2 of 5 months have failed (40 %): 1, 2");
});

test("a month that does not end counts as failed", async () => {
  const { lines } = await survey([3], 10);

  expect(lines[0]).toBe("month 3 has failed: it has not ended within 0.01 s");
});
