import type { KubeObject, PersistentVolume } from "../../../library/kube/index.ts";
import { nfsApp } from "../../../operator/api/ceph-nfs/ceph-nfs.ts";
import { appOf } from "../../../operator/daemons/labels.ts";
import { isNodeReady } from "../../../operator/daemons/pod/schedulable-nodes.ts";
import { sayHelp } from "../../../operator/daemons/trouble/advice.ts";
import { counted, plural, sayObjects } from "../../../operator/text.ts";
import { explainDeletedClaims } from "../../cluster/deletions.ts";
import { operatorName } from "../../cluster/operator.ts";
import { newLacks, type Plan, shutdownTaint, type Use, type User } from "./decide.ts";
import type { Clients } from "./decide-unmounted.ts";
import type { Home, Seen } from "./observe.ts";
import type { Client } from "./observe-clients.ts";

const pathOf = ({ metadata: { namespace, name } }: KubeObject) =>
  namespace === undefined ? `${name}` : `${namespace}/${name}`;
const claimOf = (volume: PersistentVolume) =>
  pathOf({ ...volume, metadata: volume.spec?.claimRef ?? volume.metadata });

/** `Pod a/b`, `nodes a and b`. */
export function sayAll(noun: string, objects: readonly KubeObject[]): string {
  return `${plural(objects.length, noun)} ${sayObjects(objects.map(pathOf).sort())}`;
}

const ofLacks: Readonly<Record<string, string>> = { mgr: "an active mgr", pgs: "active PGs" };

/** What the Ceph of a namespace lacks. */
export function sayLacks({ namespace }: Home, lacks: readonly string[]): string {
  return `Ceph in ${namespace} is missing ${sayObjects(lacks.map((lack) => ofLacks[lack] ?? lack.replace(/^fs\./, "an MDS for ")))}`;
}

export const saySilent = ({ namespace }: Home, words: string): string =>
  `Ceph in ${namespace} does not answer: ${words}`;

/** What the command will do, and what it cannot. */
export function explainPlan({ clusters, nodes, pods, knowsServices }: Seen, plan: Plan): string[] {
  const toCordon = plan.open.filter(({ spec }) => spec?.unschedulable !== true);
  const steps = [
    `make the operator leave Ceph in ${sayObjects(clusters.map(({ namespace }) => namespace))} alone`,
    ...plan.withoutNoout.map(({ namespace }) => `set noout for Ceph in ${namespace}`),
    ...(toCordon.length === 0 ? [] : [`cordon ${sayAll("node", toCordon)}`]),
    ...(plan.tolerant.length === 0
      ? []
      : [
          `taint all nodes with ${shutdownTaint.key}, because a cordon does not keep off ${sayAll("Pod", plan.tolerant)}`,
        ]),
    ...(plan.leaving.length === 0
      ? []
      : [`evict ${counted(plan.leaving.length, "Pod")} with volumes of Ceph:`]),
  ];
  const lost = nodes.filter((node) => !isNodeReady(node));
  const notes = [
    ...clusters.flatMap((cluster) => {
      const { state, namespace } = cluster;
      if (state.type === "elsewhere")
        return `Ceph in ${namespace} has no mons on these nodes: only Kubernetes can tell what is unmounted`;
      if (state.type === "silent") return saySilent(cluster, state.words);
      const lacks = newLacks(state.lacks, undefined);
      return lacks.length === 0 ? [] : sayLacks(cluster, lacks);
    }),
    ...(lost.length === 0
      ? []
      : [
          `the command can stop no Pod on ${sayAll("node", lost)}, which Kubernetes shows as not ready`,
        ]),
    ...(pods.some((pod) => appOf(pod) === nfsApp)
      ? [
          "Ceph does not know the clients of its NFS servers: stop those outside Kubernetes yourself",
        ]
      : []),
    ...(plan.deferred.length === 0
      ? []
      : [
          `the command evicts ${sayAll("Pod", plan.deferred)} last, because other Pods mount NFS from there`,
        ]),
    ...(knowsServices
      ? []
      : [
          "without the permission to list all Services, the command cannot find applications that export a volume by NFS: stop their clients yourself",
        ]),
    ...explainStaying(plan.users),
    ...explainClaims(clusters),
    ...clusters.flatMap(({ namespace, hazards }) =>
      hazards.map(({ message }) => `in namespace ${namespace}, ${message}`),
    ),
  ];
  return [
    "The shutdown will:",
    ...steps.map((step) => `  - ${step}`),
    ...plan.leaving.map((pod) => `      ${pathOf(pod)}`).sort(),
    "  - wait until all volumes are unmounted",
    ...notes.map((note) => `Note: ${note}.`),
  ];
}

