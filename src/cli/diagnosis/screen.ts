import { stripVTControlCharacters } from "node:util";
import { sayDisks } from "../../operator/capacity/explain.ts";
import { plural, sayObjects } from "../../operator/text.ts";
import type { Severity } from "../findings/finding.ts";
import { shorten } from "../findings/shorten.ts";
import { printable } from "../frame/printable.ts";
import { barOf, type Screen, saySize, wrap } from "../frame/terminal.ts";
import type { Link } from "./applications/links.ts";
import type { Status, ToldProblem } from "./decide.ts";
import type { DaemonCount } from "./figures.ts";

/** A screen, and how much of it the status may fill. */
export interface Page extends Screen {
  /** In lines. The first problem always has its remedy. Without it, nothing is left out. */
  readonly height?: number | undefined;
}

type Style = Parameters<Screen["paint"]>[0];

const labelWidth = 10;
/** Longer lines are hard to read. */
const widest = 120;
/** The most problems that get one line each when the page is full. */
const mostBrief = 5;
/** The figures that stay longest on a small screen. */
const mainFigures: readonly string[] = ["Ceph", "Data", "Daemons"];
/**
 * Characters to which the texts of problems are shortened, one after the other, until the page has
 * room.
 */
const quoteLengths: readonly number[] = [600, 400, 240];
/** Milliseconds after which the screen says how old a recorded health is. */
const oldMs = 300_000;
/** A blank at which no line breaks. */
const glue = "\u00a0";

const styles: Readonly<Record<Severity | "healthy", Style>> = {
  outage: ["red", "bold", "inverse"],
  fault: ["red", "bold"],
  progress: ["cyan", "bold"],
  warning: ["yellow", "bold"],
  note: "dim",
  healthy: ["green", "bold"],
};

const headlines: Readonly<Record<Status["state"], string>> = {
  outage: "has an outage",
  fault: "needs your help",
  progress: "is changing",
  warning: "works, with warnings",
  healthy: "is healthy",
};

/**
 * The status for a reader: the verdict, the figures, and then the problems. Only commands are wider
 * than the page: a break would spoil them.
 */
export function renderStatus(raw: Status, given: Page): string {
  const status = printable(raw);
  const page = { ...given, width: Math.min(given.width, widest) };
  const { subject, state } = status;
  const who =
    subject?.title ??
    (status.name === undefined
      ? `Namespace ${status.namespace}`
      : `CephCluster ${status.namespace}/${status.name}`);
  const verdict =
    subject !== undefined && state === "healthy"
      ? "has no problem with a volume of this cluster"
      : headlines[state];
  const headline = wrap(
    `${page.paint("bold", who)} ${page.paint(styles[state], verdict)}`,
    page.width,
  );
  const links = subject?.claims.map((claim) => renderLinks(claim.links, page)) ?? [];
  const figures =
    subject !== undefined || (status.name === undefined && status.daemons.length === 0)
      ? []
      : figuresOf(status, page);
  const fits = (blocks: readonly string[], spare = 0) =>
    page.height === undefined || heightOf(blocks, given.width) + spare <= page.height;
  const layOut = (shown: typeof figures, problems = status.problems) => {
    const rows = shown.flatMap(([label, text]) =>
      text === undefined ? [] : row(label, text, page),
    );
    return withProblems(
      [headline, ...links, ...(rows.length === 0 ? [] : [rows.join("\n")])],
      { ...status, problems },
      page,
      fits,
    );
  };
  // figures and details make room for the first problem, and if that is not enough, the verdict
  // stands at the end too
  const main = figures.filter(([label]) => mainFigures.includes(label));
  const few = status.problems.map(withFewDetails);
  const cut = quoteLengths.map((most) =>
    layOut(
      [],
      few.map((problem) => withShortTexts(problem, most)),
    ),
  );
  const layouts = [layOut(figures), layOut(main), layOut([]), layOut([], few), ...cut];
  const blocks = layouts.find((each) => fits(each)) ?? [...(layouts.at(-1) ?? []), headline];
  const pointer = row("Manual", "docs/reference/codes.md explains each code", page);
  const hasProblems = status.state !== "healthy";
  const footers = [...renderNotChecked(status, page), ...(hasProblems ? [pointer] : [])];
  const all = footers.reduce(
    (above, footer) => (fits([...above, footer]) ? [...above, footer] : above),
    blocks,
  );
  return `${all.join("\n\n").replaceAll(glue, " ")}\n`;
}

