import type { KubeObject, Node, Stored } from "../../library/kube/index.ts";
import { CephCluster, isExternal } from "../api/ceph-cluster/ceph-cluster.ts";
import { withDefaults } from "../api/ceph-cluster/defaults.ts";
import type { StorageClass } from "../api/object-bucket-claim/storage-class.ts";
import { sayObjects } from "../text.ts";
import { driverOf } from "./class-rules.ts";
import { clusterSpecOf, type HazardFacts, type HazardFinding, type HazardRules } from "./hazard.ts";

/** The first Linux that marks only reads for the nearest OSD. Older series may get the fix too. */
const firstSafeKernel = "7.3.4";

/** The hazards of the options with which kernels mount volumes. */
export const mountRules = {
  ReadAffinityLosesWrites: {
    kinds: ["CephCluster"],
    under: "both",
    level: "warning",
    needs: "object",
    meaning: `With \`csi.readAffinity\`, Linux before ${firstSafeKernel} sends writes to CephFS in a form that the OSDs of Ceph 21 refuse. The application sees no error, but its files contain zeros.`,
    remedy:
      "If the upgrade to Ceph 21 has not begun, first keep or set the previous image, because the upgrade begins as soon as read affinity is off. Turn off `csi.readAffinity`, and then mount all CephFS volumes again, for example by draining each node. Accept the hazard only if you use no CephFS, or if the kernels of all nodes have the fix, which is commit d6c7a5fcd088 of Linux.",
    find: writesLostToReadAffinity,
  },
  MountModeRefused: {
    kinds: ["CephCluster", "StorageClass"],
    under: "jackdaw",
    level: "warning",
    needs: "object",
    meaning:
      "The mount option `ms_mode` does not fit `network.connections` of the CephCluster, so volumes cannot be mounted. The option can be in the CephCluster, in a StorageClass, or in the CSI driver's settings.",
    remedy:
      "Remove `ms_mode`, because the operator sets the mode that fits. To keep a mode for msgr2, set `network.connections.requireMsgr2: true` instead; that restarts all daemons.",
    find: refusedModes,
  },
} as const satisfies HazardRules;

/** The nodes whose kernels are too old for read affinity with Ceph 21, or have an unknown version. */
export function nodesUnfitForReadAffinity(nodes: readonly Stored<Node>[]): string[] {
  const hasFix = ({ status }: Node) => {
    const [version] = /^\d+\.\d+\.\d+/.exec(status?.nodeInfo?.kernelVersion ?? "") ?? [];
    return (version?.localeCompare(firstSafeKernel, "en", { numeric: true }) ?? -1) >= 0;
  };
  return nodes.flatMap((node) => (hasFix(node) ? [] : node.metadata.name)).sort();
}

function writesLostToReadAffinity(cluster: KubeObject, facts: HazardFacts): HazardFinding[] {
  const { cephVersion, unfitForReadAffinity: nodes } = facts;
  const isOn = clusterSpecOf(cluster).csi?.readAffinity?.enabled === true;
  if (!isOn || cephVersion === undefined || cephVersion.major < 21 || nodes?.length === 0)
    return [];
  const where = nodes === undefined ? "" : `, as on ${sayObjects(nodes)}`;
  const message = `with csi.readAffinity, Ceph 21 loses the writes to CephFS of Linux before ${firstSafeKernel}${where} (https://github.com/ceph/ceph/pull/67459); turn csi.readAffinity off, and then mount all CephFS volumes again; if the upgrade has not begun, first set the previous image, and keep it until you have done both`;
  return [{ field: "spec.csi.readAffinity.enabled", message }];
}

/** Mount options, and where a user has written them. */
interface MountSetting {
  readonly field: string;
  readonly where: string;
  readonly options: string | undefined;
  readonly isForRbd?: boolean;
}

function settingsOf(object: KubeObject, { driverMountMode }: HazardFacts): MountSetting[] {
  if (object.kind === CephCluster.kind) {
    const where = "csi.cephfs.kernelMountOptions";
    const options = clusterSpecOf(object).csi?.cephfs?.kernelMountOptions;
    const field = `spec.${where}`;
    // the options of the CephCluster replace those of the driver
    if (options || driverMountMode === undefined) return [{ field, where, options }];
    const ofDriver = "kernelMountOptions of the CephFS Driver or of its OperatorConfig";
    return [{ field, where: ofDriver, options: `ms_mode=${driverMountMode}` }];
  }
  const storageClass = object as StorageClass;
  const { parameters = {}, mountOptions } = storageClass;
  const inClass = (field: string, options: string | undefined) => ({
    field,
    where: `${field} of StorageClass ${object.metadata.name}`,
    options,
  });
  const driver = driverOf(storageClass);
  if (driver === "rbd")
    return [{ ...inClass("parameters.mapOptions", parameters["mapOptions"]), isForRbd: true }];
  if (driver !== "cephfs") return [];
  return [
    inClass("parameters.kernelMountOptions", parameters["kernelMountOptions"]),
    inClass("mountOptions", mountOptions?.toString()),
  ];
}

function refusedModes(object: KubeObject, facts: HazardFacts): HazardFinding[] {
  const { cluster } = facts;
  // only its provider knows the ports of an external cluster
  if (cluster === undefined || isExternal(cluster)) return [];
  return settingsOf(object, facts).flatMap(({ field, where, options = "", isForRbd = false }) => {
    const [, mode] = /(?:^|[,:;\s])ms_mode=([\w-]+)/.exec(options) ?? [];
    const why = mode === undefined ? undefined : whyRefused(mode, cluster, isForRbd);
    if (why === undefined) return [];
    return { field, message: `${where} has ms_mode=${mode}, so no volume can be mounted: ${why}` };
  });
}

/** RBD finds the port for its mode in the mons' map. CephFS gets the port from the operator. */
function whyRefused(mode: string, cluster: CephCluster, isForRbd: boolean): string | undefined {
  const { requiresMsgr2, isEncrypted } = withDefaults({
    network: cluster.spec.network ?? {},
  }).network;
  if (mode === "legacy")
    return requiresMsgr2 ? "the cluster allows only msgr2; remove ms_mode" : undefined;
  if (mode === "crc" && isEncrypted)
    return "the cluster allows only encrypted connections; remove ms_mode";
  if (requiresMsgr2 || isForRbd) return undefined;
  return "that mode needs the mons' port for msgr2, which the driver gets only with network.connections.requireMsgr2; remove ms_mode, or set that field";
}
