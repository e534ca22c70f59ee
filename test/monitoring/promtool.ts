import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe } from "@jest/globals";
import { stringify } from "yaml";

const hasPromtool = spawnSync("promtool", ["--version"]).error === undefined;

/** `describe` for tests that evaluate the rules with promtool. `.ci/run` installs it. */
export const describeWithPromtool = hasPromtool ? describe : describe.skip; // Debian's package prometheus is an optional program

/**
 * Runs promtool on files with this content, by name; returns what it reports, or "" if all is well.
 */
export function promtool(
  command: readonly string[],
  files: Readonly<Record<string, unknown>>,
  args = Object.keys(files),
): string {
  const folder = mkdtempSync(join(tmpdir(), "jackdaw-promtool-"));
  try {
    for (const [name, content] of Object.entries(files))
      writeFileSync(join(folder, name), stringify(content));
    const { status, stdout, stderr } = spawnSync("promtool", [...command, ...args], {
      cwd: folder,
      encoding: "utf8",
    });
    // without the files that passed
    return status === 0 ? "" : `${stdout}${stderr}`.replaceAll(/^.*\n {2}SUCCESS\n\n?/gm, "");
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
