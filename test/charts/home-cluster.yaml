# The typical cluster of a home laboratory, with resources for small nodes; for the end-to-end tests of the charts.
# the series, of which the test cluster has Debian's version
cephImage: { tag: v20.2 }
toolbox: { enabled: true }
monitoring: { enabled: true, createPrometheusRules: true }
cephClusterSpec:
  network: { provider: host, connections: { requireMsgr2: true } }
  dashboard: { enabled: true, ssl: false }
  mgr:
    count: 2
    modules:
      - { name: pg_autoscaler, enabled: true }
      - { name: rook, enabled: true }
  storage:
    useAllNodes: true
    useAllDevices: false
    # the first disk of each node of the test cluster
    devicePathFilter: ^/dev/disk/by-id/node\d-disk0$
  cephConfig:
    global: { mon_data_avail_warn: "1", osd_memory_target: "1073741824" }
    mgr: { mgr/crash/warn_recent_interval: "0" }
  resources:
    mon: &small { limits: { memory: 1Gi }, requests: { cpu: 10m, memory: 100Mi } }
    mgr: *small
    osd: { limits: { memory: 2Gi }, requests: { cpu: 10m, memory: 100Mi } }
    prepareosd: { requests: { cpu: 10m, memory: 50Mi } }
    cmd-reporter: { requests: { cpu: 10m, memory: 50Mi } }
    crashcollector: { requests: { cpu: 10m, memory: 50Mi } }
    logcollector: { requests: { cpu: 10m, memory: 50Mi } }
    cleanup: { requests: { cpu: 10m, memory: 50Mi } }
cephFileSystems:
  - name: ceph-filesystem
    spec:
      metadataPool: { replicated: { size: 3 } }
      dataPools: [{ name: data0, failureDomain: host, replicated: { size: 3 } }]
      metadataServer: { activeCount: 1, activeStandby: true }
    storageClass: { enabled: true, name: ceph-filesystem, pool: data0, parameters: {} }
cephObjectStores: []
