import { claimTemplate } from "../support/osd-world.ts";

/**
 * Fields that a test adds to the object of a kind's fixture, and takes out again. They may name the
 * Secret and the ConfigMap `sample`, and the pools `shared` and `mirrored`.
 */
export interface ResetSample {
  readonly kind: string;
  /** What the object has before and after, if `fields` need more than the fixture has. */
  readonly start?: object;
  /**
   * Values other than the defaults. One that the object must have, such as `caps`, gets its former
   * value back.
   */
  readonly fields: object;
  /** The lines of the difference that may remain. */
  readonly lasting?: RegExp;
}

const each = (names: string, value: unknown) =>
  Object.fromEntries(names.split(" ").map((name) => [name, value]));

const team = { team: "storage" };
const placement = { tolerations: [{ key: "storage", operator: "Exists" }] };
const resources = { requests: { cpu: "200m" } };
const probe = { probe: { failureThreshold: 9 } };
const pod = {
  placement,
  resources,
  annotations: team,
  labels: team,
  priorityClassName: "system-cluster-critical",
};
const pool = { enableCrushUpdates: true, replicated: { size: 1, requireSafeReplicaSize: false } };
const statusCheck = { mirror: { interval: "2m" } };
const volumeSource = { secret: { secretName: "sample" } };
const vault = (more: object = {}) => ({
  connectionDetails: { KMS_PROVIDER: "vault", VAULT_ADDR: "http://vault:8200", ...more },
  tokenSecretName: "sample",
});
const sharedPools = { metadataPoolName: "shared", dataPoolName: "shared" };
const placements = {
  preserveRadosNamespaceDataOnDelete: true,
  poolPlacements: [{ name: "cold", ...sharedPools }],
};
const inSharedPools = { metadataPool: null, dataPool: null, sharedPools };

const components = "mon mgr osd prepareosd crashcollector exporter logcollector cleanup";
const keys = { keyRotationPolicy: "KeyGeneration", keyType: "aes256k" };
const devices = [{ name: "sdb", fullpath: "/dev/sdb" }];
const selection = {
  deviceFilter: "^sd",
  devicePathFilter: "^/dev/sd",
  useAllDevices: true,
  devices,
};
const set = { name: "set1", count: 1, volumeClaimTemplates: [claimTemplate("data")] };
const monClaim = { spec: { storageClassName: "fast" } };

/**
 * The mon ends with another name and address, so of the lines about mons only those about a claim
 * or the host network count.
 */
const replacingMons = (fields: object) => ({
  start: { mon: { allowMultiplePerNode: true } },
  fields,
  lasting: /^(?!.*(claim|hostNetwork: true)).*(\bmons?\b|mon_|monmap)/i,
});