/** The note on webhooks that must answer before a node can be uncordoned. */
export function explainWebhooks(webhooks: readonly string[]): string[] {
  if (webhooks.length === 0) return [];
  return [
    `Note: no node can be uncordoned while ${plural(webhooks.length, "webhook")} ${sayObjects(webhooks, 10)} cannot answer, and the cordon may keep the Pods of a webhook from starting; let them tolerate every taint, or set failurePolicy to Ignore until the start has ended.`,
  ];
}

/** The Pods that only a flag lets go. */
export function explainObstacles({
  unowned,
  budgets,
}: Pick<Plan, "unowned" | "budgets">): string[] {
  return [
    ...(unowned.length === 0
      ? []
      : [
          `no controller would create ${sayAll("Pod", unowned)} again; to end them permanently, add --force`,
        ]),
    ...(budgets.length === 0
      ? []
      : [
          `${sayAll("PodDisruptionBudget", budgets)} would refuse evictions; to delete such Pods instead, add --ignore-budgets`,
        ]),
  ];
}

/** The Pods whose volumes stay mounted. */
export function explainStaying(users: readonly User[]): string[] {
  const say = (why: User["stays"], words: string) => {
    const pods = users.filter(({ stays }) => stays === why).map(({ pod }) => pod);
    return pods.length === 0
      ? []
      : [`the volumes of ${sayAll("Pod", pods)} remain mounted: ${words}`];
  };
  return [
    ...say(
      "returns",
      "neither a cordon nor a taint keeps such a Pod off its node, so stop its controller yourself",
    ),
    ...say(
      "daemon",
      "such a Pod is a daemon of Ceph itself, so switch its node off before those of the Ceph that it uses",
    ),
  ];
}

/** What a power-off does to the deleted claims of mons and OSDs. */
export function explainClaims(clusters: Seen["clusters"]): string[] {
  return clusters.flatMap(({ claims: { deleted, endangered } }) => {
    const { what, help } = explainDeletedClaims(deleted, endangered);
    return deleted.length === 0 ? [] : `${what}; ${sayHelp(help)}`;
  });
}

/** The volumes that kubelets still have, by node. */
export function explainUses(uses: readonly Use[]): string[] {
  return [...Map.groupBy(uses, ({ node }) => node)].map(([node, own]) => {
    const claims = sayObjects(own.map(({ volume }) => claimOf(volume)).sort());
    return `node ${pathOf(node)} ${isNodeReady(node) ? "has not unmounted" : "is not ready, and may still have"} ${claims}`;
  });
}

/**
 * The Pods without a PersistentVolume that have not ended. Only their end shows that the kubelet
 * has unmounted NFS.
 */
export function explainNfsUsers(users: readonly User[]): string[] {
  const pods = users
    .filter(({ volumes, stays }) => volumes.length === 0 && stays === undefined)
    .map(({ pod }) => pod);
  return pods.length === 0 ? [] : [`NFS is still mounted for ${sayAll("Pod", pods)}`];
}

/** The mounts that Ceph still sees. */
export function explainMounts(mounts: Clients["mounts"]): string[] {
  const all = mounts.map(
    ({ client, node }) =>
      `${client.volumes.map(claimOf).join()} on ${node === undefined ? client.ip : pathOf(node)}`,
  );
  return all.length === 0 ? [] : [`Ceph still has a client for ${sayObjects(all.sort())}`];
}

/** The clients that the command has not stopped, by address. */
export function explainOthers(others: readonly Client[]): string[] {
  const lines = [...Map.groupBy(others, ({ ip }) => ip)].map(([ip, own]) => {
    const hostname = own.find((client) => client.hostname)?.hostname;
    return `  ${ip}${hostname === undefined ? "" : ` (${hostname})`}: ${sayObjects([...new Set(own.map(({ what }) => what))])}`;
  });
  return lines.length === 0
    ? []
    : [
        "Other clients still use Ceph, and will hang while it is off. Stop them first:",
        ...lines.sort(),
      ];
}

/** For clusters whose status does not show the shutdown. */
export function explainUnconfirmed({ pods }: Seen, homes: readonly Home[]): string[] {
  const [first] = homes;
  if (first === undefined) return [];
  const namespace =
    pods.find((pod) => appOf(pod) === operatorName)?.metadata.namespace ?? first.namespace;
  return [
    `No operator has confirmed the shutdown in ${sayObjects(homes.map((home) => home.namespace))}. Rook's and older ones ignore it, and replace a mon whose node comes back 10 minutes late. Stop such an operator until the start has ended:`,
    `  kubectl -n ${namespace} scale deployment ${operatorName} --replicas=0`,
  ];
}
