import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { parse } from "yaml";
import { csiImages } from "./csi-images.ts";
import { chart, helm } from "./helm.ts";
import { kernelNode } from "./kernel-node.ts";
import { kubectl } from "./kubectl.ts";
import { namespace } from "./operator.ts";
import { testCluster } from "./test-cluster.ts";

/**
 * Starts Kubernetes with the images of the operator and the CSI drivers: nodes with a disk each,
 * and the node with its own kernel, which alone can mount volumes. Gives the `storage` of a
 * CephCluster, because the operator uses loop devices only if the spec names them.
 */
export async function upWithCsiImages(count: number): Promise<object> {
  await testCluster.up(count);
  const nodes = [];
  for (let node = 1; node <= count; node++)
    nodes.push({
      name: `node${node}`,
      devices: [{ name: await testCluster.addDisk(node, "12G") }],
    });
  await addCsiImages();
  return { useAllNodes: false, useAllDevices: false, nodes };
}

/**
 * Gives the running nodes the images, and adds the node with its own kernel, with empty disks of
 * these sizes.
 */
export async function addCsiImages(...sizes: string[]): Promise<void> {
  for (const tar of [testCluster.operatorImage, ...csiImages.archives])
    await testCluster.loadImage(tar);
  await kernelNode.up(...sizes);
  await kernelNode.load(csiImages.archivesOfNode);
}

const onKernelNode = {
  matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [kernelNode.name] }],
};

/** For the spec of a Driver: its node plugin runs only where the kernel has the modules of Ceph. */
export const driverOnKernelNode = {
  nodePlugin: {
    tolerations: kernelNode.scheduling.tolerations,
    affinity: {
      nodeAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [onKernelNode] },
      },
    },
  },
};

/** Restricts the node plugins of the Drivers that the manifests have created in that way. */
export const keepDriversOnKernelNode = () => patchDrivers(driverOnKernelNode);

/** Changes the spec of the Drivers for RBD and CephFS. */
export async function patchDrivers(spec: object): Promise<void> {
  const patch = JSON.stringify({ spec });
  for (const driver of ["rbd", "cephfs"]) {
    const name = `drivers.csi.ceph.io/${namespace}.${driver}.csi.ceph.com`;
    await kubectl(["patch", "-n", namespace, name, "--type=merge", "-p", patch]);
  }
}

const little = { requests: { cpu: "10m", memory: "100Mi" }, limits: { memory: "2Gi" } };
const oneCopy = { failureDomain: "osd", replicated: { size: 1, requireSafeReplicaSize: false } };
const patient = { probe: { timeoutSeconds: 60, periodSeconds: 60 } };

/** Installs the chart with the operator and ceph-csi-operator; `flags` are Helm's. */
export const installOperator = (...flags: string[]) =>
  helm(["install", "rook-ceph", chart("rook-ceph"), "--create-namespace", "--wait", ...flags]);

/**
 * The values of the cluster's chart for one mon and one OSD, with the StorageClasses ceph-block,
 * ceph-filesystem and ceph-bucket.
 */
export async function smallClusterValues(storage: object, drivers: object = {}) {
  const defaults = parse(
    await readFile(join(chart("rook-ceph-cluster"), "values.yaml"), "utf8"),
  ) as Record<string, object[]>;
  const withSpec = (list: string, spec: object) => ({ [list]: [{ ...defaults[list]?.[0], spec }] });
  return {
    cephImage: { tag: (await testCluster.cephImage()).split(":")[1] },
    csi: {
      drivers: {
        defaults: { ...driverOnKernelNode, controllerPlugin: { replicas: 1 }, ...drivers },
      },
    },
    cephClusterSpec: {
      storage,
      placement: kernelNode.placement,
      mon: { count: 1 },
      mgr: { count: 1 },
      dashboard: { enabled: false },
      crashCollector: { disable: true },
      logCollector: { enabled: false },
      healthCheck: { livenessProbe: { osd: patient }, startupProbe: { osd: patient } },
      cephConfig: {
        global: {
          mon_data_avail_warn: "1",
          osd_memory_target: "1073741824",
          osd_pool_default_size: "1",
          osd_pool_default_pg_autoscale_mode: "off",
          osd_pool_default_pg_num: "4",
          mon_warn_on_pool_no_redundancy: "false",
        },
      },
      resources: {
        mon: little,
        mgr: little,
        osd: little,
        prepareosd: little,
        "cmd-reporter": little,
        cleanup: little,
      },
    },
    ...withSpec("cephBlockPools", oneCopy),
    ...withSpec("cephFileSystems", {
      metadataPool: oneCopy,
      dataPools: [{ name: "data0", ...oneCopy }],
      metadataServer: { activeCount: 1, resources: little },
    }),
    ...withSpec("cephObjectStores", {
      metadataPool: oneCopy,
      dataPool: oneCopy,
      gateway: { port: 80, instances: 1 },
    }),
  };
}

/** Installs the cluster's chart with these values. */
export async function installSmallCluster(storage: object, drivers: object = {}): Promise<void> {
  const values = await smallClusterValues(storage, drivers);
  await helm(["install", "rook-ceph-cluster", chart("rook-ceph-cluster"), "--values=-"], {
    input: JSON.stringify(values),
  });
}

/** Waits until the cluster of `installSmallCluster` and all its objects are Ready. */
export async function whenSmallClusterIsReady(): Promise<void> {
  const kinds =
    "cephcluster,cephblockpool,cephfilesystem,cephfilesystemsubvolumegroup,cephobjectstore";
  await kubectl(
    ["wait", "-n", namespace, "--for=condition=Ready", "--timeout=600s", kinds, "--all"],
    { seconds: 620 },
  );
}
