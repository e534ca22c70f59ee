{{- include "common.readValues" . }}
{{- with .Values.csi.serviceMonitor }}
{{- if and .enabled $.Values.monitoring.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: csi-metrics
  namespace: {{ .namespace | default $.Release.Namespace | quote }}
  labels:
    {{- merge (deepCopy .labels) (include "common.labels" $ | fromYaml) | toYaml | nindent 4 }}
spec:
  namespaceSelector: { matchNames: [{{ $.Release.Namespace | quote }}] }
  selector: { matchLabels: { app: csi-metrics } }
  endpoints:
    - { port: csi-http-metrics, path: /metrics, interval: {{ .interval | default $.defaults.csi.serviceMonitor.interval | quote }} }
{{- end }}
{{- end }}
