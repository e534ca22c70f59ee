# What Rook's chart rook-ceph-cluster 1.20.6 creates in namespace storage with the values in all-values, except for the CephCluster,
# the toolbox, alert rules and permissions.
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata: { name: ceph-blockpool, namespace: storage }
spec: { failureDomain: host, replicated: { size: 3 } }
---
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata: { name: ec-pool, namespace: storage }
spec: { deviceClass: hdd, erasureCoded: { codingChunks: 1, dataChunks: 2 }, failureDomain: osd }
---
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata: { name: ec-pool-metadata, namespace: storage }
spec: { replicated: { size: 2 } }
---
apiVersion: ceph.rook.io/v1
kind: CephFilesystemSubVolumeGroup
metadata: { name: ceph-filesystem-csi, namespace: storage }
spec: { name: csi, filesystemName: ceph-filesystem, pinning: { distributed: 1 } }
---
apiVersion: ceph.rook.io/v1
kind: CephFilesystem
metadata: { name: ceph-filesystem, namespace: storage }
spec:
  { dataPools: [{ name: data0, replicated: { size: 3 } }], metadataPool: { replicated: { size: 3 } }, metadataServer: { activeCount: 1 } }
---
apiVersion: ceph.rook.io/v1
kind: CephObjectRealm
metadata: { name: home, namespace: storage }
spec: { pull: { endpoint: http://192.0.2.1 } }
---
apiVersion: ceph.rook.io/v1
kind: CephObjectStore
metadata: { name: photos, namespace: storage }
spec: { gateway: { instances: 2, port: 80 } }
---
apiVersion: ceph.rook.io/v1
kind: CephObjectStore
metadata: { name: videos, namespace: storage }
spec: { gateway: { port: 80, securePort: 443 } }
---
apiVersion: ceph.rook.io/v1
kind: CephObjectStoreUser # since Rook 1.21
metadata: { name: photos, namespace: storage }
spec: { store: photos }
---
apiVersion: ceph.rook.io/v1
kind: CephObjectZoneGroup
metadata: { name: home, namespace: storage }
spec: { realm: home }
---
apiVersion: ceph.rook.io/v1
kind: CephObjectZone
metadata: { name: home, namespace: storage }
spec: { zoneGroup: home }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: rook-config-override, namespace: storage }
data: { config: "[global]\nosd_pool_default_size = 3\n" }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: home-dashboard
  namespace: storage
  labels: { team: storage }
  annotations: { contact: storage }
spec:
  hostnames: [ceph.example.com]
  parentRefs: [{ name: internal, namespace: kube-system }]
  rules:
    - backendRefs: [{ group: "", kind: Service, name: rook-ceph-mgr-dashboard, port: 8443, weight: 1 }]
      matches: [{ path: { type: Exact, value: /ceph } }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: photos, namespace: storage, annotations: { contact: storage } }
spec:
  hostnames: [photos.example.com]
  parentRefs: [{ name: internal }]
  rules:
    - backendRefs: [{ group: "", kind: Service, name: rook-ceph-rgw-photos, port: 8080, weight: 1 }]
      matches: [{ path: { type: Exact, value: /photos } }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: videos, namespace: storage }
spec:
  hostnames: [videos.example.com]
  parentRefs: [{ name: internal }]
  rules:
    - backendRefs: [{ group: "", kind: Service, name: rook-ceph-rgw-videos, port: 443, weight: 1 }]
      matches: [{ path: { type: PathPrefix, value: / } }]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: home-dashboard
  namespace: storage
  labels: { team: storage }
  annotations: { contact: storage }
spec:
  rules:
    - host: ceph.example.com
      http:
        paths:
          - path: /ceph
            backend:
              service:
                name: rook-ceph-mgr-dashboard
                port: { name: https-dashboard }
            pathType: Exact
  ingressClassName: nginx
  tls: [{ hosts: [ceph.example.com], secretName: dashboard }]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: photos, namespace: storage, annotations: { contact: storage } }
