{{- include "common.readValues" . }}
{{- $text := .Values.configOverride | default "" }}
{{- /* Helm does not delete a kept ConfigMap, so the chart empties it when a user removes the value. One that a user has kept lacks the mark, and keeps its text. */}}
{{- $mark := "ceph.rook.io/kept-by" }}
{{- $live := lookup "v1" "ConfigMap" .Release.Namespace "rook-config-override" }}
{{- $isKept := and (include "common.isOfRelease" (list . $live)) (eq (dig "metadata" "annotations" $mark "" $live) "keepStorage") }}
{{- if or $text $isKept }}
{{- /* A block, as in Rook's chart, because any other text would restart the daemons; but quoted if YAML would not read it as one block. */}}
{{- $block := print "|" (nindent 4 $text) }}
{{- $read := fromYaml (print "data:\n  config: " $block) }}
apiVersion: v1
kind: ConfigMap
data:
  config: {{ if or $read.Error (regexMatch "\r[^\n]|[\u0085\u2028\u2029]" $text) }}{{ quote $text }}{{ else }}{{ $block }}{{ end }}
{{- /* The block is not the end of the document, where a program that trims documents would remove its last line break. */}}
metadata:
  name: rook-config-override
  namespace: {{ .Release.Namespace | quote }}
  {{- with include "cluster.keptByHelm" . }}
  annotations:
    {{ . }}
    {{ $mark }}: keepStorage
  {{- end }}
{{- end }}
