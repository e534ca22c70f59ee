{{- include "common.readValues" . }}
{{- with .Values.monitoring }}
{{- if .createPrometheusRules }}
{{- $overrides := .prometheusRuleOverrides }}
{{- $marks := .prometheusRule }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: prometheus-ceph-rules
  namespace: {{ .rulesNamespaceOverride | default $.Release.Namespace | quote }}
  {{- $labels := merge dict $marks.labels (dict "prometheus" "rook-prometheus" "role" "alert-rules") }}
  {{- include "cluster.marks" (dict "labels" $labels "annotations" $marks.annotations) | trim | nindent 2 }}
spec:
  {{- $groups := ($.Files.Get "files/rules.yaml" | fromYaml).groups }}
  {{- include "common.rules" (dict "root" $ "groups" $groups "overrides" $overrides) | nindent 2 }}
{{- end }}
{{- end }}
