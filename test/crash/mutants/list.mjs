import { readdirSync } from "node:fs";
import { mutants as answers } from "./answers.mjs";
import { mutants as caches } from "./caches.mjs";
import { mutants as earlier } from "./earlier.mjs";
import { mutants as audited } from "./from-the-audit.mjs";
import { mutants as harness } from "./harness.mjs";
import { mutants as requests } from "./requests.mjs";

// each area has one file in guards/, which needs no entry here
const guardFiles = readdirSync(new URL("guards", import.meta.url)).sort();
const guards = await Promise.all(
  guardFiles.map(async (file) => (await import(`./guards/${file}`)).mutants),
);

const all = [
  ...earlier,
  ...requests,
  ...answers,
  ...caches,
  ...audited,
  ...harness,
  ...guards.flat(),
];

/**
 * A seeded fault: `what` a developer may get wrong, as places in a file (`file`, `find`, `put`, and
 * `and` for more of them). `workload` and `plan` are what catches it: a plan's name or its
 * beginning, `none` where no fault is needed. Instead of them `test` names the jest file that
 * catches it, and `named` may choose its tests by a pattern for their names. A fault in Python
 * needs a test, because plans run no Python.
 */
export const mutants = all.filter(({ waitsFor }) => waitsFor === undefined);

/**
 * Those that nothing catches yet, with what they wait for: `make mutants ARGS="--waiting"` runs
 * them.
 */
export const waiting = all.filter(({ waitsFor }) => waitsFor !== undefined);
