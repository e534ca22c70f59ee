import { globSync } from "node:fs";
import { createRequire } from "node:module";
import { relative, resolve } from "node:path";
import { expect, test } from "@jest/globals";
import { type Part, partOf, readList } from "./parts.ts";
import { filesOfSuite } from "./suites.ts";

const filter = createRequire(import.meta.url)("./filter.cjs") as (
  paths: readonly string[],
  part: Part | "",
) => { filtered: string[] };

const files = globSync("{src,test}/**/*.test.ts", { exclude: ["test/e2e/**"] }).sort();

/** The test files that run in a part, alone or in one of the suites with these names. */
function filesRunIn(part: Part | "", names = "*"): string[] {
  const suites = globSync(`test/suites/${names}.suite.ts`);
  const given = [...files, ...suites].map((file) => resolve(file));
  return filter(given, part)
    .filtered.map((file) => relative(".", file))
    .flatMap((file) => (suites.includes(file) ? filesOfSuite(file, part) : file))
    .sort();
}

test.each([
  ["all suites", "*"],
  ["one suite", "cluster"],
])("with %s, each test file runs exactly once", (_, names) => {
  expect(filesRunIn("", names)).toEqual(files);
});

test("the three parts together run each test file exactly once", () => {
  const all = [...filesRunIn("quick"), ...filesRunIn("slow"), ...filesRunIn("nightly")];

  expect(all.sort()).toEqual(files);
});

test.each(["slow", "nightly", "isolated"] as const)("each file in %s.txt exists", (name) => {
  expect(readList(name).filter((file) => !files.includes(file))).toEqual([]);
});

test("each topic of the cluster, each kind and each command has a quick test, if it has any", () => {
  // `pods` is no topic, but code that the topics share
  const subjectOf = (file: string) =>
    /^src\/(?:operator\/cluster|operator\/kinds|cli\/commands)\/(?!pods\/)[^/]+\//.exec(file) ?? [];
  const withQuickTest = files.filter((file) => partOf(file) === "quick").flatMap(subjectOf);

  expect(new Set(withQuickTest)).toEqual(new Set(files.flatMap(subjectOf)));
});
