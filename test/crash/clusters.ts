import type { SimCluster } from "../../src/simceph/sim-cluster.ts";
import type { SimState } from "../../src/simceph/state/sim-state.ts";
import { clusterKey } from "./crash-world.ts";

/** The newest Ceph cluster of each namespace, in the order in which the first of each was made. */
export function newestClusters(sim: SimCluster): readonly SimState[] {
  return [...new Set(sim.ceph.states().map(({ namespace }) => namespace))].flatMap(
    (namespace) => sim.ceph.state(namespace) ?? [],
  );
}

/**
 * Ceph looks at its Pods when it is asked: here each cluster is. One without a quorum does not
 * answer, and has looked all the same.
 */
export function askEachCluster(sim: SimCluster): void {
  for (const { namespace } of newestClusters(sim))
    void sim.ceph
      .admin(namespace)
      .command({ prefix: "fsid" })
      .catch(() => {});
}

/**
 * Whether something is in a namespace of its own, beside the cluster that every workload has: only
 * then is the namespace said.
 */
const isElsewhere = (namespace: string | undefined): namespace is string =>
  namespace !== undefined && namespace !== clusterKey.namespace;

/** `storage/rook-ceph-mon-a`, or the name alone. */
export const nameIn = (namespace: string | undefined, name: string): string =>
  isElsewhere(namespace) ? `${namespace}/${name}` : name;

/** ` in storage`, or nothing. */
export const saidIn = (namespace: string | undefined): string =>
  isElsewhere(namespace) ? ` in ${namespace}` : "";
