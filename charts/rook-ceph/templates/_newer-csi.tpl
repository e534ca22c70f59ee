{{- /* Not empty if an image's tag is a later version than another tag: `list $image $tag`. */}}
{{- define "operator.isNewer" }}
{{- with regexFind ":v?[0-9]+[.][0-9]+[.][0-9]+" (base (first .)) | trimPrefix ":" }}
{{- if semverCompare (print ">" (last $)) . }}true{{ end }}
{{- end }}
{{- end }}

{{- /*
Not empty if the image with this key in a live object came with a move from Rook, and may stay: `list $root $object $key`. An object of this
chart lists those keys in an annotation. Rook's versions begin with `v`, and its ceph-csi-operator has other labels.
*/}}
{{- define "operator.isFromRook" }}
{{- $live := index . 1 }}
{{- $labels := dig "metadata" "labels" dict $live }}
{{- $isOwn := and (eq (get $labels "app.kubernetes.io/part-of") "rook-ceph-operator") (not (hasPrefix "v" (get $labels "app.kubernetes.io/version"))) }}
{{- $kept := dig "metadata" "annotations" "ceph.rook.io/kept-from-rook" "" $live | splitList "," }}
{{- if and $live (not (first .).Values.csi.allowDowngrade) (or (not $isOwn) (has (last .) $kept)) }}true{{ end }}
{{- end }}

{{- /*
The `wanted` image with the tag of the `live` one, if that is newer and the values have only the `default` tag; otherwise nothing. Values
can be a copy of those of version 0.6.0, so its tag for the image with this `key` counts as a default, too.
*/}}
{{- define "operator.newerImage" }}
{{- $former := dict "manager" "v1.0.4" "plugin" "v3.17.1" "registrar" "v2.17.0" "provisioner" "v6.2.0" "attacher" "v4.12.0" "resizer" "v2.1.0" }}
{{- range $tag := list .default (get $former .key) | compact | uniq }}
{{- if and (hasSuffix (print ":" $tag) $.wanted) (include "operator.isNewer" (list $.live $tag)) }}
{{- trimSuffix (print ":" $tag) $.wanted }}{{ regexFind ":[^/]*$" $.live }}
{{- end }}
{{- end }}
{{- end }}

{{- /*
ceph-csi-operator, as JSON: its `app` and `name`, its `image`, whether that `isKept` from Rook, whether it `isNewer` than the chart's CRDs
and permissions, and whether the one that runs now `choosesNewer` drivers than the chart: from 1.1 on, its own choice is Ceph-CSI 3.18.
*/}}
{{- define "operator.csiOperator" }}
{{- $values := index .Values "ceph-csi-operator" }}
{{- $default := (index .defaults "ceph-csi-operator").controllerManager.manager.image }}
{{- $app := $values.nameOverride | default "ceph-csi-operator" }}
{{- $name := $values.fullnameOverride | default (ternary .Release.Name (printf "%s-%s" .Release.Name $app) (contains $app .Release.Name)) }}
{{- $live := lookup "apps/v1" "Deployment" .Release.Namespace (print $name "-controller-manager") }}
{{- $wanted := include "common.image" (list $values.controllerManager.manager.image $default) }}
{{- $kept := "" }}
{{- $choosesNewer := false }}
{{- range dig "spec" "template" "spec" "containers" list $live }}
{{- if and (eq .name "manager") (include "operator.isNewer" (list .image "1.0.999")) }}{{ $choosesNewer = true }}{{ end }}
{{- if and (eq .name "manager") (include "operator.isFromRook" (list $ $live .name)) }}
{{- $kept = include "operator.newerImage" (dict "wanted" $wanted "live" .image "default" $default.tag "key" .name) }}
{{- end }}
{{- end }}
{{- $image := $kept | default $wanted }}
{{- $isNewer := not (empty (include "operator.isNewer" (list $image $default.tag))) }}
{{- dict "app" $app "name" $name "image" $image "isKept" (not (empty $kept)) "isNewer" $isNewer "choosesNewer" $choosesNewer | toJson }}
{{- end }}

{{- /*
The `images` of the drivers by their keys in the image set, and the keys that are `kept` from Rook, as JSON. An image that is missing is
ceph-csi-operator's choice.
*/}}
{{- define "operator.csiImages" }}
{{- $live := lookup "v1" "ConfigMap" .Release.Namespace "rook-csi-operator-image-set-configmap" }}
{{- $operator := include "operator.csiOperator" . | fromJson }}
{{- /* Since 1.21, Rook leaves the choice to ceph-csi-operator, which may know newer images than this chart. */}}
{{- $mayBeNewer := or (not .Values.csi.installCsiOperator) $operator.isNewer }}
{{- $images := dict }}
{{- $kept := list }}
{{- range $name, $key := dict "cephcsi" "plugin" "registrar" "registrar" "provisioner" "provisioner" "snapshotter" "snapshotter" "attacher" "attacher" "resizer" "resizer" "csiAddons" "addons" }}
{{- $given := index $.Values.csi $name }}
{{- $default := index $.defaults.csi $name }}
{{- $tag := $given.tag | default $default.tag | toString }}
{{- $present := get ($live.data | default dict) $key }}
{{- $wanted := printf "%s:%s" ($given.repository | default $default.repository) $tag }}
{{- $newer := include "operator.newerImage" (dict "wanted" $wanted "live" $present "default" $default.tag "key" $key) }}
{{- /* Rook 1.21 ignores a tag without a repository, so its image set stays empty, and an old tag would now start a downgrade. */}}
{{- $isOlder := and (regexMatch "^v?[0-9]+[.][0-9]+[.][0-9]+$" $tag) (semverCompare (print "<" $default.tag) $tag) }}
{{- $isChosen := and (not $present) (or $isOlder (and (or $mayBeNewer $operator.choosesNewer) (eq $tag $default.tag))) }}
{{- /* Version 0.6.0 left an empty image to ceph-csi-operator, and did not list it as kept. */}}
{{- $wasLeftEmpty := and $live $isChosen $operator.choosesNewer (not (and $given.repository $given.tag)) (not $.Values.csi.allowDowngrade) }}
{{- if or $wasLeftEmpty (and (or $newer $isChosen) (include "operator.isFromRook" (list $ $live $key))) }}
{{- $kept = append $kept $key }}
{{- $wanted = $newer }}
{{- else if and $mayBeNewer (not $given.tag) }}
{{- $wanted = "" }}
{{- end }}
{{- with $wanted }}{{ $_ := set $images $key . }}{{ end }}
{{- end }}
{{- dict "images" $images "kept" $kept | toJson }}
{{- end }}

{{- /* An object of the cluster as it is, so that Helm does not delete it. */}}
{{- define "operator.asItIs" }}
---
{{ set (omit . "status") "metadata" (pick .metadata "name" "namespace") | toYaml }}
{{- end }}

{{- /*
The permissions that Rook's chart gave a newer ceph-csi-operator, which needs more than this chart knows. Takes the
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
{{- end }}

{{- /* The NetworkPolicy that Rook's chart gives ceph-csi-operator from 1.1 on. Other policies may cut the Pod off without it. */}}
{{- define "operator.rooksCsiPolicy" }}
{{- range (lookup "networking.k8s.io/v1" "NetworkPolicy" .Release.Namespace "").items }}
{{- $isForPods := eq (dig "spec" "podSelector" "matchLabels" "control-plane" "" .) "ceph-csi-op-controller-manager" }}
{{- if and $isForPods $.Chart.IsRoot (include "common.isOfRelease" (list $ .)) }}{{ include "operator.asItIs" . }}{{ end }}
{{- end }}
{{- end }}
