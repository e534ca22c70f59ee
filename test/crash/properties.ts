import { parseArgs } from "node:util";
import * as fc from "fast-check";
import { clusterProperty } from "./properties/cluster.ts";
import { kindProperties } from "./properties/kinds.ts";
import { livesThrough, months } from "./properties/months.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    runs: { type: "string", default: "100" },
    seed: { type: "string" },
    path: { type: "string" },
  },
});
const seed = Number(values.seed ?? Date.now() % 2 ** 31);
let judged = 0;
const monthsProperty = fc.property(months, async (run) => {
  judged += await livesThrough(run);
});
const all = new Map<string, fc.Property<unknown>>([
  ["cluster", clusterProperty],
  ...kindProperties,
  ["months", monthsProperty],
]);
const unknown = positionals.filter((name) => !all.has(name));
if (unknown.length > 0)
  throw new Error(
    `there is no property ${unknown.join(" or ")}; choose from ${[...all.keys()].join(", ")}`,
  );

let passed = 0;
let failed = 0;

function report(name: string, result: fc.RunDetails<unknown>): void {
  passed += result.numRuns - Number(result.failed);
  failed += Number(result.failed);
  if (!result.failed) return;
  process.stdout.write(
    `${name}: ${String(result.errorInstance)}\n${JSON.stringify(result.counterexample)}\n`,
  );
  process.stdout.write(
    `again: make properties ARGS="${name} --seed ${seed} --path ${result.counterexamplePath ?? ""}"\n`,
  );
}

for (const [name, property] of all) {
  if (positionals.length > 0 && !positionals.includes(name)) continue;
  await fc
    .assert(property, {
      // a run of months takes seconds
      numRuns:
        name === "months" && positionals.length === 0
          ? Math.ceil(Number(values.runs) / 25)
          : Number(values.runs),
      seed,
      path: values.path ?? "",
      endOnFailure: values.path !== undefined,
      // the default plugin would throw at the first property that fails
      noDefaultPlugins: true,
      plugins: [
        fc.interruptAfterTimeLimit(3_600_000, { failOnInterrupt: true }),
        () => ({ onAllRunsComplete: (result) => report(name, result) }),
      ],
    })
    .catch((error: unknown) => {
      // the plugin for the time limit throws
      failed += 1;
      process.stdout.write(`${name}: ${String(error)}\n`);
    });
}
if (judged > 0) process.stdout.write(`jackdaw status was judged in ${judged} states\n`);
process.stdout.write(`seed ${seed}\n${passed} passed, ${failed} failed\n`);
process.exitCode = failed === 0 ? 0 : 1;
