import { createHash } from "node:crypto";
import { createRequire } from "node:module";
import type * as oxc from "oxc-parser";

/**
 * A function of a bundle. Its id changes with its own text, not with that of the functions inside
 * it, nor with its place in the bundle.
 */
export interface BundledFunction {
  readonly id: string;
  /** A block, or the expression of an arrow function. */
  readonly body: SyntaxNode;
}

/** What a bundle consists of. */
export interface BundleParts {
  readonly functions: readonly BundledFunction[];
  /**
   * Ids of the statements outside all functions: constants, tables and embedded scripts, whose
   * readers no coverage names.
   */
  readonly statements: readonly string[];
}

interface SyntaxNode {
  readonly type: string;
  readonly start: number;
  readonly end: number;
}

interface FunctionNode extends SyntaxNode {
  readonly body: SyntaxNode;
}

const functionTypes: ReadonlySet<string> = new Set([
  "FunctionDeclaration",
  "FunctionExpression",
  "ArrowFunctionExpression",
]);

/** A short fingerprint of a text. */
export const idOf = (text: string): string =>
  createHash("sha1").update(text).digest("base64url").slice(0, 10);

/** Parses a bundle of JavaScript. */
export function partsOf(source: string): BundleParts {
  // a native module, which the bundle of the harness cannot contain
  const { parseSync } = createRequire(import.meta.url)("oxc-parser") as typeof oxc;
  const functions: BundledFunction[] = [];
  const statements: string[] = [];
  const visit = (node: SyntaxNode, path: string): string => {
    const inner = functionsIn(node).sort((a, b) => a.start - b.start);
    const pieces = [...inner, { start: node.end }].map(({ start }, index) =>
      source.slice(inner[index - 1]?.end ?? node.start, start),
    );
    for (const [index, each] of inner.entries()) visit(each, `${path}/${index}`);
    const id = idOf(JSON.stringify([path, pieces]));
    if (functionTypes.has(node.type)) functions.push({ id, body: (node as FunctionNode).body });
    return id;
  };
  for (const statement of parseSync("bundle.mjs", source).program.body) {
    const [beginning = ""] = source
      .slice(statement.start, statement.start + 200)
      .split(/[=({\n]/, 1);
    const id = visit(statement, beginning);
    if (!functionTypes.has(statement.type)) statements.push(id);
  }
  return { functions, statements };
}

/** The outermost functions below a node. */
function functionsIn(node: object): SyntaxNode[] {
  return Object.values(node).flatMap((child: unknown) => {
    if (typeof child !== "object" || child === null) return [];
    return "type" in child && functionTypes.has(String(child.type))
      ? [child as SyntaxNode]
      : functionsIn(child);
  });
}

/**
 * The bundle, in which each function sets its place in the global array `marks` to 1 when it runs.
 * Lines keep their numbers. V8's own coverage would turn off its optimizing compiler.
 */
export function withMarks(source: string, { functions }: BundleParts, marks: string): string {
  const insertions = functions
    .flatMap(({ body: { type, start, end } }, index) =>
      type === "BlockStatement"
        ? [{ at: start + 1, text: `${marks}[${index}]=1;` }]
        : [
            { at: start, text: `(${marks}[${index}]=1,` },
            { at: end, text: ")" },
          ],
    )
    .sort((a, b) => a.at - b.at);
  const pieces = insertions.map(
    ({ at, text }, index) => source.slice(insertions[index - 1]?.at ?? 0, at) + text,
  );
  const declaration = `const ${marks} = (globalThis.${marks} = new Uint8Array(${functions.length}));`;
  return declaration + pieces.join("") + source.slice(insertions.at(-1)?.at ?? 0);
}
