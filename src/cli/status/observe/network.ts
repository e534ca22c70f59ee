import type { CephCluster } from "../../../api/ceph-cluster/ceph-cluster.ts";
import { unlessKubeError } from "../../../api/if-installed.ts";
import { labelled } from "../../../daemons/lookups.ts";
import { hasEnded, isReady, readySince } from "../../../daemons/pod/pods.ts";
import { apps } from "../../../kinds/ceph-cluster/for-commands.ts";
import { NetworkPolicy, Pod, Service, type Stored } from "../../../kube/index.ts";
import type { Look } from "../look.ts";
import { isWellUnderRook } from "../rook/status.ts";
import type { CephAnswer } from "./ask-ceph.ts";
import { isMissed } from "./complaints.ts";
import { mostRead, stateOfMon } from "./logs.ts";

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
  }[];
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
  const isWell =
    missed.length === 0 &&
    (cluster === undefined || isWellUnderRook(cluster)) &&
    errorOf(cluster) === undefined;
  if (isWell) return { mons: [], policies: [], agents: [] };
  const ask = async (pod: Stored<Pod>) => {
    const found = await stateOfMon(look, pod);
    return found === undefined
      ? []
      : [{ ...found, name: `mon ${idOf(pod)} on ${pod.spec?.nodeName}` }];
  };
  const [mons, services, policies = [], agents = []] = await Promise.all([
    Promise.all(missed.filter(lasts).slice(0, mostRead).map(ask)),
    missed.length === 0
      ? undefined
      : unlessKubeError(kube.list(Service, { namespace, labels: { app: apps.mon } })),
    unlessKubeError(kube.list(NetworkPolicy, { namespace })),
    unlessKubeError(
      kube.list(Pod, { expressions: [{ key: "k8s-app", operator: "In", values: agentApps }] }),
    ),
  ]);
  return {
    mons: mons.flat(),
    services,
    policies,
    agents: agents.filter((pod) => isAgent(pod) && !isReady(pod) && !hasEnded(pod) && lasts(pod)),
  };
}

/** Any tenant can give a Pod the label of a CNI plugin. */
function isAgent({ metadata, spec }: Pod): boolean {
  return (
    spec?.hostNetwork === true &&
    metadata.ownerReferences?.some(({ kind }) => kind === "DaemonSet") === true
  );
}
