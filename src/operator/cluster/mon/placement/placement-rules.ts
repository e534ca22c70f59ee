import type {
  Node,
  Pod,
  PodTemplateSpec,
  Stored,
  Toleration,
} from "../../../../library/kube/index.ts";
import { appOf } from "../../../daemons/labels.ts";
import type { BuildContext } from "../../../daemons/pod/context.ts";
import {
  antiAffinityOf,
  asIfInService,
  concerns,
  type Misfit,
  type PodFit,
  podFit,
  requiredSpreadOf,
} from "../../../daemons/pod/pod-fit.ts";
import { hostnameOf, isSchedulable } from "../../../daemons/pod/schedulable-nodes.ts";
import { apps, names } from "../../for-steps/names.ts";
import { settingsOf } from "../../pods/component-settings.ts";
import { monPlacementIn, placementOf } from "../../pods/placement.ts";
import { isPodOf, type MonObjects, type MonView } from "../observe.ts";
import { monLabels } from "../pod/build.ts";
import type { CrowdRule, Misplaced } from "./misplaced.ts";

/** At most `most` mons may run on the nodes that have the same value of `label`. */
interface Limit {
  readonly rule: CrowdRule;
  readonly label: string;
  readonly most: number;
  /** The limit holds only for this value. */
  readonly only?: string;
}

/** The mons, judged by the spec's rules for their nodes. */
export interface JudgedMons {
  /** With `misplaced`, where it applies. */
  readonly views: readonly MonView[];
  /**
   * Why one more mon could not start on a schedulable node, or would have to move again; undefined
   * if it may run there. The Pod of the mon `leaving` does not count.
   */
  readonly refuses: (node: Stored<Node>, leaving?: string) => Misplaced | undefined;
}

/**
 * Finds the mons that have to move: the spec's rules exclude their nodes, or allow fewer mons
 * there: then the oldest stay. A node's maintenance moves no mon. `pods` are those of the Ceph
 * cluster.
 */
export function judgePlaces(
  context: BuildContext,
  objects: MonObjects,
  pods: readonly Stored<Pod>[],
  mons: readonly MonView[],
): JudgedMons {
  const { namespace, spec } = context;
  const { nodes, deployments } = objects;
  const nodeOf = ({ hostname }: MonView) => nodes.find((node) => hostnameOf(node) === hostname);
  const limits = limitsOf(context, nodes, mons);
  const staying: { readonly id: string; readonly node: Stored<Node> }[] = [];
  const crowded = (node: Stored<Node>, some: readonly Limit[]): Misplaced | undefined =>
    some.flatMap(({ rule, label, most, only }): Misplaced[] => {
      const value = node.metadata.labels?.[label];
      const ids = staying.flatMap((mon) =>
        mon.node.metadata.labels?.[label] === value ? mon.id : [],
      );
      return value === undefined || value !== (only ?? value) || ids.length < most
        ? []
        : [{ type: "crowded", rule, label, value, ids }];
    })[0];
  const excluded = (node: Stored<Node>, misfit: Misfit | undefined): Misplaced | undefined => {
    const labels = node.metadata.labels ?? {};
    if (misfit !== undefined) return { type: "misfit", misfit };
    if (spec.mon.zones?.names.includes(labels[spec.mon.zoneLabel] ?? "") === false)
      return { type: "otherZone" };
    const spread = requiredSpreadOf(placementOn(context, node)).find(
      ({ topologyKey }) => labels[topologyKey] === undefined,
    );
    return (
      spread && {
        type: "misfit",
        misfit: { type: "topologySpreadConstraints", topologyKey: spread.topologyKey },
      }
    );
  };
  const others = pods.filter((pod) => appOf(pod) !== apps.mon);
  const fitsAlone = podFit(namespace, nodes, others);
  const misplaced = new Map<string, Misplaced>();
  for (const mon of mons.toSorted((a, b) => Number(b.isUnmanaged) - Number(a.isUnmanaged))) {
    const node = nodeOf(mon);
    if (node === undefined || !(mon.isMember || mon.isInMap)) continue;
    const tolerations: readonly Toleration[] =
      deployments.find(({ metadata }) => metadata.name === names.mon(mon.id))?.spec?.template.spec
        ?.tolerations ?? [];
    // a mon that is about to be replaced must not drive out its successor
    const counts = mon.isInQuorum && mon.outdated === undefined;
    // the scheduler applies these itself when a mon without a fixed node restarts
    const own = limits.filter(
      ({ rule }) => mon.isMovable !== true || rule === "zones" || rule === "podAntiAffinity",
    );
    const misfit = fitsAlone(
      { template: templateOf(context, mon.id, node) },
      asIfInService(node, tolerations),
    );
    const why = mon.isUnmanaged
      ? undefined
      : (excluded(node, misfit) ?? (counts ? crowded(node, own) : undefined));
    if (why !== undefined) misplaced.set(mon.id, why);
    else if (counts) staying.push({ id: mon.id, node });
  }
  const ofMons = objects.pods.filter((pod) => appOf(pod) === apps.mon).map(withoutOwnRule);
  const fitsWithout = (leaving: string | undefined) =>
    podFit(namespace, nodes, [
      ...others,
      ...ofMons.filter((pod) => leaving === undefined || !isPodOf(pod, leaving)),
    ]);
  const known = new Map<string | undefined, PodFit>();
  const { resources = {} } = settingsOf(context, "mon");
  return {
    views: mons.map((mon) => {
      const why = misplaced.get(mon.id);
      return why === undefined ? mon : { ...mon, misplaced: why };
    }),
    refuses: (node, leaving) => {
      const fits = known.getOrInsertComputed(leaving, fitsWithout);
      const template = templateOf(context, "", node, { resources });
      return excluded(node, fits({ template }, node)) ?? crowded(node, limits);
    },
  };
}

