# SecurityContextConstraints for daemons that use host directories and devices on OpenShift. Apply this file before the CephCluster, and set
# ROOK_HOSTPATH_REQUIRES_PRIVILEGED to "true" in the operator's Deployment. For a cluster in another namespace, add its accounts to `users`.
apiVersion: security.openshift.io/v1
kind: SecurityContextConstraints
metadata:
  name: rook-ceph
allowPrivilegedContainer: true
allowPrivilegeEscalation: true
allowHostDirVolumePlugin: true
allowHostNetwork: true
allowHostPorts: true
# the Job that scans devices needs to see the node's mounts
allowHostPID: true
allowHostIPC: false
readOnlyRootFilesystem: false
requiredDropCapabilities: []
defaultAddCapabilities: []
allowedCapabilities: []
runAsUser:
  type: RunAsAny
seLinuxContext:
  type: RunAsAny
fsGroup:
  type: RunAsAny
supplementalGroups:
  type: RunAsAny
seccompProfiles:
  - runtime/default
  - unconfined
volumes:
  - configMap
  - downwardAPI
  - emptyDir
  - hostPath
  - persistentVolumeClaim
  - projected
  - secret
users:
  - system:serviceaccount:rook-ceph:rook-ceph-cmd-reporter
  - system:serviceaccount:rook-ceph:rook-ceph-default
  - system:serviceaccount:rook-ceph:rook-ceph-mgr
  - system:serviceaccount:rook-ceph:rook-ceph-osd
  - system:serviceaccount:rook-ceph:rook-ceph-purge-osd
  - system:serviceaccount:rook-ceph:rook-ceph-system
---
# For the CSI drivers, which mount volumes on the nodes. Add other accounts that your Drivers use to `users`.
apiVersion: security.openshift.io/v1
kind: SecurityContextConstraints
metadata:
  name: rook-ceph-csi
allowPrivilegedContainer: true
allowPrivilegeEscalation: true
allowHostDirVolumePlugin: true
allowHostNetwork: true
allowHostPorts: true
allowHostPID: true
allowHostIPC: true
readOnlyRootFilesystem: false
allowedCapabilities: [SYS_ADMIN]
runAsUser:
  type: RunAsAny
seLinuxContext:
  type: RunAsAny
fsGroup:
  type: RunAsAny
supplementalGroups:
  type: RunAsAny
volumes:
  - configMap
  - emptyDir
  - hostPath
  - projected
users:
  # of Jackdaw's charts
  - system:serviceaccount:rook-ceph:rook-ceph-csi-cephfs-ctrlplugin
  - system:serviceaccount:rook-ceph:rook-ceph-csi-cephfs-nodeplugin
  - system:serviceaccount:rook-ceph:rook-ceph-csi-nfs-ctrlplugin
  - system:serviceaccount:rook-ceph:rook-ceph-csi-nfs-nodeplugin
  - system:serviceaccount:rook-ceph:rook-ceph-csi-rbd-ctrlplugin
  - system:serviceaccount:rook-ceph:rook-ceph-csi-rbd-nodeplugin
  # of Rook's csi-operator.yaml
  - system:serviceaccount:rook-ceph:ceph-csi-cephfs-ctrlplugin-sa
  - system:serviceaccount:rook-ceph:ceph-csi-cephfs-nodeplugin-sa
  - system:serviceaccount:rook-ceph:ceph-csi-nfs-ctrlplugin-sa
  - system:serviceaccount:rook-ceph:ceph-csi-nfs-nodeplugin-sa
  - system:serviceaccount:rook-ceph:ceph-csi-rbd-ctrlplugin-sa
  - system:serviceaccount:rook-ceph:ceph-csi-rbd-nodeplugin-sa
