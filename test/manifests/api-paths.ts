import { parseAllDocuments } from "yaml";

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly additionalProperties?: Schema | boolean;
  readonly maxItems?: number;
  readonly enum?: readonly string[];
  readonly "x-kubernetes-preserve-unknown-fields"?: boolean;
}

interface Version {
  readonly additionalPrinterColumns?: readonly { readonly name: string }[];
  readonly schema: { readonly openAPIV3Schema: Schema };
}

/** The first version of each CRD in a manifest, by kind. */
export function crdsIn(text: string): Map<string, Version> {
  const crds = parseAllDocuments(text)
    .map((document) => document.toJS({ maxAliasCount: -1 }))
    .filter((each) => each?.kind === "CustomResourceDefinition");
  return new Map(crds.map(({ spec }) => [spec.names.kind, spec.versions[0]]));
}

/** Fields with Kubernetes' own types, whose thousands of paths say nothing about Rook. */
const ofKubernetes =
  /\.(nodeAffinity|podAffinity|podAntiAffinity|tolerations|topologySpreadConstraints|probe|volumeSource|volumeClaimTemplates?|targetRef|claims|\w+(Ref|From))$/;

function* fieldsBelow(schema: Schema, path: string): Generator<string> {
  const parts = Object.entries(schema.properties ?? {}).map(([name, each]): [string, Schema] => [
    `${path}.${name}`,
    each,
  ]);
  if (schema.items) parts.push([`${path}[]`, schema.items]);
  if (typeof schema.additionalProperties === "object")
    parts.push([`${path}.*`, schema.additionalProperties]);
  if (schema.maxItems !== undefined) yield `${path} items=${schema.maxItems}`;
  for (const word of schema.enum ?? []) yield `${path} value=${word}`;
  if (parts.length === 0 || ofKubernetes.test(path)) yield path;
  else for (const [below, each] of parts) yield* fieldsBelow(each, below);
}

/** What CRDs offer: the fields of their specs, the limits and words of those, and their columns. */
export function offersOfCrds(text: string): string[] {
  return [...crdsIn(text)].flatMap(([kind, { schema, additionalPrinterColumns = [] }]) => [
    ...fieldsBelow(schema.openAPIV3Schema.properties?.["spec"] ?? {}, "spec").map(
      (field) => `${kind} ${field}`,
    ),
    ...additionalPrinterColumns.map(({ name }) => `${kind} column=${name}`),
  ]);
}

/** Whether these CRDs take what a line of `offersOfCrds` describes. */
export function crdsOffer(crds: ReadonlyMap<string, Version>, line: string): boolean {
  const [, kind = "", path = "", limit = ""] = /^(\S+) (\S+) ?(.*)$/.exec(line) ?? [];
  const version = crds.get(kind);
  if (path.startsWith("column="))
    return (
      version?.additionalPrinterColumns?.some(({ name }) => path === `column=${name}`) ?? false
    );

  let schema = version?.schema.openAPIV3Schema;
  for (const step of path.match(/\[\]|[^.[\]]+/g) ?? []) {
    const { properties, items, additionalProperties } = schema ?? {};
    const ofMap = typeof additionalProperties === "object" ? additionalProperties : undefined;
    const next = step === "[]" ? items : (properties?.[step] ?? ofMap);
    if (next === undefined) return schema?.["x-kubernetes-preserve-unknown-fields"] === true;
    schema = next;
  }
  const [name, value = ""] = limit.split("=");
  if (name === "items") return (schema?.maxItems ?? Infinity) >= Number(value);
  return name !== "value" || (schema?.enum?.includes(value) ?? true);
}
