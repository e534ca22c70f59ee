/** The part of the catalog about OSDs, mgrs, MDSs and gateways. */
export const daemonEntries = {
  DaemonNotInCeph: {
    meaning:
      "Kubernetes reports the Pod of a daemon as ready, but Ceph counts the daemon as down, or does not know it. If the daemon has just started, or if its node might be lost, the severity is `PROGRESS`. Otherwise this is a fault, and the command says which causes it has ruled out.",
    remedy:
      "Check that the daemon's Pod has an address in the IP family of `network.ipFamily`. Then check the firewalls and the MTU between its node and the other nodes, and compare their clocks. Also read the daemon's log.",
  },
  DaemonRunsTwice: {
    meaning:
      "A node is not Ready, and Kubernetes has replaced its mgr, MDS or NFS server, but the previous Pod might still be running. Two mgrs or MDSs with the same name keep replacing each other in Ceph, until the operator gives the new daemon its own key. The previous NFS server answers its remaining clients with errors.",
    remedy: "Bring the kubelet of that node back, or power the node off.",
  },
  MDSTaken: {
    meaning:
      "A file system that has no CephFilesystem is using an MDS that belongs to another file system. For example, the first file system was preserved when its CephFilesystem was deleted. Ceph does not return the MDS to its own file system.",
    remedy:
      "Run the commands that `jackdaw status` prints, or create the missing CephFilesystem again.",
  },
  MDSsLaggy: {
    meaning:
      "The MDS of a rank no longer reports to the mons, and no standby MDS can take over, so the clients of the file system wait. Ceph notices this before Kubernetes notices a lost node.",
    remedy: "Check that the node of that MDS is up, and that it reaches the mons.",
  },
  DaemonsShareNode: {
    meaning:
      "All MDSs of a file system, or all RGWs of an object store, have run on one node for 10 minutes, although another node could take one of them. If that node fails, clients wait until new Pods run. The Pods end up on one node when the nodes start at different times. The operator does not move the Pods.",
    remedy: "Delete the Pod that `jackdaw status` shows. Kubernetes then schedules a new Pod.",
  },
  RankNotActive: {
    meaning:
      "The MDS of a rank of a file system is not active, so clients wait. After 2 minutes, this is an outage.",
    remedy: "Read the log of that MDS.",
  },
  OSDsMissing: {
    meaning:
      "Ceph has fewer OSDs than the spec lists, or a pool has too few hosts. The command says why a node has no OSD. The cause can be the spec, a taint, the placement, a missing or used disk, or an error of `ceph-volume`. If the only finding is that `useAllDevices` selects a disk with an OSD of another cluster, this is a note.",
    remedy: "Fix the cause that the command shows. If Rook is the operator, restart it afterwards.",
  },
  OSDsWithoutDeployment: {
    meaning:
      "Ceph has OSDs that ran earlier, but that have no Deployment now. This happens, for example, after a restore of etcd. When Ceph has marked these OSDs out, this is a warning.",
    remedy:
      "Select the disks of these OSDs in `spec.storage` again. Purge an OSD only if its disk is gone.",
  },
  OSDsUnknown: {
    meaning:
      "Kubernetes has OSDs, but the mons do not know any OSD. The mons might have started without their stores.",
    remedy: "Wipe nothing, and run [`jackdaw recover`](../recover/cluster.md).",
  },
  OSDsKeptDown: {
    meaning:
      "The Pods of some OSDs are running, but Ceph does not mark these OSDs up, because the flag `noup` is set.",
    remedy: "Remove the flag `noup` when the maintenance is over.",
  },
  OSDsOut: {
    meaning: "OSDs are up, but Ceph keeps no data on them.",
    remedy: "Mark these OSDs `in`, unless you are emptying their disks.",
  },
  ClassOfOwnCluster: {
    meaning:
      "The PVC of a mon or an OSD uses a StorageClass of the same Ceph cluster, so the cluster would depend on itself.",
    remedy: "Give the PVC a StorageClass of another storage system.",
  },
} as const;
