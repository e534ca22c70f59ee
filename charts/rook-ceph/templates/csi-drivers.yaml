{{- include "common.readValues" . }}
{{- $drivers := set (include "operator.drivers" . | fromJson) "root" . }}
{{- include "common.csiAccounts" (set $drivers "imagePullSecrets" .Values.imagePullSecrets) }}
{{- if $drivers.deferred }}
{{- /* The chart rook-ceph-cluster creates these objects for this release, which adopts them in its next upgrade. */}}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: rook-ceph-csi-deferred-drivers
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "common.labels" . | nindent 4 }}
data:
  specs: {{ toJson $drivers.specs | toJson }}
{{- else }}
{{- /* Helm deletes only what it has adopted, and Helm 3 does not change a custom resource while it adopts it. */}}
{{- $deferred := lookup "v1" "ConfigMap" .Release.Namespace "rook-ceph-csi-deferred-drivers" }}
{{- range $key, $spec := dig "data" "specs" "{}" $deferred | fromJson }}
{{- $wanted := get $drivers.specs $key }}
{{- if and (hasKey $drivers.own $key) (ne (toJson $wanted) (toJson $spec)) (or (not $wanted) (hasPrefix "v3." $.Capabilities.HelmVersion.Version)) }}
{{- fail (printf "csi.drivers changes %s %s, which this release must adopt first. Upgrade it once with --reuse-values and no other values, then repeat this command." (dir $key) (base $key)) }}
{{- end }}
{{- end }}
{{- /* This release cannot restart a ceph-csi-operator that it has not installed, so it changes its Drivers instead. */}}
{{- if not .Values.csi.installCsiOperator }}
{{- $_ := set $drivers "marks" (dict "annotations" (include "operator.imagesAnnotation" . | fromYaml)) }}
{{- end }}
{{- include "common.csiObjects" $drivers }}
{{- end }}
