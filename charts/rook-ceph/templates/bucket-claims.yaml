{{- include "common.readValues" . }}
{{- /* manifests/bucket-claims.yaml, or a RoleBinding in each of the listed namespaces. */}}
{{- if .Values.rbacEnable }}
{{- range ternary (list "*") (uniq (.Values.bucketClaimNamespaces | default list)) (has "*" (.Values.bucketClaimNamespaces | default list)) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ ternary "ClusterRoleBinding" "RoleBinding" (eq . "*") }}
metadata:
  name: rook-ceph-object-bucket
  {{- if ne . "*" }}
  namespace: {{ . | quote }}
  {{- end }}
  labels:
    {{- include "common.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rook-ceph-object-bucket
subjects:
  - kind: ServiceAccount
    name: rook-ceph-system
    namespace: {{ $.Release.Namespace | quote }}
{{- end }}
{{- end }}
