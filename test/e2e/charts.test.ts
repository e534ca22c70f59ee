import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { parse, stringify } from "yaml";
import type { ConfigMap } from "../../src/library/kube/kinds.ts";
import { prometheusRuleDefinition } from "../support/prometheus-rule-definition.ts";
import { serviceMonitorDefinition } from "../support/service-monitor-definition.ts";
import { ceph, toolbox } from "./support/ceph-cluster.ts";
import {
  expectQuietUpgrade,
  expectUninstalled,
  namesOf,
  waitForCharts,
} from "./support/chart-release.ts";
import { whenCrdsAreEstablished } from "./support/established.ts";
import { eventually } from "./support/eventually.ts";
import { helmPrograms } from "./support/helm.ts";
import { applyObjects, getObject, kubectl } from "./support/kubectl.ts";
import { namespace } from "./support/operator.ts";
import { commandsOf, filledIn, Reader } from "./support/reader.ts";
import { testCluster, top } from "./support/test-cluster.ts";

/**
 * The registry of the pages is the nodes' own store of images, which has the operator under this
 * name.
 */
const image = { "REGISTRY/jackdaw": "jackdaw/operator" };
/** Helm 4 applies on the server side, so it conflicts with each field that the operator owns. */
const program = { "helm ": `${helmPrograms[4]} ` };
/** The commands of a section: the first for the operator's chart, the second for the cluster's. */
const commandsIn = (page: string, section: string) =>
  commandsOf(page, section).flatMap((block) =>
    filledIn(block, { ...image, ...program })
      .trimEnd()
      .split("\n"),
  );

// long/home-cluster.test.ts uses Helm 3, and also has a browser and a Prometheus
describe("a cluster that Helm 4 installs", () => {
  let reader: Reader;
  const nodes: object[] = [];
  /** The values of the cluster, with the nodes' disks; `more` are further values. */
  const valuesWith = async (storage: object, more: object = {}): Promise<string> => {
    const values = parse(await readFile(join(top, "test/charts/home-cluster.yaml"), "utf8")) as {
      readonly cephClusterSpec: object;
    };
    const cephClusterSpec = {
      ...values.cephClusterSpec,
      storage: { useAllNodes: false, useAllDevices: false, nodes, ...storage },
    };
    return stringify({ ...values, ...more, cephClusterSpec });
  };

  beforeAll(async () => {
    await testCluster.up(3);
    reader = await Reader.create();
    for (const node of [1, 2, 3])
      nodes.push({ name: `node${node}`, devices: [{ name: await testCluster.addDisk(node) }] });
    await testCluster.loadImage(testCluster.operatorImage);
    await applyObjects(serviceMonitorDefinition, prometheusRuleDefinition);
    await whenCrdsAreEstablished();
  });

  afterAll(async () => {
    await reader.leave();
    await testCluster.down();
  });

  test("is Ready, with its StorageClasses, and serves the dashboard", async () => {
    // not with --wait: the image of ceph-csi-operator is not available here
    const [, installOperator = ""] = commandsIn(
      "docs/install/helm.md",
      "Install the operator chart",
    );
    const [installCluster = ""] = commandsIn("docs/install/helm.md", "Install the cluster chart");
    await reader.do(installOperator);
    await kubectl(
      ["rollout", "status", "-n", namespace, "deploy/rook-ceph-operator", "--timeout=120s"],
      { seconds: 130 },
    );
    await reader.write("my-values.yaml", await valuesWith({}));
    expect(await reader.do(installCluster)).toContain("get cephcluster");
    await waitForCharts();

    expect(await namesOf("storageclasses")).toEqual(["ceph-block", "ceph-filesystem"]);
    expect(await namesOf("drivers.csi.ceph.io")).toEqual([
      `${namespace}.cephfs.csi.ceph.com`,
      `${namespace}.rbd.csi.ceph.com`,
    ]);
    await kubectl([
      "rollout",
      "status",
      "-n",
      namespace,
      "deploy/rook-ceph-tools",
      "--timeout=60s",
    ]);
    await eventually("a browser finds the dashboard", async () => {
      const page = await toolbox([
        "curl",
        "--silent",
        "--location",
        `http://rook-ceph-mgr-dashboard.${namespace}:7000`,
      ]);
      expect(page).toContain("<title>Ceph</title>");
    });
    expect(await ceph("osd", "stat")).toMatchObject({ num_osds: 3, num_up_osds: 3 });
  });

  test("is upgraded by Helm without a restart, if nothing changes in the daemons", async () => {
    const [upgradeOperator = "", upgradeCluster = ""] = commandsIn(
      "docs/rook/move.md",
      "Move Helm releases",
    );
    await reader.write(
      "operator-values.yaml",
      stringify({ logLevel: "DEBUG", csi: { drivers: { enabled: true } } }),
    );
    // the operator has created the ConfigMap that the chart now contains, too
    const configOverride = "[client]\nrbd_cache = true\n";
    await reader.write(
      "cluster-values.yaml",
      await valuesWith({ nearFullRatio: 0.8 }, { configOverride }),
    );
    await expectQuietUpgrade({
      operator: () => reader.do(upgradeOperator),
      cluster: () => reader.do(upgradeCluster),
    });
    expect(
      (await getObject<ConfigMap>(namespace, "configmap", "rook-config-override")).data?.[
        "config"
      ]?.trim(),
    ).toBe(configOverride.trim());
  });

  test("is gone after helm uninstall, except for the CRDs, and the drivers and accounts after the documented commands", async () => {
    await expectUninstalled({ version: 4 });
    const blocks = commandsOf("docs/operate/uninstall.md", "If you installed the charts");
    for (const block of blocks.filter((each) => each.includes("serviceaccount")))
      await reader.do(block);

    expect(await namesOf("drivers.csi.ceph.io,operatorconfigs.csi.ceph.io")).toEqual([]);
    expect(
      (await namesOf("clusterroles,clusterrolebindings,roles,serviceaccounts")).filter((name) =>
        name.includes("ceph"),
      ),
    ).toEqual([]);
  });
});
