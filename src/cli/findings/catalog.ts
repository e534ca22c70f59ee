// Every problem that the commands find in a cluster. `make manifests` writes
// docs/reference/codes.md from this table, so its texts are Markdown.

import { hazardRules } from "../../operator/hazards/find-hazards.ts";
import { daemonEntries } from "./daemon-entries.ts";
import { probeEntries } from "./probe-entries.ts";
import { snapshotEntries } from "./snapshot-entries.ts";

/** What the manual says about a problem, in whole sentences. */
interface Entry {
  readonly meaning: string;
  readonly remedy: string;
}

/** The problems by their codes, under the headings of the manual. Users' scripts match these codes. */
export const catalog = {
  "The command and the operator": {
    Incomplete: {
      meaning:
        "The command could not read something, because you do not have a permission, or because a request has failed. It lists what it has not checked.",
      remedy: "Ask for the permissions that it lists, or try again.",
    },
    ClusterMissing: {
      meaning: "The namespace has no CephCluster.",
      remedy: "Choose another namespace with `-n`, or [create a cluster](../install/kubectl.md).",
    },
    HealthOutdated: {
      meaning:
        "The operator's last look at an external cluster is 15 minutes overdue, so nothing shows how that cluster is now. This is a fault under Rook, and a warning if the command finds no operator.",
      remedy: "Run `ceph status` on the provider, and read the operator's log.",
    },
    OperatorDown: {
      meaning:
        "The operator does not run, or does not renew its Lease. Ceph keeps running, but nothing is repaired, and the status of every object is stale. While Kubernetes replaces its Pod without an error, this is progress for 5 minutes.",
      remedy: "Repair or start its Deployment.",
    },
    OperatorCutOff: {
      meaning:
        "Ceph does not answer the operator: the mons have had a quorum for 5 minutes without an answer to Rook, or an external cluster gives none.",
      remedy: "Check the network path from the operator's Pod to the mons, on ports 3300 and 6789.",
    },
    OperatorFailing: {
      meaning:
        "Rook has logged the same error for 3 minutes, or has given up a mgr module or the ServiceMonitor, and no status shows it. This is a warning.",
      remedy: "Read the error, and the operator's log around it.",
    },
    ClusterUnattended: {
      meaning:
        "Rook runs, but its check of this cluster is 15 minutes overdue. An operator in another namespace may watch only its own.",
      remedy: "Check `ROOK_CURRENT_NAMESPACE_ONLY`, or restart the operator.",
    },
    UpdateUnfinished: {
      meaning:
        "Rook has left daemons on another version of itself or of Ceph for 15 minutes. The details have the taints of their nodes, and Rook's reason. Under Jackdaw, daemons still wait for the image that the mons have; that is progress for 15 minutes.",
      remedy: "Under Rook, remove the obstacle, and restart the operator. Under Jackdaw, wait.",
    },
    Recovering: {
      meaning: "`jackdaw recover` has begun a recovery, and has stopped daemons for it.",
      remedy: "Run [`jackdaw recover`](../recover/cluster.md) until it ends.",
    },
    ShutDown: {
      meaning: "`jackdaw shutdown` has stopped the cluster.",
      remedy: "Run [`jackdaw start`](../operate/shutdown.md).",
    },
    NamespaceBeingDeleted: {
      meaning: "Kubernetes is deleting the cluster's namespace.",
      remedy:
        "Follow the remedy before you do anything else, and see [A deleted namespace](../recover/cancel-a-deletion.md#a-deleted-namespace).",
    },
    StoppedByDeletion: {
      meaning:
        "The CephCluster is being deleted, and Kubernetes has already deleted its daemons, although pools, other objects or volumes still need them. A deletion in the foreground does this, for example when Argo CD prunes the CephCluster.",
      remedy: "If the deletion is a mistake, [cancel it](../recover/cancel-a-deletion.md).",
    },
    ClaimsBeingDeleted: {
      meaning: "The PVCs of mons or OSDs are deleted, and only their Pods keep them.",
      remedy: "Restart nothing until their volumes have the reclaim policy `Retain`.",
    },
  },
  Objects: {
    NotObserved: {
      meaning: "The operator has not seen the last change of an object yet.",
      remedy: "Wait. If it lasts, check that the operator watches that namespace.",
    },
    Progressing: {
      meaning: "Rook works on an object. After 15 minutes without progress, this is a fault.",
      remedy: "Read the message, and what Rook's log says about the object.",
    },
    ReconcileFailed: {
      meaning:
        "Rook's last pass over an object has failed. The error is from the object's conditions or events, or else from the operator's log.",
      remedy: "Correct what the error names. Rook tries again by itself.",
    },
    ClassUnusable: {
      meaning:
        "A bucket claim waits, because its StorageClass names a store that does not exist, or a provisioner that is not Rook's.",
      remedy: "Create the StorageClass again with the right values.",
    },
    AtRisk: {
      meaning: "The status of an object warns of a danger to data or access.",
      remedy: "Do what the warning says.",
    },
    Remark: {
      meaning: "An object is Ready, and its status has a remark. This is a note.",
      remedy: "Nothing is necessary.",
    },
    CertificateExpired: {
      meaning:
        "The certificate of a store's RGWs has expired, so S3 clients reject their HTTPS connections. This is an outage, unless the certificate's Secret has the key `insecureSkipVerify`.",
      remedy:
        "Renew the certificate. If cert-manager issues it, find out why the renewal has failed. If Rook is the operator, restart the RGWs afterwards.",
    },
    CertificateExpiring: {
      meaning:
        "The certificate of a store's RGWs has less than 14 days and less than a sixth of its life left. Once Jackdaw's operator warns of it, the code is `AtRisk`.",
      remedy:
        "Renew the certificate. If cert-manager issues it, find out why the renewal has failed. If Rook is the operator, restart the RGWs afterwards.",
    },
    CertificateNotLoaded: {
      meaning:
        "An RGW started before the certificate in its Secret was issued, so it probably serves the previous certificate. Rook does not restart it.",
      remedy: "Restart the RGWs.",
    },
    MirroringUnwell: {
      meaning:
        "Ceph reports that the mirroring of a pool or RADOS namespace is unhealthy, or Jackdaw has found a copy that is far older than its schedule, or an image that neither cluster copies. While images only sync, or no image is mirrored, this is a note.",
      remedy:
        "Check the CephRBDMirror of the cluster that receives the images, and its connection to the source.",
    },
  },
  "Nodes and Pods": {
    NodeNotReady: {
      meaning: "A node with daemons or volumes of the cluster is not ready.",
      remedy: "Bring it back, or see [Dead nodes](../troubleshoot/dead-nodes.md).",
    },
    NodeInMaintenance: {
      meaning:
        "Evicted daemons wait for a cordoned node, which may be off. This is progress, or an outage if clients are stopped. It turns into the fault `DaemonDown` or `NodeNotReady` after `osdMaintenanceTimeout`, or if the node is lost before its daemons and volumes have left it.",
      remedy:
        "Stop no other node, and uncordon this one when its maintenance is over. In an outage, bring it back now.",
    },
    NodeUnwell: {
      meaning:
        "A node with Ceph daemons is short of disk space, memory or process IDs, or has no network. Or a node that has only agents and drivers has been lost for 10 minutes.",
      remedy: "Repair the node before the kubelet evicts Pods.",
    },
    HostnameChanged: {
      meaning:
        "A node's label `kubernetes.io/hostname` has changed. Its mons and OSDs still run, but select the previous value, so their next Pods will find no node.",
      remedy: "Restore the label before you restart them.",
    },
    DaemonDown: {
      meaning:
        "The Pod of a daemon cannot run, although its node does. The problem has the container's last errors, or the probe that restarts it. For a crash of Ceph, it has the assertion or the signal, and says whether an update came before.",
      remedy: "Correct what the error names.",
    },
    DaemonStarting: {
      meaning:
        "The Pod of a daemon is not ready, and Kubernetes reports no error. A probe may fail in the first 90 s. After 15 minutes, this is a fault.",
      remedy: "Wait, and then read the Pod's events and log.",
    },
    PodRestarting: {
      meaning:
        "A Pod is ready, but has restarted 3 times, last within 30 minutes, or was OOMKilled within 3 days. This is a fault or an outage while Ceph waits for a daemon that keeps restarting.",
      remedy: "Correct what has ended it.",
    },
    PodEvicted: {
      meaning:
        "A kubelet has evicted the Pod of a daemon within the last hour, because its node lacked memory or disk space. The daemon may run again.",
      remedy: "Free resources on that node, and give the daemons requests and a priority class.",
    },
    PodFailing: {
      meaning:
        "A Pod or Job of Ceph, Rook or the drivers that is not a daemon has been failing for 2 minutes, or has not been ready for 10 minutes. The command reports a failed Job, and an evicted Pod without a ready successor, for one day. If a standby provisioner cannot be scheduled, the severity is only `NOTE`.",
      remedy:
        "Correct what the error names. Delete an evicted Pod or a failed Job that you have dealt with.",
    },
    PodsRefused: {
      meaning:
        "Kubernetes refuses the Pods of a Deployment or a DaemonSet. For a driver, this is a fault.",
      remedy: "Correct the policy, quota or service account that the error names.",
    },
    RepeatedWarning: {
      meaning:
        "Kubernetes keeps warning of a Pod that is ready, or Rook of an object that is Ready.",
      remedy: "Correct what the event names.",
    },
    DrainBlocked: {
      meaning:
        "A PodDisruptionBudget keeps daemons on a cordoned node. The problem names the daemons that have exhausted the PodDisruptionBudget for 5 minutes.",
      remedy: "Bring these daemons back, or follow the remedy to continue the drain.",
    },
  },
  Mons: {
    AdminKeyRefused: {
      meaning:
        "The mons have a quorum, and refuse the admin key in the Secret `rook-ceph-mon`, as after a restore of etcd from before a rotation.",
      remedy: "Run [`jackdaw recover`](../recover/cluster.md).",
    },
    NoQuorum: {
      meaning: "The mons have no quorum, so clients stop.",
      remedy:
        "Bring mons back. If most are permanently lost, run [`jackdaw recover`](../recover/cluster.md).",
    },
    CephUnreachable: {
      meaning:
        "Most mons run, but Ceph has not answered the command within 7 s. For 30 s after the Pod of a mon was replaced, this is progress. The figures then are from the CephCluster's status. As the reason of an object, it is a fault once all of Ceph has been well for 2 minutes: the operator then cannot reach the OSDs or gateways.",
      remedy: "Read the logs of the mons, and check the network between their nodes.",
    },
    MonsCutOff: {
      meaning:
        "Mons have run for 5 minutes, and their logs show that they do not reach each other, or that requests do not reach them.",
      remedy: "Check the firewalls, the Pod network and the MTU.",
    },
    MonsUnstable: {
      meaning:
        "Mons get no answer from others that keep restarting or failing their probes. A probe uses no network, so the cause is in those mons or their nodes.",
      remedy: "Read their logs, and check their use of the CPU, and their disks.",
    },
    MonHangs: {
      meaning: "A mon has not noticed that the quorum continues without it.",
      remedy: "Check its use of the CPU, and its disk.",
    },
    MonStoreOld: {
      meaning:
        "The only mon of a new cluster looks for other mons, because it has found the store of an earlier cluster.",
      remedy:
        "Get that cluster back with [`jackdaw recover`](../recover/new-kubernetes.md). Empty the directory only if nobody needs its data.",
    },
    MonServiceWrong: {
      meaning: "The Service of a mon is missing, or does not have the address of that mon.",
      remedy:
        "If another Service has taken the address, delete that Service. Under Rook, create the mon's Service again, with the mon's address as its `clusterIP`.",
    },
    MonFamilyWrong: {
      meaning:
        "Under Rook, mons do not answer, and the first address of their Pods is not of `network.ipFamily`.",
      remedy: "Let the Pod network assign that family first.",
    },
    MonAddressesChanged: {
      meaning: "Most mons are on the host network of nodes that have new addresses.",
      remedy:
        "See [All nodes have new addresses](../troubleshoot/daemons.md#all-nodes-have-new-addresses).",
    },
    IdentityLost: {
      meaning:
        "Under Rook, mons run, but their Secret or their list of endpoints is gone. Rook may begin a new cluster.",
      remedy: "Restart nothing, and run `jackdaw recover`.",
    },
    EndpointsBeingDeleted: {
      meaning:
        "Under Rook, the ConfigMap `rook-ceph-mon-endpoints` is being deleted. In a new cluster, it is left from an earlier one.",
      remedy: "Save it and the Secret `rook-ceph-mon` before you remove a finalizer.",
    },
  },
  "OSDs and other daemons": daemonEntries,
  Data: {
    ClientsPaused: {
      meaning: "A user has stopped all reads and writes with `ceph osd set pause`.",
      remedy: "Run `ceph osd unset pause`.",
    },
    PlacementGroupsInactive: {
      meaning:
        "Placement groups do not serve, so their clients wait. If they find too few OSDs, the problem names the root, device class or failure domains that are missing for the pool's CRUSH rule. It is a fault if no mgr reports on them while enough OSDs are down to stop some.",
      remedy:
        "Bring back the OSDs that are down, or add what the rule needs. If all OSDs are up and keep peering, check the network between them.",
    },
    PlacementGroupsPeering: {
      meaning: "Placement groups have only just become inactive, as after the start of an OSD.",
      remedy: "Wait.",
    },
    PlacementGroupsLaggy: {
      meaning:
        "The OSDs of placement groups answer each other late, so reads wait. This is a fault unless OSDs have come or gone in the last minute.",
      remedy:
        "Check the network, load and clocks of their nodes. If they remain laggy on a new OSD, run `ceph pg repeer PG` for one of them; the operator does that in pools with one replica.",
    },
    DiskSlow: {
      meaning:
        "A disk is persistently far slower than the other disks of its class, and writes wait for it.",
      remedy:
        "Check the load of its node, a CPU limit, its SMART data and its write cache, before you replace it.",
    },
    DisksSlow: {
      meaning:
        "Most or all disks of a class that show a latency are persistently slow, so none stands out.",
      remedy:
        "Find the busy PVC with `jackdaw volumes --io`. If the load is low, check the listed disks.",
    },
    DiskFailing: {
      meaning: "The disk of an OSD has failed its SMART self-assessment.",
      remedy:
        "Replace it. `jackdaw capacity --without` says whether other disks can take its replicas.",
    },
    DiskWorn: {
      meaning: "A disk has used at least 90% of the writes for which it is rated.",
      remedy:
        "Plan its replacement. `jackdaw capacity --without` says whether other disks can take its replicas.",
    },
    ObjectsUnfound: {
      meaning: "Ceph knows of objects that no OSD that is up has.",
      remedy: "Bring back the OSDs that are down.",
    },
    DataDegraded: {
      meaning: "Replicas are missing, because OSDs are down.",
      remedy: "Bring these OSDs back.",
    },
    RestoringCopies: {
      meaning:
        "Placement groups are missing replicas, and nothing is known to keep Ceph from restoring them.",
      remedy: "Stop no node until it has ended.",
    },
    CopiesNotRestored: {
      meaning:
        "Placement groups are missing replicas, and a flag, a lack of space or a lack of OSDs keeps Ceph from restoring them.",
      remedy: "Remove the flag, or add disks.",
    },
    DataMisplaced: {
      meaning:
        "Placement groups have all their replicas, but remain remapped, because CRUSH finds too few OSDs for them.",
      remedy: "Add what the pool's rule needs.",
    },
    OSDsFull: {
      meaning:
        "An OSD is full, and Ceph blocks the writes to its pools. If only some OSDs are full, the problem compares their use, PGs and weight with the others.",
      remedy: "Add OSDs, or [get space back](../disks/free-space.md).",
    },
    OSDsNearlyFull: {
      meaning: "An OSD will soon be full.",
      remedy: "Add OSDs, or [get space back](../disks/free-space.md).",
    },
    PoolQuotaReached: {
      meaning: "A pool has reached its quota, and Ceph blocks its writes.",
      remedy: "Raise `quotas` in the pool's spec, or [get space back](../disks/free-space.md).",
    },
    PrimariesMoved: {
      meaning:
        "The OSD map has entries in `pg_upmap_primaries`, which Linux ignores. So volumes that a kernel mounts can hang.",
      remedy:
        "Set the balancer mode to `upmap`. Then remove each `pg_upmap_primary` entry that `ceph osd dump` lists, with the command that the message names. See also [ReadBalancer](#readbalancer).",
    },
    RootsOverlap: {
      meaning: "The autoscaler skips pools, because only some pools have a device class.",
      remedy: "Give every pool a device class.",
    },
  },
  Hazards: hazardRules,
  "CSI drivers": {
    DriverMissing: {
      meaning: "A StorageClass of the cluster refers to a driver that is not installed.",
      remedy: "[Install the drivers](../install/drivers.md).",
    },
    DriverDown: {
      meaning:
        "A driver has no Pods, or Pods of a driver or of ceph-csi-operator cannot run. A Pod gets 2 minutes to recover, unless an application waits for it. While another provisioner is ready, this is a warning.",
      remedy: "Correct what the error names.",
    },
    DriverNotOnNode: {
      meaning:
        "The driver's Pods do not tolerate the taint of an application's node, avoid that node, or use another directory than its kubelet.",
      remedy: "Change `spec.nodePlugin` of the Driver; with Rook before 1.20, change its settings.",
    },
    DriverHangs: {
      meaning: "A call of the driver has not returned, and Ceph serves the pool.",
      remedy:
        "See [A call hangs](../troubleshoot/volumes.md#a-call-hangs-deadlineexceeded-or-an-operation-already-exists).",
    },
    DriverBlocklisted: {
      meaning: "Ceph has blocklisted the client that the driver uses.",
      remedy: "Restart the driver. If it is the kernel's client, drain and reboot the node.",
    },
    KubeletFolderDiffers: {
      meaning: "The driver says `staging path … does not exist on node`.",
      remedy: "Set `nodePlugin.kubeletDirPath` of the Driver.",
    },
  },
  "A PVC is stuck in Pending": {
    ClaimMissing: {
      meaning: "The Pod that you have named uses a PVC that does not exist.",
      remedy:
        "Create the PVC, or correct its name in the Pod. If its StatefulSet cannot create it, correct what the quoted event names, such as a ResourceQuota.",
    },
    ClassMissing: {
      meaning: "A PVC specifies a StorageClass that does not exist, or specifies none.",
      remedy: "Create the class, or create the PVC again.",
    },
    PoolMissing: {
      meaning: "The StorageClass names a pool that does not exist.",
      remedy:
        "Create the pool, or create the class again. Kubernetes allows no change of its parameters, and its volumes are kept.",
    },
    PoolErasureCoded: {
      meaning: "The StorageClass names an erasure coded pool, which cannot contain images.",
      remedy: "Create the class again, with a replicated `pool` and that one as `dataPool`.",
    },
    FilesystemMissing: {
      meaning: "The StorageClass names a file system that does not exist.",
      remedy: "Create the file system, or create the class again.",
    },
    SubvolumeGroupMissing: {
      meaning: "The file system does not have the subvolume group for the driver's volumes.",
      remedy: "Create a CephFilesystemSubVolumeGroup.",
    },
    ClusterIDUnknown: {
      meaning:
        "The StorageClass has a wrong `clusterID`. With `error fetching configuration`, the drivers do not have the addresses of the mons.",
      remedy:
        "Create the class again, or check that ceph-csi-operator runs and has a ClientProfile of that name.",
    },
    SecretMissing: {
      meaning:
        "The StorageClass or the volume refers to a Secret that does not exist, or does not specify a Secret that the driver needs.",
      remedy: "Create the Secret, or create the class again.",
    },
    KeyRefused: {
      meaning:
        "The Secret has a wrong user or key, or the user's caps are too narrow. The command asks Ceph which it is.",
      remedy: "Correct the Secret or the caps.",
    },
    AccessModeUnsupported: {
      meaning:
        "The PVC asks for what the driver cannot do, such as a file system on RBD with `ReadWriteMany`.",
      remedy: "Create the PVC again.",
    },
    SourceUnusable: {
      meaning: "The driver cannot use the PVC's `dataSource`.",
      remedy: "Repair the source, or create the PVC again.",
    },
    FeaturesRefused: {
      meaning:
        "`imageFeatures` of the class has an unknown feature, or is missing a feature that another one needs. Or an image has a feature that even a recent kernel does not support, such as `journaling`.",
      remedy: "Create the class again, or disable the feature in the image.",
    },
    TopologyUnmatched: {
      meaning: "No node of the driver has the topology that the class asks for.",
      remedy: "Label the nodes, and set the driver's `domainLabels`.",
    },
    QuotaReached: {
      meaning: "Ceph refuses the driver for lack of space or quota.",
      remedy: "Raise the quota, or [get space back](../disks/free-space.md).",
    },
    EncryptionFailed: {
      meaning: "The driver cannot encrypt or open a volume.",
      remedy:
        "Read the driver's error. If it is about the key service, check that and `encryptionKMSID`.",
    },
    VolumeNotBound: {
      meaning: "Kubernetes does not bind the PersistentVolume that the PVC specifies.",
      remedy: "Let the volume fit the PVC, or create the PVC again.",
    },
    VolumeLost: {
      meaning: "The PersistentVolume of a bound PVC no longer exists.",
      remedy:
        "Create it again, as [Restore PVCs and buckets](../recover/volumes-and-buckets.md) describes.",
    },
    VolumeCloning: {
      meaning: "Ceph is still copying the source of the PVC.",
      remedy: "Wait.",
    },
  },
  "A Pod cannot mount": {
    CephBlocked: {
      meaning: "Ceph does not serve the volume's pool or file system.",
      remedy: "Repair Ceph first.",
    },
    VolumeOnOtherNode: {
      meaning: "A `ReadWriteOnce` volume is in use on another node: `Multi-Attach error`.",
      remedy: "End the other Pod. Do not delete the VolumeAttachment.",
    },
    VolumeNotDetached: {
      meaning: "A volume is still attached to a node on which no Pod uses it.",
      remedy:
        "If the node still has the volume mounted, read the log of the driver there. Otherwise correct the error of the driver's provisioner, which the problem quotes. Do not delete the VolumeAttachment.",
    },
    VolumeOnLostNode: {
      meaning: "The volume is attached to a node that is not ready.",
      remedy: "See [Dead nodes](../troubleshoot/dead-nodes.md).",
    },
    ImageInUse: {
      meaning: "Ceph has another client for the image: `is still being used`.",
      remedy: "End the client that the command names.",
    },
    ImageNotPrimary: {
      meaning:
        "The RBD image is a [mirrored copy](../sites/mirroring.md) whose primary image is in another cluster, so Pods cannot write to it here.",
      remedy:
        "Use the volume in the other cluster. If that cluster is lost, fail over to this one.",
    },
    VolumeGone: {
      meaning:
        "The volume's image or subvolume is missing in Ceph. If its pool or file system was deleted, the command reports this even while no Pod uses the PVC.",
      remedy: "Compare with `jackdaw volumes`.",
    },
    VolumeIncomplete: {
      meaning: "A static PersistentVolume is missing attributes.",
      remedy: 'Create it again with `staticVolume: "true"`.',
    },
    MountBroken: {
      meaning: "Ceph has evicted the node's client of CephFS: `globalmount: permission denied`.",
      remedy:
        "End all Pods of the PVC on that node, so that it mounts again. Leave the blocklist alone.",
    },
    NodeFenced: {
      meaning: "Ceph's blocklist has the node's address.",
      remedy: "Reboot the node. The operator then lifts its own fence; lift any other yourself.",
    },
    NodeLacksDevices: {
      meaning: "The node is a container without the host's `/dev`.",
      remedy: "Give it `/dev`.",
    },
    DeviceBusy: {
      meaning: "Multipath or an old mount is using the volume's device.",
      remedy: "Free the device.",
    },
    KernelModuleMissing: {
      meaning: "The node's kernel does not have the module `rbd` or `ceph`.",
      remedy: "Load the module.",
    },
    KernelTooOld: {
      meaning:
        "The node's kernel does not support a feature of the image, msgr2, or the type of the key.",
      remedy: "Update the kernel, remove the feature, or use [`aes` keys](../operate/keys.md).",
    },
    KernelRefusesOptions: {
      meaning: "The node's kernel refuses a mount option.",
      remedy: "Remove the option.",
    },
    FilesystemCorrupt: {
      meaning: "`fsck` fails in the image.",
      remedy: "Take a snapshot before any repair.",
    },
    RelabelingFails: {
      meaning:
        "The container runtime does not finish labeling the files for SELinux: `CreateContainerError`.",
      remedy: "Mount with the option `context=`.",
    },
    ChangingOwnership: {
      meaning: "The kubelet gives each file to the Pod's `fsGroup`.",
      remedy: "Wait, and set `fsGroupChangePolicy: OnRootMismatch`.",
    },
    PodNotReady: {
      meaning:
        "A Pod of an application is not ready, and no wait for a volume explains it. If you name the Pod, this is a fault with its state and its last errors. Otherwise it is a note, or a warning if you name its PVC.",
      remedy: "Read the Pod's errors. The command does not check whether its volume is full.",
    },
    VolumeError: {
      meaning: "Kubernetes or the driver reports an error that the command does not know.",
      remedy: "Read the error, and the lines of the driver's log below it.",
    },
    VolumeWaiting: {
      meaning: "A PVC or a Pod waits, and nothing reports an error.",
      remedy: "Read its events, and the log of the driver.",
    },
  },
  "A volume is not deleted": {
    PodHeld: {
      meaning: "A deleted Pod is stuck in `Terminating`, because it has finalizers.",
      remedy: "Repair the controller that should remove them.",
    },
    VolumeNotUnmounted: {
      meaning: "A deleted Pod is stuck in `Terminating`, because its volume is still mounted.",
      remedy: "Read the log of the driver. Do not delete the Pod by force.",
    },
    ClaimInUse: {
      meaning: "A deleted PVC remains while a Pod uses it.",
      remedy: "Delete that Pod.",
    },
    ClaimHeld: {
      meaning: "A deleted PVC remains, because it has finalizers.",
      remedy: "Repair the controller that should remove them.",
    },
    VolumeHeld: {
      meaning: "A deleted PersistentVolume remains while its PVC exists.",
      remedy: "Delete the PVC only if nobody needs its data.",
    },
    VolumeHasSnapshots: {
      meaning: "The driver cannot delete a volume that has snapshots.",
      remedy: "Delete the snapshots, if nobody needs them.",
    },
    VolumeStatic: {
      meaning: "The driver deletes no static volume.",
      remedy: "Remove it in Ceph yourself, if nobody needs its data.",
    },
    ...snapshotEntries,
  },
  "Found by `jackdaw probe`": probeEntries,
} as const satisfies Record<string, Record<string, Entry>>;

type Sections = typeof catalog;

/** The code of a problem in the catalog. */
export type Code = { [Title in keyof Sections]: keyof Sections[Title] }[keyof Sections];

/** A health check of Ceph or a reason of an operator. Later releases of these have new ones. */
export type QuotedCode = string & { readonly isQuoted: true };

/** Marks a code that another program has chosen, and that another page of the manual lists. */
export const quoteCode = (code: string): QuotedCode => code as QuotedCode;
