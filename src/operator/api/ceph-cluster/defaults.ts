import {
  type Probe,
  parseQuantity,
  type ResourceRequirements,
} from "../../../library/kube/index.ts";
import type { CephxKeyType } from "../../ceph/cephx-key.ts";
import { parseDuration } from "../shared/duration.ts";
import { type KeySettings, keySettingsOf } from "../shared/key-settings.ts";
import { type Attachment, attachmentsOf, type CephNetwork } from "./attachments.ts";
import type { CephClusterSpec } from "./ceph-cluster.ts";
import { type DeviceSet, deviceSetOf } from "./device-sets.ts";
import { isUnusableModule } from "./is-unusable-module.ts";
import { type KeyStore, keyStoreOf } from "./key-store.ts";
import { moduleSetting } from "./module-setting.ts";
import { monOf, type NormalizedMon } from "./mon-defaults.ts";
import { type Placement } from "./placement.ts";

export interface Device {
  name?: string;
  fullpath?: string;
  deviceClass?: string;
  /** A number as text, as in the spec. */
  osdsPerDevice?: string;
  /** All its settings as they are in the spec; absent without any. */
  config?: Record<string, string>;
}

interface ProbeSettings {
  disabled?: boolean | undefined;
  probe?: Probe | undefined;
}

type ByComponent<T> = Record<string, T | undefined>;

/** The fields that the operator supports, with all defaults filled in and without nulls. */
export interface NormalizedClusterSpec {
  image: string;
  imagePullPolicy: string;
  allowUnsupported: boolean;
  upgrade: {
    /** Whether daemons are updated one at a time without asking Ceph if they are safe to stop. */
    skipChecks: boolean;
    /** Whether the update continues after Ceph has refused a step for `waitForOsdMs`. */
    continueUnhealthy: boolean;
    /** Whether OSDs are stopped only while all PGs are clean. */
    needsCleanPgs: boolean;
    waitForOsdMs: number;
    /** Maximum number of OSDs to update at once. */
    osdsAtOnce: number;
    /** The type of bucket that OSDs must share to be updated at once, if the user names one. */
    osdDomain: string | undefined;
  };
  dataDirHostPath: string;
  mon: NormalizedMon;
  mgr: {
    count: number;
    allowMultiplePerNode: boolean;
    hostNetwork: boolean | undefined;
    modules: { name: string; enabled: boolean }[];
    balancerMode: string;
  };
  dashboard: {
    enabled: boolean;
    ssl: boolean;
    /** The port of the Service. */
    port: number;
    /** The port on which the mgrs listen. */
    mgrPort: number;
    urlPrefix: string;
    /** The Secret with its certificate; empty for none. */
    sslCertificateRef: string;
    /** The Prometheus from which the dashboard reads its graphs; an empty `url` means none. */
    prometheus: { url: string; isVerified: boolean };
  };
  /** `interval` in seconds, in Ceph's format; undefined for Ceph's default. */
  monitoring: {
    /** Whether the Prometheus Operator gets ServiceMonitors. */
    enabled: boolean;
    metricsDisabled: boolean;
    /** The port of the Service. */
    port: number;
    /** The port on which the mgrs listen. */
    mgrPort: number;
    interval: string | undefined;
    /** Undefined for Prometheus' default. */
    scrapeTimeoutSeconds: number | undefined;
    scrapeClass: string | undefined;
    relabelings: readonly Relabeling[];
    metricRelabelings: readonly Relabeling[];
    exporter: {
      hostNetwork: boolean;
      /** Exporters leave out performance counters with a lower priority. */
      prioLimit: number;
      port: number;
      statsPeriodSeconds: number;
    };
  };
  /** Ceph keeps crash reports for a year if `daysToRetain` is 0. */
  crashCollector: { disable: boolean; daysToRetain: number };
  /** Whether the daemons also write log files, and when a node's log collector rotates them. */
  logCollector: { enabled: boolean; periodicity: string; maxBytes: number };
  storage: NormalizedStorage;
  cephConfig: Record<string, Record<string, string>>;
  cephConfigFromSecret: Record<
    string,
    Record<string, { name?: string | undefined; key: string; optional?: boolean | undefined }>
  >;
  placement: ByComponent<Placement>;
  resources: ByComponent<ResourceRequirements>;
  annotations: ByComponent<Record<string, string>>;
  labels: ByComponent<Record<string, string>>;
  priorityClassNames: ByComponent<string>;
  healthCheck: {
    livenessProbe: ByComponent<ProbeSettings>;
    startupProbe: ByComponent<ProbeSettings>;
    muteHealthWarning: Record<string, { policy: "mute" | "unmute" }>;
    /** Milliseconds between two checks of a Ready cluster. */
    statusIntervalMs: number;
    /** Milliseconds between two checks for dead OSDs. Undefined: the operator removes none. */
    osdIntervalMs: number | undefined;
    /**
     * How long a mon may be out of quorum before it is replaced, and how often that is checked.
     * Undefined: lost mons are not replaced.
     */
    monFailover: { timeoutMs: number; intervalMs: number } | undefined;
  };
  cleanupPolicy: NormalizedCleanupPolicy;
  /** An empty `pgHealthyRegex` means the operator's default. */
  disruptionManagement: {
    managePodBudgets: boolean;
    osdMaintenanceTimeoutMs: number;
    pgHealthyRegex: string;
  };
  network: NormalizedNetwork;
  /** `daemonKeyGeneration` is 0 if Rook was never asked to rotate keys. */
  security: {
    cephx: {
      daemon: KeySettings;
      csi: KeySettings & { keptGenerations: number };
      rbdMirrorPeer: KeySettings;
      /** Undefined: the operator chooses. */
      allowedCiphers: readonly CephxKeyType[] | undefined;
    };
    keyStore: KeyStore;
    /**
     * When the passphrases of OSDs on volume claims are replaced, as for a CronJob; undefined:
     * never.
     */
    passphraseSchedule: string | undefined;
  };
  csi: {
    /** Whether the user provides Ceph users and Secrets for the CSI drivers. */
    skipsUsers: boolean;
    /**
     * Whether volumes read from the nearest OSD, and the node labels by which they find it; empty
     * for the usual ones.
     */
    readAffinity: { enabled: boolean; labels: readonly string[] };
    /** Mount options for CephFS volumes, in the format `a=1,b=2`. */
    cephfs: { kernelMountOptions: string; fuseMountOptions: string };
  };
}

