import type {
  Container,
  Deployment,
  Named,
  Toleration,
  Volume,
} from "../../../library/kube/index.ts";
import type { BuiltImage } from "../../daemons/image/daemon-images.ts";
import { keyAnnotations } from "../../daemons/keys/key-record.ts";
import { appLabels, cephVersionLabel } from "../../daemons/labels.ts";
import type { DaemonContext } from "../../daemons/pod/context.ts";
import { withHostAccess } from "../../daemons/pod/host-access.ts";
import { ownedBy } from "../../daemons/pod/metadata.ts";
import { nodeObjectName } from "../../daemons/pod/node-object-name.ts";
import { imageEnv, imageOf, lastMessage, onHostNetwork } from "../../daemons/pod/pod-parts.ts";
import { serviceAccounts } from "../for-steps/names.ts";
import { type Component, podTemplate, settingsOf } from "../pods/component-settings.ts";
import { placementOf } from "../pods/placement.ts";

/** The parts of an agent's Deployment that differ between agents. */
export interface AgentParts {
  /** Value of the label `app`, with which its name starts. */
  readonly app: string;
  /** Its settings in the spec. */
  readonly component: Component;
  readonly annotations?: Record<string, string>;
  readonly hostNetwork?: boolean;
  readonly container: Pick<
    Container,
    "name" | "command" | "args" | "env" | "ports" | "securityContext" | "volumeMounts"
  >;
  readonly volumes: readonly Volume[];
}

/** Where an agent runs, and with which image. */
export interface AgentPlace {
  /** Value of the node's label kubernetes.io/hostname, and the node's name: they can differ. */
  readonly hostname: string;
  readonly nodeName: string;
  readonly image: BuiltImage;
  /**
   * Those of all daemons: with only those of its node's daemons, it would restart whenever a daemon
   * moves.
   */
  readonly tolerations: readonly Toleration[];
}

/** The Deployment of an agent: a helper that runs once on each node with daemons. */
export function agentDeployment(
  context: DaemonContext,
  place: AgentPlace,
  parts: AgentParts,
): Named<Deployment> {
  const { hostname, nodeName, image, tolerations } = place;
  const { app, component, annotations, hostNetwork = false, container, volumes } = parts;
  const ofNode = { node_name: nodeName, "kubernetes.io/hostname": hostname };
  const labels = { ...appLabels(app, context.namespace), ...ofNode };
  const { name, command, args, env, ports, volumeMounts } = container;
  // Kubernetes refuses a privileged container that forbids escalation
  const own = context.hostAccess?.privileged ? undefined : container.securityContext;
  const securityContext = context.hostAccess ? withHostAccess(context, own ?? {}) : own;
  const settings = settingsOf(context, component);
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: ownedBy(context, nodeObjectName(app, hostname), {
      ...labels,
      [cephVersionLabel]: image.label,
    }),
    spec: {
      strategy: { type: "Recreate" },
      revisionHistoryLimit: 3,
      // the same as in Rook, because a selector is immutable
      selector: { matchLabels: { app, ...ofNode } },
      template: podTemplate(context, component, {
        labels,
        annotations: { ...annotations, ...keyAnnotations(context.keyGenerations, volumes) },
        spec: {
          ...(hostNetwork ? onHostNetwork : {}),
          tolerations: distinct([...tolerationsOfSpec(context), ...tolerations]),
          nodeSelector: { "kubernetes.io/hostname": hostname },
          serviceAccountName: serviceAccounts.default,
          automountServiceAccountToken: false,
          enableServiceLinks: false,
          terminationGracePeriodSeconds: 2,
          containers: [
            {
              name,
              ...imageOf(context, image.image),
              ...(command ? { command } : {}),
              ...(args ? { args } : {}),
              env: [imageEnv(image.image), ...(env ?? [])],
              ...(ports ? { ports } : {}),
              ...lastMessage,
              ...(securityContext ? { securityContext } : {}),
              ...(volumeMounts ? { volumeMounts } : {}),
              ...(settings.resources ? { resources: settings.resources } : {}),
            },
          ],
          volumes: [...volumes],
        },
      }),
    },
  };
}

function tolerationsOfSpec(context: DaemonContext): Toleration[] {
  return (["mon", "mgr", "osd"] as const).flatMap(
    (key) => placementOf(context, key).tolerations ?? [],
  );
}

/**
 * Removes duplicate tolerations by Kubernetes' rules: field order and default values do not matter.
 */
export function distinct(tolerations: readonly Toleration[]): Toleration[] {
  const seen = new Map<string, Toleration>();
  for (const toleration of tolerations) {
    const { key = "", operator = "Equal", value = "", effect = "" } = toleration;
    const id = [key, operator, value, effect].join(" ");
    if (!seen.has(id)) seen.set(id, toleration);
  }
  return [...seen.values()];
}
