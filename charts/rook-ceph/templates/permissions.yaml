{{- include "common.readValues" . }}
{{- /* The objects of manifests/common.yaml, in the release's namespace. */}}
{{- if .Values.rbacEnable }}
{{- range splitList "\n---\n" (.Files.Get "files/common.yaml") }}
{{- $object := fromYaml . }}
{{- if ne $object.kind "Namespace" }}
{{- $metadata := merge (dict "labels" (include "common.labels" $ | fromYaml)) $object.metadata }}
{{- if $metadata.namespace }}{{ $metadata = set $metadata "namespace" $.Release.Namespace }}{{ end }}
{{- $object = set $object "metadata" $metadata }}
{{- range $object.subjects }}{{ $_ := set . "namespace" $.Release.Namespace }}{{ end }}
{{- if and $.Values.imagePullSecrets (eq $object.kind "ServiceAccount") }}
{{- $object = set $object "imagePullSecrets" $.Values.imagePullSecrets }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
{{- end }}
