{{- /*
Adds the user's parameters (`given`) to those `in` a map, as text. It renders templates in them with `root`, unless they are literal
(`isLiteral`). Kubernetes allows no change of parameters, so one of the `live` class stays if an earlier version of the chart made it from the
same value.
*/}}
{{- define "cluster.addParameters" }}
{{- range $name, $value := .given }}
{{- if and (not $.isLiteral) (contains "{{" $name) }}{{ $name = tpl $name $.root }}{{ end }}
{{- $text := include "common.text" (list $value) }}
{{- $live := index ($.live | default dict) $name }}
{{- if eq $live (toString $value) }}{{ $text = $live }}
{{- else if and (contains "{{" $text) (or $live (not $.isLiteral)) }}{{ $text = tpl $text $.root }}
{{- end }}
{{- $_ := set $.in $name $text }}
{{- end }}
{{- end }}

{{- /*
A StorageClass from the value `class`. `parameters` are the chart's own, which the user's override. Kubernetes does not allow changes of
parameters, so they must stay the same in each version of the chart, and the same as Rook's.
*/}}
{{- define "cluster.storageClass" }}
{{- $default := dict }}
{{- if .mayBeDefault }}
{{- $default = dict "storageclass.kubernetes.io/is-default-class" (ternary "false" "true" (empty .class.isDefault)) }}
{{- end }}
{{- if not .class.name }}{{ fail (printf "storageClass.name of %s is empty; set it, or set storageClass.enabled to false" .owner) }}{{ end }}
{{- $live := (lookup "storage.k8s.io/v1" "StorageClass" "" .class.name).parameters | default dict }}
{{- $parameters := deepCopy .parameters }}
{{- /* Rook's chart has these by default since 1.21 */}}
{{- range $name, $value := $live }}
{{- if regexMatch "^csi.storage.k8s.io/(controller-modify|node-publish)-secret-" $name }}{{ $_ := set $parameters $name $value }}{{ end }}
{{- end }}
{{- include "cluster.addParameters" (dict "in" $parameters "given" .class.parameters "live" $live "root" .root "isLiteral" .isLiteral) }}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: {{ .class.name | quote }}
  {{- include "cluster.marks" (dict "labels" .class.labels "annotations" (include "cluster.withProtection" (list .root (merge dict (.class.annotations | default dict) $default)) | fromYaml)) | trim | nindent 2 }}
provisioner: {{ .provisioner | quote }}
parameters:
  {{- toYaml $parameters | nindent 2 }}
reclaimPolicy: {{ .class.reclaimPolicy | default "Delete" | quote }}
{{- if .mayBeDefault }}
allowVolumeExpansion: {{ ne (toString .class.allowVolumeExpansion) "false" }}
{{- end }}
volumeBindingMode: {{ .class.volumeBindingMode | default "Immediate" | quote }}
{{- with .class.mountOptions }}
mountOptions:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .class.allowedTopologies }}
allowedTopologies:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- /*
The StorageClass of an element of cephECBlockPools: `dict "root" $ "pool" $pool`. Rook's chart requires `parameters` of the pool, has no
defaults for them, and ignores some values of the class. A pool with `parameters.clusterID` gets Rook's class, any other one the full class.
But a class that exists keeps its form: Kubernetes allows no change.
*/}}
{{- define "cluster.erasureCodedClass" }}
{{- $root := .root }}
{{- $pool := .pool }}
{{- $own := dict "pool" (printf "%s-metadata" $pool.name) "dataPool" $pool.name "csi.storage.k8s.io/fstype" "ext4" }}
{{- range $use, $secret := dict "provisioner" "provisioner" "controller-expand" "provisioner" "controller-publish" "provisioner" "node-stage" "node" }}
{{- $_ := set $own (printf "csi.storage.k8s.io/%s-secret-name" $use) (printf "rook-csi-rbd-%s" $secret) }}
{{- $_ := set $own (printf "csi.storage.k8s.io/%s-secret-namespace" $use) $root.Release.Namespace }}
{{- end }}
{{- $plain := deepCopy $own }}
{{- range $name, $default := dict "clusterID" $root.Release.Namespace "imageFormat" "2" "imageFeatures" "layering" }}
{{- $text := include "common.text" (list (index $pool.parameters $name)) }}
{{- $_ := set $plain $name $text }}
{{- $_ := set $own $name ($text | default $default) }}
{{- end }}
{{- $common := dict "root" $root "owner" $pool.name "provisioner" (include "cluster.driver" (list $root "rbd")) "mayBeDefault" true }}
{{- $class := omit $pool.storageClass "parameters" "volumeBindingMode" "mountOptions" "allowedTopologies" }}
{{- $live := lookup "storage.k8s.io/v1" "StorageClass" "" ($class.name | default $pool.name) }}
{{- /* without a cluster, as under Argo CD, the class may exist and lack these parameters */}}
{{- $isNew := and (not $live) (lookup "v1" "Namespace" "" "default") }}
{{- range $name, $given := pick $pool.parameters "mapOptions" "unmapOptions" }}
{{- $text := include "common.text" (list $given) }}
{{- if and $text (or $isNew (hasKey ($live.parameters | default dict) $name)) }}{{ $_ := set $plain $name $text }}{{ $_ := set $own $name $text }}{{ end }}
{{- end }}
{{- if kindIs "invalid" $class.allowVolumeExpansion }}{{ $_ := set $class "allowVolumeExpansion" ($live.allowVolumeExpansion | default false) }}{{ end }}
{{- $rooks := include "cluster.storageClass" (set (set (omit $common) "class" $class) "parameters" $plain) }}
{{- $full := include "cluster.storageClass" (set (set (omit $common) "class" $pool.storageClass) "parameters" $own) }}
{{- $fixed := include "cluster.fixedFields" $live }}
{{- $fitsFull := eq $fixed (include "cluster.fixedFields" (fromYaml $full)) }}
{{- $fitsRooks := eq $fixed (include "cluster.fixedFields" (fromYaml $rooks)) }}
{{- if and $fitsFull (or (not $fitsRooks) $live.mountOptions $live.allowedTopologies) }}{{ $full }}
{{- else if or (and $fitsRooks (not $fitsFull)) $pool.parameters.clusterID }}{{ $rooks }}
{{- else }}{{ $full }}
{{- end }}
{{- end }}

{{- define "cluster.fixedFields" }}
{{- pick . "parameters" "volumeBindingMode" | toJson }}
{{- end }}

{{- /* The values of cephECBlockPools that their classes lack, each after a space. */}}
{{- define "cluster.ignoredClassValues" }}
{{- range $index, $pool := .Values.cephECBlockPools }}
{{- if $pool.storageClass.enabled }}
{{- $class := include "cluster.erasureCodedClass" (dict "root" $ "pool" $pool) | fromYaml }}
{{- $parameters := deepCopy $class.parameters }}
{{- include "cluster.addParameters" (dict "in" $parameters "given" $pool.storageClass.parameters "live" $class.parameters "root" $) }}
{{- $given := set (omit $pool.storageClass) "parameters" $parameters }}
{{- range $name, $value := pick $pool.parameters "mapOptions" "unmapOptions" }}
{{- if and $value (not (hasKey $class.parameters $name)) }} cephECBlockPools[{{ $index }}].parameters.{{ $name }}{{ end }}
{{- end }}
{{- range $name := list "allowedTopologies" "mountOptions" "parameters" "volumeBindingMode" }}
{{- if and (get $given $name) (ne (toJson (get $given $name)) (toJson (get $class $name))) }} cephECBlockPools[{{ $index }}].storageClass.{{ $name }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