export interface NormalizedNetwork {
  hostNetwork: boolean;
  ipFamily: "IPv4" | "IPv6";
  dualStack: boolean;
  /** Whether daemons and clients use only msgr2. Encryption and compression require it. */
  requiresMsgr2: boolean;
  isEncrypted: boolean;
  isCompressed: boolean;
  /** The networks that Multus attaches to Pods. */
  attachments: Partial<Record<CephNetwork, Attachment>>;
  /**
   * CIDRs from which daemons on the host network or with an attachment take their addresses; empty
   * for any.
   */
  ranges: { public: readonly string[]; cluster: readonly string[] };
}

/** What to do with the data when the CephCluster is deleted. */
export interface NormalizedCleanupPolicy {
  /** Whether the user confirmed that all data is to be destroyed. */
  confirmed: boolean;
  allowUninstallWithVolumes: boolean;
  /** The method is `discard` if the spec has none. */
  sanitizeDisks: {
    method: "quick" | "discard" | "complete";
    dataSource: "zero" | "random";
    iteration: number;
  };
  wipeDevicesFromOtherClusters: boolean;
}

export interface NormalizedStorage {
  useAllNodes: boolean;
  useAllDevices: boolean;
  deviceFilter: string;
  devicePathFilter: string;
  devices: Device[];
  config: Record<string, string>;
  onlyApplyOSDPlacement: boolean;
  scheduleAlways: boolean;
  /** Whether a changed device class also applies to existing OSDs. */
  allowsDeviceClassUpdate: boolean;
  allowsCrushWeightUpdate: boolean;
  /**
   * Hours until an OSD restarts that ended itself because others often reported it as down; 0
   * restarts it at once.
   */
  restHoursAfterFlapping: number;
  /** Whether OSDs are removed that are down and out, and whose data Ceph has copied elsewhere. */
  removesDeadOsds: boolean;
  /** Usage ratios that Ceph stores in the OSD map; undefined keeps Ceph's value. */
  ratios: Record<"full" | "backfillfull" | "nearfull", number | undefined>;
  nodes: NormalizedNode[];
  deviceSets: DeviceSet[];
  /** Whether OSDs are created again whose encryption or store differs from the spec's. */
  migrates: { encryption: boolean; store: boolean };
}

export interface NormalizedNode {
  name: string;
  devices: Device[];
  deviceFilter: string;
  devicePathFilter: string;
  /** Undefined: the value of `storage` applies. */
  useAllDevices: boolean | undefined;
  config: Record<string, string>;
  resources: ResourceRequirements | undefined;
}

/**
 * The spec with Rook's run-time defaults: three mons, one mgr, the usual ports. A count of 0 also
 * means the default.
 */
