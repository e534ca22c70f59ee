{{- include "common.readValues" . }}
{{- /* ceph-csi-operator starts the CSI drivers. Rook's chart has it as a subchart: names, labels and selectors are the same. */}}
{{- if .Values.csi.installCsiOperator }}
{{- $values := index .Values "ceph-csi-operator" }}
{{- $defaults := (index .defaults "ceph-csi-operator").controllerManager }}
{{- $pod := $values.controllerManager }}
{{- $manager := $pod.manager }}
{{- $operator := include "operator.csiOperator" . | fromJson }}
{{- $name := $operator.name }}
{{- $pullSecrets := concat .Values.imagePullSecrets $values.imagePullSecrets | uniq }}
{{- $selector := dict "app.kubernetes.io/name" $operator.app "app.kubernetes.io/instance" .Release.Name }}
{{- $podLabels := merge (dict "control-plane" "ceph-csi-op-controller-manager") $selector }}
{{- $specs := dict }}
{{- range .Files.Lines "files/csi-crds.jsonl" }}
{{- if hasPrefix "{" . }}{{ $crd := fromJson . }}{{ $_ := set $specs $crd.metadata.name $crd.spec }}{{ end }}
{{- end }}
{{- $crds := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "" }}
{{- /* A newer ceph-csi-operator keeps its CRDs. Those of further kinds always stay, because their objects would go with them. */}}
{{- range $crds.items }}
{{- if and (eq .spec.group "csi.ceph.io") (include "common.isOfRelease" (list $ .)) (or $operator.isNewer (not (hasKey $specs .metadata.name))) }}
{{- $_ := set $specs .metadata.name .spec }}
{{- end }}
{{- end }}
{{- range $crd, $spec := $specs }}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: {{ $crd }}
  annotations:
    {{- include "operator.keepCrd" $ | nindent 4 }}
spec:
  {{- toYaml $spec | nindent 2 }}
{{- end }}
{{- if $operator.isNewer }}{{ include "operator.newerCsiRights" (dict "root" . "name" $name) }}{{ end }}
{{- if or $operator.isNewer (and $operator.choosesNewer (not .Values.csi.allowDowngrade)) }}{{ include "operator.rooksCsiPolicy" . }}{{ end }}
{{- $account := dict "name" $name "namespace" .Release.Namespace }}
{{- include "common.csiAccount" (dict "root" . "metadata" $account "rights" "operator" "imagePullSecrets" $pullSecrets) }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ print $name "-controller-manager" | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- merge (dict "control-plane" "controller-manager") $selector (include "common.labels" . | fromYaml) | toYaml | nindent 4 }}
  {{- if $operator.isKept }}
  annotations:
    ceph.rook.io/kept-from-rook: manager
  {{- end }}
spec:
  replicas: {{ ternary $defaults.replicas $pod.replicas (kindIs "invalid" $pod.replicas) }}
  selector:
    matchLabels:
      {{- toYaml $podLabels | nindent 6 }}
  template:
    metadata:
      labels:
        {{- toYaml $podLabels | nindent 8 }}
      {{- /* A new Pod updates all drivers, also those whose Drivers belong to another release. */}}
      annotations:
        {{- include "operator.imagesAnnotation" . | nindent 8 }}
    spec:
      serviceAccountName: {{ $name | quote }}
      {{- with $pullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- range $field := list "nodeSelector" "priorityClassName" "tolerations" "topologySpreadConstraints" }}
      {{- with get $pod $field }}
      {{ $field }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      securityContext: {{ $pod.podSecurityContext | default $defaults.podSecurityContext | toJson }}
      terminationGracePeriodSeconds: 10
      containers:
        - {{ .Files.Get "files/csi-operator.yaml" | fromYaml | toYaml | indent 10 | trim }}
          image: {{ $operator.image | quote }}
          args: {{ $manager.args | default $defaults.manager.args | toJson }}
          env:
            - name: OPERATOR_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            {{- range $variable, $value := dict "CSI_SERVICE_ACCOUNT_PREFIX" $manager.env.csiServiceAccountPrefix "WATCH_NAMESPACE" $manager.env.watchNamespace }}
            - name: {{ $variable }}
              {{- /* Kubernetes expands $(NAME) */}}
              value: {{ $value | default "" | replace "$" "$$" | quote }}
            {{- end }}
          resources:
            {{- toYaml $manager.resources | nindent 12 }}
          securityContext: {{ $manager.containerSecurityContext | default $defaults.manager.containerSecurityContext | toJson }}
{{- end }}
