import { describe, expect, test } from "@jest/globals";
import { serviceMonitorDefinition } from "../../../../test/support/service-monitor-definition.ts";
import { createTestWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { CustomResourceDefinition, Service } from "../../../library/kube/kinds.ts";
import { CephCluster, type CephClusterSpec } from "../../api/ceph-cluster/ceph-cluster.ts";
import { ServiceMonitor } from "../metrics/service-monitor.ts";

const key = { namespace: "rook-ceph", name: "rook-ceph" };
const mgr = { namespace: "rook-ceph", name: "rook-ceph-mgr" };

async function clusterWith(
  monitoring: NonNullable<CephClusterSpec["monitoring"]>,
  isInstalled = true,
): Promise<TestWorld> {
  const spec: CephClusterSpec = {
    mon: { count: 1 },
    mgr: { count: 1 },
    monitoring,
    labels: { monitoring: { release: "prometheus" } },
  };
  const world = await createTestWorld({ devices: { node1: ["sdb"] }, nodes: 1, spec });
  if (isInstalled) await world.kube.create(CustomResourceDefinition, serviceMonitorDefinition);
  await world.settle();
  return world;
}

describe("the ServiceMonitor of the mgrs", () => {
  test("exists while monitoring is enabled, with the labels of the spec", async () => {
    const world = await clusterWith({ enabled: true, interval: "30s", scrapeTimeoutSeconds: 25 });
    expect(await world.kube.get(ServiceMonitor, mgr)).toMatchObject({
      metadata: { labels: { team: "rook", release: "prometheus" } },
      spec: {
        endpoints: [
          {
            port: "http-metrics",
            interval: "30000ms",
            scrapeTimeout: "25s",
            relabelings: [{ targetLabel: "cluster", replacement: "rook-ceph" }],
          },
        ],
      },
    });

    await world.kube.mergePatch(CephCluster, key, { spec: { monitoring: { enabled: false } } });
    await world.settle();
    expect(await world.kube.get(ServiceMonitor, mgr)).toBeUndefined();
  });

  test("has the scrape class and the rules of the spec, after the operator's own", async () => {
    const east = { targetLabel: "cluster", replacement: "east" };
    const drop = { action: "drop" as const, sourceLabels: ["__name__"], regex: "ceph_pg_.*" };
    const world = await clusterWith({
      enabled: true,
      scrapeClass: "storage",
      relabelings: [east],
      metricRelabelings: [drop],
    });
    const own = { targetLabel: "cluster", replacement: "rook-ceph" };

    expect((await world.kube.get(ServiceMonitor, mgr))?.spec).toMatchObject({
      scrapeClass: "storage",
      endpoints: [{ relabelings: [own, east], metricRelabelings: [drop] }],
    });
  });

  test("is a remark if the Prometheus Operator is not installed, and follows its installation", async () => {
    const world = await clusterWith({ enabled: true }, false);
    expect(await world.condition("Ready")).toMatchObject({
      status: "True",
      message: expect.stringContaining("requires the Prometheus Operator"),
    });

    await world.kube.create(CustomResourceDefinition, serviceMonitorDefinition);
    await world.clock.advance(60_000);
    await world.reconcile(key);
    expect(await world.kube.get(ServiceMonitor, mgr)).toBeDefined();
    expect(await world.condition("Ready")).toMatchObject({
      message: expect.not.stringContaining("Prometheus"),
    });
  });

  test("may be disabled without the Prometheus Operator", async () => {
    const world = await clusterWith({ enabled: true }, false);

    await world.kube.mergePatch(CephCluster, key, {
      spec: { monitoring: { metricsDisabled: true } },
    });
    await world.settle();
    expect(await world.condition("Ready")).toMatchObject({
      status: "True",
      message: expect.not.stringContaining("Prometheus"),
    });
  });
});

test("the Service of the dashboard and the ServiceMonitor have the annotations and labels for them and for all", async () => {
  const of = (name: string) => ({
    all: { team: "storage" },
    dashboard: { [name]: "dashboard" },
    monitoring: { [name]: "monitor" },
  });
  const world = await createTestWorld({
    devices: { node1: ["sdb"] },
    nodes: 1,
    spec: {
      mon: { count: 1 },
      mgr: { count: 1 },
      dashboard: { enabled: true },
      monitoring: { enabled: true },
      annotations: of("note"),
      labels: of("part"),
    },
  });
  await world.kube.create(CustomResourceDefinition, serviceMonitorDefinition);
  await world.settle();

  expect(await world.kube.get(Service, { ...mgr, name: "rook-ceph-mgr-dashboard" })).toMatchObject({
    metadata: {
      annotations: { team: "storage", note: "dashboard" },
      labels: { app: "rook-ceph-mgr", team: "storage", part: "dashboard" },
    },
  });
  expect(await world.kube.get(ServiceMonitor, mgr)).toMatchObject({
    metadata: {
      annotations: { team: "storage", note: "monitor" },
      labels: { team: "storage", part: "monitor" },
    },
  });

  await world.kube.mergePatch(CephCluster, key, { spec: { annotations: null, labels: null } });
  await world.settle();
  const service = await world.kube.get(Service, { ...mgr, name: "rook-ceph-mgr-dashboard" });
  expect([service?.metadata.annotations ?? {}, service?.metadata.labels]).toEqual([
    {},
    { app: "rook-ceph-mgr", rook_cluster: "rook-ceph" },
  ]);
});
