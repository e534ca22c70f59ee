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
    helps:
      "if the objects are missing, import them. Otherwise, restore the network path to the mons that the message names",
  },
  ImportInvalid: {
    meaning:
      "the objects that you have imported from an external cluster do not work. One of these is the cause: an object has an invalid entry, the external cluster refuses the key, or the external cluster has a different fsid",
    helps: "correct the entry that the message names, or export and apply the objects again",
  },
  InvalidSpec: commonReasons.InvalidSpec,
  MissingRights: commonReasons.MissingRights,
  SpecNotSupported: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "the cluster is in stretch mode, but the spec no longer describes a stretch cluster. The operator does not support this change",
    helps: "restore `mon.stretchCluster`, or [leave stretch mode](../sites/stretch.md#limits)",
  },
  EnablingStretchMode: {
    meaning:
      "either the operator is enabling stretch mode, or it cannot do so because of the OSDs' zones or the existing pools",
    helps: "follow the message ([stretch clusters](../sites/stretch.md))",
  },
  IdentityMissing: {
    severity: "fault",
    meaning: "the Secret `rook-ceph-mon` is missing or damaged, but mons exist",
    helps:
      "restore the Secret from a backup, or run [`jackdaw recover`](../recover/cluster.md). The operator cannot re-create the cluster's fsid and keys",
  },
  DetectingVersion: {
    meaning:
      "a Job is detecting which Ceph version the image contains. Before an update, a Job also runs the image on each node that has daemons. If the cluster has no Deployments, Jobs also read its version from the mons' stores",
    helps:
      "if the message says that the Job's Pod has a problem, such as a failed image pull or failed scheduling, fix that problem",
  },
  UnsupportedVersion: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "the operator does not support the Ceph version in the image. It always refuses versions older than 18.2. Unless `allowUnsupported` is set, it also refuses versions newer than 21.2, versions that are known to damage data, and 18.2.0 to 18.2.3. The official images of 18.2.0 to 18.2.3 do not have Python 3.9",
    helps: "choose another image",
  },
  DowngradeRefused: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "the Ceph version in the image is older than the version that some daemons run, or that the mons' stores have. The operator changes nothing, and each daemon keeps its version",
    helps:
      "set the newer image again, even if it was Helm or Flux that rolled the image back during an update. To try a downgrade within one major version anyway, set `allowUnsupported: true`",
  },
  UpgradeRefused: {
    meaning:
      "the update cannot start. One of these is the cause: (1) Ceph's health is `HEALTH_ERR`. (2) The update would skip more than one major version. (3) Ceph's setting `require_osd_release` still allows OSDs of a version that is too old, or Ceph does not report this setting. (4) This update is known to fail, or to lose data. (5) The new major version comes only from the Helm chart's default image. (6) The image is the chart's default, the cluster has no Deployments, and no mon store shows its version",
    helps:
      "fix the problem that the message describes. If the update would skip too many versions, update in two steps. If the version comes from the chart's default image, set the chart's value `cephImage.tag`",
  },
  NotEnoughNodes: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "too few nodes can run a mon. Either there are fewer suitable nodes than `mon.count`, or no node is available for a mon that has to move. A mon has to move if the spec no longer allows it on its node, or if it has the annotation `mon.rook.io/replace`. The message says why each of the other nodes is unsuitable",
    helps:
      "add nodes, lower `mon.count`, set `mon.allowMultiplePerNode: true`, or change the field that the message names",
  },
  NodeDrained: {
    meaning:
      "a node is cordoned, so the daemons that can run only on that node are down. This reason also appears if Ceph refuses to remove the flag `noout` after a drain",
    helps:
      "finish the maintenance, and `kubectl uncordon` the node. The message says which daemons are down, and since when. It also says until when Ceph leaves their data in place ([troubleshooting](../troubleshoot/stuck.md))",
  },
  StartingMons: {
    meaning:
      "not every mon is in quorum, a new mon is joining, or Ceph does not answer, so that [the quorum is unknown](../troubleshoot/daemons.md#the-quorum-is-unknown)",
    helps:
      "the message names the mon, its node and its problem. It also says when the operator will replace the mon if the mon does not come back",
  },
  UpdatingMons: {
    meaning: "the operator updates the mons one by one, to a new image or a new Pod template",
    helps:
      "the message says what the update of the next mon is waiting for. If the message describes a problem, fix it",
  },
  ReplacingMon: {
    meaning:
      "a new mon is joining to replace [another mon](../develop/safety.md#mons). One of these is the cause: the old mon is lost, it has the annotation `mon.rook.io/replace`, or its network or node no longer matches the spec",
    helps: "you do not need to do anything, unless the message describes a problem of the new mon",
  },
  RemovingMon: {
    meaning: "there is one mon too many, and the operator removes it",
    helps:
      "you do not need to do anything. If the removal is waiting, the message names the mon that has to join the quorum first",
  },
  MonFailoverBlocked: {
    severity: "fault",
    meaning:
      "a mon is lost, and the operator cannot replace it. Either no node can run a new mon, or the mons have no majority",
    helps:
      "the message says why each node cannot run a new mon. If the mons have no majority, bring mons back or restore the quorum ([troubleshooting](../troubleshoot/daemons.md))",
  },
  NetworkChangeBlocked: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "`spec.network` was changed, but the operator cannot replace the mons because no node can take a new one; the mons and the cluster keep running",
    helps:
      "follow the message, which says why each node cannot run a new mon. Alternatively, revert `spec.network`",
  },
  CephUnreachable: {
    meaning:
      "there are two cases. In the first, a Secret with a key is missing, and the operator cannot restore the key from Ceph because the mons do not answer. In the second, the mons refuse the admin key",
    helps:
      "if the mons do not answer, bring them back. If they refuse the admin key, run `jackdaw recover`",
  },
  ConfiguringCeph: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "Ceph's configuration is not complete. Either Ceph refuses a value in `cephConfig`, or a Secret in `cephConfigFromSecret` is missing. If the affected option is in the section `global` or `osd`, the operator creates no OSD until you fix that option",
    helps: "correct the value, or create the Secret, that the message names",
  },
  CreatingCSIKeys: {
    meaning:
      "the mons refuse to create keys of the type that the CSI drivers need. They do so for some seconds after that type was allowed",
    helps:
      "wait. If the reason remains for minutes, check that `security.cephx.allowedCiphers` and `cephConfig` allow the type in `security.cephx.csi.keyType`",
  },
  StartingMgrs: {
    meaning:
      "the mgrs are not ready. One of these is the cause: no mgr is active, a mgr has not started in its current Pod yet, or a module is loading",
    helps: "the message names the mgr and its problem",
  },
  UpdatingMgrs: {
    meaning: "the operator updates the mgrs one by one, the active mgr last",
    helps:
      "the message says what the update of the next mgr is waiting for. If the message describes a problem, fix it",
  },
  RotatingKeys: {
    meaning:
      "the operator is rotating keys, as `security.cephx` requests. The daemons restart in the same order as during an update",
    helps: "wait. The message says which keys are not rotated yet",
  },
  PreparingOSDs: {
    meaning: "a Job inspects a node's devices or a PVC",
    helps: "if the Job has failed, the message says why. The operator retries after 30 s",
  },
  StorageNotSupported: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "an encrypted device set needs `security.kms`, but that field is invalid, or specifies a provider other than Vault. The operator creates no OSD in this device set, and keeps the existing OSDs",
    helps: "correct the field that the message names",
  },
  DaemonsNotSupported: commonReasons.DaemonsNotSupported,
  DevicesRefused: {
    severity: "fault",
    meaning: "a device or node that the spec names cannot be used",
    helps:
      "the message gives the reason for each device or node. The operator inspects a device again after 10 minutes. To inspect it immediately, delete the Job `rook-ceph-osd-prepare-<node>`",
  },
  NoUsableDevices: {
    severity: "fault",
    meaning:
      "the spec selects devices, but the operator cannot use any. Either the spec selects no node, or no selected device is empty",
    helps:
      "attach an empty disk of at least 5 GiB. The message says why each node or device is not used, or which field is missing",
  },
  RemovingOSDs: {
    meaning:
      "the operator replaces, removes or migrates an OSD on request; the message says how many PGs are left to move",
    helps:
      "wait. To cancel, remove the annotation or the confirmation with which you requested the operation, before the OSD is destroyed",
  },
  StartingOSDs: {
    meaning:
      "an OSD is not both `up` and `in`, and the operator is waiting for that OSD. One of these is the cause: the OSD is new, Ceph has not marked it `out` yet, or a replica is missing",
    helps: "the message names the OSD, its node and its problem",
  },
  UpdatingOSDs: {
    meaning:
      "the operator is updating the OSDs in batches. All OSDs of a batch are in the same failure domain",
    helps:
      "the message says what the update of the next OSD is waiting for. If the message describes a problem, fix it",
  },
  UpdatingOtherDaemons: {
    meaning:
      "the mons, mgrs and OSDs run the new image, so the CephCluster is Ready. The daemons of other resources, such as MDSs and RGWs, are still being updated. Only the condition `Progressing` has this reason",
    helps: "wait. The resources of these daemons say what their update is waiting for",
  },
  StartingCrashCollectors: {
    meaning:
      "a crash collector is starting, in a new cluster or at the end of an update. If a crash collector restarts later or cannot run, the cluster is still Ready, and its status message describes the problem",
    helps: "wait",
  },
  StartingLogCollectors: {
    meaning: "a log collector is starting. The rules of `StartingCrashCollectors` also apply here",
    helps: "wait",
  },
  StartingExporters: {
    meaning: "an exporter is starting. The rules of `StartingCrashCollectors` also apply here",
    helps: "wait",
  },
  ...profileReasons,
  Deleting: {
    meaning:
      "the operator deletes the cluster's daemons and, if `cleanupPolicy.confirmation` is set, its data",
    helps: "the message says what the deletion is waiting for",
  },
  NamespaceTaken: {
    meaning:
      "the namespace already contains another CephCluster; the operator creates nothing for the CephCluster that has this condition",
    helps: "create the second CephCluster in another namespace",
  },
  DataDirTaken: {
    meaning:
      "another CephCluster uses the same or an overlapping `dataDirHostPath`; the operator creates nothing for the CephCluster that has this condition",
    helps: "if this CephCluster is new, delete it, and create it again with another directory",
  },
  FormerClusterGoing: {
    meaning: "Kubernetes is still deleting the objects of an earlier CephCluster in this namespace",
    helps:
      "wait. If the deletion does not finish, remove the finalizer from the object that the message names",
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
      "`DeletionIsBlocked=True`: other `ceph.rook.io` objects in the namespace depend on the CephCluster; the message lists and counts them",
    helps: `${cancelDeletion}. Delete the listed objects only if nobody needs their data. Until then, the cluster keeps serving them`,
  },
  VolumesExist: {
    meaning:
      "`DeletionIsBlocked=True`: PersistentVolumes store their data in the cluster; the message lists them",
    helps: `${cancelDeletion}. Continue only if nobody needs the data of these volumes. In that case, delete their Pods, their PersistentVolumeClaims and the Released volumes, or set \`cleanupPolicy.allowUninstallWithVolumes: true\``,
  },
  DependentsUnknown: {
    meaning:
      "the operator cannot find out from the API server whether other objects depend on the cluster, so `DeletionIsBlocked` is `True`. If the operator also cannot find out whether the clean-up has started, `DeletionIsBlocked` is `Unknown`. The operator then does nothing until the API server answers",
    helps:
      "read the API server's error in the message. Often, the operator's permissions (`manifests/common.yaml`) are from an older version of the operator",
  },
  ObjectHasNoDependents: commonReasons.ObjectHasNoDependents,
} as const satisfies Meanings;

