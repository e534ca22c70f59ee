# Snapshots of several volumes of manifests/volumes at the same moment. The snapshot-controller and the drivers need a setting
# for them: see docs/volumes/snapshots.md.
apiVersion: groupsnapshot.storage.k8s.io/v1beta2
kind: VolumeGroupSnapshotClass
metadata:
  name: rook-ceph-rbd
driver: rook-ceph.rbd.csi.ceph.com
deletionPolicy: Delete
parameters:
  # clusterID and pool are those of the volumes' StorageClass
  clusterID: rook-ceph
  pool: images
  csi.storage.k8s.io/group-snapshotter-secret-name: rook-csi-rbd-provisioner
  csi.storage.k8s.io/group-snapshotter-secret-namespace: rook-ceph
---
apiVersion: groupsnapshot.storage.k8s.io/v1beta2
kind: VolumeGroupSnapshotClass
metadata:
  name: rook-ceph-cephfs
driver: rook-ceph.cephfs.csi.ceph.com
deletionPolicy: Delete
parameters:
  # clusterID and fsName are those of the volumes' StorageClass
  clusterID: rook-ceph
  fsName: myfs
  csi.storage.k8s.io/group-snapshotter-secret-name: rook-csi-cephfs-provisioner
  csi.storage.k8s.io/group-snapshotter-secret-namespace: rook-ceph
