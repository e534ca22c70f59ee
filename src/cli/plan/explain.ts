import type { CephCommand } from "../../ceph/ceph.ts";
import type { FieldChange } from "./field-changes.ts";
import { isEmpty, type ObjectChange, type Plan, type Progress, refusedIn } from "./make-plan.ts";

/** The plan for a terminal. */
export function explainPlan(plan: Plan): string {
  const notices = sections([
    ["Check these settings:", plan.warnings],
    ["The operator would refuse to take over:", refusedIn(plan).map((status) => `${nameOf(status)}: ${status.message}`)],
    ["The plan is incomplete, because Ceph did not answer:", plan.unanswered],
  ]);
  return [explainChanges(plan), ...notices].join("\n");
}

/** A line for standard error. */
export function explainProgress(progress: Progress): string {
  switch (progress.type) {
    case "reading":
      return "plan: reading the objects of Kubernetes\n";
    case "connecting":
      return `plan: connecting to Ceph in namespace ${progress.namespace}\n`;
    case "planning":
      return `plan: running the operator on a copy; restarts so far: ${progress.restarts}, questions to Ceph: ${progress.questions}\n`;
  }
}

function explainChanges(plan: Plan): string {
  if (isEmpty(plan) && plan.unanswered.length === 0) return `The operator would change nothing.\n${statusLines(plan).join("\n")}\n`;
  const { objects, commands, restarts, unknown } = plan;
  const restarted = restarts.map(({ namespace, name, isRestart }) => `${namespace}/${name}${isRestart ? "" : " (new)"}`);
  return sections([
    ["These acts cannot be undone:", plan.irreversible],
    ["The operator would delete:", objects.filter(({ what }) => what === "delete").map(nameOf)],
    ["The operator would create:", objects.filter(({ what }) => what === "create").map(nameOf)],
    ["The operator would change:", objects.filter(({ what }) => what === "change").flatMap(changeLines)],
    ["It would run these commands of Ceph:", commands.map(commandLine)],
    ["It would restart these daemons, in this order:", restarted.map((name, index) => `${index + 1}. ${name}`)],
    [
      "It would wait for these Jobs; what follows from their results is unknown:",
      unknown.map(({ namespace, name }) => `${namespace}/${name}`),
    ],
    ["In the end:", statusLines(plan)],
  ]).join("\n");
}

function sections(parts: readonly (readonly [title: string, lines: readonly string[]])[]): string[] {
  return parts.filter(([, lines]) => lines.length > 0).map(([title, lines]) => `${title}\n${lines.map((line) => `  ${line}\n`).join("")}`);
}

const nameOf = ({ kind, namespace, name }: Pick<ObjectChange, "kind" | "namespace" | "name">) => `${kind} ${namespace}/${name}`;

function statusLines({ statuses }: Plan): string[] {
  return statuses.map(
    (status) => `${nameOf(status)} is ${status.isReady ? "Ready" : "not Ready"}${status.message === "" ? "" : `: ${status.message}`}`,
  );
}

function changeLines(change: ObjectChange): string[] {
  return [nameOf(change), ...change.fields.map((field) => `  ${fieldLine(field)}`)];
}

function fieldLine({ field, from, to }: FieldChange): string {
  if (from === undefined) return `+ ${field}: ${short(to)}`;
  if (to === undefined) return `- ${field}: ${short(from)}`;
  return `~ ${field}: ${short(from)} -> ${short(to)}`;
}

const longest = 120;

function short(value: unknown): string {
  const text = JSON.stringify(value);
  return text.length <= longest ? text : `${text.slice(0, longest)}…`;
}

/** `ceph config set who=global name=…`, without the values that a command reads from its standard input. */
function commandLine({ prefix, ...args }: CephCommand): string {
  const given = Object.entries(args).map(([name, value]) => `${name}=${typeof value === "string" ? value : JSON.stringify(value)}`);
  return ["ceph", prefix, ...given].join(" ");
}
