import { Deployment, Node, Pod } from "../../../library/kube/index.ts";
import { type CephCluster, isExternal } from "../../api/ceph-cluster/ceph-cluster.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { type CephStatus, clusterStatus } from "../../ceph/commands/cluster.ts";
import { atCephsPace } from "../../ceph/limits.ts";
import { apps } from "../../daemons/names.ts";
import type { OperatorDependencies } from "../dependencies.ts";
import { recheck } from "../pass/outcome.ts";
import { cephIdentity } from "./ceph-identity.ts";
import { limitFirstQuestion, mayMonsAnswer } from "./first-question.ts";
import { reachExternal, sayExternalObstacle } from "./reach-external.ts";

/** The connection to a cluster, or why Ceph is unreachable. */
export type Reached =
  | { readonly state: "reached"; readonly connection: Ceph; readonly status: CephStatus }
  /** `recheckAfterMs` is set if no watch reports when Ceph responds again. */
  | { readonly state: "unreachable"; readonly message: string; readonly recheckAfterMs?: number };

/**
 * Checks whether the Ceph cluster of a CephCluster responds. Only Ceph itself can show that.
 */
export async function reachCeph(
  deps: OperatorDependencies,
  cluster: CephCluster,
  signal: AbortSignal,
): Promise<Reached> {
  const { namespace } = cluster.metadata;
  if (isExternal(cluster)) {
    const reached = await reachExternal(deps, namespace, signal);
    if (reached.type === "reached")
      return { state: "reached", connection: reached.connection, status: reached.status };
    return {
      state: "unreachable",
      message: sayExternalObstacle(reached),
      recheckAfterMs: recheck.slowWork,
    };
  }
  const labels = { rook_cluster: namespace };
  const pods = await deps.kube.list(Pod, { namespace, labels: { ...labels, app: apps.mon } });
  const deployments = await deps.kube.list(Deployment, { namespace, labels });
  const nodes = await deps.kube.list(Node);
  const objects = { cluster, deployments, pods, nodes, now: deps.clock.now() };
  if (!mayMonsAnswer(objects))
    return {
      state: "unreachable",
      message: `no mon of the cluster in namespace ${namespace} is running`,
    };
  const identity = await cephIdentity(deps.kube, namespace, deployments);
  if (identity === undefined)
    return {
      state: "unreachable",
      message: `the cluster in namespace ${namespace} has no mons yet`,
    };
  const connection = atCephsPace(deps.connector.connect(identity), deps.clock);
  const limitMs = limitFirstQuestion(objects);
  try {
    return {
      state: "reached",
      connection,
      status: await clusterStatus(connection, {
        signal,
        timeoutMs: Math.max(deps.cephPatienceMs, 2000, limitMs),
      }),
    };
  } catch (error) {
    if (!isCephError(error)) throw error;
    return {
      state: "unreachable",
      message: `Ceph does not answer: ${error.message}`,
      recheckAfterMs: recheck.slowWork,
    };
  }
}