function withFewDetails(problem: ToldProblem): ToldProblem {
  const { evidence } = problem;
  return evidence.length <= 2
    ? problem
    : {
        ...problem,
        evidence: [...evidence.slice(0, 1), `--all shows ${evidence.length - 1} more`],
      };
}

function withShortTexts(problem: ToldProblem, most: number): ToldProblem {
  const { summary, detail, evidence, effects } = problem;
  const short = (text: string) => shorten(clean(text), most);
  return {
    ...problem,
    summary: short(summary),
    detail: detail && short(detail),
    evidence: evidence.map(short),
    effects: effects.map(short),
  };
}

/** The lines that blocks fill in a terminal, which breaks a long command by itself. */
function heightOf(blocks: readonly string[], width: number): number {
  const lines = stripVTControlCharacters(blocks.join("\n\n")).split("\n");
  return lines.reduce((sum, line) => sum + Math.max(1, Math.ceil(line.length / width)), 0);
}

/** Adds whole problems while they fit, and then one line for each of some more. */
function withProblems(
  head: readonly string[],
  status: Status,
  page: Page,
  fits: (blocks: readonly string[], spare: number) => boolean,
): string[] {
  const blocks = [...head];
  const now = Date.parse(status.time);
  // beside a real problem, the objects' remarks mostly repeat it
  const showsNotes =
    page.height === undefined || status.state === "healthy" || status.state === "warning";
  const groups = groupByRemedy(
    status.problems.filter(({ severity }) => showsNotes || severity !== "note"),
  );
  for (const [index, group] of groups.entries()) {
    const block = group
      .map((problem, at) =>
        renderProblem(at === group.length - 1 ? problem : { ...problem, remedy: [] }, now, page),
      )
      .join("\n");
    const later = groups.slice(index + 1).flat();
    const roomForLater = later.length === 0 ? 0 : Math.min(later.length, mostBrief) + 2;
    const isFirst = index === 0 && status.state !== "healthy";
    if (!isFirst && !fits([...blocks, block], roomForLater))
      return [...blocks, renderBriefly([...group, ...later], page)];
    blocks.push(block);
  }
  return blocks;
}

/** The limits of an all-clear. Beside a fault, they would only distract. */
function renderNotChecked({ state, notChecked }: Status, { paint, width }: Page): string[] {
  if (state === "fault" || state === "outage") return [];
  return notChecked.map(({ text, commands }) =>
    [
      wrap(`Not checked: ${text}${commands.length > 0 ? ":" : ""}`, width),
      ...commands.map((command) => `  ${paint("cyan", command)}`),
    ].join("\n"),
  );
}

function renderLinks(links: readonly Link[], { paint, width }: Page): string {
  const marks = {
    ok: paint("green", "ok    "),
    broken: paint(styles.fault, "broken"),
    open: paint("dim", "-     "),
  };
  const indent = " ".repeat(labelWidth + "broken  ".length);
  // scripts rely on the name "Claim" in the JSON
  const labelOf = (name: Link["name"]) => (name === "Claim" ? "PVC" : name).padEnd(labelWidth);
  return links
    .map(({ name, state, text }) =>
      wrap(text, width, `${paint("dim", labelOf(name))}${marks[state]}  `, indent),
    )
    .join("\n");
}

/**
 * A few problems of one line that are equally severe and have the same remedy, as Ceph's warnings
 * do, stand above one copy of it.
 */
function groupByRemedy(problems: readonly ToldProblem[]): ToldProblem[][] {
  const keyOf = (problem: ToldProblem) => {
    const { severity, detail, effects, claims, remedy } = problem;
    const isShort =
      detail === undefined && problem.evidence.length + effects.length + claims.length === 0;
    return isShort && remedy.length > 0 ? JSON.stringify([severity, remedy]) : problem;
  };
  return [...Map.groupBy(problems, keyOf).values()].flatMap((group) => [
    ...Map.groupBy(group, (_, index) => Math.floor(index / mostBrief)).values(),
  ]);
}

/** A label, and a text that wraps beside it. */
function row(
  label: string,
  text: string,
  { width, paint }: Page,
  style: Style = "dim",
  bullet = "",
): string {
  const start = (label === "" ? "" : paint(style, label)) + " ".repeat(labelWidth - label.length);
  return wrap(text, width, start + bullet, " ".repeat(labelWidth + bullet.length));
}

