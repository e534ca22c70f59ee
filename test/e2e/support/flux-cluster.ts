import { existsSync } from "node:fs";
import { smallClusterValues } from "./csi-cluster.ts";
import { csiImages } from "./csi-images.ts";
import { testCluster } from "./test-cluster.ts";

/**
 * Flux waits for the Deployments of the operator's release, so ceph-csi-operator must run, also
 * that of an earlier release.
 */
const csiOperators = [
  ...csiImages.archives.filter((file) => file.includes("/ceph-csi-operator-")),
  csiImages.formerCsiOperator,
];
for (const file of csiOperators)
  if (!existsSync(file))
    throw new Error(`${file} is missing; give CSI_IMAGES as for make e2e-group GROUP=csi`);

/**
 * Starts Kubernetes with a disk on each node, and with the images of the operator's release. Gives
 * values of the cluster's chart for a small Ceph on these disks, with a mon on each node. The
 * drivers get their Pods, but not their images.
 */
export async function upForFlux(count: number) {
  await testCluster.up(count);
  const nodes = [];
  for (let node = 1; node <= count; node++)
    nodes.push({ name: `node${node}`, devices: [{ name: await testCluster.addDisk(node) }] });
  for (const tar of [testCluster.operatorImage, ...csiOperators]) await testCluster.loadImage(tar);
  const storage = { useAllNodes: false, useAllDevices: false, deviceFilter: null, nodes };
  const values = await smallClusterValues(storage);
  const cephConfig = {
    global: { ...values.cephClusterSpec.cephConfig.global, osd_pool_default_size: String(count) },
  };
  // the startup probe for the node with its own kernel would add a minute to each start of an OSD
  const healthCheck = { livenessProbe: values.cephClusterSpec.healthCheck.livenessProbe };
  return {
    ...values,
    cephClusterSpec: { ...values.cephClusterSpec, mon: { count }, cephConfig, healthCheck },
    cephFileSystems: [],
    cephObjectStores: [],
  };
}
