# A test cluster on one node, without any redundancy. It uses every empty disk of every node. Do not use it for important data.
apiVersion: ceph.rook.io/v1
kind: CephCluster
metadata:
  name: my-cluster
  namespace: rook-ceph
spec:
  cephVersion:
    image: quay.io/ceph/ceph:v20.2.6
  dataDirHostPath: /var/lib/rook
  mon:
    count: 1
    allowMultiplePerNode: true
  mgr:
    count: 1
    allowMultiplePerNode: true
  crashCollector:
    disable: true
  cephConfig:
    global:
      osd_pool_default_size: "1"
      mon_warn_on_pool_no_redundancy: "false"
  # an OSD aims at the memory that it requests
  resources:
    mon:
      requests: { cpu: 100m, memory: 256Mi }
    mgr:
      requests: { cpu: 100m, memory: 512Mi }
    osd:
      requests: { cpu: 100m, memory: 1Gi }
  storage:
    useAllNodes: true
    useAllDevices: true
