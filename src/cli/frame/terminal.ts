import { createInterface } from "node:readline/promises";
import { stripVTControlCharacters, styleText } from "node:util";
import Table from "cli-table3";
import { SettingsError, type Switches } from "./read-flags.ts";

/** How to write for a reader. */
export interface Screen {
  /** In columns. */
  readonly width: number;
  /** The text in a color or style; unchanged if the reader gets no colors. */
  readonly paint: (style: Parameters<typeof styleText>[0], text: string) => string;
}

/** 80 columns without colors, as in a file or a pipe. */
export const plainScreen: Readonly<Screen> = { width: 80, paint: (_style, text) => text };

/**
 * The screen behind a stream. Only a terminal has its own width, and colors unless `NO_COLOR` is
 * set or `TERM` is `dumb`.
 */
export function screenOf(
  { isTTY, columns }: { readonly isTTY?: boolean; readonly columns?: number },
  env: Readonly<Record<string, string | undefined>>,
): Screen {
  if (isTTY !== true) return plainScreen;
  const width = columns || plainScreen.width;
  if (env["NO_COLOR"] || env["TERM"] === "dumb") return { ...plainScreen, width };
  return { width, paint: (style, text) => styleText(style, text, { validateStream: false }) };
}

const lengthOf = (text: string): number => stripVTControlCharacters(text).length;

/**
 * Breaks a text at spaces into lines of at most `width` columns, without a final newline. The first
 * line starts with `first`, the others with `rest`. A word that is too long stays whole, so that
 * users can copy it.
 */
export function wrap(text: string, width: number, first = "", rest = first): string {
  const lines: string[] = [];
  const indent = () => (lines.length === 0 ? first : rest);
  for (const paragraph of text.split("\n")) {
    const [start = "", ...words] = paragraph.split(" ");
    let line = indent() + start;
    for (const word of words) {
      if (lengthOf(line) + 1 + lengthOf(word) <= width) line += ` ${word}`;
      else {
        lines.push(line);
        line = indent() + word;
      }
    }
    lines.push(line);
  }
  return lines.map((line) => line.trimEnd()).join("\n");
}

const gap = 2;
/** Columns below which a table does not shrink a column. */
const narrowest = 8;
const borders: readonly string[] = [
  "top",
  "top-mid",
  "top-left",
  "top-right",
  "bottom",
  "bottom-mid",
  "bottom-left",
  "bottom-right",
];
const chars: Readonly<Record<string, string>> = Object.fromEntries(
  [...borders, "left", "left-mid", "mid", "mid-mid", "right", "right-mid"].map((name) => [
    name,
    "",
  ]),
);

/**
 * A table without borders, as kubectl prints them, with a final newline. If it is wider than the
 * screen, its widest columns shrink and their cells continue on further lines. `right` has the
 * headings of the columns with numbers. An empty `head` prints no headings.
 */
export function table(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  { width, paint }: Screen,
  right: readonly string[] = [],
): string {
  const all = head.length === 0 ? rows : [head.map((title) => paint("bold", title)), ...rows];
  const widths = (all[0] ?? []).map((_, column) =>
    all.reduce((most, row) => Math.max(most, lengthOf(row[column] ?? "")), 1),
  );
  const excess = () => widths.reduce((sum, each) => sum + each + gap, -gap) - width;
  while (excess() > 0 && Math.max(...widths) > narrowest)
    widths[widths.indexOf(Math.max(...widths))] = Math.max(...widths) - 1;
  const options = {
    chars: { ...chars, middle: " ".repeat(gap) },
    style: { head: [], border: [], "padding-left": 0, "padding-right": 0 },
    colAligns: head.map((title) =>
      right.includes(title) ? ("right" as const) : ("left" as const),
    ),
  };
  // a table for each row, because the library's time grows with the square of the rows
  const lines = all.flatMap((row) => {
    const one = new Table({ ...options, colWidths: [...widths] });
    one.push(widths.map((most, column) => fitted(row[column] ?? "", most)));
    return one.toString().split("\n");
  });
  return lines.map((line) => `${line.trimEnd()}\n`).join("");
}

/** The library would cut off the end of a long word, which is often what tells two names apart. */
function fitted(cell: string, width: number): string {
  const parts = (line: string) =>
    stripVTControlCharacters(line).match(new RegExp(`.{1,${width}}`, "g")) ?? [];
  return wrap(cell, width)
    .split("\n")
    .flatMap((line) => (lengthOf(line) <= width ? line : parts(line)))
    .join("\n");
}

const barWidth = 20;

/** A bar of 20 columns. `ratio` is from 0 to 1; a higher one fills the bar. */
export function barOf(
  ratio: number,
  { paint }: Screen,
  color?: "green" | "yellow" | "red",
): string {
  const length = Math.round(Math.min(ratio, 1) * barWidth);
  const filled = "█".repeat(length);
  return (color ? paint(color, filled) : filled) + paint("dim", "░".repeat(barWidth - length));
}

/** `512 B`, `1.5 GiB`, `20 TiB`: with a decimal below 10. */
export function saySize(bytes: number): string {
  const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];
  const power = Math.max(
    0,
    units.findIndex((_, index) => Math.round(bytes / 1024 ** index) < 1024),
  );
  const amount = bytes / 1024 ** power;
  return `${Number(amount.toFixed(amount < 10 ? 1 : 0))} ${units[power]}`;
}

/** `0.4 ms`, `31 ms` or `2.5 s`. */
export function sayMs(ms: number): string {
  const size = Math.abs(ms);
  if (size >= 1000) return `${(ms / 1000).toFixed(1)} s`;
  return `${Number(ms.toFixed(size < 10 ? 1 : 0))} ms`;
}

/**
 * Returns what asks the user whether to go on; with `--yes` it does not ask.
 *
 * @throws SettingsError if the command would ask without a terminal
 */
export function confirmationFor(
  flags: Switches<"dry-run" | "yes">,
  io: Pick<NodeJS.Process, "stdin" | "stdout">,
  signal?: AbortSignal,
): () => Promise<boolean> {
  if (!flags.yes && !flags["dry-run"] && !io.stdin.isTTY)
    throw new SettingsError(
      "the command asks before it changes anything, but has no terminal; run it with --dry-run, then with --yes",
    );
  return async () => flags.yes || (await ask(io, 'Type "yes" to continue: ', signal)) === "yes";
}

/** The user's answer, without surrounding spaces; empty if the input ends, or `signal` aborts. */
export async function ask(
  io: Pick<NodeJS.Process, "stdin" | "stdout">,
  question: string,
  signal?: AbortSignal,
): Promise<string> {
  const terminal = createInterface({ input: io.stdin, output: io.stdout });
  const answer = await terminal.question(question, { signal }).catch(() => "");
  terminal.close();
  return answer.trim();
}
