# What Rook's chart rook-ceph-cluster 1.20.6 creates with its defaults. Kubernetes allows no change of a StorageClass's provisioner and
# parameters: `helm upgrade` from Rook's chart fails if they differ.
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata: { name: ceph-blockpool, namespace: rook-ceph }
spec: { failureDomain: host, replicated: { size: 3 } }
---
apiVersion: ceph.rook.io/v1
kind: CephCluster
metadata:
  name: rook-ceph
  namespace: rook-ceph
  annotations: { ceph.rook.io/default-image: quay.io/ceph/ceph:v20.2.6 } # not in Rook's chart
spec:
  monitoring: { enabled: false, metricsDisabled: false } # Rook's chart ignores the value metricsDisabled
  cephVersion: { image: quay.io/ceph/ceph:v20.2.6, allowUnsupported: false }
  cleanupPolicy:
    allowUninstallWithVolumes: false
    confirmation: ""
  continueUpgradeAfterChecksEvenIfNotHealthy: false
  crashCollector: { disable: false }
  dashboard: { enabled: true, ssl: true }
  dataDirHostPath: /var/lib/rook
  disruptionManagement: { managePodBudgets: true, osdMaintenanceTimeout: 30 }
  healthCheck:
    daemonHealth:
      mon: { disabled: false, interval: 45s }
      osd: { disabled: false, interval: 60s }
      status: { disabled: false, interval: 60s }
    livenessProbe: { mgr: { disabled: false }, mon: { disabled: false }, osd: { disabled: false } }
  logCollector: { enabled: true, maxLogSize: 500M, periodicity: daily }
  mgr: { allowMultiplePerNode: false, count: 2, modules: [{ enabled: false, name: rook }] }
  mon: { allowMultiplePerNode: false, count: 3 }
  network:
    connections: { compression: { enabled: false }, encryption: { enabled: false }, requireMsgr2: false }
  priorityClassNames:
    mgr: system-cluster-critical
    mon: system-node-critical
    osd: system-node-critical
  removeOSDsIfOutAndSafeToRemove: false
  resources:
    cleanup: { limits: { memory: 1Gi }, requests: { cpu: 500m, memory: 100Mi } }
    cmd-reporter: { limits: { memory: 1Gi }, requests: { cpu: 500m, memory: 100Mi } }
    crashcollector: { limits: { memory: 60Mi }, requests: { cpu: 100m, memory: 60Mi } }
    exporter: { limits: { memory: 128Mi }, requests: { cpu: 50m, memory: 50Mi } }
    logcollector: { limits: { memory: 1Gi }, requests: { cpu: 100m, memory: 100Mi } }
    mgr: { limits: { memory: 1Gi }, requests: { cpu: 500m, memory: 512Mi } }
    mgr-sidecar: { limits: { memory: 100Mi }, requests: { cpu: 100m, memory: 40Mi } }
    mon: { limits: { memory: 2Gi }, requests: { cpu: 1000m, memory: 1Gi } }
    osd: { limits: { memory: 4Gi }, requests: { cpu: 1000m, memory: 4Gi } }
    prepareosd: { requests: { cpu: 500m, memory: 50Mi } }
  security: { cephx: { csi: { keyType: aes } } }
  skipUpgradeChecks: false
  storage: { useAllDevices: true, useAllNodes: true }
  upgradeOSDRequiresHealthyPGs: false
  waitTimeoutForHealthyOSDInMinutes: 10
---
apiVersion: ceph.rook.io/v1
kind: CephFilesystemSubVolumeGroup
metadata: { name: ceph-filesystem-csi, namespace: rook-ceph }
spec: { name: csi, filesystemName: ceph-filesystem, pinning: { distributed: 1 } }
---
apiVersion: ceph.rook.io/v1
kind: CephFilesystem
metadata: { name: ceph-filesystem, namespace: rook-ceph }
spec:
  dataPools: [{ failureDomain: host, name: data0, replicated: { size: 3 } }]
  metadataPool: { replicated: { size: 3 } }
  metadataServer:
    activeCount: 1
    activeStandby: true
    priorityClassName: system-cluster-critical
    resources: { limits: { memory: 4Gi }, requests: { cpu: 1000m, memory: 4Gi } }
---
apiVersion: ceph.rook.io/v1
kind: CephObjectStore
metadata: { name: ceph-objectstore, namespace: rook-ceph }
spec:
  dataPool: # Rook's chart also asks for 2+1 chunks
    failureDomain: host
    parameters: { bulk: "true" }
  gateway:
    instances: 1
    port: 80
    priorityClassName: system-cluster-critical
    resources: { limits: { memory: 2Gi }, requests: { cpu: 1000m, memory: 1Gi } }
  metadataPool: { failureDomain: host, replicated: { size: 3 } }
  preservePoolsOnDelete: true
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: ceph-block, annotations: { storageclass.kubernetes.io/is-default-class: "true" } }
provisioner: rook-ceph.rbd.csi.ceph.com
parameters:
  pool: ceph-blockpool
  clusterID: rook-ceph
  csi.storage.k8s.io/controller-expand-secret-name: rook-csi-rbd-provisioner
  csi.storage.k8s.io/controller-expand-secret-namespace: rook-ceph
  csi.storage.k8s.io/controller-publish-secret-name: rook-csi-rbd-provisioner
  csi.storage.k8s.io/controller-publish-secret-namespace: rook-ceph
  csi.storage.k8s.io/fstype: ext4
  csi.storage.k8s.io/node-stage-secret-name: rook-csi-rbd-node
  csi.storage.k8s.io/node-stage-secret-namespace: rook-ceph
  csi.storage.k8s.io/provisioner-secret-name: rook-csi-rbd-provisioner
  csi.storage.k8s.io/provisioner-secret-namespace: rook-ceph
  imageFeatures: layering
  imageFormat: "2"
reclaimPolicy: Delete
allowVolumeExpansion: true
volumeBindingMode: Immediate
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: ceph-bucket }
provisioner: rook-ceph.ceph.rook.io/bucket
reclaimPolicy: Delete
volumeBindingMode: Immediate
parameters: { objectStoreName: ceph-objectstore, objectStoreNamespace: rook-ceph, region: us-east-1 }
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: ceph-filesystem, annotations: { storageclass.kubernetes.io/is-default-class: "false" } }
provisioner: rook-ceph.cephfs.csi.ceph.com
parameters:
  fsName: ceph-filesystem
  pool: ceph-filesystem-data0
  clusterID: rook-ceph
  csi.storage.k8s.io/controller-expand-secret-name: rook-csi-cephfs-provisioner
  csi.storage.k8s.io/controller-expand-secret-namespace: rook-ceph
  csi.storage.k8s.io/controller-publish-secret-name: rook-csi-cephfs-provisioner
  csi.storage.k8s.io/controller-publish-secret-namespace: rook-ceph
  csi.storage.k8s.io/fstype: ext4
  csi.storage.k8s.io/node-stage-secret-name: rook-csi-cephfs-node
  csi.storage.k8s.io/node-stage-secret-namespace: rook-ceph
  csi.storage.k8s.io/provisioner-secret-name: rook-csi-cephfs-provisioner
  csi.storage.k8s.io/provisioner-secret-namespace: rook-ceph
reclaimPolicy: Delete
allowVolumeExpansion: true
volumeBindingMode: Immediate
