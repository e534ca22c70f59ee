// Helm 4 at work on a cluster that clients use.

import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Pod } from "../../../src/library/kube/kinds.ts";
import { prometheusRuleDefinition } from "../../support/prometheus-rule-definition.ts";
import { serviceMonitorDefinition } from "../../support/service-monitor-definition.ts";
import { ceph, readCephCluster } from "../support/ceph-cluster.ts";
import { homeValues, namesOf, waitForCharts } from "../support/chart-release.ts";
import { downOsds, drain } from "../support/drains.ts";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { eventually } from "../support/eventually.ts";
import { endFileLoad, startFileLoad } from "../support/file-load.ts";
import { fuseClient } from "../support/fuse-client.ts";
import { chart, helm } from "../support/helm.ts";
import { applyObjects, kubectl, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { commandsOf, Reader } from "../support/reader.ts";
import { testCluster } from "../support/test-cluster.ts";

const helm4 = (...args: string[]) => helm(args, { version: 4 });
const clusterRelease = ["rook-ceph-cluster", chart("rook-ceph-cluster")];

async function installOperator(): Promise<void> {
  await helm4("install", "rook-ceph", chart("rook-ceph"), "--create-namespace");
  await kubectl(
    ["rollout", "status", "-n", namespace, "deploy/rook-ceph-operator", "--timeout=120s"],
    { seconds: 130 },
  );
}

const daemonPods = async () =>
  (await listObjects<Pod>(namespace, "pods", "ceph_daemon_type in (mon,mgr,osd,mds)"))
    .map(({ metadata }) => metadata.name ?? "")
    .sort();

describe("a cluster of the charts", () => {
  beforeAll(async () => {
    await testCluster.up(3);
    const nodes = [];
    for (const node of [1, 2, 3])
      nodes.push({ name: `node${node}`, devices: [{ name: await testCluster.addDisk(node) }] });
    await testCluster.loadImage(testCluster.operatorImage);
    await applyObjects(serviceMonitorDefinition, prometheusRuleDefinition);
    await whenCrdsAreEstablished();
    await installOperator();
    await helm4(
      "install",
      ...clusterRelease,
      ...homeValues({ useAllNodes: false, devicePathFilter: "", nodes }),
    );
    await waitForCharts();
  }, 600_000);

  afterAll(() => testCluster.down());

  test("keeps the rotated keys of the drivers in an upgrade, also if the values ask for aes again", async () => {
    const [rotation = ""] = commandsOf("docs/operate/keys.md", "The CSI drivers");
    const reader = await Reader.create();
    await reader.do(rotation).finally(() => reader.leave());
    const rotated = { keyGeneration: 2, keyType: "aes256k" };

    await helm4("upgrade", ...clusterRelease, "--reset-then-reuse-values");
    expect(await readCephCluster()).toMatchObject({
      spec: { security: { cephx: { csi: rotated } } },
      status: { cephx: { csi: rotated } },
    });

    const weaker = "--set=cephClusterSpec.security.cephx.csi.keyType=aes";
    await helm4("upgrade", ...clusterRelease, "--reuse-values", weaker, "--force-conflicts");
    await eventually("the operator has seen the values", async () => {
      const { metadata, status } = await readCephCluster();
      expect([status?.observedGeneration, status?.phase]).toEqual([metadata.generation, "Ready"]);
    });
    expect((await readCephCluster()).status).toMatchObject({ cephx: { csi: rotated } });
  });

  test("serves a mounted file system through a drain while the operator's chart is uninstalled", async () => {
    await fuseClient.start();
    await startFileLoad("ceph-filesystem");
    const [client] = await listObjects<Pod>(namespace, "pods", "app=rook-direct-mount");
    const node = client?.spec?.nodeName === "node1" ? "node2" : "node1";
    // Helm deletes the permissions while the operator still stops, and rights.test.ts accepts no
    // refused request
    await operator.scale(0);
    await helm4("uninstall", "rook-ceph");
    expect(await namesOf("serviceaccounts")).not.toContain("rook-ceph-system");

    await drain(node, 120);
    await eventually("the node's OSD is down", async () =>
      expect(await downOsds()).toHaveLength(1),
    );
    await kubectl(["uncordon", node]);

    await eventually(
      "the evicted daemons are back",
      async () => {
        expect(await downOsds()).toEqual([]);
        expect((await ceph<{ quorum: number[] }>("quorum_status")).quorum).toHaveLength(3);
        const pods = await listObjects<Pod>(namespace, "pods", "ceph_daemon_type in (mgr,mds)");
        expect(pods.filter(({ status }) => status?.phase === "Running")).toHaveLength(4);
      },
      { seconds: 180 },
    );
    const before = await daemonPods();
    await installOperator();
    await helm4(
      "upgrade",
      ...clusterRelease,
      "--reuse-values",
      "--set=cephClusterSpec.storage.nearFullRatio=0.8",
    );
    await eventually(
      "the new operator has applied the change",
      async () =>
        expect(await ceph("osd", "dump")).toMatchObject({ nearfull_ratio: expect.closeTo(0.8) }),
      { seconds: 180 },
    );
    await waitForCharts();

    expect(await daemonPods()).toEqual(before);
    const load = await endFileLoad();
    process.stdout.write(`${JSON.stringify(load)}\n`);
    expect(load).toMatchObject({ errors: [], bad: [] });
  }, 600_000);
});
