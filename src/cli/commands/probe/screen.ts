// The plan and the report, for a reader.

import { counted, plural, sayObjects } from "../../../operator/text.ts";
import { renderProblem } from "../../diagnosis/index.ts";
import { printable } from "../../frame/printable.ts";
import { type Screen, sayMs, saySize, table, wrap } from "../../frame/terminal.ts";
import type { OtherRun } from "./clean-up.ts";
import { classChecks, nodeChecks } from "./marks.ts";
import { allCandidates } from "./mounts.ts";
import { imageOn, type Plan } from "./plan.ts";
import type { Cell, Remark, Report, ReportedProblem } from "./report.ts";
import { cephPorts, ownPorts } from "./routes.ts";
import { keepsStore, stationWishes } from "./try-nodes.ts";
import { speedSeconds } from "./try-volume.ts";

/** The most details of a problem on the screen; the JSON has all. */
const mostDetails = 6;
const widest = 120;

/** What the command will do with the objects of other runs. */
export function explainOtherRuns(runs: readonly OtherRun[]): string[] {
  return runs.map(({ id, namespace, isAlive, objects, volumes }) => {
    if (isAlive) return `Leave run ${id} alone, which is still alive.`;
    const data = volumes.length === 0 ? "" : ` Delete ${sayObjects(volumes, volumes.length)}.`;
    return `Remove what run ${id} has left in namespace ${namespace}: ${sayObjects(objects, 8)}.${data}`;
  });
}

/** What a run will create and do, one sentence for each item. */
export function explainPlan(plan: Plan, namespace: string): string[] {
  const { choices, dataDir } = plan;
  const nodes = plan.nodes.filter(({ skipped }) => skipped === undefined);
  const wishes = stationWishes(plan);
  const names = [...new Set(wishes.map(({ node }) => node))];
  const images = [...new Set(names.map((name) => imageOn(plan, name)))];
  const onHost = wishes.filter(({ isOnHostNetwork }) => isOnHostNetwork).length;
  const ports = plan.listensAsCeph ? `${cephPorts.toSorted((a, b) => a - b).join(", ")} and ` : "";
  const withStore = nodes.filter((node) => keepsStore(plan, node)).map(({ name }) => name);
  const ofClasses = plan.classes.map(({ storageClass, skipped, isBucket, snapshotClass }) => {
    const name = `StorageClass ${storageClass.metadata.name}`;
    if (skipped !== undefined) return `Skip ${name}: ${skipped}.`;
    if (isBucket) return `Claim a bucket of ${name}, and put and get an object from a Pod.`;
    const snapshot = snapshotClass && ` Take a snapshot of ${snapshotClass}, and restore it.`;
    return `Create a PVC of 1 GiB in ${name}, and mount it in Pods on up to ${counted(Math.min(choices.mounts, nodes.length), "node")}.${snapshot ?? ""}`;
  });
  return [
    `Start ${counted(wishes.length, "Pod")} of the image ${images.join(" or ")} in namespace ${namespace}, on ${sayObjects(names)}; ${onHost} of them on the host network. They listen on TCP ${ports}${ownPorts[0]}, and call each other and Ceph's daemons. A node that does not have the image pulls it.`,
    "Read /lib/modules in a further Pod, where a node has not loaded a module that it needs.",
    ...(withStore.length === 0
      ? []
      : [`Write one temporary file in ${dataDir} on ${sayObjects(withStore)}, in a Pod as root.`]),
    ...ofClasses,
    ...(plan.cephNetworks.length === 0 && allCandidates(plan).size > 0
      ? [
          "Mount without a call to the external OSDs. If a node cannot reach them, its mount can hang until a reboot.",
        ]
      : []),
    ...(choices.measuresSpeed
      ? [`Load each volume for ${3 * speedSeconds} s, with up to 512 MiB. Applications may notice.`]
      : []),
    "Hold a Lease meanwhile, and delete all of this in the end.",
  ];
}

export function renderSteps(steps: readonly string[], { width }: Screen): string {
  const lines = printable(steps).map((step) => wrap(step, Math.min(width, widest), "- ", "  "));
  return `The command will:\n${lines.join("\n")}\n`;
}

function renderCell(cell: Cell | undefined, { paint }: Screen): string {
  if (cell === undefined) return paint("dim", "-");
  if (cell.verdict === "ok") return paint("green", cell.figure ?? "ok");
  if (cell.verdict === "unchecked") return paint("dim", "?");
  return cell.verdict === "fault" ? paint(["red", "bold"], "FAULT") : paint("yellow", "WARNING");
}

