# A second zone for the realm of multisite.yaml. It needs a copy of the Secret company-keys in its namespace.
apiVersion: ceph.rook.io/v1
kind: CephObjectRealm
metadata:
  name: company
  namespace: rook-ceph-second
spec:
  pull:
    endpoint: http://rook-ceph-rgw-west-store.rook-ceph.svc:80
---
apiVersion: ceph.rook.io/v1
kind: CephObjectZoneGroup
metadata:
  name: europe
  namespace: rook-ceph-second
spec:
  realm: company
---
apiVersion: ceph.rook.io/v1
kind: CephObjectZone
metadata:
  name: east
  namespace: rook-ceph-second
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
  name: east-store
  namespace: rook-ceph-second
spec:
  zone:
    name: east
  gateway:
    port: 80
    instances: 1
