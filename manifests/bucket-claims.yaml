# Lets the operator write the Secrets and ConfigMaps of ObjectBucketClaims and CephObjectStoreUsers in every namespace. For only some
# namespaces, bind the same ClusterRole with a RoleBinding in each; the status of a claim that waits for it has the command.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rook-ceph-object-bucket
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rook-ceph-object-bucket
subjects:
  - kind: ServiceAccount
    name: rook-ceph-system
    namespace: rook-ceph
