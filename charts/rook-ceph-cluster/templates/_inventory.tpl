{{- /*
Helm keeps storage that leaves a release, and adopts it when it comes back. The templates here find both kinds of object. They compare the
cluster with this revision, and with the inventory of the previous one.
*/}}

{{- /* Sets .storage to the custom resources and classes of this revision, by `KIND/NAME`. */}}
{{- define "cluster.readStorage" }}
{{- if not (hasKey . "storage") }}
{{- $storage := dict }}
{{- range $file := list "cephcluster" "pools" "filesystems" "objects" "snapshotclasses" "csi-drivers" }}
{{- range include (printf "%s/%s.yaml" $.Template.BasePath $file) $ | splitList "\n---\n" }}
{{- $object := fromYaml . }}
{{- $isStorage := regexMatch "^Ceph|Class$|^Driver$|^OperatorConfig$" ($object.kind | default "") }}
{{- $isHook := dig "metadata" "annotations" "helm.sh/hook" "" $object }}
{{- if and $isStorage (not $isHook) }}{{ $_ := set $storage (printf "%s/%s" $object.kind $object.metadata.name) $object }}{{ end }}
{{- end }}
{{- end }}
{{- $_ := set . "storage" $storage }}
{{- end }}
{{- end }}

{{- define "cluster.inventoryName" -}}
{{ .Release.Name }}-inventory
{{- end }}

{{- /*
What the previous revision has, as JSON: its `objects`, each as `KIND/NAME`, and whether Helm applies this release on the server side.
`isUnknown` in an upgrade from a chart without an inventory.

Helm 4 installs on the server side, and upgrades a release in the way in which it was installed.
*/}}
{{- define "cluster.previousRevision" }}
{{- $isServerSide := not (hasPrefix "v3." .Capabilities.HelmVersion.Version) }}
{{- $inventory := dict }}
{{- if .Release.IsUpgrade }}{{ $inventory = lookup "v1" "ConfigMap" .Release.Namespace (include "cluster.inventoryName" .) }}{{ end }}
{{- range dig "metadata" "managedFields" list $inventory }}
{{- if and (contains "helm" .manager) (eq .operation "Update") }}{{ $isServerSide = false }}{{ end }}
{{- end }}
{{- $objects := dig "data" "objects" "" $inventory | splitList "\n" | compact }}
{{- dict "objects" $objects "isServerSide" $isServerSide "isUnknown" (and .Release.IsUpgrade (empty $inventory)) | toJson }}
{{- end }}

{{- /*
The JSON merge patch that gives the map `live` the `wanted` fields. Of the other fields, it removes those that Helm has set; `owned` lists them
in the format of managedFields.
*/}}
{{- define "cluster.mergePatch" }}
{{- $patch := dict }}
{{- range $key := keys .wanted .live | uniq }}
  {{- $wanted := index $.wanted $key }}
  {{- $live := index $.live $key }}
  {{- $owned := index $.owned (print "f:" $key) }}
  {{- $isDropped := kindIs "invalid" $wanted }}
  {{- if and $isDropped (or (kindIs "invalid" $live) (kindIs "invalid" $owned)) }}
  {{- else if and (kindIs "map" $live) (or (kindIs "map" $wanted) (and $isDropped $owned)) }}
    {{- $inner := include "cluster.mergePatch" (dict "wanted" ($wanted | default dict) "live" $live "owned" ($owned | default dict)) | fromJson }}
    {{- $removesAll := and $isDropped (eq (len $inner) (len $live)) (not (compact (values $inner))) }}
    {{- if $removesAll }}{{ $_ := set $patch $key nil }}{{ else if $inner }}{{ $_ := set $patch $key $inner }}{{ end }}
  {{- else if ne (toJson $wanted) (toJson $live) }}{{ $_ := set $patch $key $wanted }}
  {{- end }}
{{- end }}
{{- toJson $patch }}
{{- end }}

{{- /* The fields of an object that come from the values, as JSON. Helm and Flux add their marks after they have rendered the chart. */}}
{{- define "cluster.fieldsOfValues" }}
{{- $labels := omit (.metadata.labels | default dict) "app.kubernetes.io/managed-by" "helm.toolkit.fluxcd.io/name" "helm.toolkit.fluxcd.io/namespace" }}
{{- $annotations := omit (.metadata.annotations | default dict) "meta.helm.sh/release-name" "meta.helm.sh/release-namespace" "ceph.rook.io/values-checksum" }}
{{- set (omit . "status") "metadata" (dict "labels" $labels "annotations" $annotations) | toJson }}
{{- end }}

