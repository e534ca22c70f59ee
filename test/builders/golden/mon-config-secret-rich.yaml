apiVersion: v1
kind: Secret
type: kubernetes.io/rook
metadata:
  name: rook-ceph-config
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
  # [v2:10.96.0.1:3300,v1:10.96.0.1:6789],[v2:[fd00::3]:3300]
  mon_host: W3YyOjEwLjk2LjAuMTozMzAwLHYxOjEwLjk2LjAuMTo2Nzg5XSxbdjI6W2ZkMDA6OjNdOjMzMDBd
  # a,c
  mon_initial_members: YSxj
  # true
  mon_cluster_exists: dHJ1ZQ==
  # iostat nfs prometheus dashboard balancer
  mgr_initial_modules: aW9zdGF0IG5mcyBwcm9tZXRoZXVzIGRhc2hib2FyZCBiYWxhbmNlcg==
