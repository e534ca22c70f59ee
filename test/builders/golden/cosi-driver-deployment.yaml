apiVersion: apps/v1
kind: Deployment
metadata:
  namespace: rook-ceph
  name: ceph-cosi-driver
  labels:
    app: ceph-cosi-driver
    rook_cluster: rook-ceph
    app.kubernetes.io/part-of: ceph-cosi-driver
    app.kubernetes.io/name: ceph-cosi-driver
    app.kubernetes.io/component: ceph-cosi-driver
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      kind: CephFilesystem
      name: myfs
      uid: filesystem-uid
spec:
  replicas: 1
  selector:
    matchLabels:
      app: ceph-cosi-driver
      rook_cluster: rook-ceph
      app.kubernetes.io/part-of: ceph-cosi-driver
      app.kubernetes.io/name: ceph-cosi-driver
      app.kubernetes.io/component: ceph-cosi-driver
  strategy:
    type: Recreate
  minReadySeconds: 30
  template:
    metadata:
      labels:
        app: ceph-cosi-driver
        rook_cluster: rook-ceph
        app.kubernetes.io/part-of: ceph-cosi-driver
        app.kubernetes.io/name: ceph-cosi-driver
        app.kubernetes.io/component: ceph-cosi-driver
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
      serviceAccountName: objectstorage-provisioner
      containers:
        - name: ceph-cosi-driver
          image: quay.io/ceph/cosi:v0.1.4
          args:
            - --driver-prefix=rook-ceph
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.namespace
          volumeMounts:
            - name: socket
              mountPath: /var/lib/cosi
        - name: objectstorage-provisioner-sidecar
          image: gcr.io/k8s-staging-sig-storage/objectstorage-sidecar:v0.2.2
          args:
            - --v=5
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.namespace
          volumeMounts:
            - name: socket
              mountPath: /var/lib/cosi
      volumes:
        - name: socket
          emptyDir: {}
