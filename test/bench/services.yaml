# What the benchmark's clients use: one object of each kind that the cluster's chart creates by default, and a user of the store.
# The clients are on node3, so the MDSs and RGWs are on the other nodes, which may fail.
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
  metadataServer:
    activeCount: 1
    activeStandby: true
    placement:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: NotIn, values: [node3] }] }]
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: rook-ceph-mds } } }
---
apiVersion: ceph.rook.io/v1
kind: CephFilesystemSubVolumeGroup
metadata: { name: myfs-csi, namespace: rook-ceph }
spec:
  name: csi
  filesystemName: myfs
  pinning: { distributed: 1 }
---
apiVersion: ceph.rook.io/v1
kind: CephObjectStore
metadata: { name: my-store, namespace: rook-ceph }
spec:
  metadataPool: { replicated: { size: 3 } }
  dataPool: { replicated: { size: 3 } }
  gateway:
    port: 80
    instances: 2
    placement:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: NotIn, values: [node3] }] }]
---
apiVersion: ceph.rook.io/v1
kind: CephObjectStoreUser
metadata: { name: steady, namespace: rook-ceph }
spec:
  store: my-store
