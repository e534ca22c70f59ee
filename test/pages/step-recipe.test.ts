import { execFile } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { promisify } from "node:util";
import { afterAll, expect, test } from "@jest/globals";
import { filesOfText } from "../examples/page-files.ts";
import { compile } from "../releases/library.ts";
import { partOf } from "../suites/parts.ts";

// inside the repository, where its packages are found
mkdirSync("build", { recursive: true });
const copy = mkdtempSync(resolve("build/recipe-"));
afterAll(() => rmSync(copy, { recursive: true }));

test("the recipe 'Add a step' compiles, and its test passes and belongs to make test", async () => {
  const [recipe = ""] =
    /^### Add a step$[^]*?^#/m.exec(readFileSync("CONTRIBUTING.md", "utf8")) ?? [];
  const [, folder = "no folder"] = /a folder in\s`(\S+)`/.exec(recipe) ?? [];
  const pathOf = (name: string) => (name.startsWith("test/") ? name : join(folder, name));
  const files = filesOfText(recipe, (name) => readFileSync(pathOf(name), "utf8"));
  const paths = [...files.keys()].map(pathOf);
  const stepTest = paths.find((path) => path.endsWith(".test.ts")) ?? "no test";
  for (const part of ["src", "test", "manifests", "package.json", "jest.config.json"])
    cpSync(part, join(copy, part), {
      recursive: true,
      filter: (path) => !path.endsWith("/golden"),
    });
  for (const [name, code] of files) {
    mkdirSync(dirname(join(copy, pathOf(name))), { recursive: true });
    writeFileSync(join(copy, pathOf(name)), code);
  }

  expect(compile(copy, { include: [...paths, "src/*/*.d.ts"] })).toBe("");
  const { stdout, stderr } = await promisify(execFile)(
    process.execPath,
    [
      "--experimental-vm-modules",
      resolve("node_modules/jest/bin/jest.js"),
      stepTest,
      "--roots=src",
    ],
    { cwd: copy },
  );

  expect(stdout + stderr).toContain("1 passed, 0 failed");
  expect(partOf(stepTest)).toBe("quick");
}, 300_000);
