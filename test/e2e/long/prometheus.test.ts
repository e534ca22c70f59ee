import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { parse } from "yaml";
import { serviceMonitorDefinition } from "../../support/service-monitor-definition.ts";
import { cephCluster, waitForReady } from "../support/ceph-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, kubectl } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { type Prometheus, startPrometheus } from "../support/prometheus.ts";
import { testCluster, top } from "../support/test-cluster.ts";

/** The rules of the manifest; CephOSDDown fires after 5 seconds, not minutes. */
function quickRules(): unknown {
  const { spec } = parse(
    readFileSync(join(top, "manifests/monitoring/ceph-rules.yaml"), "utf8"),
  ) as {
    readonly spec: {
      readonly groups: readonly { readonly rules: { alert: string; for?: string }[] }[];
    };
  };
  for (const { rules } of spec.groups)
    for (const rule of rules) if (rule.alert === "CephOSDDown") rule.for = "5s";
  return spec;
}

async function firing({ ask }: Prometheus): Promise<string[]> {
  const { alerts } = await ask<{
    readonly alerts: readonly {
      readonly state: string;
      readonly labels: Readonly<Record<string, string>>;
    }[];
  }>("alerts");
  return alerts
    .filter(({ state }) => state === "firing")
    .map(({ labels }) => `${labels["alertname"] ?? ""} ${labels["ceph_daemon"] ?? ""}`.trim());
}

describe("a real Prometheus", () => {
  let prometheus: Prometheus;

  beforeAll(async () => {
    await testCluster.up(3);
    const devices = {
      node1: [await testCluster.addDisk(1)],
      node2: [await testCluster.addDisk(2)],
      node3: [await testCluster.addDisk(3)],
    };
    await operator.deploy();
    await applyObjects(serviceMonitorDefinition);
    const cluster = await cephCluster({ mons: 1, mgrs: 1, devices });
    Object.assign(cluster.spec, { monitoring: { enabled: true } });
    await applyObjects(cluster);
    await waitForReady();
    prometheus = await startPrometheus(quickRules());
  });

  afterAll(async () => {
    await prometheus.stop();
    await testCluster.down();
  });

  test("scrapes the mgr by its ServiceMonitor, with the name of the cluster", async () => {
    await eventually("Prometheus has the metrics of three OSDs", async () => {
      const { result } = await prometheus.ask<{
        readonly result: readonly { readonly metric: object }[];
      }>("query?query=ceph_osd_up");
      expect(result).toHaveLength(3);
      expect(result[0]?.metric).toMatchObject({ cluster: namespace, job: "rook-ceph-mgr" });
    });
  });

  test("reports CephOSDDown while an OSD is stopped", async () => {
    const osd = "deployment/rook-ceph-osd-0";
    await kubectl(["label", "-n", namespace, osd, "ceph.rook.io/do-not-reconcile=true"]);
    await kubectl(["scale", "-n", namespace, osd, "--replicas=0"]);
    await eventually(
      "the alert fires",
      async () => expect(await firing(prometheus)).toContain("CephOSDDown osd.0"),
      { seconds: 90 },
    );

    await kubectl(["scale", "-n", namespace, osd, "--replicas=1"]);
    await kubectl(["label", "-n", namespace, osd, "ceph.rook.io/do-not-reconcile-"]);
    await eventually(
      "the alert ends",
      async () => expect(await firing(prometheus)).not.toContain("CephOSDDown osd.0"),
      { seconds: 90 },
    );
  });
});
