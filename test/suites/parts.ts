// Each test file is in one part. A file that no list has is quick, so `make test` runs a new file.
import { readFileSync } from "node:fs";

/** `make test` runs the quick part, `make test-rest` the slow one, and `make test-all` all three. */
export type Part = "quick" | "slow" | "nightly";

/** The paths in a list of this folder, without its comments. */
export function readList(name: "slow" | "nightly" | "isolated"): string[] {
  const text = readFileSync(new URL(`${name}.txt`, import.meta.url), "utf8");
  return text.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
}

const slowFiles: ReadonlySet<string> = new Set(readList("slow"));
const nightlyFiles: ReadonlySet<string> = new Set(readList("nightly"));

/** The part of the test file with this path in the repository. */
export function partOf(file: string): Part {
  if (nightlyFiles.has(file)) return "nightly";
  return slowFiles.has(file) ? "slow" : "quick";
}

/** Whether a run has this file. A run without a part has all files. */
export const isInPart = (file: string, part: string | undefined): boolean =>
  part === undefined || part === "" || partOf(file) === part;
