# While the namespace rook-ceph has a CephCluster, refuses the deletions that would stop Ceph: those of that namespace, of the operator's CRDs,
# of the daemons' service accounts and permissions, and a deletion in the foreground of an object with daemons.
# The API server checks this by itself, also without the operator. The annotations keep Argo CD and Flux from pruning the policy
# together with what it protects. See docs/operate/back-up.md.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: keep-ceph.rook-ceph
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  # without the CRD of CephClusters, the policy cannot be checked; that must not block the deletion of any namespace
  failurePolicy: Ignore
  paramKind: { apiVersion: ceph.rook.io/v1, kind: CephCluster }
  matchConstraints:
    resourceRules:
      - { apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [namespaces] }
      - { apiGroups: [apiextensions.k8s.io], apiVersions: [v1], operations: [DELETE], resources: [customresourcedefinitions] }
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [DELETE]
        resources: [serviceaccounts]
        resourceNames: [rook-ceph-default, rook-ceph-mgr, rook-ceph-osd, rook-ceph-rgw]
      - apiGroups: [rbac.authorization.k8s.io]
        apiVersions: [v1]
        operations: [DELETE]
        resources: [roles, rolebindings]
        resourceNames: [rook-ceph-osd-key-rotation]
      # the kinds whose daemons must run on while their deletion is blocked
      - { apiGroups: [ceph.rook.io], apiVersions: [v1], operations: [DELETE], resources: [cephclusters, cephfilesystems, cephobjectstores] }
  variables:
    - name: isOfCluster
      expression: has(oldObject.metadata.namespace) && oldObject.metadata.namespace == params.metadata.namespace
    - name: hasDaemons
      expression: request.kind.group == 'ceph.rook.io'
    # of the names that get here, only that of a CRD has a dot
    - name: isNeeded
      expression: >-
        !variables.hasDaemons && (
        variables.isOfCluster ||
        request.kind.kind == 'Namespace' && oldObject.metadata.name == params.metadata.namespace ||
        oldObject.metadata.name.endsWith('.ceph.rook.io') ||
        oldObject.metadata.name.endsWith('.objectbucket.io'))
    - name: stopsDaemons
      expression: >-
        variables.hasDaemons && variables.isOfCluster &&
        has(request.options.propagationPolicy) && request.options.propagationPolicy == 'Foreground'
    - name: isGivenUp
      expression: >-
        has(params.spec.cleanupPolicy) && has(params.spec.cleanupPolicy.confirmation) &&
        params.spec.cleanupPolicy.confirmation == 'yes-really-destroy-data' ||
        request.kind.kind != 'CephCluster' && has(oldObject.metadata.annotations) &&
        'rook.io/force-deletion' in oldObject.metadata.annotations &&
        oldObject.metadata.annotations['rook.io/force-deletion'] == 'true'
    - name: isUnprotected
      expression: >-
        has(params.metadata.annotations) &&
        'ceph.rook.io/unprotected' in params.metadata.annotations &&
        params.metadata.annotations['ceph.rook.io/unprotected'] == 'true'
  validations:
    - expression: "!variables.isNeeded || variables.isUnprotected"
      reason: Forbidden
      messageExpression: >-
        'CephCluster ' + params.metadata.namespace + '/' + params.metadata.name + ' needs ' + oldObject.metadata.name +
        ', and its volumes may stop working without it. Delete the CephCluster first, and wait until it is gone. To go on anyway: kubectl -n ' +
        params.metadata.namespace + ' annotate cephcluster ' + params.metadata.name + ' ceph.rook.io/unprotected=true'
    - expression: "!variables.stopsDaemons || variables.isGivenUp || variables.isUnprotected"
      reason: Forbidden
      messageExpression: >-
        'A deletion in the foreground would stop the daemons of ' + request.kind.kind + ' ' + oldObject.metadata.name +
        ' at once, even if volumes or buckets need them. If you mean to delete it, use kubectl delete without --cascade=foreground, ' +
        'or the sync option PrunePropagationPolicy=background of Argo CD'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: keep-ceph.rook-ceph
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  policyName: keep-ceph.rook-ceph
  validationActions: [Deny]
  paramRef: { namespace: rook-ceph, selector: {}, parameterNotFoundAction: Allow }