function renderMatrix(
  title: string,
  checks: readonly string[],
  rows: readonly { name: string; checks: Readonly<Partial<Record<string, Cell>>> }[],
  screen: Screen,
): string[] {
  if (rows.length === 0) return [];
  const shown = checks.filter((check) => rows.some((row) => check in row.checks));
  const head = [title, ...shown].map((word) => word.toUpperCase());
  const cells = rows.map((row) => [
    row.name,
    ...shown.map((check) => renderCell(row.checks[check], screen)),
  ]);
  return [table(head, cells, screen).trimEnd()];
}

function renderSpeed({ classes }: Report, screen: Screen): string[] {
  const rows = classes.flatMap(({ name, speed }) => {
    if (speed === undefined) return [];
    const { sync, writeBytesPerSecond, readBytesPerSecond, node } = speed;
    const rates = [writeBytesPerSecond, readBytesPerSecond].map((rate) => `${saySize(rate)}/s`);
    return [[name, node, sayMs(sync.medianMs), sayMs(sync.p99Ms), ...rates]];
  });
  if (rows.length === 0) return [];
  const figures = ["SYNC", "SYNC 99%", "WRITE", "READ"];
  const method = `SYNC is the median time to append 4 KiB and fdatasync it. A database feels this one: each commit waits for it. WRITE and READ are sequential, in blocks of 4 MiB with O_DIRECT, as for a backup. Each ran for up to ${speedSeconds} s in one Pod, with one request at a time; several clients together get more.`;
  const matrix = table(["CLASS", "NODE", ...figures], rows, screen, figures);
  return [matrix + wrap(method, screen.width)];
}

function renderFinding(finding: ReportedProblem, screen: Screen): string {
  const { evidence, classes, summary } = finding;
  const hidden = evidence.length - mostDetails;
  const shown =
    hidden > 1 ? [...evidence.slice(0, mostDetails), `-o json has ${hidden} more`] : evidence;
  const unnamed = classes.filter((name) => !summary.includes(`StorageClass ${name}`));
  const ofClasses = unnamed.map((name) => `with StorageClass ${name}`);
  const rest = { since: undefined, effects: [], claims: [], involved: [], isOfTenant: false };
  return renderProblem({ ...finding, ...rest, evidence: [...ofClasses, ...shown] }, 0, screen);
}

function renderRemarks(title: string, remarks: readonly Remark[], screen: Screen): string[] {
  const lines = remarks.map(({ checks, nodes, classes, text }) => {
    const subjects = [...classes, ...nodes];
    const about = subjects.length === 0 ? "" : `${sayObjects(subjects)} (${checks.join(", ")}): `;
    return wrap(about + text, screen.width, "- ", "  ");
  });
  return lines.length === 0 ? [] : [[screen.paint("bold", title), ...lines].join("\n")];
}

function sayVerdict({ state, problems, notChecked, seconds }: Report): string {
  if (state === "unchecked") return "The probe has not passed: its Pods could check nothing.";
  const faults = problems.filter(({ severity }) => severity !== "warning").length;
  const warnings = problems.length - faults;
  const found = [
    ...(faults > 0 ? [counted(faults, "fault")] : []),
    ...(warnings > 0 ? [counted(warnings, "warning")] : []),
  ];
  const open = notChecked.length === 0 ? "" : " Not everything was checked.";
  const manual = ` docs/reference/codes.md explains the ${plural(problems.length, "code")}.`;
  return `The probe has found ${found.join(" and ") || "no problem"} in ${seconds} s.${open}${found.length > 0 ? manual : ""}`;
}

/** The problems alone, for a run that has ended early, and for `--clean`. */
export function renderFindings(findings: readonly ReportedProblem[], screen: Screen): string {
  return printable(findings)
    .map((finding) => `${renderFinding(finding, screen).replaceAll("\u00a0", " ")}\n`)
    .join("\n");
}

export function renderReport(raw: Report, given: Screen): string {
  const report = printable(raw);
  const screen = { ...given, width: Math.min(given.width, widest) };
  const blocks = [
    ...renderMatrix("node", nodeChecks, report.nodes, screen),
    ...renderMatrix("class", classChecks, report.classes, screen),
    ...renderSpeed(report, screen),
    ...report.problems.map((finding) => renderFinding(finding, screen)),
    ...renderRemarks("Not checked", report.notChecked, screen),
    ...renderRemarks("Notes", report.notes, screen),
    wrap(printable(sayVerdict(report)), screen.width),
  ];
  return `\n${blocks.join("\n\n")}\n`;
}
