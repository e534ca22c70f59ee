apiVersion: batch/v1
kind: Job
metadata:
  name: rook-ceph-mon-release-pvc-a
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
        team: storage
        app: rook-ceph-mon-release
        rook_cluster: rook-ceph
      annotations:
        contact: storage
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
        - key: ceph
          operator: Exists
        - key: mon
          operator: Exists
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - key: zone
                    operator: In
                    values:
                      - a
                      - b
        podAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app: rook-ceph-operator
                topologyKey: kubernetes.io/hostname
      serviceAccountName: rook-ceph-default
      automountServiceAccountToken: false
      enableServiceLinks: false
      restartPolicy: Never
      containers:
        - name: search
          image: quay.io/ceph/ceph:v20.2.4
          imagePullPolicy: Always
          command:
            - python3
            - -c
            - <stored_releases.py>
          env:
            - name: CONTAINER_IMAGE
              value: quay.io/ceph/ceph:v20.2.4
            - name: WANTED
              value: '{"fsid":"11111111-2222-3333-4444-555555555555","mons":["a"]}'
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
              mountPath: /data-dir/mon-a
              readOnly: true
          resources:
            requests:
              cpu: 100m
              memory: 100Mi
            limits:
              memory: 100Mi
      volumes:
        - name: data-dir
          persistentVolumeClaim:
            claimName: rook-ceph-mon-a
      priorityClassName: ceph
