{{- include "common.readValues" . }}
{{- /* Images of the CSI drivers. An image without repository or tag is ceph-csi-operator's choice. */}}
{{- $keys := dict "cephcsi" "plugin" "registrar" "registrar" "provisioner" "provisioner" "snapshotter" "snapshotter" "attacher" "attacher" "resizer" "resizer" "csiAddons" "addons" }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: rook-csi-operator-image-set-configmap
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "common.labels" . | nindent 4 }}
data:
  {{- range $name, $key := $keys }}
  {{- with index $.Values.csi $name }}
  {{- if and .repository .tag }}
  {{ $key }}: {{ printf "%s:%s" .repository .tag | quote }}
  {{- end }}
  {{- end }}
  {{- end }}
