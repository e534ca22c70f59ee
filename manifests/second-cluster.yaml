# A second CephCluster in a separate namespace, with the daemons' service accounts and the operator's permissions. Its dataDirHostPath differs from
# that of the first cluster, because both may use the same nodes. It uses no disks until you set them in spec.storage.
apiVersion: v1
kind: Namespace
metadata:
  name: rook-ceph-second
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rook-ceph-default
  namespace: rook-ceph-second
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rook-ceph-mgr
  namespace: rook-ceph-second
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rook-ceph-osd
  namespace: rook-ceph-second
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rook-ceph-cmd-reporter
  namespace: rook-ceph-second
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rook-ceph-purge-osd
  namespace: rook-ceph-second
---
# The operator's permissions in this namespace, as in common.yaml.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-ceph-operator
  namespace: rook-ceph-second
rules:
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create, get, list, patch, watch]
  - apiGroups: [""]
    resources: [secrets, services]
    verbs: [create, delete, get, list, patch, watch]
  # only for mons on volume claims; list: for jackdaw plan
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [create, delete, get, list, patch, watch]
  # create: only in a dry run, before a daemon is stopped; patch: the label that tells the active mgr
  # delete: the stuck Pod of a removed mon, whose anti-affinity keeps the new mon Pending, and the
  # Pod of an RGW whose node cannot reach the other nodes
  - apiGroups: [""]
    resources: [pods]
    verbs: [create, delete, list, patch, watch]
  - apiGroups: [""]
    resources: [limitranges, resourcequotas]
    verbs: [list]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, get, list, patch]
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [create, delete, get, list, patch, watch]
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [create, delete, list, patch, watch]
  # only for OSDs on encrypted PVCs
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [create, delete, get, list, patch, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [create, delete, get, list, patch]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [create, delete, get, list, patch, watch]
  - apiGroups: [monitoring.coreos.com]
    resources: [servicemonitors]
    verbs: [create, delete, get, list, patch, watch]
  # owner references that block their owner's deletion need this where the API server enforces it
  - apiGroups: [ceph.rook.io]
    resources:
      [
        cephclusters/finalizers,
        cephblockpools/finalizers,
        cephblockpoolradosnamespaces/finalizers,
        cephbucketnotifications/finalizers,
        cephbuckettopics/finalizers,
        cephcosidrivers/finalizers,
        cephclients/finalizers,
        cephfilesystems/finalizers,
        cephfilesystemmirrors/finalizers,
        cephfilesystemsubvolumegroups/finalizers,
        cephnfses/finalizers,
        cephnvmeofgateways/finalizers,
        cephobjectrealms/finalizers,
        cephobjectstores/finalizers,
        cephobjectstoreaccounts/finalizers,
        cephobjectstoreusers/finalizers,
        cephobjectzones/finalizers,
        cephobjectzonegroups/finalizers,
        cephrbdmirrors/finalizers,
      ]
    verbs: [update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rook-ceph-operator
  namespace: rook-ceph-second
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-ceph-operator
subjects:
  - kind: ServiceAccount
    name: rook-ceph-system
    # where the operator is
    namespace: rook-ceph
---
# For the Job that removes OSDs: osd-purge.yaml.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-ceph-purge-osd
  namespace: rook-ceph-second
rules:
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rook-ceph-purge-osd
  namespace: rook-ceph-second
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-ceph-purge-osd
subjects:
  - kind: ServiceAccount
    name: rook-ceph-purge-osd
    namespace: rook-ceph-second
---
# For the CronJobs of security.keyRotation, which replace the passphrases of OSDs.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-ceph-osd-key-rotation
  namespace: rook-ceph-second
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rook-ceph-osd-key-rotation
  namespace: rook-ceph-second
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-ceph-osd-key-rotation
subjects:
  - kind: ServiceAccount
    name: rook-ceph-osd
    namespace: rook-ceph-second
---
apiVersion: ceph.rook.io/v1
kind: CephCluster
metadata:
  name: rook-ceph-second
  namespace: rook-ceph-second
spec:
  cephVersion:
    image: quay.io/ceph/ceph:v20.2.6
  dataDirHostPath: /var/lib/rook-second
  mon:
    count: 3
  mgr:
    count: 2
  dashboard:
    enabled: true
    ssl: true
  # otherwise, drains of several nodes could stop all copies
  disruptionManagement:
    managePodBudgets: true
  priorityClassNames:
    mon: system-node-critical
    osd: system-node-critical
    mgr: system-cluster-critical
  resources:
    mon:
      requests: { cpu: 250m, memory: 1Gi }
      limits: { memory: 3Gi }
    mgr:
      requests: { cpu: 250m, memory: 1Gi }
      limits: { memory: 2Gi }
    osd:
      requests: { cpu: 500m, memory: 4Gi }
      limits: { memory: 6Gi }
  storage:
    useAllNodes: false
    useAllDevices: false
    # nodes:
    #   - name: node1
    #     devices:
    #       - name: /dev/disk/by-id/ata-ST4000NM0035_ZC19B4WX
