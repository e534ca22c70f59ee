apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: set1-data-08d0f2
  namespace: rook-ceph
  labels:
    ceph.rook.io/DeviceSet: set1
    ceph.rook.io/setIndex: "0"
    ceph.rook.io/DeviceSetPVCId: set1-data-0
  annotations:
    crushDeviceClass: ssd
spec:
  accessModes:
    - ReadWriteOnce
  volumeMode: Block
  storageClassName: fast
  resources:
    requests:
      storage: 1Ti
