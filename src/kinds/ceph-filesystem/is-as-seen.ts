import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem, filesystemLabel, nameOf } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { daemonFinder } from "../../daemons/image/daemon-images.ts";
import { Deployment } from "../../kube/kinds.ts";
import { specVersionOf } from "../../kube/objects/spec-version.ts";
import type { Act } from "../../reconcile/pass.ts";
import { typesBefore, type View, type World } from "./observe.ts";

/**
 * Whether the objects that decide about the MDSs' image are unchanged on the API server since the pass read them: the CephCluster, the
 * CephFilesystem and the Deployments. A cache may be behind. If the operator restored ranks or an earlier image because of old data, MDSs
 * of two Ceph releases would share the ranks.
 */
export async function isAsSeen(
  { namespace, name, object, cluster, daemonTypes }: World,
  { live }: Act,
  { deployments }: Pick<View, "deployments">,
): Promise<boolean> {
  const [liveCluster, liveObject, now] = await Promise.all([
    live.get(CephCluster, { namespace, name: cluster.metadata.name ?? "" }),
    live.get(CephFilesystem, { namespace, name }),
    live.list(Deployment, { namespace, labels: { rook_cluster: namespace } }),
  ]);
  if (liveCluster === undefined || liveObject === undefined) return false;
  const find = daemonFinder(typesBefore({ daemonTypes }));
  const tellsImage = (each: Deployment) => find(each) !== undefined || each.metadata.labels?.[filesystemLabel] === nameOf(object);
  const seen = [cluster, object, ...deployments.filter(tellsImage)].map(specVersionOf);
  const versions = new Set([liveCluster, liveObject, ...now.filter(tellsImage)].map(specVersionOf));
  return versions.size === seen.length && seen.every((each) => versions.has(each));
}
