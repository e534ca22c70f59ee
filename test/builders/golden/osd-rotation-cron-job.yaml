apiVersion: batch/v1
kind: CronJob
metadata:
  name: rook-ceph-osd-key-rotation-0
  namespace: rook-ceph
  labels:
    app: rook-ceph-osd-key-rotation
    rook_cluster: rook-ceph
    ceph-osd-id: "0"
  ownerReferences:
    - apiVersion: apps/v1
      kind: Deployment
      name: rook-ceph-osd-0
      uid: deployment-uid
      controller: true
spec:
  schedule: "@weekly"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 1800
      template:
        metadata:
          labels:
            app: rook-ceph-osd-key-rotation
            rook_cluster: rook-ceph
        spec:
          affinity:
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - labelSelector:
                    matchLabels:
                      app: rook-ceph-osd
                      rook_cluster: rook-ceph
                      ceph-osd-id: "0"
                  topologyKey: kubernetes.io/hostname
          tolerations:
            - key: node.kubernetes.io/not-ready
              operator: Exists
              effect: NoExecute
              tolerationSeconds: 5
            - key: node.kubernetes.io/unreachable
              operator: Exists
              effect: NoExecute
              tolerationSeconds: 5
            - key: storage
              operator: Exists
          automountServiceAccountToken: true
          serviceAccountName: rook-ceph-osd
          enableServiceLinks: false
          restartPolicy: Never
          hostPID: true
          containers:
            - name: key-rotation
              image: quay.io/ceph/ceph:v20.2.4
              imagePullPolicy: IfNotPresent
              command:
                - python3
                - -c
                - <rotate_passphrase.py>
              env:
                - name: CONTAINER_IMAGE
                  value: quay.io/ceph/ceph:v20.2.4
                - name: WANTED
                  value: "{\"fsid\":\"11111111-2222-3333-4444-555555555555\",\"osd\":0,\"claims\":{\"data\":\"set1-data-0abcde\",\"metadata\":\"set1-metadata-0fghij\"},\"passphraseIn\":\"Vault's entry rook-ceph-osd-encryption-key-set1-data-0abcde\",\"vault\":{\"address\":\"https://vault.example:8200\",\"engine\":\"rook\",\"role\":\"rook-ceph\",\"authPath\":\"kubernetes\"}}"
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
                - name: encryption
                  mountPath: /etc/osd-encryption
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
            - name: encryption
              projected:
                defaultMode: 256
                sources:
                  - secret:
                      name: rook-ceph-osd-encryption-key-set1-data-0abcde
                      items:
                        - key: dmcrypt-key
                          path: passphrase
                      optional: true
                  - secret:
                      name: vault-ca
                      items:
                        - key: cert
                          path: ca.crt
                  - serviceAccountToken:
                      path: jwt
                      expirationSeconds: 3600
            - name: lvm-locks
              hostPath:
                path: /run/lock/lvm
                type: DirectoryOrCreate
