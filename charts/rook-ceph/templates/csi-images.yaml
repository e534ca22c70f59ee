{{- include "common.readValues" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: rook-csi-operator-image-set-configmap
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "common.labels" . | nindent 4 }}
data:
  {{- range $key, $image := include "operator.csiImages" . | fromJson }}
  {{ $key }}: {{ $image | quote }}
  {{- end }}
