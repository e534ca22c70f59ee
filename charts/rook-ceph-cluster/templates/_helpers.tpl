{{- /* The name of the CephCluster. */}}
{{- define "cluster.name" -}}
{{ .Values.clusterName | default .Release.Namespace }}
{{- end }}

{{- /* The CephCluster as Kubernetes has it, as JSON; an empty map if there is none, or if the chart cannot read it. */}}
{{- define "cluster.live" }}
{{- if .Capabilities.APIVersions.Has "ceph.rook.io/v1/CephCluster" }}
{{- lookup "ceph.rook.io/v1" "CephCluster" .Release.Namespace (include "cluster.name" .) | toJson }}
{{- else }}{}{{ end }}
{{- end }}

{{- define "cluster.operatorNamespace" -}}
{{ .Values.operatorNamespace | default .defaults.operatorNamespace }}
{{- end }}

{{- /* The image of Ceph for the value cephImage: `list $root $cephImage`. */}}
{{- define "cluster.imageOf" }}
{{- $default := (first .).defaults.cephImage }}
{{- $tag := (last .).defaultTag | default $default.defaultTag }}
{{- include "common.image" (list (last .) (dict "repository" $default.repository "tag" $tag)) }}
{{- end }}

{{- /* Not empty if the image of Ceph has the chart's default tag, because the values choose none. */}}
{{- define "cluster.hasDefaultTag" }}
{{- with .Values.cephImage }}
{{- if not (or .tag (regexMatch "[:@][^/]*$" (.repository | default "")) ($.Values.cephClusterSpec.cephVersion | default dict).image) }}true{{ end }}
{{- end }}
{{- end }}

{{- /* The image of Ceph; empty if the values have none, as for an external cluster. */}}
{{- define "cluster.image" }}
{{- with (.Values.cephClusterSpec.cephVersion | default dict).image }}{{ . }}
{{- else }}{{ with .Values.cephImage }}{{ include "cluster.imageOf" (list $ .) }}{{ end }}
{{- end }}
{{- end }}

{{- /* A CSI driver: `list . "rbd"` gives rook-ceph.rbd.csi.ceph.com. */}}
{{- define "cluster.driver" -}}
{{ (first .).Values.csiDriverNamePrefix | default (include "cluster.operatorNamespace" (first .)) }}.{{ last . }}.csi.ceph.com
{{- end }}

{{- /* Not empty if the values allow the operator to destroy the data of a deleted cluster. */}}
{{- define "cluster.confirmsCleanup" }}
{{- if (.Values.cephClusterSpec.cleanupPolicy | default dict).confirmation }}true{{ end }}
{{- end }}

{{- /* The annotation against Helm's deletions. By default, only a release that is about to be destroyed does not have it. */}}
{{- define "cluster.keptByHelm" }}
{{- $isUnset := kindIs "invalid" .Values.keepStorage }}
{{- if or .Values.keepStorage (and $isUnset (not (include "cluster.confirmsCleanup" .))) }}helm.sh/resource-policy: keep{{ end }}
{{- end }}

{{- /* Not empty unless the values turn the protection off. After `--reuse-values` from Rook's chart, they do not mention it. */}}
{{- define "cluster.isProtected" }}
{{- if ne (toString .Values.deletionProtection) "false" }}true{{ end }}
{{- end }}

{{- /*
The user's annotations with those against Argo CD's pruning and Helm's deletions, unless the values turn them off: `list $root $annotations`.
Argo CD's option would not do in an Application: a single sync can replace those. All sync options of an object share one annotation, so ours
joins the user's, unless those say how to prune.
*/}}
{{- define "cluster.withProtection" }}
{{- $root := first . }}
{{- $annotations := merge dict (last . | default dict) (include "cluster.keptByHelm" $root | fromYaml) }}
{{- $key := "argocd.argoproj.io/sync-options" }}
{{- $options := get $annotations $key | default "" | toString }}
{{- if and (include "cluster.isProtected" $root) (not (regexMatch "(^|,)\\s*Prune=" $options)) }}
{{- $_ := set $annotations $key (list $options "Prune=false" | compact | join ",") }}
{{- end }}
{{- toYaml $annotations }}
{{- end }}

{{- /*
The annotations of an S3 user. A user that leaves the values must lose its keys, but a mistaken uninstall should end no key. An upgrade or a
rollback deletes an object unless its policy is `keep`, and an uninstall deletes only the objects that have no policy at all.
*/}}
{{- define "cluster.keptOnUninstall" }}
{{- if include "cluster.keptByHelm" . -}}
helm.sh/resource-policy: keep-on-uninstall
argocd.argoproj.io/sync-options: Delete=false
{{- end }}
{{- end }}

