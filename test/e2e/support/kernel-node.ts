import { join } from "node:path";
import { applyObjects } from "./kubectl.ts";
import { type RunOptions, run } from "./run.ts";
import { testCluster, top } from "./test-cluster.ts";

const script = join(top, "test/cluster/kernel-node");
/** Both guests have this taint. */
const toleration = { key: "kernel-node", operator: "Exists" };

export interface RebootOptions {
  /** Each disk comes back under another name of the kernel. */
  readonly shufflesDisks?: boolean;
  /** The bays whose disks are replaced by empty ones while the power is off. */
  readonly replacesDisks?: readonly number[];
}

function guest(which: 1 | 2, linux?: "6.12") {
  const name = which === 1 ? "kernel-node" : "kernel-node2";
  const number = 8 + 2 * which;
  const env = { KERNEL_NODE: String(which), ...(linux && { KERNEL_NODE_LINUX: linux }) };
  const linesOf = async (args: readonly string[], seconds = 600) =>
    (await run(script, args, { seconds, env })).split("\n").filter(Boolean);
  return {
    /** Of its Node. */
    name,
    /** Among the nodes of the test cluster. */
    number,
    address: `198.18.0.${10 + number}`,
    /** From here its own Pods get what it sends to their Services. */
    routerAddress: `198.18.0.${11 + number}`,

    /**
     * Joins the running test cluster, with empty disks of these sizes, and is Ready. It lacks
     * images that were loaded before.
     */
    up: (...sizes: string[]): Promise<string[]> => linesOf(["up", ...sizes], 900),

    /** Gives it the images of these tars. */
    load: (tars: readonly string[]): Promise<unknown> => linesOf(["load", ...tars], 1800),

    /** For a Pod's spec: it runs on this node. */
    scheduling: { nodeSelector: { "kubernetes.io/hostname": name }, tolerations: [toleration] },

    /**
     * Runs a script of bash as root, also without a network; gives its standard output, and rejects
     * at the first command that fails.
     */
    run: (text: string, options: RunOptions = {}): Promise<string> =>
      run(script, ["exec", "-i", "bash", "-euo", "pipefail", "-c", text], { ...options, env }),

    /** Cuts the power and leaves it off, or boots the node and waits until it is Ready. */
    setPower: (power: "off" | "on"): Promise<unknown> => linesOf([power]),

    /** Pulls its network cable, or puts it back. */
    setLink: (link: "down" | "up"): Promise<void> => testCluster.setLink(number, link),

    /** Stops or starts only its kubelet; its containers and mounts stay. */
    setKubelet: (verb: "stop" | "start"): Promise<unknown> => linesOf(["kubelet", verb]),

    /**
     * Cuts the power, and waits until the Node is Ready again; its Pods start later. Gives the new
     * disks.
     */
    reboot: ({
      shufflesDisks = false,
      replacesDisks = [],
    }: RebootOptions = {}): Promise<string[]> =>
      linesOf([
        "reboot",
        ...(shufflesDisks ? ["--shuffle-disks"] : []),
        ...replacesDisks.flatMap((bay) => ["--replace-disk", String(bay)]),
      ]),

    /** Plugs an empty disk into the next bay. */
    addDisk: async (size = "8G"): Promise<string> => (await linesOf(["disk", size])).join(),

    /**
     * Replaces a disk by an empty one while the node runs. Rejects if it is open, also for
     * device-mapper.
     */
    replaceDisk: async (bay: number): Promise<string> =>
      (await linesOf(["replace-disk", String(bay)])).join(),
  };
}

/** One of the two nodes with their own kernels. */
export type Guest = ReturnType<typeof guest>;

/** Like `kernelNode`, for what moves from one kernel to another. */
export const secondKernelNode: Guest = guest(2);

/** The same node as `kernelNode`, but its `up` boots Linux 6.12. */
export const olderKernelNode: Guest = guest(1, "6.12");

/**
 * The test cluster's node with a kernel of its own. Its disks are in bays from 0 on, and are given
 * as their links in `/dev/disk/by-id`. A replacement has another link there, and the same
 * `/dev/disk/by-path/bayN`. `testCluster.down` ends the node.
 */
export const kernelNode = {
  ...guest(1),

  /**
   * For a CephCluster's `placement`: OSDs tolerate the node's taint, which keeps all other Pods
   * away.
   */
  placement: { osd: { tolerations: [toleration] }, prepareosd: { tolerations: [toleration] } },

  /**
   * For a CephCluster's spec, to spare the node's one slow CPU: on a busy machine, a probe cannot
   * even start there within its time.
   */
  lightLoad: {
    crashCollector: { disable: true },
    healthCheck: { livenessProbe: { osd: { disabled: true } } },
  },

  /** The name that the kernel has for a disk now, such as `/dev/ubdb`. */
  kernelNameOf: async (disk: string): Promise<string> =>
    (await kernelNode.run(`realpath -e ${disk}`)).trim(),

  /**
   * Creates a StorageClass, and in it a local PersistentVolume of volumeMode Block for each disk,
   * named as the disk's link.
   */
  async offerVolumes(storageClassName: string, disks: readonly string[]): Promise<void> {
    const onNode = {
      matchExpressions: [
        { key: "kubernetes.io/hostname", operator: "In", values: [kernelNode.name] },
      ],
    };
    const storageClass = {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: storageClassName },
      provisioner: "kubernetes.io/no-provisioner",
      volumeBindingMode: "WaitForFirstConsumer",
    };
    const volumeOn = async (path: string) => ({
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: path.slice(path.lastIndexOf("/") + 1) },
      spec: {
        storageClassName,
        volumeMode: "Block",
        accessModes: ["ReadWriteOnce"],
        persistentVolumeReclaimPolicy: "Retain",
        capacity: { storage: (await kernelNode.run(`blockdev --getsize64 ${path}`)).trim() },
        local: { path },
        nodeAffinity: { required: { nodeSelectorTerms: [onNode] } },
      },
    });
    await applyObjects(storageClass, ...(await Promise.all(disks.map(volumeOn))));
  },
};

/**
 * Replaces the line `spec:` in a Pod's manifest, with its line breaks: the Pod runs on that node.
 */
export const specOnKernelNode = `
spec:
  nodeSelector: ${JSON.stringify(kernelNode.scheduling.nodeSelector)}
  tolerations: ${JSON.stringify(kernelNode.scheduling.tolerations)}
`;

/** For a Pod's spec: it runs on either node with its own kernel. */
export const onEitherKernelNode = {
  tolerations: [toleration],
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [
          {
            matchExpressions: [
              {
                key: "kubernetes.io/hostname",
                operator: "In",
                values: [kernelNode.name, secondKernelNode.name],
              },
            ],
          },
        ],
      },
    },
  },
};
