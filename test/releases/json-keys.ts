// The keys that the commands print with `--output json`. They come from the types of the printed
// values, because no single cluster makes a command print all of them.

import { globSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import type { Node } from "typescript/ast";
import { isCallExpression, isIdentifier } from "typescript/ast/is";
import { API, type Checker, type Type } from "typescript/sync";

/** The functions whose first argument is printed. `check` prints both its results through `end`. */
const printers = new Set(["formatJson", "end"]);

/** Lines such as `json status .problems[].code`, for the commands of a source tree. */
export function jsonKeysOf(tree: string): string[] {
  const files = globSync("src/cli/**/run.ts", { cwd: tree }).map((path) => resolve(tree, path));
  const folder = mkdtempSync(join(tmpdir(), "jackdaw-json-keys-"));
  const config = join(folder, "tsconfig.json");
  writeFileSync(
    config,
    JSON.stringify({ extends: resolve(tree, "tsconfig.json"), include: [], files }),
  );
  const api = new API({ cwd: resolve(tree) });
  try {
    const project = api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config);
    if (project === undefined) throw new Error(`TypeScript cannot open the sources in ${tree}`);
    const { program, checker } = project;
    return files.flatMap((file) =>
      printedIn(program.getSourceFile(file))
        .flatMap((value) => pathsOf(checker, checker.getTypeAtLocation(value), []))
        .map((path) => `json ${basename(dirname(file))} ${path}`),
    );
  } finally {
    api.close();
    rmSync(folder, { recursive: true });
  }
}

function printedIn(node: Node | undefined): Node[] {
  if (node === undefined) return [];
  if (isCallExpression(node) && isIdentifier(node.expression) && printers.has(node.expression.text))
    return [...node.arguments].slice(0, 1);
  const found: Node[] = [];
  node.forEachChild((child) => {
    found.push(...printedIn(child));
  });
  return found;
}

/** The paths below a type. `above` has the types around it, at which a recursive type ends. */
function pathsOf(checker: Checker, type: Type | undefined, above: readonly Type[]): string[] {
  if (type === undefined || above.includes(type)) return [];
  const below = (step: string, inner: Type | undefined) =>
    pathsOf(checker, inner, [...above, type]).map((path) => step + path);
  if (type.isUnionType()) return type.getTypes().flatMap((each) => below("", each));
  if (!type.isObjectType() && !type.isIntersectionType()) return [];
  const values = checker.getIndexInfosOfType(type).map(({ valueType }) => valueType);
  if (checker.isArrayLikeType(type)) return values.flatMap((each) => below("[]", each));
  const named = checker.getPropertiesOfType(type).flatMap((key) => {
    const step = `.${key.name}`;
    return [step, ...below(step, checker.getTypeOfSymbol(key))];
  });
  return [...named, ...values.flatMap((each) => below(".*", each))];
}
