// What a node's kernel lacks for a volume, by its version and by what the cluster and the volume
// ask for. It counts only after a mount has failed, because distributions add features to old
// kernels.

import { firstKernelWith, kernelLacks, kernelOf } from "../../../operator/cluster/for-commands.ts";
import { typeOf } from "../../../operator/csi/observe/volumes.ts";
import { named } from "../../../operator/daemons/lookups.ts";
import { advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { oldKernelFor } from "../../rules/kernels.ts";
import type { Observed } from "../observe.ts";
import { type Cause, causeFrom, nodeNameOf, parametersOf } from "./cause.ts";
import type { Wait } from "./waits.ts";

const nodeOf = ({ nodes }: Observed, wait: Wait) => named(nodes, nodeNameOf(wait))[0];

/** A kernel that lacks the type of a key refuses it at once, so a timeout has another cause. */
const refusesKey = /secret \S+ to kernel|map failed: \(22\)|mount error 22/;

/** The first need for which the kernel of the Pod's node is too old. */
export function oldKernelCause(seen: Observed, wait: Wait): Cause | undefined {
  const node = nodeOf(seen, wait);
  if (wait.stage !== "mount" || node === undefined) return undefined;
  const mount = { cluster: seen.cluster, driver: wait.driver, parameters: parametersOf(wait) };
  const hasOldKeys = seen.cluster?.status?.cephx?.csi?.keyType === "aes";
  const mayBeKey = !hasOldKeys && wait.failures.some(({ message }) => refusesKey.test(message));
  const found = oldKernelFor(node, mount, (_, feature) => feature === "aes256k" && !mayBeKey);
  return found && causeFrom(found);
}

/** The kernel has answered `Invalid argument`. */
export function refusalCause(seen: Observed, wait: Wait): Cause {
  const { mapOptions, kernelMountOptions } = parametersOf(wait);
  const isImage = typeOf(wait.driver) === "rbd";
  // the mountOptions of an image are for its file system, which comes after the mapping
  const options = (
    isImage ? [mapOptions ?? []] : [wait.volume?.spec?.mountOptions ?? [], kernelMountOptions ?? []]
  ).flat();
  const code = "KernelRefusesOptions";
  const edit = command`kubectl edit pv ${wait.volume?.metadata.name}`;
  if (!isImage && wait.volume?.spec?.mountOptions?.includes("discard")) {
    const help = [
      advise("remove it from mountOptions of the StorageClass, and of the volume", edit),
    ];
    return {
      code,
      because: "the volume has the mount option discard, which CephFS does not know",
      help,
    };
  }
  const has =
    options.length === 0
      ? "the volume has no options of its own"
      : `the volume has the options ${options.join(",")}`;
  const help = [
    advise(
      `dmesg on the node shows it. The node runs Linux ${kernelOf(nodeOf(seen, wait))}, and ${has}`,
    ),
  ];
  return (
    oldKernelCause(seen, wait) ?? {
      code,
      because: (name) => `the kernel of node ${name} refuses an option or the key`,
      help,
    }
  );
}

/** The kernel refuses a feature of an image, and no feature of its class explains that. */
export function featureCause(seen: Observed, wait: Wait): Cause {
  const because = (name: string) =>
    `the kernel of node ${name} does not have a feature of the image`;
  const disable = advise(
    "disable the feature that the error or dmesg shows with rbd feature disable, or use the mounter rbd-nbd; mirroring may need journaling",
  );
  if (!kernelLacks(nodeOf(seen, wait), "object-map"))
    return { code: "FeaturesRefused", because, help: [disable], isGuess: true };
  const update = advise(`update the kernel to ${firstKernelWith["object-map"]} or later`);
  return { code: "KernelTooOld", because, help: [update, disable] };
}
