{{- include "common.readValues" . }}
{{- range .Values.cephBlockPools }}
{{- include "cluster.object" (dict "root" $ "kind" "CephBlockPool" "name" .name "spec" .spec) }}
{{- if .storageClass.enabled }}
{{- $parameters := dict "pool" .name "clusterID" $.Release.Namespace }}
{{- include "cluster.storageClass" (dict "root" $ "owner" .name "class" .storageClass "provisioner" (include "cluster.driver" (list $ "rbd")) "parameters" $parameters "mayBeDefault" true) }}
{{- end }}
{{- end }}

{{- range .Values.cephECBlockPools }}
{{- include "cluster.object" (dict "root" $ "kind" "CephBlockPool" "name" .name "spec" .spec.dataPool) }}
{{- include "cluster.object" (dict "root" $ "kind" "CephBlockPool" "name" (printf "%s-metadata" .name) "spec" .spec.metadataPool) }}
{{- if .storageClass.enabled }}
{{- include "cluster.erasureCodedClass" (dict "root" $ "pool" .) }}
{{- end }}
{{- end }}
