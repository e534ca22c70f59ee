import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { parseDuration } from "../../src/operator/api/shared/duration.ts";
import type { AlertCase, SeriesValues } from "./alert-case.ts";
import { withRemedies } from "./alert-remedies.ts";
import { cephCases } from "./ceph-cases.ts";
import { type AlertRule, alertsOf, recordsOf } from "./manifests.ts";
import { operatorCases } from "./operator-cases.ts";
import { describeWithPromtool, promtool } from "./promtool.ts";

const sets = [
  { name: "prometheus-ceph-rules", cases: cephCases },
  { name: "rook-ceph-operator-rules", cases: operatorCases },
];
const records = sets.flatMap(({ name }) => recordsOf(name));

/**
 * A text of the alert, with its templates filled in. @throws if a template names a label that the
 * alert does not have.
 */
function filledIn(text: string, { labels, value }: AlertCase): string {
  return text.replaceAll(/\{\{ (.+?) \}\}/g, (template, inside: string) => {
    const label = /^\$labels\.(\w+)$/.exec(inside)?.[1];
    const found = label === undefined ? value : labels[label];
    if (found === undefined) throw new Error(`the case has nothing for ${template}`);
    return found;
  });
}

const minutesOf = (duration = "0s") => (parseDuration(duration) ?? Number.NaN) / 60_000;

/** A test of promtool: series, and the alerts that fire at some minutes. */
function unitTest(
  rule: AlertRule,
  series: SeriesValues,
  every: number,
  expected: Readonly<Record<number, readonly object[]>>,
) {
  return {
    interval: `${every}m`,
    input_series: Object.entries(series).map(([name, values]) => ({ series: name, values })),
    alert_rule_test: Object.entries(expected).map(([minute, alerts]) => ({
      eval_time: `${minute}m`,
      alertname: rule.alert,
      exp_alerts: alerts,
    })),
  };
}

/**
 * The tests of a case: the alert fires after the time in its `for`, and not before; and it does not
 * fire in the other situation.
 */
function testsOf(rule: AlertRule, alertCase: AlertCase): object[] {
  const { fires, silent, labels, every = 1 } = alertCase;
  const wait = minutesOf(rule.for);
  const after = alertCase.after ?? wait + 5;
  const annotations = Object.fromEntries(
    Object.entries(rule.annotations).map(([name, text]) => [name, filledIn(text, alertCase)]),
  );
  const alert = {
    exp_labels: { namespace: "rook-ceph", ...rule.labels, ...labels },
    exp_annotations: annotations,
  };
  return [
    unitTest(rule, fires, every, { ...(wait > 0 ? { [wait - 1]: [] } : {}), [after]: [alert] }),
    unitTest(rule, silent, every, { [after]: [] }),
  ];
}

/** The files for promtool: only the rules that an alert needs, to save time, and its tests. */
function filesOf(rule: AlertRule, cases: readonly AlertCase[]): Readonly<Record<string, unknown>> {
  const needed = records.filter(({ record }) => rule.expr.includes(record));
  return {
    [`${rule.alert}.rule.yaml`]: { groups: [{ name: "tested", rules: [...needed, rule] }] },
    [`${rule.alert}.yaml`]: {
      rule_files: [`${rule.alert}.rule.yaml`],
      evaluation_interval: `${cases[0]?.every ?? 1}m`,
      tests: cases.flatMap((each) => testsOf(rule, each)),
    },
  };
}

test("the alerts about health checks have the remedies of the table; `make manifests` writes them", () => {
  const rules = readFileSync("manifests/monitoring/ceph-rules.yaml", "utf8");

  expect(withRemedies(rules)).toBe(rules);
});

describe.each(sets)("the alerts of $name", ({ name, cases }) => {
  const rules = alertsOf(name);

  test("have a case each, a severity, a summary, and a description that docs can contain", () => {
    expect(rules.map(({ alert }) => alert).sort()).toEqual(Object.keys(cases).sort());
    for (const { alert, labels, annotations } of rules) {
      expect([alert, labels["severity"]]).toEqual([
        alert,
        expect.stringMatching(/^(critical|warning)$/),
      ]);
      expect([alert, annotations]).toEqual([
        alert,
        { summary: expect.stringMatching(/[^.]$/), description: expect.stringMatching(/\w.*\.$/) },
      ]);
    }
  });

  describeWithPromtool("evaluated by promtool", () => {
    test("are valid", () => {
      expect(promtool(["check", "rules"], { "rules.yaml": { groups: [{ name, rules }] } })).toBe(
        "",
      );
    });

    test("fire when they should, after the time in `for`, and only then", () => {
      const files = rules.map((rule) => filesOf(rule, [cases[rule.alert] ?? []].flat()));
      const tests = rules.map(({ alert }) => `${alert}.yaml`);
      expect(promtool(["test", "rules"], Object.assign({}, ...files), tests)).toBe("");
    });
  });
});
