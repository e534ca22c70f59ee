import { execFile } from "node:child_process";
import { copyFileSync, existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { bundleTree } from "./bundle-tree.ts";

const scene = "test/releases/simulation-scene.ts";

/** The file with what the scene prints in the simulation of a release. */
export const simulationRecordOf = (commit: string): string =>
  `test/releases/${commit}/simulation.txt`;

/** Whether a source tree is newer than 0.2.0, which it then has among its recorded releases. */
export const hasSceneParts = (tree: string): boolean =>
  existsSync(join(tree, "test/releases/e7e7b783"));

/**
 * What today's scene prints in the simulation of a source tree: one line for each field. A checkout
 * gets a copy of the scene.
 */
export function playScene(tree: string): Promise<string> {
  if (resolve(tree) !== resolve(".")) copyFileSync(scene, join(tree, scene));
  return bundleTree(tree, scene, async (file) => {
    const { stdout } = await promisify(execFile)(process.execPath, [file]);
    return stdout;
  });
}
