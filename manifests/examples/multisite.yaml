# A realm with its master zone. multisite-second-zone.yaml adds a zone in another cluster.
apiVersion: ceph.rook.io/v1
kind: CephObjectRealm
metadata:
  name: company
  namespace: rook-ceph
spec: {}
---
apiVersion: ceph.rook.io/v1
kind: CephObjectZoneGroup
metadata:
  name: europe
  namespace: rook-ceph
spec:
  realm: company
---
apiVersion: ceph.rook.io/v1
kind: CephObjectZone
metadata:
  name: west
  namespace: rook-ceph
spec:
  zoneGroup: europe
  metadataPool:
    replicated:
      size: 3
  dataPool:
    replicated:
      size: 3
  preservePoolsOnDelete: true
---
apiVersion: ceph.rook.io/v1
kind: CephObjectStore
metadata:
  name: west-store
  namespace: rook-ceph
spec:
  zone:
    name: west
  gateway:
    port: 80
    instances: 1
