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
  groups:
  {{- range (fromYaml ($.Files.Get "files/rules.yaml")).groups }}
    {{- $rules := list }}
    {{- range .rules }}
      {{- $override := get $overrides (.alert | default .record) | default dict }}
      {{- if or (not $override.disabled) (eq (toString $override.disabled) "false") }}{{ $rules = append $rules (mergeOverwrite . (omit $override "disabled")) }}{{ end }}
    {{- end }}
    {{- if $rules }}
    - name: {{ .name }}
      rules:
        {{- toYaml $rules | nindent 8 }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
