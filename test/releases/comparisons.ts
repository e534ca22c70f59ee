import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseSync } from "oxc-parser";

/**
 * What stands for a type parameter: an object of a user's kind, with the sorts of fields that
 * mapped types treat differently.
 */
const sample = `interface Sample {
  apiVersion: string;
  kind: string;
  metadata: kubeThen.ObjectMeta;
  spec: { hosts: readonly string[]; pair: readonly [Date, number]; ports?: { port: number }[] };
  status?: { url: string };
}`;

/**
 * The arguments of the types whose parameters do not take the sample, and of functions that can
 * only be compared for one argument.
 */
const otherArguments: Readonly<Record<string, string>> = {
  ObjectOf: "<kubeThen.Kind<Sample>>",
  CrdParts: "<never>",
  KubeType: '<"PodSpec">',
  kubeSchema: '<"PodSpec">',
  StepOutcome: '<"Reason">',
  StepResult: '<Sample, "Reason">',
  StepRunner: '<"Reason">',
};

const serviceAndFaults = ["Sample", "crashtestThen.AnyFaultKind"];

/** The arguments of the types that have a parameter for faults, which earlier releases lack. */
const argumentsWithFaults: Readonly<Record<string, readonly string[]>> = {
  CrashTestOptions: serviceAndFaults,
  Scenario: serviceAndFaults,
  Workload: serviceAndFaults,
  TestbedOptions: ["crashtestThen.AnyFault"],
};

function argumentsOf(name: string, parameters = 0): string {
  const all = argumentsWithFaults[name] ?? Array(parameters).fill("Sample");
  return (
    otherArguments[name] ?? (parameters === 0 ? "" : `<${all.slice(0, parameters).join(", ")}>`)
  );
}

/**
 * A program that compiles only if today's package can replace the release whose declarations are in
 * the folder `types`. Each value must fit its former type. Each type must fit both ways, because
 * programs read the library's objects and also write their own, such as fakes. So must the result
 * of each function, because a variable or a parameter can take its type from a call.
 */
export function comparisonsOf(types: string): string {
  const lines = globSync("*/index.d.ts", { cwd: types }).flatMap((index) => {
    const subpath = dirname(index);
    const compared = exportsOf(join(types, index)).flatMap(({ name, isValue, parameters }) => {
      const given = argumentsOf(name, parameters);
      const then = `${subpath}Then.${name}`;
      const now = `${subpath}Now.${name}`;
      const ofValue = otherArguments[name] ?? "";
      return [
        ...(isValue ? compareValues(`typeof ${then}${ofValue}`, `typeof ${now}${ofValue}`) : []),
        ...(parameters === undefined
          ? []
          : [
              `fits<${then}${given}>(value<${now}${given}>());`,
              `fits<${now}${given}>(value<${then}${given}>());`,
            ]),
      ];
    });
    return [
      `import type * as ${subpath}Then from "./types/${subpath}/index.ts";`,
      `import type * as ${subpath}Now from "jackdaw/${subpath}";`,
      ...compared,
    ];
  });
  return [
    "declare function fits<T>(value: T): void;",
    "declare function value<T>(): T;",
    "type Result<T> = T extends (...given: never) => infer R ? R : unknown;",
    sample,
    ...lines,
  ].join("\n");
}

const compareValues = (then: string, now: string): string[] => [
  `fits<${then}>(value<${now}>());`,
  `fits<Result<${now}>>(value<Result<${then}>>());`,
];

interface Export {
  readonly name: string;
  readonly isValue: boolean;
  /** The number of its type parameters; undefined if it is no type. */
  readonly parameters: number | undefined;
}

/** What a file of declarations exports, itself or from other files. */
function exportsOf(file: string, wanted?: string): Export[] {
  const isWanted = (name: string) => wanted === undefined || name === wanted;
  return parseSync(file, readFileSync(file, "utf8")).program.body.flatMap((node): Export[] => {
    if (node.type !== "ExportNamedDeclaration") return [];
    const { declaration, source, specifiers } = node;
    if (source !== null)
      return specifiers.flatMap(({ local, exported, exportKind }) => {
        if (
          local.type !== "Identifier" ||
          exported.type !== "Identifier" ||
          !isWanted(exported.name)
        )
          return [];
        const isTypeOnly = exportKind === "type" || node.exportKind === "type";
        const found = exportsOf(
          join(dirname(file), source.value.replace(/\.ts$/, ".d.ts")),
          local.name,
        );
        if (found.length === 0)
          throw new Error(`${file} exports ${local.name}, whose declaration was not found`);
        return found.map((each) => ({
          ...each,
          name: exported.name,
          isValue: each.isValue && !isTypeOnly,
        }));
      });
    if (declaration === null) return [];
    const isType =
      declaration.type === "TSInterfaceDeclaration" ||
      declaration.type === "TSTypeAliasDeclaration";
    const parameters =
      isType || declaration.type === "ClassDeclaration"
        ? (declaration.typeParameters?.params.length ?? 0)
        : undefined;
    const ids =
      declaration.type === "VariableDeclaration"
        ? declaration.declarations.map(({ id }) => id)
        : [declaration.id];
    return ids.flatMap((id) =>
      id?.type === "Identifier" && isWanted(id.name)
        ? [{ name: id.name, isValue: !isType, parameters }]
        : [],
    );
  });
}