spec:
  rules:
    - host: photos.example.com
      http:
        paths:
          - path: /photos
            backend: { service: { name: rook-ceph-rgw-photos, port: { number: 8080 } } }
            pathType: Exact
  ingressClassName: nginx
  tls: [{ hosts: [photos.example.com], secretName: photos }]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: videos, namespace: storage }
spec:
  rules:
    - host: videos.example.com
      http:
        paths:
          - path: /
            backend: { service: { name: rook-ceph-rgw-videos, port: { number: 443 } } }
            pathType: Prefix
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: ceph-block, annotations: { storageclass.kubernetes.io/is-default-class: "true" } }
provisioner: storage-drivers.rbd.csi.ceph.com
parameters:
  pool: ceph-blockpool
  clusterID: storage
  compression_mode: aggressive
  csi.storage.k8s.io/provisioner-secret-namespace: storage
reclaimPolicy: Delete
allowVolumeExpansion: true
volumeBindingMode: Immediate
mountOptions: [discard]
allowedTopologies: [{ matchLabelExpressions: [{ key: topology.kubernetes.io/zone, values: [a] }] }]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: ceph-block-ec, annotations: { storageclass.kubernetes.io/is-default-class: "false" } }
provisioner: storage-drivers.rbd.csi.ceph.com
parameters:
  clusterID: storage
  pool: ec-pool-metadata
  dataPool: ec-pool
  imageFormat: "2"
  imageFeatures: layering
  csi.storage.k8s.io/provisioner-secret-name: rook-csi-rbd-provisioner
  csi.storage.k8s.io/provisioner-secret-namespace: storage
  csi.storage.k8s.io/controller-expand-secret-name: rook-csi-rbd-provisioner
  csi.storage.k8s.io/controller-expand-secret-namespace: storage
  csi.storage.k8s.io/controller-publish-secret-name: rook-csi-rbd-provisioner
  csi.storage.k8s.io/controller-publish-secret-namespace: storage
  csi.storage.k8s.io/node-stage-secret-name: rook-csi-rbd-node
  csi.storage.k8s.io/node-stage-secret-namespace: storage
  csi.storage.k8s.io/fstype: ext4
allowVolumeExpansion: true
reclaimPolicy: Retain
volumeBindingMode: Immediate # the default of Kubernetes
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: ceph-bucket }
provisioner: storage.ceph.rook.io/bucket
reclaimPolicy: Retain
volumeBindingMode: Immediate
parameters: { objectStoreName: photos, objectStoreNamespace: storage, region: us-east-1 }
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: ceph-filesystem, annotations: { storageclass.kubernetes.io/is-default-class: "false" } }
provisioner: storage-drivers.cephfs.csi.ceph.com
parameters: { fsName: ceph-filesystem, pool: ceph-filesystem-data0, clusterID: storage }
reclaimPolicy: Delete
allowVolumeExpansion: true
volumeBindingMode: Immediate
mountOptions: [noatime]
---
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata: { name: ceph-block, annotations: { snapshot.storage.kubernetes.io/is-default-class: "false" } }
driver: storage-drivers.rbd.csi.ceph.com
parameters:
  clusterID: storage
  csi.storage.k8s.io/snapshotter-secret-name: rook-csi-rbd-provisioner
  csi.storage.k8s.io/snapshotter-secret-namespace: storage
  pool: ceph-blockpool
deletionPolicy: Delete
---
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata: { name: ceph-filesystem, annotations: { snapshot.storage.kubernetes.io/is-default-class: "true" } }
driver: storage-drivers.cephfs.csi.ceph.com
parameters:
  clusterID: storage
  csi.storage.k8s.io/snapshotter-secret-name: rook-csi-cephfs-provisioner
  csi.storage.k8s.io/snapshotter-secret-namespace: storage
deletionPolicy: Delete
