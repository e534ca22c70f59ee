import { runInNewContext } from "node:vm";
import { describe, expect, test } from "@jest/globals";
import { partsOf, withMarks } from "./bundle-parts.ts";
import { marksName, type Recording, selectChanged, takeExecuted } from "./coverage.ts";

const source = `
var patience = 5000;
function ensure(act) { return act().catch((error) => { throw wrap("é", error); }); }
var pools = { plan(pool) { return (size) => (rule) => size; } };
function other() { return (size) => (rule) => size; }
`;
const parts = partsOf(source);

/**
 * Runs a program behind the marked bundle; gives its value, and the ids of the functions that ran.
 */
async function run(program: string): Promise<{ value: unknown; functions: string[] }> {
  const scope = { Uint8Array, wrap: (text: string) => new Error(text) };
  const value: unknown = await runInNewContext(
    withMarks(source, parts, marksName) + program,
    scope,
  );
  return {
    value,
    functions: takeExecuted(scope).map((index) => parts.functions[index]?.id ?? "unknown"),
  };
}

const runs = {
  calm: await run("ensure(async () => 'done')"),
  failing: await run("ensure(() => Promise.reject(1)).catch((error) => error.message)"),
  pool: await run("pools.plan('a')(3)('b')"),
};
const recording: Recording = {
  shared: parts.statements,
  workloads: Object.fromEntries(
    Object.entries(runs).map(([name, { functions }]) => [name, { golden: "1", functions }]),
  ),
};
const goldens = new Map(Object.keys(recording.workloads).map((name) => [name, "1"]));
const selectedAfter = (was: string, is: string) =>
  selectChanged([recording], partsOf(source.replace(was, is)), goldens).names;

test("a bundle with marks does what it did, and notes each function that ran", () => {
  expect(Object.values(runs).map(({ value, functions }) => [value, functions.length])).toEqual([
    ["done", 1],
    ["é", 2],
    [3, 3],
  ]);
});

describe("the workloads that a change selects", () => {
  test.each<[string, string, string, string[]]>([
    ["nothing", "", "", []],
    ["a new function before all others", "var patience", "function more() {}\nvar patience", []],
    ["a function that none executed", "function other()", "function other(more)", []],
    ["an error path", "throw wrap", "return wrap", ["failing"]],
    ["the function around it", "act()", "act(1)", ["calm", "failing"]],
    ["a method", "plan(pool) {", "plan(pool) { check(pool);", ["pool"]],
    [
      "a function whose former text another one has too",
      "(rule) => size",
      "(rule) => rule",
      ["pool"],
    ],
    ["a constant", "5000", "500", ["calm", "failing", "pool"]],
  ])("%s", (_what, was, is, selected) => {
    expect(selectedAfter(was, is)).toEqual(selected);
  });

  test("a changed golden file, and a new workload", () => {
    expect(
      selectChanged(
        [recording],
        partsOf(source),
        new Map([...goldens, ["calm", "2"], ["new", "1"]]),
      ).names,
    ).toEqual(["calm", "new"]);
  });

  test("all, without a recording", () => {
    expect(selectChanged([], partsOf(source), goldens)).toEqual({
      names: [...goldens.keys()],
      because: "noRecording",
    });
  });
});
