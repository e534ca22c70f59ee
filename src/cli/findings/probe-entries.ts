// The part of the catalog that only `jackdaw probe` reports, and when the status offers that
// command.

import { type Advice, advise, command } from "../../operator/daemons/trouble/advice.ts";

export const probeEntries = {
  NodesCutOff: {
    meaning: "No TCP connection is possible between two nodes, on a network that Ceph uses.",
    remedy:
      "Check the routes, the firewalls, the NetworkPolicies, and the CNI plugin's own policies and ports.",
  },
  LargePacketsLost: {
    meaning:
      "Small packets pass between two nodes, but large ones do not. The nodes and Pods remain ready, while Ceph hangs.",
    remedy:
      "Give the nodes, the switches and the tunnels between them the same MTU. If you change the MTU of Pods, restart Ceph's Pods.",
  },
  PortBlocked: {
    meaning:
      "A mon or an OSD is running, but one of its ports does not answer connections from a node or from the operator's network. If Ceph is not installed yet, a Pod of the probe listens on Ceph's ports in place of the daemons.",
    remedy: "In the firewalls, allow TCP connections to the ports 3300, 6789, and 6800 to 7568.",
  },
  PortTaken: {
    meaning:
      "Ceph is not installed yet, and another program on a node is using a port that the mons need.",
    remedy: "Stop that program, or do not run Ceph on the host network.",
  },
  ClocksDiffer: {
    meaning:
      "The clock of a node differs from the clocks of most other nodes. A node with a mon is compared with the other mons. On such a node, a difference of more than 50 ms is a warning, and 2 s or more is a fault. On other nodes, more than 2 s is a warning.",
    remedy: "Configure all nodes to use the same time servers.",
  },
  OpenFilesLimit: {
    meaning:
      "The limit for open files in a node's containers is too high or too low. A limit above 16 million can make a mon hang. A limit below 4096 is too low. If Rook is the operator, the command checks the soft limit. Jackdaw's daemons set their own soft limit, so only a low hard limit harms them.",
    remedy: "Set `LimitNOFILE` of the container runtime to 1048576.",
  },
  MonDiskFull: {
    meaning:
      "The disk of `dataDirHostPath` has little free space. By default, a mon warns when 30% is left, and stops when 5% is left.",
    remedy: "Free space on the disk of `dataDirHostPath`, or enlarge that disk.",
  },
  MonDiskSlow: {
    meaning: "The disk of `dataDirHostPath` takes 20 ms or more to sync a write of 4 KiB.",
    remedy: "Keep the mons' stores on an SSD that no busy program shares.",
  },
  DataDiffers: {
    meaning: "A node has mounted the probe's volume, but does not find what was written to it.",
    remedy:
      "Do not use this StorageClass for applications yet. Check the driver's `kubeletDirPath`.",
  },
  BucketUnusable: {
    meaning:
      "The probe could not create its bucket, upload an object, or download that object again.",
    remedy:
      "Check the CephObjectStore of the StorageClass. Also check that the operator serves [bucket claims](../s3/buckets.md).",
  },
  ProbePodFailed: {
    meaning: "A Pod of the probe does not start on a node, or does not answer.",
    remedy:
      "Check that the node can pull the image, that the image has `sh` and `python3`, and that you have permission to execute commands in Pods.",
  },
  ForeignVolumeBound: {
    meaning:
      "A PVC of the probe has bound a PersistentVolume that was not provisioned for it. The probe does not change the PVC or the PersistentVolume.",
    remedy:
      "Set the volume's reclaim policy to `Retain`, delete the PVC, and remove the volume's `claimRef`.",
  },
  ProbeNotRemoved: {
    meaning: "Some objects of the probe were not deleted within the time limit.",
    remedy:
      "Run `jackdaw status` to see what blocks their deletion. Then run `jackdaw probe --clean`.",
  },
} as const;

/** The problems whose cause may be in a node or in the network, where no look can see it. */
const suspects: readonly string[] = [
  "MonsCutOff",
  "MonsUnstable",
  "MonHangs",
  "NoQuorum",
  "OperatorCutOff",
  "DaemonNotInCeph",
  "PlacementGroupsPeering",
  "PlacementGroupsLaggy",
  "DriverHangs",
  "KernelModuleMissing",
  "MON_CLOCK_SKEW",
  "OSD_SLOW_PING_TIME_BACK",
  "OSD_SLOW_PING_TIME_FRONT",
  "OSD_UNREACHABLE",
  "SLOW_OPS",
];

/** The last step of the remedy, for a problem that suspects a node or the network. */
export function offerProbe(code: string, severity: string): Advice[] {
  if (!suspects.includes(code) || severity === "progress") return [];
  return [advise("to test the nodes and the network", command`jackdaw probe --no-volumes`)];
}
