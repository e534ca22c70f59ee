/**
 * How often a benchmark repeats its measurement: the variable RUNS, or else `usual`. Ends the
 * process if that is no number of runs.
 */
export function runsAsked(usual = 1): number {
  const text = process.env["RUNS"] || String(usual);
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  process.stderr.write(`RUNS is "${text}"; give a whole number from 1 on\n`);
  return process.exit(2);
}

/** Returns the median of the values, or NaN for an empty list. */
export function medianOf(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return (
    ((sorted[Math.floor(middle)] ?? Number.NaN) + (sorted[Math.ceil(middle)] ?? Number.NaN)) / 2
  );
}

/** Returns the smallest value that `percent` of the values do not exceed, or NaN for an empty list. */
export function percentileOf(values: readonly number[], percent: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.ceil((sorted.length * percent) / 100) - 1] ?? Number.NaN;
}
