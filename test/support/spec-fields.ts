import { actingFields, deadFields, usualValues } from "../../src/api/ceph-cluster/acting-fields.ts";
import { type FieldTable, fieldsWithoutEffect, unsupportedFields } from "../../src/api/ceph-cluster/unsupported.ts";
import { type CrdDefinition, crdOf } from "../../src/api/crd/crd.ts";
import { childKinds } from "../../src/kinds/index.ts";
import type { ChildObject } from "../../src/reconcile/child-kind.ts";

/** `acts`; `none`: no effect yet; `obsolete`: no effect is needed. */
export type Effect = "acts" | "none" | "obsolete";

/** One field of a spec, or several if all fields below the path have the same effect. */
export interface SpecField {
  /** Below `spec`. `[]` stands for every element of a list, `{a, b}` for these keys of a map. */
  readonly path: string;
  readonly effect: Effect;
  /** From the CRD; empty if the CRD has none. */
  readonly description: string;
}

/** An OpenAPI schema, as far as this file reads it. */
interface Schema {
  readonly type?: string;
  readonly description?: string;
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
}

interface Child {
  readonly name: string;
  readonly path: string;
  readonly schema: Schema;
}

/** Settings that `config` of OSDs can have. */
const osdSettings = ["deviceClass", "crushRoot", "metadataDevice", "databaseSizeMB", "walSizeMB", "osdsPerDevice", "encryptedDevice"];

/** All fields of a kind, in the order of its schema. The check behind the status message about fields without effect decides on each. */
export function specFields(crd: CrdDefinition): SpecField[] {
  const schema = crdOf(crd).spec.versions[0]?.schema.openAPIV3Schema.properties.spec as Schema;
  return fieldsBelow(
    { name: "", path: "", schema },
    (path, spec) => effectOf(crd.kind, path, spec),
    (value) => value as object,
  );
}

function effectOf(kind: string, path: string, spec: object): Effect {
  if (kind === "CephCluster" && deadFields.some((dead) => covers(dead, path))) return "obsolete";
  return withoutEffect(kind, spec).some((each) => covers(each, path) || covers(path, each)) ? "none" : "acts";
}

function withoutEffect(kind: string, spec: object): readonly string[] {
  return kind === "CephCluster" ? unsupportedFields(spec) : fieldsWithoutEffect(spec, fieldTable(kind, spec));
}

/** The fields of this spec that have an effect; `dead` are obsolete ones. */
export function fieldTable(kind: string, spec: object = {}): FieldTable {
  if (kind === "CephCluster") return { acting: actingFields, dead: deadFields, usual: usualValues };
  const child = childKinds.find((each) => each.kind.kind === kind);
  if (child === undefined) throw new Error(`the operator has no kind ${kind}`);
  return child.fields({ apiVersion: "ceph.rook.io/v1", kind, metadata: {}, spec } satisfies ChildObject);
}

const covers = (above: string, path: string) => path === above || path.startsWith(`${above}.`) || path.startsWith(`${above}[]`);

/** The rows for a field; `wrap` puts a value of it into a whole spec. */
function fieldsBelow(field: Child, effect: (path: string, spec: object) => Effect, wrap: (value: unknown) => object): SpecField[] {
  const { path, schema } = field;
  const { description = "" } = schema;
  const children = childrenOf(field);
  if (children.length === 0) return [{ path, effect: effect(path, wrap(sampleOf(schema))), description }];
  const rows = children.flatMap((child) =>
    fieldsBelow(child, effect, (value) => wrap(child.name === "[]" ? [value] : { ...switchedOn(schema), [child.name]: value })),
  );
  const effects = [...new Set(rows.map((row) => row.effect))];
  const [first = "acts"] = effects;
  if (schema.properties === undefined && schema.items === undefined)
    return effects.map((each) => ({ path: `${path}.${keysOf(rows, each, path)}`, effect: each, description }));
  return path === "" || effects.length > 1 ? rows : [{ path, effect: first, description }];
}

function keysOf(rows: readonly SpecField[], effect: Effect, path: string): string {
  const keys = rows.filter((row) => row.effect === effect).map((row) => row.path.slice(path.length + 1));
  return keys.length === 1 ? (keys[0] ?? "") : `{${keys.join(", ")}}`;
}

/** The operator ignores the details of what is switched off. */
function switchedOn({ properties = {} }: Schema): object {
  return {
    ...(properties["enabled"]?.type === "boolean" ? { enabled: true } : {}),
    ...(properties["mirroring"] === undefined ? {} : { mirroring: { enabled: true } }),
  };
}

function childrenOf({ path, schema }: Child): Child[] {
  const { properties, items } = schema;
  if (items !== undefined) return items.properties === undefined ? [] : [{ name: "[]", path: `${path}[]`, schema: items }];
  // the schema of a map does not name its keys
  const names = properties === undefined ? mapKeys(path) : Object.keys(properties);
  return names.map((name) => ({ name, path: path === "" ? name : `${path}.${name}`, schema: properties?.[name] ?? {} }));
}

function mapKeys(path: string): readonly string[] {
  if (/^storage\..*config$/.test(path)) return path === "storage.config" ? [...osdSettings, "storeType"] : osdSettings;
  const below = [...actingFields, ...deadFields, ...usualValues.keys()].flatMap((field) =>
    field.startsWith(`${path}.`) ? [field.slice(path.length + 1)] : [],
  );
  return [...new Set(below.map((field) => field.replace(/[.[].*/, "")))];
}

/** A value that differs from every default. */
function sampleOf({ type, enum: allowed, items }: Schema): unknown {
  if (allowed !== undefined) return allowed.at(-1);
  if (type === "boolean") return true;
  if (type === "integer" || type === "number") return 77;
  if (type === "array") return [sampleOf(items ?? {})];
  return type === "object" ? { sample: "sample" } : "sample";
}
