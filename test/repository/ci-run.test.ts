import { spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { parse } from "yaml";

const workflow = parse(readFileSync(".github/workflows/ci.yml", "utf8")) as {
  jobs: { part: { strategy: { matrix: { part: string[] } } } };
};
const partsOnGitHub = workflow.jobs.part.strategy.matrix.part;

describe(".ci/run", () => {
  /** A copy of the script, among stand-ins for all that it starts or would install. */
  let clone: string;

  function writeProgram(path: string, script: string): void {
    mkdirSync(dirname(join(clone, path)), { recursive: true });
    writeFileSync(join(clone, path), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }

  beforeAll(() => {
    clone = mkdtempSync(join(tmpdir(), "jackdaw-ci-"));
    cpSync(".ci/run", join(clone, ".ci/run"));
    const checkers = ["python3.9", "ruff", "mypy", "shellcheck", "actionlint", "promtool", "zsh"];
    for (const name of [...checkers, "micromamba", "apt-get"]) writeProgram(`bin/${name}`, "");
    writeProgram("test/cluster/cluster", 'echo "cluster $*" >>calls');
    writeProgram(
      "bin/make",
      `echo "make $*" >>calls
      case $1 in
        --silent) ;;
        "$FAILS") echo "1 passed, 3 failed"; exit 2 ;;
        "$DIES") exit 2 ;;
        test-rest) echo "2 passed, 0 failed, 5 skipped" ;;
        mutants) echo "2 passed, 0 failed, 70 s" ;;
        *) echo "2 passed, 0 failed" ;;
      esac`,
    );
  });
  afterAll(() => rmSync(clone, { recursive: true }));

  function run(part: string, faults: { FAILS?: string; DIES?: string } = {}) {
    writeFileSync(join(clone, "calls"), "");
    const { status, stdout, stderr } = spawnSync("bash", ["-c", `bash .ci/run ${part}`], {
      cwd: clone,
      env: { PATH: `${clone}/bin:${process.env["PATH"]}`, ...faults },
      encoding: "utf8",
    });
    const calls = readFileSync(join(clone, "calls"), "utf8").split("\n").slice(0, -1);
    const lines = stdout.trimEnd().split("\n");
    return { status, calls, stderr, lines, sum: lines.at(-1) };
  }
  const isMake = (call: string) => call.startsWith("make ");

  test("runs everything without an argument, removes the cluster, and ends with the sum", () => {
    const { status, calls, sum } = run("");
    const crash = "make crash SHARE=360 TURN=commit";

    expect({ status, sum }).toEqual({ status: 0, sum: "10 passed, 0 failed" });
    // the crash plans run at the same time as the end-to-end tests
    expect(calls.slice(4, 6)).toContain(crash);
    expect(calls.filter((call) => call !== crash)).toEqual([
      "make test",
      "make test-rest",
      "make mutants SHARE=80 TURN=commit",
      "make --silent build/crash.mjs build/properties.mjs",
      "make e2e",
      "cluster down --purge",
      "cluster down --purge",
    ]);
  });

  test.each(["test", "test-rest", "mutants", "crash", "e2e"])(
    "fails if make %s fails or ends without a result, and runs the rest",
    (target) => {
      expect(run("", { FAILS: target })).toMatchObject({ status: 1, sum: "9 passed, 3 failed" });
      expect(run("", { DIES: target })).toMatchObject({ status: 1, sum: "8 passed, 1 failed" });
    },
  );

  test("gives the time and the counts of each target before the sum", () => {
    const { lines } = run("", { FAILS: "e2e", DIES: "crash" });

    expect(lines.slice(-7).map((line) => line.replace(/\d+ min \d+ s/, "TIME"))).toEqual([
      "make test took TIME: 2 passed, 0 failed, 0 skipped, exit code 0",
      "make test-rest took TIME: 2 passed, 0 failed, 5 skipped, exit code 0",
      "make mutants took TIME: 2 passed, 0 failed, 0 skipped, exit code 0",
      "make e2e took TIME: 1 passed, 3 failed, 0 skipped, exit code 2",
      "make crash took TIME: 0 passed, 1 failed, 0 skipped, exit code 2",
      "the whole run took TIME",
      "7 passed, 4 failed",
    ]);
  });

  test("runs the same in the jobs on GitHub as without an argument", () => {
    const jobs = partsOnGitHub.map((part) => run(part));
    const made = jobs.flatMap(({ calls }) => calls.filter(isMake));
    const withoutShards = made.map((call) => call.replace(/ E2E_SHARD=.*/, ""));

    expect(jobs.filter(({ status }) => status !== 0)).toEqual([]);
    expect(new Set(withoutShards)).toEqual(new Set(run("").calls.filter(isMake)));
    expect(made).toContain("make e2e E2E_SHARD=2/4");
  });

  test.each(["test", "mutants", "crash"])(
    "leaves the cluster alone in the part %s, which can fail",
    (part) => {
      const { status, calls } = run(part, { FAILS: part });

      expect(status).toBe(1);
      expect(calls.filter((call) => !isMake(call))).toEqual([]);
    },
  );

  test.each(["tests", "test 1/4", "e2e 2"])("refuses the part %s", (part) => {
    expect(run(part)).toMatchObject({
      status: 2,
      calls: [],
      stderr: expect.stringContaining(`there is no part '${part}'`),
    });
  });
});

describe("the shards of the end-to-end tests", () => {
  const files = readdirSync("test/e2e").filter((name) => name.endsWith(".test.ts"));

  /** What the sequencer makes of these files: their names in order, or its error. */
  function sequence(shard: string, paths = files) {
    const script = `
      const tests = process.argv.slice(1).map((path) => ({ path }));
      const sorted = require("./test/e2e/support/sequencer.cjs").prototype.sort(tests);
      console.log(sorted.map(({ path }) => path).join(" "));`;
    const { stdout, stderr } = spawnSync(process.execPath, ["--eval", script, ...paths], {
      env: { E2E_SHARD: shard },
      encoding: "utf8",
    });
    return { names: stdout.trim().split(" "), stderr };
  }

  test("on GitHub run each file once, and each ends with the check for refused rights", () => {
    const shards = partsOnGitHub
      .flatMap((part) => /^e2e (.+)/.exec(part)?.[1] ?? [])
      .map((shard) => sequence(shard).names);

    expect(new Set(shards.map((names) => names.at(-1)))).toEqual(new Set(["rights.test.ts"]));
    expect(shards.flatMap((names) => names.slice(0, -1)).sort()).toEqual(
      files.filter((name) => name !== "rights.test.ts").sort(),
    );
    expect(shards.join(";")).toContain("three-nodes.test.ts,drain.test.ts,filesystem.test.ts");
  });

  test("refuse a shard that does not exist", () => {
    expect(sequence("5/4").stderr).toContain('Error: E2E_SHARD is "5/4"');
  });
});
