# Saves what a recovery needs, every hour; see docs/operate/back-up.md. It is no backup of the data in Ceph. Replace three things:
#   PUBLIC_KEY    by what `jackdaw backup --new-key FILE` prints. Keep that file outside Kubernetes: the CronJob does not need it
#   the image     by the operator's
#   the volume    by one that outlives this Ceph and this Kubernetes, and that the user 2016 can write to
apiVersion: batch/v1
kind: CronJob
metadata:
  name: jackdaw-backup
  namespace: rook-ceph
spec:
  # a rotation of passphrases outdates all earlier backups, and begins on the hour unless security.keyRotation.schedule says otherwise
  schedule: "15 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 1800
      template:
        metadata:
          labels:
            app: jackdaw-backup
        spec:
          serviceAccountName: jackdaw-backup
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 2016
            runAsGroup: 2016
            fsGroup: 2016
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: backup
              image: jackdaw/operator:dev
              imagePullPolicy: IfNotPresent
              args: [backup, --namespace, rook-ceph, --to, PUBLIC_KEY, --file, /backups/]
              resources:
                requests:
                  cpu: 50m
                  memory: 128Mi
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              volumeMounts:
                - name: backups
                  mountPath: /backups
          volumes:
            - name: backups
              nfs:
                server: nas.example.com
                path: /backups/ceph
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: jackdaw-backup
  namespace: rook-ceph
---
# It changes nothing in Kubernetes. But the Secrets have the key of Ceph's admin, so guard this account like the operator's.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: jackdaw-backup
  namespace: rook-ceph
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [rook-ceph-mon]
    verbs: [get]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-ceph-mon-endpoints, rook-config-override]
    verbs: [get]
  - apiGroups: [""]
    resources: [secrets, services, persistentvolumeclaims]
    verbs: [list]
  - apiGroups: [ceph.rook.io]
    resources: ["*"]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: jackdaw-backup
  namespace: rook-ceph
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: jackdaw-backup
subjects:
  - kind: ServiceAccount
    name: jackdaw-backup
    namespace: rook-ceph
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: jackdaw-backup
rules:
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [list]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [list]
  - apiGroups: [objectbucket.io]
    resources: [objectbuckets]
    verbs: [list]
  - apiGroups: [csi.ceph.io]
    resources: [clientprofiles]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: jackdaw-backup-rook-ceph
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: jackdaw-backup
subjects:
  - kind: ServiceAccount
    name: jackdaw-backup
    namespace: rook-ceph
