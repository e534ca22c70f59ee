import { describe, expect, test } from "@jest/globals";
import { cephCases } from "./ceph-cases.ts";
import { queriesOf } from "./dashboards.ts";
import { rulesOf, scrapedMetricsOf } from "./manifests.ts";
import { mirrorCounters } from "./mirror-counters.ts";
import { healthChecksIn, metricsIn } from "./promql.ts";
import { describeWithPromtool } from "./promtool.ts";
import { constantSeries, emptyAmong, firingAmong } from "./query-tests.ts";
import { labelsIn, recordedScrape, samplesOf } from "./scrape.ts";

const rules = rulesOf("prometheus-ceph-rules");
const queries = queriesOf("jackdaw-ceph");
const ofParts = ["osds", "pools", "rgws", "mdss", "mirroring"].flatMap((part) =>
  queriesOf(`jackdaw-ceph-${part}`),
);
const ofTargets = ["cluster", "namespace", "job", "pod", "instance"];

/**
 * The metrics of kubelets and of kube-state-metrics that alerts use. No recorded scrape has them:
 * the test cluster has no kube-state-metrics, and its kubelets export no metrics of volumes.
 */
const volumeMetrics = `
kubelet_volume_stats_used_bytes{namespace="shop",persistentvolumeclaim="db"} 0
kubelet_volume_stats_capacity_bytes{namespace="shop",persistentvolumeclaim="db"} 0
kube_persistentvolumeclaim_info{namespace="shop",persistentvolumeclaim="db",storageclass="block"} 1
kube_storageclass_info{storageclass="block",provisioner="rbd.csi.ceph.com"} 1
`;

test("the dashboard uses only metrics that the newest Ceph has", () => {
  const known = new Set(samplesOf(recordedScrape("metrics-20.2.4")).map(({ metric }) => metric));
  expect(queries.flatMap(metricsIn).filter((metric) => !known.has(metric))).toEqual([]);
});

describe.each(["18.2.7", "20.2.4"])("with the metrics of Ceph %s", (release) => {
  const recorded = recordedScrape(`metrics-${release}`);
  const fromMgr = samplesOf(recorded);
  const samples = [
    ...fromMgr,
    ...samplesOf(recordedScrape("node-exporter")),
    ...samplesOf("up 1"),
    ...samplesOf(mirrorCounters),
    ...samplesOf(volumeMetrics),
  ];
  const labels = new Map(
    samples.map((sample) => [sample.metric, [...sample.labels, ...ofTargets]]),
  );

  test("alerts use only metrics that exist", () => {
    const used = scrapedMetricsOf("prometheus-ceph-rules");
    expect(used.length).toBeGreaterThan(60);
    expect(used.filter((metric) => !labels.has(metric))).toEqual([]);
  });

  test("alerts use only health checks that exist", () => {
    const codes = [
      ...recorded.matchAll(/^(?:# health check |ceph_health_detail\{name=")(\w+)/gm),
    ].map(([, code]) => code);
    const used = rules.flatMap(({ expr }) => healthChecksIn(expr));
    expect(used.length).toBeGreaterThan(30);
    const isOfLaterRelease = (code: string) => release === "18.2.7" && code.startsWith("NVMEOF_");
    expect(used.filter((code) => !codes.includes(code) && !isOfLaterRelease(code))).toEqual([]);
  });

  test("the cases of the alerts use only labels that the metrics have", () => {
    const series = Object.values(cephCases)
      .flat()
      .flatMap(({ fires, silent }) => [...Object.keys(fires), ...Object.keys(silent)]);
    const unknown = series.filter((name) =>
      labelsIn(name).some(
        (label) => labels.get(name.replace(/\{.*/, ""))?.includes(label) !== true,
      ),
    );
    expect(unknown).toEqual([]);
  });

  describeWithPromtool("evaluated by promtool", () => {
    const target = {
      cluster: "rook-ceph",
      namespace: "rook-ceph",
      job: "rook-ceph-mgr",
      instance: "mgr-a:9283",
    };
    const series = constantSeries([...fromMgr, ...samplesOf("up 1")], target);

    test("no alert fires for this healthy cluster", () => {
      expect(firingAmong(rules, series)).toBe("");
    });

    test("every query of the dashboard has a result", () => {
      expect(emptyAmong(queries, series)).toBe("");
    });

    test("every query of the dashboards of its parts has a result", () => {
      expect(
        emptyAmong(ofParts, [...series, ...constantSeries(samplesOf(mirrorCounters), target)]),
      ).toBe("");
    });
  });
});

describeWithPromtool("the dashboard of RGWs", () => {
  test("counts the versions of all RGWs of a store, whichever of the exporter's is chosen", () => {
    const rgws = ["4208", "4209"].map(
      (id) =>
        `ceph_rgw_metadata{ceph_daemon="rgw.my.store.a",ceph_version="20",instance_id="${id}"} 1`,
    );
    const versions = queriesOf("jackdaw-ceph-rgws", "rook-ceph-rgw-my-store-a-1-2").filter(
      (query) => query.includes("ceph_rgw_metadata"),
    );
    const series = constantSeries(samplesOf(rgws.join("\n")), { cluster: "rook-ceph" });

    expect([versions.length, emptyAmong([`${versions[0]} == 2`], series)]).toEqual([1, ""]);
  });
});
