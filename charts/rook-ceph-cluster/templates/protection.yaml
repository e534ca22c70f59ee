{{- include "common.readValues" . }}
{{- /* The policy stays after `helm uninstall`, because the CephCluster may stay too. Without a CephCluster, it refuses nothing. */}}
{{- if include "cluster.isProtected" . }}
{{- $name := printf "keep-ceph.%s.%s" .Release.Namespace .Release.Name }}
{{- range splitList "\n---\n" (.Files.Get "files/protection.yaml") }}
{{- $object := fromYaml . }}
{{- /* Helm refuses objects that it does not own, so one that a user has applied under this name is left out. */}}
{{- $live := lookup $object.apiVersion $object.kind "" $name }}
{{- if or (not $live) (include "common.isOfRelease" (list $ $live)) }}
{{- $_ := set $object "metadata" (dict "name" $name "labels" (include "common.labels" $ | fromYaml) "annotations" (merge (include "common.keep" $ | fromYaml) $object.metadata.annotations)) }}
{{- if $object.spec.paramRef }}
{{- $_ := set $object.spec "policyName" $name }}
{{- $_ := set $object.spec.paramRef "namespace" $.Release.Namespace }}
{{- else if not (include "cluster.keptByHelm" $) }}
{{- /* These values want the storage to go with the release, and Argo CD deletes it in the foreground. */}}
{{- $rules := list }}
{{- range $object.spec.matchConstraints.resourceRules }}
{{- if not (has "ceph.rook.io" .apiGroups) }}{{ $rules = append $rules . }}{{ end }}
{{- end }}
{{- $_ := set $object.spec.matchConstraints "resourceRules" $rules }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
{{- end }}
