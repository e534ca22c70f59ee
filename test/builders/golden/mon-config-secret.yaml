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
  # [v2:10.96.0.1:3300,v1:10.96.0.1:6789]
  mon_host: W3YyOjEwLjk2LjAuMTozMzAwLHYxOjEwLjk2LjAuMTo2Nzg5XQ==
  # a
  mon_initial_members: YQ==
  #
  mon_cluster_exists: ""
  # iostat nfs prometheus
  mgr_initial_modules: aW9zdGF0IG5mcyBwcm9tZXRoZXVz
