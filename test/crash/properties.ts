import { parseArgs } from "node:util";
import { parentPort, Worker } from "node:worker_threads";
import * as fc from "fast-check";
import { clusterProperty } from "./properties/cluster.ts";
import { kindProperties } from "./properties/kinds.ts";
import { livesThrough, months } from "./properties/months.ts";
import { type SurveyTotals, serveMonths, surveyMonths } from "./properties/months-survey.ts";

const print = (line: string) => void process.stdout.write(`${line}\n`);

const monthsProperty = fc.property(months, async (run) => {
  await livesThrough(run);
});

const properties = new Map<string, fc.Property<unknown>>([
  ["cluster", clusterProperty],
  ...kindProperties,
  ["months", monthsProperty],
]);

/** Of all properties together, one run in so many is a month, which costs far more. */
const runsForEachMonth = 25;

/** Real milliseconds after which one month counts as failed, even on a busy machine. */
const monthLimitMs = 30 * 60_000;

function readNumber(flag: string, text: string, least: number): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < least)
    throw new Error(`--${flag} is "${text}"; give a whole number from ${least} on`);
  return value;
}

/** Runs a property up to its first failure, and prints that. */
async function check(
  name: string,
  property: fc.Property<unknown>,
  options: { seed: number; path: string; numRuns: number; endOnFailure: boolean },
): Promise<SurveyTotals> {
  let passed = 0;
  let failed = 0;
  function report(result: fc.RunDetails<unknown>): void {
    failed = Number(result.failed);
    passed = result.numRuns - failed;
    if (!result.failed) return;
    print(`${name}: ${String(result.errorInstance)}\n${JSON.stringify(result.counterexample)}`);
    const path = result.counterexamplePath ?? "";
    print(`again: make properties ARGS="${name} --seed ${options.seed} --path ${path} --runs 1"`);
  }
  await fc
    .assert(property, {
      ...options,
      // the default plugin would throw at the first property that fails
      noDefaultPlugins: true,
      plugins: [
        fc.interruptAfterTimeLimit(3_600_000, { failOnInterrupt: true }),
        () => ({ onAllRunsComplete: report }),
      ],
    })
    .catch((error: unknown) => {
      // the plugin for the time limit throws
      failed = 1;
      print(`${name}: ${String(error)}`);
    });
  return { passed, failed };
}

/**
 * Runs the properties that the command line names, or all. `--path` chooses the first run, and
 * `--runs` their number. For the months, `--jobs` runs several at the same time, and `--shrink`
 * looks for a shorter month that fails, too.
 */
async function runChosen(): Promise<number> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      runs: { type: "string", default: "100" },
      seed: { type: "string" },
      path: { type: "string" },
      jobs: { type: "string", default: "1" },
      shrink: { type: "boolean", default: false },
    },
  });
  const unknown = positionals.filter((name) => !properties.has(name));
  if (unknown.length > 0)
    throw new Error(
      `there is no property ${unknown.join(" or ")}; choose from ${[...properties.keys()].join(", ")}`,
    );
  const seed = Number(values.seed ?? Date.now() % 2 ** 31);
  const runs = readNumber("runs", values.runs, 1);
  const { path = "", shrink } = values;

  function runMonths(): Promise<SurveyTotals> {
    const length = positionals.length === 0 ? Math.ceil(runs / runsForEachMonth) : runs;
    const first = readNumber("path", path || "0", 0);
    return surveyMonths({
      seed,
      paths: Array.from({ length }, (_, index) => first + index),
      jobs: readNumber("jobs", values.jobs, 1),
      limitMs: monthLimitMs,
      startWorker: () => new Worker(new URL(import.meta.url)),
      print,
    });
  }

  print(`seed ${seed}`);
  let passed = 0;
  let failed = 0;
  for (const [name, property] of properties) {
    if (positionals.length > 0 && !positionals.includes(name)) continue;
    // the path of a run that fast-check has shrunk contains colons
    const isSurvey = name === "months" && !shrink && !path.includes(":");
    const endOnFailure = path !== "" && !shrink;
    const totals = isSurvey
      ? await runMonths()
      : await check(name, property, { seed, path, numRuns: runs, endOnFailure });
    passed += totals.passed;
    failed += totals.failed;
  }
  print(`${passed} passed, ${failed} failed`);
  return failed === 0 ? 0 : 1;
}

if (parentPort === null) process.exitCode = await runChosen();
else serveMonths(parentPort, months, livesThrough);
