# Values for three nodes of 8 GiB with one disk each. Together with the operator and the CSI drivers, the cluster requests less than 4 GiB of
# any node. docs/install/profiles.md says what that costs. Only for a new release: in one that exists, the object store would keep running, unmanaged by Helm.

cephClusterSpec:
  dashboard:
    enabled: false
  logCollector:
    enabled: false
  annotations:
    osd:
      # 32 MiB for the caches of an OSD's allocator, instead of 128 MiB
      TCMALLOC_MAX_TOTAL_THREAD_CACHE_BYTES: "33554432"
  cephConfig:
    global:
      # Ceph 21 would aim at twice as many
      mon_target_pg_per_osd: "100"
    mon:
      # gives a mon its smallest caches; Ceph ignores a target that does not exceed rocksdb_cache_size, which is 512Mi
      mon_memory_target: 768Mi
  resources:
    mon:
      requests: { cpu: 100m, memory: 512Mi }
      limits: { memory: 2Gi }
    mgr:
      requests: { cpu: 100m, memory: 512Mi }
      limits: { memory: 1Gi }
    # an OSD aims at its request, and needs more while it recovers
    osd:
      requests: { cpu: 250m, memory: 2Gi }
      limits: { memory: 3Gi }
    crashcollector:
      requests: { cpu: 10m, memory: 32Mi }
      limits: { memory: 128Mi }
    exporter:
      requests: { cpu: 10m, memory: 32Mi }
      limits: { memory: 128Mi }
    prepareosd:
      requests: { cpu: 100m, memory: 50Mi }
    cmd-reporter:
      requests: { cpu: 100m, memory: 50Mi }
      limits: { memory: 1Gi }
    cleanup:
      requests: { cpu: 100m, memory: 50Mi }
      limits: { memory: 1Gi }
    logcollector: null
    mgr-sidecar: null

# Helm replaces a list as a whole, so this repeats the default file system. Keep its names: other names would create a second file system.
cephFileSystems:
  - name: ceph-filesystem
    spec:
      metadataPool:
        replicated: { size: 3 }
      dataPools:
        - name: data0
          failureDomain: host
          replicated: { size: 3 }
      metadataServer:
        activeCount: 1
        activeStandby: true
        priorityClassName: system-cluster-critical
        # a cache of 256 MiB; the limit leaves room for clients that are slow to give files back
        cacheMemoryLimitFactor: 0.25
        resources:
          requests: { cpu: 100m, memory: 384Mi }
          limits: { memory: 1Gi }
        # no node gets both MDSs, also while another node is down
        placement:
          podAntiAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              - topologyKey: kubernetes.io/hostname
                labelSelector: { matchLabels: { app: rook-ceph-mds, rook_file_system: ceph-filesystem } }
    storageClass:
      enabled: true
      name: ceph-filesystem
      pool: data0
      isDefault: false
      reclaimPolicy: Delete
      allowVolumeExpansion: true
      volumeBindingMode: Immediate
      parameters:
        csi.storage.k8s.io/provisioner-secret-name: rook-csi-cephfs-provisioner
        csi.storage.k8s.io/provisioner-secret-namespace: "{{ .Release.Namespace }}"
        csi.storage.k8s.io/controller-expand-secret-name: rook-csi-cephfs-provisioner
        csi.storage.k8s.io/controller-expand-secret-namespace: "{{ .Release.Namespace }}"
        csi.storage.k8s.io/controller-publish-secret-name: rook-csi-cephfs-provisioner
        csi.storage.k8s.io/controller-publish-secret-namespace: "{{ .Release.Namespace }}"
        csi.storage.k8s.io/node-stage-secret-name: rook-csi-cephfs-node
        csi.storage.k8s.io/node-stage-secret-namespace: "{{ .Release.Namespace }}"
        csi.storage.k8s.io/fstype: ext4

cephObjectStores: []

# Without requests, the scheduler would give the drivers' memory to applications. They get no limits: a killed plugin can break mounts.
csi:
  drivers:
    defaults:
      nodePlugin:
        resources:
          plugin: { requests: { cpu: 10m, memory: 48Mi } }
          registrar: { requests: { cpu: 10m, memory: 16Mi } }
      controllerPlugin:
        resources:
          plugin: { requests: { cpu: 10m, memory: 32Mi } }
          provisioner: { requests: { cpu: 10m, memory: 16Mi } }
          attacher: { requests: { cpu: 10m, memory: 16Mi } }
          resizer: { requests: { cpu: 10m, memory: 16Mi } }
          snapshotter: { requests: { cpu: 10m, memory: 16Mi } }