{{- /*
Removes the empty maps `security.cephx.csi`, `cephx` and `security` from the `spec` of the CephCluster, where they would do harm. Earlier
revisions may have fields in them, and the two ways to apply need opposite things:

1. On the client side, Helm removes a map that has left the manifest, with all that others have put into it. So Helm 3 keeps the maps.
2. On the server side, a map that loses its last field becomes null, which the CRD refuses. Helm 4 may apply in either way, so it keeps
   only a map in which others have fields. Argo CD cannot look that up, and its documented Applications apply on the server side.
*/}}
{{- define "cluster.dropEmptySecurity" }}
{{- if not (and (include "common.knowsKinds" .root) (hasPrefix "v3." .root.Capabilities.HelmVersion.Version)) }}
{{- $ofOthers := dict }}
{{- range include "cluster.live" .root | fromJson | dig "metadata" "managedFields" list }}
{{- if not (contains "helm" .manager) }}{{ $ofOthers = merge $ofOthers (dig "fieldsV1" "f:spec" dict .) }}{{ end }}
{{- end }}
{{- include "cluster.dropEmptyMaps" (dict "in" .spec "path" (list "security" "cephx" "csi") "ofOthers" $ofOthers) }}
{{- end }}
{{- end }}

{{- /* Removes the empty maps along a `path` from the map `in`, except those with fields `ofOthers`, which has the format of managedFields. */}}
{{- define "cluster.dropEmptyMaps" }}
{{- $key := first .path }}
{{- $map := get .in $key }}
{{- if kindIs "map" $map }}
{{- $ofOthers := get .ofOthers (print "f:" $key) | default dict }}
{{- with rest .path }}{{ include "cluster.dropEmptyMaps" (dict "in" $map "path" . "ofOthers" $ofOthers) }}{{ end }}
{{- if not (or $map (omit $ofOthers ".")) }}{{ $_ := unset .in $key }}{{ end }}
{{- end }}
{{- end }}

{{- /* An object of ceph.rook.io: `dict "root" $ "kind" "CephBlockPool" "name" "images" "spec" $spec`, with optional `labels` and `annotations`. */}}
{{- define "cluster.object" }}
{{- $annotations := include "cluster.withProtection" (list .root .annotations) | fromYaml }}
{{- if eq .kind "CephCluster" }}{{ include "cluster.dropEmptySecurity" . }}{{ end }}
{{- if eq .kind "CephObjectStoreUser" }}{{ $annotations = include "cluster.keptOnUninstall" .root | fromYaml }}{{ end }}
{{- $_ := merge $annotations (include "common.checksum" (list .root (list .labels $annotations .spec)) | fromYaml) }}
---
apiVersion: ceph.rook.io/v1
kind: {{ .kind }}
metadata:
  name: {{ .name | quote }}
  namespace: {{ .root.Release.Namespace | quote }}
  {{- include "cluster.marks" (dict "labels" .labels "annotations" $annotations) | trim | nindent 2 }}
spec:
  {{- .spec | default dict | toYaml | nindent 2 }}
{{- end }}

{{- /* Labels and annotations for `metadata`. */}}
{{- define "cluster.marks" }}
{{- with .labels }}
labels:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .annotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- /* An Ingress: `access` has the user's settings, `service` and `port` are the backend. */}}
{{- define "cluster.ingress" }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .name | quote }}
  namespace: {{ .root.Release.Namespace | quote }}
  {{- include "cluster.marks" .access | trim | nindent 2 }}
spec:
  {{- with .access.ingressClassName }}
  ingressClassName: {{ . | quote }}
  {{- end }}
  {{- with .access.tls }}
  tls:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    - host: {{ .access.host.name | default "" | quote }}
      http:
        paths:
          - path: {{ .access.host.path | default "/" | quote }}
            pathType: {{ .access.host.pathType | default "Prefix" | quote }}
            backend:
              service:
                name: {{ .service | quote }}
                port: {{ toJson .port }}
{{- end }}

{{- /* An HTTPRoute, with the same arguments; `port` is a number. */}}
{{- define "cluster.route" }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ .name | quote }}
  namespace: {{ .root.Release.Namespace | quote }}
  {{- include "cluster.marks" .access | trim | nindent 2 }}
spec:
  hostnames: [{{ .access.host.name | quote }}]
  parentRefs:
    {{- toYaml .access.parentRefs | nindent 4 }}
  rules:
    - matches:
        - path:
            type: {{ .access.host.pathType | default "PathPrefix" | quote }}
            value: {{ .access.host.path | default "/" | quote }}
      {{- /* Argo CD reports a difference if Kubernetes adds its defaults inside a list */}}
      backendRefs:
        - group: ""
          kind: Service
          name: {{ .service | quote }}
          port: {{ int .port }}
          weight: 1
{{- end }}
