// jest loads all modules again for each test file, and V8 then compiles and optimizes them again.
// That takes longer than the tests of most files. So make runs the files in a few suites, whose
// files share their modules. That is safe because the product's modules have no state
// (test/lint/module-state.ts).
import { globSync } from "node:fs";
import { basename } from "node:path";
import { isInPart, readList } from "./parts.ts";

/** The folders of each `NAME.suite.ts`. A file belongs to the first suite that has its folder. */
const foldersBySuite: Readonly<Record<string, readonly string[]>> = {
  cluster: ["src/operator/cluster"],
  operator: ["src/operator", "src/simceph", "test/builders", "test/kinds"],
  commands: ["src/cli"],
  library: ["src/library", "test/contract", "test/crashtest", "test/examples"],
  others: ["test"],
};

const isolatedFiles: ReadonlySet<string> = new Set(readList("isolated"));

const suiteOf = (file: string): string | undefined =>
  Object.entries(foldersBySuite).find(([, folders]) =>
    folders.some((folder) => file.startsWith(`${folder}/`)),
  )?.[0];

/** The test files that a `NAME.suite.ts` runs in a part, sorted, by their paths in the repository. */
export function filesOfSuite(suiteFile: string, part: string | undefined): string[] {
  const suite = basename(suiteFile, ".suite.ts");
  return (foldersBySuite[suite] ?? [])
    .flatMap((folder) => globSync(`${folder}/**/*.test.ts`, { exclude: ["test/e2e/**"] }))
    .filter((file) => suiteOf(file) === suite && isInPart(file, part) && !isolatedFiles.has(file))
    .sort();
}
