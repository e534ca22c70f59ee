import type { EventNote } from "../../../library/runtime/index.ts";
import { profileReasons } from "../../csi/configure/reasons.ts";
import { healthReasons } from "../../reconciler/health/reasons.ts";
import { commonEvents, commonReasons } from "../../reconciler/status/common-reasons.ts";
import type { EventMeanings, Meanings } from "../../reconciler/status/meanings.ts";

/** Reasons of the conditions `Ready` and `Progressing`. */
export const clusterReasons = {
  ClusterCreated: { meaning: "the cluster matches the spec", helps: "–" },
  ClusterConnected: { meaning: "the external cluster answers", helps: "–" },
  ClusterConnecting: {
    meaning:
      "the objects of an [external cluster](../sites/external.md) are not imported yet, or its mons do not answer",
    helps: "import them, or restore the network path to the mons that the message names",
  },
  ImportInvalid: {
    meaning:
      "an imported object of an external cluster has an invalid entry, or the cluster refuses the key, or it has another fsid",
    helps: "correct the entry that the message names, or export and apply the objects again",
  },
  InvalidSpec: commonReasons.InvalidSpec,
  MissingRights: commonReasons.MissingRights,
  SpecNotSupported: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "the spec requests a change that the operator does not support: it no longer describes a cluster that is in stretch mode",
    helps: "restore `mon.stretchCluster`, or [leave stretch mode](../sites/stretch.md#limits)",
  },
  EnablingStretchMode: {
    meaning:
      "the operator enables stretch mode, or the zones of the OSDs or the existing pools do not allow it",
    helps: "follow the message ([stretch clusters](../sites/stretch.md))",
  },
  IdentityMissing: {
    severity: "fault",
    meaning: "the Secret `rook-ceph-mon` is missing or damaged, but mons exist",
    helps:
      "restore the Secret from a backup, or run [`jackdaw recover`](../recover/cluster.md): the operator cannot re-create fsid and keys",
  },
  DetectingVersion: {
    meaning:
      "a Job detects which Ceph version the image contains; before an update, one also runs the image on each node with daemons",
    helps: "if the message names a problem of the Pod (image pull, scheduling), fix it",
  },
  UnsupportedVersion: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "the image contains a Ceph version older than 18.2; or, without `allowUnsupported`, one that is newer than 20.2, known to damage data, or from 18.2.0 to 18.2.3, whose official images do not have Python 3.9",
    helps: "choose another image",
  },
  DowngradeRefused: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "the image contains an older Ceph version than some daemons run; the operator changes nothing, and each daemon keeps its version",
    helps:
      "set the newer image again, also if Helm or Flux has rolled it back during an update; within one release, `allowUnsupported` tries the downgrade anyway",
  },
  UpgradeRefused: {
    meaning:
      "the update cannot start: Ceph's health is HEALTH_ERR, the update would skip more than one release, Ceph still allows OSDs of a release that is too old (`require_osd_release`) or does not report that, this update is known to fail, or only the Helm chart's default image asks for a new major version",
    helps:
      "fix what the message names, update in two steps, or set the chart's value `cephImage.tag`",
  },
  NotEnoughNodes: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "fewer nodes than `mon.count` can take a mon, or none can take a mon that the spec no longer allows on its node, or that has the annotation `mon.rook.io/replace`; the message names the reason for each other node",
    helps:
      "add nodes, lower `mon.count`, set `mon.allowMultiplePerNode`, or change the field that the message names",
  },
  NodeDrained: {
    meaning:
      "a node is cordoned, and daemons that cannot run elsewhere are down; or Ceph refuses to remove the flag `noout` after a drain",
    helps:
      "finish the maintenance and `kubectl uncordon` the node; the message says which daemons are down, since when, and until when Ceph leaves their data in place ([troubleshooting](../troubleshoot/stuck.md))",
  },
  StartingMons: {
    meaning: "not every mon is in quorum, or a new mon is joining",
    helps:
      "the message names the mon, its node and its problem, and when the operator replaces it unless it comes back",
  },
  UpdatingMons: {
    meaning: "the operator updates the mons one by one, to a new image or a new Pod template",
    helps:
      "the message says what the next mon waits for; fix the problem that it names, if there is one",
  },
  ReplacingMon: {
    meaning:
      "a mon is lost, has the annotation `mon.rook.io/replace`, or uses another network or node than the spec now requests ([mons](../develop/safety.md#mons)); a new mon is joining to replace it",
    helps: "nothing, unless the message names a problem of the new mon",
  },
  RemovingMon: {
    meaning: "there is one mon too many, and the operator removes it",
    helps:
      "nothing; if the removal waits, the message names the mon that has to join the quorum first",
  },
  MonFailoverBlocked: {
    severity: "fault",
    meaning: "a mon is lost, but no node can take a new one, or the mons have no majority",
    helps:
      "the message names the reason for each node; without a majority, bring mons back or restore the quorum ([troubleshooting](../troubleshoot/daemons.md))",
  },
  NetworkChangeBlocked: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "`spec.network` was changed, but the operator cannot replace the mons because no node can take a new one; the mons and the cluster keep running",
    helps: "follow the message, which names the reason for each node; or revert `spec.network`",
  },
  CephUnreachable: {
    meaning:
      "a Secret with a key is missing, and the operator can only restore the key from Ceph, whose mons do not answer; or the mons refuse the admin key",
    helps: "bring the mons back; if they refuse the key, run `jackdaw recover`",
  },
  ConfiguringCeph: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "Ceph refuses a value in `cephConfig`, or a Secret in `cephConfigFromSecret` is missing; if the option is in section `global` or `osd`, the operator creates no OSD meanwhile. Or the mons do not yet create keys for the CSI drivers",
    helps:
      "correct the value or create the Secret that the message names; for the keys, wait some seconds",
  },
  StartingMgrs: {
    meaning: "no mgr is active, a mgr has not run with its present Pod yet, or a module is loading",
    helps: "the message names the mgr and its problem",
  },
  UpdatingMgrs: {
    meaning: "the operator updates the mgrs one by one, the active mgr last",
    helps:
      "the message says what the next mgr waits for; fix the problem that it names, if there is one",
  },
  RotatingKeys: {
    meaning:
      "the operator replaces the keys that `security.cephx` requests; daemons restart in the order of an update",
    helps: "wait; the message says which keys are left",
  },
  PreparingOSDs: {
    meaning: "a Job inspects a node's devices or a PVC",
    helps: "if it failed, the message says why; the operator retries after 30 s",
  },
  StorageNotSupported: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "an encrypted device set needs `security.kms`, which is invalid or names a provider other than Vault; the operator creates no OSD there and keeps existing ones",
    helps: "correct the field that the message names",
  },
  DaemonsNotSupported: commonReasons.DaemonsNotSupported,
  DevicesRefused: {
    severity: "fault",
    meaning: "a device or node that the spec names cannot be used",
    helps:
      "the message names the reason for each; the operator inspects a device again after 10 minutes, or immediately if you delete its Job `rook-ceph-osd-prepare-<node>`",
  },
  NoUsableDevices: {
    severity: "fault",
    meaning: "the spec selects devices, but no node, or no empty device",
    helps:
      "attach an empty disk of at least 5 GiB; the message names the reason for each node or device, or the missing field",
  },
  RemovingOSDs: {
    meaning:
      "the operator replaces, removes or migrates an OSD on request; the message says how many PGs are left to move",
    helps: "wait; to cancel, remove the annotation or the confirmation before the OSD is destroyed",
  },
  StartingOSDs: {
    meaning:
      "an OSD is not up and in: it is new, Ceph has yet to mark it out, or a replica is missing",
    helps: "the message names the OSD, its node and its problem",
  },
  UpdatingOSDs: {
    meaning: "the operator updates the OSDs in batches of one failure domain",
    helps:
      "the message says what the next OSD waits for; fix the problem that it names, if there is one",
  },
  StartingCrashCollectors: {
    meaning:
      "a crash collector is starting, in a new cluster or at the end of an update; one that restarts later or cannot run does not keep the cluster from Ready, whose message names the problem",
    helps: "wait",
  },
  StartingLogCollectors: {
    meaning: "a log collector is starting; as for StartingCrashCollectors",
    helps: "wait",
  },
  StartingExporters: {
    meaning: "an exporter is starting; as for StartingCrashCollectors",
    helps: "wait",
  },
  ...profileReasons,
  Deleting: {
    meaning:
      "the operator deletes the cluster's daemons and, if `cleanupPolicy.confirmation` is set, its data",
    helps: "the message names what it waits for",
  },
  NamespaceTaken: {
    meaning:
      "the namespace already contains another CephCluster; the operator creates nothing for this one",
    helps: "create it in another namespace",
  },
  DataDirTaken: {
    meaning:
      "another CephCluster uses the same or an overlapping `dataDirHostPath`; the operator creates nothing for this one",
    helps: "if this CephCluster is new, delete it, and create it again with another directory",
  },
  FormerClusterGoing: {
    meaning: "Kubernetes is still deleting the objects of an earlier CephCluster in this namespace",
    helps: "wait; if this persists, remove the finalizer from the object that the message names",
  },
  ClientsPaused: healthReasons.ClientsPaused,
  PlacementGroupsInactive: healthReasons.PlacementGroupsInactive,
  OSDsFull: healthReasons.OSDsFull,
  NotReconciled: commonReasons.NotReconciled,
  StepFailed: commonReasons.StepFailed,
} as const satisfies Meanings;

