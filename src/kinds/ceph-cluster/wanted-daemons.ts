import type { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephError } from "../../ceph/ceph-error.ts";
import { isMsgr2Only } from "../../daemons/msgr2-only.ts";
import type { WantedDaemon } from "../../daemons/rollout/roll-out.ts";
import type { OperatorDependencies } from "../../reconcile/dependencies.ts";
import { wantedMgrs } from "./mgr/build.ts";
import { wantedMons } from "./mon/wanted-mons.ts";
import { observe } from "./observe.ts";
import { wantedOsds } from "./osd/wanted-osds.ts";

/**
 * The mons, mgrs and OSDs of a CephCluster, each with the Deployment that it should have.
 *
 * @throws CephError if Ceph does not answer
 */
export async function wantedDaemons(deps: OperatorDependencies, cluster: CephCluster, signal: AbortSignal): Promise<WantedDaemon[]> {
  const { world, act } = await observe(deps, cluster, { signal, release: () => Promise.resolve() });
  const { ceph, context, deployments } = world;
  if (ceph === undefined) throw new CephError("timedOut", "status", "Ceph does not answer");
  const daemons = { ...context, fsid: ceph.status.fsid, isMsgr2Only: isMsgr2Only(context.spec, deployments) };
  return [...(await wantedMons(world, act, daemons)), ...wantedMgrs(daemons), ...(await wantedOsds(world, act, daemons))];
}
