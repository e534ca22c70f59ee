apiVersion: apps/v1
kind: Deployment
metadata:
  name: rook-ceph-mon-a
  namespace: rook-ceph
  labels:
    app: rook-ceph-mon
    rook_cluster: rook-ceph
    ceph_daemon_id: a
    mon: a
    mon_cluster: rook-ceph
    ceph_daemon_type: mon
    app.kubernetes.io/name: ceph-mon
    app.kubernetes.io/instance: a
    app.kubernetes.io/component: cephclusters.ceph.rook.io
    app.kubernetes.io/part-of: my-cluster
    app.kubernetes.io/managed-by: rook-ceph-operator
    app.kubernetes.io/created-by: rook-ceph-operator
    rook.io/operator-namespace: rook-operator
    mon_daemon: "true"
    ceph-version: 20.2.4-0
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephCluster
      name: my-cluster
      uid: cluster-uid
      controller: true
      blockOwnerDeletion: true
spec:
  replicas: 0
  strategy:
    type: Recreate
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app: rook-ceph-mon
      rook_cluster: rook-ceph
      ceph_daemon_id: a
      mon: a
      mon_cluster: rook-ceph
  template:
    metadata:
      labels:
        app: rook-ceph-mon
        rook_cluster: rook-ceph
        ceph_daemon_id: a
        mon: a
        mon_cluster: rook-ceph
        ceph_daemon_type: mon
        app.kubernetes.io/name: ceph-mon
        app.kubernetes.io/instance: a
        app.kubernetes.io/component: cephclusters.ceph.rook.io
        app.kubernetes.io/part-of: my-cluster
        app.kubernetes.io/managed-by: rook-ceph-operator
        app.kubernetes.io/created-by: rook-ceph-operator
        rook.io/operator-namespace: rook-operator
        mon_daemon: "true"
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector:
                matchLabels:
                  app: rook-ceph-mon
                  rook_cluster: rook-ceph
              topologyKey: kubernetes.io/hostname
      serviceAccountName: rook-ceph-default
      nodeSelector:
        kubernetes.io/hostname: node1
      enableServiceLinks: false
      containers:
        - name: mon
          image: quay.io/ceph/ceph:v20.2.4
          imagePullPolicy: IfNotPresent
          command:
            - /bin/bash
            - -c
            - <open-files.sh><own-address.sh><keep-witness.sh><mon.sh>
            - mon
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
            - --id=a
            - --setuser=ceph
            - --setgroup=ceph
            - --ms-bind-ipv4=true
            - --ms-bind-ipv6=false
            - --foreground
            - --public-addr=10.96.0.1
            - --setuser-match-path=/var/lib/ceph/mon/ceph-a/store.db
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
              value: --public-bind-addr
            - name: MON_ID
              value: a
            - name: MON_HOST
              value: $(ROOK_CEPH_MON_HOST)
            - name: MON_MEMBERS
              value: $(ROOK_CEPH_MON_INITIAL_MEMBERS)
            - name: FSID
              value: 11111111-2222-3333-4444-555555555555
            - name: ADMIN_SOCKET
              value: <admin-socket.py>
            - name: CLUSTER_EXISTS
              valueFrom:
                secretKeyRef:
                  name: rook-ceph-config
                  key: mon_cluster_exists
                  optional: true
            - name: MGR_MODULES
              valueFrom:
                secretKeyRef:
                  name: rook-ceph-config
                  key: mgr_initial_modules
                  optional: true
            - name: WITNESS
              value: <witness.py>
            - name: WITNESS_REST
              value: /var/lib/ceph/witness-rest
          lifecycle:
            preStop:
              exec:
                command:
                  - /bin/bash
                  - -c
                  - <leave-last.sh>
          ports:
            - name: tcp-msgr1
              containerPort: 6789
              protocol: TCP
            - name: tcp-msgr2
              containerPort: 3300
              protocol: TCP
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
            - name: rook-ceph-mons-keyring
              mountPath: /etc/ceph/keyring-store/
              readOnly: true
            - name: ceph-daemon-data
              mountPath: /var/lib/ceph/mon/ceph-a
            - name: witness-rest
              mountPath: /var/lib/ceph/witness-rest
              readOnly: true
          livenessProbe:
            exec:
              command:
                - python3
                - -E
                - -S
                - -c
                - <admin-socket.py>
                - /run/ceph/ceph-mon.a.asok
                - mon_status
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
                - /run/ceph/ceph-mon.a.asok
                - mon_status
                - "10"
                - leader
                - peon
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
        - name: rook-ceph-mons-keyring
          secret:
            secretName: rook-ceph-mons-keyring
            defaultMode: 292
        - name: ceph-daemon-data
          hostPath:
            path: /var/lib/rook/mon-a/data
            type: DirectoryOrCreate
        - name: witness-rest
          projected:
            defaultMode: 292
            sources:
              - configMap:
                  name: jackdaw-witness-rest
                  optional: true
                  items:
                    - key: reason
                      path: jackdaw-witness-rest
              - configMap:
                  name: jackdaw-shutdown
                  optional: true
                  items:
                    - key: phase
                      path: jackdaw-shutdown
