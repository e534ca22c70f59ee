{{- include "common.readValues" . }}
{{- range .Values.cephFileSystems }}
{{- include "cluster.object" (dict "root" $ "kind" "CephFilesystem" "name" .name "spec" .spec) }}
{{- /* the group in which CSI creates its volumes */}}
{{- $group := dict "name" "csi" "filesystemName" .name "pinning" (dict "distributed" 1) }}
{{- include "cluster.object" (dict "root" $ "kind" "CephFilesystemSubVolumeGroup" "name" (printf "%s-csi" .name) "spec" $group) }}
{{- if .storageClass.enabled }}
{{- $parameters := dict "fsName" .name "pool" (printf "%s-%s" .name (.storageClass.pool | default "data0")) "clusterID" $.Release.Namespace }}
{{- include "cluster.storageClass" (dict "root" $ "owner" .name "class" .storageClass "provisioner" (include "cluster.driver" (list $ "cephfs")) "parameters" $parameters "mayBeDefault" true) }}
{{- end }}
{{- end }}
