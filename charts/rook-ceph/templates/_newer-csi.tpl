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

{{- /* The `wanted` image with the tag of the `live` one, if that is newer and the values have only the `default` tag; otherwise nothing. */}}
{{- define "operator.newerImage" }}
{{- if and (hasSuffix (print ":" .default) .wanted) (include "operator.isNewer" (list .live .default)) }}
{{- trimSuffix (print ":" .default) .wanted }}{{ regexFind ":[^/]*$" .live }}
{{- end }}
{{- end }}

{{- /*
ceph-csi-operator, as JSON: its `app` and `name`, its `image`, whether that `isKept` from Rook, and whether it `isNewer` than the chart's CRDs
and permissions.
*/}}
{{- define "operator.csiOperator" }}
{{- $values := index .Values "ceph-csi-operator" }}
{{- $default := (index .defaults "ceph-csi-operator").controllerManager.manager.image }}
{{- $app := $values.nameOverride | default "ceph-csi-operator" }}
{{- $name := $values.fullnameOverride | default (ternary .Release.Name (printf "%s-%s" .Release.Name $app) (contains $app .Release.Name)) }}
{{- $live := lookup "apps/v1" "Deployment" .Release.Namespace (print $name "-controller-manager") }}
{{- $wanted := include "common.image" (list $values.controllerManager.manager.image $default) }}
{{- $kept := "" }}
{{- range dig "spec" "template" "spec" "containers" list $live }}
{{- if and (eq .name "manager") (include "operator.isFromRook" (list $ $live .name)) }}
{{- $kept = include "operator.newerImage" (dict "wanted" $wanted "live" .image "default" $default.tag) }}
{{- end }}
{{- end }}
{{- $image := $kept | default $wanted }}
{{- $isNewer := not (empty (include "operator.isNewer" (list $image $default.tag))) }}
{{- dict "app" $app "name" $name "image" $image "isKept" (not (empty $kept)) "isNewer" $isNewer | toJson }}
{{- end }}

{{- /*
The `images` of the drivers by their keys in the image set, and the keys that are `kept` from Rook, as JSON. An image that is missing is
ceph-csi-operator's choice.
*/}}
{{- define "operator.csiImages" }}
{{- $live := lookup "v1" "ConfigMap" .Release.Namespace "rook-csi-operator-image-set-configmap" }}
{{- /* Since 1.21, Rook leaves the choice to ceph-csi-operator, which may know newer images than this chart. */}}
{{- $mayBeNewer := or (not .Values.csi.installCsiOperator) (include "operator.csiOperator" . | fromJson).isNewer }}
{{- $images := dict }}
{{- $kept := list }}
{{- range $name, $key := dict "cephcsi" "plugin" "registrar" "registrar" "provisioner" "provisioner" "snapshotter" "snapshotter" "attacher" "attacher" "resizer" "resizer" "csiAddons" "addons" }}
{{- $given := index $.Values.csi $name }}
{{- $default := index $.defaults.csi $name }}
{{- $tag := $given.tag | default $default.tag | toString }}
{{- $present := get ($live.data | default dict) $key }}
{{- $wanted := printf "%s:%s" ($given.repository | default $default.repository) $tag }}
{{- $newer := include "operator.newerImage" (dict "wanted" $wanted "live" $present "default" $default.tag) }}
{{- /* Rook 1.21 ignores a tag without a repository, so its image set stays empty, and an old tag would now start a downgrade. */}}
{{- $isOlder := and (regexMatch "^v?[0-9]+[.][0-9]+[.][0-9]+$" $tag) (semverCompare (print "<" $default.tag) $tag) }}
{{- $isChosen := and (not $present) (or $isOlder (and $mayBeNewer (eq $tag $default.tag))) }}
{{- if and (or $newer $isChosen) (include "operator.isFromRook" (list $ $live $key)) }}
{{- $kept = append $kept $key }}
{{- $wanted = $newer }}
{{- else if and $mayBeNewer (not $given.tag) }}
{{- $wanted = "" }}
{{- end }}
{{- with $wanted }}{{ $_ := set $images $key . }}{{ end }}
{{- end }}
{{- dict "images" $images "kept" $kept | toJson }}
{{- end }}

{{- /*
Refuses a ceph-csi-operator from 1.1 on that would not start: this chart lacks one of its CRDs, and some of its permissions. It passes a release
that already runs such a version. Takes the `root` and the `operator`.
*/}}
{{- define "operator.refuseNewerCsi" }}
{{- $lastKnown := "1.0.999" }}
{{- $live := lookup "apps/v1" "Deployment" .root.Release.Namespace (print .operator.name "-controller-manager") }}
{{- $hasRun := false }}
{{- range dig "spec" "template" "spec" "containers" list $live }}
{{- if and (eq .name "manager") (include "operator.isNewer" (list .image $lastKnown)) }}{{ $hasRun = true }}{{ end }}
{{- end }}
{{- if and (not $hasRun) (include "operator.isNewer" (list .operator.image $lastKnown)) }}
{{- fail (printf "ceph-csi-operator.controllerManager.manager.image is %s, which needs CRDs and permissions that this chart does not have; remove its tag from the values, or install ceph-csi-operator with its own chart and set csi.installCsiOperator to false" .operator.image) }}
{{- end }}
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
