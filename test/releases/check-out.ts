import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";

/** Whether this clone has the commit. A shallow clone has none of the releases. */
export const hasCommit = (commit: string): boolean =>
  spawnSync("git", ["cat-file", "-e", `${commit}^{commit}`]).status === 0;

/**
 * Calls `use` with a temporary directory that has the files of a commit, and today's npm packages.
 * Requires the git history.
 */
export async function withCheckout<T>(
  commit: string,
  use: (tree: string) => Promise<T>,
): Promise<T> {
  const tree = mkdtempSync(join(tmpdir(), "jackdaw-release-"));
  try {
    const archive = join(tree, "release.tar");
    execFileSync("git", ["archive", "--output", archive, "--end-of-options", commit]);
    execFileSync("tar", ["-x", "-f", archive, "-C", tree]);
    symlinkSync(resolve("node_modules"), join(tree, "node_modules"));
    // this script knows where the packages keep their files, so it must be as new as they are
    const imageScript = "test/cluster/operator-image";
    cpSync(imageScript, join(tree, imageScript));
    return await use(tree);
  } finally {
    rmSync(tree, { recursive: true, force: true });
  }
}
