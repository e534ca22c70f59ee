import type { RuleTester } from "oxlint/plugins-dev";

// oxlint's own names for these are in a package of its own
type Rule = Parameters<RuleTester["run"]>[1];
type Context = Parameters<Extract<Rule, { create: unknown }>["create"] & object>[0];
type Node = NonNullable<ReturnType<Context["sourceCode"]["getNodeByRangeIndex"]>>;

/**
 * Forbids two forms that only keep the formatter from breaking a line: a literal that is spread
 * into a literal, and declarations that are packed into a tuple. Swaps, conditional spreads and
 * `await Promise.all` are allowed.
 */
export const foldedLines: Rule = {
  create(context) {
    return {
      SpreadElement: (node) => {
        const { type } = withoutCasts(node.argument);
        const isLiteral = type === "ObjectExpression" || type === "ArrayExpression";
        if (isLiteral && type === node.parent.type)
          context.report({ node, message: "Write these members directly into the outer literal" });
      },
      VariableDeclarator: (node) => {
        if (node.id.type === "ArrayPattern" && node.init !== null && isTuple(node.init))
          context.report({ node, message: "Declare each of these variables on its own line" });
      },
    };
  },
};

/** An array with a spread has a length that the code does not show, so it is a real list. */
function isTuple(node: Node): boolean {
  const value = withoutCasts(node);
  if (value.type !== "ArrayExpression") return false;
  return value.elements.every((element) => element?.type !== "SpreadElement");
}

function withoutCasts(node: Node): Node {
  const isCast = node.type === "TSAsExpression" || node.type === "TSSatisfiesExpression";
  return isCast ? withoutCasts(node.expression) : node;
}
