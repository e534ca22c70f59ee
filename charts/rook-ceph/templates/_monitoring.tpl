{{- /*
The `objects` of files/monitoring.yaml that the release creates, as JSON. They work only together, so these are all or none. There are none if
1. the values do not ask for them, or close the metrics;
2. the Prometheus Operator is not installed (`lacksKinds`). Argo CD's list of kinds counts too, because its sync would fail without them;
3. a user has applied one of them (`foreign`): Helm refuses objects that it does not own.
*/}}
{{- define "operator.monitoring" }}
{{- $switches := list .Values.monitoring.operator.enabled .Values.serveMetrics }}
{{- $kinds := .Capabilities.APIVersions }}
{{- if or (not .Values.monitoring.enabled) (has false $switches) }}
  {{- dict | toJson }}
{{- else if not (and ($kinds.Has "monitoring.coreos.com/v1/ServiceMonitor") ($kinds.Has "monitoring.coreos.com/v1/PrometheusRule")) }}
  {{- dict "lacksKinds" true | toJson }}
{{- else }}
  {{- $objects := list }}
  {{- $foreign := list }}
  {{- range splitList "\n---\n" (.Files.Get "files/monitoring.yaml") }}
    {{- $object := fromYaml . }}
    {{- $objects = append $objects $object }}
    {{- $live := lookup $object.apiVersion $object.kind $.Release.Namespace $object.metadata.name }}
    {{- if and $live (not (include "common.isOfRelease" (list $ $live))) }}
      {{- $foreign = append $foreign (printf "%s %s" $object.kind $object.metadata.name) }}
    {{- end }}
  {{- end }}
  {{- ternary (dict "objects" $objects) (dict "foreign" $foreign) (empty $foreign) | toJson }}
{{- end }}
{{- end }}