{{- /* The command that gives a `live` object the values of the `wanted` one; nothing if it has them. */}}
{{- define "cluster.commandToApply" }}
{{- $mark := "ceph.rook.io/values-checksum" }}
{{- $checksum := dig "metadata" "annotations" $mark "" .wanted }}
{{- if or (not $checksum) (ne $checksum (dig "metadata" "annotations" $mark "" .live)) }}
  {{- $manager := "helm" }}
  {{- $owned := dict }}
  {{- range .live.metadata.managedFields }}
    {{- if contains "helm" .manager }}{{ $manager = .manager }}{{ $owned = merge $owned .fieldsV1 }}{{ end }}
  {{- end }}
  {{- $wanted := include "cluster.fieldsOfValues" .wanted | fromJson }}
  {{- $live := include "cluster.fieldsOfValues" .live | fromJson }}
  {{- with $patch := include "cluster.mergePatch" (dict "wanted" $wanted "live" $live "owned" $owned) | fromJson }}
    {{- if $checksum }}
      {{- $metadata := $patch.metadata | default dict }}
      {{- $_ := set $patch "metadata" (set $metadata "annotations" (set ($metadata.annotations | default dict) $mark $checksum)) }}
    {{- end }}
    {{- $resource := printf "%s.%s" (lower $.live.kind) (dir $.live.apiVersion) }}
    {{- $quoted := toJson $patch | replace "'" "\\u0027" | squote -}}
kubectl {{ with $.live.metadata.namespace }}-n {{ . }} {{ end }}patch {{ $resource }} {{ $.live.metadata.name }} --field-manager {{ $manager }} --type merge -p {{ $quoted }}
  {{- end }}
{{- end }}
{{- end }}

{{- /*
Fails if Helm would report success without applying the values. On the client side, Helm changes a custom resource only where this revision
differs from the previous one. So it adopts one that the previous revision lacks as it is, and no later upgrade corrects that.
*/}}
{{- define "cluster.refuseToIgnoreValues" }}
{{- $previous := include "cluster.previousRevision" . | fromJson }}
{{- if not (or $previous.isServerSide $previous.isUnknown) }}
{{- $commands := list }}
{{- range $key, $wanted := .storage }}
  {{- $isCustom := and (ne $wanted.kind "StorageClass") ($.Capabilities.APIVersions.Has (printf "%s/%s" $wanted.apiVersion $wanted.kind)) }}
  {{- if and $isCustom (not (has $key $previous.objects)) }}
    {{- $live := lookup $wanted.apiVersion $wanted.kind ($wanted.metadata.namespace | default "") $wanted.metadata.name }}
    {{- if include "common.isOfRelease" (list $ $live) }}
      {{- $commands = append $commands (include "cluster.commandToApply" (dict "wanted" $wanted "live" $live)) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- with compact $commands }}
{{- fail (printf "These objects exist with other values, and Helm would adopt them without applying yours. If your values are right, apply them with the following commands, and then try again.\n\n%s" (join "\n" .)) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The objects of this release that stay in the cluster although this revision lacks them, as a JSON list of names for a reader. */}}
{{- define "cluster.unmanaged" }}
{{- $previous := include "cluster.previousRevision" . | fromJson }}
{{- $types := list }}
{{- range list "Cluster" "BlockPool" "Filesystem" "FilesystemSubVolumeGroup" "ObjectRealm" "ObjectZoneGroup" "ObjectZone" "ObjectStore" "ObjectStoreUser" }}
  {{- $types = append $types (print "ceph.rook.io/v1/Ceph" .) }}
{{- end }}
{{- /* A release without classes may have no right to list them. */}}
{{- $names := concat (keys .storage) $previous.objects | join " " }}
{{- range list "storage.k8s.io/v1/StorageClass" "snapshot.storage.k8s.io/v1/VolumeSnapshotClass" }}
  {{- if contains (print (base .) "/") $names }}{{ $types = append $types . }}{{ end }}
{{- end }}
{{- $found := list }}
{{- range $type := $types }}
{{- if $.Capabilities.APIVersions.Has $type }}
{{- range (lookup (dir $type) (base $type) (ternary "" $.Release.Namespace (hasSuffix "Class" $type)) "").items }}
  {{- $key := printf "%s/%s" (base $type) .metadata.name }}
  {{- $annotations := .metadata.annotations | default dict }}
  {{- $wasManaged := or $previous.isUnknown (has $key $previous.objects) }}
  {{- $isDeleted := or .metadata.deletionTimestamp (and $wasManaged (ne (get $annotations "helm.sh/resource-policy") "keep")) }}
  {{- if and (include "common.isOfRelease" (list $ .)) (not (hasKey $.storage $key)) (not $isDeleted) }}
    {{- $name := replace "/" " " $key }}
    {{- if eq (base $type) "CephObjectStoreUser" }}{{ $name = print $name ", whose keys are still valid" }}{{ end }}
    {{- if eq (get $annotations "storageclass.kubernetes.io/is-default-class") "true" }}{{ $name = print $name ", which is still a default class" }}{{ end }}
    {{- $found = append $found $name }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $found }}
{{- end }}