const ofCluster: readonly Omit<ResetSample, "kind">[] = [
  {
    start: { dashboard: { enabled: true, ssl: true }, monitoring: { enabled: true } },
    fields: {
      cephVersion: { allowUnsupported: true, imagePullPolicy: "Always" },
      ...each(
        "continueUpgradeAfterChecksEvenIfNotHealthy skipUpgradeChecks upgradeOSDRequiresHealthyPGs",
        true,
      ),
      waitTimeoutForHealthyOSDInMinutes: 5,
      removeOSDsIfOutAndSafeToRemove: true,
      csi: {
        cephfs: { fuseMountOptions: "debug", kernelMountOptions: "noatime" },
        readAffinity: { enabled: true, crushLocationLabels: ["kubernetes.io/hostname"] },
        skipUserCreation: true,
      },
      cleanupPolicy: {
        ...each("allowUninstallWithVolumes wipeDevicesFromOtherClusters", true),
        confirmation: "yes-really-destroy-data",
        sanitizeDisks: { dataSource: "random", iteration: 2, method: "complete" },
      },
      disruptionManagement: {
        managePodBudgets: false,
        osdMaintenanceTimeout: 60,
        pgHealthyRegex: "^active",
      },
      mon: {
        allowMultiplePerNode: true,
        externalMonIDs: ["x"],
        failureDomainLabel: "topology.rook.io/rack",
      },
      mgr: { hostNetwork: true },
      logCollector: { enabled: true, maxLogSize: "100M", periodicity: "hourly" },
      dashboard: {
        port: 9443,
        sslCertificateRef: "sample",
        urlPrefix: "/storage",
        prometheusEndpoint: "http://prometheus.example:9090",
        prometheusEndpointSSLVerify: true,
      },
      monitoring: {
        exporter: {
          hostNetwork: true,
          perfCountersPrioLimit: 8,
          port: 9927,
          statsPeriodSeconds: 9,
        },
        externalMgrEndpoints: [{ ip: "192.0.2.1" }],
        externalMgrPrometheusPort: 9285,
        port: 9284,
        scrapeTimeoutSeconds: 5,
        scrapeClass: "storage",
        ...each("relabelings metricRelabelings", [{ targetLabel: "site", replacement: "east" }]),
      },
      healthCheck: {
        daemonHealth: {
          mon: { disabled: true, interval: "20s", timeout: "5m" },
          osd: { disabled: true, interval: "20s" },
          status: { interval: "20s" },
        },
        ...each("livenessProbe startupProbe", each("mon mgr osd", probe)),
      },
      annotations: each(`${components} all cmdreporter dashboard monitoring clusterMetadata`, team),
      labels: each(`${components} all cmdreporter dashboard monitoring`, team),
      placement: each("all mon arbiter mgr osd prepareosd", placement),
      priorityClassNames: each(`${components} all cmdreporter`, pod.priorityClassName),
      resources: each(`${components} osd-* cmd-reporter`, resources),
    },
    // both mean the same as no entry
    lasting: /\+ .*(SSL_VERIFY: "true"|sslCertificateRef: "")$/,
  },
  {
    fields: {
      cephVersion: { image: "registry.example/ceph/ceph:v20.2.4" },
      crashCollector: { disable: true },
      monitoring: { enabled: true },
      network: {
        addressRanges: each("cluster public", ["10.0.0.0/8"]),
        connections: {
          compression: { enabled: true },
          encryption: { enabled: true },
          requireMsgr2: true,
        },
        dualStack: true,
        ipFamily: "IPv4",
      },
    },
  },
  // the module is off, but its login and its port are there when it returns
  {
    fields: { dashboard: { enabled: true } },
    lasting: /dashboard-password|^Ceph's dashboard|dashboard\/(server_port|ssl):/,
  },
  // a dashboard without TLS reads neither
  {
    start: { dashboard: { enabled: true } },
    fields: { dashboard: { ssl: true } },
    lasting: /ssl_server_port|dashboard\/(crt|key)/,
  },
  {
    fields: {
      mgr: { allowMultiplePerNode: true, count: 2 },
      monitoring: { metricsDisabled: true },
    },
  },
  {
    fields: {
      security: {
        cephx: {
          allowedCiphers: ["aes256k"],
          csi: { ...keys, keepPriorKeyCountMax: 2 },
          daemon: keys,
          rbdMirrorPeer: keys,
        },
      },
    },
    // a rotation is not undone
    lasting: /status\.cephx|csi-(rbd|cephfs)-|rbd-mirror-peer|peer-token/,
  },
  {
    fields: {
      storage: {
        ...selection,
        config: { crushRoot: "left" },
        ...each(
          "allowDeviceClassUpdate allowOsdCrushWeightUpdate onlyApplyOSDPlacement scheduleAlways",
          true,
        ),
        flappingRestartIntervalHours: 12,
        migration: { confirmation: "yes-really-migrate-osds" },
        nodes: [{ name: "node1", ...selection, resources }],
        osdMaxUpdatesInParallel: 3,
        osdUpdateFailureDomain: "rack",
        store: { updateStore: "yes-really-update-store" },
      },
    },
  },
  { fields: { storage: { useAllNodes: true } } },
  {
    start: { storage: { storageClassDeviceSets: [{ ...set, encrypted: true }] } },
    fields: {
      security: { keyRotation: { enabled: true } },
      storage: {
        storageClassDeviceSets: [
          {
            ...set,
            encrypted: true,
            placement,
            preparePlacement: placement,
            resources,
            schedulerName: "default-scheduler",
            tuneDeviceClass: true,
            tuneFastDeviceClass: true,
          },
        ],
      },
    },
  },
  { fields: { security: { kms: vault() } } },
  {
    fields: { mon: { count: 3, allowMultiplePerNode: true } },
    lasting: /maxMonId|folders\.\S+mon-/,
  },
  replacingMons({ mon: { volumeClaimTemplate: monClaim } }),
  replacingMons({
    mon: {
      failureDomainLabel: "kubernetes.io/hostname",
      zones: [{ name: "node1", volumeClaimTemplate: monClaim }],
    },
  }),
  replacingMons({ network: { hostNetwork: true } }),
  replacingMons({ network: { provider: "host" } }),
  { fields: { network: { provider: "multus", selectors: { public: "storage" } } } },
];

