# A user of the object store in object-store.yaml. Its keys and the store's address are in the Secret rook-ceph-object-user-my-store-my-user.
apiVersion: ceph.rook.io/v1
kind: CephObjectStoreUser
metadata:
  name: my-user
  namespace: rook-ceph
spec:
  store: my-store
  quotas:
    maxBuckets: 10
    maxSize: 100Gi
