{{- /*
What this release does about the CSI drivers, as JSON: the arguments of the templates in _csi.tpl, the `specs` that it is to own, the `foreign`
objects that it leaves alone, and whether the specs are `deferred`. Helm cannot create objects of a kind that the same command installs.
Argo CD can, so `helm template` defers nothing.
*/}}
{{- define "operator.drivers" }}
{{- $place := dict "root" . "namespace" .Release.Namespace "prefix" .Release.Namespace "marks" dict }}
{{- $kinds := .Capabilities.APIVersions }}
{{- $owners := dict "own" dict "foreign" dict }}
{{- /* A release that has nothing to do with drivers may have no right to look for them. */}}
{{- if or .Values.csi.drivers.enabled ($kinds.Has "csi.ceph.io/v1/Driver") }}{{ $owners = include "common.csiOwners" $place | fromJson }}{{ end }}
{{- $specs := dict }}
{{- $foreign := dict }}
{{- if .Values.csi.drivers.enabled }}
{{- $input := set (set (omit $place) "fences" .Values.fenceDeadNodes) "foreign" $owners.foreign }}
{{- range $key, $spec := include "common.csiSpecs" $input | fromJson }}
{{- if hasKey $owners.foreign $key }}{{ $_ := set $foreign $key (get $owners.foreign $key) }}{{ else }}{{ $_ := set $specs $key $spec }}{{ end }}
{{- end }}
{{- end }}
{{- $deferred := and $specs (include "common.knowsKinds" .) (not (and ($kinds.Has "csi.ceph.io/v1/Driver") ($kinds.Has "csi.ceph.io/v1/OperatorConfig"))) }}
{{- merge (omit $place "root") (dict "specs" $specs "own" $owners.own "foreign" $foreign "deferred" (not (empty $deferred))) | toJson }}
{{- end }}

{{- /*
An annotation that changes with the drivers' images, as YAML. ceph-csi-operator does not watch the ConfigMap of images; it reads it when it starts,
and when a Driver changes. Helm, Flux and Argo CD apply ConfigMaps before Deployments and Drivers, so it then finds the new images.
*/}}
{{- define "operator.imagesAnnotation" }}
{{- $images := (include "operator.csiImages" . | fromJson).images }}
{{- dict "ceph.rook.io/csi-images" (values $images | sortAlpha | join "\n") | toYaml }}
{{- end }}
