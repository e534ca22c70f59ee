import {
  isKubeError,
  monotonicMs,
  Pod,
  type PodSpec,
  type Stored,
} from "../../../library/kube/index.ts";
import {
  asRoot,
  claimMapper,
  claimNodes,
  lvmLocks,
} from "../../../operator/cluster/for-recovery.ts";
import { named } from "../../../operator/daemons/lookups.ts";
import { serviceAccounts } from "../../../operator/daemons/names.ts";
import { nodeObjectName } from "../../../operator/daemons/pod/node-object-name.ts";
import { hostFolder, imageOf } from "../../../operator/daemons/pod/pod-parts.ts";
import { hostnameOf } from "../../../operator/daemons/pod/schedulable-nodes.ts";
import { lacksImage } from "../../../operator/daemons/trouble/pod-trouble.ts";
import { claimsIn, observeDeletedClaims } from "../../cluster/deletions.ts";
import { awaitPod } from "../../waiting/await-pod.ts";
import { container } from "./node-program.ts";
import type { Site } from "./observe.ts";
import { hostnameLabel, type Place } from "./places.ts";
import {
  type RecoveryOptions,
  type RecoveryTools,
  refusalFor,
  waitUntilClear,
} from "./recovery.ts";

const dryRun = "jackdaw-dry-run";

/**
 * The label `app` of the command's Pods. A dry run has its own, so that it does not disturb a
 * recovery that it looks at.
 */
export const appFor = ({ isDryRun }: Pick<RecoveryOptions, "isDryRun">): string =>
  isDryRun ? dryRun : "jackdaw-recover";

/** The name of the Pod for a place. */
export const podName = (app: string, place: string): string =>
  nodeObjectName(app, place.replace("/", "."));

/**
 * Seconds after which the Pods of a killed command end. A recovery waits for its user, and a rebuild
 * reads all OSDs. A dry run does neither.
 */
const lifeSeconds = (app: string): number => (app === dryRun ? 1800 : 12 * 3600);

/**
 * Decrypted views appear only in the node's /dev, and a container that mounts that gets the devices
 * of claims only as copies.
 */
const claimsMount = { name: claimNodes.name, mountPath: "/claims" } as const;

/**
 * A Pod that waits for the command's requests. It is never on the host network, because it runs
 * mons without authentication.
 */
function podFor(
  site: Site,
  app: string,
  place: Place,
  priority: Pick<PodSpec, "priorityClassName">,
): Pod {
  const { context, image } = site;
  const { claims, mon, views = [] } = place;
  const volumes = claims.map((claimName, index) => ({
    name: `claim-${index}`,
    persistentVolumeClaim: { claimName },
  }));
  const devices = Object.fromEntries(
    views.map((view, index) => [view, `${claimsMount.mountPath}/claim-${index}`]),
  );
  const wanted = claims.length === 0 ? {} : { claim: { mon, devices } };
  const volumeDevices = views.map((_, index) => ({
    name: `claim-${index}`,
    devicePath: `/claim-devices/claim-${index}`,
  }));
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace: context.namespace, name: podName(app, place.name), labels: { app } },
    spec: {
      ...schedulingOf(site, place),
      ...priority,
      // a store may be on any node, whatever the placement says now
      tolerations: [{ operator: "Exists" }],
      serviceAccountName: serviceAccounts.default,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      restartPolicy: "Never",
      terminationGracePeriodSeconds: 1,
      initContainers: views.length === 0 ? [] : [claimMapper(context, image, volumeDevices)],
      containers: [
        {
          name: container,
          ...imageOf(context, image),
          securityContext: asRoot,
          command: ["sleep", String(lifeSeconds(app))],
          env: [{ name: "WANTED", value: JSON.stringify(wanted) }],
          volumeMounts: [
            { name: "data-dir", mountPath: "/data-dir" },
            ...(mon === undefined
              ? [{ name: "devices", mountPath: "/dev" }]
              : [{ name: "claim-0", mountPath: "/mon-claim" }]),
            ...(claims.length === 0 ? [lvmLocks.mount] : [claimsMount]),
            { name: "scratch", mountPath: "/scratch" },
          ],
        },
      ],
      volumes: [
        hostFolder("data-dir", context.spec.dataDirHostPath),
        hostFolder("devices", "/dev"),
        lvmLocks.volume,
        { name: "scratch", emptyDir: {} },
        claimNodes,
        ...volumes,
      ],
    },
  };
}

