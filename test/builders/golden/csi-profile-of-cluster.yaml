apiVersion: csi.ceph.io/v1
kind: ClientProfile
metadata:
  name: rook-ceph
  namespace: rook-operator
  labels:
    rook_cluster: rook-ceph
  annotations:
    ceph.rook.io/owner: cephclusters/my-cluster
spec:
  cephConnectionRef:
    name: rook-ceph
  cephFs:
    cephCsiSecrets:
      controllerPublishSecret:
        name: rook-csi-cephfs-provisioner
        namespace: rook-ceph
  rbd:
    cephCsiSecrets:
      controllerPublishSecret:
        name: rook-csi-rbd-provisioner
        namespace: rook-ceph
      nodePublishSecret:
        name: rook-csi-rbd-node
        namespace: rook-ceph
