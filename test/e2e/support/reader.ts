import { cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { commandBlocks } from "../../support/command-blocks.ts";
import { type RunOptions, run } from "./run.ts";
import { testCluster, top } from "./test-cluster.ts";

/** What a reader puts in the place of a word of the page: `{NEWER: "0.2.0"}`. */
export type Placeholders = Readonly<Record<string, string>>;

/**
 * A reader who pastes the commands of a page into a shell, in a folder with the repository's
 * manifests and charts.
 */
export class Reader {
  readonly folder: string;

  private constructor(folder: string) {
    this.folder = folder;
  }

  /** `program` is the command line of the reader's `jackdaw`. */
  static async create(program = `'${process.execPath}' '${top}/dist/main.mjs'`): Promise<Reader> {
    const folder = await mkdtemp(join(tmpdir(), "jackdaw-reader-"));
    await mkdir(join(folder, "bin"));
    const reader = new Reader(folder);
    await reader.install("kubectl", `${testCluster.hyperkube} kubectl`);
    await reader.install("jackdaw", program);
    await symlink(join(testCluster.state, "bin/helm"), join(folder, "bin/helm"));
    for (const name of ["manifests", "charts"])
      await cp(join(top, name), join(folder, name), { recursive: true });
    await useCephOfNodes(join(folder, "manifests"));
    return reader;
  }

  async leave(): Promise<void> {
    await rm(this.folder, { recursive: true });
  }

  /** Writes a file that a page expects from its reader. */
  async write(name: string, text: string | Buffer): Promise<void> {
    await writeFile(join(this.folder, name), text);
  }

  /** Gives the reader a command, which is this command line with the reader's arguments. */
  async install(name: string, commandLine: string): Promise<void> {
    const script = `#!/bin/sh\nexec ${commandLine} "$@"\n`;
    await writeFile(join(this.folder, "bin", name), script, { mode: 0o755 });
  }

  /** Edits a manifest in the reader's folder. Throws if it does not contain the text. */
  async edit(manifest: string, from: string, to: string): Promise<void> {
    const path = join(this.folder, "manifests", manifest);
    const text = await readFile(path, "utf8");
    if (!text.includes(from)) throw new Error(`${manifest} does not contain "${from}"`);
    await writeFile(path, text.replace(from, to));
  }

  /**
   * Runs commands; the first one that fails ends them. Rejects with what it wrote. Gives what all
   * of them printed.
   */
  do(commands: string, options: Pick<RunOptions, "env"> = {}): Promise<string> {
    const env = {
      ...options.env,
      KUBECONFIG: testCluster.kubeconfig,
      // the tag of the operator's image on the nodes
      TAG: "dev",
      PATH: `${join(this.folder, "bin")}:${process.env["PATH"] ?? ""}`,
    };
    return run("bash", ["-eo", "pipefail", "-c", `cd '${this.folder}'\n${commands}`], {
      env,
      seconds: 660,
    });
  }

  /** Runs the blocks of a section of a page, the first or all of them. */
  async follow(page: string, section: string, placeholders: Placeholders = {}): Promise<string> {
    const blocks = commandsOf(page, section).map((commands) => filledIn(commands, placeholders));
    let printed = "";
    for (const block of blocks) printed += await this.do(block);
    return printed;
  }
}

/** Gives the manifests in a copy of that folder a Ceph image that the nodes have. */
export async function useCephOfNodes(manifests: string): Promise<void> {
  for (const name of ["cluster.yaml", "cluster-test.yaml", "second-cluster.yaml", "toolbox.yaml"]) {
    const file = join(manifests, name);
    await writeFile(file, await testCluster.withCephImage(await readFile(file, "utf8")));
  }
}

/** The command blocks of a section. Throws where it has none: its heading may have changed. */
export function commandsOf(page: string, section: string): string[] {
  const found = commandBlocks(page).filter((block) => block.section === section);
  if (found.length === 0) throw new Error(`${page} has no commands below "${section}"`);
  return found.map(({ commands }) => commands);
}

/** Commands with what the reader puts in. */
export function filledIn(commands: string, placeholders: Placeholders): string {
  return Object.entries(placeholders).reduce(
    (text, [word, value]) => text.replaceAll(word, value),
    commands,
  );
}
