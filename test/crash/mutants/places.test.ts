import { spawnSync } from "node:child_process";
import { readFile } from "node:fs/promises";
import { expect, test } from "@jest/globals";
import { transformSync } from "esbuild";
import { hasPython } from "../../support/has-python.ts";

interface Place {
  readonly file: string;
  readonly find: string;
  readonly put: string;
}

interface Mutant extends Place {
  readonly name: string;
  readonly and?: readonly Place[];
}

const top = new URL("../../../", import.meta.url);
const list = new URL("list.mjs", import.meta.url);

test("each mutant finds the places that it changes, each once", async () => {
  const { mutants, waiting } = (await import(list.href)) as Record<
    "mutants" | "waiting",
    readonly Mutant[]
  >;
  const lost: string[] = [];
  for (const { name, and = [], ...first } of [...mutants, ...waiting])
    for (const { file, find } of [first, ...and]) {
      const places = (await readFile(new URL(file, top), "utf8")).split(find).length - 1;
      if (places !== 1) lost.push(`${name}: ${file} has ${places} places that read ${find}`);
    }
  expect(mutants.length).toBeGreaterThan(80);
  expect(lost).toEqual([]);
});

/** The changed text of each file with this ending, for each mutant. */
async function mutatedTexts(ending: string): Promise<{ name: string; text: string }[]> {
  const { mutants } = (await import(list.href)) as { readonly mutants: readonly Mutant[] };
  const texts = [];
  for (const { name, and = [], ...first } of mutants) {
    const places = [first, ...and].filter(({ file }) => file.endsWith(ending));
    for (const [file, changes] of Map.groupBy(places, (place) => place.file)) {
      const text = changes.reduce(
        (code, { find, put }) => code.replace(find, () => put),
        await readFile(new URL(file, top), "utf8"),
      );
      texts.push({ name, text });
    }
  }
  return texts;
}

test("each mutant leaves code that can be bundled", async () => {
  const broken: string[] = [];
  for (const { name, text } of await mutatedTexts(".ts"))
    try {
      transformSync(text, { loader: "ts" });
    } catch (error) {
      broken.push(`${name}: ${String(error)}`);
    }
  expect(broken).toEqual([]);
});

const withPython = hasPython ? test : test.skip; // without python3 nothing compiles the scripts

withPython(
  "each mutant leaves Python that compiles, since any test would catch a syntax error",
  async () => {
    const texts = await mutatedTexts(".py");
    const compileAll =
      'import json, sys\nfor each in json.load(sys.stdin): compile(each["text"], each["name"], "exec")';
    const { status, stderr } = spawnSync("python3", ["-c", compileAll], {
      input: JSON.stringify(texts),
      encoding: "utf8",
    });
    expect(texts).not.toEqual([]);
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  },
);
