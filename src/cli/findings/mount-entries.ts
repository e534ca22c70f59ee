// The part of the catalog about Pods that cannot use their volumes.

export const mountEntries = {
  CephBlocked: {
    meaning: "Ceph does not serve the volume's pool or file system.",
    remedy: "First fix the problems that `jackdaw status` reports for Ceph.",
  },
  VolumeOnOtherNode: {
    meaning:
      "A `ReadWriteOnce` volume is in use on another node. The event contains `Multi-Attach error`.",
    remedy: "Stop the Pod on the other node. Do not delete the VolumeAttachment.",
  },
  VolumeNotDetached: {
    meaning: "A volume is still attached to a node on which no Pod uses it.",
    remedy:
      "If the node still has the volume mounted, read the log of the driver there. Otherwise, fix the error of the driver's provisioner. The command quotes that error. Do not delete the VolumeAttachment.",
  },
  VolumeOnLostNode: {
    meaning: "The volume is attached to a node that is not ready.",
    remedy: "See [Dead nodes](../troubleshoot/dead-nodes.md).",
  },
  ImageInUse: {
    meaning: "Another Ceph client is using the image. The error contains `is still being used`.",
    remedy: "Stop the client that the command shows.",
  },
  ImageNotPrimary: {
    meaning:
      "The RBD image is a [mirrored copy](../sites/mirroring.md) whose primary image is in another cluster, so Pods cannot write to it here.",
    remedy:
      "Use the volume in the other cluster. If the other cluster is lost, fail over to this cluster.",
  },
  VolumeGone: {
    meaning:
      "The volume's image or subvolume is missing in Ceph. If its pool or file system was deleted, the command reports this even while no Pod uses the PVC.",
    remedy: "Run `jackdaw volumes` to compare the PVCs with the images and subvolumes in Ceph.",
  },
  VolumeIncomplete: {
    meaning: "A static PersistentVolume is missing attributes.",
    remedy: 'Create the PersistentVolume again with `staticVolume: "true"`.',
  },
  MountBroken: {
    meaning:
      "Ceph has evicted the node's CephFS client. The error contains `globalmount: permission denied`.",
    remedy:
      "Stop all Pods that use the PVC on that node, so that the node mounts the volume again. Do not change the blocklist.",
  },
  NodeFenced: {
    meaning: "The node's address is on Ceph's blocklist.",
    remedy:
      "Reboot the node. If the operator has fenced the node, the operator removes the fence after the reboot. Otherwise, remove the blocklist entry yourself.",
  },
  NodeLacksDevices: {
    meaning: "The node is a container without the host's `/dev`.",
    remedy: "Mount the host's `/dev` in that container.",
  },
  DeviceBusy: {
    meaning: "Multipath or an old mount is using the volume's device.",
    remedy: "Make multipath detach the device, or unmount the old mount.",
  },
  KernelModuleMissing: {
    meaning: "The node's kernel does not have the module `rbd` or `ceph`.",
    remedy: "Load the missing module on the node.",
  },
  KernelTooOld: {
    meaning:
      "The node's kernel does not support one of these: a feature of the RBD image, Ceph's protocol msgr2, or the type of the key.",
    remedy:
      "Update the kernel. Alternatively, remove the unsupported feature from the image, or use [`aes` keys](../operate/keys.md) if the key type is the cause.",
  },
  KernelRefusesOptions: {
    meaning: "The node's kernel refuses a mount option.",
    remedy: "Remove the mount option that the kernel refuses.",
  },
  FilesystemCorrupt: {
    meaning: "`fsck` fails on the file system in the RBD image.",
    remedy: "Take a snapshot of the volume before you try to repair its file system.",
  },
  RelabelingFails: {
    meaning:
      "The container runtime does not finish labeling the volume's files for SELinux. The Pod shows `CreateContainerError`.",
    remedy: "Mount the volume with the SELinux mount option `context=`.",
  },
  ChangingOwnership: {
    meaning: "The kubelet is changing the group of each file in the volume to the Pod's `fsGroup`.",
    remedy:
      "Wait. To make later starts faster, set `fsGroupChangePolicy: OnRootMismatch` in the Pod's `securityContext`.",
  },
  PodNotReady: {
    meaning:
      "An application's Pod is not ready, but it is not waiting for a volume. If you pass the Pod to `jackdaw status`, this is a fault, and the command shows the Pod's state and last errors. If you pass the Pod's PVC, it is a warning. Otherwise, it is a note.",
    remedy: "Read the Pod's errors.",
  },
  VolumeFull: {
    meaning:
      "The file system in a volume is full, which is a fault, or has at most a tenth of its space free, which is a warning. The command checks this only for the Pod or PVC that you pass to it.",
    remedy: "Delete files, or enlarge the PVC with the patch that the command prints.",
  },
  VolumeError: {
    meaning: "Kubernetes or the driver reports an error that the command does not know.",
    remedy:
      "Read the error, and the lines from the driver's log that the command prints below the error.",
  },
  VolumeWaiting: {
    meaning: "A PVC or a Pod waits, and nothing reports an error.",
    remedy: "Read the events of the PVC or Pod, and the log of the driver.",
  },
} as const;
