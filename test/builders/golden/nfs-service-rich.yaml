apiVersion: v1
kind: Service
metadata:
  name: rook-ceph-nfs-my-nfs-b
  namespace: rook-ceph
  labels:
    app: rook-ceph-nfs
    rook_cluster: rook-ceph
    ceph_daemon_id: my-nfs-b
    nfs: my-nfs-b
    ceph_daemon_type: nfs
    app.kubernetes.io/name: ceph-nfs
    app.kubernetes.io/instance: my-nfs-b
    app.kubernetes.io/component: cephnfses.ceph.rook.io
    app.kubernetes.io/part-of: my-nfs
    app.kubernetes.io/managed-by: rook-ceph-operator
    app.kubernetes.io/created-by: rook-ceph-operator
    rook.io/operator-namespace: rook-operator
    ceph_nfs: my-nfs
    instance: b
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephNFS
      name: my-nfs
      uid: owner-uid
      controller: true
      blockOwnerDeletion: true
spec:
  clusterIP: None
  selector:
    app: rook-ceph-nfs
    rook_cluster: rook-ceph
    ceph_daemon_id: my-nfs-b
    nfs: my-nfs-b
    ceph_nfs: my-nfs
    instance: b
  ports:
    - name: nfs
      port: 12049
      protocol: TCP
      targetPort: 12049
    - name: nfs-metrics
      port: 9587
      protocol: TCP
      targetPort: 9587
