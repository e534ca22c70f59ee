# Values of Rook's chart rook-ceph-cluster, with the defaults of Rook 1.20 except for the object store, the type of keys, the default snapshot class, and `csi`, `deletionProtection` and `keepStorage`.

# Namespace of the operator. The names of the CSI drivers begin with it.
operatorNamespace: rook-ceph
# Name of the CephCluster; the release's namespace by default.
clusterName:
# Text that is added to ceph.conf. Prefer cephClusterSpec.cephConfig.
configOverride:
# Kubernetes refuses to delete the namespace and the CRDs while the CephCluster exists. See docs/operate/back-up.md.
# Argo CD prunes neither the CephCluster nor a pool, file system, object store or StorageClass.
deletionProtection: true
# An upgrade, rollback or uninstallation deletes neither the CephCluster nor a pool, file system, object store or class.
# What you take out of the values remains until you delete it. See docs/install/helm.md.
# If empty, it is true, unless cephClusterSpec.cleanupPolicy.confirmation is set.
keepStorage:

# A Pod with Ceph's command-line tools.
toolbox:
  enabled: false
  # The cluster's image by default: repository and tag, or both in image.
  repository:
  tag:
  image:
  tolerations: []
  affinity: {}
  labels: {}
  priorityClassName:
  containerSecurityContext:
    runAsNonRoot: true
    runAsUser: 2016
    runAsGroup: 2016
    capabilities: { drop: [ALL] }
  resources:
    limits: { memory: 1Gi }
    requests: { cpu: 100m, memory: 128Mi }
  # Added to the toolbox's Pod, in the form that Kubernetes has for each.
  additionalEnv: []
  additionalEnvFrom: []
  additionalVolumes: []
  additionalVolumeMounts: []

monitoring:
  # ServiceMonitors; requires the Prometheus Operator.
  enabled: false
  metricsDisabled: false
  # How often Prometheus reads the metrics, such as 10s.
  interval:
  # The following values are the fields of the CephCluster's `monitoring` with the same names.
  scrapeTimeoutSeconds:
  scrapeClass:
  relabelings:
  metricRelabelings:
  metricsTLS:
  exporter:
  externalMgrEndpoints:
  externalMgrPrometheusPort:
  # Alert rules; requires the Prometheus Operator.
  createPrometheusRules: false
  # By the name of an alert: fields to replace, or `disabled: true` to leave it out.
  prometheusRuleOverrides: {}
  # Namespace of the alert rules; the release's namespace by default.
  rulesNamespaceOverride:
  prometheusRule:
    labels: {}
    annotations: {}

# Names of Secrets for the registry of the images; for all service accounts of the daemons.
imagePullSecrets: []
# Revisions of the toolbox's Deployment that Kubernetes keeps.
revisionHistoryLimit:

cephClusterMetadata:
  annotations: {}
  labels: {}

cephImage:
  repository: quay.io/ceph/ceph
  # The version of Ceph, such as v20.2.6. Only a tag that you set starts an upgrade to another major version.
  tag:
  # Stands in for an empty tag, and changes with the chart.
  defaultTag: v20.2.6
  allowUnsupported: false
  imagePullPolicy:

