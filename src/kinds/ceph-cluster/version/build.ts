import { appLabels } from "../../../daemons/labels.ts";
import type { BuildContext } from "../../../daemons/pod/context.ts";
import { leaveLostNode } from "../../../daemons/pod/leave-lost-node.ts";
import { ownedBy } from "../../../daemons/pod/metadata.ts";
import { imageEnv, imageOf, lastMessage } from "../../../daemons/pod/pod-parts.ts";
import type { Job } from "../../../kube/index.ts";
import { apps, names, serviceAccounts } from "../pass/names.ts";
import { podTemplate, settingsOf } from "../pods/component-settings.ts";
import { placementOf } from "../pods/placement.ts";
import versionScript from "./version.sh";

/** The Job that detects the Ceph version in the wanted image; its Pod's termination message contains the result. */
export function versionJob(context: BuildContext): Job {
  const labels = appLabels(apps.version, context.namespace);
  const settings = settingsOf(context, "cmdreporter");
  const { tolerations, affinity } = placementOf(context, "mon");
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: ownedBy(context, names.versionJob, labels),
    spec: {
      backoffLimit: 0,
      template: podTemplate(context, "cmdreporter", {
        labels,
        spec: {
          tolerations: leaveLostNode(tolerations),
          ...(affinity?.nodeAffinity ? { affinity: { nodeAffinity: affinity.nodeAffinity } } : {}),
          serviceAccountName: serviceAccounts.reporter,
          automountServiceAccountToken: false,
          enableServiceLinks: false,
          restartPolicy: "Never",
          containers: [
            {
              name: "cmd-reporter",
              ...imageOf(context, context.spec.image),
              command: ["/bin/bash", "-c", versionScript],
              env: [imageEnv(context.spec.image)],
              ...lastMessage,
              ...(settings.resources ? { resources: settings.resources } : {}),
            },
          ],
        },
      }),
    },
  };
}
