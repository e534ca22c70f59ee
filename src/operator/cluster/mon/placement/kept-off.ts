import type { Node, Pod, Stored } from "../../../../library/kube/index.ts";
import { appOf } from "../../../daemons/labels.ts";
import type { BuildContext } from "../../../daemons/pod/context.ts";
import { asIfStaying, podFit, requiredSpreadOf } from "../../../daemons/pod/pod-fit.ts";
import { hostnameOf } from "../../../daemons/pod/schedulable-nodes.ts";
import { apps } from "../../for-steps/names.ts";
import { isPodOf, type MonObjects, type MonView } from "../observe.ts";
import { requestedClaim } from "../pod/claim.ts";
import type { Misplaced } from "./misplaced.ts";
import { isAmongMons, placementOn, templateOf, withoutOwnRule } from "./placement-rules.ts";

/** The rule of the user by which the Pods of the present mons exclude one more from a node. */
export interface KeptOff {
  readonly rule: "podAntiAffinity" | "topologySpreadConstraints";
  readonly why: Misplaced;
}

/**
 * Why the scheduler would refuse a new mon on a schedulable node because of the present mons;
 * undefined if it would not. The mon `leaving` does not count.
 */
export type KeepsOff = (node: Stored<Node>, leaving?: string) => KeptOff | undefined;

/**
 * Predicts the user's rules among the mons. The scheduler counts a mon's Pod whether that mon serves
 * or not. For an anti-affinity it even counts a terminating Pod, which never ends on a dead node.
 * `pods` are those of the Ceph cluster.
 */
export function keepsOffBy(
  context: BuildContext,
  objects: MonObjects,
  pods: readonly Stored<Pod>[],
  mons: readonly MonView[],
): KeepsOff {
  const present = mons.filter((mon) => mon.isMember || mon.isInMap);
  const fitsWithout = (leaving: string | undefined) => {
    const ofMons = objects.pods
      .filter((pod) => present.some(({ id }) => id !== leaving && isPodOf(pod, id)))
      .map(withoutOwnRule);
    const others = pods.filter((pod) => appOf(pod) !== apps.mon);
    return {
      apart: podFit(context.namespace, objects.nodes, ofMons.map(asIfStaying)),
      spread: podFit(context.namespace, objects.nodes, [...others, ...ofMons]),
    };
  };
  const known = new Map<string | undefined, ReturnType<typeof fitsWithout>>();
  return (node, leaving) => {
    const fits = known.getOrInsertComputed(leaving, fitsWithout);
    const template = templateOf(context, "", node);
    const misfit = fits.apart({ template }, node);
    if (misfit?.type === "podAntiAffinity" || misfit?.type === "keptAway")
      return { rule: "podAntiAffinity", why: { type: "misfit", misfit } };
    const topologySpreadConstraints = requiredSpreadOf(placementOn(context, node)).filter((rule) =>
      isAmongMons(context, rule),
    );
    if (topologySpreadConstraints.length === 0) return undefined;
    const nodeSelector = selectorOn(context, node);
    const spec = { containers: [], ...template.spec, nodeSelector, topologySpreadConstraints };
    const skew = fits.spread({ template: { ...template, spec } }, node);
    return skew?.type === "topologySpreadConstraints"
      ? { rule: skew.type, why: { type: "misfit", misfit: skew } }
      : undefined;
  };
}

/** By default, a spread constraint counts only the nodes that match the Pod's node selector. */
function selectorOn({ spec }: BuildContext, node: Stored<Node>): Record<string, string> {
  const zone = spec.mon.zones && node.metadata.labels?.[spec.mon.zoneLabel];
  if (spec.network.hostNetwork || requestedClaim(spec, zone) === undefined)
    return { "kubernetes.io/hostname": hostnameOf(node) };
  return zone === undefined ? {} : { [spec.mon.zoneLabel]: zone };
}
