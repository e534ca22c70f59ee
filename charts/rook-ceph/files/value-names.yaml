image:
  repository: {}
  tag: {}
  pullPolicy: {}
crds:
  enabled: {}
resources: {}
nodeSelector: {}
tolerations: {}
annotations: {}
operatorPodLabels: {}
priorityClassName: {}
revisionHistoryLimit: {}
imagePullSecrets: {}
unreachableNodeTolerationSeconds: {}
containerSecurityContext: {}
currentNamespaceOnly: {}
logLevel: {}
rbacEnable: {}
bucketClaimNamespaces: {}
obcAllowAdditionalConfigFields: {}
fenceDeadNodes: {}
fenceDelay: {}
operatorReplicas: {}
hostpathRequiresPrivileged: {}
discoveryDaemonInterval: {}
useOperatorHostNetwork: {}
healthPort: {}
serveMetrics: {}
scaleDownOperator: {}
monitoring:
  enabled: {}
  operator:
    enabled: {}
    labels: {}
    prometheusRuleOverrides: {}
csi:
  installCsiOperator: {}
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
  serviceMonitor:
    enabled: {}
    namespace: {}
    labels: {}
    interval: {}
  allowDowngrade: {}
  cephcsi:
    repository: {}
    tag: {}
  registrar:
    repository: {}
    tag: {}
  provisioner:
    repository: {}
    tag: {}
  snapshotter:
    repository: {}
    tag: {}
  attacher:
    repository: {}
    tag: {}
  resizer:
    repository: {}
    tag: {}
  csiAddons:
    repository: {}
    tag: {}
ceph-csi-operator:
  nameOverride: {}
  fullnameOverride: {}
  imagePullSecrets: {}
  controllerManager:
    replicas: {}
    nodeSelector: {}
    tolerations: {}
    topologySpreadConstraints: {}
    priorityClassName: {}
    podSecurityContext: {}
    manager:
      image:
        repository: {}
        tag: {}
      args: {}
      env:
        csiServiceAccountPrefix: {}
        watchNamespace: {}
      resources: {}
      containerSecurityContext: {}
global: {}
