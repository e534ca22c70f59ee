import { spawnSync } from "node:child_process";
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { filesOfText } from "../examples/page-files.ts";

/** Texts by their paths. */
export type Files = ReadonlyMap<string, string>;

/**
 * Runs the compiler in a folder with these settings on top of the project's, and returns what it
 * prints.
 */
export function compile(folder: string, settings: object, ...flags: readonly string[]): string {
  const project = join(folder, "tsconfig.compile.json");
  writeFileSync(
    project,
    JSON.stringify({ extends: resolve("tsconfig.json"), include: [], ...settings }),
  );
  const args = [
    resolve("node_modules/typescript/bin/tsc"),
    "--project",
    resolve(project),
    ...flags,
  ];
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: folder, encoding: "utf8" });
  return stdout + stderr;
}

/**
 * Writes the declarations that the package of a source tree has to `types` in a folder, without
 * comments. Returns the files that its subpaths need, from `types/kube/index.d.ts` on; none if the
 * tree is no library.
 */
export function writeTypes(tree: string, folder: string): Files {
  const { exports = {} } = JSON.parse(readFileSync(join(tree, "package.json"), "utf8")) as {
    exports?: object;
  };
  const subpaths = Object.keys(exports).flatMap((path) => /^\.\/(\w+)$/.exec(path)?.[1] ?? []);
  if (subpaths.length === 0) return new Map();
  const emit = {
    noEmit: false,
    noCheck: true,
    declaration: true,
    emitDeclarationOnly: true,
    removeComments: true,
  };
  const problems = compile(folder, {
    compilerOptions: { ...emit, rootDir: resolve(tree, "src"), outDir: "types" },
    files: [...subpaths.map((name) => `${name}/index.ts`), "ws.d.ts"].map((path) =>
      resolve(tree, "src", path),
    ),
  });
  if (problems !== "") throw new Error(problems);
  const needed = compile(
    folder,
    { files: subpaths.map((name) => `types/${name}/index.d.ts`) },
    "--listFilesOnly",
  ).split("\n");
  return read(
    folder,
    needed
      .map((file) => relative(folder, resolve(folder, file)))
      .filter((path) => path.startsWith("types/")),
  );
}

/**
 * The programs that a source tree shows its users: its examples with their tests, and in `tutorial`
 * the files of that page.
 */
export function programsOf(tree: string): Files {
  const examples = read(
    tree,
    globSync(["src/examples/**/*.ts", "test/support/seed-fault.ts"], { cwd: tree }),
  );
  const pages = ["docs/tutorial.md", "docs/controllers/tutorial.md"].filter((page) =>
    existsSync(join(tree, page)),
  );
  const written = [...read(tree, pages).values()]
    .flatMap((text) => [...filesOfText(text)])
    .filter(([name]) => name.endsWith(".ts"));
  return new Map([
    ...examples,
    ...written.map(([name, code]) => [`tutorial/${name}`, code] as const),
  ]);
}

const read = (folder: string, paths: readonly string[]): Files =>
  new Map(paths.toSorted().map((path) => [path, readFileSync(join(folder, path), "utf8")]));

/** One text for all files. */
export const pack = (files: Files): string =>
  [...files].map(([path, text]) => `==> ${path}\n${text}`).join("");

/** Writes the files of such a text into a folder. */
export function unpack(packed: string, folder: string): void {
  for (const part of packed.split(/^==> /m).slice(1)) {
    const file = join(folder, part.slice(0, part.indexOf("\n")));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, part.slice(part.indexOf("\n") + 1));
  }
}
