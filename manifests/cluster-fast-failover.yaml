# The cluster of cluster.yaml with short timers, and the pool and the file system of manifests/volumes. Only for SSDs on a quiet network: a
# daemon that stalls for 6 s counts as dead. It uses every empty disk of every node. docs/install/profiles.md says what it costs.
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
    enabled: true
    ssl: true
  disruptionManagement:
    managePodBudgets: true
  priorityClassNames:
    mon: system-node-critical
    osd: system-node-critical
    mgr: system-cluster-critical
  cephConfig:
    global:
      # Ceph gives up on a silent OSD, MDS or mgr after 6 s
      osd_heartbeat_grace: "6"
      mds_beacon_grace: "6"
      mds_beacon_mon_down_grace: "6"
      mon_mgr_beacon_grace: "6"
      # daemons give a sign of life, and the mons look for it, every second
      osd_heartbeat_interval: "1"
      osd_mon_report_interval: "1"
      mds_beacon_interval: "1"
      mgr_tick_period: "1"
      mon_tick_interval: "1"
      # the mons have a new quorum about 6 s after one of them has died
      mon_lease: "2"
      mon_election_timeout: "2"
      # daemons and clients leave a silent mon after 4 s; the kernel's clients do not read this
      mon_client_ping_interval: "1"
      mon_client_ping_timeout: "4"
  # a node with one of each needs 1 CPU and 6 GiB, and 4 GiB more for each further OSD: an OSD aims at the memory that it requests
  resources:
    mon:
      requests: { cpu: 250m, memory: 1Gi }
      limits: { memory: 3Gi }
    mgr:
      requests: { cpu: 250m, memory: 1Gi }
      limits: { memory: 2Gi }
    osd:
      requests: { cpu: 500m, memory: 4Gi }
      limits: { memory: 6Gi }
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
    resources:
      requests: { cpu: 250m, memory: 1Gi }
      limits: { memory: 4Gi }
    placement:
      podAntiAffinity:
        # no node gets both MDSs
        requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector: { matchLabels: { app: rook-ceph-mds, rook_file_system: myfs } }
        # if a mon dies with the active MDS, the next MDS waits for the kernels that talked to that mon
        preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector: { matchLabels: { app: rook-ceph-mon } }