/** With blanks of its own, a quoted value could put words where the commands stand. */
const clean = (text: string) => text.replaceAll(/\s+/g, " ").trim();

/** The code by which a user finds a problem in the manual, unless its summary has it already. */
const tagOf = ({ code, summary }: ToldProblem) => (summary.includes(code) ? "" : ` [${code}]`);

/** One problem with its details and its remedy, without a final newline. */
export function renderProblem(problem: ToldProblem, now: number, page: Page): string {
  const { severity, summary, detail, since, effects, claims, remedy } = problem;
  const { paint, height } = page;
  const labelled = (label: string, texts: readonly string[]) =>
    texts.map((text, index) => row(index === 0 ? label : "", clean(text), page));
  const age =
    since === undefined
      ? ""
      : `, ${`for ${formatAge(now - Date.parse(since))}`.replaceAll(" ", glue)}`;
  const title = clean(summary)
    .split(" ")
    .map((word) => (severity === "note" ? word : paint("bold", word)));
  const steps = remedy.flatMap(({ text, commands }, index) => [
    ...(text === "" && index > 0
      ? []
      : labelled(index === 0 ? "Remedy" : "", [
          commands.length === 0 ? text : `${text || "run"}:`,
        ])),
    ...commands.map((command) => `${" ".repeat(labelWidth + 2)}${paint("cyan", command)}`),
  ]);
  return [
    row(
      severity.toUpperCase(),
      title.join(" ") + age + paint("dim", tagOf(problem)),
      page,
      styles[severity],
    ),
    ...labelled("", detail === undefined ? [] : [detail]),
    ...problem.evidence.map((text, index) =>
      row(index === 0 ? "Details" : "", clean(text), page, "dim", "- "),
    ),
    ...effects.map((text, index) =>
      row(index === 0 ? "Effects" : "", clean(text), page, "dim", "- "),
    ),
    ...labelled(
      "PVCs",
      claims.length === 0 ? [] : [height === undefined ? claims.join(", ") : sayObjects(claims)],
    ),
    ...steps,
  ].join("\n");
}

function renderBriefly(problems: readonly ToldProblem[], page: Page): string {
  const room = page.width - labelWidth;
  const lines = problems.slice(0, mostBrief).map((problem) => {
    const { severity, summary, code } = problem;
    const whole = clean(summary) + tagOf(problem);
    const end = `… [${code}]`;
    // the end of the line has the code, so a line without room does not repeat it
    const brief = clean(summary).replace(` ${code}:`, ":");
    const fitting = [whole, `${brief} [${code}]`].find((text) => text.length <= room);
    return row(
      severity.toUpperCase(),
      fitting ?? brief.slice(0, Math.max(room - end.length, 0)) + end,
      page,
      styles[severity],
    );
  });
  const more =
    problems.length > mostBrief ? `and ${formatCount(problems.length - mostBrief)} more; ` : "";
  return [
    ...lines,
    row("", page.paint("dim", `${more}--all shows each with its remedy`), page),
  ].join("\n");
}

function figuresOf(
  status: Status,
  page: Page,
): (readonly [label: string, text: string | undefined])[] {
  const { daemons, update, versions, operator, objects } = status;
  const { paint } = page;
  const counts = (all: readonly DaemonCount[], style: Style) =>
    all
      .map(({ type, ready, wanted }) =>
        ready < wanted
          ? paint(style, `${type}${glue}${ready}/${wanted}`)
          : `${type}${glue}${ready}/${wanted}`,
      )
      .join(", ");
  const ready = `${formatCount(objects.total - objects.notReady.length)} of ${formatCount(objects.total)} Ready`;
  return [
    ["Ceph", formatCeph(status, page)],
    ["Capacity", status.capacity && formatCapacity(status.capacity, status.room, page)],
    ["Data", status.placementGroups && formatGroups(status.placementGroups, page)],
    ["Recovery", status.recovery && formatRecovery(status.recovery)],
    ["Daemons", daemons.length === 0 ? undefined : counts(daemons, "red")],
    ["Update", update && `to ${versions.at(-1)}: ${counts(update, "cyan")}`],
    [
      "Objects",
      operator === "down"
        ? `${ready} when the operator stopped`
        : objects.notReady.length > 0
          ? paint("yellow", ready)
          : ready,
    ],
    ["Drivers", formatDrivers(status, page)],
    ["Operator", formatOperator(status, page)],
    ["Source", status.source],
  ];
}

