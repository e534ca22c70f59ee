{{- include "common.readValues" . }}
{{- /* The objects of manifests/monitoring/operator-rules.yaml, in the release's namespace. */}}
{{- $given := .Values.monitoring.operator }}
{{- range (include "operator.monitoring" . | fromJson).objects }}
{{- $_ := set .metadata "namespace" $.Release.Namespace }}
{{- /* The ServiceMonitor selects the Service by its label `app`, which a user's labels must not replace. */}}
{{- $labels := ternary dict $given.labels (eq .kind "Service") }}
{{- $_ := set .metadata "labels" (merge dict $labels .metadata.labels (include "common.labels" $ | fromYaml)) }}
{{- with .spec.namespaceSelector }}{{ $_ := set . "matchNames" (list $.Release.Namespace) }}{{ end }}
{{- if .spec.groups }}
{{- $_ := set . "spec" (include "common.rules" (dict "root" $ "groups" .spec.groups "overrides" $given.prometheusRuleOverrides) | fromYaml) }}
{{- end }}
---
{{ toYaml . }}
{{- end }}