/** Each field that is marked as reset is in one of these, or in `withoutSample`. */
export const resetSamples: readonly ResetSample[] = [
  ...ofCluster.map((sample) => ({ kind: "CephCluster", ...sample })),
  {
    kind: "CephClient",
    fields: {
      caps: { osd: "allow r" },
      removeSecret: true,
      security: { cephx: { keyRotationPolicy: "KeyGeneration" } },
    },
    lasting: /status\.cephx/,
  },
  {
    kind: "CephBlockPool",
    fields: {
      ...pool,
      enableRBDStats: true,
      mirroring: { enabled: true, mode: "image" },
      statusCheck,
    },
  },
  {
    kind: "CephBlockPoolRadosNamespace",
    start: { blockPoolName: "mirrored" },
    fields: { mirroring: { mode: "image" } },
  },
  {
    kind: "CephBlockPoolRadosNamespace",
    start: { blockPoolName: "mirrored", mirroring: { mode: "image" } },
    fields: { mirroring: { remoteNamespace: "other" } },
    // the default, written out
    lasting: /remote_namespace it$/,
  },
  {
    kind: "CephFilesystem",
    start: { metadataServer: { resources: { limits: { memory: "4Gi" } } } },
    fields: {
      metadataPool: pool,
      dataPools: [pool],
      mirroring: { enabled: true },
      statusCheck,
      ...each("preserveFilesystemOnDelete preservePoolsOnDelete", true),
      metadataServer: {
        ...pod,
        activeStandby: true,
        livenessProbe: probe,
        startupProbe: probe,
        ...each("cacheMemoryLimitFactor cacheMemoryRequestFactor", 0.3),
      },
    },
    // the mgr's module serves all file systems
    lasting: /^Ceph's modules/,
  },
  { kind: "CephFilesystemSubVolumeGroup", fields: { quota: "1Gi", pinning: { export: 0 } } },
  {
    kind: "CephObjectStore",
    fields: {
      metadataPool: pool,
      dataPool: pool,
      preservePoolsOnDelete: true,
      allowUsersInNamespaces: ["apps"],
      gateway: {
        ...pod,
        port: 81,
        securePort: 443,
        sslCertificateRef: "sample",
        caBundleRef: "sample",
        instances: 2,
        service: { annotations: team, labels: team, trafficDistribution: "PreferSameZone" },
        dashboardEnabled: false,
        disableMultisiteSyncTraffic: true,
        rgwCommandFlags: { rgw_max_chunk_size: "8M" },
        additionalVolumeMounts: [{ subPath: "ldap", volumeSource }],
        opsLogSidecar: { resources },
        readAffinity: { type: "localize" },
      },
      protocols: { enableAPIs: ["s3", "admin"], s3: { enabled: true } },
      healthCheck: each("startupProbe readinessProbe", probe),
      security: {
        kms: vault({ VAULT_SECRET_ENGINE: "kv" }),
        s3: vault({ VAULT_SECRET_ENGINE: "transit" }),
        sslOptions: { noCompression: false },
        ciphers: ["ECDHE-RSA-AES256-GCM-SHA384"],
        cipherSuites: ["TLS_AES_256_GCM_SHA384"],
        tlsGroups: ["X25519"],
      },
      hosting: {
        dnsNames: ["s3.example.com"],
        advertiseEndpoint: { dnsName: "s3.example.com", port: 81, useTls: false },
      },
    },
  },
  {
    kind: "CephObjectStore",
    start: inSharedPools,
    fields: { sharedPools: placements, gateway: { hostNetwork: true } },
  },
  {
    kind: "CephObjectStoreAccount",
    fields: { name: "The team", rootUser: { displayName: "root" } },
  },
  {
    kind: "CephObjectStoreUser",
    fields: {
      displayName: "The team",
      capabilities: { user: "read" },
      opMask: ["read"],
      quotas: { maxBuckets: 3, maxObjects: 7, maxSize: "1Gi" },
      secretTemplate: { annotations: team, labels: team },
    },
  },
  {
    kind: "CephNFS",
    fields: {
      server: {
        ...pod,
        logLevel: "NIV_DEBUG",
        hostNetwork: true,
        port: 12_049,
        livenessProbe: probe,
        image: "registry.example/ceph/ceph:v20.2.4",
        imagePullPolicy: "Always",
      },
      security: {
        kerberos: {
          domainName: "example.com",
          configFiles: { volumeSource },
          keytabFile: { volumeSource },
        },
      },
    },
  },
  { kind: "CephRBDMirror", fields: pod },
  { kind: "CephFilesystemMirror", fields: pod },
  {
    kind: "CephNVMeOFGateway",
    fields: {
      ...pod,
      image: "registry.example/ceph/ceph:v20.2.4",
      hostNetwork: true,
      livenessProbe: probe,
      configMapRef: "sample",
      nvmeofConfig: { spdk: { mem_size: "1024" } },
      ports: { gatewayPort: 5600 },
    },
  },
  {
    kind: "CephObjectZone",
    fields: {
      metadataPool: pool,
      dataPool: pool,
      customEndpoints: ["https://s3.example.com"],
      preservePoolsOnDelete: false,
    },
  },
  { kind: "CephObjectZone", start: inSharedPools, fields: { sharedPools: placements } },
  {
    kind: "CephBucketTopic",
    fields: {
      opaqueData: "team",
      persistent: true,
      endpoint: { http: { disableVerifySSL: true } },
    },
  },
  {
    kind: "CephBucketNotification",
    fields: {
      events: ["s3:ObjectCreated:Put"],
      filter: { keyFilters: [{ name: "prefix", value: "a" }] },
    },
  },
  {
    kind: "CephCOSIDriver",
    fields: {
      image: "quay.io/ceph/cosi:v0.1.3",
      objectProvisionerImage: "registry.example/sidecar:v1",
      placement,
      resources,
    },
  },
  {
    kind: "CephCOSIDriver",
    start: { deploymentStrategy: null },
    fields: { deploymentStrategy: "Always" },
  },
  { kind: "ObjectBucketClaim", fields: { additionalConfig: { maxSize: "2G", maxObjects: "7" } } },
];

/**
 * Fields whose removal one cluster on one node cannot show: they need three sites, another zone, or
 * RGWs elsewhere.
 */
export const withoutSample: Readonly<Record<string, readonly string[]>> = {
  CephCluster: [
    "mon.stretchCluster.zones[].name",
    "mon.stretchCluster.zones[].volumeClaimTemplate",
  ],
  CephObjectStore: ["zone", "gateway.externalRgwEndpoints"],
};
