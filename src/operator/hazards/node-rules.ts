import { type KubeObject, namespaceOf } from "../../library/kube/index.ts";
import type { CephClusterSpec } from "../api/ceph-cluster/ceph-cluster.ts";
import { withDefaults } from "../api/ceph-cluster/defaults.ts";
import { type PoolSpec, sizeOf } from "../api/shared/pool-spec.ts";
import { type ChosenDomain, chosenDomains } from "../capacity/domain-loss.ts";
import type { Maps } from "../capacity/layout.ts";
import { fragilePools } from "../capacity/node-loss.ts";
import { poolOfMgrs } from "../ceph/commands/pool.ts";
import { topologyTypes } from "../daemons/topology-types.ts";
import type { DaemonPlaces } from "./daemon-places.ts";
import {
  explainCrowdedMons,
  explainFragilePools,
  explainHostsOutside,
  explainMonsInOneDomain,
  explainOneCopySettings,
  explainOnlyMon,
  explainPoolsInOneDomain,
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
      "Three or more nodes have OSDs, but the loss of a single node can stop a pool or the mons' quorum. This is common in a cluster that started with one node. Such a cluster might also still have Ceph options that were meant for pools with one replica. If a pool spreads over three or more racks or zones, the operator also checks the loss of a rack or zone. The operator does not report a pool whose spec explicitly requests one replica.",
    remedy: [
      "Make the edit that the message describes. The operator changes a pool only if a Kubernetes object describes that pool, so Ceph's own pool `.mgr` needs a CephBlockPool, as in [Grow from one node to three](../operate/nodes.md#grow-from-one-node-to-three). If your other pools spread over racks, give that CephBlockPool `failureDomain: rack` too.",
      "**Do not increase a pool's `size` from 1 to 3 with a single Ceph command.** The pool would be unavailable until Ceph has copied its data. The operator, and the commands in the message, increase the size to 2 first.",
    ].join("\n\n"),
    find: singlePointsOfFailure,
  },
} as const satisfies HazardRules;

/** With fewer nodes, no edit lets a cluster survive the loss of each. */
export const hasNodesToSpare = ({ storageNodes }: DaemonPlaces): boolean => storageNodes >= 3;

/** Whether the hazard depends on the objects that describe pools. */
export const needsPoolSpecs = (maps: Maps, { osds }: DaemonPlaces): boolean =>
  fragilePools(maps, osds).length > 0 ||
  chosenDomains(maps).some(({ fragile }) => fragile.length > 0);

function singlePointsOfFailure(cluster: KubeObject, facts: HazardFacts): HazardFinding[] {
  const { places, crush, osdMap } = facts;
  if (places === undefined || !hasNodesToSpare(places)) return [];
  const domains = crush && osdMap ? chosenDomains({ crush, osdMap }) : [];
  const ofNodes = quorumFindings(cluster, places);
  return [
    ...ofNodes,
    // a node with too many mons is in a domain with too many
    ...(ofNodes.length > 0 ? [] : domains.flatMap((each) => monsInDomain(cluster, places, each))),
    ...poolFindings(facts, places),
    ...domains.flatMap((each) => poolsInDomain(facts, each)),
    ...domains.flatMap(hostFindings),
    ...optionFindings(clusterSpecOf(cluster), facts),
  ];
}

/** How many mons the spec asks for, and how many vote together with the external ones. */
function countMons(cluster: KubeObject): { readonly count: number; readonly voters: number } {
  const spec = clusterSpecOf(cluster);
  const { count } = withDefaults(spec).mon;
  return { count, voters: count + (spec.mon?.externalMonIDs?.length ?? 0) };
}

function quorumFindings(cluster: KubeObject, { mons }: DaemonPlaces): HazardFinding[] {
  const { count, voters } = countMons(cluster);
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

/** Undefined for a type of bucket that users have made by hand. */
const labelOf = (type: string) => topologyTypes.find(([each]) => each === type)?.[1];

function monsInDomain(
  cluster: KubeObject,
  { mons, monLabels }: DaemonPlaces,
  domain: ChosenDomain,
): HazardFinding[] {
  const { count, voters } = countMons(cluster);
  const label = labelOf(domain.type);
  const canSpread = Math.ceil(count / domain.names.length) * 2 < voters;
  if (label === undefined || mons.size !== count || !canSpread) return [];
  const byDomain = Map.groupBy([...mons.keys()].sort(), (id) => monLabels.get(id)?.[label]);
  return [...byDomain].flatMap(([name, ids]) => {
    if (name === undefined || ids.length * 2 < voters) return [];
    const message = explainMonsInOneDomain({ type: domain.type, name, label }, ids);
    return { field: "spec.mon.zones", cause: `mons/${domain.type}`, message };
  });
}

/** A pool whose own spec asks for a smaller failure domain is as the user wants it. */
function poolsInDomain({ children }: HazardFacts, domain: ChosenDomain): HazardFinding[] {
  if (children === undefined) return [];
  const unnamed = domain.fragile
    .filter(({ pool }) => specOfPool(children, pool.pool_name) === undefined)
    .sort((a, b) => a.pool.pool_name.localeCompare(b.pool.pool_name, "en"));
  const groups = Map.groupBy(unnamed, ({ pool }) => pool.pool_name === poolOfMgrs);
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const message = explainPoolsInOneDomain(domain.type, first, others);
    return { field: "spec.storage", cause: `rule/${domain.type}`, message };
  });
}

function hostFindings({ type, hostsOutside }: ChosenDomain): HazardFinding[] {
  if (hostsOutside.length === 0) return [];
  const message = explainHostsOutside(type, labelOf(type), hostsOutside);
  return [{ field: "spec.storage", cause: `outside/${type}`, message }];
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
