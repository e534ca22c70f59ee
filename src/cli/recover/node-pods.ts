import { serviceAccounts } from "../../daemons/names.ts";
import type { BuildContext } from "../../daemons/pod/context.ts";
import { nodeObjectName } from "../../daemons/pod/node-object-name.ts";
import { hostFolder, imageOf } from "../../daemons/pod/pod-parts.ts";
import { Pod } from "../../kube/index.ts";
import { container } from "./node-program.ts";
import { awaitNo, type RecoveryTools } from "./recovery.ts";

const app = "jackdaw-recover";

/** Seconds after which the Pods of a killed command end. */
const lifeSeconds = 12 * 3600;

/** The name of the command's Pod on a node. */
export const podOn = (hostname: string): string => nodeObjectName(app, hostname);

/** A Pod that waits for the command's requests. It is never on the host network, because it runs mons without authentication. */
function nodePod(context: BuildContext, image: string, hostname: string): Pod {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace: context.namespace, name: podOn(hostname), labels: { app } },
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

/** Starts a Pod on each of these nodes, and waits until all run. Those of a killed command may have another image or folder, so they go first. */
export async function startPods(tools: RecoveryTools, context: BuildContext, image: string, hostnames: readonly string[]): Promise<void> {
  const { kube, clock } = tools;
  const own = () => kube.list(Pod, { namespace: context.namespace, labels: { app } });
  const onThese = async () => (await own()).filter(({ metadata }) => hostnames.map(podOn).includes(metadata.name));
  await removePods(tools, context.namespace);
  await awaitNo(clock, 120, async () => sayPods(await onThese(), "of an earlier run has not ended"));
  for (const hostname of hostnames) await kube.create(Pod, nodePod(context, image, hostname));
  const waiting = async () => (await onThese()).filter(({ status }) => status?.phase !== "Running");
  await awaitNo(clock, 600, async () =>
    sayPods(await waiting(), `does not run; check that its node can pull ${image}, or name the node in --without`),
  );
}

/** Deletes the command's Pods, and does not wait for their end. */
export async function removePods({ kube }: Pick<RecoveryTools, "kube">, namespace: string): Promise<void> {
  for (const { metadata } of await kube.list(Pod, { namespace, labels: { app } }))
    await kube.delete(Pod, { namespace, name: metadata.name });
}

function sayPods([first]: readonly Pod[], what: string): string | undefined {
  return first && `Pod ${first.metadata.name} ${what}`;
}
