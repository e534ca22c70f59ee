# A Pod with Ceph's command-line tools, authenticated as client.admin:
#   kubectl -n rook-ceph exec -it deploy/rook-ceph-tools -- ceph status
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rook-ceph-tools
  namespace: rook-ceph
  labels:
    app: rook-ceph-tools
spec:
  replicas: 1
  selector:
    matchLabels:
      app: rook-ceph-tools
  template:
    metadata:
      labels:
        app: rook-ceph-tools
    spec:
      serviceAccountName: rook-ceph-default
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 1
      # it has no data on its node
      tolerations:
        - key: node.kubernetes.io/not-ready
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 5
        - key: node.kubernetes.io/unreachable
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 5
      securityContext:
        runAsNonRoot: true
        runAsUser: 2016
        runAsGroup: 2016
        fsGroup: 2016
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: rook-ceph-tools
          # the cluster's own image, so that the tools know all that its daemons do
          image: quay.io/ceph/ceph:v20.2.6
          imagePullPolicy: IfNotPresent
          command:
            - /bin/bash
            - -c
            - |
              # keeps /etc/ceph true to the mons' addresses and the admin's key, which may change
              put() { # file: takes its standard input, whole or not at all
                cat >"$1.new" && { cmp -s "$1.new" "$1" || mv "$1.new" "$1"; }
              }
              umask 077
              while true; do
                {
                  printf '[global]\nmon_host = %s\n' "$(sed 's/[a-z0-9_-]*=//g' /etc/rook/mon-endpoints)"
                  printf '[%s]\nkeyring = /etc/ceph/keyring\n' "$ROOK_CEPH_USERNAME"
                  cat /etc/rook/config/override.conf 2>/dev/null
                } | put /etc/ceph/ceph.conf
                printf '[%s]\nkey = %s\n' "$ROOK_CEPH_USERNAME" "$(cat /var/lib/rook-ceph-mon/secret.keyring)" | put /etc/ceph/keyring
                sleep 10 & wait $!
              done
          startupProbe:
            exec:
              command: [test, -s, /etc/ceph/keyring]
            periodSeconds: 1
            failureThreshold: 600
          env:
            - name: ROOK_CEPH_USERNAME
              valueFrom:
                secretKeyRef:
                  name: rook-ceph-mon
                  key: ceph-username
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: ceph-config
              mountPath: /etc/ceph
            - name: cluster
              mountPath: /etc/rook
              readOnly: true
            - name: admin-secret
              mountPath: /var/lib/rook-ceph-mon
              readOnly: true
      volumes:
        - name: ceph-config
          emptyDir: {}
        - name: cluster
          projected:
            sources:
              - configMap:
                  name: rook-ceph-mon-endpoints
                  items:
                    - key: data
                      path: mon-endpoints
              - configMap:
                  name: rook-config-override
                  optional: true
                  items:
                    - key: config
                      path: config/override.conf
        - name: admin-secret
          secret:
            secretName: rook-ceph-mon
            items:
              - key: ceph-secret
                path: secret.keyring
