{{- include "common.readValues" . }}
{{- $drivers := set (include "cluster.drivers" . | fromJson) "root" . }}
{{- if and $drivers.specs (not $drivers.isDeferred) }}
{{- /* The drivers run in the operator's namespace, which has the operator's Secrets. */}}
{{- $pullSecrets := (lookup "v1" "ServiceAccount" $drivers.namespace "rook-ceph-system").imagePullSecrets | default list }}
{{- include "common.csiAccounts" (set $drivers "imagePullSecrets" (concat $pullSecrets .Values.imagePullSecrets | uniq)) }}
{{- end }}
{{- include "common.csiObjects" $drivers }}
