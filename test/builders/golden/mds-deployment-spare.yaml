apiVersion: apps/v1
kind: Deployment
metadata:
  name: rook-ceph-mds-myfs-b
  namespace: rook-ceph
  labels:
    app: rook-ceph-mds
    rook_cluster: rook-ceph
    ceph_daemon_id: myfs-b
    mds: myfs-b
    ceph_daemon_type: mds
    app.kubernetes.io/name: ceph-mds
    app.kubernetes.io/instance: myfs-b
    app.kubernetes.io/component: cephfilesystems.ceph.rook.io
    app.kubernetes.io/part-of: myfs
    app.kubernetes.io/managed-by: rook-ceph-operator
    app.kubernetes.io/created-by: rook-ceph-operator
    rook.io/operator-namespace: rook-operator
    rook_file_system: myfs
    ceph-version: 20.2.4-0
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephFilesystem
      name: myfs
      uid: filesystem-uid
      controller: true
      blockOwnerDeletion: true
spec:
  strategy:
    type: Recreate
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app: rook-ceph-mds
      rook_cluster: rook-ceph
      ceph_daemon_id: myfs-b
      mds: myfs-b
      rook_file_system: myfs
  template:
    metadata:
      labels:
        app: rook-ceph-mds
        rook_cluster: rook-ceph
        ceph_daemon_id: myfs-b
        mds: myfs-b
        ceph_daemon_type: mds
        app.kubernetes.io/name: ceph-mds
        app.kubernetes.io/instance: myfs-b
        app.kubernetes.io/component: cephfilesystems.ceph.rook.io
        app.kubernetes.io/part-of: myfs
        app.kubernetes.io/managed-by: rook-ceph-operator
        app.kubernetes.io/created-by: rook-ceph-operator
        rook.io/operator-namespace: rook-operator
        rook_file_system: myfs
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
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 50
              podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app: rook-ceph-mds
                    rook_cluster: rook-ceph
                    rook_file_system: myfs
                topologyKey: kubernetes.io/hostname
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchFields:
                  - key: metadata.name
                    operator: NotIn
                    values:
                      - node3
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: rook-ceph-mds
              rook_cluster: rook-ceph
              rook_file_system: myfs
      serviceAccountName: rook-ceph-default
      automountServiceAccountToken: false
      enableServiceLinks: false
      containers:
        - name: mds
          image: quay.io/ceph/ceph:v20.2.4
          imagePullPolicy: IfNotPresent
          command:
            - /bin/bash
            - -c
            - <open-files.sh><own-address.sh><mds.sh>
            - mds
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
            - --id=myfs-b
            - --setuser=ceph
            - --setgroup=ceph
            - --ms-bind-ipv4=true
            - --ms-bind-ipv6=false
            - --foreground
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
            - name: POD_IPS
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: status.podIPs
            - name: IP_FAMILY
              value: IPv4
            - name: ADDRESS_FLAG
              value: --public-addr
            - name: MDS_ID
              value: myfs-b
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
            - name: rook-ceph-mds-myfs-b-keyring
              mountPath: /etc/ceph/keyring-store/
              readOnly: true
            - name: ceph-daemon-data
              mountPath: /var/lib/ceph/mds/ceph-myfs-b
          livenessProbe:
            exec:
              command:
                - python3
                - -E
                - -S
                - -c
                - <admin-socket.py>
                - /run/ceph/ceph-mds.myfs-b.asok
                - version
            timeoutSeconds: 5
            successThreshold: 1
            initialDelaySeconds: 10
            periodSeconds: 10
            failureThreshold: 3
          startupProbe:
            exec:
              command:
                - python3
                - -E
                - -S
                - -c
                - <await-start.py>
                - /run/ceph/ceph-mds.myfs-b.asok
                - version
                - "10"
                - ""
            timeoutSeconds: 20
            successThreshold: 1
            periodSeconds: 1
            failureThreshold: 7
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
        - name: rook-ceph-mds-myfs-b-keyring
          secret:
            secretName: rook-ceph-mds-myfs-b-keyring
            defaultMode: 292
        - name: ceph-daemon-data
          emptyDir: {}
