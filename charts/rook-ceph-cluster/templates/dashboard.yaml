{{- include "common.readValues" . }}
{{- $dashboard := .Values.cephClusterSpec.dashboard | default dict }}
{{- $name := printf "%s-dashboard" (include "cluster.name" .) }}
{{- with .Values.ingress.dashboard }}
{{- if .host }}
{{- $port := dict "name" (ternary "https-dashboard" "http-dashboard" ($dashboard.ssl | default false)) }}
{{- include "cluster.ingress" (dict "root" $ "name" $name "access" . "service" "rook-ceph-mgr-dashboard" "port" $port) }}
{{- end }}
{{- end }}
{{- with .Values.route.dashboard }}
{{- if .host }}
{{- $port := $dashboard.port | default (ternary 8443 7000 ($dashboard.ssl | default false)) }}
{{- include "cluster.route" (dict "root" $ "name" $name "access" . "service" "rook-ceph-mgr-dashboard" "port" $port) }}
{{- end }}
{{- end }}