/** `placeForMon` knows the rule by which mons keep each other off their nodes. */
export function withoutOwnRule(pod: Stored<Pod>): Stored<Pod> {
  const terms = antiAffinityOf(pod.spec).filter(({ topologyKey }) => topologyKey !== hostnameLabel);
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } };
  return { ...pod, spec: { containers: [], ...pod.spec, affinity } };
}

const hostnameLabel = "kubernetes.io/hostname";

/**
 * The parts of a mon's Pod that rule out nodes. Its affinity to Pods is left out: these may be
 * unknown to the operator.
 */
export function templateOf(
  context: BuildContext,
  id: string,
  node: Stored<Node>,
  container: object = {},
): PodTemplateSpec {
  const { affinity: { podAffinity: _unknown, ...affinity } = {}, tolerations = [] } = placementOn(
    context,
    node,
  );
  return {
    metadata: { labels: labelsOf(context, id) },
    spec: { affinity, tolerations, containers: [{ name: "mon", ...container }] },
  };
}

export const placementOn = (context: BuildContext, node: Stored<Node>) =>
  monPlacementIn(context, node.metadata.labels?.[context.spec.mon.zoneLabel]);

const labelsOf = (context: BuildContext, id: string) => ({
  ...settingsOf(context, "mon").labels,
  ...monLabels(context, id),
});

/** Whether a rule of one mon's Pod concerns the Pods of the other mons. */
export const isAmongMons = (context: BuildContext, rule: Parameters<typeof concerns>[0]): boolean =>
  concerns(rule, context.namespace, labelsOf(context, "a"), labelsOf(context, "b"));

/**
 * The limits follow from `mon.count`, not from the present mons: they stay the same while a mon and
 * its successor both exist.
 */
function limitsOf(
  context: BuildContext,
  nodes: readonly Stored<Node>[],
  mons: readonly MonView[],
): Limit[] {
  const { count, allowMultiplePerNode, zones, zoneLabel, stretch } = context.spec.mon;
  const placement = placementOf(context, "mon");
  const usable = nodes.filter(
    (node) =>
      isSchedulable(node, placement) || mons.some(({ hostname }) => hostname === hostnameOf(node)),
  );
  const spread = requiredSpreadOf(placement)
    .filter((rule) => isAmongMons(context, rule))
    .map(({ topologyKey: label, maxSkew }): Limit => {
      const domains = Math.max(
        1,
        new Set(usable.flatMap((node) => node.metadata.labels?.[label] ?? [])).size,
      );
      // the fullest domain, if all others have `maxSkew` fewer
      return {
        rule: "topologySpreadConstraints",
        label,
        most: Math.floor((count + (domains - 1) * maxSkew) / domains),
      };
    });
  return [
    ...(allowMultiplePerNode
      ? []
      : [{ rule: "allowMultiplePerNode", label: hostnameLabel, most: 1 } as const]),
    ...(zones === undefined
      ? []
      : [
          { rule: "zones", label: zoneLabel, most: Math.ceil(count / zones.names.length) } as const,
        ]),
    ...(stretch === undefined
      ? []
      : [{ rule: "zones", label: zoneLabel, most: 1, only: stretch.arbiter } as const]),
    ...antiAffinityOf(placement)
      .filter((rule) => isAmongMons(context, rule))
      .map(({ topologyKey: label }): Limit => ({ rule: "podAntiAffinity", label, most: 1 })),
    ...spread,
  ];
}
