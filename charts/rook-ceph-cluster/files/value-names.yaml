operatorNamespace: {}
clusterName: {}
configOverride: {}
deletionProtection: {}
keepStorage: {}
toolbox:
  enabled: {}
  repository: {}
  tag: {}
  image: {}
  tolerations: {}
  affinity: {}
  labels: {}
  priorityClassName: {}
  containerSecurityContext: {}
  resources: {}
  additionalEnv: {}
  additionalEnvFrom: {}
  additionalVolumes: {}
  additionalVolumeMounts: {}
monitoring:
  enabled: {}
  metricsDisabled: {}
  interval: {}
  scrapeTimeoutSeconds: {}
  scrapeClass: {}
  relabelings: {}
  metricRelabelings: {}
  metricsTLS:
    secretName: {}
  exporter:
    hostNetwork: {}
    perfCountersPrioLimit: {}
    port: {}
    statsPeriodSeconds: {}
  externalMgrEndpoints: {}
  externalMgrPrometheusPort: {}
  createPrometheusRules: {}
  prometheusRuleOverrides: {}
  rulesNamespaceOverride: {}
  prometheusRule:
    labels: {}
    annotations: {}
imagePullSecrets: {}
revisionHistoryLimit: {}
cephClusterMetadata:
  annotations: {}
  labels: {}
cephImage:
  repository: {}
  tag: {}
  defaultTag: {}
  allowUnsupported: {}
  imagePullPolicy: {}
cephClusterSpec: {}
ingress:
  dashboard:
    labels: {}
    annotations: {}
    host:
      name: {}
      path: {}
      pathType: {}
    tls: {}
    ingressClassName: {}
route:
  dashboard:
    labels: {}
    annotations: {}
    host:
      name: {}
      path: {}
      pathType: {}
    parentRefs: {}
cephBlockPools: {}
cephECBlockPools: {}
cephFileSystems: {}
cephFileSystemVolumeSnapshotClass:
  enabled: {}
  name: {}
  isDefault: {}
  deletionPolicy: {}
  annotations: {}
  labels: {}
  parameters: {}
cephBlockPoolsVolumeSnapshotClass:
  enabled: {}
  name: {}
  isDefault: {}
  deletionPolicy: {}
  annotations: {}
  labels: {}
  parameters: {}
cephObjectStores: {}
cephObjectRealms: {}
cephObjectZoneGroups: {}
cephObjectZones: {}
cephObjectStoreUsers: {}
csiDriverNamePrefix: {}
csi:
  drivers:
    enabled: {}
    defaults: {}
    rbd:
      enabled: {}
      spec: {}
    cephfs:
      enabled: {}
      spec: {}
    nfs:
      enabled: {}
      spec: {}
global: {}