# The spec of the CephCluster, except for its image and monitoring. docs/reference/fields.md lists the fields that have an effect.
cephClusterSpec:
  dataDirHostPath: /var/lib/rook
  skipUpgradeChecks: false
  continueUpgradeAfterChecksEvenIfNotHealthy: false
  waitTimeoutForHealthyOSDInMinutes: 10
  upgradeOSDRequiresHealthyPGs: false
  security:
    cephx:
      # Without `keyType`, the first keys of the CSI drivers get the strongest type that all nodes and drivers support, and keep it.
      # Set `keyType: aes` if nodes with Linux before 7.0 will join later. See docs/operate/keys.md.
      # The empty map matters: without it, an upgrade by Helm 3 would also remove what `kubectl patch` has put below `security`.
      csi: {}
  mon:
    count: 3
    allowMultiplePerNode: false
  mgr:
    count: 2
    allowMultiplePerNode: false
    modules:
      - { name: rook, enabled: false }
  dashboard:
    enabled: true
    ssl: true
  network:
    connections:
      encryption: { enabled: false }
      compression: { enabled: false }
      # Empty: false, but a cluster that came from Rook with true keeps it. Argo CD cannot look at the cluster, and takes false.
      requireMsgr2:
  crashCollector:
    disable: false
  logCollector:
    enabled: true
    periodicity: daily
    maxLogSize: 500M
  cleanupPolicy:
    # yes-really-destroy-data: deleting the CephCluster destroys all data.
    confirmation: ""
    allowUninstallWithVolumes: false
  resources:
    mgr:
      limits: { memory: 1Gi }
      requests: { cpu: 500m, memory: 512Mi }
    mon:
      limits: { memory: 2Gi }
      requests: { cpu: 1000m, memory: 1Gi }
    osd:
      limits: { memory: 4Gi }
      requests: { cpu: 1000m, memory: 4Gi }
    prepareosd:
      requests: { cpu: 500m, memory: 50Mi }
    mgr-sidecar:
      limits: { memory: 100Mi }
      requests: { cpu: 100m, memory: 40Mi }
    crashcollector:
      limits: { memory: 60Mi }
      requests: { cpu: 100m, memory: 60Mi }
    logcollector:
      limits: { memory: 1Gi }
      requests: { cpu: 100m, memory: 100Mi }
    cleanup:
      limits: { memory: 1Gi }
      requests: { cpu: 500m, memory: 100Mi }
    exporter:
      limits: { memory: 128Mi }
      requests: { cpu: 50m, memory: 50Mi }
    cmd-reporter:
      limits: { memory: 1Gi }
      requests: { cpu: 500m, memory: 100Mi }
  removeOSDsIfOutAndSafeToRemove: false
  priorityClassNames:
    mon: system-node-critical
    osd: system-node-critical
    mgr: system-cluster-critical
  storage:
    useAllNodes: true
    useAllDevices: true
  disruptionManagement:
    managePodBudgets: true
    osdMaintenanceTimeout: 30
  healthCheck:
    daemonHealth:
      mon: { disabled: false, interval: 45s }
      osd: { disabled: false, interval: 60s }
      status: { disabled: false, interval: 60s }
    livenessProbe:
      mon: { disabled: false }
      mgr: { disabled: false }
      osd: { disabled: false }

# Access to the dashboard: an Ingress if ingress.dashboard.host.name is set, an HTTPRoute if route.dashboard.host.name is set.
ingress:
  dashboard: {}
route:
  dashboard: {}

# CephBlockPools, each with a StorageClass. Templates in parameters are rendered.
cephBlockPools:
  - name: ceph-blockpool
    spec:
      failureDomain: host
      replicated: { size: 3 }
    storageClass:
      enabled: true
      name: ceph-block
      annotations: {}
      labels: {}
      isDefault: true
      reclaimPolicy: Delete
      allowVolumeExpansion: true
      volumeBindingMode: Immediate
      mountOptions: []
      allowedTopologies: []
      parameters:
        imageFormat: "2"
        imageFeatures: layering
        csi.storage.k8s.io/provisioner-secret-name: rook-csi-rbd-provisioner
        csi.storage.k8s.io/provisioner-secret-namespace: "{{ .Release.Namespace }}"
        csi.storage.k8s.io/controller-expand-secret-name: rook-csi-rbd-provisioner
        csi.storage.k8s.io/controller-expand-secret-namespace: "{{ .Release.Namespace }}"
        csi.storage.k8s.io/controller-publish-secret-name: rook-csi-rbd-provisioner
        csi.storage.k8s.io/controller-publish-secret-namespace: "{{ .Release.Namespace }}"
        csi.storage.k8s.io/node-stage-secret-name: rook-csi-rbd-node
        csi.storage.k8s.io/node-stage-secret-namespace: "{{ .Release.Namespace }}"
        csi.storage.k8s.io/fstype: ext4

# Erasure coded pools for RBD, each with a replicated pool <name>-metadata and a StorageClass.
cephECBlockPools: []

