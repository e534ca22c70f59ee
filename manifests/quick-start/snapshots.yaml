# A snapshot of each volume of claims.yaml.
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshot
metadata:
  name: block
spec:
  volumeSnapshotClassName: rook-ceph-block
  source: { persistentVolumeClaimName: block }
---
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshot
metadata:
  name: shared
spec:
  volumeSnapshotClassName: rook-cephfs
  source: { persistentVolumeClaimName: shared }
