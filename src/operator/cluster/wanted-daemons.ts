import type { Stored } from "../../library/kube/index.ts";
import type { CephCluster } from "../api/ceph-cluster/ceph-cluster.ts";
import { CephError } from "../ceph/ceph-error.ts";
import { laterImages } from "../daemons/image/later-images.ts";
import { readKeyGenerations } from "../daemons/keys/key-record.ts";
import { rotationOf } from "../daemons/keys/key-rotation.ts";
import { isMsgr2Only } from "../daemons/msgr2-only.ts";
import type { OperatorDependencies, WantedDaemons } from "../reconciler/dependencies.ts";
import { wantedMgrs } from "./mgr/build.ts";
import { wantedMons } from "./mon/pod/wanted-mons.ts";
import { observe } from "./observe.ts";
import { wantedOsds } from "./osd/wanted-osds.ts";
import { updatedTypes } from "./pods/daemon-types.ts";

/**
 * The mons, mgrs and OSDs of a CephCluster, each with the Deployment that it should have.
 *
 * @throws CephError if Ceph does not answer
 */
export async function wantedDaemons(
  deps: OperatorDependencies,
  cluster: Stored<CephCluster>,
  signal: AbortSignal,
): ReturnType<WantedDaemons> {
  const { world, act } = await observe(deps, cluster, { signal, release: () => Promise.resolve() });
  const { ceph, context, deployments } = world;
  if (ceph === undefined) throw new CephError("timedOut", "status", "Ceph does not answer");
  const keyGenerations = await readKeyGenerations(act.kube, context, deployments);
  const daemons = {
    ...context,
    fsid: ceph.status.fsid,
    isMsgr2Only: isMsgr2Only(context.spec, deployments),
    keyGenerations,
  };
  const { plan } = laterImages(context.spec.image, updatedTypes, {
    deployments,
    versions: ceph.versions ?? { overall: {} },
    lasting: new Set(),
  });
  const rotation = rotationOf(context.spec.security.cephx.daemon, plan, ceph.versions);
  const wanted = [
    ...(await wantedMons(world, act, daemons)),
    ...wantedMgrs(daemons),
    ...(await wantedOsds(world, act, daemons, rotation)),
  ];
  return { wanted, world };
}
