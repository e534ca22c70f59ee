{{- include "common.readValues" . }}
{{- /*
The objects of manifests/common.yaml in the release's namespace, and the accounts that only Rook's Pods use. The daemons run on after an
uninstall of this chart, and Kubernetes creates no Pod whose account is missing. So the daemons' accounts and permissions are kept.
*/}}
{{- $ofDaemons := list "rook-ceph-default" "rook-ceph-mgr" "rook-ceph-osd" "rook-ceph-osd-key-rotation" "rook-ceph-rgw" "rook-ceph-nvmeof" }}
{{- if .Values.rbacEnable }}
{{- range splitList "\n---\n" (print (.Files.Get "files/common.yaml" | trim) (include "common.rookAccounts" .)) }}
{{- $object := fromYaml . }}
{{- if ne $object.kind "Namespace" }}
{{- $metadata := merge (dict "labels" (include "common.labels" $ | fromYaml)) $object.metadata }}
{{- if $metadata.namespace }}{{ $metadata = set $metadata "namespace" $.Release.Namespace }}{{ end }}
{{- if has $metadata.name $ofDaemons }}
{{- $_ := set $metadata.labels "app.kubernetes.io/component" "ceph-daemon" }}
{{- $_ := set $metadata "annotations" (include "common.keep" $ | fromYaml) }}
{{- end }}
{{- $object = set $object "metadata" $metadata }}
{{- range $object.subjects }}{{ $_ := set . "namespace" $.Release.Namespace }}{{ end }}
{{- if and $.Values.imagePullSecrets (eq $object.kind "ServiceAccount") }}
{{- $object = set $object "imagePullSecrets" $.Values.imagePullSecrets }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
{{- end }}
