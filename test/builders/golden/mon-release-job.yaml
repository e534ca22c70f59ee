apiVersion: batch/v1
kind: Job
metadata:
  name: rook-ceph-mon-release-node1
  namespace: rook-ceph
  labels:
    app: rook-ceph-mon-release
    rook_cluster: rook-ceph
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephCluster
      name: my-cluster
      uid: cluster-uid
      controller: true
      blockOwnerDeletion: true
spec:
  backoffLimit: 0
  template:
    metadata:
      labels:
        app: rook-ceph-mon-release
        rook_cluster: rook-ceph
    spec:
      nodeSelector:
        kubernetes.io/hostname: node1
      tolerations:
        - operator: Exists
      serviceAccountName: rook-ceph-default
      automountServiceAccountToken: false
      enableServiceLinks: false
      restartPolicy: Never
      containers:
        - name: search
          image: quay.io/ceph/ceph:v20.2.4
          imagePullPolicy: IfNotPresent
          command:
            - python3
            - -c
            - <stored_releases.py>
          env:
            - name: CONTAINER_IMAGE
              value: quay.io/ceph/ceph:v20.2.4
            - name: WANTED
              value: '{"fsid":"11111111-2222-3333-4444-555555555555","mons":["a","b","c"]}'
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
            - name: data-dir
              mountPath: /data-dir
              readOnly: true
      volumes:
        - name: data-dir
          hostPath:
            path: /var/lib/rook
            type: DirectoryOrCreate
