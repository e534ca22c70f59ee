import type { KubeObject } from "../../library/kube/index.ts";
import { stretchOf } from "../api/ceph-cluster/stretch.ts";
import { sitesOfType } from "../ceph/sites.ts";
import { clusterSpecOf, type HazardFacts, type HazardFinding, type HazardRules } from "./hazard.ts";

/** The hazards of stretch clusters. */
export const stretchRules = {
  SiteHasOneNode: {
    kinds: ["CephCluster"],
    under: "both",
    level: "warning",
    needs: "cluster",
    meaning:
      "In one site of a stretch cluster, all OSDs are on a single node. If that node is drained or down while a mon of the same site still runs, all reads and writes wait.",
    remedy:
      "Add a second storage node to the site; see [A site with one storage node](../sites/stretch.md#a-site-with-one-storage-node).",
    find: sitesWithOneNode,
  },
} as const satisfies HazardRules;

function sitesWithOneNode(cluster: KubeObject, { crush }: HazardFacts): HazardFinding[] {
  const stretch = stretchOf(clusterSpecOf(cluster).mon);
  if (stretch === undefined || crush === undefined) return [];
  return sitesOfType(crush, stretch.domain)
    .filter(({ hosts }) => hosts.length === 1)
    .map(({ type, name, hosts }) => ({
      field: "spec.mon.stretchCluster",
      cause: name,
      message: `${type} ${name} of mon.stretchCluster has OSDs only on ${hosts.join()}: while that node is drained or down and a mon of ${name} still runs, all reads and writes wait; add a second storage node there`,
    }));
}
