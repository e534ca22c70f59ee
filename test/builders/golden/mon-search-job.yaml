apiVersion: batch/v1
kind: Job
metadata:
  name: rook-ceph-mon-search-eeeeeeee-node1
  namespace: rook-ceph
  labels:
    app: rook-ceph-mon-search
    rook_cluster: rook-ceph
    ceph.rook.io/earlier-cluster: eeeeeeee-2222-4333-8444-555555555555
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
        app: rook-ceph-mon-search
        rook_cluster: rook-ceph
        ceph.rook.io/earlier-cluster: eeeeeeee-2222-4333-8444-555555555555
    spec:
      tolerations:
        - operator: Exists
      nodeSelector:
        kubernetes.io/hostname: node1
      serviceAccountName: rook-ceph-osd
      automountServiceAccountToken: false
      enableServiceLinks: false
      restartPolicy: Never
      hostPID: true
      containers:
        - name: search
          image: quay.io/ceph/ceph:v20.2.4
          imagePullPolicy: IfNotPresent
          command:
            - python3
            - -c
            - <find_stores.py>
          env:
            - name: CONTAINER_IMAGE
              value: quay.io/ceph/ceph:v20.2.4
            - name: WANTED
              value: '{"fsid":"11111111-2222-3333-4444-555555555555","earlier":"eeeeeeee-2222-4333-8444-555555555555"}'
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
              value: --mon-host $(ROOK_CEPH_MON_HOST)
          terminationMessagePath: /tmp/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            privileged: true
            runAsUser: 0
            readOnlyRootFilesystem: false
          volumeMounts:
            - name: rook-config-override
              mountPath: /etc/ceph
              readOnly: true
            - name: devices
              mountPath: /dev
            - name: udev
              mountPath: /run/udev
              readOnly: true
            - name: data-dir
              mountPath: /data-dir
              readOnly: true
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
        - name: devices
          hostPath:
            path: /dev
            type: DirectoryOrCreate
        - name: udev
          hostPath:
            path: /run/udev
            type: DirectoryOrCreate
        - name: data-dir
          hostPath:
            path: /var/lib/rook
            type: DirectoryOrCreate
