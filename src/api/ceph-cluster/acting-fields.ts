// Paths in a spec: `[]` stands for every element of a list, `*` for every name in a map. A path covers everything below it.

const under = (parent: string, names: readonly string[]) => names.map((name) => `${parent}.${name}`);
const components = [
  "all",
  "mon",
  "mgr",
  "osd",
  "prepareosd",
  "crashcollector",
  "exporter",
  "logcollector",
  "cmdreporter",
  "cleanup",
] as const;
const daemons = ["mon", "mgr", "osd"] as const;
const osdConfigs = ["storage.config", "storage.devices[].config", "storage.nodes[].config", "storage.nodes[].devices[].config"] as const;

/** Fields that the operator supports. It reports every other one as without effect, so that none is silently ignored. */
export const actingFields: readonly string[] = [
  ...under("cephVersion", ["image", "imagePullPolicy", "allowUnsupported"]),
  "skipUpgradeChecks",
  "continueUpgradeAfterChecksEvenIfNotHealthy",
  "upgradeOSDRequiresHealthyPGs",
  "waitTimeoutForHealthyOSDInMinutes",
  "storage.osdMaxUpdatesInParallel",
  "dataDirHostPath",
  ...under("mon", [
    "count",
    "allowMultiplePerNode",
    "failureDomainLabel",
    "zones[].name",
    "zones[].volumeClaimTemplate",
    "volumeClaimTemplate",
  ]),
  ...under("mgr", ["count", "allowMultiplePerNode", "modules[].name", "modules[].enabled", "modules[].settings.balancerMode"]),
  ...under("dashboard", ["enabled", "ssl", "port", "urlPrefix", "prometheusEndpoint", "prometheusEndpointSSLVerify"]),
  ...under("monitoring", ["enabled", "metricsDisabled", "port", "interval"]),
  ...under("monitoring.exporter", ["hostNetwork", "perfCountersPrioLimit", "port", "statsPeriodSeconds"]),
  ...under("crashCollector", ["disable", "daysToRetain"]),
  ...under("logCollector", ["enabled", "periodicity", "maxLogSize"]),
  "cephConfig",
  "cephConfigFromSecret",
  "removeOSDsIfOutAndSafeToRemove",
  "storage.flappingRestartIntervalHours",
  ...under("storage", ["fullRatio", "backfillFullRatio", "nearFullRatio", "allowDeviceClassUpdate", "allowOsdCrushWeightUpdate"]),
  ...under("cleanupPolicy", ["allowUninstallWithVolumes", "confirmation", "wipeDevicesFromOtherClusters"]),
  ...under("cleanupPolicy.sanitizeDisks", ["method", "dataSource", "iteration"]),
  ...under("placement", ["all", "mon", "mgr", "osd", "prepareosd"]),
  "resources.osd-*",
  ...under("resources", ["mon", "mgr", "osd", "prepareosd", "crashcollector", "exporter", "logcollector", "cmd-reporter", "cleanup"]),
  ...["annotations", "labels", "priorityClassNames"].flatMap((field) => under(field, components)),
  ...["annotations", "labels"].flatMap((field) => under(field, ["dashboard", "monitoring"])),
  "annotations.clusterMetadata",
  ...["livenessProbe", "startupProbe"].flatMap((field) => under(`healthCheck.${field}`, daemons)),
  "healthCheck.muteHealthWarning",
  ...under("healthCheck.daemonHealth.mon", ["disabled", "interval", "timeout"]),
  ...under("healthCheck.daemonHealth", ["osd.disabled", "osd.interval", "status.interval"]),
  ...under("disruptionManagement", ["managePodBudgets", "osdMaintenanceTimeout", "pgHealthyRegex"]),
  ...under("storage", ["useAllNodes", "useAllDevices", "deviceFilter", "devicePathFilter", "onlyApplyOSDPlacement", "scheduleAlways"]),
  ...osdConfigs.map((config) => `${config}.osdsPerDevice`),
  ...under("storage.config", ["deviceClass", "crushRoot"]),
  ...["storage.devices[]", "storage.nodes[].devices[]"].flatMap((device) => under(device, ["name", "fullpath", "config.deviceClass"])),
  ...under("storage.nodes[]", ["name", "deviceFilter", "devicePathFilter", "useAllDevices", "resources", "config.deviceClass"]),
  ...under("network", ["hostNetwork", "ipFamily", "dualStack", "provider"]),
  ...under("network.addressRanges", ["public", "cluster"]),
  ...under("network.connections", ["requireMsgr2", "encryption.enabled", "compression.enabled"]),
  "security.cephx.daemon.keyType",
  ...under("csi", ["skipUserCreation", "cephfs.kernelMountOptions", "cephfs.fuseMountOptions"]),
  ...under("csi.readAffinity", ["enabled", "crushLocationLabels"]),
];

/** Fields that Rook dropped or never read, or that are unnecessary here. Only the status names them, without an event. */
export const deadFields: readonly string[] = [
  ...under("disruptionManagement", ["machineDisruptionBudgetNamespace", "manageMachineDisruptionBudgets", "pgHealthCheckTimeout"]),
  ...under("healthCheck.daemonHealth", ["osd.timeout", "status.timeout"]),
  ...under("storage", ["config.storeType", "volumeClaimTemplates", "nodes[].volumeClaimTemplates"]),
  // a clean-up Job always runs on its own node and tolerates every taint; Rook reads only the tolerations
  "placement.cleanup",
];

/** Settings that are reported by one name, regardless of the fields set below them: they work as a whole or not at all. */
export const wholeSettings: readonly string[] = [
  "external",
  "mon.stretchCluster",
  "mon.floatingMon",
  "monitoring.externalMgrEndpoints",
  ...under("network", ["multiClusterService", "selectors"]),
  ...under("security", ["keyRotation", "kms"]),
  "storage.storageClassDeviceSets",
  ...["annotations", "labels", "placement", "resources", "healthCheck.livenessProbe", "healthCheck.startupProbe"].map((map) => `${map}.*`),
];

/** Rook's charts always set these. */
const chartDefaults: readonly (readonly [path: string, value: unknown])[] = [
  ["resources.mgr-sidecar", { limits: { memory: "100Mi" }, requests: { cpu: "100m", memory: "40Mi" } }],
  ["security.cephx.csi.keyType", "aes"],
];

/** Values that change nothing: the defaults of the API server, of Rook and of its charts. Durations are compared as durations. */
export const usualValues: ReadonlyMap<string, unknown> = new Map<string, unknown>([
  ...chartDefaults,
  ["monitoring.externalMgrPrometheusPort", 9283],
  ...["csi", "daemon", "rbdMirrorPeer"].map((user) => [`security.cephx.${user}.keyRotationPolicy`, "Disabled"] as const),
  ["storage.store.type", "bluestore"],
  ...osdConfigs.map((config) => [`${config}.encryptedDevice`, "false"] as const),
]);
