// A cluster of Ceph 18 loses all its Deployments, while its spec has the chart's default image of 20.

import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Deployment, Job } from "../../../src/library/kube/kinds.ts";
import {
  cephCluster,
  clusterFindings,
  clusterName,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, kubectl, listObjects } from "../support/kubectl.ts";
import { type LocalVolumes, localClasses, offerLocalVolumes } from "../support/local-volumes.ts";
import { namespace, operator } from "../support/operator.ts";
import { testCluster } from "../support/test-cluster.ts";
import { setImage, waitForVersion } from "../support/upgrade.ts";

const claim = {
  storageClassName: localClasses.folders,
  resources: { requests: { storage: "1Gi" } },
};

const scaleOperator = (replicas: number) =>
  kubectl(["scale", "-n", namespace, "deploy/rook-ceph-operator", `--replicas=${replicas}`]);

async function namesOf(resource: "deployments" | "jobs"): Promise<string[]> {
  const objects = await listObjects<Deployment | Job>(namespace, resource);
  return objects.map(({ metadata }) => metadata.name ?? "");
}

/** Deletes what a deletion of the CephCluster in the foreground deletes, as far as Pods need it. */
async function loseWorkloads(): Promise<void> {
  await scaleOperator(0);
  await kubectl(["wait", "-n", namespace, "--for=delete", "pod", "-l", "app=rook-ceph-operator"]);
  const owned = ["deployments,jobs", "-l", `rook_cluster=${namespace}`, "--cascade=foreground"];
  await kubectl(["delete", "-n", namespace, ...owned], { seconds: 120 });
  await kubectl(["delete", "-n", namespace, "secret", "rook-ceph-config"]);
}

describe.each([
  ["in a folder", {}],
  ["on a PVC", { volumeClaimTemplate: { spec: claim } }],
])("a cluster without Deployments, with its mon %s,", (_where, monStorage) => {
  let volumes: LocalVolumes | undefined;

  beforeAll(async () => {
    await testCluster.up(1);
    await operator.deploy();
    const devices = { node1: [await testCluster.addDisk(1)] };
    volumes = await offerLocalVolumes([1], 1);
    const cluster = await cephCluster({ mons: 1, mgrs: 1, devices });
    // Debian's build of 18.2 has neither a dashboard nor the mgr's module crash
    Object.assign(cluster.spec, {
      cephVersion: { image: await testCluster.cephImage("trixie") },
      mon: { count: 1, ...monStorage },
      dashboard: { enabled: false },
      cephConfig: { global: { mon_data_avail_warn: "1", osd_pool_default_size: "1" } },
    });
    await applyObjects(cluster);
    await waitForReady();
  }, 400_000);

  afterAll(async () => {
    try {
      await volumes?.release();
    } finally {
      await testCluster.down();
    }
  });

  test("refuses the chart's default image, and starts with the one that it had", async () => {
    const newer = await testCluster.cephImage("sid");
    await loseWorkloads();
    const mark = `ceph.rook.io/default-image=${newer}`;
    await kubectl(["annotate", "-n", namespace, "cephcluster", clusterName, mark]);
    await setImage(newer);
    await scaleOperator(1);

    await eventually("the status names the release of the store", async () => {
      expect(await clusterFindings()).toMatch(/last ran Ceph 18, .*cephImage\.tag/);
    });
    expect(await namesOf("deployments")).toEqual(["rook-ceph-operator"]);

    await setImage(await testCluster.cephImage("trixie"));
    await waitForVersion(await testCluster.cephVersion("trixie"));
    expect((await namesOf("jobs")).filter((name) => name.includes("mon-release"))).toEqual([]);
  }, 500_000);
});
