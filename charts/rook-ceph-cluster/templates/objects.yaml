{{- include "common.readValues" . }}
{{- include "cluster.applyBulkUnlessNew" . }}
{{- /* An older release of the chart rook-ceph lacks these kinds; the notes then say so. */}}
{{- $knowsKinds := include "common.knowsKinds" . }}
{{- range $kind, $list := dict "CephObjectRealm" .Values.cephObjectRealms "CephObjectZoneGroup" .Values.cephObjectZoneGroups "CephObjectZone" .Values.cephObjectZones "CephObjectStoreUser" .Values.cephObjectStoreUsers "CephObjectStore" .Values.cephObjectStores }}
{{- range ternary $list list (or (not $knowsKinds) ($.Capabilities.APIVersions.Has (printf "ceph.rook.io/v1/%s" $kind))) }}
{{- include "cluster.object" (dict "root" $ "kind" $kind "name" .name "spec" .spec) }}
{{- end }}
{{- end }}

{{- range .Values.cephObjectStores }}
{{- $service := printf "rook-ceph-rgw-%s" .name }}
{{- $gateway := .spec.gateway | default dict }}
{{- if .storageClass.enabled }}
{{- $parameters := dict "objectStoreName" .name "objectStoreNamespace" $.Release.Namespace }}
{{- include "cluster.storageClass" (dict "root" $ "owner" .name "class" .storageClass "isLiteral" true "provisioner" (printf "%s.ceph.rook.io/bucket" $.Release.Namespace) "parameters" $parameters) }}
{{- end }}
{{- with .ingress }}
{{- if .enabled }}
{{- $port := .port | default $gateway.securePort | default $gateway.port }}
{{- include "cluster.ingress" (dict "root" $ "name" (trimPrefix "rook-ceph-rgw-" $service) "access" . "service" $service "port" (dict "number" (int $port))) }}
{{- end }}
{{- end }}
{{- with .route }}
{{- if .enabled }}
{{- $port := .port | default $gateway.securePort | default $gateway.port }}
{{- include "cluster.route" (dict "root" $ "name" (trimPrefix "rook-ceph-rgw-" $service) "access" . "service" $service "port" $port) }}
{{- end }}
{{- end }}
{{- end }}
