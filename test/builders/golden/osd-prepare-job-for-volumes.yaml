apiVersion: batch/v1
kind: Job
metadata:
  name: rook-ceph-osd-prepare-node1
  namespace: rook-ceph
  labels:
    app: rook-ceph-osd-prepare
    rook_cluster: rook-ceph
    ceph.rook.io/node: node1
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
        app: rook-ceph-osd-prepare
        rook_cluster: rook-ceph
        ceph.rook.io/node: node1
    spec:
      tolerations: []
      activeDeadlineSeconds: 1800
      nodeSelector:
        kubernetes.io/hostname: node1
      serviceAccountName: rook-ceph-osd
      automountServiceAccountToken: false
      enableServiceLinks: false
      restartPolicy: Never
      hostPID: true
      containers:
        - name: provision
          image: quay.io/ceph/ceph:v20.2.4
          imagePullPolicy: IfNotPresent
          command:
            - python3
            - -c
            - <prepare_osds.py>
          env:
            - name: CONTAINER_IMAGE
              value: quay.io/ceph/ceph:v20.2.4
            - name: WANTED
              value: '{"fsid":"11111111-2222-3333-4444-555555555555","node":"node1","keyType":"aes256k","devices":[],"deviceFilter":"^sd[b-d]$","devicePathFilter":"","useAllDevices":false,"deviceClass":"ssd","layout":{"isEncrypted":true,"metadataDevice":"nvme0n1","databaseMiB":2048},"automaton":{"start":1,"states":[["go"],["if",2,4],["read",3,0],["read",4,1],["read",5,2],["if",6,8],["match"]],"classes":[[115,115],[100,100],[98,100]]},"reuse":[4]}'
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
            - name: rook-ceph-admin-keyring
              mountPath: /etc/ceph/admin-keyring-store/
              readOnly: true
            - name: devices
              mountPath: /dev
            - name: udev
              mountPath: /run/udev
              readOnly: true
            - name: lvm-locks
              mountPath: /run/lock/lvm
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
        - name: rook-ceph-admin-keyring
          secret:
            secretName: rook-ceph-admin-keyring
            defaultMode: 292
        - name: devices
          hostPath:
            path: /dev
            type: DirectoryOrCreate
        - name: udev
          hostPath:
            path: /run/udev
            type: DirectoryOrCreate
        - name: lvm-locks
          hostPath:
            path: /run/lock/lvm
            type: DirectoryOrCreate
