# A cluster for three nodes of 8 GiB with one disk each, with the pool and the file system of manifests/volumes. Together with the operator and
# the CSI drivers, it requests less than 4 GiB of any node. It uses every empty disk of every node. docs/install/profiles.md says what it costs.
apiVersion: ceph.rook.io/v1
kind: CephCluster
metadata:
  name: rook-ceph
  namespace: rook-ceph
spec:
  cephVersion:
    image: quay.io/ceph/ceph:v20.2.6
  dataDirHostPath: /var/lib/rook
  mon:
    count: 3
  mgr:
    count: 2
  dashboard:
    enabled: false
    ssl: true
  disruptionManagement:
    managePodBudgets: true
  priorityClassNames:
    mon: system-node-critical
    osd: system-node-critical
    mgr: system-cluster-critical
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
  storage:
    useAllNodes: true
    useAllDevices: true
---
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata:
  name: images
  namespace: rook-ceph
spec:
  failureDomain: host
  replicated: { size: 3 }
---
apiVersion: ceph.rook.io/v1
kind: CephFilesystem
metadata:
  name: myfs
  namespace: rook-ceph
spec:
  metadataPool:
    replicated: { size: 3 }
  dataPools:
    - name: replicated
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
            labelSelector: { matchLabels: { app: rook-ceph-mds, rook_file_system: myfs } }
---
# Without requests, the scheduler would give the drivers' memory to applications. They get no limits: a killed plugin can break mounts.
apiVersion: csi.ceph.io/v1
kind: OperatorConfig
metadata:
  name: ceph-csi-operator-config
  namespace: rook-ceph
spec:
  driverSpecDefaults:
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
