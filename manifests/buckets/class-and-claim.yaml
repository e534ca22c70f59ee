# A class of buckets in the object store of ../examples/object-store.yaml, and a claim. The ConfigMap and the Secret "photos" get the
# bucket's address and keys.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: ceph-bucket
provisioner: rook-ceph.ceph.rook.io/bucket
reclaimPolicy: Delete
parameters:
  objectStoreName: my-store
  objectStoreNamespace: rook-ceph
---
apiVersion: objectbucket.io/v1alpha1
kind: ObjectBucketClaim
metadata:
  name: photos
  namespace: default
spec:
  storageClassName: ceph-bucket
  generateBucketName: photos
  additionalConfig:
    maxSize: 10Gi
