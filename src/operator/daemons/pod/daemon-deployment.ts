import type { Container, Deployment, Named, PodSpec, Volume } from "../../../library/kube/index.ts";
import type { DaemonType } from "../daemon-type.ts";
import type { BuiltImage } from "../image/daemon-images.ts";
import awaitCommitScript from "../keys/await-commit.sh";
import { keyAnnotations, keyIdAnnotation } from "../keys/key-record.ts";
import { cephVersionLabel, daemonSelector } from "../labels.ts";
import type { DaemonContext } from "./context.ts";
import { withHostAccess } from "./host-access.ts";
import { ownedBy } from "./metadata.ts";
import { attachedTo } from "./multus.ts";
import openFilesScript from "./open-files.sh";
import ownAddressScript from "./own-address.sh";
import {
  addressEnv,
  type ComponentSettings,
  daemonEnv,
  daemonMounts,
  daemonSecurity,
  daemonVolumes,
  imageOf,
  lastMessage,
  networkOf,
  type ProbeChanges,
  probesOf,
  templateOf,
  unconfinedSecurity,
} from "./pod-parts.ts";

/** The parts of a Deployment that differ between daemons. */
export interface DaemonParts {
  readonly type: DaemonType;
  readonly id: string;
  /** The Deployment's name. */
  readonly name: string;
  readonly image: BuiltImage;
  /**
   * Set while the operator itself keeps the daemon stopped. Otherwise absent: Kubernetes defaults
   * to one Pod, and users may scale the Deployment.
   */
  readonly replicas?: 0;
  /**
   * For a daemon whose Pods share one key and serve side by side: their number. Kubernetes then
   * replaces them one at a time.
   */
  readonly instances?: number;
  /**
   * Whether a new one of these Pods is ready before an old one stops; false if absent. The
   * additional Pod needs room.
   */
  readonly startsFirst?: boolean;
  /** How many of these Pods keep serving while old ones stop first; all but one if absent. */
  readonly fewestServing?: number | undefined;
  /** Seconds for which a new Pod must be ready before the next old one stops; 0 if absent. */
  readonly minReadySeconds?: number | undefined;
  /** Labels of the Deployment and its Pods. */
  readonly labels: Readonly<Record<string, string>>;
  /** Additional labels of the Deployment alone, whose change restarts no daemon; none if absent. */
  readonly ownLabels?: Readonly<Record<string, string>>;
  /** Additional labels of its Pods and of its selector; none if absent. */
  readonly podLabels?: Readonly<Record<string, string>>;
  readonly selector?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  /** The spec's settings for daemons of its type. */
  readonly settings: ComponentSettings;
  /**
   * The daemon sizes its caches by its memory limit, so it must not take the node's memory for the
   * limit; false if absent.
   */
  readonly aimsAtItsLimit?: true;
  readonly probes: ProbeChanges;
  /** Placement and service account of its Pod, among others. */
  readonly pod: Omit<PodSpec, "containers" | "volumes">;
  /**
   * The flag that passes the daemon its address in the Pod network; if absent, the daemon finds its
   * address itself.
   */
  readonly addressFlag?: "--public-addr" | "--public-bind-addr";
  /** The shell script that prepares the container and then executes the daemon. */
  readonly script: string;
  /**
   * While the container has this file, its daemon does not run and the probes succeed; none if
   * absent.
   */
  readonly restFile?: string;
  /** `env`, `volumeMounts` and `volumes` follow those that every daemon has. */
  readonly container: Pick<
    Container,
    "args" | "env" | "lifecycle" | "ports" | "securityContext" | "volumeMounts"
  >;
  readonly volumes: readonly Volume[];
}

/** The strategy of a Deployment with `instances`. */
function rollingStrategy({ instances = 1, startsFirst, fewestServing = instances }: DaemonParts) {
  const rollingUpdate = startsFirst
    ? { maxSurge: 1, maxUnavailable: 0 }
    : { maxSurge: 0, maxUnavailable: Math.max(1, instances - fewestServing) };
  return { type: "RollingUpdate", rollingUpdate };
}

