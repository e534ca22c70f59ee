apiVersion: v1
kind: ConfigMap
metadata:
  name: jackdaw-witness-rest
  namespace: rook-ceph
  labels: {}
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
  reason: the annotation ceph.rook.io/witness
