import { beforeAll, describe, expect, test } from "@jest/globals";
import { queriesOf } from "./dashboards.ts";
import { alertsOf } from "./manifests.ts";
import { operatorCases } from "./operator-cases.ts";
import { metricsIn } from "./promql.ts";
import { describeWithPromtool } from "./promtool.ts";
import { constantSeries, emptyAmong, firingAmong } from "./query-tests.ts";
import { labelsIn, type Sample, samplesOf } from "./scrape.ts";
import { scrapeOperator } from "./scrape-operator.ts";

describe("with the metrics of a running operator", () => {
  const rules = alertsOf("rook-ceph-operator-rules");
  const queries = queriesOf("jackdaw-operator");
  let early = "";
  let samples: readonly Sample[] = [];

  beforeAll(async () => {
    const [first = "", last = ""] = await scrapeOperator(1, 60);
    early = first;
    samples = samplesOf(last);
  });

  test("alerts and dashboard use only metrics that exist", () => {
    const used = [...rules.map(({ expr }) => expr), ...queries].flatMap(metricsIn);
    expect(used.length).toBeGreaterThan(15);
    expect(used.filter((metric) => !samples.some((sample) => sample.metric === metric))).toEqual(
      [],
    );
  });

  test("the cases of the alerts use only labels that the metrics have", () => {
    const series = Object.values(operatorCases)
      .flat()
      .flatMap(({ fires, silent }) => [...Object.keys(fires), ...Object.keys(silent)]);
    const labels = (metric: string) => [
      "namespace",
      "job",
      "pod",
      "instance",
      ...(samples.find((sample) => sample.metric === metric)?.labels ?? []),
    ];
    expect(
      series.filter((name) =>
        labelsIn(name).some((label) => !labels(name.replace(/\{.*/, "")).includes(label)),
      ),
    ).toEqual([]);
  });

  test("a CephCluster counts as not Ready until it is", () => {
    const series =
      'jackdaw_object_not_ready_seconds{kind="CephCluster",namespace="rook-ceph",name="rook-ceph"}';
    const valueIn = (all: readonly Sample[]) =>
      Number(all.find((sample) => sample.series === series)?.value);
    expect(valueIn(samplesOf(early))).toBeGreaterThan(0);
    expect(valueIn(samples)).toBe(0);
  });

  test("a fenced node needs a reboot while its kubelet reports, and not while it is silent", () => {
    const series = 'jackdaw_fenced_node_needs_reboot{node="node4"}';
    const valueIn = (all: readonly Sample[]) => all.find((each) => each.series === series)?.value;

    expect([samplesOf(early), samples].map(valueIn).map(Number)).toEqual([1, 0]);
  });

  test("the certificate of a store has its validity, which is a year and a minute", () => {
    const at = (end: string) => {
      const series = `jackdaw_certificate_not_${end}_timestamp_seconds{namespace="rook-ceph",name="store",secret="tls"}`;
      return Number(samples.find((sample) => sample.series === series)?.value);
    };
    expect(at("after") - at("before")).toBe(365 * 86_400 + 60);
  });

  describeWithPromtool("evaluated by promtool", () => {
    const series = () =>
      constantSeries(samples, {
        job: "rook-ceph-operator",
        pod: "rook-ceph-operator-1",
        instance: "operator:8080",
      });

    test("no alert fires for this operator", () => {
      expect(firingAmong(rules, series())).toBe("");
    });

    test("every query of the dashboard has a result", () => {
      expect(emptyAmong(queries, series())).toBe("");
    });
  });
});
