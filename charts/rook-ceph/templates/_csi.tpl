{{- /* Both charts have this file: `make manifests` copies it from rook-ceph to rook-ceph-cluster. */}}

{{- /*
A service account with permissions: `root`, its `metadata` (name, namespace, and further labels and annotations), its `imagePullSecrets`, and
the name of its `rights` in files/csi-rights.yaml.
*/}}
{{- define "common.csiAccount" }}
{{- $metadata := merge (dict "labels" (include "common.labels" .root | fromYaml)) .metadata }}
{{- $account := dict "apiVersion" "v1" "kind" "ServiceAccount" "metadata" $metadata }}
{{- with .imagePullSecrets }}{{ $_ := set $account "imagePullSecrets" . }}{{ end }}
---
{{ toYaml $account }}
{{- range $scope, $rules := index (.root.Files.Get "files/csi-rights.yaml" | fromYaml) .rights }}
{{- if $rules }}
{{- $kind := ternary "ClusterRole" "Role" (eq $scope "cluster") }}
{{- $scoped := ternary (omit $metadata "namespace") $metadata (eq $scope "cluster") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  {{- toYaml $scoped | nindent 2 }}
rules:
  {{- toYaml $rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  {{- toYaml $scoped | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $metadata.name | quote }} }
subjects:
  - { kind: ServiceAccount, name: {{ $metadata.name | quote }}, namespace: {{ $metadata.namespace | quote }} }
{{- end }}
{{- end }}
{{- end }}

{{- /*
The templates below take the `root`, the operator's `namespace`, the `prefix` of the drivers' names, and `marks`: the labels and annotations of
what this chart creates for the drivers.
*/}}

{{- /*
Lets a node `plugin` stay on a fenced node: without it, the kubelet of a node that returns cannot unmount volumes, and their Pods never end.
A Driver's tolerations replace those of the OperatorConfig, so the plugin also gets the `inherited` ones.
*/}}
{{- define "common.tolerateFence" }}
{{- $fence := dict "key" "node.kubernetes.io/out-of-service" "operator" "Exists" "effect" "NoExecute" }}
{{- $tolerations := ternary .inherited .plugin.tolerations (kindIs "invalid" .plugin.tolerations) | default list }}
{{- $isTolerated := false }}
{{- range $tolerations }}
{{- $matches := and (eq (.operator | default "") "Exists") (eq (.key | default $fence.key) $fence.key) (eq (.effect | default $fence.effect) $fence.effect) }}
{{- if and $matches (kindIs "invalid" .tolerationSeconds) }}{{ $isTolerated = true }}{{ end }}
{{- end }}
{{- if not $isTolerated }}{{ $_ := set .plugin "tolerations" (append $tolerations $fence) }}{{ end }}
{{- end }}

{{- /*
The specs that csi.drivers asks for, as JSON: a map by `KIND/NAME`. It also takes `fences`, which says whether the operator fences dead nodes,
and the `foreign` objects of common.csiOwners.
*/}}
{{- define "common.csiSpecs" }}
{{- $values := .root.Values.csi.drivers }}
{{- $defaults := merge (deepCopy $values.defaults) (dict "imageSet" (dict "name" "rook-csi-operator-image-set-configmap")) }}
{{- $specs := dict "OperatorConfig/ceph-csi-operator-config" (dict "driverSpecDefaults" $defaults) }}
{{- $inherited := (get $defaults "nodePlugin" | default dict).tolerations }}
{{- $hasForeignDefaults := hasKey .foreign "OperatorConfig/ceph-csi-operator-config" }}
{{- $live := dict }}
{{- if .root.Capabilities.APIVersions.Has "csi.ceph.io/v1/OperatorConfig" }}
{{- $live = lookup "csi.ceph.io/v1" "OperatorConfig" .namespace "ceph-csi-operator-config" }}
{{- end }}
{{- if and .fences (or $hasForeignDefaults (kindIs "invalid" $inherited)) }}
{{- $inherited = dig "spec" "driverSpecDefaults" "nodePlugin" "tolerations" list $live }}
{{- end }}
{{- range $type := list "rbd" "cephfs" "nfs" }}
{{- $driver := index $values $type }}
{{- if $driver.enabled }}
{{- $spec := deepCopy $driver.spec }}
{{- /* without any image set, ceph-csi-operator would choose drivers that need a newer CPU */}}
{{- if and $hasForeignDefaults (not (dig "spec" "driverSpecDefaults" "imageSet" "name" "" $live)) }}
{{- $spec = merge $spec (pick $defaults "imageSet") }}
{{- end }}
{{- range $plugin, $part := dict "ctrlplugin" "controllerPlugin" "nodeplugin" "nodePlugin" }}
{{- $_ := set $spec $part (merge (get $spec $part | default dict) (dict "serviceAccountName" (printf "rook-ceph-csi-%s-%s" $type $plugin))) }}
{{- end }}
{{- if and $.fences (ne $type "nfs") }}{{ include "common.tolerateFence" (dict "plugin" $spec.nodePlugin "inherited" $inherited) }}{{ end }}
{{- $_ := set $specs (printf "Driver/%s.%s.csi.ceph.com" $.prefix $type) $spec }}
{{- end }}
{{- end }}
{{- toJson $specs }}
{{- end }}

{{- /* Not empty if this chart created an `object` of the cluster. A label tells the two charts apart where one release contains both. */}}
{{- define "common.isOwnCsi" }}
{{- $label := "app.kubernetes.io/component" }}
{{- if eq (dig "metadata" "labels" $label "" .object) (dig "labels" $label "" .marks) }}
{{- include "common.isOfRelease" (list .root .object) }}
{{- end }}
{{- end }}

{{- /*
What the cluster has, as JSON: `own` and `foreign` map `KIND/NAME` to the name of the release, if any. Both are empty where Helm cannot look.
Fails if this upgrade would delete an object that another release has taken over: Helm deletes by name what a release no longer contains.
The API server begins to serve new kinds one by one, so a kind that Helm does not know yet says nothing about the others.
*/}}
{{- define "common.csiOwners" }}
{{- $owners := dict "own" dict "foreign" dict }}
{{- $kinds := .root.Capabilities.APIVersions }}
{{- $hadAny := false }}
{{- range $type := list "rbd" "cephfs" "nfs" }}
{{- $account := lookup "v1" "ServiceAccount" $.namespace (printf "rook-ceph-csi-%s-nodeplugin" $type) }}
{{- $had := and $.root.Release.IsUpgrade (include "common.isOwnCsi" (set (omit $) "object" $account)) }}
{{- $hadAny = or $hadAny $had }}
{{- $name := printf "%s.%s.csi.ceph.com" $.prefix $type }}
{{- $driver := dict }}
{{- if $kinds.Has "csi.ceph.io/v1/Driver" }}{{ $driver = lookup "csi.ceph.io/v1" "Driver" $.namespace $name }}{{ end }}
{{- if $had }}{{ include "common.refuseToDelete" (set (omit $) "object" $driver) }}{{ end }}
{{- /* a driver that runs without a Driver here; ceph-csi-operator names the Driver in its own registrations, which can outlast it */}}
{{- with and (not $driver) (lookup "storage.k8s.io/v1" "CSIDriver" "" $name) }}
{{- if not (contains (quote $.namespace) (dig "metadata" "annotations" "csi.ceph.io/ownerref" "" .)) }}
{{- $_ := set $owners.foreign (print "Driver/" $name) (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) }}
{{- end }}
{{- end }}
{{- end }}
{{- if and $hadAny ($kinds.Has "csi.ceph.io/v1/OperatorConfig") }}
{{- include "common.refuseToDelete" (set (omit $) "object" (lookup "csi.ceph.io/v1" "OperatorConfig" .namespace "ceph-csi-operator-config")) }}
{{- end }}
{{- range $kind := list "Driver" "OperatorConfig" }}
{{- if $kinds.Has (print "csi.ceph.io/v1/" $kind) }}
{{- range (lookup "csi.ceph.io/v1" $kind $.namespace "").items }}
{{- $side := ternary $owners.foreign $owners.own (empty (include "common.isOwnCsi" (set (omit $) "object" .))) }}
{{- $_ := set $side (printf "%s/%s" $kind .metadata.name) (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $owners }}
{{- end }}

{{- define "common.refuseToDelete" }}
{{- $marks := dig "metadata" "annotations" dict .object }}
{{- if and .object (not (include "common.isOfRelease" (list .root .object))) (ne (get $marks "helm.sh/resource-policy") "keep") }}
{{- fail (printf "%s %s no longer belongs to this release, and Helm could delete it in this upgrade. First run: kubectl -n %s annotate drivers.csi.ceph.io,operatorconfigs.csi.ceph.io --all helm.sh/resource-policy=keep" .object.kind .object.metadata.name .namespace) }}
{{- end }}
{{- end }}

{{- /*
Sets the fields that a Driver's `spec` lacks to their `defaults`. As in ceph-csi-operator, a field replaces its default as a whole, except for
the two plugins and their resources.
*/}}
{{- define "common.addDriverDefaults" }}
{{- range $field, $default := .defaults }}
{{- $own := index $.spec $field }}
{{- if kindIs "invalid" $default }}
{{- else if kindIs "invalid" $own }}{{ $_ := set $.spec $field $default }}
{{- else if and (has $field (list "controllerPlugin" "nodePlugin" "resources")) (kindIs "map" $own) (kindIs "map" $default) }}
{{- include "common.addDriverDefaults" (dict "spec" $own "defaults" $default) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Not empty if a client other than Helm, such as kubectl, has written `leaderElection` in this object of the cluster. */}}
{{- define "common.hasEditedLeases" }}
{{- range dig "metadata" "managedFields" list . }}
{{- if and (not (contains "helm" (.manager | default ""))) (contains "f:leaderElection" (toJson .fieldsV1)) }}true{{ end }}
{{- end }}
{{- end }}

{{- /*
Gives the `spec` of the Driver `name` the Leases of files/csi-leases.yaml, unless the user has set any of their three times. A mix could have
a renew deadline above the duration, and the sidecars would not start. These settings of the user count:
1. `leaderElection` in the values, which `spec` already has.
2. An edit of the Driver in the cluster. The spec repeats it, or Helm would remove it.
3. `leaderElection` in an OperatorConfig that is edited, or is not among the `specs`. The Driver inherits it.
4. One of the sidecars' flags for these times, in `containerExtraArgs`.
*/}}
{{- define "common.addLeases" }}
{{- $kinds := .root.Capabilities.APIVersions }}
{{- $driver := dict }}
{{- $config := dict }}
{{- if $kinds.Has "csi.ceph.io/v1/Driver" }}{{ $driver = lookup "csi.ceph.io/v1" "Driver" .namespace .name }}{{ end }}
{{- if $kinds.Has "csi.ceph.io/v1/OperatorConfig" }}{{ $config = lookup "csi.ceph.io/v1" "OperatorConfig" .namespace "ceph-csi-operator-config" }}{{ end }}
{{- $edited := and (include "common.hasEditedLeases" $driver) (dig "spec" "leaderElection" dict $driver) }}
{{- $isUsersConfig := or (not (hasKey .specs "OperatorConfig/ceph-csi-operator-config")) (include "common.hasEditedLeases" $config) }}
{{- $inherited := and $isUsersConfig (dig "spec" "driverSpecDefaults" "leaderElection" dict $config) }}
{{- $hasFlag := regexMatch "leader-election-(lease-duration|renew-deadline|retry-period)" (toJson (list .spec $driver.spec $config.spec)) }}
{{- if .spec.leaderElection }}
{{- else if $edited }}{{ $_ := set .spec "leaderElection" $edited }}
{{- else if not (or $inherited $hasFlag) }}{{ $_ := set .spec "leaderElection" (.root.Files.Get "files/csi-leases.yaml" | fromYaml) }}
{{- end }}
{{- end }}

{{- /*
The objects for `specs`. The Drivers repeat the defaults of an OperatorConfig among them: Helm creates it last, and ceph-csi-operator does not
wait for it. Their first Pods would pull other images, and keep their Leases for a while after they are replaced.
*/}}
{{- define "common.csiObjects" }}
{{- $defaults := dig "OperatorConfig/ceph-csi-operator-config" "driverSpecDefaults" dict .specs }}
{{- range $key, $spec := .specs }}
{{- if eq (dir $key) "Driver" }}
{{- include "common.addDriverDefaults" (dict "spec" $spec "defaults" $defaults) }}
{{- include "common.addLeases" (dict "root" $.root "namespace" $.namespace "specs" $.specs "name" (base $key) "spec" $spec) }}
{{- end }}
{{- $metadata := merge (dict "name" (base $key) "namespace" $.namespace) (deepCopy $.marks) }}
{{- if dig "annotations" "helm.sh/resource-policy" "" $metadata }}
{{- $_ := merge $metadata.annotations (include "common.checksum" (list $.root $spec) | fromYaml) }}
{{- end }}
---
apiVersion: csi.ceph.io/v1
kind: {{ dir $key }}
metadata:
  {{- toYaml $metadata | nindent 2 }}
spec:
  {{- toYaml $spec | nindent 2 }}
{{- end }}
{{- end }}

{{- /*
The service accounts of the Drivers in `specs`, with `imagePullSecrets`. Drivers of different releases share them, so this release also keeps
those that it has for `foreign` Drivers.
*/}}
{{- define "common.csiAccounts" }}
{{- range $type := list "rbd" "cephfs" "nfs" }}
{{- $key := printf "Driver/%s.%s.csi.ceph.com" $.prefix $type }}
{{- range $plugin := ternary (list "ctrlplugin" "nodeplugin") list (or (hasKey $.specs $key) (hasKey $.foreign $key)) }}
{{- $name := printf "rook-ceph-csi-%s-%s" $type $plugin }}
{{- $live := lookup "v1" "ServiceAccount" $.namespace $name }}
{{- if or (and (not $live) (hasKey $.specs $key)) (include "common.isOwnCsi" (set (omit $) "object" $live)) }}
{{- $metadata := merge (dict "name" $name "namespace" $.namespace) $.marks }}
{{- include "common.csiAccount" (dict "root" $.root "metadata" $metadata "rights" (printf "%s-%s" $type $plugin) "imagePullSecrets" $.imagePullSecrets) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* A map of common.csiOwners in words. */}}
{{- define "common.csiOwnersInWords" }}
{{- $words := list }}
{{- range $key, $release := . }}
{{- $words = append $words (printf "%s %s (%s)" (dir $key) (base $key) (ternary "no release" (print "release " $release) (empty $release))) }}
{{- end }}
{{- join ", " $words }}
{{- end }}