export function withDefaults(spec: CephClusterSpec): NormalizedClusterSpec {
  const { cephVersion, mon, mgr, dashboard, monitoring, network, healthCheck } = spec;
  const ssl = dashboard?.ssl ?? false;
  return {
    image: cephVersion?.image ?? "",
    imagePullPolicy: cephVersion?.imagePullPolicy || "IfNotPresent",
    allowUnsupported: cephVersion?.allowUnsupported ?? false,
    upgrade: {
      skipChecks: spec.skipUpgradeChecks ?? false,
      continueUnhealthy: spec.continueUpgradeAfterChecksEvenIfNotHealthy ?? false,
      needsCleanPgs: spec.upgradeOSDRequiresHealthyPGs ?? false,
      waitForOsdMs: (spec.waitTimeoutForHealthyOSDInMinutes || 10) * 60_000,
      osdsAtOnce: spec.storage?.osdMaxUpdatesInParallel || 20,
      osdDomain: spec.storage?.osdUpdateFailureDomain || undefined,
    },
    dataDirHostPath: (spec.dataDirHostPath ?? "").replace(/(?<!\/)\/+$/, ""),
    mon: monOf(mon ?? {}),
    mgr: {
      count: mgr?.count || 1,
      allowMultiplePerNode: mgr?.allowMultiplePerNode ?? false,
      hostNetwork: mgr?.hostNetwork,
      modules: (mgr?.modules ?? []).flatMap(({ name, enabled }) =>
        name === undefined ||
        (isUnusableModule(name) && enabled === true) ||
        moduleSetting(spec, name) !== undefined
          ? []
          : [{ name, enabled: enabled ?? false }],
      ),
      balancerMode:
        (mgr?.modules ?? []).flatMap(({ settings }) => settings?.balancerMode || [])[0] ?? "",
    },
    dashboard: {
      enabled: dashboard?.enabled ?? false,
      ssl,
      ...mgrPorts(dashboard?.port, ssl ? 8443 : 7000, spec.monitoring?.port),
      sslCertificateRef: dashboard?.sslCertificateRef ?? "",
      urlPrefix: dashboard?.urlPrefix ?? "",
      prometheus: {
        url: dashboard?.prometheusEndpoint ?? "",
        isVerified: dashboard?.prometheusEndpointSSLVerify ?? false,
      },
    },
    monitoring: monitoringOf(monitoring ?? {}, networkOf(network ?? {}), dashboard),
    crashCollector: {
      disable: spec.crashCollector?.disable ?? false,
      daysToRetain: spec.crashCollector?.daysToRetain ?? 0,
    },
    logCollector: logCollectorOf(spec.logCollector ?? {}),
    storage: storageOf(spec.storage ?? {}, spec.removeOSDsIfOutAndSafeToRemove ?? false),
    cephConfig: spec.cephConfig ?? {},
    cephConfigFromSecret: spec.cephConfigFromSecret ?? {},
    placement: spec.placement ?? {},
    resources: spec.resources ?? {},
    annotations: spec.annotations ?? {},
    labels: spec.labels ?? {},
    priorityClassNames: spec.priorityClassNames ?? {},
    healthCheck: healthCheckOf(healthCheck ?? {}),
    disruptionManagement: {
      managePodBudgets: spec.disruptionManagement?.managePodBudgets ?? false,
      osdMaintenanceTimeoutMs: (spec.disruptionManagement?.osdMaintenanceTimeout || 30) * 60_000,
      pgHealthyRegex: spec.disruptionManagement?.pgHealthyRegex ?? "",
    },
    cleanupPolicy: cleanupPolicyOf(spec.cleanupPolicy ?? {}),
    network: networkOf(network ?? {}),
    security: securityOf(spec.security ?? {}),
    csi: csiOf(spec.csi ?? {}),
  };
}

const periods: Readonly<Record<string, string>> = {
  "1h": "hourly",
  "24h": "daily",
  "1d": "daily",
  "": "daily",
};

function logCollectorOf({
  enabled,
  periodicity = "",
  maxLogSize,
}: NonNullable<CephClusterSpec["logCollector"]>) {
  return {
    enabled: enabled ?? false,
    periodicity: periods[periodicity] ?? periodicity,
    // not smaller, as in Rook: the log collector looks at the files only every 15 minutes
    maxBytes: Math.max(1e6, Math.round(parseQuantity(String(maxLogSize ?? "500M")) ?? 5e8)),
  };
}

/** A relabeling rule of Prometheus. */
export type Relabeling = NonNullable<
  NonNullable<CephClusterSpec["monitoring"]>["relabelings"]
>[number];

