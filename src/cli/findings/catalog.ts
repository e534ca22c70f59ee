// Every problem that the commands find in a cluster. `make manifests` writes
// docs/reference/codes.md from this table, so its texts are Markdown.

import { hazardRules } from "../../operator/hazards/find-hazards.ts";
import { daemonEntries } from "./daemon-entries.ts";
import { mountEntries } from "./mount-entries.ts";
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
        "The `jackdaw` command could not read a part of the cluster's state, because you do not have a permission, or because a request has failed. It lists what it has not checked.",
      remedy:
        "If permissions are missing, ask for those that the command lists. If a request has failed, run the command again.",
    },
    ClusterMissing: {
      meaning: "The namespace has no CephCluster.",
      remedy: "Choose another namespace with `-n`, or [create a cluster](../install/kubectl.md).",
    },
    HealthOutdated: {
      meaning:
        "The operator's check of an external cluster is 15 minutes overdue, so the current state of that cluster is unknown. The severity is `FAULT` if Rook is the operator, and `WARNING` if the command finds no operator.",
      remedy: "Run `ceph status` in the external cluster, and read the operator's log.",
    },
    OperatorDown: {
      meaning:
        "The operator does not run, or does not renew its Lease. Ceph keeps running, but nothing is repaired, and the status of every object is stale. If Kubernetes is replacing the operator's Pod and reports no error, the severity is `PROGRESS` for the first 5 minutes.",
      remedy: "Repair or start the operator's Deployment.",
    },
    OperatorCutOff: {
      meaning:
        "Ceph does not answer the operator. Either the mons have had a quorum for 5 minutes and Rook still gets no answer, or an external cluster does not answer.",
      remedy: "Check the network path from the operator's Pod to the mons, on ports 3300 and 6789.",
    },
    OperatorFailing: {
      meaning:
        "Rook has an error that no status shows. Either Rook has logged the same error for 3 minutes, or it has stopped trying to set up a mgr module or the ServiceMonitor. This is a warning.",
      remedy: "Read the error, and the lines before and after it in the operator's log.",
    },
    ClusterUnattended: {
      meaning:
        "Rook runs, but its check of this cluster is 15 minutes overdue. If the operator runs in another namespace, it might be watching only its own namespace.",
      remedy:
        "Check that the operator's setting `ROOK_CURRENT_NAMESPACE_ONLY` is not `true`, or restart the operator.",
    },
    UpdateUnfinished: {
      meaning:
        "If Rook is the operator, some daemons have remained on a different version of Rook or Ceph for 15 minutes. The command shows the taints of their nodes, and the reason that Rook gives. If Jackdaw is the operator, some daemons do not run the same image as the mons yet. In that case, the severity is `PROGRESS` for the first 15 minutes.",
      remedy:
        "If Rook is the operator, fix the cause that the command shows, and restart the operator. If Jackdaw is the operator, wait.",
    },
    RequestPending: {
      meaning:
        "An annotation asks the operator to replace a mon, or to replace or remove an OSD, but the CephCluster is still Ready.",
      remedy:
        "Wait a few seconds. If the problem remains, check that the operator runs, and read the CephCluster's status message.",
    },
    Recovering: {
      meaning: "`jackdaw recover` has begun a recovery, and has stopped daemons for it.",
      remedy:
        "Run [`jackdaw recover`](../recover/cluster.md) again until the recovery is complete.",
    },
    ShutDown: {
      meaning: "`jackdaw shutdown` has stopped the cluster.",
      remedy: "Run [`jackdaw start`](../operate/shutdown.md).",
    },
    NamespaceBeingDeleted: {
      meaning: "Kubernetes is deleting the cluster's namespace.",
      remedy:
        "Before you do anything else, follow the remedy that `jackdaw status` prints. See also [A deleted namespace](../recover/cancel-a-deletion.md#a-deleted-namespace).",
    },
    StoppedByDeletion: {
      meaning:
        "The CephCluster is being deleted, and Kubernetes has already deleted its daemons, although pools, other objects or volumes still need them. This happens with a [deletion in the foreground](../operate/back-up.md#deletions-in-the-foreground). Jackdaw's operator starts the daemons again, so this state lasts only while that operator is not running.",
      remedy: "If the deletion is a mistake, [cancel it](../recover/cancel-a-deletion.md).",
    },
    ClaimsBeingDeleted: {
      meaning:
        "The PVCs of mons or OSDs are being deleted. They still exist only because Pods use them.",
      remedy:
        "Do not restart any Pod until the PersistentVolumes of these PVCs have the reclaim policy `Retain`.",
    },
  },
  Objects: {
    NotObserved: {
      meaning: "The operator has not seen the last change of an object yet.",
      remedy:
        "Wait. If the problem persists, check that the operator watches the object's namespace.",
    },
    Progressing: {
      meaning: "Rook is reconciling an object. After 15 minutes without progress, this is a fault.",
      remedy: "Read the message, and what Rook's log says about the object.",
    },
    ReconcileFailed: {
      meaning:
        "Rook's last attempt to reconcile an object has failed. The command takes the error from the object's conditions or events. If they contain no error, it uses the operator's log.",
      remedy: "Fix the cause that the error describes. Rook tries again by itself.",
    },
    ClassUnusable: {
      meaning:
        "A bucket claim is not bound because of its StorageClass. Either the object store in the StorageClass does not exist, or the provisioner is not Rook's.",
      remedy: "Create the StorageClass again with the right values.",
    },
    AtRisk: {
      meaning: "The status of an object warns of a danger to data or access.",
      remedy: "Do what the warning says.",
    },
    Remark: {
      meaning: "An object is Ready, and its status has a remark. This is a note.",
      remedy: "You do not need to do anything.",
    },
    BucketAwaitsPurge: {
      meaning:
        "A bucket claim was deleted with the policy `Delete`. The operator deletes its bucket with all objects an hour later.",
      remedy:
        "To use the bucket again, [create a bucket claim for it](../s3/buckets.md#within-the-hour-after-a-deletion) within that hour. To free its space now, [purge it](../s3/buckets.md#purge-a-bucket-immediately).",
    },
    BucketNotPurged: {
      meaning:
        "The bucket of a deleted bucket claim still exists, although its hour has ended. The operator cannot reach the store, or it is Rook's or a version of Jackdaw before 0.7.0.",
      remedy:
        "Follow the message. If you want to keep the bucket, set the policy `Retain` in its ObjectBucket.",
    },
    CertificateExpired: {
      meaning:
        "The certificate of a store's RGWs has expired, so S3 clients reject their HTTPS connections. This is an outage, unless the certificate's Secret has the key `insecureSkipVerify`.",
      remedy:
        "Renew the certificate. If cert-manager issues it, find out why the renewal has failed. If Rook is the operator, restart the RGWs afterwards.",
    },
    CertificateExpiring: {
      meaning:
        "The certificate of a store's RGWs expires in less than 14 days, and less than a sixth of its lifetime is left. As soon as Jackdaw's operator warns about the certificate, the code changes to `AtRisk`.",
      remedy:
        "Renew the certificate. If cert-manager issues it, find out why the renewal has failed. If Rook is the operator, restart the RGWs afterwards.",
    },
    CertificateNotLoaded: {
      meaning:
        "An RGW started before the certificate in its Secret was issued, so it probably serves the previous certificate. Rook does not restart the RGW.",
      remedy: "Restart the RGWs.",
    },
    MirroringUnwell: {
      meaning:
        "The mirroring of a pool or RADOS namespace has one of these problems: Ceph reports it as unhealthy, the copy of an image is far behind its schedule, or neither cluster copies an image. Jackdaw itself checks for the last two problems. If images are only syncing, or if no image is mirrored, this is a note.",
      remedy:
        "In the cluster that receives the images, check the CephRBDMirror and its connection to the source cluster.",
    },
  },
  "Nodes and Pods": {
    NodeNotReady: {
      meaning: "A node with daemons or volumes of the cluster is not ready.",
      remedy: "Bring the node back, or see [Dead nodes](../troubleshoot/dead-nodes.md).",
    },
    NodeInMaintenance: {
      meaning:
        "Daemons were evicted from a cordoned node, and are waiting for it to return. The node might be powered off. The severity is `PROGRESS`, or `OUTAGE` if clients cannot read or write. The problem becomes the fault `DaemonDown` or `NodeNotReady` in two cases: `osdMaintenanceTimeout` has passed, or the node is lost before its daemons and volumes have left it.",
      remedy:
        "Do not stop any other node. Uncordon the cordoned node when its maintenance is over. If there is an outage, bring that node back now.",
    },
    NodeUnwell: {
      meaning:
        "A node with Ceph daemons is low on disk space, memory or process IDs, or has no network. This code also appears if a node that runs only agents and drivers has been lost for 10 minutes.",
      remedy: "Repair the node before the kubelet evicts Pods.",
    },
    HostnameChanged: {
      meaning:
        "A node's label `kubernetes.io/hostname` has changed. The node's mons and OSDs still run, but their node selectors have the previous value. After a restart, their Pods cannot be scheduled.",
      remedy:
        "Set the label back to its previous value before you restart the node's mons or OSDs.",
    },
    DaemonDown: {
      meaning:
        "The Pod of a daemon cannot run, although its node is up. The command shows the container's last errors, or the failing probe that restarts the container. If the daemon has crashed, the command shows the assertion or the signal, and says whether the crash followed an update.",
      remedy: "Fix the cause that the error describes.",
    },
    DaemonStarting: {
      meaning:
        "The Pod of a daemon is not ready, and Kubernetes reports no error. A failing probe counts as normal in the first 90 s. After 15 minutes, this is a fault.",
      remedy: "Wait. If the Pod does not become ready, read its events and its log.",
    },
    PodRestarting: {
      meaning:
        "A Pod is ready now, but it has been restarting. Either it has restarted 3 times, most recently in the last 30 minutes, or it was `OOMKilled` in the last 3 days. If Ceph is waiting for a daemon that keeps restarting, this is a fault or an outage.",
      remedy: "Fix the cause of the restarts.",
    },
    PodEvicted: {
      meaning:
        "A kubelet has evicted the Pod of a daemon within the last hour, because its node ran out of memory or disk space. The daemon might already be running again.",
      remedy:
        "Free resources on that node, and give the daemons resource requests and a priority class.",
    },
    PodFailing: {
      meaning:
        "A Pod or Job has been failing for 2 minutes, or has not been ready for 10 minutes. It belongs to Ceph, Rook or the drivers, but is not a Ceph daemon. For one day, the command reports a failed Job, or an evicted Pod that no ready Pod has replaced. If a standby provisioner cannot be scheduled, the severity is only `NOTE`.",
      remedy:
        "Fix the cause that the error describes. Delete an evicted Pod or a failed Job that you have dealt with.",
    },
    PodsRefused: {
      meaning:
        "Kubernetes refuses the Pods of a Deployment or a DaemonSet. If the Pods belong to a CSI driver, this is a fault.",
      remedy: "Correct the policy, quota or service account that the error reports.",
    },
    RepeatedWarning: {
      meaning:
        "A warning event keeps repeating, although its Pod or object is ready. Kubernetes sends such events for Pods, and Rook sends them for its objects.",
      remedy: "Fix the cause that the event describes.",
    },
    DrainBlocked: {
      meaning:
        "A PodDisruptionBudget blocks the eviction of daemons from a cordoned node. If the cause is that other daemons have been unavailable for 5 minutes, the command lists those daemons.",
      remedy:
        "Bring the unavailable daemons back, or continue the drain as `jackdaw status` describes.",
    },
  },
  Mons: {
    AdminKeyRefused: {
      meaning:
        "The mons have a quorum, but they refuse the admin key in the Secret `rook-ceph-mon`. This happens, for example, if you restore etcd from a backup that is older than the last key rotation.",
      remedy: "Run [`jackdaw recover`](../recover/cluster.md).",
    },
    NoQuorum: {
      meaning: "The mons have no quorum, so clients stop.",
      remedy:
        "Bring mons back. If most mons are permanently lost, run [`jackdaw recover`](../recover/cluster.md).",
    },
    CephUnreachable: {
      meaning:
        "Most mons run, but Ceph has not answered the command, which has waited up to 15 s for one answer. If Ceph does not answer the operator either, the severity is `OUTAGE`, but [the quorum is unknown](../troubleshoot/daemons.md#the-quorum-is-unknown). Otherwise, the command takes its figures from the CephCluster's status. In the first 30 s after a mon's Pod was replaced, the severity is `PROGRESS`. An object can also have this code as the reason of its condition. If the object still has this reason after Ceph has been healthy for 2 minutes, this is a fault. In that case, the operator cannot reach the OSDs or the gateways.",
      remedy:
        "Read the logs of the mons. Check the load on their nodes and disks, and the network between their nodes.",
    },
    MonsCutOff: {
      meaning:
        "Mons have been running for 5 minutes, but their logs show a network problem. Either the mons cannot reach each other, or requests do not reach the mons.",
      remedy: "Check the firewalls, the Pod network and the MTU.",
    },
    MonsUnstable: {
      meaning:
        "Some mons keep restarting or failing their probes, so the other mons get no answer from them. A probe does not use the network, so the cause is in the failing mons or on their nodes.",
      remedy: "Read the logs of the failing mons. Check their CPU usage and their disks.",
    },
    MonHangs: {
      meaning: "A mon is no longer in the quorum, but has not noticed this itself.",
      remedy: "Check the mon's CPU usage and its disk.",
    },
    MonStoreOld: {
      meaning:
        "The only mon of a new cluster looks for other mons, because it has found the store of an earlier cluster.",
      remedy:
        "Get the earlier cluster back with [`jackdaw recover`](../recover/new-kubernetes.md). Empty the mon's data directory only if nobody needs the data of the earlier cluster.",
    },
    MonServiceWrong: {
      meaning: "The Service of a mon is missing, or does not have the address of that mon.",
      remedy:
        "If another Service has taken the mon's address, delete that other Service. If Rook is the operator, create the mon's Service again, with the mon's address as its `clusterIP`.",
    },
    MonFamilyWrong: {
      meaning:
        "Rook is the operator, and the mons do not answer. The first IP address of their Pods is not in the IP family that `network.ipFamily` specifies.",
      remedy:
        "Configure the Pod network so that a Pod's first address is in the IP family of `network.ipFamily`.",
    },
    MonAddressesChanged: {
      meaning: "Most mons use the host network, and the IP addresses of their nodes have changed.",
      remedy:
        "See [All nodes have new addresses](../troubleshoot/daemons.md#all-nodes-have-new-addresses).",
    },
    IdentityLost: {
      meaning:
        "Rook is the operator. The mons run, but their Secret or their list of endpoints is missing. Rook might create a new cluster.",
      remedy: "Restart nothing, and run `jackdaw recover`.",
    },
    EndpointsBeingDeleted: {
      meaning:
        "Rook is the operator, and the ConfigMap `rook-ceph-mon-endpoints` is being deleted. If your cluster is new, the ConfigMap is left over from an earlier cluster.",
      remedy: "Save this ConfigMap and the Secret `rook-ceph-mon` before you remove a finalizer.",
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
        "Placement groups are inactive, so their clients wait. If a pool's CRUSH rule finds too few OSDs, the command shows which root, device class or failure domains are missing. If no mgr reports the state of the placement groups, the command counts the OSDs that are down. It reports a fault if so many are down that some placement groups could be inactive.",
      remedy:
        "Bring back the OSDs that are down, or add the OSDs that the CRUSH rule needs. If all OSDs are up but the placement groups keep peering, check the network between the OSDs.",
    },
    PlacementGroupsPeering: {
      meaning:
        "Placement groups have only just become inactive, for example because an OSD has started.",
      remedy: "Wait.",
    },
    PlacementGroupsLaggy: {
      meaning:
        "The OSDs of placement groups answer each other late, so reads wait. This is a fault unless OSDs have started or stopped in the last minute.",
      remedy:
        "Check the network, load and clocks of the nodes of these OSDs. If placement groups on a new OSD remain laggy, run `ceph pg repeer PG` for one of these placement groups. In pools with one replica, the operator runs this command itself.",
    },
    DiskSlow: {
      meaning:
        "A disk is persistently far slower than the other disks of its class, and writes wait for it.",
      remedy:
        "Before you replace the disk, check its SMART data and its write cache. Also check the load of the node, and whether the OSD has a CPU limit.",
    },
    DisksSlow: {
      meaning:
        "Most or all disks of a device class are persistently slow, so no single disk stands out. Only disks that report a latency are counted.",
      remedy:
        "Find the busy PVC with `jackdaw volumes --io`. If the load is low, check the disks that `jackdaw status` lists.",
    },
    DiskFailing: {
      meaning: "The disk of an OSD has failed its SMART self-assessment.",
      remedy:
        "Replace the disk. `jackdaw capacity --without` says whether other disks can take its replicas.",
    },
    DiskWorn: {
      meaning: "A disk has used at least 90% of the writes for which it is rated.",
      remedy:
        "Plan to replace the disk. `jackdaw capacity --without` says whether other disks can take its replicas.",
    },
    ObjectsUnfound: {
      meaning: "Ceph knows that some objects exist, but cannot find them on any OSD that is up.",
      remedy: "Bring back the OSDs that are down.",
    },
    DataDegraded: {
      meaning: "Replicas are missing, because OSDs are down.",
      remedy: "Bring these OSDs back.",
    },
    RestoringCopies: {
      meaning:
        "Placement groups are missing replicas. The command has found nothing that prevents Ceph from restoring them.",
      remedy: "Do not stop any node until Ceph has restored the replicas.",
    },
    CopiesNotRestored: {
      meaning:
        "Placement groups are missing replicas, and Ceph cannot restore them. The cause is a flag, too little free space, or too few OSDs.",
      remedy: "If a Ceph flag blocks the recovery, remove that flag. Otherwise, add disks.",
    },
    DataMisplaced: {
      meaning:
        "Placement groups have all their replicas, but remain remapped, because CRUSH finds too few OSDs for them.",
      remedy: "Add the OSDs that the pool's CRUSH rule needs.",
    },
    OSDsFull: {
      meaning:
        "An OSD is full, and Ceph blocks the writes to its pools. If only some OSDs are full, the command compares their usage, number of PGs and weight with those of the other OSDs.",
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
        "The OSD map has entries in `pg_upmap_primaries`, which the Ceph client in the Linux kernel ignores. Volumes that are mounted with the kernel client can therefore hang.",
      remedy:
        "Set the balancer mode to `upmap`. Then remove each `pg_upmap_primary` entry that `ceph osd dump` lists, with the command that the message specifies. See also [ReadBalancer](#readbalancer).",
    },
    RootsOverlap: {
      meaning:
        "Ceph's PG autoscaler does not adjust the number of placement groups of some pools. The cause is that some pools have a device class, while others have none.",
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
        "A CSI driver is not running. Either it has no Pods, or the Pods of the driver or of ceph-csi-operator cannot run. The command gives a Pod 2 minutes to recover before it reports the Pod, unless an application is waiting for the driver. If another provisioner Pod is ready, this is a warning.",
      remedy: "Fix the cause that the error describes.",
    },
    DriverNotOnNode: {
      meaning:
        "The CSI driver is not available on an application's node. One of these is the cause: the driver's Pods do not tolerate a taint of the node, their placement excludes the node, or they use a different kubelet directory than the node.",
      remedy:
        "Correct the tolerations, placement or kubelet directory in `spec.nodePlugin` of the Driver object. If you use a Rook version older than 1.20, change Rook's settings instead.",
    },
    DriverHangs: {
      meaning: "A call to the CSI driver has not returned, although the pool is available in Ceph.",
      remedy:
        "See [A call hangs](../troubleshoot/volumes.md#a-call-hangs-deadlineexceeded-or-an-operation-already-exists).",
    },
    DriverBlocklisted: {
      meaning: "Ceph has blocklisted the client that the driver uses.",
      remedy:
        "Restart the driver. If the blocklisted client is the kernel client, drain and reboot the node.",
    },
    KubeletFolderDiffers: {
      meaning: "The driver says `staging path … does not exist on node`.",
      remedy:
        "In the Driver object, set `nodePlugin.kubeletDirPath` to the directory of the node's kubelet.",
    },
  },
  "A PVC is stuck in Pending": {
    ClaimMissing: {
      meaning: "The Pod that you have passed to `jackdaw status` uses a PVC that does not exist.",
      remedy:
        "Create the PVC, or correct its name in the Pod. If the Pod's StatefulSet cannot create the PVC, the command quotes the event. Fix the cause in that event, such as a ResourceQuota.",
    },
    ClassMissing: {
      meaning: "A PVC specifies a StorageClass that does not exist, or specifies none.",
      remedy:
        "Create the missing StorageClass, or create the PVC again with an existing StorageClass.",
    },
    ClassForBuckets: {
      meaning: "A PVC specifies a StorageClass that is for bucket claims, so it gets no volume.",
      remedy:
        "For a bucket, create an ObjectBucketClaim instead of the PVC. For a volume, create the PVC again with another StorageClass.",
    },
    PoolMissing: {
      meaning: "The StorageClass refers to a pool that does not exist.",
      remedy:
        "Create the missing pool, or create the StorageClass again with an existing pool. Kubernetes does not let you change the parameters of a StorageClass. Existing volumes are kept when you delete the class.",
    },
    PoolErasureCoded: {
      meaning: "The StorageClass refers to an erasure coded pool, which cannot contain images.",
      remedy:
        "Create the class again. Set `pool` to a replicated pool, and `dataPool` to the erasure coded pool.",
    },
    FilesystemMissing: {
      meaning: "The StorageClass refers to a file system that does not exist.",
      remedy:
        "Create the missing file system, or create the StorageClass again with an existing file system.",
    },
    SubvolumeGroupMissing: {
      meaning: "The file system does not have the subvolume group for the driver's volumes.",
      remedy: "Create a CephFilesystemSubVolumeGroup.",
    },
    ClusterIDUnknown: {
      meaning:
        "The StorageClass has a wrong `clusterID`. If the error is `error fetching configuration`, the drivers do not have the addresses of the mons.",
      remedy:
        "If the `clusterID` is wrong, create the StorageClass again with the right value. Otherwise, check that ceph-csi-operator runs, and that a ClientProfile has the `clusterID` as its name.",
    },
    SecretMissing: {
      meaning:
        "The driver does not get a Secret that it needs. Either the StorageClass or the volume does not specify the Secret, or the specified Secret does not exist.",
      remedy:
        "Create the missing Secret, or create the StorageClass again so that it specifies the Secret.",
    },
    KeyRefused: {
      meaning:
        "Ceph refuses the driver's credentials. Either the Secret has a wrong user or key, or the user's capabilities (caps) do not allow enough. The command asks Ceph to find out which is the case.",
      remedy: "Correct the Secret or the caps.",
    },
    AccessModeUnsupported: {
      meaning:
        "The PVC requests something that the driver does not support, such as a file system on RBD with `ReadWriteMany`.",
      remedy:
        "Create the PVC again, with an access mode and a volume mode that the driver supports.",
    },
    SourceUnusable: {
      meaning: "The driver cannot use the PVC's `dataSource`.",
      remedy:
        "Repair the snapshot or PVC in `dataSource`, or create the PVC again with another source.",
    },
    FeaturesRefused: {
      meaning:
        "The features of an RBD image are refused. One of these is the cause: `imageFeatures` of the StorageClass contains an unknown feature, it is missing a feature that another feature needs, or the image has a feature that even a recent kernel does not support, such as `journaling`.",
      remedy:
        "Create the StorageClass again with corrected `imageFeatures`, or disable the unsupported feature in the image.",
    },
    TopologyUnmatched: {
      meaning:
        "None of the nodes that run the driver has the topology that the StorageClass requests.",
      remedy:
        "Give the nodes the topology labels, and list these labels in the driver's `domainLabels`.",
    },
    QuotaReached: {
      meaning:
        "Ceph refuses the driver's request, because there is no free space, or because a quota is reached.",
      remedy: "Raise the quota, or [get space back](../disks/free-space.md).",
    },
    EncryptionFailed: {
      meaning: "The driver cannot encrypt or open a volume.",
      remedy:
        "Read the driver's error. If the error is about the key management service, check that service and the parameter `encryptionKMSID`.",
    },
    VolumeNotBound: {
      meaning: "Kubernetes does not bind the PersistentVolume that the PVC specifies.",
      remedy: "Change the PersistentVolume so that it matches the PVC, or create the PVC again.",
    },
    VolumeLost: {
      meaning: "The PersistentVolume of a bound PVC no longer exists.",
      remedy:
        "Create the PersistentVolume again, as [Restore PVCs and buckets](../recover/volumes-and-buckets.md) describes.",
    },
    VolumeCloning: {
      meaning: "Ceph is still copying the source of the PVC.",
      remedy: "Wait.",
    },
  },
  "A Pod cannot mount": mountEntries,
  "A volume is not deleted": {
    PodHeld: {
      meaning: "A deleted Pod is stuck in `Terminating`, because it has finalizers.",
      remedy: "Repair the controller that should remove the finalizers.",
    },
    VolumeNotUnmounted: {
      meaning: "A deleted Pod is stuck in `Terminating`, because its volume is still mounted.",
      remedy: "Read the log of the driver. Do not delete the Pod by force.",
    },
    ClaimInUse: {
      meaning: "A deleted PVC remains while a Pod uses it.",
      remedy: "Delete the Pod that uses the PVC.",
    },
    ClaimHeld: {
      meaning: "A deleted PVC remains, because it has finalizers.",
      remedy: "Repair the controller that should remove the finalizers.",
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
      meaning: "The driver does not delete static volumes.",
      remedy: "If nobody needs the volume's data, remove the volume in Ceph yourself.",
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
