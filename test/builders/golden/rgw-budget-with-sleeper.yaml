apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rook-ceph-rgw-my-store
  namespace: rook-ceph
  labels:
    app: rook-ceph-rgw
    rook_cluster: rook-ceph
    rgw: my-store
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephObjectStore
      name: my-store
      uid: owner-uid
      controller: true
      blockOwnerDeletion: true
spec:
  minAvailable: 3
  selector:
    matchLabels:
      rgw: my-store
  unhealthyPodEvictionPolicy: AlwaysAllow
