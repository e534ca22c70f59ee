import { unlessKubeError } from "../../../api/if-installed.ts";
import { clusterVolumes, driverSuffix } from "../../../csi/observe/volumes.ts";
import type { Node } from "../../../kube/index.ts";
import type { Act } from "../pass/act.ts";
import type { World } from "../pass/world.ts";
import { explainCsi } from "./explain.ts";

/** After this time, Kubernetes evicts the Pods of a node that does not answer. A reboot usually takes less. */
const evictedAfterMs = 300_000;

/** The taint with which a user says that a node is off. Kubernetes then detaches its volumes. */
const outOfService = "node.kubernetes.io/out-of-service";

/**
 * Warnings about the cluster's RBD volumes that are attached to dead nodes, so that their Pods cannot start elsewhere. Asks the API server
 * only while such a node has volumes.
 */
export async function stuckVolumes({ context, nodes, now }: World, { live }: Act): Promise<string[]> {
  const dead = nodes.flatMap((node) => {
    const since = silentSince(node);
    const attached = (node.status?.volumesAttached ?? []).map(({ name }) => name).filter((name) => name.includes(`rbd${driverSuffix}^`));
    const isTainted = node.spec?.taints?.some(({ key }) => key === outOfService) === true;
    const isStuck = since !== undefined && now - since >= evictedAfterMs && attached.length > 0 && !isTainted;
    return isStuck ? [{ node: node.metadata.name, since, attached }] : [];
  });
  if (dead.length === 0) return [];
  // a warning is not worth a failed step
  const all = (await unlessKubeError(clusterVolumes(live, context), "forbidden")) ?? [];
  const stuck = dead.flatMap(({ node, since, attached }) => {
    const volumes = all
      .filter(({ spec }) => spec?.csi !== undefined && attached.includes(`kubernetes.io/csi/${spec.csi.driver}^${spec.csi.volumeHandle}`))
      .map(({ metadata, spec }) => (spec?.claimRef ? `${spec.claimRef.namespace}/${spec.claimRef.name}` : metadata.name));
    return volumes.length === 0 ? [] : [explainCsi({ type: "stuckVolumes", node, since, volumes: volumes.sort(), taint: outOfService })];
  });
  return stuck.slice(0, 3);
}

/** Since when the node's kubelet has not reported; undefined if it reports, and so can unmount volumes itself. */
function silentSince({ status }: Node): number | undefined {
  const ready = status?.conditions?.find(({ type }) => type === "Ready");
  return ready?.status === "Unknown" ? Date.parse(ready.lastTransitionTime ?? "") : undefined;
}
