{{- include "common.readValues" . }}
{{- if .Values.rbacEnable }}{{ include "common.rookAccounts" . }}{{ end }}