export type ConditionReason = keyof typeof clusterReasons;

const cancelDeletion =
  "if the deletion is a mistake, delete nothing else, and [cancel it](../recover/cancel-a-deletion.md)";

/** Reasons of the conditions `Deleting` and `DeletionIsBlocked`. */
export const deletionReasons = {
  ClusterDeleting: { meaning: "`Deleting=True`: a user has deleted the CephCluster", helps: "–" },
  // unlike PersistentVolumes, see VolumesExist
  ObjectHasDependents: {
    meaning:
      "`DeletionIsBlocked=True`: other ceph.rook.io objects in its namespace depend on it; the message lists and counts them",
    helps: `${cancelDeletion}; delete them only if nobody needs their data; the cluster serves them meanwhile`,
  },
  VolumesExist: {
    meaning:
      "`DeletionIsBlocked=True`: PersistentVolumes store their data in the cluster; the message lists them",
    helps: `${cancelDeletion}; only if nobody needs their data, delete their Pods, their PersistentVolumeClaims and the Released volumes, or set \`cleanupPolicy.allowUninstallWithVolumes\``,
  },
  DependentsUnknown: {
    meaning:
      "`DeletionIsBlocked=True`: the API server does not tell whether other objects depend on the cluster. `Unknown`: it does not tell either whether the clean-up has started, and the operator does nothing until it does",
    helps:
      "see the API server's error in the message: often the permissions are older than the operator (manifests/common.yaml)",
  },
  ObjectHasNoDependents: commonReasons.ObjectHasNoDependents,
} as const satisfies Meanings;

