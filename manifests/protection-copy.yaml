# The permissions with which the operator keeps a copy of the policy in protection.yaml, once JACKDAW_COPY_POLICY names that policy. The copy outlasts
# a `kubectl delete -f` of the installation, so a second run is refused like the first. `jackdaw manifests` and the kustomization include this file.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: keep-ceph.rook-ceph
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    resourceNames: [keep-ceph.rook-ceph]
    verbs: [get, list, watch]
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    resourceNames: [keep-ceph.rook-ceph.copy]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: keep-ceph.rook-ceph
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: keep-ceph.rook-ceph
subjects:
  - kind: ServiceAccount
    name: rook-ceph-system
    namespace: rook-ceph
