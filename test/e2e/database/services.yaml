# The storage of the three witnesses, with the names that manifests/volumes and manifests/buckets expect.
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata: { name: images, namespace: rook-ceph }
spec:
  replicated: { size: 3 }
---
apiVersion: ceph.rook.io/v1
kind: CephFilesystem
metadata: { name: myfs, namespace: rook-ceph }
spec:
  metadataPool: { replicated: { size: 3 } }
  dataPools: [{ name: replicated, replicated: { size: 3 } }]
  metadataServer: { activeCount: 1, activeStandby: true, resources: { requests: { cpu: 250m } } }
---
apiVersion: ceph.rook.io/v1
kind: CephFilesystemSubVolumeGroup
metadata: { name: myfs-csi, namespace: rook-ceph }
spec: { name: csi, filesystemName: myfs }
---
apiVersion: ceph.rook.io/v1
kind: CephObjectStore
metadata: { name: my-store, namespace: rook-ceph }
spec:
  metadataPool: { replicated: { size: 3 } }
  dataPool: { replicated: { size: 3 } }
  gateway: { port: 80, instances: 2 }
