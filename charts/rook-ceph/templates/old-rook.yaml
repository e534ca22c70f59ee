{{- /*
Before 1.20, Rook's chart contains the service accounts and permissions of the CSI drivers. An upgrade to this chart would delete them.
They are unused only if Rook starts no driver, and no other driver runs as one of them.
*/}}
{{- if .Release.IsUpgrade }}
{{- $accounts := list }}
{{- range (lookup "v1" "ServiceAccount" .Release.Namespace "").items }}
{{- if and (regexMatch "^rook-csi-.*-sa$|(rbd|cephfs|nfs|nvmeof)-(ctrl|node)plugin-sa$" .metadata.name) (include "common.isOfRelease" (list $ .)) }}
{{- $accounts = append $accounts .metadata.name }}
{{- end }}
{{- end }}
{{- $settings := (lookup "v1" "ConfigMap" .Release.Namespace "rook-ceph-operator-config").data | default dict }}
{{- $switches := pick $settings "ROOK_CSI_ENABLE_RBD" "ROOK_CSI_ENABLE_CEPHFS" "ROOK_CSI_ENABLE_NFS" }}
{{- /* a chart that contains this one can have such accounts of its own, but not these settings */}}
{{- if and $accounts (or .Chart.IsRoot $switches) }}
{{- $areUsed := and (or (not $switches) (has "true" (values $switches))) (ne (get $settings "ROOK_CSI_DISABLE_DRIVER") "true") }}
{{- range (lookup "apps/v1" "DaemonSet" .Release.Namespace "").items }}
{{- if has .spec.template.spec.serviceAccountName $accounts }}{{ $areUsed = true }}{{ end }}
{{- end }}
{{- if $areUsed }}
{{- fail (printf "Release %s is of a Rook older than 1.20. This upgrade would delete the service accounts of its CSI drivers, such as %s, and Pods could no longer get volumes. Upgrade to Rook 1.20 with its chart ceph-csi-drivers first." .Release.Name (last $accounts)) }}
{{- end }}
{{- end }}
{{- end }}
