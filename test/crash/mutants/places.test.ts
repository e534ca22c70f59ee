import { spawnSync } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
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

const { applyMutant } = createRequire(import.meta.url)("../../support/apply-mutant.cjs") as {
  applyMutant: (places: readonly Place[], path: string, text: string) => string;
};

const mutated = async (file: string, places: readonly Place[]) =>
  applyMutant(places, `/${file}`, await readFile(new URL(file, top), "utf8"));

test("a mutant finds its place also after the formatter has broken the line", () => {
  const place = { file: "a.ts", find: "osds.filter((osd) => osd.up && osd.in)", put: "osds" };
  const broken =
    "const serving = osds\n  .filter(\n    (osd) =>\n      osd.up &&\n      osd.in,\n  );";

  expect(applyMutant([place], "/a.ts", broken)).toBe("const serving = osds;");
  expect(() => applyMutant([place], "/a.ts", broken.replace("&&", "||"))).toThrow("0 places");
});

test("each mutant finds the places that it changes, each once", async () => {
  const { mutants, waiting } = (await import(list.href)) as Record<
    "mutants" | "waiting",
    readonly Mutant[]
  >;
  const lost: string[] = [];
  for (const { name, and = [], ...first } of [...mutants, ...waiting])
    for (const place of [first, ...and])
      await mutated(place.file, [place]).catch((error) => lost.push(`${name}: ${String(error)}`));
  expect(mutants.length).toBeGreaterThan(80);
  expect(lost).toEqual([]);
});

/** The changed text of each file with this ending, for each mutant. */
async function mutatedTexts(ending: string): Promise<{ name: string; text: string }[]> {
  const { mutants } = (await import(list.href)) as { readonly mutants: readonly Mutant[] };
  const texts = [];
  for (const { name, and = [], ...first } of mutants) {
    const places = [first, ...and].filter(({ file }) => file.endsWith(ending));
    for (const [file, changes] of Map.groupBy(places, (place) => place.file))
      texts.push({ name, text: await mutated(file, changes) });
  }
  return texts;
}

/** Otherwise esbuild drops an import that only unreachable code uses. */
const keepingImports = {
  loader: "ts",
  tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
} as const;

/** What the linter says about the names that these programs use and do not define. */
async function undefinedNames(programs: readonly { name: string; code: string }[]) {
  const folder = await mkdtemp(join(tmpdir(), "mutants-"));
  try {
    const settings = { env: { builtin: true, node: true }, categories: { correctness: "off" } };
    await writeFile(join(folder, ".oxlintrc.json"), JSON.stringify(settings));
    for (const [index, { name, code }] of programs.entries())
      await writeFile(join(folder, `${name}.${index}.mjs`), code);
    const linter = fileURLToPath(new URL("node_modules/.bin/oxlint", top));
    const { stdout } = spawnSync(linter, ["--deny", "no-undef", "--format", "unix"], {
      cwd: folder,
      encoding: "utf8",
    });
    return stdout.split("\n").filter((line) => line.includes("no-undef"));
  } finally {
    await rm(folder, { recursive: true });
  }
}

test("each mutant leaves code that can be bundled, and uses no name that is gone", async () => {
  const broken: string[] = [];
  const programs = [{ name: "sample", code: "renamed();" }];
  for (const { name, text } of await mutatedTexts(".ts"))
    try {
      programs.push({ name, code: transformSync(text, keepingImports).code });
    } catch (error) {
      broken.push(`${name}: ${String(error)}`);
    }

  expect(broken).toEqual([]);
  expect(await undefinedNames(programs)).toEqual([expect.stringMatching(/^sample\..*renamed/)]);
}, 120_000);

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
