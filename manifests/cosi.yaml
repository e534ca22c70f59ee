# The service account of the COSI driver, which a CephCOSIDriver runs. It is not part of common.yaml, because the driver writes the keys of
# each BucketAccess into a Secret in that namespace, and so may read and write the Secrets of all namespaces.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: objectstorage-provisioner
  namespace: rook-ceph
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: objectstorage-provisioner-role
rules:
  - apiGroups: [objectstorage.k8s.io]
    resources:
      - bucketaccessclasses
      - bucketaccessclasses/status
      - bucketaccesses
      - bucketaccesses/status
      - bucketclaims
      - bucketclaims/status
      - buckets
      - buckets/status
    verbs: [create, delete, get, list, update, watch]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create, delete, get, list, update, watch]
  - apiGroups: [""]
    resources: [events, secrets]
    verbs: [create, delete, get, update]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: objectstorage-provisioner-role-binding
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: objectstorage-provisioner-role
subjects:
  - kind: ServiceAccount
    name: objectstorage-provisioner
    namespace: rook-ceph
