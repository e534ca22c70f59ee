import { serviceAccounts } from "../../daemons/names.ts";
import { nodeObjectName } from "../../daemons/pod/node-object-name.ts";
import { hostFolder, imageOf } from "../../daemons/pod/pod-parts.ts";
import { hostnameOf } from "../../daemons/pod/schedulable-nodes.ts";
import { Pod } from "../../kube/index.ts";
import { container } from "./node-program.ts";
import type { Site } from "./observe.ts";
import { awaitNo, type RecoveryOptions, type RecoveryTools } from "./recovery.ts";

/** The label `app` of the command's Pods. A dry run has its own, so that it does not disturb a recovery that it looks at. */
export const appFor = ({ isDryRun }: Pick<RecoveryOptions, "isDryRun">): string => (isDryRun ? "jackdaw-dry-run" : "jackdaw-recover");

/** Seconds after which the Pods of a killed command end. */
const lifeSeconds = 12 * 3600;

/** A Pod that waits for the command's requests. It is never on the host network, because it runs mons without authentication. */
function nodePod({ context, image }: Site, app: string, hostname: string): Pod {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace: context.namespace, name: nodeObjectName(app, hostname), labels: { app } },
    spec: {
      nodeSelector: { "kubernetes.io/hostname": hostname },
      // a store may be on any node, whatever the placement says now
      tolerations: [{ operator: "Exists" }],
      serviceAccountName: serviceAccounts.default,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      restartPolicy: "Never",
      terminationGracePeriodSeconds: 1,
      containers: [
        {
          name: container,
          ...imageOf(context, image),
          command: ["sleep", String(lifeSeconds)],
          env: [{ name: "WANTED", value: "{}" }],
          securityContext: { privileged: true, runAsUser: 0, readOnlyRootFilesystem: false },
          volumeMounts: [
            { name: "data-dir", mountPath: "/data-dir" },
            { name: "devices", mountPath: "/dev" },
            { name: "scratch", mountPath: "/scratch" },
          ],
        },
      ],
      volumes: [hostFolder("data-dir", context.spec.dataDirHostPath), hostFolder("devices", "/dev"), { name: "scratch", emptyDir: {} }],
    },
  };
}

/** Starts a Pod on each node, and waits until all run. Those of a killed command may have another image or folder, so they go first. */
export async function startPods(tools: RecoveryTools, site: Site, app: string): Promise<void> {
  const { context, image } = site;
  const hostnames = site.nodes.map(hostnameOf);
  const { kube, clock } = tools;
  const own = () => kube.list(Pod, { namespace: context.namespace, labels: { app } });
  const onThese = async () => (await own()).filter(({ metadata }) => hostnames.some((each) => nodeObjectName(app, each) === metadata.name));
  await removePods(tools, context.namespace, app);
  await awaitNo(clock, 120, async () => sayPods(await onThese(), "of an earlier run has not ended"));
  for (const hostname of hostnames) await kube.create(Pod, nodePod(site, app, hostname));
  const waiting = async () => (await onThese()).filter(({ status }) => status?.phase !== "Running");
  await awaitNo(clock, 600, async () =>
    sayPods(await waiting(), `does not run; check that its node can pull ${image}, or name the node in --without`),
  );
}

/** Deletes the command's Pods, and does not wait for their end. */
export async function removePods({ kube }: Pick<RecoveryTools, "kube">, namespace: string, app: string): Promise<void> {
  for (const { metadata } of await kube.list(Pod, { namespace, labels: { app } }))
    await kube.delete(Pod, { namespace, name: metadata.name });
}

function sayPods([first]: readonly Pod[], what: string): string | undefined {
  return first && `Pod ${first.metadata.name} ${what}`;
}
