import type { RuleTester } from "oxlint/plugins-dev";

// oxlint's own names for these are in a package of its own
type Rule = Parameters<RuleTester["run"]>[1];

const message =
  'This default can address the wrong object, or all: use `Stored<T>`, `Named<T>`, `keyOf` or `namespaceOf` instead of ""';

/** The name, namespace and UID in an object's metadata do not default to an empty string. */
export const emptyIdentity: Rule = {
  create(context) {
    const { sourceCode } = context;
    return {
      LogicalExpression: (node) => {
        if (
          sourceCode.getText(node.right) === '""' &&
          /\bmetadata\??\.(?:name|namespace|uid)$/.test(sourceCode.getText(node.left))
        )
          context.report({ node, message });
      },
      ObjectPattern: ({ parent, properties }) => {
        const source =
          parent.type === "Property"
            ? parent.key
            : parent.type === "VariableDeclarator"
              ? parent.init
              : null;
        if (source === null || !/\bmetadata(?: \?\? \{\})?$/.test(sourceCode.getText(source)))
          return;
        for (const node of properties)
          if (/^(?:name|namespace|uid)(?:: \w+)? = ""$/.test(sourceCode.getText(node)))
            context.report({ node, message });
      },
    };
  },
};
