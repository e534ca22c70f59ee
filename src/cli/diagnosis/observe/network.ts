import { Lease, NetworkPolicy, Pod, Service, type Stored } from "../../../library/kube/index.ts";
import type { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { unlessKubeError } from "../../../operator/api/if-installed.ts";
import { apps } from "../../../operator/cluster/for-commands.ts";
import { isOfDriver } from "../../../operator/csi/observe/drivers.ts";
import { labelled } from "../../../operator/daemons/lookups.ts";
import { hasEnded, isReady, readySince } from "../../../operator/daemons/pod/pods.ts";
import { remedyFor } from "../../../operator/daemons/trouble/last-words.ts";
import type { Look } from "../../cluster/look.ts";
import { errorsIn, logOf, mostRead } from "../../logs/logs.ts";
import { isWellUnderRook } from "../rook/status.ts";
import { type CephAnswer, isMissed } from "./ask-ceph.ts";

/**
 * What may keep Ceph's Pods from reaching each other. It only explains other problems, so a missing
 * right is no gap.
 */
export interface Network {
  /** The mons that have run for some minutes, that Ceph misses, and whose logs have their state. */
  readonly mons: readonly {
    readonly name: string;
    readonly state: string;
    readonly epoch: number;
    /** Whether it has been in an election in each of the last three minutes. */
    readonly keepsElecting: boolean;
  }[];
  /** How many mons that Ceph misses log that they are looking for the others. */
  readonly probing: number;
  /** Whether a mon that Ceph misses logs an error with a known remedy. */
  readonly hasKnownError: boolean;
  /** The Leases of the nodes, which each kubelet renews every 10 s. */
  readonly leases: readonly Stored<Lease>[];
  /** Those of the mons; undefined if they were not read. */
  readonly services?: readonly Service[] | undefined;
  readonly policies: readonly Stored<NetworkPolicy>[];
  /** The Pods of kube-proxy and of CNI plugins that have not been ready for some minutes. */
  readonly agents: readonly Stored<Pod>[];
}

/** Milliseconds within which a mon joins a quorum, and the operator notices it. */
export const joiningMs = 300_000;
const agentApps: readonly string[] = [
  "kube-proxy",
  "calico-node",
  "cilium",
  "canal",
  "flannel",
  "kube-router",
];

/** The error of the operator's last question to Ceph; undefined if it has got an answer. */
export const errorOf = (cluster: CephCluster | undefined) =>
  cluster?.status?.ceph?.details?.["error"]?.message;

/** A cluster that is well costs no request. */
export async function observeNetwork(
  look: Look,
  {
    ceph,
    cluster,
    pods,
  }: Readonly<{
    ceph: CephAnswer;
    cluster: Stored<CephCluster> | undefined;
    pods: readonly Stored<Pod>[];
  }>,
): Promise<Network> {
  const { kube, namespace } = look;
  const lasts = (pod: Pod) => look.clock.now() - readySince(pod) >= joiningMs;
  const idOf = (pod: Pod) => pod.metadata.labels?.["ceph_daemon_id"] ?? "";
  const missed = labelled(pods, "app", apps.mon).filter(
    (pod) => isReady(pod) && isMissed(ceph, undefined, "mon", idOf(pod)),
  );
  const leases = await observeLeases(look, ceph);
  const isWell =
    missed.length === 0 &&
    (cluster === undefined || isWellUnderRook(cluster)) &&
    errorOf(cluster) === undefined;
  if (isWell)
    return { mons: [], probing: 0, hasKnownError: false, leases, policies: [], agents: [] };
  const ask = async (pod: Stored<Pod>) => {
    const log = await logOf(look, { pod, name: pod.spec?.containers[0]?.name ?? "" });
    return { pod, name: `mon ${idOf(pod)} on ${pod.spec?.nodeName}`, log };
  };
  const [logs, services, policies = [], agents = []] = await Promise.all([
    Promise.all(missed.slice(0, mostRead).map(ask)),
    missed.length === 0
      ? undefined
      : unlessKubeError(kube.list(Service, { namespace, labels: { app: apps.mon } })),
    unlessKubeError(kube.list(NetworkPolicy, { namespace })),
    unlessKubeError(
      kube.list(Pod, { expressions: [{ key: "k8s-app", operator: "In", values: agentApps }] }),
    ),
  ]);
  return {
    mons: logs.flatMap(({ pod, name, log }) => {
      const found = lasts(pod) ? stateOfMon(log) : undefined;
      if (found === undefined) return [];
      return { ...found, name, keepsElecting: keepsElecting(log, look.clock.now()) };
    }),
    probing: logs.filter(({ log }) => stateOfMon(log)?.state === "probing").length,
    hasKnownError: logs.some(({ log }) => errorsIn(log).some((line) => remedyFor(line))),
    leases,
    services,
    // those of ceph-csi-operator select only the drivers' Pods
    policies: policies.filter((policy) => !isOfDriver(policy)),
    agents: agents.filter((pod) => isAgent(pod) && !isReady(pod) && !hasEnded(pod) && lasts(pod)),
  };
}

/**
 * The state that a mon has last logged, and the epoch of its monmap, or 0 if that line lacks it.
 */
function stateOfMon(log: readonly string[]): { state: string; epoch: number } | undefined {
  const pattern = / mon\.[\w-]+@-?\d+\((probing|synchronizing|electing|leader|peon)\)(?: e(\d+))?/g;
  const [, state, epoch = 0] = [...log.join("\n").matchAll(pattern)].at(-1) ?? [];
  return state === undefined ? undefined : { state, epoch: Number(epoch) };
}

function keepsElecting(log: readonly string[], now: number): boolean {
  const minutesAgo = log
    .flatMap((line) => /(\d{4}-\d\d-\d\dT\S+) .* mon\.\S+\(electing\)/.exec(line)?.[1] ?? [])
    .map((time) => Math.floor((now - Date.parse(time)) / 60_000));
  return [0, 1, 2].every((minute) => minutesAgo.includes(minute));
}

/** Costs a request only if Ceph misses a mon or an OSD. */
async function observeLeases({ kube }: Look, ceph: CephAnswer): Promise<Network["leases"]> {
  if (ceph.type !== "answered") return [];
  const { quorum, monmap, osdmap } = ceph.health.status;
  const hasAll = quorum.length === monmap.num_mons && osdmap.num_up_osds === osdmap.num_osds;
  if (hasAll) return [];
  return (await unlessKubeError(kube.list(Lease, { namespace: "kube-node-lease" }))) ?? [];
}

/** Any tenant can give a Pod the label of a CNI plugin. */
function isAgent({ metadata, spec }: Pod): boolean {
  return (
    spec?.hostNetwork === true &&
    metadata.ownerReferences?.some(({ kind }) => kind === "DaemonSet") === true
  );
}