/** Seconds between two scrapes of Prometheus, if the spec has no `monitoring.interval`. */
export const usualScrapeSeconds = 10;

function monitoringOf(
  {
    enabled,
    metricsDisabled,
    port,
    interval,
    scrapeTimeoutSeconds,
    scrapeClass,
    relabelings,
    metricRelabelings,
    exporter,
  }: NonNullable<CephClusterSpec["monitoring"]>,
  { hostNetwork }: NormalizedNetwork,
  dashboard: CephClusterSpec["dashboard"],
): NormalizedClusterSpec["monitoring"] {
  return {
    enabled: enabled ?? false,
    metricsDisabled: metricsDisabled ?? false,
    ...mgrPorts(port, 9283, dashboard?.port),
    interval: secondsOf(interval),
    scrapeTimeoutSeconds,
    scrapeClass: scrapeClass || undefined,
    relabelings: relabelings ?? [],
    metricRelabelings: metricRelabelings ?? [],
    exporter: {
      hostNetwork: exporter?.hostNetwork ?? hostNetwork,
      prioLimit: exporter?.perfCountersPrioLimit ?? 5,
      port: exporter?.port || 9926,
      // without a pause, an exporter would use a whole CPU
      statsPeriodSeconds: Math.max(1, exporter?.statsPeriodSeconds || 5),
    },
  };
}

/** Whether a CephCluster with this `network` runs its daemons on the host network. */
export function usesHostNetwork(network: CephClusterSpec["network"]): boolean {
  return network?.hostNetwork === true || network?.provider === "host";
}

function networkOf(network: NonNullable<CephClusterSpec["network"]>): NormalizedNetwork {
  const { encryption, compression, requireMsgr2 } = network.connections ?? {};
  const isEncrypted = encryption?.enabled ?? false;
  const isCompressed = compression?.enabled ?? false;
  return {
    hostNetwork: usesHostNetwork(network),
    ipFamily: network.ipFamily ?? "IPv4",
    dualStack: network.dualStack ?? false,
    requiresMsgr2: requireMsgr2 === true || isEncrypted || isCompressed,
    isEncrypted,
    isCompressed,
    attachments: attachmentsOf(network),
    ranges: {
      public: network.addressRanges?.public ?? [],
      cluster: network.addressRanges?.cluster ?? [],
    },
  };
}

function healthCheckOf(
  healthCheck: NonNullable<CephClusterSpec["healthCheck"]>,
): NormalizedClusterSpec["healthCheck"] {
  const { mon, osd, status } = healthCheck.daemonHealth ?? {};
  // at least a second, whatever the spec says: each check reconciles the whole cluster
  const intervalMs = (interval = "") => Math.max(1000, parseDuration(interval) || 60_000);
  return {
    livenessProbe: healthCheck.livenessProbe ?? {},
    startupProbe: healthCheck.startupProbe ?? {},
    muteHealthWarning: healthCheck.muteHealthWarning ?? {},
    statusIntervalMs: intervalMs(status?.interval),
    osdIntervalMs: osd?.disabled === true ? undefined : intervalMs(osd?.interval),
    monFailover: monFailoverOf(mon ?? {}),
  };
}

function cleanupPolicyOf(
  policy: NonNullable<CephClusterSpec["cleanupPolicy"]>,
): NormalizedClusterSpec["cleanupPolicy"] {
  return {
    confirmed: policy.confirmation === "yes-really-destroy-data",
    allowUninstallWithVolumes: policy.allowUninstallWithVolumes ?? false,
    sanitizeDisks: {
      method: policy.sanitizeDisks?.method ?? "discard",
      dataSource: policy.sanitizeDisks?.dataSource ?? "zero",
      iteration: Math.max(1, policy.sanitizeDisks?.iteration ?? 1),
    },
    wipeDevicesFromOtherClusters: policy.wipeDevicesFromOtherClusters ?? false,
  };
}

function monFailoverOf(check: {
  disabled?: boolean | undefined;
  interval?: string | undefined;
  timeout?: string | undefined;
}) {
  const timeoutMs = parseDuration(check.timeout || "10m") ?? 600_000;
  if (check.disabled === true || timeoutMs === 0) return undefined;
  return { timeoutMs, intervalMs: parseDuration(check.interval || "45s") ?? 45_000 };
}

function secondsOf(duration: string | undefined): string | undefined {
  const milliseconds = duration ? parseDuration(duration) : undefined;
  return milliseconds === undefined || milliseconds === 0 ? undefined : String(milliseconds / 1000);
}