# CephFilesystems, each with the subvolume group of CSI and a StorageClass.
cephFileSystems:
  - name: ceph-filesystem
    spec:
      metadataPool:
        replicated: { size: 3 }
      dataPools:
        - name: data0
          failureDomain: host
          replicated: { size: 3 }
      metadataServer:
        activeCount: 1
        activeStandby: true
        resources:
          limits: { memory: 4Gi }
          requests: { cpu: 1000m, memory: 4Gi }
        priorityClassName: system-cluster-critical
    storageClass:
      enabled: true
      name: ceph-filesystem
      # Name of the data pool in the spec.
      pool: data0
      annotations: {}
      labels: {}
      isDefault: false
      reclaimPolicy: Delete
      allowVolumeExpansion: true
      volumeBindingMode: Immediate
      mountOptions: []
      parameters:
        csi.storage.k8s.io/provisioner-secret-name: rook-csi-cephfs-provisioner
        csi.storage.k8s.io/provisioner-secret-namespace: "{{ .Release.Namespace }}"
        csi.storage.k8s.io/controller-expand-secret-name: rook-csi-cephfs-provisioner
        csi.storage.k8s.io/controller-expand-secret-namespace: "{{ .Release.Namespace }}"
        csi.storage.k8s.io/controller-publish-secret-name: rook-csi-cephfs-provisioner
        csi.storage.k8s.io/controller-publish-secret-namespace: "{{ .Release.Namespace }}"
        csi.storage.k8s.io/node-stage-secret-name: rook-csi-cephfs-node
        csi.storage.k8s.io/node-stage-secret-namespace: "{{ .Release.Namespace }}"
        csi.storage.k8s.io/fstype: ext4

# Both snapshot classes need the CRDs and the snapshot-controller of external-snapshotter: see docs/volumes/snapshots.md.
cephFileSystemVolumeSnapshotClass:
  enabled: false
  name: ceph-filesystem
  isDefault: true
  deletionPolicy: Delete
  annotations: {}
  labels: {}
  parameters: {}

cephBlockPoolsVolumeSnapshotClass:
  enabled: false
  name: ceph-block
  # Empty: true in a new cluster, unless the driver has another default class. A class that exists stays as it is.
  isDefault:
  deletionPolicy: Delete
  annotations: {}
  labels: {}
  parameters: {}

# Object stores, realms, zone groups, zones and users: {name, spec}; see docs/s3/store.md. The default store needs three nodes.
# Set [] if you do not need one.
cephObjectStores:
  - name: ceph-objectstore
    # Gives the data pool the parameter `bulk`, as Rook's chart does, unless the cluster is new: see docs/install/helm.md.
    # With `bulk`, three disks get more PGs than Ceph allows.
    bulkUnlessNew: true
    spec:
      metadataPool:
        failureDomain: host
        replicated: { size: 3 }
      # Without replicated and erasureCoded, a new pool gets three replicas, and an existing pool keeps its type and size.
      dataPool:
        failureDomain: host
      preservePoolsOnDelete: true
      gateway:
        port: 80
        resources:
          limits: { memory: 2Gi }
          requests: { cpu: 1000m, memory: 1Gi }
        instances: 1
        priorityClassName: system-cluster-critical
    storageClass:
      enabled: true
      name: ceph-bucket
      annotations: {}
      labels: {}
      reclaimPolicy: Delete
      volumeBindingMode: Immediate
      parameters:
        region: us-east-1
    ingress: { enabled: false }
    route: { enabled: false }
cephObjectRealms: []
cephObjectZoneGroups: []
cephObjectZones: []
cephObjectStoreUsers: []

# Prefix of the names of the CSI drivers; operatorNamespace by default.
csiDriverNamePrefix:

csi:
  # The CSI drivers, in operatorNamespace. All clusters of an operator share them, so Helm and Argo CD never delete them.
  drivers:
    # Empty: create them unless there are others. Argo CD and `helm template` cannot look for others, and need true.
    enabled:
    # driverSpecDefaults of the OperatorConfig; each Driver repeats those that its `spec` lacks.
    # Without `leaderElection`, the Drivers get short Leases: see docs/operate/shutdown.md.
    defaults:
      snapshotPolicy: volumeSnapshot
      nodePlugin: { priorityClassName: system-node-critical }
      controllerPlugin:
        priorityClassName: system-cluster-critical
        # A PVC that came before its pool would otherwise wait for up to 5 more minutes.
        containerExtraArgs: { csi-provisioner: [--retry-interval-max=10s] }
    # `spec` is that of the Driver.
    rbd: { enabled: true, spec: {} }
    cephfs: { enabled: true, spec: {} }
    nfs: { enabled: false, spec: {} }
