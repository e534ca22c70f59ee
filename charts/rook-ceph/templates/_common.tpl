{{- /* Both charts have this file: `make manifests` copies it from rook-ceph to rook-ceph-cluster. */}}

{{- define "common.labels" -}}
operator: rook
storage-backend: ceph
app.kubernetes.io/name: rook-ceph
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/part-of: rook-ceph-operator
app.kubernetes.io/managed-by: {{ .Release.Service | quote }}
app.kubernetes.io/created-by: helm
helm.sh/chart: {{ printf "%s-%s" .Chart.Name (.Chart.Version | replace "+" "_") }}
{{- end }}

{{- /*
Pods of object stores and NVMe-oF gateways that Rook created run as these accounts. `helm upgrade` from Rook's chart would delete them, and
Kubernetes creates no Pod whose account is missing.
*/}}
{{- define "common.rookAccounts" }}
{{- range list "rook-ceph-rgw" "rook-ceph-nvmeof" }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ . }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "common.labels" $ | nindent 4 }}
{{- with $.Values.imagePullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Not empty if Helm's marks give an object of the cluster to this release: `list $root $object`. */}}
{{- define "common.isOfRelease" }}
{{- $release := (first .).Release }}
{{- $marks := dig "metadata" "annotations" dict (last .) }}
{{- if and (eq (get $marks "meta.helm.sh/release-name") $release.Name) (eq (get $marks "meta.helm.sh/release-namespace") $release.Namespace) }}true{{ end }}
{{- end }}

{{- /*
SecurityContextConstraints of files/openshift.yaml for the release's namespace: `root`, their name in the file (`from`), their `name`, further
`accounts`, and `annotations`. Nothing without OpenShift, or if a user has applied that file: Helm refuses objects that it does not own.
*/}}
{{- define "common.constraints" }}
{{- $root := .root }}
{{- if $root.Capabilities.APIVersions.Has "security.openshift.io/v1" }}
{{- $live := lookup "security.openshift.io/v1" "SecurityContextConstraints" "" .name }}
{{- range splitList "\n---\n" ($root.Files.Get "files/openshift.yaml") }}
{{- $object := fromYaml . }}
{{- if and (eq $object.metadata.name $.from) (or (not $live) (include "common.isOfRelease" (list $root $live))) }}
{{- $users := list }}
{{- range concat $object.users $.accounts }}
{{- $users = append $users (printf "system:serviceaccount:%s:%s" $root.Release.Namespace (splitList ":" . | last)) }}
{{- end }}
{{- $metadata := dict "name" $.name "labels" (include "common.labels" $root | fromYaml) }}
{{- with $.annotations }}{{ $_ := set $metadata "annotations" . }}{{ end }}
---
{{ set (set $object "metadata" $metadata) "users" $users | toYaml }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /*
Not empty if Helm itself has asked the API server for its kinds. Only then may a template leave out the objects of an unknown kind: Argo CD
passes on the kinds from its cache, would miss these objects after its first sync, and prunes what is missing. `helm template` adds those
kinds to its built-in list, which has a version that no API server serves any more.
*/}}
{{- define "common.knowsKinds" }}
{{- if not (.Capabilities.APIVersions.Has "apps/v1beta1") }}true{{ end }}
{{- end }}

{{- /* Annotations with which Helm and Argo CD never delete an object. */}}
{{- define "common.keep" -}}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-options: Prune=false,Delete=false
{{- end }}

{{- /*
An annotation that tells which values a custom resource has got from Helm: `list $root $content`. The resource itself does not tell, because
the API server drops its unknown fields and adds defaults. Only Helm can adopt a resource, so `helm template` and Argo CD get no annotation.
*/}}
{{- define "common.checksum" }}
{{- if include "common.knowsKinds" (first .) }}ceph.rook.io/values-checksum: {{ last . | toJson | sha256sum | trunc 16 | quote }}{{ end }}
{{- end }}

{{- /*
The spec of a PrometheusRule: `groups` with the user's `overrides`. An expression that sets the label `namespace` itself gets that of the
release in `root`.
*/}}
{{- define "common.rules" }}
{{- $groups := list }}
{{- range .groups }}
  {{- $rules := list }}
  {{- range .rules }}
    {{- $_ := set . "expr" (replace `"namespace", "rook-ceph"` (printf `"namespace", %q` $.root.Release.Namespace) .expr) }}
    {{- $override := get $.overrides (.alert | default .record) | default dict }}
    {{- if or (not $override.disabled) (eq (toString $override.disabled) "false") }}{{ $rules = append $rules (mergeOverwrite . (omit $override "disabled")) }}{{ end }}
  {{- end }}
  {{- if $rules }}{{ $groups = append $groups (set . "rules" $rules) }}{{ end }}
{{- end }}
{{- dict "groups" $groups | toYaml }}
{{- end }}

{{- /* The `overrides` whose names are not in the text `rules`, each after a space and the `path` of the value. */}}
{{- define "common.unknownAlerts" }}
{{- range $name, $_ := .overrides }}
{{- if not (regexMatch (printf "(alert|record): %s\n" (regexQuoteMeta $name)) $.rules) }} {{ $.path }}.{{ $name }}{{ end }}
{{- end }}
{{- end }}
