{{- include "common.readValues" . }}
{{- with .Values.configOverride }}
{{- /* A block, as in Rook's chart, because any other text would restart the daemons; but quoted if YAML would not read it as one block. */}}
{{- $block := print "|" (nindent 4 .) }}
{{- $read := fromYaml (print "data:\n  config: " $block) }}
apiVersion: v1
kind: ConfigMap
data:
  config: {{ if or $read.Error (regexMatch "\r[^\n]|[\u0085\u2028\u2029]" .) }}{{ quote . }}{{ else }}{{ $block }}{{ end }}
{{- /* The block is not the end of the document, where a program that trims documents would remove its last line break. */}}
metadata:
  name: rook-config-override
  namespace: {{ $.Release.Namespace | quote }}
{{- end }}
