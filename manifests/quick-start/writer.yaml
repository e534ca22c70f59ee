# A Pod with the volumes of claims.yaml.
apiVersion: v1
kind: Pod
metadata:
  name: writer
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: shell
      image: busybox:1.37
      command: [sleep, infinity]
      volumeMounts:
        - { name: block, mountPath: /block }
        - { name: shared, mountPath: /shared }
  volumes:
    - name: block
      persistentVolumeClaim: { claimName: block }
    - name: shared
      persistentVolumeClaim: { claimName: shared }
