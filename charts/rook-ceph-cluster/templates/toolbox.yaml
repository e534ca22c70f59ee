{{- include "common.readValues" . }}
{{- with .Values.toolbox }}
{{- if .enabled }}
{{- $image := include "cluster.image" $ | default (include "cluster.imageOf" (list $ dict)) }}
{{- if or .repository .tag }}
{{- /* the tag, the digest or both */}}
{{- $version := regexFind "[:@][^/]*$" $image }}
{{- $repository := .repository | default (trimSuffix $version $image) }}
{{- $image = print $repository (ternary $version (print ":" .tag) (empty .tag)) }}
{{- else if .image }}{{ $image = .image }}
{{- end }}
{{- $labels := merge (dict "app" "rook-ceph-tools") .labels }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rook-ceph-tools
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
spec:
  replicas: 1
  {{- if not (kindIs "invalid" $.Values.revisionHistoryLimit) }}
  revisionHistoryLimit: {{ $.Values.revisionHistoryLimit }}
  {{- end }}
  selector:
    matchLabels:
      app: rook-ceph-tools
  template:
    metadata:
      labels:
        {{- toYaml $labels | nindent 8 }}
    spec:
      serviceAccountName: rook-ceph-default
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 1
      dnsPolicy: ClusterFirstWithHostNet
      {{- $network := $.Values.cephClusterSpec.network | default dict }}
      {{- if or (eq ($network.provider | default "") "host") $network.hostNetwork }}
      hostNetwork: true
      {{- end }}
      {{- with .priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      {{- with .affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      tolerations:
        # it has no data on its node
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 5 }
        {{- with .tolerations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      containers:
        - name: rook-ceph-tools
          image: {{ $image | quote }}
          imagePullPolicy: IfNotPresent
          command: [/bin/bash, -c, {{ $.Files.Get "files/toolbox.sh" | toJson }}]
          env:
            - name: ROOK_CEPH_USERNAME
              valueFrom:
                secretKeyRef: { name: rook-ceph-mon, key: ceph-username }
            {{- with .additionalEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .additionalEnvFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          startupProbe:
            exec:
              command: [test, -s, /etc/ceph/keyring]
            periodSeconds: 1
            failureThreshold: 600
          {{- with .containerSecurityContext }}
          securityContext:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with .resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - { name: ceph-config, mountPath: /etc/ceph }
            - { name: cluster, mountPath: /etc/rook, readOnly: true }
            - { name: admin-secret, mountPath: /var/lib/rook-ceph-mon, readOnly: true }
            {{- with .additionalVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: ceph-config
          emptyDir: {}
        - name: cluster
          projected:
            sources:
              - configMap:
                  name: rook-ceph-mon-endpoints
                  items: [{ key: data, path: mon-endpoints }]
              - configMap:
                  name: rook-config-override
                  optional: true
                  items: [{ key: config, path: config/override.conf }]
        - name: admin-secret
          secret:
            secretName: rook-ceph-mon
            items: [{ key: ceph-secret, path: secret.keyring }]
        {{- with .additionalVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
{{- end }}
