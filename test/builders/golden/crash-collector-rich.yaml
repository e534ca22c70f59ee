apiVersion: apps/v1
kind: Deployment
metadata:
  name: rook-ceph-crashcollector-node1
  namespace: rook-ceph
  labels:
    app: rook-ceph-crashcollector
    rook_cluster: rook-ceph
    node_name: node1
    kubernetes.io/hostname: node1
    ceph-version: 20.2.4-0
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephCluster
      name: my-cluster
      uid: cluster-uid
      controller: true
      blockOwnerDeletion: true
spec:
  strategy:
    type: Recreate
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app: rook-ceph-crashcollector
      node_name: node1
      kubernetes.io/hostname: node1
  template:
    metadata:
      labels:
        team: storage
        app: rook-ceph-crashcollector
        rook_cluster: rook-ceph
        node_name: node1
        kubernetes.io/hostname: node1
      annotations:
        contact: storage
    spec:
      tolerations:
        - key: ceph
          operator: Exists
        - key: mon
          operator: Exists
        - key: osd
          operator: Exists
        - key: of-an-mds
          operator: Exists
      nodeSelector:
        kubernetes.io/hostname: node1
      serviceAccountName: rook-ceph-default
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 2
      containers:
        - name: ceph-crash
          image: quay.io/ceph/ceph:v20.2.4
          imagePullPolicy: Always
          command:
            - /bin/bash
            - -c
            - install -d -o ceph -g ceph /var/lib/ceph/crash/posted && exec ceph-crash --name client.crash
          env:
            - name: CONTAINER_IMAGE
              value: quay.io/ceph/ceph:v20.2.4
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
            - name: CEPH_ARGS
              value: -m $(ROOK_CEPH_MON_HOST) -k /etc/ceph/crash-collector-keyring-store/keyring
          terminationMessagePath: /tmp/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: rook-config-override
              mountPath: /etc/ceph
              readOnly: true
            - name: rook-ceph-crash-collector-keyring
              mountPath: /etc/ceph/crash-collector-keyring-store/
              readOnly: true
            - name: rook-ceph-crash
              mountPath: /var/lib/ceph/crash
          resources:
            requests:
              cpu: 100m
              memory: 60Mi
            limits:
              memory: 60Mi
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
        - name: rook-ceph-crash-collector-keyring
          secret:
            secretName: rook-ceph-crash-collector-keyring
            defaultMode: 292
        - name: rook-ceph-crash
          hostPath:
            path: /var/lib/rook/rook-ceph/crash
            type: DirectoryOrCreate
      priorityClassName: ceph
