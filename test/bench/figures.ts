import { medianOf } from "./runs.ts";

/** What one scene or run has measured, by the title of the row. */
export type Figures = Readonly<Record<string, number>>;

/**
 * The medians of each operator's runs with their range, and the ratio of the first operator's
 * median to that of each other.
 */
export function figuresTable(runs: ReadonlyMap<string, readonly Figures[]>): string {
  const [ours, ...others] = runs.keys();
  const titles = new Set([...runs.values()].flat().flatMap(Object.keys));
  const rows = [...titles].map((title) => {
    const columns = [...runs.values()].map((each) =>
      each.flatMap((figures) => figures[title] ?? []),
    );
    const [our = Number.NaN, ...theirs] = columns.map(medianOf);
    return [
      title,
      ...columns.map(withRange),
      ...theirs.map((their) => (their > 0 ? (our / their).toFixed(2) : "")),
    ];
  });
  const table = [["", ...runs.keys(), ...others.map((other) => `${ours} / ${other}`)], ...rows];
  const widthOf = (column: number) => Math.max(...table.map((row) => row[column]?.length ?? 0));
  const lineOf = (row: readonly string[]) =>
    row.map((cell, column) => cell.padEnd(widthOf(column))).join("   ");
  return table.map((row) => `${lineOf(row).trimEnd()}\n`).join("");
}

const text = (value: number) =>
  String(value >= 100 ? Math.round(value) : Number(value.toPrecision(value >= 10 ? 3 : 2)));

function withRange(values: readonly number[]): string {
  if (values.length === 0) return "";
  const least = text(Math.min(...values));
  const most = text(Math.max(...values));
  return least === most ? least : `${text(medianOf(values))} (${least}–${most})`;
}

/** Lists each value of the rows that begin with `prefix`, in the order in which they were measured. */
export function singleValues(
  runs: ReadonlyMap<string, readonly Figures[]>,
  prefix: string,
): string {
  return [...runs]
    .flatMap(([name, all]) => {
      const entries = all.flatMap((figures) => Object.entries(figures));
      return [...Map.groupBy(entries, ([title]) => title)]
        .filter(([title]) => title.startsWith(prefix))
        .map(
          ([title, each]) =>
            `${name}, ${title}: ${each.map(([, value]) => text(value)).join(" ")}\n`,
        );
    })
    .join("");
}
