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
{{- $spec = mergeOverwrite $spec (deepCopy .Values.cephClusterSpec) }}
{{- /* Rook's chart requires msgr2 by default since 1.21, so values that say nothing must not choose the protocols. */}}
{{- $network := $spec.network | default dict }}
{{- $connections := $network.connections | default dict }}
{{- if kindIs "invalid" $connections.requireMsgr2 }}
{{- $live := dict }}
{{- if .Capabilities.APIVersions.Has "ceph.rook.io/v1/CephCluster" }}
{{- $live = lookup "ceph.rook.io/v1" "CephCluster" .Release.Namespace (include "cluster.name" .) }}
{{- end }}
{{- $isRequired := ((($live.spec).network).connections).requireMsgr2 | default false }}
{{- if or $isRequired $connections }}
{{- $_ := set $spec "network" (set $network "connections" (set $connections "requireMsgr2" $isRequired)) }}
{{- end }}
{{- end }}
apiVersion: ceph.rook.io/v1
kind: CephCluster
metadata:
  name: {{ include "cluster.name" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  {{- include "cluster.marks" .Values.cephClusterMetadata | trim | nindent 2 }}
spec:
  {{- toYaml $spec | nindent 2 }}
