{{- /*
What this release does about the CSI drivers, as JSON: the arguments of the templates in _csi.tpl, the `specs` to create, the `foreign` objects
that it leaves alone, whether it creates them for the operator's release (`isDeferred`), and why it cannot create any (`lacks`).
*/}}
{{- define "cluster.drivers" }}
{{- $namespace := include "cluster.operatorNamespace" . }}
{{- $marks := dict "labels" (dict "app.kubernetes.io/component" "csi-driver") "annotations" (include "common.keep" . | fromYaml) }}
{{- $place := dict "root" . "namespace" $namespace "prefix" (.Values.csiDriverNamePrefix | default $namespace) "marks" $marks }}
{{- $plan := merge (omit $place "root") (dict "specs" dict "foreign" dict) }}
{{- $enabled := toString .Values.csi.drivers.enabled }}
{{- if eq $enabled "false" }}
  {{- /* Only for its refusal. A release in another namespace may have no right to read the operator's. */}}
  {{- if and (eq $namespace .Release.Namespace) (.Capabilities.APIVersions.Has "csi.ceph.io/v1/Driver") }}
    {{- $_ := include "common.csiOwners" $place }}
  {{- end }}
{{- else if and (include "common.knowsKinds" .) (contains "csi.ceph.io" (include "cluster.missingKinds" .)) }}
  {{- $_ := set $plan "lacks" "kinds" }}
{{- else }}
  {{- $owners := include "common.csiOwners" $place | fromJson }}
  {{- $_ := set $plan "foreign" $owners.foreign }}
  {{- $deferred := lookup "v1" "ConfigMap" $namespace "rook-ceph-csi-deferred-drivers" }}
  {{- $settings := lookup "v1" "ConfigMap" $namespace "rook-ceph-operator-config" }}
  {{- $fences := eq (dig "data" "JACKDAW_FENCE_DEAD_NODES" "" $settings) "true" }}
  {{- $input := set (set (omit $place) "fences" $fences) "foreign" $owners.foreign }}
  {{- $wanted := dict }}
  {{- if $deferred }}
    {{- /* A hook does not become part of this release. */}}
    {{- $annotations := set (pick $deferred.metadata.annotations "meta.helm.sh/release-name" "meta.helm.sh/release-namespace") "helm.sh/hook" "pre-install,pre-upgrade" }}
    {{- $_ := set $plan "marks" (dict "labels" (dict "app.kubernetes.io/managed-by" "Helm") "annotations" $annotations) }}
    {{- $_ := set $plan "isDeferred" true }}
    {{- range $key, $spec := fromJson $deferred.data.specs }}
      {{- if and (has (dir $key) (list "Driver" "OperatorConfig")) (not (hasKey $owners.own $key)) }}{{ $_ := set $wanted $key $spec }}{{ end }}
    {{- end }}
  {{- else if or (eq $enabled "true") $owners.own }}
    {{- $wanted = include "common.csiSpecs" $input | fromJson }}
  {{- else if $owners.foreign }}
  {{- else if lookup "v1" "ConfigMap" $namespace "rook-csi-operator-image-set-configmap" }}
    {{- $wanted = include "common.csiSpecs" $input | fromJson }}
  {{- else }}
    {{- /* also where Helm cannot look, and so cannot rule out other drivers */}}
    {{- $_ := set $plan "lacks" "images" }}
  {{- end }}
  {{- range $key, $spec := $wanted }}
    {{- if not (hasKey $owners.foreign $key) }}{{ $_ := set $plan.specs $key $spec }}{{ end }}
  {{- end }}
{{- end }}
{{- toJson $plan }}
{{- end }}

{{- /*
The CRDs for this chart's objects that the cluster lacks. The API server needs some seconds until it serves a new one, and `helm install` of
the operator's chart does not wait for that. Templates cannot sleep, so this one asks again. If the kind stays unknown, Helm fails and names it.
*/}}
{{- define "cluster.missingKinds" }}
{{- range $kind, $name := dict
  "ceph.rook.io/v1/CephBlockPool" "cephblockpools.ceph.rook.io"
  "ceph.rook.io/v1/CephCluster" "cephclusters.ceph.rook.io"
  "ceph.rook.io/v1/CephFilesystem" "cephfilesystems.ceph.rook.io"
  "ceph.rook.io/v1/CephFilesystemSubVolumeGroup" "cephfilesystemsubvolumegroups.ceph.rook.io"
  "csi.ceph.io/v1/Driver" "drivers.csi.ceph.io"
  "csi.ceph.io/v1/OperatorConfig" "operatorconfigs.csi.ceph.io" }}
{{- $isKnown := $.Capabilities.APIVersions.Has $kind }}
{{- range until 500 }}
{{- if not $isKnown }}
{{- with lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" $name }}
{{- range dig "status" "conditions" list . }}{{ $isKnown = or $isKnown (and (eq .type "Established") (eq .status "True")) }}{{ end }}
{{- else }} {{ $name }}{{ $isKnown = true }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
