# Everything that is empty or off by default. `make manifests` takes the types of the empty values from here.
clusterName: home
keepStorage: true
configOverride: |
  [global]
  osd_pool_default_size = 3
toolbox:
  enabled: true
  repository: quay.io/ceph/ceph
  tag: v20.2.4
  image: quay.io/ceph/ceph:v20.2.4
  tolerations: [{ key: storage, operator: Exists }]
  priorityClassName: system-cluster-critical
  additionalEnv: [{ name: AWS_REGION, value: east }]
  additionalEnvFrom: [{ secretRef: { name: s3-keys } }]
  additionalVolumes: [{ name: scratch, emptyDir: { medium: Memory } }]
  additionalVolumeMounts: [{ name: scratch, mountPath: /scratch }]
monitoring:
  enabled: true
  interval: 15s
  scrapeTimeoutSeconds: 12
  scrapeClass: storage
  relabelings: [{ targetLabel: site, replacement: east }]
  metricRelabelings: [{ action: drop, sourceLabels: [__name__], regex: ceph_pg_.* }]
  exporter: { perfCountersPrioLimit: 5 }
  externalMgrEndpoints: [{ ip: 192.0.2.1 }]
  externalMgrPrometheusPort: 9283
  createPrometheusRules: true
  rulesNamespaceOverride: monitoring
  prometheusRule: { labels: { team: storage }, annotations: { contact: storage } }
  prometheusRuleOverrides:
    CephHealthWarning: { disabled: true }
    CephOSDDown: { for: 3m, labels: { severity: critical } }
imagePullSecrets: [{ name: registry }]
revisionHistoryLimit: 3
cephClusterMetadata: { annotations: { contact: storage }, labels: { team: storage } }
cephImage: { tag: v20.2.5, imagePullPolicy: Always }
ingress:
  dashboard:
    labels: { team: storage }
    annotations: { contact: storage }
    host: { name: ceph.example.com, path: /ceph, pathType: Exact }
    tls: [{ hosts: [ceph.example.com], secretName: dashboard }]
    ingressClassName: nginx
route:
  dashboard:
    labels: { team: storage }
    annotations: { contact: storage }
    host: { name: ceph.example.com, path: /ceph, pathType: Exact }
    parentRefs: [{ name: internal, namespace: kube-system }]
cephBlockPools:
  - name: ceph-blockpool
    spec: { failureDomain: host, replicated: { size: 3 } }
    storageClass:
      enabled: true
      name: ceph-block
      isDefault: true
      mountOptions: [discard]
      allowedTopologies: [{ matchLabelExpressions: [{ key: topology.kubernetes.io/zone, values: [a] }] }]
      parameters:
        compression_mode: aggressive
        csi.storage.k8s.io/provisioner-secret-namespace: "{{ .Release.Namespace }}"
cephECBlockPools:
  - name: ec-pool
    spec:
      metadataPool: { replicated: { size: 2 } }
      dataPool: { failureDomain: osd, erasureCoded: { dataChunks: 2, codingChunks: 1 }, deviceClass: hdd }
    parameters: { clusterID: storage, imageFormat: "2", imageFeatures: layering }
    storageClass:
      enabled: true
      name: ceph-block-ec
      isDefault: false
      allowVolumeExpansion: true
      reclaimPolicy: Retain
      volumeBindingMode: Immediate
      labels: {}
      annotations: {}
      # no effect next to parameters.clusterID, as in Rook's chart
      parameters: { mounter: rbd-nbd }
      mountOptions: [discard]
      allowedTopologies: [{ matchLabelExpressions: [{ key: topology.kubernetes.io/zone, values: [a] }] }]
cephFileSystems:
  - name: ceph-filesystem
    spec:
      {
        metadataPool: { replicated: { size: 3 } },
        dataPools: [{ name: data0, replicated: { size: 3 } }],
        metadataServer: { activeCount: 1 },
      }
    storageClass: { enabled: true, name: ceph-filesystem, mountOptions: [noatime] }
cephFileSystemVolumeSnapshotClass: { enabled: true }
cephBlockPoolsVolumeSnapshotClass: { enabled: true, isDefault: false, parameters: { pool: ceph-blockpool } }
cephObjectStores:
  - name: photos
    spec: { gateway: { port: 80, instances: 2 } }
    storageClass: { enabled: true, name: ceph-bucket, reclaimPolicy: Retain, parameters: { region: us-east-1 } }
    ingress:
      enabled: true
      port: 8080
      annotations: { contact: storage }
      host: { name: photos.example.com, path: /photos, pathType: Exact }
      tls: [{ hosts: [photos.example.com], secretName: photos }]
      ingressClassName: nginx
    route:
      enabled: true
      port: 8080
      annotations: { contact: storage }
      host: { name: photos.example.com, path: /photos, pathType: Exact }
      parentRefs: [{ name: internal }]
  - name: videos
    spec: { gateway: { port: 80, securePort: 443 } }
    storageClass: { enabled: false }
    ingress: { enabled: true, host: { name: videos.example.com } }
    route: { enabled: true, host: { name: videos.example.com }, parentRefs: [{ name: internal }] }
cephObjectRealms: [{ name: home, spec: { pull: { endpoint: http://192.0.2.1 } } }]
cephObjectZoneGroups: [{ name: home, spec: { realm: home } }]
cephObjectZones: [{ name: home, spec: { zoneGroup: home } }]
cephObjectStoreUsers: [{ name: photos, spec: { store: photos } }]
csiDriverNamePrefix: storage-drivers
csi: { drivers: { enabled: false } }
