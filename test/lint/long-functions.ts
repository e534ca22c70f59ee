import type { RuleTester } from "oxlint/plugins-dev";

// oxlint's own names for these are in a package of its own
type Rule = Parameters<RuleTester["run"]>[1];
type Context = Parameters<
  Extract<Rule, { createOnce?: undefined } | { create: unknown }>["create"] & object
>[0];
type Node = NonNullable<ReturnType<Context["sourceCode"]["getNodeByRangeIndex"]>>;

/** What the rule is told in the configuration. */
interface Options {
  /** Lines that a function may have, without blank lines and comments. */
  readonly max: number;
}

/**
 * Functions of tests are as short as others. What is passed to `describe` is a list of tests,
 * however long: it is not counted, neither as a function nor as a part of one around it.
 */
export const longFunctions: Rule = {
  meta: { schema: [{ type: "object", properties: { max: { type: "number" } } }] },
  create(context) {
    const { max } = context.options[0] as unknown as Options;
    /** Lines of the lists of tests that ended in each function that is open, innermost last. */
    const open: { lists: number }[] = [];
    const enter = () => void open.push({ lists: 0 });
    const leave = (node: Node) => {
      const { lists } = open.pop() ?? { lists: 0 };
      const around = open.at(-1) ?? { lists: 0 };
      const lines = linesOf(context, node);
      around.lists += isListOfTests(node) ? lines : lists;
      if (!isListOfTests(node) && lines - lists > max)
        context.report({
          node,
          message: `This function has ${lines - lists} lines, ${max} are allowed: split it, or say why not`,
        });
    };
    return {
      FunctionDeclaration: enter,
      "FunctionDeclaration:exit": leave,
      FunctionExpression: enter,
      "FunctionExpression:exit": leave,
      ArrowFunctionExpression: enter,
      "ArrowFunctionExpression:exit": leave,
    };
  },
};

/** How many lines of a node have more than a comment. */
function linesOf({ sourceCode }: Context, node: Node): number {
  return new Set(
    sourceCode.getTokens(node).flatMap(({ loc: { start, end } }) => [start.line, end.line]),
  ).size;
}

/** Whether a function is what `describe` or `describe.each(…)` is called with. */
function isListOfTests(node: Node): boolean {
  const { parent } = node;
  if (parent?.type !== "CallExpression") return false;
  let callee: Node = parent.callee;
  while (callee.type !== "Identifier") {
    if (callee.type === "MemberExpression") callee = callee.object;
    else if (callee.type === "CallExpression") callee = callee.callee;
    else return false;
  }
  return callee.name === "describe";
}
