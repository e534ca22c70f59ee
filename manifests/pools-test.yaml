# The pool and the file system of manifests/volumes, for cluster-test.yaml: one copy of everything. Do not use them for important data.
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata:
  name: images
  namespace: rook-ceph
spec:
  failureDomain: osd
  replicated: { size: 1, requireSafeReplicaSize: false }
---
apiVersion: ceph.rook.io/v1
kind: CephFilesystem
metadata:
  name: myfs
  namespace: rook-ceph
spec:
  metadataPool:
    failureDomain: osd
    replicated: { size: 1, requireSafeReplicaSize: false }
  dataPools:
    - name: replicated
      failureDomain: osd
      replicated: { size: 1, requireSafeReplicaSize: false }
  metadataServer:
    activeCount: 1
