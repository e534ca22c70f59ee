# New volumes with the contents of snapshots.yaml, and a Pod that mounts them.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: block-restored
spec:
  storageClassName: rook-ceph-block
  accessModes: [ReadWriteOnce]
  dataSource: { apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: block }
  resources:
    requests: { storage: 1Gi }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: shared-restored
spec:
  storageClassName: rook-cephfs
  accessModes: [ReadWriteMany]
  dataSource: { apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: shared }
  resources:
    requests: { storage: 1Gi }
---
apiVersion: v1
kind: Pod
metadata:
  name: restored
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: shell
      image: busybox:1.37
      command: [sleep, infinity]
      volumeMounts:
        - { name: block, mountPath: /block }
        - { name: shared, mountPath: /shared }
  volumes:
    - name: block
      persistentVolumeClaim: { claimName: block-restored }
    - name: shared
      persistentVolumeClaim: { claimName: shared-restored }
