apiVersion: v1
kind: Secret
type: kubernetes.io/rook
metadata:
  namespace: rook-ceph
  name: earth-keys
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephFilesystem
      name: myfs
      uid: filesystem-uid
data:
  # a
  access-key: YQ==
  # s
  secret-key: cw==
