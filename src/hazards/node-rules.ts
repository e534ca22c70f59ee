import type { CephClusterSpec } from "../api/ceph-cluster/ceph-cluster.ts";
import { withDefaults } from "../api/ceph-cluster/defaults.ts";
import { type PoolSpec, sizeOf } from "../api/shared/pool-spec.ts";
import { fragilePools } from "../capacity/node-loss.ts";
import { poolOfMgrs } from "../ceph/commands/pool.ts";
import { type KubeObject, namespaceOf } from "../kube/index.ts";
import type { DaemonPlaces } from "./daemon-places.ts";
import {
  explainCrowdedMons,
  explainFragilePools,
  explainOneCopySettings,
  explainOnlyMon,
} from "./explain-node-loss.ts";
import { clusterSpecOf, type HazardFacts, type HazardFinding, type HazardRules } from "./hazard.ts";
import { leftForOneCopy } from "./left-settings.ts";
import { pathOfPool, poolsOf } from "./pool-rules.ts";

/** The hazard of a cluster that has the nodes to survive the loss of one, and would not. */
export const nodeRules = {
  DependsOnOneNode: {
    kinds: ["CephCluster"],
    under: "both",
    level: "warning",
    needs: "cluster",
    meaning:
      "Three or more nodes have OSDs, but the loss of a single node can stop a pool or the mons' quorum. Or Ceph still has options for one copy that have left the spec.",
    remedy:
      "Make the edit in the message; see [A cluster that depends on one node](../hazards.md#a-cluster-that-depends-on-one-node).",
    find: singlePointsOfFailure,
  },
} as const satisfies HazardRules;

/** With fewer nodes, no edit lets a cluster survive the loss of each. */
export const hasNodesToSpare = ({ storageNodes }: DaemonPlaces): boolean => storageNodes >= 3;

function singlePointsOfFailure(cluster: KubeObject, facts: HazardFacts): HazardFinding[] {
  const { places } = facts;
  if (places === undefined || !hasNodesToSpare(places)) return [];
  return [
    ...quorumFindings(cluster, places),
    ...poolFindings(facts, places),
    ...optionFindings(clusterSpecOf(cluster), facts),
  ];
}

function quorumFindings(cluster: KubeObject, { mons }: DaemonPlaces): HazardFinding[] {
  const spec = clusterSpecOf(cluster);
  const { count } = withDefaults(spec).mon;
  const voters = count + (spec.mon?.externalMonIDs?.length ?? 0);
  // another number of mons is a change under way, and EvenMonCount reports two
  if (mons.size !== count || count === 2) return [];
  if (count === 1 && voters < 3)
    return [{ field: "spec.mon.count", cause: "mons", message: explainOnlyMon() }];
  const byNode = Map.groupBy([...mons.keys()].sort(), (id) => mons.get(id));
  return [...byNode].flatMap(([node, ids]) => {
    if (node === undefined || ids.length * 2 < voters) return [];
    const message = explainCrowdedMons(namespaceOf(cluster), node, ids);
    return { field: "spec.mon.allowMultiplePerNode", cause: "mons", message };
  });
}

/** One finding for the pools that have the same remedy. */
function poolFindings(
  { crush, osdMap, children }: HazardFacts,
  { osds }: DaemonPlaces,
): HazardFinding[] {
  if (crush === undefined || osdMap === undefined || children === undefined) return [];
  const fragile = fragilePools({ crush, osdMap }, osds)
    .map((each) => ({ ...each, spec: specOfPool(children, each.pool.pool_name) }))
    // a spec that differs in size is on its way, and its object reports that
    .filter(({ pool, spec }) => spec === undefined || (pool.size > 1 && pool.size === sizeOf(spec)))
    .sort((a, b) => a.pool.pool_name.localeCompare(b.pool.pool_name, "en"));
  const groups = Map.groupBy(fragile, ({ cause, pool, spec }) => {
    const isOfMgrs = pool.pool_name === poolOfMgrs;
    return cause === "hosts"
      ? cause
      : [cause, pool.type, pool.size, spec ? "named" : isOfMgrs].join();
  });
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    return {
      field: "spec.storage",
      cause: first.cause,
      message: explainFragilePools(first, others),
    };
  });
}

/** Undefined if no object describes the pool. */
function specOfPool(objects: readonly KubeObject[], name: string): PoolSpec | undefined {
  for (const object of objects) {
    const path = pathOfPool(object, name);
    const spec = path && poolsOf(object).find((each) => each.path === path)?.pool;
    if (spec && sizeOf(spec) > 0) return spec;
  }
  return undefined;
}

function optionFindings(spec: CephClusterSpec, { settings = [] }: HazardFacts): HazardFinding[] {
  const left = leftForOneCopy(spec, settings);
  if (left.length === 0) return [];
  return [{ field: "spec.cephConfig", cause: "options", message: explainOneCopySettings(left) }];
}
