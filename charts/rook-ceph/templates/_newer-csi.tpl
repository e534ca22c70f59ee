{{- /* Not empty if an image's tag is a later version than another tag: `list $image $tag`. */}}
{{- define "operator.isNewer" }}
{{- with regexFind ":v?[0-9]+[.][0-9]+[.][0-9]+" (base (first .)) | trimPrefix ":" }}
{{- if semverCompare (print ">" (last $)) . }}true{{ end }}
{{- end }}
{{- end }}

{{- /*
The image that the values ask for, `wanted`; but with the tag of the `live` image, if that is newer and the values have only the `default` tag.
Takes the `root`, too.
*/}}
{{- define "operator.withoutDowngrade" }}
{{- $isUnasked := and (hasSuffix (print ":" .default) .wanted) (not .root.Values.csi.allowDowngrade) }}
{{- if and $isUnasked (include "operator.isNewer" (list .live .default)) }}
{{- trimSuffix (print ":" .default) .wanted }}{{ regexFind ":[^/]*$" .live }}
{{- else }}{{ .wanted }}
{{- end }}
{{- end }}

{{- /* ceph-csi-operator, as JSON: its `app` and `name`, its `image`, and whether that `isNewer` than the chart's CRDs and permissions. */}}
{{- define "operator.csiOperator" }}
{{- $values := index .Values "ceph-csi-operator" }}
{{- $default := (index .defaults "ceph-csi-operator").controllerManager.manager.image }}
{{- $app := $values.nameOverride | default "ceph-csi-operator" }}
{{- $name := $values.fullnameOverride | default (ternary .Release.Name (printf "%s-%s" .Release.Name $app) (contains $app .Release.Name)) }}
{{- $live := "" }}
{{- range dig "spec" "template" "spec" "containers" list (lookup "apps/v1" "Deployment" .Release.Namespace (print $name "-controller-manager")) }}
{{- if eq .name "manager" }}{{ $live = .image }}{{ end }}
{{- end }}
{{- $wanted := include "common.image" (list $values.controllerManager.manager.image $default) }}
{{- $image := include "operator.withoutDowngrade" (dict "root" . "wanted" $wanted "live" $live "default" $default.tag) }}
{{- dict "app" $app "name" $name "image" $image "isNewer" (not (empty (include "operator.isNewer" (list $image $default.tag)))) | toJson }}
{{- end }}

{{- /* The images of the drivers by their keys in the image set, as JSON. One that is missing is ceph-csi-operator's choice. */}}
{{- define "operator.csiImages" }}
{{- $live := lookup "v1" "ConfigMap" .Release.Namespace "rook-csi-operator-image-set-configmap" }}
{{- /* Since 1.21, Rook leaves the choice to ceph-csi-operator, which may know newer images than this chart. */}}
{{- $mayBeNewer := or (not .Values.csi.installCsiOperator) (include "operator.csiOperator" . | fromJson).isNewer }}
{{- $keepsChoice := and $live $mayBeNewer (not .Values.csi.allowDowngrade) }}
{{- $images := dict }}
{{- range $name, $key := dict "cephcsi" "plugin" "registrar" "registrar" "provisioner" "provisioner" "snapshotter" "snapshotter" "attacher" "attacher" "resizer" "resizer" "csiAddons" "addons" }}
{{- $given := index $.Values.csi $name }}
{{- $default := (index $.defaults.csi $name).tag }}
{{- $present := get ($live.data | default dict) $key }}
{{- if and $given.repository $given.tag (or $present (not $keepsChoice) (ne $given.tag $default)) }}
{{- $wanted := printf "%s:%s" $given.repository $given.tag }}
{{- $_ := set $images $key (include "operator.withoutDowngrade" (dict "root" $ "wanted" $wanted "live" $present "default" $default)) }}
{{- end }}
{{- end }}
{{- toJson $images }}
{{- end }}

{{- /* An object of the cluster as it is, so that Helm does not delete it. */}}
{{- define "operator.asItIs" }}
---
{{ set (omit . "status") "metadata" (pick .metadata "name" "namespace") | toYaml }}
{{- end }}

{{- /*
The permissions and the NetworkPolicy that Rook's chart gave a newer ceph-csi-operator, which needs more than this chart knows. Takes the
`root`, and the `name` of its service account, which the chart's own roles have, too.
*/}}
{{- define "operator.newerCsiRights" }}
{{- $api := "rbac.authorization.k8s.io/v1" }}
{{- $home := .root.Release.Namespace }}
{{- range $kind, $namespace := dict "ClusterRole" "" "Role" $home }}
{{- range (lookup $api (print $kind "Binding") $namespace "").items }}
{{- $isForAccount := has (dict "kind" "ServiceAccount" "name" $.name "namespace" $home) (.subjects | default list) }}
{{- if and $isForAccount (ne .metadata.name $.name) (include "common.isOfRelease" (list $.root .)) }}
{{- include "operator.asItIs" . }}
{{- $role := lookup $api $kind $namespace .roleRef.name }}
{{- if include "common.isOfRelease" (list $.root $role) }}{{ include "operator.asItIs" $role }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- range (lookup "networking.k8s.io/v1" "NetworkPolicy" $home "").items }}
{{- $isForPods := eq (dig "spec" "podSelector" "matchLabels" "control-plane" "" .) "ceph-csi-op-controller-manager" }}
{{- if and $isForPods $.root.Chart.IsRoot (include "common.isOfRelease" (list $.root .)) }}{{ include "operator.asItIs" . }}{{ end }}
{{- end }}
{{- end }}