function formatCeph({ ceph, versions, time }: Status, { paint }: Page): string {
  const version = versions.length === 0 ? "" : `, version ${sayObjects(versions)}`;
  if (ceph === undefined) return `${paint("red", "health unknown")}${version}`;
  const style =
    ceph.health === "HEALTH_OK" ? "green" : ceph.health === "HEALTH_WARN" ? "yellow" : "red";
  if (ceph.isLive) return `${paint(style, ceph.health)}${version}`;
  const ageMs = Date.parse(time) - Date.parse(ceph.checkedAt ?? time);
  const age = ageMs >= oldMs ? paint("yellow", `, ${formatAge(ageMs)} ago`) : "";
  return `${paint(age === "" ? style : "dim", ceph.health)} at the operator's last look${age}${version}`;
}

function formatCapacity(
  { usedBytes, totalBytes }: NonNullable<Status["capacity"]>,
  room: Status["room"],
  page: Page,
): string {
  const share = Math.min(usedBytes / totalBytes, 1);
  const raw = `${Math.floor(share * 100)}% used: ${saySize(usedBytes)} of ${saySize(totalBytes)} raw`;
  const amounts = (room ?? []).map(({ roots, roomBytes }, _, groups) => {
    const size = saySize(roomBytes).replace(" ", glue);
    return groups.length === 1 ? size : `${size} on ${sayDisks(roots)}`;
  });
  const more = amounts.length === 0 ? "" : `; free${glue}space${glue}${sayObjects(amounts)}`;
  return `${barOf(share, page)} ${raw}${more}`;
}

function formatGroups(
  { total, clean, inactive }: NonNullable<Status["placementGroups"]>,
  { paint }: Page,
): string {
  const all = `${formatCount(total)} placement ${plural(total, "group")}`;
  if (clean === total) return `${all}, ${total === 1 ? "" : "all "}active and clean`;
  const parts = [
    [inactive, "inactive", "red"],
    [total - clean - inactive, "active but not clean", "yellow"],
    [clean, "clean", "reset"],
  ] as const;
  return `${all}: ${parts.flatMap(([count, words, style]) => (count === 0 ? [] : paint(style, `${formatCount(count)} ${words}`))).join(", ")}`;
}

function formatRecovery({
  degraded,
  misplaced,
  copies,
  bytesPerSecond,
}: NonNullable<Status["recovery"]>): string {
  const done = Math.max(
    0,
    Math.floor((1 - (degraded + misplaced) / Math.max(copies, 1)) * 1000) / 10,
  );
  const left = [
    ...(degraded === 0 ? [] : [`${formatCount(degraded)} missing`]),
    ...(misplaced === 0 ? [] : [`${formatCount(misplaced)} to move`]),
  ];
  return `${done}% of replicas in place, ${left.join(", ")}; ${bytesPerSecond === 0 ? "none moves now" : `${saySize(bytesPerSecond)}/s`}`;
}

function formatDrivers({ drivers }: Status, { paint }: Page): string {
  const each = drivers.map(({ name, nodes, isMissing }) => {
    // the prefix is the same for all drivers of a cluster
    const type = name.split(".").at(-4) ?? name;
    return isMissing
      ? paint("red", `${type} missing`)
      : `${type} on ${formatCount(nodes)} ${plural(nodes, "node")}`;
  });
  return each.join(", ") || "none";
}

const formatCount = (count: number) => count.toLocaleString("en");

/** `40 s`, `12 min`, `5 h`, `3 days` */
function formatAge(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  return seconds < 172_800
    ? `${Math.floor(seconds / 3600)} h`
    : `${Math.floor(seconds / 86_400)} days`;
}

function formatOperator({ operator, operatorProgram }: Status, { paint }: Page): string {
  const state = {
    running: "running",
    down: paint("red", "down"),
    unknown: "not found; it may run outside Kubernetes",
  }[operator];
  if (operatorProgram === undefined) return state;
  const { name, version, build } = operatorProgram;
  const program = [name, build?.version ?? version].join(" ").trim();
  if (name === "Rook" || operator !== "running") return `${program}, ${state}`;
  return `${program}, ${state}, commit ${build?.commit ?? "unknown"}`;
}
