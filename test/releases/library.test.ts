import { execFile } from "node:child_process";
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "@jest/globals";
import { bundleTree } from "./bundle-tree.ts";
import { comparisonsOf } from "./comparisons.ts";
import { declaredBreaks } from "./declared-breaks.ts";
import { compile, unpack, writeTypes } from "./library.ts";
import { releases } from "./releases.ts";

const recordOf = (commit: string) => `test/releases/${commit}/library.txt`;
const libraries = releases.filter(({ commit }) => existsSync(recordOf(commit)));

// inside the repository, where its packages are found
mkdirSync("build", { recursive: true });
const top = mkdtempSync(resolve("build/releases-"));
afterAll(() => rmSync(top, { recursive: true }));

/** The record of a release, as if it had had the changes that the changelog declares. */
function withDeclaredBreaks(commit: string): string {
  return (declaredBreaks[commit] ?? []).reduce(
    (text, { find, put }) => {
      if (text.split(find).length !== 2)
        throw new Error(`The record of ${commit} must have this exactly once: ${find}`);
      return text.replace(find, () => put);
    },
    readFileSync(recordOf(commit), "utf8"),
  );
}

/** What the compiler says, for all releases at once: it reads the types of Kubernetes only once. */
let errors: string[];

beforeAll(() => {
  writeTypes(".", top);
  for (const { commit } of libraries) {
    const folder = join(top, commit);
    unpack(withDeclaredBreaks(commit), folder);
    writeFileSync(join(folder, "comparisons.ts"), comparisonsOf(join(folder, "types")));
  }
  const compilerOptions = { paths: { "jackdaw/*": [join(top, "types/*/index.d.ts")] } };
  const printed = compile(top, { compilerOptions, include: libraries.map(({ commit }) => commit) });
  errors = printed.replaceAll(/import\("[^"]*"\)\./g, "").split(/\n(?=\S)/);
}, 300_000);

test("what compiled against a release compiles: its examples, its tutorial, and each export as its former type", () => {
  const withCode = (error: string) => {
    const [, file, line] = /^(\S+comparisons\.ts)\((\d+),/.exec(error) ?? [];
    return file === undefined
      ? error
      : `${readFileSync(join(top, file), "utf8").split("\n")[Number(line) - 1]}\n${error}`;
  };

  expect(libraries.map(({ commit }) => commit)).toEqual(
    expect.arrayContaining(["16ac5eea", "e61fbb3d"]),
  );
  expect(errors.map(withCode).join("\n")).toBe("");
});

test.each(libraries)(
  "the tests of the tutorial of release $commit pass",
  async ({ commit }) => {
    const [entry = ""] = globSync(join(top, commit, "tutorial/*.test.ts"));

    const { stdout } = await bundleTree(dirname(entry), basename(entry), (file) =>
      promisify(execFile)(process.execPath, ["--test-reporter=tap", file]),
    );

    expect(stdout).toMatch(/^ok \d+ - order survives every fault$[^]*^# fail 0$/m);
  },
  120_000,
);