function securityOf({
  cephx,
  kms,
  keyRotation,
}: NonNullable<CephClusterSpec["security"]>): NormalizedClusterSpec["security"] {
  return {
    cephx: {
      daemon: keySettingsOf(cephx?.daemon),
      csi: { ...keySettingsOf(cephx?.csi), keptGenerations: cephx?.csi?.keepPriorKeyCountMax ?? 0 },
      rbdMirrorPeer: keySettingsOf(cephx?.rbdMirrorPeer),
      allowedCiphers: cephx?.allowedCiphers?.length ? cephx.allowedCiphers : undefined,
    },
    keyStore: keyStoreOf(kms),
    passphraseSchedule: keyRotation?.enabled ? keyRotation.schedule || "@weekly" : undefined,
  };
}

function csiOf({
  skipUserCreation,
  readAffinity,
  cephfs,
}: NonNullable<CephClusterSpec["csi"]>): NormalizedClusterSpec["csi"] {
  return {
    skipsUsers: skipUserCreation ?? false,
    readAffinity: {
      enabled: readAffinity?.enabled ?? false,
      labels: readAffinity?.crushLocationLabels ?? [],
    },
    cephfs: {
      kernelMountOptions: cephfs?.kernelMountOptions ?? "",
      fuseMountOptions: cephfs?.fuseMountOptions ?? "",
    },
  };
}

type Storage = NonNullable<CephClusterSpec["storage"]>;

function storageOf(storage: Storage, removesDeadOsds: boolean): NormalizedStorage {
  const migrates = storage.migration?.confirmation === "yes-really-migrate-osds";
  const updatesStore = migrates || storage.store?.updateStore === "yes-really-update-store";
  return {
    deviceSets: (storage.storageClassDeviceSets ?? []).map(deviceSetOf),
    migrates: {
      encryption: migrates,
      store: updatesStore && (storage.store?.type ?? "bluestore") === "bluestore",
    },
    useAllNodes: storage.useAllNodes ?? false,
    useAllDevices: storage.useAllDevices ?? false,
    deviceFilter: storage.deviceFilter ?? "",
    devicePathFilter: storage.devicePathFilter ?? "",
    devices: devicesOf(storage.devices),
    config: setOnes(storage.config),
    onlyApplyOSDPlacement: storage.onlyApplyOSDPlacement ?? false,
    scheduleAlways: storage.scheduleAlways ?? false,
    allowsDeviceClassUpdate: storage.allowDeviceClassUpdate ?? false,
    allowsCrushWeightUpdate: storage.allowOsdCrushWeightUpdate ?? false,
    restHoursAfterFlapping: Math.max(0, storage.flappingRestartIntervalHours ?? 0),
    removesDeadOsds,
    ratios: {
      full: storage.fullRatio ?? undefined,
      backfillfull: storage.backfillFullRatio ?? undefined,
      nearfull: storage.nearFullRatio ?? undefined,
    },
    nodes: (storage.nodes ?? []).map((node) => ({
      name: node.name ?? "",
      devices: devicesOf(node.devices),
      deviceFilter: node.deviceFilter ?? "",
      devicePathFilter: node.devicePathFilter ?? "",
      useAllDevices: node.useAllDevices,
      config: setOnes(node.config),
      resources: node.resources ?? undefined,
    })),
  };
}

function devicesOf(devices: Storage["devices"]): Device[] {
  return (devices ?? []).map(({ name, fullpath, config }) => ({
    ...(name ? { name } : {}),
    ...(fullpath ? { fullpath } : {}),
    ...(config?.["deviceClass"] ? { deviceClass: config["deviceClass"] } : {}),
    ...(config?.["osdsPerDevice"] ? { osdsPerDevice: config["osdsPerDevice"] } : {}),
    ...(config ? { config } : {}),
  }));
}

/**
 * The settings with a value; an empty one means the default. A node's empty `metadataDevice` takes
 * back that of the cluster.
 */
function setOnes(
  config: Readonly<Record<string, string>> | null | undefined,
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(config ?? {}).filter(
      ([name, value]) => value !== "" || name === "metadataDevice",
    ),
  );
}

/**
 * The ports of the dashboard or of the metrics. The mgrs run as the user ceph, which usually may
 * not bind a port below 1024. Only the Service gets such a port, as Rook does for the dashboard,
 * and the mgrs keep the `usual` one unless their other module has `taken` it.
 */
function mgrPorts(
  given: number | undefined,
  usual: number,
  taken: number | undefined,
): { port: number; mgrPort: number } {
  const port = given || usual;
  const isOnlyOfService = port < 1024 && taken !== usual;
  return { port, mgrPort: isOnlyOfService ? usual : port };
}
