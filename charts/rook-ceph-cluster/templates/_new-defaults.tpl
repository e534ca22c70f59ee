{{- /*
The annotation of a CephCluster that Helm has created with the defaults for new clusters; empty for any other cluster. The first rule that
applies decides:

1. Without `lookup`, as under Argo CD, the cluster may exist, so it gets the previous defaults.
2. A cluster that exists keeps its defaults, also if the values give it another name.
3. If only the identity of a cluster is left, that cluster is being recovered, and gets the previous defaults.
*/}}
{{- define "cluster.newDefaults" }}
{{- $mark := "ceph.rook.io/chart-defaults" }}
{{- $namespace := .Release.Namespace }}
{{- $choice := "" }}
{{- if .Capabilities.APIVersions.Has "ceph.rook.io/v1/CephCluster" }}
  {{- /* `lookup` gives an empty map if it cannot see the cluster, and otherwise a list, even an empty one. */}}
  {{- $clusters := lookup "ceph.rook.io/v1" "CephCluster" $namespace "" }}
  {{- range $clusters.items }}
    {{- $choice = dig "metadata" "annotations" $mark $choice . }}
  {{- end }}
  {{- if and $clusters (not $clusters.items) (not (lookup "v1" "Secret" $namespace "rook-ceph-mon")) }}{{ $choice = "0.7" }}{{ end }}
{{- end }}
{{- with $choice }}{{ $mark }}: {{ quote . }}{{ end }}
{{- end }}

{{- /* Applies `bulkUnlessNew` to the specs of the object stores in .Values. A `bulk` in the spec takes precedence. */}}
{{- define "cluster.applyBulkUnlessNew" }}
{{- range .Values.cephObjectStores }}
{{- if and .bulkUnlessNew (.spec).dataPool (not (include "cluster.newDefaults" $)) }}
{{- $_ := set .spec.dataPool "parameters" (merge dict (.spec.dataPool.parameters | default dict) (dict "bulk" "true")) }}
{{- end }}
{{- end }}
{{- end }}

{{- /*
Not empty if a snapshot class without `isDefault` is the default of its driver: `dict "root" $ "name" $name "driver" $driver`. A class that
exists stays as it is. Kubernetes refuses a snapshot without a class if its driver has two defaults.
*/}}
{{- define "cluster.isDefaultSnapshotClass" }}
{{- $isDefault := include "cluster.newDefaults" .root }}
{{- $own := dict }}
{{- if .root.Capabilities.APIVersions.Has "snapshot.storage.k8s.io/v1/VolumeSnapshotClass" }}
{{- range (lookup "snapshot.storage.k8s.io/v1" "VolumeSnapshotClass" "" "").items }}
  {{- $isMarked := eq (dig "metadata" "annotations" "snapshot.storage.kubernetes.io/is-default-class" "" .) "true" }}
  {{- if eq .metadata.name $.name }}{{ $own = dict "isDefault" $isMarked }}
  {{- else if and $isMarked (eq .driver $.driver) }}{{ $isDefault = false }}
  {{- end }}
{{- end }}
{{- end }}
{{- if dig "isDefault" $isDefault $own }}true{{ end }}
{{- end }}
