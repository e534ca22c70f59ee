{{- include "common.readValues" . }}
{{- /*
What the operator needs in each namespace with a CephCluster. In its own namespace, the chart rook-ceph creates it. `helm uninstall` deletes
these objects first and the CephCluster last, but the operator needs them until the CephCluster is gone: so they stay.
*/}}
{{- $operatorNamespace := include "cluster.operatorNamespace" . }}
{{- if ne .Release.Namespace $operatorNamespace }}
{{- $text := .Files.Get "files/namespace.yaml" | replace "CLUSTER-NAMESPACE" (quote .Release.Namespace) | replace "OPERATOR-NAMESPACE" (quote $operatorNamespace) }}
{{- $keep := include "common.keep" . | fromYaml }}
{{- $accounts := list "rook-ceph-rgw" "rook-ceph-nvmeof" }}
{{- include "common.constraints" (dict "root" . "from" "rook-ceph" "name" (print "rook-cluster-" .Release.Namespace) "accounts" $accounts "annotations" $keep) }}
{{- range splitList "\n---\n" (print (trim $text) (include "common.rookAccounts" .)) }}
{{- $object := fromYaml . }}
{{- $_ := set $object.metadata "labels" (include "common.labels" $ | fromYaml) }}
{{- $_ := set $object.metadata "annotations" $keep }}
{{- if and $.Values.imagePullSecrets (eq $object.kind "ServiceAccount") }}
{{- $object = set $object "imagePullSecrets" $.Values.imagePullSecrets }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
