apiVersion: apps/v1
kind: Deployment
metadata:
  name: rook-ceph-rgw-my-store-a
  namespace: rook-ceph
  labels:
    app: rook-ceph-rgw
    rook_cluster: rook-ceph
    ceph_daemon_id: my-store
    rgw: my-store
    rook_object_store: my-store
    ceph_daemon_type: rgw
    app.kubernetes.io/name: ceph-rgw
    app.kubernetes.io/instance: my-store
    app.kubernetes.io/component: cephobjectstores.ceph.rook.io
    app.kubernetes.io/part-of: my-store
    app.kubernetes.io/managed-by: rook-ceph-operator
    app.kubernetes.io/created-by: rook-ceph-operator
    rook.io/operator-namespace: rook-operator
    ceph-version: 20.2.4-0
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephObjectStore
      name: my-store
      uid: owner-uid
      controller: true
      blockOwnerDeletion: true
spec:
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app: rook-ceph-rgw
      rook_cluster: rook-ceph
      ceph_daemon_id: my-store
      rgw: my-store
      rook_object_store: my-store
  template:
    metadata:
      labels:
        app: rook-ceph-rgw
        rook_cluster: rook-ceph
        ceph_daemon_id: my-store
        rgw: my-store
        rook_object_store: my-store
        ceph_daemon_type: rgw
        app.kubernetes.io/name: ceph-rgw
        app.kubernetes.io/instance: my-store
        app.kubernetes.io/component: cephobjectstores.ceph.rook.io
        app.kubernetes.io/part-of: my-store
        app.kubernetes.io/managed-by: rook-ceph-operator
        app.kubernetes.io/created-by: rook-ceph-operator
        rook.io/operator-namespace: rook-operator
      annotations:
        ceph.rook.io/settings-hash: 74ef87f9f2b6ee5d
    spec:
      tolerations:
        - key: node.kubernetes.io/not-ready
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 5
        - key: node.kubernetes.io/unreachable
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 5
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: rook-ceph-rgw
              rook_cluster: rook-ceph
              ceph_daemon_id: my-store
              rgw: my-store
              rook_object_store: my-store
      serviceAccountName: rook-ceph-default
      automountServiceAccountToken: false
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 50
              podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app: rook-ceph-rgw
                    rook_cluster: rook-ceph
                    ceph_daemon_id: my-store
                    rgw: my-store
                    rook_object_store: my-store
                topologyKey: kubernetes.io/hostname
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector:
                matchLabels:
                  app: rook-ceph-rgw
                  rook_cluster: rook-ceph
                  ceph_daemon_id: my-store
                  rgw: my-store
                  rook_object_store: my-store
                  ceph.rook.io/host-network: "true"
              topologyKey: kubernetes.io/hostname
      terminationGracePeriodSeconds: 60
      enableServiceLinks: false
      containers:
        - name: rgw
          image: quay.io/ceph/ceph:v20.2.4
          imagePullPolicy: IfNotPresent
          command:
            - /bin/bash
            - -c
            - <open-files.sh><rgw.sh>
            - rgw
          args:
            - --fsid=11111111-2222-3333-4444-555555555555
            - --keyring=/etc/ceph/keyring-store/keyring
            - --default-log-to-stderr=true
            - --default-err-to-stderr=true
            - --default-mon-cluster-log-to-stderr=true
            - "--default-log-stderr-prefix=debug "
            - --default-log-to-file=false
            - --default-mon-cluster-log-to-file=false
            - --mon-host=$(ROOK_CEPH_MON_HOST)
            - --mon-initial-members=$(ROOK_CEPH_MON_INITIAL_MEMBERS)
            - --id=rgw.my.store.a
            - --setuser=ceph
            - --setgroup=ceph
            - --ms-bind-ipv4=true
            - --ms-bind-ipv6=false
            - --foreground
            - --host=$(POD_NAME)
            - --default-rgw-run-sync-thread=true
            - --default-rgw-enable-usage-log=true
            - --default-rgw-log-nonexistent-bucket=true
            - --default-rgw-log-object-name-utc=true
            - --default-rgw-graceful-stop=true
            - --rgw-realm=my-store
            - --rgw-zonegroup=my-store
            - --rgw-zone=my-store
          env:
            - name: CONTAINER_IMAGE
              value: quay.io/ceph/ceph:v20.2.4
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.namespace
            - name: NODE_NAME
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: spec.nodeName
            - name: ROOK_POD_IP
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: status.podIP
            - name: POD_MEMORY_LIMIT
              valueFrom:
                resourceFieldRef:
                  resource: limits.memory
                  divisor: "0"
            - name: POD_MEMORY_REQUEST
              valueFrom:
                resourceFieldRef:
                  resource: requests.memory
                  divisor: "0"
            - name: POD_CPU_LIMIT
              valueFrom:
                resourceFieldRef:
                  resource: limits.cpu
                  divisor: "0"
            - name: POD_CPU_REQUEST
              valueFrom:
                resourceFieldRef:
                  resource: requests.cpu
                  divisor: "0"
            - name: CEPH_USE_RANDOM_NONCE
              value: "true"
            - name: ROOK_CEPH_MON_HOST
              valueFrom:
                secretKeyRef:
                  name: rook-ceph-config
                  key: mon_host
            - name: ROOK_CEPH_MON_INITIAL_MEMBERS
              valueFrom:
                secretKeyRef:
                  name: rook-ceph-config
                  key: mon_initial_members
            - name: RGW_FRONTENDS
              value: beast port=8080
          workingDir: /var/log/ceph
          terminationMessagePath: /tmp/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            privileged: false
            readOnlyRootFilesystem: false
            capabilities:
              drop:
                - NET_RAW
            allowPrivilegeEscalation: false
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: rook-config-override
              mountPath: /etc/ceph
              readOnly: true
            - name: rook-ceph-log
              mountPath: /var/log/ceph
            - name: rook-ceph-crash
              mountPath: /var/lib/ceph/crash
            - name: ceph-daemons-sock-dir
              mountPath: /run/ceph
            - name: rook-ceph-rgw-my-store-a-keyring
              mountPath: /etc/ceph/keyring-store/
            - name: mime-types
              mountPath: /etc/ceph/rgw
          startupProbe:
            timeoutSeconds: 5
            successThreshold: 1
            periodSeconds: 1
            failureThreshold: 330
            tcpSocket:
              port: 8080
          readinessProbe:
            timeoutSeconds: 5
            successThreshold: 1
            periodSeconds: 5
            failureThreshold: 3
            exec:
              command:
                - curl
                - --silent
                - --show-error
                - --insecure
                - --noproxy
                - "*"
                - --output
                - /dev/null
                - http://localhost:8080/
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "5"
      volumes:
        - name: rook-config-override
          projected:
            defaultMode: 292
            sources:
              - configMap:
                  name: rook-config-override
                  items:
                    - key: config
                      path: ceph.conf
                      mode: 292
        - name: rook-ceph-log
          hostPath:
            path: /var/lib/rook/rook-ceph/log
            type: DirectoryOrCreate
        - name: rook-ceph-crash
          hostPath:
            path: /var/lib/rook/rook-ceph/crash
            type: DirectoryOrCreate
        - name: ceph-daemons-sock-dir
          hostPath:
            path: /var/lib/rook/exporter
            type: DirectoryOrCreate
        - name: rook-ceph-rgw-my-store-a-keyring
          secret:
            secretName: rook-ceph-rgw-my-store-a-keyring
            defaultMode: 292
        - name: mime-types
          configMap:
            name: rook-ceph-rgw-my-store-mime-types
            optional: true
            defaultMode: 292