/**
 * A daemon's Deployment: one Pod with one container, which never runs at the same time as its
 * successor, unless it has `instances`.
 *
 * @example daemonDeployment(context, { type: mdsType, id: "myfs-a", name: "rook-ceph-mds-myfs-a", image, labels, settings, … })
 */
export function daemonDeployment(context: DaemonContext, parts: DaemonParts): Named<Deployment> {
  const { type, id, image, labels, settings, container } = parts;
  const { hostNetwork, attachments } = context.spec.network;
  // a mon stays behind its Service, which leads to the Pod network
  const { addressFlag } =
    hostNetwork || (attachments.public !== undefined && parts.addressFlag === "--public-addr")
      ? {}
      : parts;
  const {
    args,
    env = [],
    lifecycle,
    ports,
    // Kubernetes refuses a privileged container that forbids escalation
    securityContext = context.hostAccess?.privileged ? unconfinedSecurity : daemonSecurity,
    volumeMounts = [],
  } = container;
  const ofKey = keyAnnotations(context.keyGenerations, parts.volumes);
  // Only a rotated key pays for the login before each start. Clients need no keys for tickets.
  const awaitsCommit = keyIdAnnotation in ofKey && (type.type === "mgr" || type.type === "mds");
  const scripts = [
    openFilesScript,
    addressFlag === undefined ? "" : ownAddressScript,
    awaitsCommit ? awaitCommitScript : "",
    parts.script,
  ];
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: ownedBy(context, parts.name, {
      ...labels,
      ...parts.ownLabels,
      [cephVersionLabel]: image.label,
    }),
    spec: {
      ...(parts.replicas === undefined ? {} : { replicas: parts.replicas }),
      strategy: { type: "Recreate" },
      ...(parts.instances === undefined
        ? {}
        : { replicas: parts.instances, strategy: rollingStrategy(parts) }),
      ...(parts.minReadySeconds === undefined ? {} : { minReadySeconds: parts.minReadySeconds }),
      revisionHistoryLimit: 3,
      selector: {
        matchLabels: { ...daemonSelector(type, context.namespace, id), ...parts.selector },
      },
      template: templateOf(
        settings,
        attachedTo(context, type.type === "osd" ? ["public", "cluster"] : ["public"], {
          labels: { ...labels, ...parts.podLabels },
          annotations: {
            ...parts.annotations,
            ...ofKey,
          },
          spec: {
            ...networkOf(context),
            ...parts.pod,
            enableServiceLinks: false,
            containers: [
              {
                name: type.type,
                ...imageOf(context, image.image),
                command: ["/bin/bash", "-c", scripts.join(""), type.type],
                ...(args ? { args } : {}),
                env: [
                  ...daemonEnv(
                    image.image,
                    parts.aimsAtItsLimit !== true ||
                      settings.resources?.limits?.["memory"] !== undefined,
                  ),
                  ...(addressFlag === undefined ? [] : addressEnv(context, addressFlag)),
                  ...(awaitsCommit ? [{ name: "KEY_OWNER", value: `${type.type}.${id}` }] : []),
                  ...env,
                ],
                ...(lifecycle ? { lifecycle } : {}),
                ...(ports ? { ports } : {}),
                workingDir: "/var/log/ceph",
                ...lastMessage,
                securityContext: withHostAccess(context, securityContext),
                volumeMounts: [...daemonMounts, ...volumeMounts],
                // Rook writes empty resources into specs
                ...(Object.keys(settings.resources ?? {}).length > 0
                  ? { resources: settings.resources }
                  : {}),
                ...probesOf(type, id, parts.probes, parts.restFile),
              },
            ],
            volumes: [...daemonVolumes(context), ...parts.volumes],
          },
        }),
      ),
    },
  };
}
