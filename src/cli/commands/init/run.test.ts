import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "@jest/globals";
import { runInit } from "./run.ts";

let cwd: string;
const init = (...args: string[]) =>
  runInit(args, { cwd, program: join(cwd, "node_modules/jackdaw/dist/main.mjs") });
const installFrom = (resolved: string) =>
  writeFileSync(
    join(cwd, "node_modules/.package-lock.json"),
    JSON.stringify({ packages: { "node_modules/jackdaw": { resolved } } }),
  );
const dependency = () =>
  JSON.parse(readFileSync(join(cwd, "web/package.json"), "utf8")).dependencies.jackdaw;

beforeEach(() => {
  cwd = realpathSync(mkdtempSync(join(tmpdir(), "jackdaw-init-")));
  mkdirSync(join(cwd, "node_modules/jackdaw/dist"), { recursive: true });
  writeFileSync(join(cwd, "node_modules/jackdaw/dist/main.mjs"), "");
});
afterEach(() => rmSync(cwd, { recursive: true }));

test.each([
  ["file:packs/jackdaw-0.1.0.tgz", "file:CWD/packs/jackdaw-0.1.0.tgz"],
  ["git+https://git.example.org/jackdaw.git#1234", "git+https://git.example.org/jackdaw.git#1234"],
  [
    "git+ssh://git@git.example.org/jackdaw.git#1234",
    "git+ssh://git@git.example.org/jackdaw.git#1234",
  ],
])("a package from %s gives a project that depends on the same", (resolved, wanted) => {
  installFrom(resolved);
  init("web");
  expect(dependency()).toBe(wanted.replace("CWD", cwd));
});

test.each([
  [
    "git+https://ann:hidden@git.example.org/jackdaw.git#1234",
    "git+https://git.example.org/jackdaw.git#1234",
  ],
  [
    "git+https://hidden@git.example.org/jackdaw.git#1234",
    "git+https://git.example.org/jackdaw.git#1234",
  ],
  [
    "git+ssh://git:hidden@git.example.org:team/jackdaw.git#1234",
    "git+ssh://git@git.example.org:team/jackdaw.git#1234",
  ],
  [
    "https://example.org/@team/jackdaw.tgz?private_token=hidden&ref=main",
    "https://example.org/@team/jackdaw.tgz?ref=main",
  ],
  ["https://example.org/jackdaw.tgz?token=hidden", "https://example.org/jackdaw.tgz"],
])("a project does not get the password or token in %s", (resolved, wanted) => {
  installFrom(resolved);
  const said = init("web");
  expect(dependency()).toBe(wanted);
  expect(said).toContain("without its login");
  expect(said).not.toContain("hidden");
});

test.each([
  ["git+https://git.example.org/jackdaw.git#1234", "allow-git=all\n"],
  ["https://example.org/jackdaw.tgz", "allow-remote=all\n"],
])("a project lets npm 12 install the package from %s", (resolved, settings) => {
  installFrom(resolved);
  init("web");
  expect(readFileSync(join(cwd, "web/.npmrc"), "utf8")).toBe(settings);
});

test("a clone gives a project that depends on the clone", () => {
  mkdirSync(join(cwd, "node_modules/jackdaw/.git"));
  init("web");
  expect(dependency()).toBe(`git+file://${cwd}/node_modules/jackdaw`);
});

test("without an origin, no project falls back to the registry", () => {
  expect(() => init("web")).toThrow("npm has no record of where");
  expect(readdirSync(cwd)).toEqual(["node_modules"]);
});

test("files that exist stay as they are", () => {
  installFrom("file:jackdaw.tgz");
  mkdirSync(join(cwd, "web"));
  writeFileSync(join(cwd, "web/main.ts"), "mine");
  writeFileSync(join(cwd, "notes"), "mine");

  expect(() => init("web")).toThrow("is not empty");
  expect(() => init("notes")).toThrow("cannot create the directory");
  expect(readFileSync(join(cwd, "web/main.ts"), "utf8")).toBe("mine");
});

test.each([[[]], [["a", "b"]], [["../web"]], [["Web"]], [["--force"]]])(
  "the arguments %j are refused",
  (args) => {
    installFrom("file:jackdaw.tgz");
    expect(() => init(...args)).toThrow(/exactly one argument|use at most 56/);
  },
);
