# A mirrored pool, and the daemons for RBD and CephFS. Apply it in both clusters; docs/sites/mirroring.md shows how to exchange their tokens.
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata:
  name: mirrored
  namespace: rook-ceph
spec:
  replicated:
    size: 3
  mirroring:
    enabled: true
    mode: image
    snapshotSchedules:
      - interval: 1h
    # peers:
    #   secretNames: [other-cluster]
---
apiVersion: ceph.rook.io/v1
kind: CephRBDMirror
metadata:
  name: rbd-mirror
  namespace: rook-ceph
spec:
  count: 1
---
apiVersion: ceph.rook.io/v1
kind: CephFilesystemMirror
metadata:
  name: fs-mirror
  namespace: rook-ceph
spec: {}
