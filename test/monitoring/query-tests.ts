import { withLabels } from "./alert-case.ts";
import type { Rule } from "./manifests.ts";
import { withoutFilter } from "./promql.ts";
import { promtool } from "./promtool.ts";
import type { Sample } from "./scrape.ts";

/**
 * The samples as series of promtool that keep their values for hours. Counters of the mgr's own
 * work grow.
 */
export function constantSeries(
  samples: readonly Sample[],
  target: Readonly<Record<string, string>>,
): object[] {
  const values = samples.map(({ series, metric, value }) => [
    series,
    metric.startsWith("ceph_prometheus_collect_") ? `${value}+4x200` : `${value}x200`,
  ]);
  return Object.entries(withLabels(target, Object.fromEntries(values))).map(([series, each]) => ({
    series,
    values: each,
  }));
}

/** What promtool reports if one of the alerts fires within two hours; "" if all is quiet. */
export function firingAmong(rules: readonly Rule[], series: readonly object[]): string {
  const quiet = { expr: 'ALERTS{alertstate="firing"}', eval_time: "2h", exp_samples: [] };
  return promtool(
    ["test", "rules"],
    {
      "rules.yaml": { groups: [{ name: "all", rules }] },
      "test.yaml": {
        rule_files: ["rules.yaml"],
        evaluation_interval: "5m",
        tests: [{ interval: "1m", input_series: series, promql_expr_test: [quiet] }],
      },
    },
    ["test.yaml"],
  );
}

/**
 * What promtool reports if one of the queries has no result; "" if all have one. A filter at the
 * end, such as `> 0`, does not count.
 */
export function emptyAmong(queries: readonly string[], series: readonly object[]): string {
  const tests = queries.map((query) => ({
    expr: `count(${withoutFilter(query)}) > bool 0`,
    eval_time: "10m",
    exp_samples: [{ labels: "{}", value: 1 }],
  }));
  return promtool(["test", "rules"], {
    "test.yaml": {
      rule_files: [],
      tests: [{ interval: "1m", input_series: series, promql_expr_test: tests }],
    },
  });
}
