import type { CrdDefinition } from "../../src/api/crd/crd.ts";
import {
  type Effect,
  fieldTable,
  type SpecField,
  specFields,
} from "../../test/support/spec-fields.ts";
import { code, markdownTable } from "./markdown-table.ts";
import { kindsTable } from "./render-kinds-table.ts";

/**
 * The text of docs/reference/fields.md: which fields of each kind act, and what their removal does.
 */
export function fieldsPage(crds: readonly CrdDefinition[]): string {
  return `# Fields of every kind

For administrators who write or migrate a spec: which fields the operator uses.

${kindsTable(crds)}
If a spec sets a field that has no effect yet, the status and an event name the field, unless its value is one of the defaults listed below.
The status, but no event, names obsolete fields: Rook ignores them as well, or this operator does not need them.

In the tables, \`[]\` stands for every element of a list, and \`{a, b}\` for these keys of a map. A field includes all fields below it
that have no row of their own. [Removing a setting](../operate/settings.md#remove-a-setting) explains the column "after removal".
${crds.map(sectionOf).join("")}`;
}

function sectionOf(crd: CrdDefinition): string {
  const fields = specFields(crd);
  const obsolete = fields
    .filter(({ effect }) => effect === "obsolete")
    .map(({ path }) => `\`${path}\``);
  const ignored = obsolete.length === 0 ? "" : `\nObsolete fields: ${obsolete.join(", ")}.\n`;
  return `\n## ${crd.kind}\n${table("No effect yet", fields, "none")}${defaultsOf(crd)}${ignored}${table("Acts", fields, "acts")}`;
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
