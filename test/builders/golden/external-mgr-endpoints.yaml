apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: rook-ceph-mgr-external
  namespace: rook-ceph
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephFilesystem
      name: myfs
      uid: filesystem-uid
  labels:
    kubernetes.io/service-name: rook-ceph-mgr-external
addressType: IPv4
endpoints:
  - addresses:
      - 192.0.2.7
    conditions:
      ready: true
ports:
  - name: metrics
    port: 9283
    protocol: TCP
