import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Node } from "../../../src/library/kube/kinds.ts";
import type { KubeObject } from "../../../src/library/kube/object.ts";
import type { MonMap } from "../../../src/operator/ceph/commands/mon.ts";
import { type CephStatus, ceph, readCephCluster, toolbox } from "../support/ceph-cluster.ts";
import {
  expectQuietUpgrade,
  expectUninstalled,
  homeValues,
  installCharts,
  namesOf,
  waitForCharts,
} from "../support/chart-release.ts";
import { openDashboard } from "../support/dashboard.ts";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { eventually } from "../support/eventually.ts";
import { foreignCrds } from "../support/foreign-crds.ts";
import { chart, helm } from "../support/helm.ts";
import { installPackage } from "../support/install-package.ts";
import { getObject, kubectl, listObjects } from "../support/kubectl.ts";
import { monMap } from "../support/mon-map.ts";
import { namespace } from "../support/operator.ts";
import { type Prometheus, startPrometheus } from "../support/prometheus.ts";
import { testCluster } from "../support/test-cluster.ts";

const nodes = [1, 2, 3];

describe("the typical home cluster, installed by Helm", () => {
  // by the links that udev creates
  const devices = nodes.map((node) => ({
    name: `node${node}`,
    devices: [{ name: `/dev/disk/by-id/node${node}-disk0` }],
  }));
  const values = homeValues({ useAllNodes: false, useAllDevices: false, nodes: devices });
  const disks: string[] = [];
  let prometheus: Prometheus | undefined;

  beforeAll(async () => {
    await installPackage("chromium");
    const crds = await foreignCrds();
    await testCluster.up(3);
    for (const node of nodes) disks.push(`node${node} ${await testCluster.addDisk(node)}`);
    // the spec selects only the first disk of each node
    await testCluster.addDisk(1);
    await testCluster.loadImage(testCluster.operatorImage);
    await kubectl(["apply", "--server-side", ...crds.flatMap((file) => ["-f", file])]);
    await whenCrdsAreEstablished();
  });

  afterAll(async () => {
    await prometheus?.stop();
    await testCluster.down();
  });

  test("has no OSDs at first: devicePathFilter selects exactly the right disks, but they are loop devices", async () => {
    expect(await installCharts(homeValues())).toContain("get cephcluster");

    await eventually(
      "the operator reports the selected disks",
      async () => {
        const message = (await readCephCluster()).status?.message ?? "";
        expect(message).toContain("is a loop device that devices does not name");
        expect([...message.matchAll(/node\d \/dev\/\w+/g)].map(([disk]) => disk).sort()).toEqual(
          [...disks].sort(),
        );
      },
      { seconds: 240 },
    );
  });

  test("is Ready after an upgrade that names the disks, with mons on the host network that speak only msgr2", async () => {
    await helm(["upgrade", "rook-ceph-cluster", chart("rook-ceph-cluster"), ...values]);
    await waitForCharts();
    await kubectl(
      ["rollout", "status", "-n", namespace, "deploy/rook-ceph-tools", "--timeout=60s"],
      { seconds: 70 },
    );

    expect(await ceph("osd", "stat")).toMatchObject({ num_osds: 3, num_up_osds: 3 });
    expect(await namesOf("storageclasses")).toEqual(["ceph-block", "ceph-filesystem"]);
    const addresses = (await listObjects<Node>(namespace, "nodes")).flatMap(
      ({ status }) => status?.addresses ?? [],
    );
    const ofNodes = addresses
      .filter(({ type }) => type === "InternalIP")
      .map(({ address }) => address);
    expect([...(await monMap()).addresses.values()].sort()).toEqual(ofNodes.sort());
    const { mons } = await ceph<MonMap>("mon", "dump");
    expect(
      mons.flatMap(({ public_addrs }) => public_addrs.addrvec.map(({ type }) => type)),
    ).toEqual(["v2", "v2", "v2"]);
  });

  test("serves the dashboard: a browser logs in with the password in the Secret, and sees the cluster's health", async () => {
    const { fsid } = await ceph<CephStatus>("status");
    await eventually("the active mgr serves the dashboard", async () => {
      const page = await toolbox([
        "curl",
        "--silent",
        "--location",
        `http://rook-ceph-mgr-dashboard.${namespace}:7000`,
      ]);
      expect(page).toContain("<title>Ceph</title>");
    });
    await openDashboard(async (page) => {
      const evaluate = (expression: string) => page.evaluate(expression) as Promise<string>;
      await eventually("the page shows the cluster and its health", async () => {
        const text = await evaluate("document.body.innerText");
        expect(text).toContain(fsid);
        expect(text).toMatch(/\d Managers?/);
        const health = await evaluate(
          `document.querySelector('[aria-label="Status card"] [title^="HEALTH_"]')?.title ?? ""`,
        );
        expect(health).toBe((await ceph<{ status: string }>("health")).status);
      });
    });
  });

  test("is scraped by a real Prometheus, which evaluates the alert rules of the chart", async () => {
    const { spec } = await getObject<KubeObject & { readonly spec: unknown }>(
      namespace,
      "prometheusrule",
      "prometheus-ceph-rules",
    );
    const { ask } = (prometheus = await startPrometheus(spec));

    await eventually(
      "Prometheus has the metrics of three OSDs, and has evaluated the rules",
      async () => {
        const { result } = await ask<{ readonly result: readonly { readonly metric: object }[] }>(
          "query?query=ceph_osd_up",
        );
        expect(result).toHaveLength(3);
        expect(result[0]?.metric).toMatchObject({ cluster: namespace, job: "rook-ceph-mgr" });
        const { groups } = await ask<{
          readonly groups: readonly { readonly rules: readonly { readonly health: string }[] }[];
        }>("rules");
        expect([
          ...new Set(groups.flatMap(({ rules }) => rules.map(({ health }) => health))),
        ]).toEqual(["ok"]);
      },
    );
  });

  test("is upgraded by Helm without a restart, if nothing changes in the daemons", () => {
    const change = ["--set-json", "cephClusterSpec.storage.nearFullRatio=0.8"];
    return expectQuietUpgrade({
      operator: () =>
        helm([
          "upgrade",
          "rook-ceph",
          chart("rook-ceph"),
          "--set",
          "logLevel=DEBUG,csi.drivers.enabled=true",
        ]),
      cluster: () =>
        helm(["upgrade", "rook-ceph-cluster", chart("rook-ceph-cluster"), ...values, ...change]),
    });
  });

  test("is gone after helm uninstall, except for the CRDs", () => expectUninstalled());
});
