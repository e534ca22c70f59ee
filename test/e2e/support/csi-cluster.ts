import { csiImages } from "./csi-images.ts";
import { kernelNode } from "./kernel-node.ts";
import { testCluster } from "./test-cluster.ts";

/**
 * Starts Kubernetes with the images of the operator and the CSI drivers: nodes with a disk each, and the node with its own kernel, which alone
 * can mount volumes. Gives the `storage` of a CephCluster, because the operator uses loop devices only if the spec names them.
 */
export async function upWithCsiImages(count: number): Promise<object> {
  await testCluster.up(count);
  for (const tar of [testCluster.operatorImage, ...csiImages.archives]) await testCluster.loadImage(tar);
  const nodes = [];
  for (let node = 1; node <= count; node++)
    nodes.push({ name: `node${node}`, devices: [{ name: await testCluster.addDisk(node, "12G") }] });
  await kernelNode.up();
  await kernelNode.load(csiImages.archivesOfNode);
  return { useAllNodes: false, useAllDevices: false, nodes };
}

const onKernelNode = { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [kernelNode.name] }] };

/** For the spec of a Driver: its node plugin runs only where the kernel has the modules of Ceph. */
export const driverOnKernelNode = {
  nodePlugin: {
    tolerations: kernelNode.scheduling.tolerations,
    affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [onKernelNode] } } },
  },
};
