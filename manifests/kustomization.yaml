# The operator with its kinds, for Kustomize and tools that use it: kubectl apply --server-side -k manifests
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
metadata:
  name: rook-ceph-operator
resources:
  - crds.yaml
  - common.yaml
  - bucket-claims.yaml
  - operator.yaml
  - kustomize/protection.yaml
patches:
  - target: { kind: Deployment, name: rook-ceph-operator }
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: { name: JACKDAW_COPY_POLICY, value: keep-ceph.by.kustomize }
configurations:
  - kustomize/references.yaml
