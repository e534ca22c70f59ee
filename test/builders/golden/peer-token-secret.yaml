apiVersion: v1
kind: Secret
type: kubernetes.io/rook
metadata:
  namespace: rook-ceph
  name: fs-peer-token-myfs
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephFilesystem
      name: myfs
      uid: filesystem-uid
data:
  # eyJrZXkiOiJBUUJrZXlPZlRoZVRlc3RzQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBPT0ifQ==
  token: ZXlKclpYa2lPaUpCVVVKclpYbFBabFJvWlZSbGMzUnpRVUZCUVVGQlFVRkJRVUZCUVVGQlFVRkJRVUZCUVVGQlBUMGlmUT09
  # myfs
  fs: bXlmcw==
