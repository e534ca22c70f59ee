apiVersion: batch/v1
kind: Job
metadata:
  name: rook-ceph-mon-removal-node1
  namespace: rook-ceph
  labels:
    app: rook-ceph-mon-removal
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
  activeDeadlineSeconds: 900
  template:
    metadata:
      labels:
        app: rook-ceph-mon-removal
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
        - name: remove-stores
          image: quay.io/ceph/ceph:v20.2.4
          imagePullPolicy: IfNotPresent
          command:
            - python3
            - -c
            - <remove_stores.py>
          env:
            - name: CONTAINER_IMAGE
              value: quay.io/ceph/ceph:v20.2.4
            - name: WANTED
              value: '{"fsid":"11111111-2222-3333-4444-555555555555","mons":["b"],"validUntil":1800000000}'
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
      volumes:
        - name: data-dir
          hostPath:
            path: /var/lib/rook
            type: DirectoryOrCreate
