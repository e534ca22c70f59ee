import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "@jest/globals";

const file = "src/library/kube/clock.test.ts";
const folder = mkdtempSync(join(tmpdir(), "jackdaw-usual-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs a command as a developer would, without what the npm and the jest of this run have set. */
function run(command: string, args: readonly string[], path = process.env["PATH"]): string {
  const isInherited = (name: string) => /^(npm_|JEST_|NODE_OPTIONS$)/i.test(name);
  const env = Object.entries(process.env).filter(([name]) => !isInherited(name));
  const { stdout, stderr } = spawnSync(command, args, {
    env: { ...Object.fromEntries(env), PATH: path, FORCE_COLOR: "0" },
    encoding: "utf8",
  });
  return stdout + stderr;
}

const allPassed = /^[1-9]\d* passed, 0 failed$/m;

test("npx jest runs one file, and then reports its coverage from the same cache", () => {
  const jest = ["--no", "--", "jest", `--cacheDirectory=${folder}/cache`, file];

  expect(run("npx", jest)).toMatch(allPassed);
  expect(run("npx", [...jest, "--coverage", "--coverageReporters=text"])).toMatch(
    /clock\.ts +\| +[1-9]/,
  );
}, 120_000);

test("npm test runs make test, or the files that it is given", () => {
  writeFileSync(join(folder, "make"), '#!/bin/sh\necho "make got $*"\n', { mode: 0o755 });

  expect(run("npm", ["test"], `${folder}:${process.env["PATH"]}`)).toMatch(/^make got .* test$/m);
  expect(run("npm", ["test", "--", file])).toMatch(allPassed);
}, 120_000);

test("the editor's configuration in CONTRIBUTING.md runs one file, and its flag is asked for", () => {
  const [, json = ""] = /```json\n(.*?)```/s.exec(readFileSync("CONTRIBUTING.md", "utf8")) ?? [];
  const filledIn = json.replaceAll(/\$\{workspaceFolder}/g, ".").replace(/\$\{relativeFile}/, file);
  const { configurations } = JSON.parse(filledIn) as {
    configurations: [
      { runtimeExecutable: string; runtimeArgs: string[]; program: string; args: string[] },
    ];
  };
  const [{ runtimeExecutable, runtimeArgs, program, args }] = configurations;

  expect(run(runtimeExecutable, [...runtimeArgs, program, ...args])).toMatch(allPassed);
  expect(run(runtimeExecutable, [program, ...args])).toContain(
    "jest needs Node's flag --experimental-vm-modules",
  );
}, 120_000);
