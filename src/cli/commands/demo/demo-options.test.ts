import { describe, expect, test } from "@jest/globals";
import { readFlags, SettingsError } from "../../frame/read-flags.ts";
import { commands } from "../index.ts";
import { readDemoOptions } from "./demo-options.ts";

const read = (args: readonly string[]) => readDemoOptions(readFlags(commands.demo, args).flags);

describe("the demo's flags", () => {
  test("default to three nodes with two OSDs each, an upgrade, and no exit", () => {
    expect(read([])).toEqual({
      nodes: 3,
      osdsPerNode: 2,
      operator: true,
      upgrade: true,
      once: false,
      limit: { ms: 60_000, since: "lastProgress" },
    });
  });

  test("in either spelling; --once needs no value", () => {
    expect(read(["--nodes", "5", "--osds-per-node=20", "--once", "--timeout=7"])).toEqual({
      nodes: 5,
      osdsPerNode: 20,
      operator: true,
      upgrade: false,
      once: true,
      limit: { ms: 7_000, since: "start" },
    });
    expect(read(["--once", "--upgrade", "no"])).toMatchObject({ once: true, upgrade: false });
    expect(read(["--operator", "no"])).toMatchObject({ operator: false, upgrade: false });
  });

  test.each([
    [["--node=3"], 'unknown argument "--node"; the flags are --nodes, --osds-per-node, '],
    [["3"], 'unknown argument "3"; '],
    [["--nodes"], "--nodes requires a value"],
    [["--nodes=few"], '--nodes is "few"; it must be an integer from 1 to 1000'],
    [["--upgrade=maybe"], '--upgrade is "maybe"; it must be yes or no'],
  ])("%j is refused with a sentence", (args, sentence) => {
    expect(() => read(args)).toThrow(SettingsError);
    expect(() => read(args)).toThrow(sentence);
  });
});