export type DeletionReason = keyof typeof deletionReasons;

/** Reasons of events on the CephCluster. */
export const clusterEvents = {
  ...commonEvents,
  DeviceRefused: {
    type: "Warning",
    meaning: "the operator did not use a device; the message says which device, and why",
    helps: "–",
  },
  SelectionOverridden: {
    type: "Warning",
    meaning:
      "a field of `storage` selects no device, because another field takes precedence; the message names both",
    helps: "remove whichever of the two fields you do not want",
  },
  MonAdded: {
    type: "Normal",
    meaning:
      "the operator added a mon because `mon.count` requests more mons, or to replace another mon",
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
      "read the API server's error in the message. Often, the operator's permissions (`manifests/common.yaml`) are from an older version of the operator",
  },
  OSDDestroyed: {
    type: "Normal",
    meaning: "the operator destroyed an OSD on request, and wiped its disk or deleted its PVCs",
    helps: "swap the disk",
  },
  OSDMoved: {
    type: "Normal",
    meaning:
      "the operator starts an OSD on another node, because the OSD's disk is now in that node. Ceph then moves data",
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
      "Ceph refuses the clients of a [dead node](../troubleshoot/dead-nodes.md), and the operator has marked the node as out of service",
    helps: "repair the node, and boot it",
  },
  NodeUnfenced: {
    type: "Normal",
    meaning: "a fenced node has rebooted, and Ceph accepts its clients again",
    helps: "–",
  },
  EvenMonCount: {
    type: "Warning",
    meaning:
      "`mon.count` is even. Such a cluster tolerates no more failures than a cluster with one mon fewer",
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
    meaning:
      "the operator could not remove the cluster's data from a node, because the node no longer exists",
    helps: "–",
  },
  CleanedUp: {
    type: "Normal",
    meaning:
      "the operator has cleaned a node. The message lists the wiped devices and the removed directories. The operator sends one event for each node, after all nodes are clean",
    helps: "–",
  },
} as const satisfies EventMeanings;

export type EventReason = keyof typeof clusterEvents;

/** An event about a CephCluster. */
export interface ClusterEvent extends EventNote {
  readonly reason: EventReason;
}
