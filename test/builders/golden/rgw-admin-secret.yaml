apiVersion: v1
kind: Secret
type: kubernetes.io/rook
metadata:
  name: rook-ceph-rgw-my-store-admin-ops
  namespace: rook-ceph
  labels:
    app: rook-ceph-rgw
    rook_cluster: rook-ceph
    rook_object_store: my-store
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephObjectStore
      name: my-store
      uid: owner-uid
      controller: true
      blockOwnerDeletion: true
data:
  # access
  accessKey: YWNjZXNz
  # secret
  secretKey: c2VjcmV0
