{{- include "common.readValues" . }}
{{- if .Values.crds.enabled }}
{{- range splitList "\n---\n" (.Files.Get "files/crds.yaml") }}
{{- $crd := fromYaml . }}
{{- $keep := dict "helm.sh/resource-policy" "keep" }}
---
{{ set $crd "metadata" (merge (dict "annotations" $keep) $crd.metadata) | toYaml }}
{{- end }}
{{- end }}
