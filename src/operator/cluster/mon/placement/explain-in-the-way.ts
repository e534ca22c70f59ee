import { sayMonRequest } from "../../../daemons/mon-request.ts";
import type { BuildContext } from "../../../daemons/pod/context.ts";
import { sayToEndPods } from "../../../daemons/pod/stuck-pods.ts";
import { ruleFieldOf } from "../../pods/rule-field.ts";
import { canSpare, type ObservedMons, ruleInTheWay } from "../decide.ts";
import type { MonView } from "../observe.ts";
import type { MonFields } from "./explain-placement.ts";
import type { RefusingNode } from "./place.ts";

/** Undefined unless the mon's Pod keeps its successor off a suitable node. */
export function sayRuleInTheWay(
  context: BuildContext,
  seen: ObservedMons | undefined,
  mon: MonView,
): string | undefined {
  const rule = seen && ruleInTheWay(seen, mon);
  return rule && `${ruleFieldOf(context, "mon")(rule)} allows no new mon beside it`;
}

/** The same with the remedy, for a mon that the operator does not remove first. */
export function sayInTheWay(
  context: BuildContext,
  seen: ObservedMons | undefined,
  mon: MonView,
): string | undefined {
  const rule = sayRuleInTheWay(context, seen, mon);
  if (seen === undefined || rule === undefined) return undefined;
  const isNeeded = `${rule}, and the cluster cannot spare it`;
  if (mon.out !== undefined) return `${isNeeded}; ${sayToEndPods(mon.hostname ?? "its node")}`;
  return canSpare(seen, mon)
    ? `${rule}; to let the operator remove it first, run ${sayMonRequest(context.namespace, mon.id)}`
    : `${isNeeded}; remove that rule until the mon is replaced, or use mon.zones instead`;
}

/** The rule among Pods that refuses one of these nodes; undefined without one. */
export function ruleOfRefusals(
  nodes: readonly RefusingNode[],
  { ruleField }: MonFields,
): string | undefined {
  const types = nodes.flatMap(({ refusal }) =>
    refusal.type === "rule" && refusal.why.type === "misfit" ? refusal.why.misfit.type : [],
  );
  const rule = types.find(
    (type) => type === "podAntiAffinity" || type === "topologySpreadConstraints",
  );
  if (rule !== undefined) return ruleField(rule);
  return types.includes("keptAway") ? "the anti-affinity of the present mons" : undefined;
}
