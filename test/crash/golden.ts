import type { JournalCounts } from "../../src/crashtest/index.ts";
import type { EndState } from "./end-state.ts";
import { type Counts, type Effort, effortKinds, type Tally } from "./tally.ts";

/** What a workload comes to without a fault, as the repository has it. */
export interface Golden {
  /** Places for faults. */
  readonly counts: JournalCounts;
  /** Faults that follow from them. */
  readonly plans: number;
  /** Virtual time from the user's act to the last change, in milliseconds. */
  readonly endsAfterMs: number;
  /** What an operator reads in a minute in which nothing happens, without its intervals. */
  readonly readsAtRest: number;
  readonly end: EndState;
  readonly tally: Tally;
}

const heads = {
  deeds: "Done, the same under every fault:",
  efforts: "Done without a fault; bounded under faults:",
} as const;

/** The columns of the table of costs: all that one more read changes. */
export const costColumns = [
  "workload",
  "plans",
  "writes",
  "commands",
  "reads",
  "watchEvents",
  "statusWrites",
  "ends after ms",
  "reads a minute at rest",
  "what it reads",
] as const;

const effortsInFile = effortKinds.filter((effort) => effort !== "reads");

/**
 * A workload as the repository stores it: a file with what it does, and a row in the table of
 * costs.
 */
export interface GoldenText {
  readonly file: string;
  readonly row: string;
}

/** The lines of a file that describe its state: all those before the first head. */
export const stateLinesOf = (file: string): string[] => sectionsOf(file)[0] ?? [];

/** The texts of a workload. `stateLines` describe its end. */
export function writeGolden(
  name: string,
  golden: Golden,
  stateLines: readonly string[],
): GoldenText {
  const { counts, plans, endsAfterMs, readsAtRest, tally } = golden;
  const list = (of: Counts, indent = "  ") =>
    [...of].map(([what, times]) => `${indent}${times} ${what}`);
  const file = [
    ...stateLines,
    "",
    heads.deeds,
    ...list(tally.deeds),
    "",
    heads.efforts,
    ...effortsInFile
      .filter((effort) => tally.efforts[effort].size > 0)
      .flatMap((effort) => [` ${effort}`, ...list(tally.efforts[effort])]),
    "",
  ];
  const places = [
    counts.writes,
    counts.commands,
    counts.reads,
    counts.watchEvents,
    counts.statusWrites,
  ];
  const row = [
    name,
    plans,
    ...places,
    endsAfterMs,
    readsAtRest,
    list(tally.efforts.reads, "").join("; "),
  ];
  return { file: file.join("\n"), row: row.join("\t") };
}

/** Reads what `writeGolden` has written; throws where it is not of that form. */
export function readGolden({ file, row }: GoldenText, end: EndState): Golden {
  const [, deeds = [], efforts = []] = sectionsOf(file);
  const cells = row.split("\t");
  if (cells.length !== costColumns.length)
    throw new Error(`the costs of ${cells[0]} do not have ${costColumns.length} columns`);
  const [
    ,
    plans = 0,
    writes = 0,
    commands = 0,
    reads = 0,
    watchEvents = 0,
    statusWrites = 0,
    endsAfterMs = 0,
    readsAtRest = 0,
  ] = cells.map(Number);
  const linesOf = (effort: Effort) =>
    effort === "reads" ? (cells.at(-1)?.split("; ").filter(Boolean) ?? []) : under(efforts, effort);
  const byEffort = Object.fromEntries(
    effortKinds.map((effort) => [effort, countsIn(linesOf(effort))]),
  ) as Record<Effort, Counts>;
  return {
    counts: { writes, commands, reads, watchEvents, statusWrites },
    plans,
    endsAfterMs,
    readsAtRest,
    end,
    tally: { deeds: countsIn(deeds), efforts: byEffort },
  };
}

/** A state, whole. */
export function writeEnd(end: EndState): string {
  return [...end]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([thing, lines]) => `${thing}\n${lines.replaceAll(/^/gm, "    ")}\n`)
    .join("\n");
}

/** Reads what `writeEnd` has written. */
export function readEnd(text: string): EndState {
  return new Map(
    text
      .trimEnd()
      .split("\n\n")
      .map((block): [string, string] => {
        const [thing = "", ...lines] = block.split("\n");
        return [thing, lines.map((line) => line.slice(4)).join("\n")];
      }),
  );
}

/** The parts of a file, without their heads. */
function sectionsOf(text: string): string[][] {
  const sections: string[][] = [[]];
  const isHead = new Set<string>(Object.values(heads));
  for (const line of text.split("\n"))
    if (isHead.has(line)) sections.push([]);
    else if (line !== "") sections.at(-1)?.push(line);
  return sections;
}

/** The lines below ` requests`, up to the next such head. */
function under(lines: readonly string[], head: string): string[] {
  const from = lines.indexOf(` ${head}`) + 1;
  const length = lines.slice(from).findIndex((line) => !line.startsWith("  "));
  return from === 0 ? [] : lines.slice(from, length < 0 ? undefined : from + length);
}

function countsIn(lines: readonly string[]): Counts {
  return new Map(
    lines.map((line): [string, number] => {
      const [, times = "", what = ""] = /^ *(\d+) (.*)$/.exec(line) ?? [];
      return [what, Number(times)];
    }),
  );
}
