apiVersion: v1
kind: ConfigMap
metadata:
  name: rook-ceph-mon-endpoints
  namespace: rook-ceph
  labels: {}
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephCluster
      name: my-cluster
      uid: cluster-uid
      controller: true
      blockOwnerDeletion: true
  finalizers:
    - ceph.rook.io/disaster-protection
  annotations:
    reloader.stakater.com/ignore: "true"
data:
  data: a=10.96.0.1:6789
  externalMons: ""
  mapping: '{"node":{"a":{"Name":"node1","Hostname":"node1"}}}'
  maxMonId: "0"
  outOfQuorum: ""
  csi-cluster-config-json: '[{"clusterID":"rook-ceph","monitors":["10.96.0.1:6789"],"namespace":""}]'