export type DeletionReason = keyof typeof deletionReasons;

/** Reasons of events on the CephCluster. */
export const clusterEvents = {
  ...commonEvents,
  DeviceRefused: {
    type: "Warning",
    meaning: "the operator did not use a device; the message says which and why",
    helps: "–",
  },
  SelectionOverridden: {
    type: "Warning",
    meaning:
      "a field of `storage` selects no device, because another field takes precedence; the message names both",
    helps: "remove the field that you do not mean",
  },
  MonAdded: {
    type: "Normal",
    meaning: "the operator added a mon because `mon.count` requests more, or to replace one",
    helps: "–",
  },
  MonFailover: {
    type: "Warning",
    meaning: "a mon is lost; the message says since when, and which mon replaces it",
    helps: "–",
  },
  MonRemoved: { type: "Normal", meaning: "the operator removes a mon from the monmap", helps: "–" },
  ActiveMonsOutdated: {
    type: "Warning",
    meaning:
      "the operator cannot read or update the EndpointSlices that Rook has left for the DNS name `rook-ceph-active-mons`",
    helps:
      "see the API server's error in the message: often the permissions are older than the operator (manifests/common.yaml)",
  },
  OSDDestroyed: {
    type: "Normal",
    meaning: "the operator destroyed an OSD on request, and wiped its disk or deleted its PVCs",
    helps: "swap the disk",
  },
  OSDMoved: {
    type: "Normal",
    meaning: "the operator starts an OSD on the node that has its disk now, and Ceph moves data",
    helps: "wait until Ceph has moved the data",
  },
  OSDRemoved: {
    type: "Warning",
    meaning: "the operator removed a dead OSD, because `removeOSDsIfOutAndSafeToRemove` is set",
    helps: "replace the disk",
  },
  NodeFenced: {
    type: "Warning",
    meaning:
      "Ceph refuses the clients of a [dead node](../troubleshoot/dead-nodes.md), and the operator has taken it out of service",
    helps: "repair the node, and boot it",
  },
  NodeUnfenced: {
    type: "Normal",
    meaning: "a fenced node has rebooted, and Ceph accepts its clients again",
    helps: "–",
  },
  EvenMonCount: {
    type: "Warning",
    meaning: "`mon.count` is even, which tolerates no more failures than one mon less",
    helps: "–",
  },
  InvalidSpec: { type: "Warning", meaning: "a field of the spec has an invalid value", helps: "–" },
  Deleting: { type: "Normal", meaning: "nothing blocks the deletion any more", helps: "–" },
  VolumesExist: {
    type: "Warning",
    meaning: "the deletion waits for the volumes that the message names",
    helps: "–",
  },
  DependentsUnknown: {
    type: "Warning",
    meaning: "the deletion waits because the operator cannot determine what depends on the cluster",
    helps: "–",
  },
  CleanupSkipped: {
    type: "Warning",
    meaning: "a node could not be cleaned because it no longer exists",
    helps: "–",
  },
  CleanedUp: {
    type: "Normal",
    meaning:
      "a node was cleaned; the message lists wiped devices and removed directories; one event for each node, once all are clean",
    helps: "–",
  },
} as const satisfies EventMeanings;

export type EventReason = keyof typeof clusterEvents;

/** An event about a CephCluster. */
export interface ClusterEvent extends EventNote {
  readonly reason: EventReason;
}
