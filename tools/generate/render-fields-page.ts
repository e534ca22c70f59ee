import { isDeepStrictEqual } from "node:util";
import type { CrdDefinition } from "../../src/operator/api/crd/crd.ts";
import type { KindDefinition } from "../../src/operator/reconciler/kind-definition.ts";
import {
  type Effect,
  fieldTable,
  type SpecField,
  specFields,
} from "../../test/support/spec-fields.ts";
import { code, markdownTable } from "./markdown-table.ts";
import { kindsTable } from "./render-kinds-table.ts";

/** The places in the specs at which a pool's fields stand. */
const poolPrefixes: Readonly<Record<string, readonly string[]>> = {
  CephBlockPool: [""],
  CephFilesystem: ["metadataPool.", "dataPools[]."],
  CephObjectStore: ["metadataPool.", "dataPool."],
  CephObjectZone: ["metadataPool.", "dataPool."],
};

/**
 * The text of docs/reference/fields.md: what each kind is, which of its fields act, and what their
 * removal does.
 */
export function fieldsPage(
  crds: readonly CrdDefinition[],
  kinds: readonly KindDefinition[],
): string {
  const ofPools = fieldsOfEveryPool(crds);
  const aboutOf = (crd: CrdDefinition) =>
    kinds.find(({ kind }) => kind.kind === crd.kind)?.about ?? crd.description;
  return `# Custom resources and their fields

This page says what each kind of resource creates and deletes, and which of its fields the operator uses.

${kindsTable(crds)}
If you set a field that has no effect yet, the operator reports the field in the status and in an event. The operator does not report a field that has the default value shown in the tables "Not reported".
An obsolete field is a field that Rook also ignores, or that this operator does not need. The operator reports obsolete fields in the status, but sends no event.

In the tables, \`[]\` stands for every element of a list, and \`{a, b}\` for these keys of a map. The row of a field also applies to its nested fields, unless they have their own row. [Removing a setting](../operate/settings.md#remove-a-setting) explains the column "after removal".
${crds.map((crd) => sectionOf(crd, aboutOf(crd), ofPools)).join("")}
## Fields of every pool

A CephBlockPool has these fields directly in its spec. A CephFilesystem, a CephObjectStore and a CephObjectZone have these fields in each metadata pool and each data pool.
${table("Acts", ofPools, "acts")}`;
}

const isAt = (prefix: string, one: SpecField, other: SpecField) =>
  isDeepStrictEqual({ ...one, path: prefix + one.path }, other);

/** The fields that act, and are the same in all pools of all kinds. */
function fieldsOfEveryPool(crds: readonly CrdDefinition[]): SpecField[] {
  const places = crds.flatMap((crd) =>
    (poolPrefixes[crd.kind] ?? []).map((prefix) => ({ prefix, fields: specFields(crd) })),
  );
  return (places.find(({ prefix }) => prefix === "")?.fields ?? []).filter(
    (field) =>
      field.effect === "acts" &&
      places.every(({ prefix, fields }) => fields.some((each) => isAt(prefix, field, each))),
  );
}

function sectionOf(crd: CrdDefinition, about: string, ofPools: readonly SpecField[]): string {
  const prefixes = poolPrefixes[crd.kind] ?? [];
  const fields = specFields(crd).filter(
    (field) => !prefixes.some((prefix) => ofPools.some((each) => isAt(prefix, each, field))),
  );
  const pools =
    prefixes.length === 0 ? "" : "\nSee also the [fields of every pool](#fields-of-every-pool).\n";
  const obsolete = fields
    .filter(({ effect }) => effect === "obsolete")
    .map(({ path }) => `\`${path}\``);
  const ignored = obsolete.length === 0 ? "" : `\nObsolete fields: ${obsolete.join(", ")}.\n`;
  return `\n## ${crd.kind}\n\n${about}\n${pools}${table("No effect yet", fields, "none")}${defaultsOf(crd)}${ignored}${table("Acts", fields, "acts")}`;
}

/** Values that the operator does not report although the field has no effect. */
function defaultsOf({ kind }: CrdDefinition): string {
  const rows = [...fieldTable(kind).usual].map(
    ([path, value]) => `| \`${path}\` | \`${JSON.stringify(value)}\` |\n`,
  );
  return rows.length === 0
    ? ""
    : `\n| Not reported | if it has this default of Rook or its charts |\n| --- | --- |\n${rows.join("")}`;
}

function table(heading: string, fields: readonly SpecField[], effect: Effect): string {
  const own = fields.filter((field) => field.effect === effect);
  const hasRules = own.some(({ onRemoval }) => onRemoval !== undefined);
  const rows = own.map(({ path, description, onRemoval = "–" }) => [
    code(path),
    description,
    ...(hasRules ? [onRemoval] : []),
  ]);
  return rows.length === 0
    ? ""
    : `\n${markdownTable([heading, "meaning", ...(hasRules ? ["after removal"] : [])], rows)}`;
}
