import { expect } from "@jest/globals";
import {
  cephCluster,
  deployToolbox,
  patchCephCluster,
  readCephCluster,
  toolbox,
  waitForReady,
} from "./ceph-cluster.ts";
import { eventually } from "./eventually.ts";
import { applyObjects } from "./kubectl.ts";
import { namespace, operator } from "./operator.ts";
import { testCluster } from "./test-cluster.ts";

/**
 * Three nodes with a mon, an OSD and, two of them, an mgr each, of Ceph 18.2, and a pool for
 * clients. `conf` is its first ceph.conf.
 */
export async function createOldCluster(
  image: string,
  pool: string,
  conf?: string,
  { mons = 3, mgrs = 2 } = {},
): Promise<void> {
  await testCluster.up(3);
  const devices = {
    node1: [await testCluster.addDisk(1)],
    node2: [await testCluster.addDisk(2)],
    node3: [await testCluster.addDisk(3)],
  };
  await operator.deploy();
  const override = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "rook-config-override", namespace },
    data: { config: conf },
  };
  if (conf !== undefined) await applyObjects(override);
  const cluster = await cephCluster({ mons, mgrs, devices });
  // Debian's build of 18.2 has neither a dashboard nor the mgr's module crash
  const cephConfig = { global: { mon_data_avail_warn: "1", osd_memory_target: "1073741824" } };
  Object.assign(cluster.spec, {
    cephVersion: { image },
    dashboard: { enabled: false },
    cephConfig,
  });
  await applyObjects(cluster);
  await waitForReady(300);
  await deployToolbox();
  await toolbox(["ceph", "osd", "pool", "create", pool, "16"]);
  await toolbox(["ceph", "osd", "pool", "application", "enable", pool, "rados"]);
}

/** As a user changes the image. */
export function setImage(image: string): Promise<void> {
  return patchCephCluster({ cephVersion: { image } });
}

/** Until the cluster is Ready at this version. */
export function waitForVersion(version: string, seconds = 300): Promise<void> {
  return eventually(
    `the cluster is Ready at ${version}`,
    async () => {
      const { metadata, status } = await readCephCluster();
      const ready = status?.conditions?.find((c) => c.type === "Ready");
      expect([status?.observedGeneration, ready?.status, ready?.message]).toEqual([
        metadata.generation,
        "True",
        expect.anything(),
      ]);
      expect(status?.["version"]).toMatchObject({ version: `${version}-0` });
    },
    { seconds },
  );
}
