{{- include "common.readValues" . }}
{{- $monitoring := pick .Values.monitoring "enabled" "metricsDisabled" "exporter" "externalMgrEndpoints" "externalMgrPrometheusPort" "interval" }}
{{- range $name, $value := $monitoring }}
{{- if not (or $value (kindIs "bool" $value)) }}{{ $monitoring = omit $monitoring $name }}{{ end }}
{{- end }}
{{- $spec := dict "monitoring" $monitoring }}
{{- with .Values.cephImage }}
{{- $version := dict "image" (include "cluster.image" $) "allowUnsupported" (.allowUnsupported | default false) }}
{{- with .imagePullPolicy }}{{ $version = set $version "imagePullPolicy" . }}{{ end }}
{{- $spec = set $spec "cephVersion" $version }}
{{- end }}
apiVersion: ceph.rook.io/v1
kind: CephCluster
metadata:
  name: {{ include "cluster.name" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  {{- include "cluster.marks" .Values.cephClusterMetadata | trim | nindent 2 }}
spec:
  {{- mergeOverwrite $spec (deepCopy .Values.cephClusterSpec) | toYaml | nindent 2 }}
