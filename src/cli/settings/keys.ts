import { type Setting, settings } from "./settings.ts";

/** A key of Rook's ConfigMap that has no effect. */
export interface IdleKey {
  /** The values that Rook's manifests and charts set: with them, nothing is missing. */
  readonly usual: readonly string[];
  /** What happens instead. */
  readonly instead: string;
}

/**
 * The keys of `rook-ceph-operator-config` that Rook reads and that have no effect here;
 * docs/reference/settings.md lists them.
 */
export const idleKeys: Readonly<Record<string, IdleKey>> = {
  CSI_CEPHFS_KERNEL_MOUNT_OPTIONS: {
    usual: [""],
    instead: "set csi.cephfs.kernelMountOptions in each CephCluster",
  },
  ROOK_CEPH_ALLOW_LOOP_DEVICES: {
    usual: ["false", "true"],
    instead: "the operator uses loop devices that the spec lists",
  },
  ROOK_CEPH_COMMANDS_TIMEOUT_SECONDS: {
    usual: ["15"],
    instead: "each command of Ceph has its own time limit",
  },
  ROOK_CEPH_MON_RUN_AS_ROOT: {
    usual: ["false"],
    instead: "mons start as root and continue as the user ceph",
  },
  ROOK_CEPH_STATUS_CHECK_INTERVAL: {
    usual: [""],
    instead: "set healthCheck.daemonHealth.status.interval in each CephCluster",
  },
  ROOK_CREATE_CSI_OPERATOR_RESOURCES: {
    usual: ["", "true"],
    instead: "the operator creates CephConnections and ClientProfiles if their CRDs are installed",
  },
  ROOK_CUSTOM_HOSTNAME_LABEL: {
    usual: [""],
    instead: "the label kubernetes.io/hostname identifies a node",
  },
  ROOK_DELETE_UNUSED_CRUSH_RULES: {
    usual: ["true"],
    instead: "the operator deletes a CRUSH rule with its pool",
  },
  ROOK_DISABLE_DEVICE_HOTPLUG: {
    usual: ["false"],
    instead: "the operator inspects devices again after ROOK_DISCOVER_DEVICES_INTERVAL",
  },
  ROOK_ENABLE_DISCOVERY_DAEMON: {
    usual: ["false"],
    instead: "Jobs inspect the devices; no discovery daemon is needed",
  },
  ROOK_ENFORCE_HOST_NETWORK: {
    usual: ["false"],
    instead: "set network.provider: host in each CephCluster",
  },
  ROOK_MON_HEALTHCHECK_INTERVAL: { usual: [""], instead: "each pass checks the mons" },
  ROOK_MON_OUT_TIMEOUT: {
    usual: [""],
    instead: "set healthCheck.daemonHealth.mon.timeout in each CephCluster",
  },
  ROOK_OBC_PROVISIONER_NAME_PREFIX: {
    usual: [""],
    instead: "any prefix of ceph.rook.io/bucket works",
  },
  ROOK_OBC_WATCH_OPERATOR_NAMESPACE: {
    usual: ["true"],
    instead: "any prefix of ceph.rook.io/bucket works",
  },
  ROOK_OPERATOR_METRICS_BIND_ADDRESS: {
    usual: ["0"],
    instead: "--health-port sets the port of /metrics, and JACKDAW_SERVE_METRICS=false closes it",
  },
  ROOK_RECONCILE_CONCURRENT_CLUSTERS: {
    usual: ["1"],
    instead: "the operator always reconciles several clusters at the same time",
  },
  ROOK_REVISION_HISTORY_LIMIT: { usual: [""], instead: "Deployments keep 3 revisions" },
  ROOK_SKIP_OSD_TOPOLOGY_CHECK: {
    usual: ["", "false"],
    instead: "the operator has no setting for its checks of topology labels",
  },
  ROOK_UNREACHABLE_NODE_TOLERATION_SECONDS: {
    usual: ["5"],
    instead:
      "daemons without data leave a lost node after 5 s; set another toleration in placement",
  },
};

/**
 * The keys that act: the environment variables of settings, except those that say where the
 * operator runs.
 */
export const actingKeys: readonly string[] = settings
  .flatMap((setting: Setting) => setting.env ?? [])
  .filter((name) => name !== "KUBECONFIG" && name !== "POD_NAMESPACE");

/** What to report about keys without effect; none for their usual values. */
export function problemsOf(
  config: Readonly<Record<string, string>>,
): { readonly key: string; readonly value: string; readonly instead: string }[] {
  return Object.entries(config).flatMap(([key, value]) => {
    if (actingKeys.includes(key)) return [];
    const idle = Object.hasOwn(idleKeys, key) ? idleKeys[key] : undefined;
    if (idle === undefined) return [{ key, value, instead: "the operator does not know this key" }];
    return idle.usual.includes(value) ? [] : [{ key, value, instead: idle.instead }];
  });
}
