# Namespace, service accounts and the operator's permissions. Cluster-wide, the operator reads nodes, volumes, namespaces and the kinds of
# ceph.rook.io, and writes the finalizers and status of the latter. All other permissions come from a Role in each namespace with a CephCluster.
# `make manifests` writes the lists of kinds in the rules for ceph.rook.io.
apiVersion: v1
kind: Namespace
metadata:
  name: rook-ceph
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rook-ceph-system
  namespace: rook-ceph
---
# Service accounts of the daemons. The daemons never call the API server.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rook-ceph-default
  namespace: rook-ceph
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rook-ceph-mgr
  namespace: rook-ceph
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rook-ceph-osd
  namespace: rook-ceph
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rook-ceph-cmd-reporter
  namespace: rook-ceph
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rook-ceph-purge-osd
  namespace: rook-ceph
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rook-ceph-global
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list, watch]
  # volumes with their data in a cluster keep it from being deleted
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [list]
  # whether a whole namespace is being deleted: then Kubernetes deletes the operator's Role there before the objects in Ceph
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
  # whether Rook, or an operator of another namespace, runs a cluster
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [rook-ceph-operator]
    verbs: [get]
  - apiGroups: [apps]
    resources: [deployments]
    resourceNames: [rook-ceph-operator]
    verbs: [get]
  # patch: the finalizer
  - apiGroups: [ceph.rook.io]
    resources: [cephclusters]
    verbs: [get, list, patch, watch]
  - apiGroups: [ceph.rook.io]
    resources: [cephclusters/status]
    verbs: [patch]
  # patch: the finalizer
  - apiGroups: [ceph.rook.io]
    resources:
      [
        cephblockpools,
        cephblockpoolradosnamespaces,
        cephbucketnotifications,
        cephbuckettopics,
        cephcosidrivers,
        cephclients,
        cephfilesystems,
        cephfilesystemmirrors,
        cephfilesystemsubvolumegroups,
        cephnfses,
        cephnvmeofgateways,
        cephobjectrealms,
        cephobjectstores,
        cephobjectstoreaccounts,
        cephobjectstoreusers,
        cephobjectzones,
        cephobjectzonegroups,
        cephrbdmirrors,
      ]
    verbs: [get, list, patch, watch]
  - apiGroups: [ceph.rook.io]
    resources:
      [
        cephblockpools/status,
        cephblockpoolradosnamespaces/status,
        cephbucketnotifications/status,
        cephbuckettopics/status,
        cephcosidrivers/status,
        cephclients/status,
        cephfilesystems/status,
        cephfilesystemmirrors/status,
        cephfilesystemsubvolumegroups/status,
        cephnfses/status,
        cephnvmeofgateways/status,
        cephobjectrealms/status,
        cephobjectstores/status,
        cephobjectstoreaccounts/status,
        cephobjectstoreusers/status,
        cephobjectzones/status,
        cephobjectzonegroups/status,
        cephrbdmirrors/status,
      ]
    verbs: [patch]
  # claims for buckets. patch: the finalizer, and the name of the bucket
  - apiGroups: [objectbucket.io]
    resources: [objectbucketclaims]
    verbs: [get, list, patch, watch]
  - apiGroups: [objectbucket.io]
    resources: [objectbuckets]
    verbs: [create, delete, get, list, patch, watch]
  - apiGroups: [objectbucket.io]
    resources: [objectbucketclaims/status, objectbuckets/status]
    verbs: [patch]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [get, list, watch]
  # Kubernetes deletes all claims with their CRD, and the operator must then keep their buckets
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames: [objectbucketclaims.objectbucket.io]
    verbs: [get]
  # to notice when ceph-csi-operator is installed
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames: [cephconnections.csi.ceph.io]
    verbs: [list, watch]
  # The finalizer of a cluster's identity. Who deletes a whole namespace deletes the operator's Role there, too; without this, the namespace would
  # never go.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [rook-ceph-mon]
    verbs: [get, patch]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-ceph-mon-endpoints]
    verbs: [get, patch]
---
# For namespaces with ObjectBucketClaims or CephObjectStoreUsers, and without a CephCluster. It has no effect until it is bound, as in
# bucket-claims.yaml. With it, the operator can neither list nor delete Secrets.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rook-ceph-object-bucket
rules:
  - apiGroups: [""]
    resources: [configmaps, events, secrets]
    verbs: [create, get, patch]
---
# The operator's permissions in a namespace with a CephCluster. Each such namespace needs this Role, its binding and the service accounts above.
# second-cluster.yaml contains them for a second namespace; the operator prints them for any other one:
#   kubectl -n rook-ceph exec deploy/rook-ceph-operator -- rook rights NAMESPACE | kubectl apply -f -
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-ceph-operator
  namespace: rook-ceph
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
  # only for the mgrs of an external cluster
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
  namespace: rook-ceph
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-ceph-operator
subjects:
  - kind: ServiceAccount
    name: rook-ceph-system
    namespace: rook-ceph
---
# For the Job that removes OSDs: osd-purge.yaml.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-ceph-purge-osd
  namespace: rook-ceph
rules:
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rook-ceph-purge-osd
  namespace: rook-ceph
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-ceph-purge-osd
subjects:
  - kind: ServiceAccount
    name: rook-ceph-purge-osd
    namespace: rook-ceph
---
# For the CronJobs of security.keyRotation, which replace the passphrases of OSDs.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-ceph-osd-key-rotation
  namespace: rook-ceph
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rook-ceph-osd-key-rotation
  namespace: rook-ceph
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-ceph-osd-key-rotation
subjects:
  - kind: ServiceAccount
    name: rook-ceph-osd
    namespace: rook-ceph
---
# In the operator's own namespace: leader election, the operator's settings, and the objects for the CSI drivers there.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-ceph-system
  namespace: rook-ceph
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create, get, update]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-ceph-csi-config, rook-csi-operator-image-set-configmap]
    verbs: [get]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [ceph-csi-config, rook-ceph-operator-config]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, patch]
  - apiGroups: [csi.ceph.io]
    resources: [cephconnections]
    verbs: [create, delete, get, list, patch, watch]
  - apiGroups: [csi.ceph.io]
    resources: [clientprofiles]
    verbs: [create, delete, get, list, patch, watch]
  - apiGroups: [csi.ceph.io]
    resources: [drivers]
    verbs: [list, watch]
  - apiGroups: [csi.ceph.io]
    resources: [operatorconfigs]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rook-ceph-global
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rook-ceph-global
subjects:
  - kind: ServiceAccount
    name: rook-ceph-system
    namespace: rook-ceph
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rook-ceph-system
  namespace: rook-ceph
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-ceph-system
subjects:
  - kind: ServiceAccount
    name: rook-ceph-system
    namespace: rook-ceph
