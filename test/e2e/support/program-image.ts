import { existsSync } from "node:fs";
import { cp, mkdtemp, rm } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
import { run } from "./run.ts";
import { testCluster, top } from "./test-cluster.ts";

/**
 * The path of a file in the folder that an environment variable names.
 *
 * @throws if the file is missing; the message says that the folder must have this `content`
 */
export function givenFile(variable: string, name: string, content: string): string {
  const path = resolve(top, process.env[variable] ?? "", name);
  if (!existsSync(path))
    throw new Error(`${path} is missing: set ${variable} to a folder with ${content}`);
  return path;
}

/**
 * Gives all nodes an image of Debian sid's Ceph with further programs in /usr/bin. The `folders` of
 * this machine have the same paths in the image.
 */
export async function loadProgramImage(
  image: string,
  programs: readonly string[],
  folders: readonly string[] = [],
): Promise<void> {
  const work = await mkdtemp(join(testCluster.state, "programs-"));
  const layer = join(work, "layer");
  const archive = join(work, "image.tar");
  const base = join(testCluster.state, "images/ceph-sid.tar");
  const options = { recursive: true, dereference: true };
  try {
    for (const path of programs) await cp(path, join(layer, "usr/bin", basename(path)), options);
    for (const path of folders) await cp(path, join(layer, path), options);
    await run(join(top, "test/cluster/image"), [layer, archive, "--base", base, "--tag", image]);
    await testCluster.loadImage(archive);
  } finally {
    await rm(work, { recursive: true });
  }
}
