import { EvaluationError, evaluate } from "@marcbachmann/cel-js";
import { CephBlockPool } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { poolMirroringProblems } from "../../api/ceph-block-pool/problems.ts";
import { namespaceMirroringProblems } from "../../api/ceph-block-pool-rados-namespace/problems.ts";
import { CephBlockPoolRadosNamespace } from "../../api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { obsoleteFields } from "../../api/ceph-cluster/unsupported.ts";
import { validateCluster } from "../../api/ceph-cluster/validate-cluster.ts";
import { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { newFilesystemProblems } from "../../api/ceph-filesystem/problems.ts";
import { mirroringProblems } from "../../api/ceph-filesystem/snapshot-schedules.ts";
import {
  claimFields,
  configProblems,
  misspelledFields,
} from "../../api/object-bucket-claim/claim-config.ts";
import { ObjectBucketClaim } from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { memoryProblems } from "../../api/shared/memory-problems.ts";
import type { SpecProblem } from "../../api/shared/spec-problem.ts";
import { judgeSpec } from "../../kinds/ceph-cluster/judge-spec.ts";
import { childKinds, operatorKinds } from "../../kinds/index.ts";
import type { Kind, KubeObject } from "../../kube/index.ts";
import type { ManagedObject } from "../../reconcile/kind-definition.ts";
import { problemsOf } from "../../reconcile/limits.ts";
import { sayProblems } from "../../reconcile/status/say-problems.ts";
import { fieldsOf, inspectCustom, type SimResource } from "../../simkube/index.ts";
import { knownMinor } from "../plan/newer-rook.ts";
import { clusterDangers, misspelledComponents } from "./dangers.ts";
import type { FieldFinding, Operator } from "./finding.ts";
import { similarName } from "./similar-name.ts";
import { isUnknown, isWithin, unknownPaths } from "./unknown-values.ts";
import { partsOf, type Written } from "./written.ts";

/**
 * `base`: patches or further values may add what it lacks. `partial`: a patch or a template, whose
 * fields count only one by one.
 */
export type Completeness = "whole" | "base" | "partial";

interface Question {
  readonly resources: readonly SimResource[];
  readonly operator: Operator;
  readonly completeness: Completeness;
}

/**
 * What the API server and then the operator say about an object that is to be created, as far as
 * that depends on nothing else. Undefined for an object of another program. One that only mistypes
 * its kind or its version is none.
 */
export async function checkObject(
  object: Written,
  question: Question,
): Promise<FieldFinding[] | undefined> {
  const { resources, operator, completeness } = question;
  const apiVersion = object.at("apiVersion").value;
  const kind = object.at("kind").text;
  const wrong = (
    field: "apiVersion" | "kind",
    remedy: string,
    severity: FieldFinding["severity"] = "error",
  ): FieldFinding[] => [
    {
      severity,
      type: "schema",
      field,
      message: `${field} is ${JSON.stringify(object.at(field).value) ?? "not set"}: ${remedy}`,
    },
  ];
  const meant = resources.find((each) => each.kind.toLowerCase() === kind.trim().toLowerCase());
  if (meant === undefined) {
    if (isUnknown(kind) || !resources.some((each) => each.apiVersion === apiVersion))
      return undefined;
    const kinds = resources.map((each) => each.kind);
    if (operator === "rook" && kind !== "" && similarName(kind, kinds) === undefined)
      return wrong("kind", notInRook, "warning");
    return wrong(
      "kind",
      `${String(apiVersion)} has no such kind; docs/reference/fields.md lists the kinds`,
    );
  }
  const isOtherGroup =
    typeof apiVersion === "string" &&
    apiVersion.includes(".") &&
    !/rook|ceph|bucket/i.test(apiVersion);
  if (isOtherGroup) return undefined;
  const mayDiffer =
    isUnknown(apiVersion) || (completeness === "partial" && apiVersion === undefined);
  if (apiVersion !== meant.apiVersion && !mayDiffer)
    return wrong("apiVersion", `write ${meant.apiVersion}`);
  if (kind !== meant.kind) return wrong("kind", `write ${meant.kind}`);
  const dangers = kind === CephCluster.kind ? clusterDangers(object.at("spec"), operator) : [];
  // for Jackdaw, they are among the fields without effect
  const misspelled =
    kind === CephCluster.kind && operator === "rook" ? misspelledComponents(object.at("spec")) : [];
  const found = await checkFields(meant, object, question);
  const kept = keptMisspellings(meant.schema, object, "").filter(
    ({ field }) => !found.some((each) => each.field === field),
  );
  return [...found, ...dangers, ...misspelled, ...kept];
}

const notInRook = `Rook 1.${knownMinor} does not have it; unless your version does, check its spelling and its indentation`;

async function checkFields(
  resource: SimResource,
  written: Written,
  { operator, completeness }: Question,
): Promise<FieldFinding[]> {
  // SOPS removes its record when it decrypts
  const { sops: _, ...given } = fieldsOf(written.value);
  const { stored, ...found } = inspectCustom(resource, given);
  const parts = new Map(partsOf(written));
  const open = unknownPaths(written);
  // the directives of a patch begin with $
  const unknown = found.unknown
    .filter((field) => !isUnknown(field) && !(completeness === "partial" && /(^|\.)\$/.test(field)))
    .map((field) => unknownField(field, resource, operator));
  const isMeant = (field: string) =>
    open.includes(field) ||
    (open.some((path) => isWithin(path, field)) && field.startsWith("metadata"));
  const mayCome = ({ field = "" }: { readonly field?: string | undefined }) =>
    completeness !== "whole" && !parts.has(field);
  const isTargetName = (field: string) => completeness === "partial" && field === "metadata.name";
  const invalid = found.refused
    .filter((each) => !isMeant(each.field) && !mayCome(each) && !isTargetName(each.field))
    .map(({ field, message }) => refused(field, message.replace(`${field} in body `, "")));
  // the rules rely on the types of the schema, and on its required fields
  const hasShape = found.refused.every(
    ({ field, message }) => isMeant(field) && !/must be of type (object|array)/.test(message),
  );
  if (completeness === "partial" || !hasShape)
    return [...unknown, ...invalid, ...memoryFindings(parts)];
  const mistyped = found.refused
    .filter(({ message }) => /must be of type (integer|number|boolean)/.test(message))
    .map(({ field }) => field);
  const known = fieldsOf(without(stored, mistyped));
  const metadata = {
    name: "",
    namespace: "default",
    ...fieldsOf(known["metadata"]),
    ...(open.includes("metadata.name") && { name: "a" }),
  };
  const object = { spec: {}, ...known, metadata } as ManagedObject;
  const doubtful = found.refused.flatMap(({ field }) => neighborhoodOf(field));
  const isCertain = ({ field = "" }: FieldFinding) =>
    !open.some((path) => isWithin(path, field)) && !doubtful.some((path) => isWithin(field, path));
  const judged = [
    ...celFindings(resource.schema, known, ""),
    ...(await ruleFindings(object, operator)),
  ];
  return [
    ...unknown,
    ...invalid,
    ...judged.filter((each) => isCertain(each) && !mayCome(each)),
    ...effectFindings(object, operator),
  ];
}

/**
 * The fields whose rules may read an unknown value: those beside it, and in a pool those of the
 * other way to keep copies.
 */
function neighborhoodOf(field: string): string[] {
  const parent = field.replace(/\.[^.]*$/, "");
  return parent === "spec" ? [field] : [parent, parent.replace(/erasureCoded$/, "replicated")];
}

function without(value: unknown, paths: readonly string[], path = ""): unknown {
  if (Array.isArray(value))
    return value.map((each, index) => without(each, paths, `${path}[${index}]`));
  if (typeof value !== "object" || value === null) return value;
  const fields = Object.entries(value).map(
    ([key, each]) => [key, each, `${path}${path && "."}${key}`] as const,
  );
  return Object.fromEntries(
    fields.flatMap(([key, each, field]) =>
      paths.includes(field) ? [] : [[key, without(each, paths, field)]],
    ),
  );
}

/** For Rook, a field is an error only if it is evidently a known one with a wrong spelling. */
function unknownField(field: string, { schema }: SimResource, operator: Operator): FieldFinding {
  const steps = field.split(/\.|(?=\[)/);
  const key = steps.pop() ?? "";
  const parent = steps.reduce((outer, step) => {
    const inner = step.startsWith("[")
      ? outer?.items
      : (outer?.properties?.[step] ?? outer?.additionalProperties);
    return typeof inner === "object" ? inner : undefined;
  }, schema);
  const similar = similarName(key, Object.keys(parent?.properties ?? {}));
  if (operator === "rook" && similar === undefined && field.startsWith("spec."))
    return { ...refused(field, `Unknown field: ${notInRook}`), severity: "warning" };
  return refused(
    field,
    `Unknown field: ${similar === undefined ? "check its spelling and its indentation" : `write ${similar}`}`,
  );
}

/**
 * Where a schema keeps unknown fields, as in `network`, Kubernetes accepts a misspelled one, and no
 * operator reads it.
 */
function keptMisspellings(
  schema: SimResource["schema"] | boolean,
  written: Written,
  path: string,
): FieldFinding[] {
  if (typeof schema !== "object") return [];
  if (!written.isMap)
    return written.items.flatMap((item, index) =>
      keptMisspellings(schema.items, item, `${path}[${index}]`),
    );
  return [...written.children].flatMap(([key, child]): FieldFinding[] => {
    const field = `${path}${path && "."}${key}`;
    const inner = schema.properties?.[key] ?? schema.additionalProperties;
    if (inner !== undefined) return keptMisspellings(inner, child, field);
    const similar = schema["x-kubernetes-preserve-unknown-fields"]
      ? similarName(key, Object.keys(schema.properties ?? {}))
      : undefined;
    return similar === undefined
      ? []
      : [
          {
            severity: "warning",
            type: "effect",
            field,
            message: `${field} has no effect; write ${similar}`,
          },
        ];
  });
}

/** The one rule that needs no other field. As in a whole object, a wrong request is a warning. */
function memoryFindings(parts: ReadonlyMap<string, Written>): FieldFinding[] {
  return [...parts].flatMap(([path, { value }]) => {
    const [, field, amounts] = /^spec\.(.*\.(limits|requests)\.memory)$/.exec(path) ?? [];
    const problems =
      field !== undefined && (typeof value === "string" || typeof value === "number")
        ? memoryProblems(field, value)
        : [];
    return problems.map((problem) =>
      ofProblem(problem, amounts === "limits" ? "error" : "warning"),
    );
  });
}

const refused = (field: string, why: string): FieldFinding => ({
  severity: "error",
  type: "schema",
  field,
  message: `${field}: ${why}`,
});

type WithRules = NonNullable<SimResource["schema"]> & {
  readonly "x-kubernetes-validations"?: readonly {
    readonly rule: string;
    readonly message: string;
  }[];
};

/** The schema's CEL rules that a value breaks. Those with `oldSelf` concern only changes. */
function celFindings(
  schema: WithRules | boolean | undefined,
  value: unknown,
  path: string,
): FieldFinding[] {
  if (typeof schema !== "object" || value === null) return [];
  const broken = (schema["x-kubernetes-validations"] ?? []).filter(
    ({ rule }) => !rule.includes("oldSelf") && !satisfies(rule, value),
  );
  const below = Array.isArray(value)
    ? value.flatMap((item, index) => celFindings(schema.items, item, `${path}[${index}]`))
    : Object.entries(fieldsOf(value)).flatMap(([name, item]) =>
        celFindings(
          schema.properties?.[name] ?? schema.additionalProperties,
          item,
          path === "" ? name : `${path}.${name}`,
        ),
      );
  return [...broken.map(({ message }) => refused(path, message)), ...below];
}

/**
 * Whether a value satisfies a CEL rule. As for Kubernetes, a field that is null is absent, and a
 * whole number is an int.
 */
export function satisfies(rule: string, value: unknown): boolean {
  const asCel = (_key: string, each: unknown) =>
    Number.isInteger(each) ? BigInt(Number(each)) : (each ?? undefined);
  try {
    return evaluate(rule, { self: JSON.parse(JSON.stringify(value), asCel) as unknown }) === true;
  } catch (error) {
    // the API server refuses a value, too, that lacks a field which the rule reads
    if (error instanceof EvaluationError) return false;
    throw error;
  }
}

const isOf = <T extends KubeObject>(kind: Kind<T>, object: KubeObject): object is T =>
  object.kind === kind.kind;

function ofProblem(problem: SpecProblem, severity: FieldFinding["severity"]): FieldFinding {
  const field = problem.field === "metadata.name" ? problem.field : `spec.${problem.field}`;
  return { severity, type: "rule", field, message: sayProblems([problem]) };
}

async function ruleFindings(object: ManagedObject, operator: Operator): Promise<FieldFinding[]> {
  // the limits of sizes are Jackdaw's own
  const holds = ({ size }: SpecProblem) => operator === "jackdaw" || size === undefined;
  // Rook ignores, or only logs, many of the values that Jackdaw refuses; but no daemon runs with
  // too little memory
  const isFatal = ({ field }: SpecProblem) =>
    operator === "jackdaw" || field.endsWith(".limits.memory");
  if (isOf(CephCluster, object))
    return validateCluster(object.spec)
      .filter(holds)
      .map((problem) =>
        ofProblem(
          problem,
          isFatal(problem) && judgeSpec([problem], { exists: false }).refusal ? "error" : "warning",
        ),
      );
  const child = childKinds.find(({ kind }) => kind.kind === object.kind);
  // only the cluster knows which fields of a claim its operator allows
  const problems = isOf(ObjectBucketClaim, object)
    ? await configProblems(object, claimFields)
    : child && problemsOf(child, object);
  return (problems?.length ? problems : problemsInSteps(object))
    .filter(holds)
    .map((problem) => ofProblem(problem, isFatal(problem) ? "error" : "warning"));
}

/** The problems that stop only one step of a pass, which looks for them itself. */
function problemsInSteps(object: KubeObject): readonly SpecProblem[] {
  if (isOf(CephBlockPool, object))
    return object.spec.mirroring?.enabled === true ? poolMirroringProblems(object) : [];
  if (isOf(CephBlockPoolRadosNamespace, object))
    return object.spec.mirroring === undefined ? [] : namespaceMirroringProblems(object);
  if (!isOf(CephFilesystem, object)) return [];
  return [
    ...newFilesystemProblems(object),
    ...(object.spec.mirroring?.enabled === true ? mirroringProblems(object) : []),
  ];
}

/** Under Rook, the fields have an effect that Jackdaw ignores. */
function effectFindings(object: ManagedObject, operator: Operator): FieldFinding[] {
  const ignored = (path: string, why: string): FieldFinding => {
    const [, name = path, remark = ""] = /^(.*?)( \(.*\))?$/s.exec(path) ?? [];
    return {
      severity: "warning",
      type: "effect",
      field: `spec.${name}`,
      message: `spec.${name} ${why}${remark}`,
    };
  };
  const isOwn = operator === "jackdaw";
  const paths =
    operatorKinds.find(({ kind }) => isOwn && kind.kind === object.kind)?.withoutEffect(object) ??
    [];
  const obsolete = isOwn && isOf(CephCluster, object) ? obsoleteFields(object.spec) : [];
  const misspelled = isOf(ObjectBucketClaim, object) ? misspelledFields(object) : [];
  return [
    ...paths.map((path) => ignored(path, "has no effect")),
    ...obsolete.map((path) => ignored(path, "is obsolete or unnecessary, and has no effect")),
    ...misspelled.map(({ key, field }) =>
      ignored(`additionalConfig.${key}`, `has no effect; write ${field}`),
    ),
  ];
}
