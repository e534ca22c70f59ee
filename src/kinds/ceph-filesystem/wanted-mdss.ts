import type { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem, mdsNamesOf } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { doNotReconcileLabel } from "../../daemons/labels.ts";
import type { WantedDaemon } from "../../daemons/rollout/roll-out.ts";
import { Deployment } from "../../kube/kinds.ts";
import { cephIdentity } from "../../reconcile/ceph-identity.ts";
import type { OperatorDependencies } from "../../reconcile/dependencies.ts";
import { mdsDeployment } from "./build.ts";
import { contextFor } from "./observe.ts";

/** The MDSs of all CephFilesystems of a CephCluster, each with the Deployment that it should have. */
export async function wantedMdss(deps: OperatorDependencies, cluster: CephCluster): Promise<WantedDaemon[]> {
  const { namespace = "" } = cluster.metadata;
  const filesystems = await deps.kube.list(CephFilesystem, { namespace });
  const deployments = await deps.kube.list(Deployment, { namespace, labels: { rook_cluster: namespace } });
  const { fsid } = (filesystems.length === 0 ? undefined : await cephIdentity(deps.kube, namespace, deployments)) ?? {};
  if (fsid === undefined) return [];
  return filesystems
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined && metadata.labels?.[doNotReconcileLabel] === undefined)
    .flatMap((object) => {
      const context = contextFor({ ...deps, cluster, namespace, object, deployments, ceph: { status: { fsid } } });
      return mdsNamesOf(object).map((mds) => ({ daemon: `mds.${mds}`, build: (image) => mdsDeployment(context, object, mds, image) }));
    });
}
