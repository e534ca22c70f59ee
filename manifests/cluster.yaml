# A cluster with redundancy: three mons and two mgrs on different nodes, and an OSD on every empty disk of every node.
apiVersion: ceph.rook.io/v1
kind: CephCluster
metadata:
  name: rook-ceph
  namespace: rook-ceph
spec:
  cephVersion:
    image: quay.io/ceph/ceph:v20.2.6
  dataDirHostPath: /var/lib/rook
  mon:
    count: 3
  mgr:
    count: 2
  dashboard:
    enabled: true
    ssl: true
  disruptionManagement:
    managePodBudgets: true
  priorityClassNames:
    mon: system-node-critical
    osd: system-node-critical
    mgr: system-cluster-critical
  # a node with one of each needs 1 CPU and 6 GiB, and 4 GiB more for each further OSD: an OSD aims at the memory that it requests
  resources:
    mon:
      requests: { cpu: 250m, memory: 1Gi }
      limits: { memory: 3Gi }
    mgr:
      requests: { cpu: 250m, memory: 1Gi }
      limits: { memory: 2Gi }
    osd:
      requests: { cpu: 500m, memory: 4Gi }
      limits: { memory: 6Gi }
  storage:
    useAllNodes: true
    useAllDevices: true
