import { describe, test } from "@jest/globals";
import { RuleTester } from "oxlint/plugins-dev";
import { foldedLines } from "./folded-lines.ts";

RuleTester.describe = describe;
RuleTester.it = test;

const bad = (name: string, code: string) => ({ name, code, filename: "bad.ts", errors: 1 });

new RuleTester({ languageOptions: { sourceType: "module" } }).run("folded-lines", foldedLines, {
  valid: [
    { name: "a swap", code: "[a, b] = [b, a];" },
    { name: "a conditional spread", code: "const a = { ...(b ? { c } : {}), ...(d && { e }) };" },
    { name: "answers that come together", code: "const [a, b] = await Promise.all([c, d]);" },
    { name: "the first of two lists", code: "const [first] = [...urgent, ...others];" },
  ],
  invalid: [
    bad("an object in an object", "const a = { ...{ b, c }, d };"),
    bad("an array in an array", 'const a = ["rbd", ...["--pool", pool]];'),
    bad("a literal with a cast", "const a = { ...({ b: 1 } as const) };"),
    bad("a tuple of constants", "const [a, b] = [c, d];"),
    bad("a tuple of variables, with a cast", "let [a, b] = [0, 1] as const;"),
  ],
});
