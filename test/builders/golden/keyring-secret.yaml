apiVersion: v1
kind: Secret
type: kubernetes.io/rook
metadata:
  name: rook-ceph-mgr-a-keyring
  namespace: rook-ceph
  labels: {}
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephCluster
      name: my-cluster
      uid: cluster-uid
      controller: true
      blockOwnerDeletion: true
  annotations:
    reloader.stakater.com/ignore: "true"
data:
  # [mgr.a]
  #   key = AQBkeyOfTheTestsAAAAAAAAAAAAAAAAAAAAAAAA==
  #   caps mon = "allow profile mgr"
  #   caps osd = "allow *"
  keyring: W21nci5hXQoJa2V5ID0gQVFCa2V5T2ZUaGVUZXN0c0FBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQT09CgljYXBzIG1vbiA9ICJhbGxvdyBwcm9maWxlIG1nciIKCWNhcHMgb3NkID0gImFsbG93ICoiCg==
