import { describe, expect, test } from "@jest/globals";
import { createFunctionFinder, partsOf } from "./bundle-parts.ts";
import { type Recording, selectChanged } from "./coverage.ts";

const source = `
var patience = 5000;
function ensure(act) { return act().catch((error) => { throw wrap("é", error); }); }
var pools = { plan(pool) { return (size) => (rule) => size; } };
function other() { return (size) => (rule) => size; }
`;
const find = createFunctionFinder(partsOf(source));
const ids = (...texts: string[]) => texts.map((text) => find(source.indexOf(text), source.indexOf(text) + text.length) ?? "unknown");
const ensure = 'function ensure(act) { return act().catch((error) => { throw wrap("é", error); }); }';
const recording: Recording = {
  shared: partsOf(source).statements,
  workloads: {
    calm: { golden: "1", functions: ids(ensure) },
    failing: { golden: "1", functions: ids(ensure, '(error) => { throw wrap("é", error); }') },
    pool: { golden: "1", functions: ids("plan(pool) { return (size) => (rule) => size; }", "(size) => (rule) => size", "(rule) => size") },
  },
};
const goldens = new Map(Object.keys(recording.workloads).map((name) => [name, "1"]));
const selectedAfter = (was: string, is: string) => selectChanged([recording], partsOf(source.replace(was, is)), goldens).names;

describe("the workloads that a change selects", () => {
  test.each<[string, string, string, string[]]>([
    ["nothing", "", "", []],
    ["a new function before all others", "var patience", "function more() {}\nvar patience", []],
    ["a function that none executed", "function other()", "function other(more)", []],
    ["an error path", "throw wrap", "return wrap", ["failing"]],
    ["the function around it", "act()", "act(1)", ["calm", "failing"]],
    ["a method", "plan(pool) {", "plan(pool) { check(pool);", ["pool"]],
    ["a function whose former text another one has too", "(rule) => size", "(rule) => rule", ["pool"]],
    ["a constant", "5000", "500", ["calm", "failing", "pool"]],
  ])("%s", (_what, was, is, selected) => {
    expect(selectedAfter(was, is)).toEqual(selected);
  });

  test("a changed golden file, and a new workload", () => {
    expect(selectChanged([recording], partsOf(source), new Map([...goldens, ["calm", "2"], ["new", "1"]])).names).toEqual(["calm", "new"]);
  });

  test("all, without a recording", () => {
    expect(selectChanged([], partsOf(source), goldens)).toEqual({ names: [...goldens.keys()], because: "noRecording" });
  });
});
