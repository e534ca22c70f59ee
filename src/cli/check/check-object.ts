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
import { claimFields, configProblems, misspelledFields } from "../../api/object-bucket-claim/claim-config.ts";
import { ObjectBucketClaim } from "../../api/object-bucket-claim/object-bucket-claim.ts";
import type { SpecProblem } from "../../api/shared/spec-problem.ts";
import { judgeSpec } from "../../kinds/ceph-cluster/judge-spec.ts";
import { childKinds, operatorKinds } from "../../kinds/index.ts";
import type { Kind, KubeObject } from "../../kube/index.ts";
import type { ManagedObject } from "../../reconcile/kind-definition.ts";
import { problemsOf } from "../../reconcile/limits.ts";
import { sayProblems } from "../../reconcile/status/say-problems.ts";
import { fieldsOf, inspectCustom, type SimResource } from "../../simkube/index.ts";

/** What is wrong with one field of a manifest. */
export interface FieldFinding {
  /** `error`: Kubernetes or the operator refuses the value. `warning`: it does not do what it says. */
  readonly severity: "error" | "warning";
  /** `syntax`: no YAML. `schema`: the API server refuses it. `rule`: the operator objects. `effect`: the operator ignores it. */
  readonly type: "syntax" | "schema" | "rule" | "effect";
  /** From the object's root: `spec.mon.count`. */
  readonly field?: string | undefined;
  /** Names the field. */
  readonly message: string;
}

/** What the API server and then the operator say about an object that is to be created, as far as that depends on nothing else. */
export async function checkObject(resource: SimResource, given: Readonly<Record<string, unknown>>): Promise<FieldFinding[]> {
  const { stored, ...found } = inspectCustom(resource, given);
  const unknown = found.unknown.map((field) => refused(field, "Unknown field: check its spelling and its indentation"));
  const invalid = found.refused.map(({ field, message }) => refused(field, message.replace(`${field} in body `, "")));
  // the rules rely on the types of the schema
  if (invalid.length > 0) return [...unknown, ...invalid];
  const object = { spec: {}, ...stored, metadata: { name: "", namespace: "default", ...fieldsOf(stored["metadata"]) } } as ManagedObject;
  return [...unknown, ...celFindings(resource.schema, stored, ""), ...(await ruleFindings(object)), ...effectFindings(object)];
}

const refused = (field: string, why: string): FieldFinding => ({ severity: "error", type: "schema", field, message: `${field}: ${why}` });

type WithRules = NonNullable<SimResource["schema"]> & {
  readonly "x-kubernetes-validations"?: readonly { readonly rule: string; readonly message: string }[];
};

/** The schema's CEL rules that a value breaks. Those with `oldSelf` concern only changes. */
function celFindings(schema: WithRules | boolean | undefined, value: unknown, path: string): FieldFinding[] {
  if (typeof schema !== "object" || value === null) return [];
  const broken = (schema["x-kubernetes-validations"] ?? []).filter(({ rule }) => !rule.includes("oldSelf") && !satisfies(rule, value));
  const below = Array.isArray(value)
    ? value.flatMap((item, index) => celFindings(schema.items, item, `${path}[${index}]`))
    : Object.entries(fieldsOf(value)).flatMap(([name, item]) =>
        celFindings(schema.properties?.[name] ?? schema.additionalProperties, item, path === "" ? name : `${path}.${name}`),
      );
  return [...broken.map(({ message }) => refused(path, message)), ...below];
}

/** Whether a value satisfies a CEL rule. As for Kubernetes, a field that is null is absent, and a whole number is an int. */
export function satisfies(rule: string, value: unknown): boolean {
  const asCel = (_key: string, each: unknown) => (Number.isInteger(each) ? BigInt(Number(each)) : (each ?? undefined));
  try {
    return evaluate(rule, { self: JSON.parse(JSON.stringify(value), asCel) as unknown }) === true;
  } catch (error) {
    // the API server refuses a value, too, that lacks a field which the rule reads
    if (error instanceof EvaluationError) return false;
    throw error;
  }
}

const isOf = <T extends KubeObject>(kind: Kind<T>, object: KubeObject): object is T => object.kind === kind.kind;

async function ruleFindings(object: ManagedObject): Promise<FieldFinding[]> {
  const finding = (problem: SpecProblem, severity: FieldFinding["severity"] = "error"): FieldFinding => {
    const field = problem.field === "metadata.name" ? problem.field : `spec.${problem.field}`;
    return { severity, type: "rule", field, message: sayProblems([problem]) };
  };
  if (isOf(CephCluster, object))
    return validateCluster(object.spec).map((problem) =>
      finding(problem, judgeSpec([problem], { exists: false }).refusal === undefined ? "warning" : "error"),
    );
  // only the cluster knows which fields its operator allows
  if (isOf(ObjectBucketClaim, object)) return (await configProblems(object, claimFields)).map((problem) => finding(problem));
  const child = childKinds.find(({ kind }) => kind.kind === object.kind);
  const problems = child === undefined ? [] : problemsOf(child, object);
  return (problems.length > 0 ? problems : problemsInSteps(object)).map((problem) => finding(problem));
}

/** The problems that stop only one step of a pass, which looks for them itself. */
function problemsInSteps(object: KubeObject): readonly SpecProblem[] {
  if (isOf(CephBlockPool, object)) return object.spec.mirroring?.enabled === true ? poolMirroringProblems(object) : [];
  if (isOf(CephBlockPoolRadosNamespace, object)) return object.spec.mirroring === undefined ? [] : namespaceMirroringProblems(object);
  if (!isOf(CephFilesystem, object)) return [];
  return [...newFilesystemProblems(object), ...(object.spec.mirroring?.enabled === true ? mirroringProblems(object) : [])];
}

function effectFindings(object: ManagedObject): FieldFinding[] {
  const ignored = (path: string, why: string): FieldFinding => {
    const [, name = path, remark = ""] = /^(.*?)( \(.*\))?$/s.exec(path) ?? [];
    return { severity: "warning", type: "effect", field: `spec.${name}`, message: `spec.${name} ${why}${remark}` };
  };
  const paths = operatorKinds.find(({ kind }) => kind.kind === object.kind)?.withoutEffect(object) ?? [];
  const obsolete = isOf(CephCluster, object) ? obsoleteFields(object.spec) : [];
  const misspelled = isOf(ObjectBucketClaim, object) ? misspelledFields(object) : [];
  return [
    ...paths.map((path) => ignored(path, "has no effect")),
    ...obsolete.map((path) => ignored(path, "is obsolete or unnecessary, and has no effect")),
    ...misspelled.map(({ key, field }) => ignored(`additionalConfig.${key}`, `has no effect; write ${field}`)),
  ];
}
