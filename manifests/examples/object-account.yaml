# An account in the object store of object-store.yaml, with one user besides its root user. It needs Ceph 20.2 or later.
apiVersion: ceph.rook.io/v1
kind: CephObjectStoreAccount
metadata:
  name: my-account
  namespace: rook-ceph
spec:
  store: my-store
---
apiVersion: ceph.rook.io/v1
kind: CephObjectStoreUser
metadata:
  name: my-member
  namespace: rook-ceph
spec:
  store: my-store
  accountRef:
    name: my-account
