import { labelsIn } from "./scrape.ts";

/**
 * Series and their values, one a minute, in the notation of promtool: `1x5` is a 1 and five more.
 */
export type SeriesValues = Readonly<Record<string, string>>;

/** When an alert fires, and when it does not. */
export interface AlertCase {
  readonly fires: SeriesValues;
  readonly silent: SeriesValues;
  /**
   * The labels that the alert has besides those of its rule. Every alert must have a `namespace`,
   * which defaults to rook-ceph here.
   */
  readonly labels: Readonly<Record<string, string>>;
  /** What the templates of its texts print for `$value`, if they use it. */
  readonly value?: string;
  /** Minutes between two values, for alerts that look back over days. Defaults to 1. */
  readonly every?: number;
  /** Minutes after which the alert is expected. Defaults to 5 more than its `for`. */
  readonly after?: number;
}

/** One or several cases for each alert, by its name. */
export type AlertCases = Readonly<Record<string, AlertCase | readonly AlertCase[]>>;

/**
 * Adds labels to the names of series, as Prometheus adds those of the target to what it scrapes.
 * A series keeps a label of its own, as with `honorLabels`.
 */
export function withLabels(
  labels: Readonly<Record<string, string>>,
  series: SeriesValues,
): SeriesValues {
  const entries = Object.entries(series).map(([name, values]) => {
    const [, metric = "", own = ""] = /^([\w:]+)(?:\{(.*)\})?$/.exec(name) ?? [];
    const added = Object.entries(labels)
      .filter(([label]) => !labelsIn(name).includes(label))
      .map(([label, value]) => `${label}="${value}"`);
    return [`${metric}{${[...(own === "" ? [] : [own]), ...added].join(",")}}`, values] as const;
  });
  return Object.fromEntries(entries);
}
