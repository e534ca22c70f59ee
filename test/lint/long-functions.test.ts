import { describe, test } from "@jest/globals";
import { RuleTester } from "oxlint/plugins-dev";
import { longFunctions } from "./long-functions.ts";

RuleTester.describe = describe;
RuleTester.it = test;

const options = [{ max: 3 }];
const good = (name: string, code: string) => ({ name, code, options });
const bad = (name: string, code: string, lines: number) => ({
  name,
  code,
  options,
  errors: [
    { message: `This function has ${lines} lines, 3 are allowed: split it, or say why not` },
  ],
});

new RuleTester({ languageOptions: { sourceType: "module" } }).run("long-functions", longFunctions, {
  valid: [
    good("a short one", "function f() {\n  g();\n}"),
    good(
      "blank lines and comments",
      "function f() {\n\n  // why\n  /* and\n     what */\n  g();\n}",
    ),
    good("a list of tests", "describe('a', () => {\n  b();\n  c();\n  d();\n});"),
    good(
      "a list of tests for each of some",
      "describe.each([1])('a', () => {\n  b();\n  c();\n  d();\n});",
    ),
    good(
      "a function around such a list",
      "function f() {\ndescribe('a', () => { b();\n  c();\n  d();\n});}",
    ),
  ],
  invalid: [
    bad("a function", "function f() {\n  g();\n  h();\n}", 4),
    bad("an arrow function", "const f = () => {\n  g();\n  h();\n};", 4),
    bad("a method", "const o = { f() {\n  g();\n  h();\n} };", 4),
    bad("a test", "test('a', () => {\n  g();\n  h();\n});", 4),
    bad(
      "a function in a list of tests",
      "describe('a', () => {\n  const f = () => {\n    g();\n    h();\n  };\n});",
      4,
    ),
  ],
});
