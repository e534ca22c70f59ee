import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";

/** The tests that a release shows its users, by their names in `test/releases/COMMIT`. */
const examples = {
  "kit.test.ts": "test/kit.test.ts",
  "readme.test.ts": "src/kinds/ceph-cluster/readme.test.ts",
  // a controller with its tests, which import the package's four exports by name
  "curry.ts": "src/examples/curry/curry.ts",
  "curry.test.ts": "src/examples/curry/curry.test.ts",
  "crash.test.ts": "src/examples/curry/crash.test.ts",
};

/**
 * The example tests of a source tree as they are, except that their imports lead from
 * `test/releases/COMMIT` to today's modules.
 */
export function exampleTests(tree: string): Map<string, string> {
  const found = Object.entries(examples).filter(([, path]) => existsSync(join(tree, path)));
  const tests = new Map(
    found.map(([name, path]) => [
      name,
      moved(readFileSync(join(tree, path), "utf8"), posix.dirname(path)),
    ]),
  );
  if (!tests.has("readme.test.ts")) tests.set("readme.test.ts", shownInReadme(tree));
  return tests;
}

/**
 * The files that the folders of releases, the oldest first, do not need: each test that an earlier
 * folder has with the same text and the same controller, and a controller that no other test uses.
 */
export function repeatedExamples(folders: readonly string[]): string[] {
  const tests = folders.flatMap((folder) => globSync(`${folder}/*.test.ts`));
  const texts = tests.map((test) => filesOfTest(test).map(textOf).join(""));
  const firstTests = tests.filter((_, index) => texts.indexOf(texts[index] ?? "") === index);
  const needed = new Set(firstTests.flatMap(filesOfTest));
  return [...new Set(tests.flatMap(filesOfTest))].filter((file) => !needed.has(file));
}

const textOf = (file: string) => readFileSync(file, "utf8");

/** The test, and the controller beside it if it imports that. */
const filesOfTest = (test: string): string[] =>
  textOf(test).includes('from "./curry.ts"') ? [test, join(dirname(test), "curry.ts")] : [test];

function moved(code: string, folder: string): string {
  return code.replaceAll(/(?<=from ")(?!\.\/curry\.ts)\.[^"]+/g, (path) =>
    posix.relative("test/releases/commit", posix.join(folder, path)),
  );
}

/** A README whose test is no file of its own leaves out the imports of jest and of the kinds. */
function shownInReadme(tree: string): string {
  const [, code] =
    /^```ts\n([\s\S]*?)^```$/m.exec(readFileSync(join(tree, "README.md"), "utf8")) ?? [];
  if (code === undefined) throw new Error("README.md shows no test");
  return moved(
    `import { expect, test } from "@jest/globals";\nimport { Deployment } from "../kube/kinds.ts";\n${code}`,
    "src/cluster",
  );
}
