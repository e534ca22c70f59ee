import type { CrdDefinition } from "../../src/api/crd/crd.ts";
import { foreignKinds } from "../../src/kinds/index.ts";
import { specFields } from "./spec-fields.ts";

const start = "<!-- kinds: `make manifests` writes this table -->\n";
const end = "<!-- end of kinds -->";

/** The text of README.md with its table of kinds as the code has them. */
export function withKindsTable(readme: string, crds: readonly CrdDefinition[]): string {
  const [before, rest] = readme.split(start);
  const after = rest?.split(end)[1];
  if (before === undefined || after === undefined) throw new Error(`README.md lacks ${start.trim()} or ${end}`);
  return `${before}${start}${kindsTable(crds)}${end}${after}`;
}

function kindsTable(crds: readonly CrdDefinition[]): string {
  const rows = crds.map((crd) => `| ${crd.kind} | yes | ${crd.description} | ${withoutEffect(crd)} |\n`);
  const others = foreignKinds.map(({ kind }) => kind).join(", ");
  return `| kind | works | what it is | fields without effect |\n| --- | --- | --- | --- |\n${rows.join("")}| ${others} | no | | |\n`;
}

/** The first of these fields by name, and how many more there are. */
function withoutEffect(crd: CrdDefinition): string {
  const paths = specFields(crd).flatMap(({ path, effect }) => (effect === "none" ? [path] : []));
  const named = paths.filter((path) => !path.includes(".")).slice(0, 5);
  const more = paths.length - named.length;
  const names = named.map((path) => `\`${path}\``).join(", ");
  if (more === 0) return names;
  const link = `](docs/fields.md#${crd.kind.toLowerCase()})`;
  return names === "" ? `[${more} fields${link}` : `${names} and [${more} more${link}`;
}
