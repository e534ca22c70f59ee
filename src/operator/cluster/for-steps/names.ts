import {
  serviceAccounts as sharedAccounts,
  apps as sharedApps,
  names as sharedNames,
} from "../../daemons/names.ts";

/**
 * Names of objects that only a CephCluster creates, and of those that other clients use too. They
 * are Rook's.
 */
export const names = {
  ...sharedNames,
  /** ConfigMap with the number of OSDs on each node. Only this operator uses it. */
  osdsPerNode: "rook-ceph-osds-per-node",
  /** ConfigMap: while it has a reason, the mons' witnesses do not run. Only this operator uses it. */
  witnessRest: "jackdaw-witness-rest",
  monsKeyring: "rook-ceph-mons-keyring",
  adminKeyring: "rook-ceph-admin-keyring",
  crashKeyring: "rook-ceph-crash-collector-keyring",
  exporterKeyring: "rook-ceph-exporter-keyring",
  dashboardPassword: "rook-ceph-dashboard-password",
  dashboardService: "rook-ceph-mgr-dashboard",
  monBudget: "rook-ceph-mon-pdb",
  mgrBudget: "rook-ceph-mgr-pdb",
  osdBudget: "rook-ceph-osd",
  versionJob: "rook-ceph-detect-version",
  mon: (id: string) => `rook-ceph-mon-${id}`,
  mgr: (id: string) => `rook-ceph-mgr-${id}`,
  mgrKeyring: (id: string) => `rook-ceph-mgr-${id}-keyring`,
  osd: (id: number) => `rook-ceph-osd-${id}`,
} as const;

/** Values of the label `app`. */
export const apps = {
  ...sharedApps,
  osdKey: "rook-ceph-osd-key",
  osdKeyRotation: "rook-ceph-osd-key-rotation",
  osdWipe: "rook-ceph-osd-wipe",
  storeSearch: "rook-ceph-mon-search",
  storeRemoval: "rook-ceph-mon-removal",
  storedRelease: "rook-ceph-mon-release",
  crashCollector: "rook-ceph-crashcollector",
  exporter: "rook-ceph-exporter",
  /** Rook has none: its daemons' Pods each contain a log collector. */
  logCollector: "rook-ceph-log-collector",
  cleanup: "rook-ceph-cleanup",
} as const;

/** The finalizer, with Rook's name, for objects that a cluster cannot lose. */
export const disasterProtection = "ceph.rook.io/disaster-protection";

/** Service accounts of the daemons, created by manifests/common.yaml. */
export const serviceAccounts = {
  ...sharedAccounts,
  mgr: "rook-ceph-mgr",
  osd: "rook-ceph-osd",
  reporter: "rook-ceph-cmd-reporter",
} as const;
