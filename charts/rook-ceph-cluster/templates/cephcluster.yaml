{{- include "common.readValues" . }}
{{- $monitoring := pick .Values.monitoring "enabled" "metricsDisabled" "exporter" "externalMgrEndpoints" "externalMgrPrometheusPort" "interval" "scrapeTimeoutSeconds" "scrapeClass" "relabelings" "metricRelabelings" "metricsTLS" }}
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
{{- /* Rook's chart requires msgr2 by default since 1.21. Values that say nothing keep that, but not what earlier values have asked for. */}}
{{- $network := $spec.network | default dict }}
{{- $connections := $network.connections | default dict }}
{{- $mark := "ceph.rook.io/require-msgr2-from" }}
{{- $source := "values" }}
{{- if kindIs "invalid" $connections.requireMsgr2 }}
{{- $live := include "cluster.live" . | fromJson }}
{{- /* Earlier releases of this chart set no mark. A cluster did not come from Rook if Jackdaw has set its finalizer. */}}
{{- $finalizers := dict }}
{{- range ($live.metadata).managedFields }}
{{- if hasKey (dig "fieldsV1" "f:metadata" "f:finalizers" dict .) `v:"cephcluster.ceph.rook.io"` }}{{ $_ := set $finalizers .manager true }}{{ end }}
{{- end }}
{{- $source = dig "metadata" "annotations" $mark (ternary "values" "rook" (hasKey $finalizers "jackdaw")) $live }}
{{- $isRequired := and (eq $source "rook") ((($live.spec).network).connections).requireMsgr2 | default false }}
{{- if or $isRequired $connections }}
{{- $_ := set $spec "network" (set $network "connections" (set $connections "requireMsgr2" $isRequired)) }}
{{- end }}
{{- end }}
{{- $metadata := deepCopy (.Values.cephClusterMetadata | default dict) }}
{{- $_ := set $metadata "annotations" (merge dict $metadata.annotations) }}
{{- $_ := merge $metadata.annotations (include "cluster.newDefaults" . | fromYaml) }}
{{- if $connections.requireMsgr2 }}{{ $_ := set $metadata.annotations $mark $source }}{{ end }}
{{- /* Argo CD cannot look at the running version, so the operator decides whether this image is a major upgrade. */}}
{{- if include "cluster.hasDefaultTag" . }}{{ $_ := set $metadata.annotations "ceph.rook.io/default-image" (include "cluster.image" .) }}{{ end }}
{{- include "cluster.object" (dict "root" . "kind" "CephCluster" "name" (include "cluster.name" .) "labels" $metadata.labels "annotations" $metadata.annotations "spec" $spec) }}
