import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { unlessKubeError } from "../../api/if-installed.ts";
import { command, sayCommand } from "../../daemons/diagnosis/advice.ts";
import { operatorNamespaceLabel } from "../../daemons/labels.ts";
import { apps, names } from "../../daemons/names.ts";
import { operatorNamespaceOfMons } from "../../daemons/operator-namespace.ts";
import { timeOf } from "../../daemons/pod/pods.ts";
import { Deployment, Lease } from "../../kube/index.ts";
import type { OperatorDependencies } from "../dependencies.ts";

/**
 * Milliseconds after its last renewal for which a Lease counts as held. An operator releases its
 * Lease when it stops, and must not lose its clusters each time that it restarts.
 */
const heldMs = 120_000;

/**
 * The namespace of another operator that runs the cluster of `namespace`; undefined if this
 * operator may work on it. Each operator writes its namespace into the daemons' Pods, so two
 * operators would restart the daemons for ever.
 *
 * 1. The oldest mon says whose cluster it is. The operator that it names never yields.
 * 2. Any other operator yields while the Lease in that namespace is held.
 * 3. If that Lease has expired, is missing or may not be read, the operator has moved.
 *
 * @throws KubeError
 */
export async function otherOperatorOf(
  deps: Pick<OperatorDependencies, "kube" | "live" | "clock" | "operatorNamespace">,
  namespace: string,
): Promise<string | undefined> {
  const { kube, live, clock, operatorNamespace } = deps;
  // the operator may read Deployments only next to a CephCluster
  if ((await kube.list(CephCluster, { namespace })).length === 0) return undefined;
  const labels = { rook_cluster: namespace, app: apps.mon };
  const mons = await unlessKubeError(kube.list(Deployment, { namespace, labels }), "forbidden");
  const named = operatorNamespaceOfMons(mons ?? []);
  if (named === undefined || named === "" || named === operatorNamespace) return undefined;
  const key = { namespace: named, name: names.operator };
  const lease = await unlessKubeError(live.get(Lease, key), "forbidden");
  const renewed = timeOf(lease?.spec?.renewTime);
  const isHeld = renewed !== undefined && clock.now() - renewed < heldMs;
  return isHeld ? named : undefined;
}

/**
 * For the log of the operator that yields. The Lease does not say which namespaces its holder
 * watches, so the other operator may have given the cluster up; then only a new label helps.
 */
export function explainOtherOperator(
  namespace: string,
  { own, other }: { readonly own: string; readonly other: string },
): string {
  const handOver = command`kubectl -n ${namespace} label deployment -l app=${apps.mon} --overwrite ${operatorNamespaceLabel}=${own}`;
  return `The operator in namespace ${other} runs this cluster and holds its Lease, so this operator leaves the cluster and its objects alone; stop one of them, or start this one with --namespace ${other}; to hand the cluster to this operator, which then restarts each daemon once, run ${sayCommand(handOver)}`;
}
