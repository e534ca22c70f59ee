{{- /* Both charts have this file: `make manifests` copies it from rook-ceph to rook-ceph-cluster. */}}

{{- /*
Converts .Values to the types in files/value-types.json, and sets .defaults to those of values.yaml. Each template calls it first. Afterwards,
every map and list that templates read exists, also if the user emptied it, or if `--reuse-values` brought the defaults of another chart.
*/}}
{{- define "common.readValues" }}
{{- if not (hasKey . "defaults") }}
{{- $_ := set . "defaults" (.Files.Get "files/value-defaults.json" | fromJson) }}
{{- $_ := set . "takenAsTrue" list }}
{{- $csi := .Values.csi | default dict }}
{{- if not $csi.drivers }}{{ $_ := set .Values "csi" (set $csi "drivers" (deepCopy .defaults.csi.drivers)) }}{{ end }}
{{- include "common.convertFields" (dict "root" . "in" .Values "type" (.Files.Get "files/value-types.json" | fromJson) "path" "") }}
{{- end }}
{{- end }}

{{- /* Converts the values of the map `in`, which has the `type`. */}}
{{- define "common.convertFields" }}
{{- $fields := .type.fields | default dict }}
{{- range $key := keys (ternary $fields .in (eq .type.is "group")) | sortAlpha }}
{{- with get $fields $key | default $.type.each }}
{{- include "common.convert" (dict "root" $.root "in" $.in "key" $key "type" . "path" (print $.path $key) "isRead" (eq $.type.is "group")) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Converts the value at `key` of the map `in` to the `type`. values.schema.json has refused what is neither empty nor convertible. */}}
{{- define "common.convert" }}
{{- $value := index .in .key }}
{{- $is := .type.is }}
{{- $isText := and (kindIs "string" $value) (not (empty $value)) }}
{{- $isNumber := has (kindOf $value) (list "float64" "int64" "int") }}
{{- $isTruth := has (toString $value | lower) (list "true" "yes" "on" "1") }}
{{- if has $is (list "group" "map") }}
  {{- if $isText }}
    {{- $value = fromYaml $value }}
    {{- with $value.Error }}{{ fail (printf "%s must be a map: %s" $.path .) }}{{ end }}
  {{- end }}
  {{- if or $value .isRead (kindIs "map" $value) }}
    {{- $value = $value | default dict }}
    {{- $_ := set .in .key $value }}
    {{- include "common.convertFields" (dict "root" .root "in" $value "type" .type "path" (print .path ".")) }}
  {{- else if not (kindIs "invalid" $value) }}{{ $_ := unset .in .key }}
  {{- end }}
{{- else if eq $is "list" }}
  {{- if or .isRead (kindIs "slice" $value) }}
    {{- $items := list }}
    {{- range $index, $item := $value | default list }}
      {{- $box := dict "item" $item }}
      {{- include "common.convert" (dict "root" $.root "in" $box "key" "item" "type" $.type.each "path" (printf "%s[%d]" $.path $index)) }}
      {{- if not (kindIs "invalid" $box.item) }}{{ $items = append $items $box.item }}{{ end }}
    {{- end }}
    {{- $_ := set .in .key $items }}
  {{- else if not (kindIs "invalid" $value) }}{{ $_ := unset .in .key }}
  {{- end }}
{{- else if or (kindIs "invalid" $value) (eq $is "any") }}
{{- else if and (eq $is "text") (has (kindOf $value) (list "string" "bool")) }}{{ $_ := set .in .key (toString $value) }}
{{- else if and (has $is (list "flag" "switch")) (kindIs "bool" $value) }}
{{- else if not (or $isText $isNumber) }}{{ $_ := unset .in .key }}
{{- else if and (eq $is "switch") $isText (not $isTruth) }}{{ $_ := set .root "takenAsTrue" (append .root.takenAsTrue .path) }}
{{- else if has $is (list "flag" "switch") }}{{ $_ := set .in .key $isTruth }}
{{- else if eq $is "integer" }}{{ $_ := set .in .key (int64 $value) }}
{{- else if eq $is "number" }}{{ $_ := set .in .key (float64 $value) }}
{{- else if ne $is "quantity" }}{{ $_ := set .in .key (include "common.text" (list $value)) }}
{{- end }}
{{- end }}

{{- /* A value as text: `list $value`. Null is empty, and a large number has no exponent. */}}
{{- define "common.text" }}
{{- $value := first . }}
{{- if kindIs "string" $value }}{{ $value }}{{ else if not (kindIs "invalid" $value) }}{{ toJson $value }}{{ end }}
{{- end }}

{{- /* The name of an image: `list $given $default`, each with repository and tag. A repository with its own tag or digest needs no other. */}}
{{- define "common.image" }}
{{- $given := first . }}
{{- $default := last . }}
{{- $repository := $given.repository | default $default.repository }}
{{- if and (not $given.tag) (regexMatch "[:@][^/]*$" $repository) }}{{ $repository }}
{{- else }}{{ $repository }}:{{ $given.tag | default $default.tag }}
{{- end }}
{{- end }}

{{- /* The values that no template reads, each after a space: `dict "given" .Values "known" $names "path" ""`. */}}
{{- define "common.unknownValues" }}
{{- range $name, $value := .given }}
{{- $known := get $.known $name }}
{{- if not (or (hasKey $.known $name) (kindIs "invalid" $value)) }} {{ $.path }}{{ $name }}
{{- else if and $known (kindIs "map" $value) }}
{{- include "common.unknownValues" (dict "given" $value "known" $known "path" (printf "%s%s." $.path $name)) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The part of the notes about values without effect: those that no template reads, and `more`. `dict "root" . "more" $names`. */}}
{{- define "common.withoutEffect" }}
{{- $known := .root.Files.Get "files/value-names.yaml" | fromYaml }}
{{- $unknown := include "common.unknownValues" (dict "given" .root.Values "known" $known "path" "") | splitList " " | compact }}
{{- with concat $unknown .more }}

These values have no effect: {{ join ", " . }}.
{{- end }}
{{- with .root.takenAsTrue }}

These values are text, which counts as true, as in Rook's chart: {{ join ", " . }}. To turn them off, write false without quotes.
{{- end }}
{{- end }}
