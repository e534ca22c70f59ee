import { isDnsLabel } from "../../library/kube/index.ts";
import {
  claimFields,
  usualClaimFields,
} from "../../operator/api/object-bucket-claim/claim-config.ts";
import { parseDuration } from "../../operator/api/shared/duration.ts";
import type { HostAccess } from "../../operator/daemons/pod/host-access.ts";
import { type Flag as Described, SettingsError, type Texts } from "../frame/read-flags.ts";

/**
 * One setting of the operator: a flag and its environment variable. docs/reference/settings.md
 * lists all of them.
 */
export interface Setting extends Described {
  readonly flag: string;
  readonly env?: string;
}

export const settings = [
  { flag: "kubeconfig", env: "KUBECONFIG", value: "FILE", about: "the kubeconfig" },
  { flag: "context", value: "NAME", about: "the context in the kubeconfig" },
  {
    flag: "namespace",
    env: "POD_NAMESPACE",
    short: "n",
    value: "NAME",
    about: "the operator's own namespace",
  },
  {
    flag: "watch-namespace",
    env: "JACKDAW_WATCH_NAMESPACE",
    value: "NAME",
    about: "reconcile objects in this namespace only",
  },
  {
    flag: "current-namespace-only",
    env: "ROOK_CURRENT_NAMESPACE_ONLY",
    value: "BOOL",
    about: "true: reconcile objects in the operator's namespace only",
  },
  {
    flag: "leader-election",
    env: "JACKDAW_LEADER_ELECTION",
    value: "BOOL",
    about: "true: only the leader reconciles",
  },
  {
    flag: "health-port",
    env: "JACKDAW_HEALTH_PORT",
    value: "PORT",
    about: "the port of /healthz, /readyz and /metrics",
  },
  {
    flag: "serve-metrics",
    env: "JACKDAW_SERVE_METRICS",
    value: "BOOL",
    about:
      "true: list each object in /metrics even without monitoring.enabled; false: turn /metrics off",
  },
  { flag: "log-level", env: "ROOK_LOG_LEVEL", value: "LEVEL", about: "error, warn, info or debug" },
  { flag: "log-format", env: "JACKDAW_LOG_FORMAT", value: "FORMAT", about: "json or text" },
  {
    flag: "ceph-transport",
    env: "JACKDAW_CEPH_TRANSPORT",
    value: "NAME",
    about: "librados, or exec in a mon's Pod",
  },
  {
    flag: "discover-devices-interval",
    env: "ROOK_DISCOVER_DEVICES_INTERVAL",
    value: "TIME",
    about: "how often to inspect devices again",
  },
  {
    flag: "hostpath-requires-privileged",
    env: "ROOK_HOSTPATH_REQUIRES_PRIVILEGED",
    value: "BOOL",
    about: "true: run every daemon privileged",
  },
  {
    flag: "selinux-options",
    env: "JACKDAW_SELINUX_OPTIONS",
    value: "OPTIONS",
    about: "the SELinux options of every daemon",
  },
  {
    flag: "claim-fields",
    env: "ROOK_OBC_ALLOW_ADDITIONAL_CONFIG_FIELDS",
    value: "A,B",
    about: "the keys that bucket claims may have in additionalConfig",
  },
  {
    flag: "fence-dead-nodes",
    env: "JACKDAW_FENCE_DEAD_NODES",
    value: "BOOL",
    about: "true: move applications off a dead node",
  },
  {
    flag: "fence-delay",
    env: "JACKDAW_FENCE_DELAY",
    value: "TIME",
    about: "how long a node may be silent before it is fenced",
  },
  {
    flag: "copy-policy",
    env: "JACKDAW_COPY_POLICY",
    value: "NAME",
    about: "keep a copy of this policy against deletions",
  },
] as const satisfies readonly Setting[];

type Flag = (typeof settings)[number]["flag"];

/** The settings as the flags of a command. The help names their variables. */
export const settingFlags = Object.fromEntries(
  settings.map(({ flag, env, about, ...rest }: Setting) => [
    flag,
    { ...rest, about: env === undefined ? about : `${about} (${env})` },
  ]),
) as Readonly<Record<Flag, Described & { readonly value: string }>>;

/** The values of `settingFlags`. */
export type GivenSettings = Partial<Texts<Flag>>;

export interface Settings {
  /** One file from the flag. `loadCredentials` reads `KUBECONFIG`, which is a list. */
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
  readonly namespace: string;
  readonly watchNamespace: string | undefined;
  readonly leaderElection: boolean;
  /** 0 disables the server. */
  readonly healthPort: number;
  /** Whether that server answers /metrics. */
  readonly servesMetrics: boolean;
  /** Whether /metrics names objects although no CephCluster has monitoring on. */
  readonly servesAllMetrics: boolean;
  readonly logLevel: LogLevel;
  readonly logFormat: "json" | "text";
  readonly cephTransport: "librados" | "exec";
  /**
   * Milliseconds after which the operator scans a node's devices again; 0 disables periodic scans.
   */
  readonly deviceIntervalMs: number;
  /** Privileges that daemons need for host directories. */
  readonly hostAccess: HostAccess;
  /** The keys that a claim's `additionalConfig` may have. */
  readonly claimFields: readonly string[];
  readonly fencesDeadNodes: boolean;
  /** Milliseconds for which a node that Kubernetes has marked `Unknown` is not fenced. */
  readonly fenceDelayMs: number;
  /** The name of a policy against deletions, and of its binding. */
  readonly policyToCopy: string | undefined;
  /** Whether this process runs in a Pod of the cluster that it manages. */
  readonly inCluster: boolean;
}

