import { join } from "node:path";
import { applyObjects } from "./kubectl.ts";
import { type RunOptions, run } from "./run.ts";
import { top } from "./test-cluster.ts";

const name = "kernel-node";
const script = join(top, "test/cluster/kernel-node");
const toleration = { key: name, operator: "Exists" };

const linesOf = async (args: readonly string[], seconds = 600) => (await run(script, args, { seconds })).split("\n").filter(Boolean);

export interface RebootOptions {
  /** Each disk comes back under another name of the kernel. */
  readonly shufflesDisks?: boolean;
  /** The bays whose disks are replaced by empty ones while the power is off. */
  readonly replacesDisks?: readonly number[];
}

/**
 * The test cluster's node with a kernel of its own. Its disks are in bays from 0 on, and are given as their links in `/dev/disk/by-id`. A
 * replacement has another link there, and the same `/dev/disk/by-path/bayN`. `testCluster.down` ends the node.
 */
export const kernelNode = {
  /** Of its Node. */
  name,
  /** Among the nodes of the test cluster. */
  number: 10,
  address: "198.18.0.20",

  /** For a CephCluster's `placement`: OSDs tolerate the node's taint, which keeps all other Pods away. */
  placement: { osd: { tolerations: [toleration] }, prepareosd: { tolerations: [toleration] } },

  /** For a CephCluster's spec, to spare the node's one slow CPU: on a busy machine, a probe cannot even start there within its time. */
  lightLoad: { crashCollector: { disable: true }, healthCheck: { livenessProbe: { osd: { disabled: true } } } },

  /** Joins the running test cluster, with empty disks of these sizes, and is Ready. It lacks images that were loaded before. */
  up: (...sizes: string[]): Promise<string[]> => linesOf(["up", ...sizes], 900),

  /** Gives it the images of these tars. */
  load: (tars: readonly string[]): Promise<unknown> => linesOf(["load", ...tars], 1800),

  /** For a Pod's spec: it runs on this node. */
  scheduling: { nodeSelector: { "kubernetes.io/hostname": name }, tolerations: [toleration] },

  /** Runs a script of bash as root; gives its standard output, and rejects at the first command that fails. */
  run: (text: string, options: RunOptions = {}): Promise<string> =>
    run(script, ["exec", "-i", "bash", "-euo", "pipefail", "-c", text], options),

  /** Cuts the power, and waits until the Node is Ready again; its Pods start later. Gives the new disks. */
  reboot: ({ shufflesDisks = false, replacesDisks = [] }: RebootOptions = {}): Promise<string[]> =>
    linesOf(["reboot", ...(shufflesDisks ? ["--shuffle-disks"] : []), ...replacesDisks.flatMap((bay) => ["--replace-disk", String(bay)])]),

  /** Plugs an empty disk into the next bay. */
  addDisk: async (size = "8G"): Promise<string> => (await linesOf(["disk", size])).join(),

  /** Replaces a disk by an empty one while the node runs. Rejects if it is open, also for device-mapper. */
  replaceDisk: async (bay: number): Promise<string> => (await linesOf(["replace-disk", String(bay)])).join(),

  /** The name that the kernel has for a disk now, such as `/dev/ubdb`. */
  kernelNameOf: async (disk: string): Promise<string> => (await kernelNode.run(`realpath -e ${disk}`)).trim(),

  /** Creates a StorageClass, and in it a local PersistentVolume of volumeMode Block for each disk, named as the disk's link. */
  async offerVolumes(storageClassName: string, disks: readonly string[]): Promise<void> {
    const onNode = { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [name] }] };
    const storageClass = {
      ...{ apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name: storageClassName } },
      ...{ provisioner: "kubernetes.io/no-provisioner", volumeBindingMode: "WaitForFirstConsumer" },
    };
    const volumeOn = async (path: string) => ({
      ...{ apiVersion: "v1", kind: "PersistentVolume", metadata: { name: path.slice(path.lastIndexOf("/") + 1) } },
      spec: {
        ...{ storageClassName, volumeMode: "Block", accessModes: ["ReadWriteOnce"], persistentVolumeReclaimPolicy: "Retain" },
        capacity: { storage: (await kernelNode.run(`blockdev --getsize64 ${path}`)).trim() },
        local: { path },
        nodeAffinity: { required: { nodeSelectorTerms: [onNode] } },
      },
    });
    await applyObjects(storageClass, ...(await Promise.all(disks.map(volumeOn))));
  },
};
