{{- include "common.readValues" . }}
{{- range $driver, $class := dict "cephfs" .Values.cephFileSystemVolumeSnapshotClass "rbd" .Values.cephBlockPoolsVolumeSnapshotClass }}
{{- if $class.enabled }}
{{- /* Only where Helm sees the cluster: Argo CD renders without it, and may install the kind in the same sync. */}}
{{- if and (not ($.Capabilities.APIVersions.Has "snapshot.storage.k8s.io/v1/VolumeSnapshotClass")) (lookup "v1" "Namespace" "" "default") }}
{{- $value := ternary "cephBlockPoolsVolumeSnapshotClass" "cephFileSystemVolumeSnapshotClass" (eq $driver "rbd") }}
{{- fail (printf "%s.enabled is true, but Kubernetes lacks the kind VolumeSnapshotClass. Install the CRDs and the snapshot-controller of external-snapshotter first: see docs/volumes/snapshots.md." $value) }}
{{- end }}
{{- $isDefault := $class.isDefault }}
{{- if and (eq $driver "rbd") (kindIs "invalid" $isDefault) }}
{{- $isDefault = include "cluster.isDefaultSnapshotClass" (dict "root" $ "name" $class.name "driver" (include "cluster.driver" (list $ $driver))) }}
{{- end }}
{{- $default := dict "snapshot.storage.kubernetes.io/is-default-class" (ternary "false" "true" (empty $isDefault)) }}
{{- $parameters := dict
  "clusterID" $.Release.Namespace
  "csi.storage.k8s.io/snapshotter-secret-name" (printf "rook-csi-%s-provisioner" $driver)
  "csi.storage.k8s.io/snapshotter-secret-namespace" $.Release.Namespace }}
{{- include "cluster.addParameters" (dict "in" $parameters "given" $class.parameters "isLiteral" true) }}
---
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata:
  name: {{ $class.name | quote }}
  {{- include "cluster.marks" (dict "labels" $class.labels "annotations" (merge dict $class.annotations $default (include "cluster.keptByHelm" $ | fromYaml))) | trim | nindent 2 }}
driver: {{ include "cluster.driver" (list $ $driver) | quote }}
parameters:
  {{- toYaml $parameters | nindent 2 }}
deletionPolicy: {{ $class.deletionPolicy | default "Delete" | quote }}
{{- end }}
{{- end }}
