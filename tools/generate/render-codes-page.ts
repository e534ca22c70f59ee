import { catalog } from "../../src/cli/findings/catalog.ts";
import type { KindDefinition } from "../../src/operator/reconciler/kind-definition.ts";
import {
  commonEvents,
  commonReasons,
} from "../../src/operator/reconciler/status/common-reasons.ts";
import type {
  EventMeanings,
  Meaning,
  Meanings,
} from "../../src/operator/reconciler/status/meanings.ts";
import { fileWarnings } from "./file-warnings.ts";

/** One meaning of a reason, and who gives it. */
interface Use extends Meaning {
  readonly code: string;
  readonly form: "Condition" | "Normal event" | "Warning event";
  readonly kind: string;
}

const anyKind = "any kind";

/** The text of docs/reference/codes.md: each problem and each reason, under one heading. */
export function codesPage(kinds: readonly KindDefinition[]): string {
  const uses = Map.groupBy(usesOf(kinds), ({ code }) => code);
  const listOf = (code: string) => {
    const items = itemsOf(uses.get(code) ?? []);
    return items === "" ? "" : `\n${items}`;
  };
  const problems = Object.entries(catalog).map(([title, entries]) => {
    const sections = Object.entries(entries).map(
      ([code, { meaning, remedy }]) =>
        `\n### ${code}\n\n${meaning}\n\n**Remedy:** ${remedy}\n${listOf(code)}`,
    );
    return `\n## ${title}\n${sections.join("")}`;
  });
  const warnings = Object.entries(fileWarnings).map(
    ([code, meaning]) => `\n### ${code}\n\n${meaning}\n${listOf(code)}`,
  );
  const isProblem = (code: string) =>
    [...Object.values(catalog), fileWarnings].some((entries) => code in entries);
  const reasons = [...uses.keys()].filter((code) => !isProblem(code)).sort();
  return `# Codes of problems, conditions and events

This page explains each code that \`jackdaw status\`, \`jackdaw probe\` or \`jackdaw check\` prints in brackets, and each reason of a condition or an event. Search the page for your code.
The remedy on your screen is more exact than the remedy here, because it is based on your cluster.

A code in capitals, such as \`OSD_DOWN\`, is one of Ceph's [health checks](health-checks.md).
${problems.join("")}
## Warnings about files

[\`jackdaw check -f\`](../install/check-manifests.md) reports these warnings, in addition to the [hazards](#hazards).
${warnings.join("")}
## Reasons of conditions and events

Each resource has the conditions \`Ready\` and \`Progressing\`. \`Ready\` means that everything matches the spec. For a CephCluster, \`Ready\` means that
its mons, mgrs and OSDs run the requested version and serve clients. While a resource is being deleted, it has up to two more conditions:
the first is \`DeletionIsBlocked\`, and the second is \`Deleting\`, \`PoolDeletionIsBlocked\` or \`RadosNamespaceDeletionIsBlocked\`. The field
\`phase\` is the same as in Rook: Ready, Progressing, Failure or Deleting.

If a reason is also the code of a problem, it is listed with that problem. If a reason has an entry for your object's kind and an entry for "any kind", the entry for your kind applies.
${reasons.map((code) => `\n### ${code}\n${listOf(code)}`).join("")}`;
}

function usesOf(kinds: readonly KindDefinition[]): Use[] {
  const of = (kind: string, reasons: Meanings, events: EventMeanings = {}): Use[] => [
    ...Object.entries(reasons).map(
      ([code, each]): Use => ({ ...each, code, kind, form: "Condition" }),
    ),
    ...Object.entries(events).map(
      ([code, each]): Use => ({ ...each, code, kind, form: `${each.type} event` }),
    ),
  ];
  return [
    ...of(anyKind, commonReasons, commonEvents),
    ...kinds.flatMap(({ kind, reasons, events }) => of(kind.kind, reasons, events)),
  ];
}

const sentence = (text: string) => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;

/** One item for each distinct meaning, with all kinds that share it. */
function itemsOf(uses: readonly Use[]): string {
  const groups = Map.groupBy(uses, ({ form, meaning, helps }) => `${form} ${meaning} ${helps}`);
  const items = [...groups.values()].flatMap((group) => {
    const names = group.map(({ kind }) => kind);
    const kinds = names.includes(anyKind) ? anyKind : names.join(", ");
    return group.slice(0, 1).map(({ form, meaning, helps }) => {
      const remedy = helps === "–" ? "" : ` **Remedy:** ${sentence(helps)}`;
      return `- ${form} (${kinds}): ${sentence(meaning)}${remedy}\n`;
    });
  });
  return items.join("");
}
