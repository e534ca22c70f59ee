import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, expect, test } from "@jest/globals";
import { repeatedExamples } from "./example-tests.ts";
import { releases } from "./releases.ts";

test("no release has an example test that an earlier one has", () => {
  expect(repeatedExamples(releases.map(({ commit }) => `test/releases/${commit}`))).toEqual([]);
});

const top = mkdtempSync(join(tmpdir(), "jackdaw-examples-"));
afterAll(() => rmSync(top, { recursive: true }));

function writeRelease(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(top, "release-"));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

const first = {
  "crash.test.ts": 'import { curry } from "./curry.ts"; // crashes',
  "curry.test.ts": 'import { curry } from "./curry.ts"; // cooks',
  "curry.ts": "// the controller",
  "kit.test.ts": "// the kit",
};

test.each([
  ["nothing", {}, Object.keys(first)],
  ["the controller", { "curry.ts": "// another controller" }, ["kit.test.ts"]],
  [
    "one test of the controller",
    { "curry.test.ts": `${first["curry.test.ts"]} twice` },
    ["crash.test.ts", "kit.test.ts"],
  ],
])("a release that changes %s keeps only what its changed tests need", (_, changed, repeated) => {
  const earlier = writeRelease(first);
  const later = writeRelease({ ...first, ...changed });

  const found = repeatedExamples([earlier, later]);

  expect(found.map((file) => relative(later, file)).sort()).toEqual(repeated);
});
