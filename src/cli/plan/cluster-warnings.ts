import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { withDefaults } from "../../api/ceph-cluster/defaults.ts";
import { imageOfDeployment } from "../../daemons/image/daemon-images.ts";
import { isMonDeployment } from "../../daemons/known-mons.ts";
import { inputRemarks } from "../../kinds/ceph-cluster/input-remarks.ts";
import { Deployment, type StoredReader } from "../../kube/index.ts";
import { olderRookOf } from "../../reconcile/cluster/take-over-refusal.ts";
import { newReleaseWarning } from "./new-release.ts";

/**
 * What a user should know about each cluster before the operator takes it over. A status has such remarks only once the cluster is Ready,
 * and a plan may end before that.
 */
export async function clusterWarnings(kube: StoredReader): Promise<string[]> {
  const warnings: string[] = [];
  for (const { metadata, spec } of await kube.list(CephCluster)) {
    const { namespace, name } = metadata;
    const deployments = await kube.list(Deployment, { namespace, labels: { rook_cluster: namespace } });
    const version = olderRookOf(deployments);
    const mons = deployments.filter(isMonDeployment).flatMap((each) => imageOfDeployment(each) ?? []);
    const release = newReleaseWarning(spec.cephVersion?.image ?? "", mons);
    const said = [
      ...(release === undefined ? [] : [release]),
      ...(version === undefined ? [] : [`Rook ${version} runs it, but the move is made for Rook 1.20; update Rook first`]),
      ...(await inputRemarks(kube, { namespace, spec: withDefaults(spec) }, deployments)),
    ];
    warnings.push(...said.map((each) => `CephCluster ${namespace}/${name}: ${each}`));
  }
  return warnings;
}
