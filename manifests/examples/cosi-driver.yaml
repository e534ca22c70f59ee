# Ceph's driver for COSI. It needs manifests/cosi.yaml, and COSI's own CRDs and controller.
apiVersion: ceph.rook.io/v1
kind: CephCOSIDriver
metadata:
  name: ceph-cosi-driver
  namespace: rook-ceph
spec:
  deploymentStrategy: Auto
