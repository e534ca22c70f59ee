{{- include "common.readValues" . }}
{{- /* ceph-csi-operator starts the CSI drivers. Rook's chart has it as a subchart: names, labels and selectors are the same. */}}
{{- if .Values.csi.installCsiOperator }}
{{- $values := index .Values "ceph-csi-operator" }}
{{- $defaults := (index .defaults "ceph-csi-operator").controllerManager }}
{{- $pod := $values.controllerManager }}
{{- $manager := $pod.manager }}
{{- $app := $values.nameOverride | default "ceph-csi-operator" }}
{{- $name := $values.fullnameOverride | default (ternary .Release.Name (printf "%s-%s" .Release.Name $app) (contains $app .Release.Name)) }}
{{- $pullSecrets := concat .Values.imagePullSecrets $values.imagePullSecrets | uniq }}
{{- $selector := dict "app.kubernetes.io/name" $app "app.kubernetes.io/instance" .Release.Name }}
{{- $podLabels := merge (dict "control-plane" "ceph-csi-op-controller-manager") $selector }}
{{- range .Files.Lines "files/csi-crds.jsonl" }}
{{- if hasPrefix "{" . }}
{{- $crd := fromJson . }}
---
{{ set $crd "metadata" (merge (dict "annotations" (dict "helm.sh/resource-policy" "keep")) $crd.metadata) | toYaml }}
{{- end }}
{{- end }}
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
spec:
  replicas: {{ ternary $defaults.replicas $pod.replicas (kindIs "invalid" $pod.replicas) }}
  selector:
    matchLabels:
      {{- toYaml $podLabels | nindent 6 }}
  template:
    metadata:
      labels:
        {{- toYaml $podLabels | nindent 8 }}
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
          image: {{ include "common.image" (list $manager.image $defaults.manager.image) | quote }}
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
