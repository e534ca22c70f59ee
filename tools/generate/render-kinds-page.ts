import type { KindDefinition } from "../../src/reconcile/kind-definition.ts";
import { commonEvents, commonReasons } from "../../src/reconcile/status/common-reasons.ts";
import type { EventMeanings, Meanings } from "../../src/reconcile/status/meanings.ts";

/** The text of docs/reference/reasons.md: what each kind is, and every reason that it may give. */
export function kindsPage(kinds: readonly KindDefinition[]): string {
  return `# Every kind and every reason

For administrators: what each kind is, and the reasons of its conditions and events.

Each object always has the conditions \`Ready\` and \`Progressing\`. \`Ready\` means that everything matches the spec; for a CephCluster, that
all daemons run the wanted version and serve. While an object is being deleted, it has up to two more conditions:
\`DeletionIsBlocked\`, and \`Deleting\`, \`PoolDeletionIsBlocked\` or \`RadosNamespaceDeletionIsBlocked\`. The field
\`phase\` is the same as in Rook: Ready, Progressing, Failure or Deleting.
${kinds
  .filter(({ events }) => events !== undefined)
  .map(sectionOf)
  .join("")}
## Every kind that lives in a Ceph cluster

Reasons of their conditions:

${table(commonReasons)}
Their events:

${eventTable(commonEvents)}${kinds
  .filter(({ events }) => events === undefined)
  .map(sectionOf)
  .join("")}`;
}

function sectionOf({ kind, about, reasons, events }: KindDefinition): string {
  const all = events === undefined ? "Additional reasons" : "Reasons of its conditions";
  const own =
    Object.keys(reasons).length === 0
      ? "It has no additional reasons.\n"
      : `${all}:\n\n${table(reasons)}`;
  return `\n## ${kind.kind}\n\n${about}\n\n${own}${events === undefined ? "" : `\nIts events:\n\n${eventTable(events)}`}`;
}

function table(meanings: Meanings): string {
  const rows = Object.entries(meanings).map(
    ([reason, { meaning, helps }]) => `| ${reason} | ${meaning} | ${helps} |\n`,
  );
  return `| reason | meaning | what helps |\n| --- | --- | --- |\n${rows.join("")}`;
}

function eventTable(meanings: EventMeanings): string {
  const rows = Object.entries(meanings).map(
    ([reason, { type, meaning, helps }]) => `| ${reason} | ${type} | ${meaning} | ${helps} |\n`,
  );
  return `| reason | type | meaning | what helps |\n| --- | --- | --- | --- |\n${rows.join("")}`;
}
