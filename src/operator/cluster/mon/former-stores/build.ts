import type { Job, Named } from "../../../../library/kube/index.ts";
import { appLabels } from "../../../daemons/labels.ts";
import type { BuildContext } from "../../../daemons/pod/context.ts";
import { withHostAccess } from "../../../daemons/pod/host-access.ts";
import { jobContainers } from "../../../daemons/pod/job-container.ts";
import { ownedBy } from "../../../daemons/pod/metadata.ts";
import { nodeObjectName } from "../../../daemons/pod/node-object-name.ts";
import {
  daemonSecurity,
  hostFolder,
  imageEnv,
  imageOf,
  lastMessage,
  unconfinedSecurity,
} from "../../../daemons/pod/pod-parts.ts";
import { lazyProgram } from "../../../scripts/python-program.ts";
import { parseJson } from "../../../text.ts";
import { apps, serviceAccounts } from "../../for-steps/names.ts";
import { podTemplate, settingsOf } from "../../pods/component-settings.ts";

/** What remove_stores.py gets in the variable WANTED. */
export interface StoreRemoval {
  readonly fsid: string;
  readonly mons: readonly string[];
  /** Seconds since 1970, after which the program removes nothing. */
  readonly validUntil: number;
}

/** Seconds after which Kubernetes ends a Job, which may first have to pull the image. */
const deadlineSeconds = 900;

const program = lazyProgram("remove_stores");

/** The name of a node's Job. */
export function removalName(hostname: string): string {
  return nodeObjectName(apps.storeRemoval, hostname);
}

/**
 * The Job that removes the stores of former mons from a node. It has the access of a mon to the
 * node, but no key: a kubelet may read the Secrets of all its Pods, also of those that have ended.
 */
export function storeRemovalJob(
  context: BuildContext,
  { hostname, image }: { readonly hostname: string; readonly image: string },
  wanted: StoreRemoval,
): Named<Job> {
  const labels = appLabels(apps.storeRemoval, context.namespace);
  const { resources } = settingsOf(context, "cmdreporter");
  const security = context.hostAccess?.privileged ? unconfinedSecurity : daemonSecurity;
  const container = {
    name: jobContainers.storeRemoval,
    ...imageOf(context, image),
    command: ["python3", "-c", program()],
    env: [imageEnv(image), { name: "WANTED", value: JSON.stringify(wanted) }],
    ...lastMessage,
    securityContext: withHostAccess(context, security),
    volumeMounts: [{ name: "data-dir", mountPath: "/data-dir" }],
    ...(resources && { resources }),
  };
  const spec = {
    nodeSelector: { "kubernetes.io/hostname": hostname },
    // the node may be cordoned, or have taints that only its own daemons tolerate
    tolerations: [{ operator: "Exists" }],
    serviceAccountName: serviceAccounts.default,
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    restartPolicy: "Never",
    containers: [container],
    volumes: [hostFolder("data-dir", context.spec.dataDirHostPath)],
  };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: ownedBy(context, removalName(hostname), labels),
    spec: {
      backoffLimit: 0,
      activeDeadlineSeconds: deadlineSeconds,
      template: podTemplate(context, "cmdreporter", { labels, spec }),
    },
  };
}

/** Whether a Job has been asked for the stores of all these mons. */
export function coversMons({ spec }: Job, fsid: string, mons: readonly string[]): boolean {
  const variables = spec?.template.spec?.containers.flatMap(({ env = [] }) => env);
  const text = variables?.find(({ name }) => name === "WANTED")?.value ?? "";
  const asked = parseJson(text) as Partial<StoreRemoval> | undefined;
  return asked?.fsid === fsid && mons.every((id) => asked.mons?.includes(id) === true);
}
