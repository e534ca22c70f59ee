apiVersion: v1
kind: Service
metadata:
  name: rook-ceph-rgw-my-store
  namespace: rook-ceph
  labels:
    app: rook-ceph-rgw
    rook_cluster: rook-ceph
    ceph_daemon_id: my-store
    rgw: my-store
    rook_object_store: my-store
    ceph_daemon_type: rgw
    app.kubernetes.io/name: ceph-rgw
    app.kubernetes.io/instance: my-store
    app.kubernetes.io/component: cephobjectstores.ceph.rook.io
    app.kubernetes.io/part-of: my-store
    app.kubernetes.io/managed-by: rook-ceph-operator
    app.kubernetes.io/created-by: rook-ceph-operator
    rook.io/operator-namespace: rook-operator
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephObjectStore
      name: my-store
      uid: owner-uid
      controller: true
      blockOwnerDeletion: true
spec:
  selector:
    app: rook-ceph-rgw
    rook_cluster: rook-ceph
    ceph_daemon_id: my-store
    rgw: my-store
    rook_object_store: my-store
  ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8080
