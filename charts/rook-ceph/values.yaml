# Values of Rook's chart rook-ceph. docs/rook/differences.md lists those that have no effect.

image:
  # There is no released image yet: build it with the repository's Dockerfile.
  repository: jackdaw/operator
  tag: dev
  pullPolicy: IfNotPresent

crds:
  # Install the CRDs. `helm uninstall` keeps them, and with them all CephClusters.
  enabled: true

resources:
  limits: { memory: 1Gi }
  requests: { cpu: 200m, memory: 128Mi }

nodeSelector: {}
tolerations: []
annotations: {}
operatorPodLabels: {}
priorityClassName:
revisionHistoryLimit:
imagePullSecrets: []
unreachableNodeTolerationSeconds: 5

containerSecurityContext:
  runAsNonRoot: true
  runAsUser: 2016
  runAsGroup: 2016
  capabilities: { drop: [ALL] }

# Reconcile only CephClusters in the release's namespace, and the ObjectBucketClaims of any namespace for their stores.
currentNamespaceOnly: false
# ERROR, WARNING, INFO or DEBUG.
logLevel: INFO
# Service accounts, roles and their bindings.
rbacEnable: true
# Namespaces in which the operator may write the Secrets of ObjectBucketClaims and CephObjectStoreUsers, besides those with a CephCluster.
bucketClaimNamespaces: ["*"]
# The keys that a claim's additionalConfig may have. Also possible: bucketMaxObjects, bucketMaxSize, bucketPolicy, bucketLifecycle, bucketOwner,
# bucketPlacement, bucketStorageClass, bucketVersioning, bucketObjectLock.
obcAllowAdditionalConfigFields: maxObjects,maxSize

# Move applications off a dead node, and grant the rights for that; see docs/troubleshoot/dead-nodes.md.
fenceDeadNodes: false
# How long a node may stay Unknown before the operator fences it, such as 2m. A fenced node needs a reboot.
fenceDelay: 0s
# Pods of the operator; one works. A second one takes over sooner when a node dies. Keep 1 while you replace Rook's operator.
operatorReplicas: 1

# Run every daemon privileged, as OpenShift requires.
hostpathRequiresPrivileged: false
# How often the operator inspects the nodes' devices again.
discoveryDaemonInterval: 60m
useOperatorHostNetwork:
# Port of the operator's probes and metrics. With useOperatorHostNetwork, it must be free on the nodes.
healthPort: 8080
# If empty, the operator's metrics name objects, such as bucket claims, only while monitoring is on. See docs/operate/security.md.
# true: they always do. false: the operator closes its metrics, and its probes go on working.
serveMetrics:
# Stop the operator; all daemons keep running.
scaleDownOperator: false

monitoring:
  # A Service, a ServiceMonitor and alerts for the operator, if the Prometheus Operator's kinds exist; see docs/operate/monitoring.md.
  enabled: false
  operator:
    # false leaves these objects out.
    enabled: true
    # Further labels, by which your Prometheus selects them.
    labels: {}
    # By the name of an alert: fields to replace, or `disabled: true` to leave it out.
    prometheusRuleOverrides: {}

csi:
  # Install ceph-csi-operator, which starts the CSI drivers. Without drivers, PersistentVolumeClaims get no volumes.
  installCsiOperator: true
  # Lets this release own the drivers. By default, the chart rook-ceph-cluster creates them: see docs/install/drivers.md.
  drivers:
    enabled: false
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
  # No effect: the ServiceMonitor selects no Service, because ceph-csi-operator sets no labels on those of the drivers.
  serviceMonitor: { enabled: false, namespace: "", labels: {}, interval: 5s }
  # A move from Rook keeps a ceph-csi-operator and drivers that are newer than the default tags, unless this is true.
  allowDowngrade: false
  # Images of the drivers. An empty value means the default here; with a newer or a separate ceph-csi-operator, an empty tag means its choice.
  cephcsi: { repository: quay.io/cephcsi/cephcsi, tag: v3.17.2 }
  registrar: { repository: registry.k8s.io/sig-storage/csi-node-driver-registrar, tag: v2.18.0 }
  provisioner: { repository: registry.k8s.io/sig-storage/csi-provisioner, tag: v6.3.0 }
  # With group snapshots, 8.6 takes no snapshots until external-snapshotter has been upgraded, too.
  snapshotter: { repository: registry.k8s.io/sig-storage/csi-snapshotter, tag: v8.5.0 }
  attacher: { repository: registry.k8s.io/sig-storage/csi-attacher, tag: v4.13.0 }
  resizer: { repository: registry.k8s.io/sig-storage/csi-resizer, tag: v2.2.1 }
  # The version of the controller in manifests/csi-addons.
  csiAddons: { repository: quay.io/csiaddons/k8s-sidecar, tag: v0.14.0 }

# ceph-csi-operator itself.
ceph-csi-operator:
  nameOverride: ceph-csi
  fullnameOverride: ceph-csi
  # In addition to the operator's imagePullSecrets.
  imagePullSecrets: []
  controllerManager:
    replicas: 1
    nodeSelector: {}
    tolerations: []
    topologySpreadConstraints: []
    priorityClassName: ""
    podSecurityContext: { runAsNonRoot: true }
    manager:
      image: { repository: quay.io/cephcsi/ceph-csi-operator, tag: v1.1.2 }
      args: [--leader-elect]
      env: { csiServiceAccountPrefix: "", watchNamespace: "" }
      resources:
        limits: { cpu: 500m, memory: 128Mi }
        requests: { cpu: 10m, memory: 64Mi }
      containerSecurityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
