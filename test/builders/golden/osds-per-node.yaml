apiVersion: v1
kind: ConfigMap
metadata:
  name: rook-ceph-osds-per-node
  namespace: rook-ceph
  labels:
    app: rook-ceph-osd
    rook_cluster: rook-ceph
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephCluster
      name: my-cluster
      uid: cluster-uid
      controller: true
      blockOwnerDeletion: true
  annotations:
    reloader.stakater.com/ignore: "true"
data:
  node1.example: "2"
  node2: "1"
