import { jsonObjectIn } from "../../api/object-bucket-claim/claim-config.ts";

/** The XML that S3 takes for a lifecycle in the JSON of AWS's tools; undefined if it has no rule. A rule gets what RGW would add or miss. */
export function lifecycleXml(json: string): string | undefined {
  const rules = (jsonObjectIn(json)?.["Rules"] ?? []) as readonly (Readonly<Record<string, unknown>> | null)[];
  const complete = rules.map((rule, index) => ({ ID: `rule-${index + 1}`, ...(rule?.["Filter"] ? {} : { Prefix: "" }), ...rule }));
  return rules.length === 0 ? undefined : elementOf("LifecycleConfiguration", { Rules: complete });
}

const entities: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;", "'": "&apos;" };
const escaped = (text: string) => text.replaceAll(/[&<>"']/g, (character) => entities[character] ?? character);

/** The list `Rules` is a sequence of `Rule`, and so on. */
function elementOf(name: string, value: unknown): string {
  if (value === null) return "";
  if (Array.isArray(value)) return value.map((item) => elementOf(name.replace(/s$/, ""), item)).join("");
  const content =
    typeof value === "object"
      ? Object.entries(value)
          .map(([field, inner]) => elementOf(escaped(field), inner))
          .join("")
      : escaped(typeof value === "string" ? value : JSON.stringify(value));
  return `<${name}>${content}</${name}>`;
}

/** Whether two lifecycles have the same rules. RGW returns rules and fields in its own order, and rearranges filters and what is empty. */
export function isSameLifecycle(left: string | undefined, right: string | undefined): boolean {
  const valuesOf = (rule: string) => {
    const inside = (section: string) => (["Filter", "And", "Rule"].includes(section) ? [] : [section]);
    const path: string[] = [];
    const values: string[] = [];
    for (const [, end, name = "", text = ""] of rule.matchAll(/<(\/?)(\w+)>([^<]*)/g)) {
      if (end === "/") path.pop();
      else path.push(name);
      if (end === "" && text !== "" && text !== "false") values.push(`${path.flatMap(inside).join(".")}=${text}`);
    }
    return values.sort().join("\n");
  };
  const rulesOf = (xml = "") => xml.split("<Rule>").slice(1).map(valuesOf).sort().join("\n\n");
  return rulesOf(left) === rulesOf(right);
}
