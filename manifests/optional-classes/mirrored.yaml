# Block volumes in the CephBlockPool `mirrored` (manifests/examples/mirroring.yaml). docs/sites/fail-over.md shows how to mirror each one.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: rook-ceph-mirrored
provisioner: rook-ceph.rbd.csi.ceph.com
allowVolumeExpansion: true
# the peer deletes its copy of a deleted image
reclaimPolicy: Retain
parameters:
  # the namespace of the CephCluster
  clusterID: rook-ceph
  pool: mirrored
  imageFormat: "2"
  # with fast-diff, the peer reads only the objects that have changed
  imageFeatures: layering,exclusive-lock,object-map,fast-diff
  csi.storage.k8s.io/fstype: ext4
  csi.storage.k8s.io/provisioner-secret-name: rook-csi-rbd-provisioner
  csi.storage.k8s.io/provisioner-secret-namespace: rook-ceph
  csi.storage.k8s.io/controller-expand-secret-name: rook-csi-rbd-provisioner
  csi.storage.k8s.io/controller-expand-secret-namespace: rook-ceph
  csi.storage.k8s.io/controller-publish-secret-name: rook-csi-rbd-provisioner
  csi.storage.k8s.io/controller-publish-secret-namespace: rook-ceph
  csi.storage.k8s.io/node-stage-secret-name: rook-csi-rbd-node
  csi.storage.k8s.io/node-stage-secret-namespace: rook-ceph
