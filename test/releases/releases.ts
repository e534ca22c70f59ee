import { readFileSync } from "node:fs";

/**
 * A release whose promises every later version keeps. Paths start at the top of the repository,
 * where all tests run.
 */
export interface Release {
  /**
   * Its commit, abbreviated. `test/releases/COMMIT` contains its types, its backup, and the example
   * tests that no earlier release has.
   */
  readonly commit: string;
  /** That of its `package.json`. */
  readonly version: string;
  /** The file with the clusters that it created. */
  readonly clusters: string;
}

/** The one list of releases, the oldest first; `make record WHAT=release` adds to it. */
export const releasesFile = "test/releases/releases.json";

export const releases = JSON.parse(readFileSync(releasesFile, "utf8")) as readonly Release[];
