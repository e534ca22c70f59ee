apiVersion: v1
kind: Service
metadata:
  name: rook-ceph-nvmeof-nvme-a
  namespace: rook-ceph
  labels:
    app: rook-ceph-nvmeof
    rook_cluster: rook-ceph
    ceph_daemon_id: nvme-a
    nvmeof: nvme-a
    ceph_daemon_type: nvmeof
    app.kubernetes.io/name: ceph-nvmeof
    app.kubernetes.io/instance: nvme-a
    app.kubernetes.io/component: cephnvmeofgateways.ceph.rook.io
    app.kubernetes.io/part-of: nvme
    app.kubernetes.io/managed-by: rook-ceph-operator
    app.kubernetes.io/created-by: rook-ceph-operator
    rook.io/operator-namespace: rook-operator
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephNVMeOFGateway
      name: nvme
      uid: owner-uid
      controller: true
      blockOwnerDeletion: true
spec:
  selector:
    app: rook-ceph-nvmeof
    rook_cluster: rook-ceph
    ceph_daemon_id: nvme-a
    nvmeof: nvme-a
  ports:
    - name: io
      port: 4420
      protocol: TCP
      targetPort: 4420
    - name: gateway
      port: 5600
      protocol: TCP
      targetPort: 5600
    - name: monitor
      port: 5499
      protocol: TCP
      targetPort: 5499
    - name: discovery
      port: 8009
      protocol: TCP
      targetPort: 8009
