import { globSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { expect, test } from "@jest/globals";
import { filesOfSuite, needsOwnContext } from "./suites.ts";

const filter = createRequire(import.meta.url)("../support/suite-filter.cjs") as (
  paths: readonly string[],
) => { filtered: string[] };

const absolute = (file: string) => resolve(file);

test.each([
  ["all suites", "*"],
  ["one suite", "cluster"],
])("with %s, each test file runs exactly once", (_, names) => {
  const files = globSync("{src,test}/**/*.test.ts").map(absolute);
  const suites = globSync(`test/suites/${names}.suite.ts`).map(absolute);

  const { filtered } = filter([...files, ...suites]);

  const run = filtered.flatMap((file) => (suites.includes(file) ? filesOfSuite(file) : file));
  expect(run.map(absolute).sort()).toEqual(files.toSorted());
  expect(filtered.length).toBeLessThan(files.length);
});

test.each([
  ["  jest.useFakeTimers();", true],
  ['  jest\n    .spyOn(Date, "now")', true],
  ["  globalThis.fetch = refuse;", true],
  ['  process.env["TZ"] = "UTC";', true],
  ["  expect(screen).toMatchInlineSnapshot();", true],
  ["const crds = await loadCrds();", true],
  ["const { text } = (\n  await build()\n).output;", true],
  ["async function settle(\n  world: World,\n) {\n  await world.settle();\n}", false],
  ["await prepare();", true],
  ['import { test } from "@jest/globals";', false],
  ["  await world.settle();", false],
  ["const phase = async () => (await world.cluster()).status;", false],
  ["  const env = { ...process.env, TZ };", false],
])("a file with %j needs its own context: %s", (code, expected) => {
  expect(needsOwnContext(`// a test\n${code}\n`)).toBe(expected);
});
