{{- include "common.readValues" . }}
{{- /*
The storage that this revision manages, for the next revision and for `jackdaw check`. Helm's own record is compressed, so a template cannot
read it. Argo CD needs no inventory: it compares each object with the cluster.
*/}}
{{- if include "common.knowsKinds" . }}
{{- include "cluster.readStorage" . }}
{{- include "cluster.refuseToIgnoreValues" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "cluster.inventoryName" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "common.labels" . | nindent 4 }}
data:
  objects: {{ keys .storage | sortAlpha | join "\n" | quote }}
  isSubchart: {{ not .Chart.IsRoot | quote }}
{{- end }}
