apiVersion: apps/v1
kind: Deployment
metadata:
  name: rook-ceph-log-collector-node1
  namespace: rook-ceph
  labels:
    app: rook-ceph-log-collector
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
      app: rook-ceph-log-collector
      node_name: node1
      kubernetes.io/hostname: node1
  template:
    metadata:
      labels:
        app: rook-ceph-log-collector
        rook_cluster: rook-ceph
        node_name: node1
        kubernetes.io/hostname: node1
    spec:
      tolerations: []
      nodeSelector:
        kubernetes.io/hostname: node1
      serviceAccountName: rook-ceph-default
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 2
      containers:
        - name: log-collector
          image: quay.io/ceph/ceph:v20.2.4
          imagePullPolicy: IfNotPresent
          command:
            - /bin/bash
            - -c
            - <rotate-logs.sh>
            - log-collector
            - <admin-socket.py>
          env:
            - name: CONTAINER_IMAGE
              value: quay.io/ceph/ceph:v20.2.4
            - name: PERIODICITY
              value: daily
            - name: MAX_BYTES
              value: "500000000"
          terminationMessagePath: /tmp/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: rook-ceph-log
              mountPath: /var/log/ceph
            - name: ceph-daemons-sock-dir
              mountPath: /run/ceph
      volumes:
        - name: rook-ceph-log
          hostPath:
            path: /var/lib/rook/rook-ceph/log
            type: DirectoryOrCreate
        - name: ceph-daemons-sock-dir
          hostPath:
            path: /var/lib/rook/exporter
            type: DirectoryOrCreate
