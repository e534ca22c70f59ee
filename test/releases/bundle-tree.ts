import { execFile } from "node:child_process";
import { mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";

/**
 * Packages stay outside, and a command loads only its own chunks: bundling and each start take a
 * fraction of a second.
 */
const options = [
  "--bundle",
  "--splitting",
  "--packages=external",
  "--platform=node",
  "--format=esm",
  "--entry-names=entry",
  "--out-extension:.js=.mjs",
  "--loader:.py=text",
  "--loader:.sh=text",
  "--loader:.txt=text",
];

/** Bundles a module of a source tree, and calls `use` with the temporary file. */
export async function bundleTree<T>(
  tree: string,
  entry: string,
  use: (file: string) => Promise<T>,
): Promise<T> {
  const folder = await mkdtemp(join(tmpdir(), "jackdaw-bundle-"));
  try {
    const file = join(folder, "entry.mjs");
    await symlink(resolve("node_modules"), join(folder, "node_modules"));
    await promisify(execFile)("node_modules/.bin/esbuild", [
      resolve(tree, entry),
      `--outdir=${folder}`,
      ...options,
    ]);
    return await use(file);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
