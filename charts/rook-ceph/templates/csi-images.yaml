{{- include "common.readValues" . }}
{{- $set := include "operator.csiImages" . | fromJson }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: rook-csi-operator-image-set-configmap
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "common.labels" . | nindent 4 }}
  {{- with $set.kept }}
  annotations:
    ceph.rook.io/kept-from-rook: {{ join "," . | quote }}
  {{- end }}
data:
  {{- range $key, $image := $set.images }}
  {{ $key }}: {{ $image | quote }}
  {{- end }}
