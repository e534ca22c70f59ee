# Tells a server of each new picture in the buckets of the claims that have the label bucket-notification-new-pictures: new-pictures.
apiVersion: ceph.rook.io/v1
kind: CephBucketTopic
metadata:
  name: pictures
  namespace: default
spec:
  objectStoreName: my-store
  objectStoreNamespace: rook-ceph
  persistent: true
  endpoint:
    http:
      uri: http://thumbnails.default.svc:8080
---
apiVersion: ceph.rook.io/v1
kind: CephBucketNotification
metadata:
  name: new-pictures
  namespace: default
spec:
  topic: pictures
  events: ["s3:ObjectCreated:*"]
  filter:
    keyFilters:
      - name: suffix
        value: .png
