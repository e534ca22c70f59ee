import manifest from "../../../../package.json" with { type: "json" };
import dev from "./template/dev.txt";
import operator from "./template/operator.txt";
import pods from "./template/pods.txt";
import readme from "./template/readme.txt";
import test from "./template/test.txt";

const compilerOptions = {
  strict: true,
  module: "nodenext",
  target: "es2025",
  types: ["node"],
  noEmit: true,
  allowImportingTsExtensions: true,
  verbatimModuleSyntax: true,
  erasableSyntaxOnly: true,
  skipLibCheck: true,
} as const;

/**
 * npm 12 installs a dependency from Git or from a URL only if the project allows that. With the
 * value `root`, some releases of npm 11 refuse even a direct dependency.
 */
function npmSettings(source: string): Record<string, string> {
  if (source.startsWith("file:")) return {};
  return { ".npmrc": `${source.startsWith("git") ? "allow-git" : "allow-remote"}=all\n` };
}

/** The files of a new project, by name. `source` is what npm installs as this package. */
export function projectFiles(name: string, source: string): Record<string, string> {
  const { engines, dependencies, devDependencies } = manifest;
  const named = (template: string) => template.replaceAll("PROJECT", name);
  const json = (value: object) => `${JSON.stringify(value, undefined, 2)}\n`;
  return {
    "package.json": json({
      name,
      private: true,
      type: "module",
      engines,
      scripts: {
        test: "tsc && node --experimental-vm-modules node_modules/jest/bin/jest.js",
        dev: "node dev.ts",
      },
      // Node removes the types itself, so jest needs neither ts-jest nor Babel
      jest: { transform: {}, extensionsToTreatAsEsm: [".ts"] },
      dependencies: { jackdaw: source, zod: dependencies.zod },
      devDependencies: {
        "@jest/globals": devDependencies["@jest/globals"],
        "@types/node": devDependencies["@types/node"],
        jest: devDependencies.jest,
        typescript: devDependencies.typescript,
      },
    }),
    ...npmSettings(source),
    "tsconfig.json": json({ compilerOptions }),
    "operator.ts": named(operator),
    "operator.test.ts": test,
    "main.ts":
      'import { runOperator } from "jackdaw/runtime";\nimport { operator } from "./operator.ts";\n\nawait runOperator(operator);\n',
    "dev.ts": dev,
    "pods.ts": pods,
    "example.yaml": named(
      "apiVersion: PROJECT.example.org/v1\nkind: Memcached\nmetadata:\n  name: sessions\nspec:\n  image: memcached:1.6.38\n",
    ),
    Dockerfile:
      'FROM node:26-slim\nCOPY node_modules /app/node_modules\nCOPY package.json *.ts /app/\nENTRYPOINT ["node", "/app/main.ts"]\n',
    ".gitignore": "node_modules\ndev.kubeconfig\n",
    "README.md": named(readme),
  };
}