export type LogLevel = "error" | "warn" | "info" | "debug";

/**
 * Reads flags, then environment variables, then defaults, which differ inside and outside a
 * cluster. @throws SettingsError
 */
export function readSettings(
  given: GivenSettings,
  env: Readonly<Record<string, string | undefined>>,
): Settings {
  const inCluster =
    env["KUBERNETES_SERVICE_HOST"] !== undefined && !given.kubeconfig && !env["KUBECONFIG"];
  const read = (flag: Flag): string | undefined => {
    const setting: Setting | undefined = settings.find((each) => each.flag === flag);
    return given[flag] ?? (setting?.env === undefined ? undefined : env[setting.env] || undefined);
  };
  const namespace = namespaceOf("--namespace", read("namespace") || "rook-ceph");
  const watched = read("watch-namespace");
  const isAtHome =
    oneOf("current-namespace-only", read("current-namespace-only") ?? "false", [
      "true",
      "false",
    ]) === "true";
  return {
    kubeconfig: given.kubeconfig,
    context: read("context"),
    namespace,
    watchNamespace: watched
      ? namespaceOf("--watch-namespace", watched)
      : isAtHome
        ? namespace
        : undefined,
    leaderElection:
      oneOf("leader-election", read("leader-election") ?? "true", ["true", "false"]) === "true",
    healthPort: portOf(read("health-port") ?? (inCluster ? "8080" : "0")),
    servesMetrics:
      oneOf("serve-metrics", read("serve-metrics") ?? "true", ["true", "false"]) === "true",
    servesAllMetrics: read("serve-metrics") === "true",
    logLevel: logLevelOf(read("log-level") ?? "info"),
    logFormat: oneOf("log-format", read("log-format") ?? (inCluster ? "json" : "text"), [
      "json",
      "text",
    ]),
    cephTransport: oneOf(
      "ceph-transport",
      read("ceph-transport") ?? (inCluster ? "librados" : "exec"),
      ["librados", "exec"],
    ),
    deviceIntervalMs: durationOf(
      "discover-devices-interval",
      read("discover-devices-interval") ?? "60m",
    ),
    hostAccess: {
      privileged:
        oneOf("hostpath-requires-privileged", read("hostpath-requires-privileged") ?? "false", [
          "true",
          "false",
        ]) === "true",
      ...seLinuxOf(read("selinux-options")),
    },
    claimFields: (read("claim-fields")?.match(/[^\s,]+/g) ?? usualClaimFields).map((field) =>
      oneOf("claim-fields", field, claimFields),
    ),
    fencesDeadNodes:
      oneOf("fence-dead-nodes", read("fence-dead-nodes") ?? "false", ["true", "false"]) === "true",
    fenceDelayMs: durationOf("fence-delay", read("fence-delay") ?? "0"),
    policyToCopy: read("copy-policy"),
    inCluster,
  };
}

/**
 * The value, if it is a valid name of a namespace. `what` names the setting. @throws SettingsError
 */
export function namespaceOf(what: string, value: string): string {
  if (isDnsLabel(value)) return value;
  throw new SettingsError(
    `${what} is ${JSON.stringify(value)}; it must be the name of one namespace: at most 63 lower-case letters, digits and "-", such as rook-ceph`,
  );
}

/** Rook's other levels. */
const rookLevels: ReadonlyMap<string, LogLevel> = new Map([
  ["critical", "error"],
  ["warning", "warn"],
  ["notice", "info"],
  ["trace", "debug"],
  ["trace_insecure", "debug"],
]);

function logLevelOf(value: string): LogLevel {
  const level = value.toLowerCase();
  return rookLevels.get(level) ?? oneOf("log-level", level, ["error", "warn", "info", "debug"]);
}

function oneOf<T extends string>(flag: string, value: string, allowed: readonly T[]): T {
  const found = allowed.find((a) => a === value);
  if (found === undefined)
    throw new SettingsError(`--${flag} is "${value}"; it must be one of ${allowed.join(", ")}`);
  return found;
}

/** Reads `type=spc_t,level=s0:c1,c2`; a level may contain commas. */
function seLinuxOf(value: string | undefined): Pick<HostAccess, "seLinuxOptions"> {
  if (value === undefined) return {};
  const fields = value
    .split(/,(?=\w+=)/)
    .map((part) => /^(user|role|type|level)=(\S+)$/.exec(part.trim()));
  if (fields.includes(null))
    throw new SettingsError(
      `--selinux-options is "${value}"; it must set user, role, type or level, such as type=spc_t,level=s0`,
    );
  return { seLinuxOptions: Object.fromEntries(fields.map((field) => [field?.[1], field?.[2]])) };
}

function durationOf(flag: string, value: string): number {
  const milliseconds = parseDuration(value);
  if (milliseconds === undefined)
    throw new SettingsError(
      `--${flag} is "${value}"; it must be a duration, such as 60m, or 0 to disable it`,
    );
  return milliseconds;
}

function portOf(value: string): number {
  const port = Number(value);
  if (!Number.isInteger(port) || port < 0 || port > 65_535)
    throw new SettingsError(
      `--health-port is "${value}"; it must be a port, or 0 to disable the server`,
    );
  return port;
}
