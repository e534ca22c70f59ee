# A file system for volumes that many Pods share, with two MDSs: one active, and one in standby-replay for fast failover.
apiVersion: ceph.rook.io/v1
kind: CephFilesystem
metadata:
  name: myfs
  namespace: rook-ceph
spec:
  metadataPool:
    # what the replicas are spread over: host, osd, rack, zone …
    failureDomain: host
    replicated:
      size: 3
    # deviceClass: ssd
  dataPools:
    # becomes the pool myfs-replicated; further ones may be erasure coded, and hold the folders that name them
    - name: replicated
      failureDomain: host
      replicated:
        size: 3
  metadataServer:
    # how many MDSs share the work
    activeCount: 1
    # one more for each of them, to take over
    activeStandby: true
    priorityClassName: system-cluster-critical
    # an MDS keeps metadata in half of its limit
    resources:
      requests: { cpu: 250m, memory: 1Gi }
      limits: { memory: 4Gi }
  # deleting the CephFilesystem would leave the file system in Ceph, and another CephFilesystem of its name would serve it again
  # preserveFilesystemOnDelete: true
