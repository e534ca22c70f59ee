import { appLabels } from "../../../daemons/labels.ts";
import type { BuildContext } from "../../../daemons/pod/context.ts";
import { jobContainers } from "../../../daemons/pod/job-container.ts";
import { leaveLostNode } from "../../../daemons/pod/leave-lost-node.ts";
import { ownedBy } from "../../../daemons/pod/metadata.ts";
import { nodeObjectName } from "../../../daemons/pod/node-object-name.ts";
import { daemonSecurity, imageEnv, imageOf, lastMessage } from "../../../daemons/pod/pod-parts.ts";
import type { Affinity, Job, Named } from "../../../kube/index.ts";
import { apps, names, serviceAccounts } from "../pass/names.ts";
import { podTemplate, settingsOf } from "../pods/component-settings.ts";
import { placementOf } from "../pods/placement.ts";
import versionScript from "./version.sh";

/**
 * The operator's image is built on Ceph's, so the operator's node may not need to pull it. The term
 * names no node, so the Job stays the same when the operator moves. It names no other namespace
 * either, because a ResourceQuota can refuse Pods with such terms.
 */
const nearOperator: Readonly<NonNullable<Affinity["podAffinity"]>> = {
  preferredDuringSchedulingIgnoredDuringExecution: [
    {
      weight: 100,
      podAffinityTerm: {
        labelSelector: { matchLabels: { app: "rook-ceph-operator" } },
        topologyKey: "kubernetes.io/hostname",
      },
    },
  ],
};

/**
 * The Job that detects the Ceph version in the wanted image, on this node or where a mon may run.
 * Its Pod's termination message has the result.
 */
export function versionJob(context: BuildContext, hostname?: string): Named<Job> {
  const labels = appLabels(apps.version, context.namespace);
  const given = settingsOf(context, "cmdreporter").resources;
  // the daemons may have left little room on their node
  const resources =
    hostname === undefined
      ? given
      : given && { ...given, requests: { ...given.requests, cpu: "10m", memory: "16Mi" } };
  const { tolerations, affinity } = placementOf(context, "mon");
  const nearMons = {
    tolerations: leaveLostNode(tolerations),
    affinity: {
      ...(affinity?.nodeAffinity && { nodeAffinity: affinity.nodeAffinity }),
      podAffinity: nearOperator,
    },
  };
  // a node with daemons may be cordoned, or have taints that only its own daemons tolerate
  const place =
    hostname === undefined
      ? nearMons
      : {
          nodeSelector: { "kubernetes.io/hostname": hostname },
          tolerations: [{ operator: "Exists" }],
        };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: ownedBy(
      context,
      hostname === undefined ? names.versionJob : nodeObjectName(names.versionJob, hostname),
      labels,
    ),
    spec: {
      backoffLimit: 0,
      template: podTemplate(context, "cmdreporter", {
        labels,
        spec: {
          ...place,
          serviceAccountName: serviceAccounts.reporter,
          automountServiceAccountToken: false,
          enableServiceLinks: false,
          restartPolicy: "Never",
          containers: [
            {
              name: jobContainers.version,
              ...imageOf(context, context.spec.image),
              command: ["/bin/bash", "-c", versionScript],
              env: [imageEnv(context.spec.image)],
              ...lastMessage,
              securityContext: daemonSecurity,
              ...(resources && { resources }),
            },
          ],
        },
      }),
    },
  };
}