/**
 * A claim that no Pod uses goes to a node that takes mons if its volume allows it: a copy of its
 * store may become a mon there.
 */
function schedulingOf(
  { nodes, monNodes }: Site,
  { hostname }: Place,
): Pick<PodSpec, "nodeSelector" | "affinity"> {
  if (hostname !== undefined) return { nodeSelector: { [hostnameLabel]: hostname } };
  const among = (values: readonly string[]) => ({
    matchExpressions: [{ key: hostnameLabel, operator: "In", values: [...values] }],
  });
  const nodeAffinity = {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [among(nodes.map(hostnameOf))],
    },
    preferredDuringSchedulingIgnoredDuringExecution:
      monNodes.length === 0 ? [] : [{ weight: 100, preference: among(monNodes) }],
  };
  return { affinity: { nodeAffinity } };
}

/**
 * Starts a Pod for each place, and waits until all run. Those of a killed command may have another
 * image or folder, so they go first. Resolves to a function that gives the hostname of the node
 * with a place's Pod.
 */
export async function startPods(
  tools: RecoveryTools,
  site: Site,
  app: string,
): Promise<(place: string) => string> {
  const { context, image, places, nodes } = site;
  const { kube, clock } = tools;
  // a kubelet whose disk is full admits only critical Pods; but those preempt others on a full
  // node, which a dry run must not
  const priority = app === dryRun ? {} : { priorityClassName: "system-node-critical" };
  const ofDryRun =
    app === dryRun
      ? "; only without --dry-run does it get the priority for a full node or disk"
      : "";
  const orWithout = (place: string) => `or continue with --without ${place}${ofDryRun}`;
  await removePods(tools, context.namespace, app);
  await waitUntilClear(clock, 120, async () => {
    const left = await kube.list(Pod, { namespace: context.namespace, labels: { app } });
    const name = places.find((place) => named(left, podName(app, place.name)).length > 0)?.name;
    return (
      name &&
      `Pod ${podName(app, name)} of an earlier run has not ended; check its node, ${orWithout(name)}`
    );
  });
  const pods = new Map<string, Stored<Pod>>();
  for (const place of places) {
    const create = (wanted = {}) => kube.create(Pod, podFor(site, app, place, wanted));
    // a quota or a policy may keep the class from this namespace
    const pod = await create(priority).catch((error: unknown) =>
      isKubeError(error, "forbidden", "invalid") ? create() : Promise.reject(error),
    );
    pods.set(place.name, pod);
  }
  const patience = { timeoutMs: 600_000, schedulingMs: 60_000, since: monotonicMs(clock) };
  const failures: string[] = [];
  for (const [place, pod] of pods) {
    const start = await awaitPod({ ...tools, ...patience }, pod);
    pods.set(place, start.pod);
    if (start.state !== "running")
      failures.push(`${explainFailure(start.pod, start.why, image)}, ${orWithout(place)}`);
  }
  if (failures.length > 0) throw refusalFor(failures);
  return (place) => {
    const [node] = named(nodes, pods.get(place)?.spec?.nodeName);
    return node === undefined ? place : hostnameOf(node);
  };
}

function explainFailure(pod: Stored<Pod>, why: string, image: string): string {
  const { name } = pod.metadata;
  const { phase, reason } = pod.status ?? {};
  if (phase === "Failed")
    return `Pod ${name} has failed (${reason ? `${reason}: ` : ""}${why}); repair its node`;
  if (pod.spec?.nodeName === undefined)
    return `Pod ${name} finds no node (${why}); bring back the node of its volume`;
  const remedy = lacksImage(pod) ? `check that its node can pull ${image}` : "repair its node";
  return `Pod ${name} does not run (${why}); ${remedy}`;
}

/**
 * Deletes the command's Pods, and does not wait for their end. It leaves those that may be the last
 * to keep a deleted claim.
 */
export async function removePods(
  { kube }: Pick<RecoveryTools, "kube">,
  namespace: string,
  app: string,
): Promise<void> {
  const endangered = (await observeDeletedClaims(kube, namespace)).endangered.map(
    ({ metadata }) => metadata.name,
  );
  for (const { metadata, spec } of await kube.list(Pod, { namespace, labels: { app } }))
    if (!claimsIn(spec).some((claim) => endangered.includes(claim)))
      await kube.delete(Pod, { namespace, name: metadata.name });
}
