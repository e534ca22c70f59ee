# A pool for RBD images, with three replicas on three nodes.
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata:
  name: images
  namespace: rook-ceph
spec:
  # what the replicas are spread over: host, osd, rack, zone …
  failureDomain: host
  replicated:
    size: 3
  # deviceClass: ssd
  # a changed failureDomain or deviceClass moves the data only with this
  # enableCrushUpdates: true
  parameters:
    # settings as `ceph osd pool set` takes them
    compression_mode: none
  # quotas:
  #   maxSize: 100Gi
