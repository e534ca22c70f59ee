import { sayObjects } from "../../text.ts";
import type { Misfit } from "../pod/pod-fit.ts";
import { pressureOfTaint } from "./node-pressure.ts";
import type { SettingFields } from "./setting-fields.ts";
import { type Trouble } from "./trouble.ts";

/** The parts of a placement in a spec. */
export type PlacementRule =
  "nodeAffinity" | "podAffinity" | "podAntiAffinity" | "tolerations" | "topologySpreadConstraints";

/**
 * The fields that decide where a Pod may run. `ruleField` gives the path of a rule that is not
 * below `placement`.
 */
export interface FitFields extends SettingFields {
  readonly ruleField?: ((rule: PlacementRule) => string) | undefined;
}

/** A node on which a Pod would not be scheduled. */
export interface UnfitNode {
  readonly hostname: string;
  readonly misfit: Misfit;
}

const fieldOf = ({ placement, ruleField }: FitFields, rule: PlacementRule): string =>
  ruleField?.(rule) ?? `${placement}.${rule}`;

/** Follows the name of a node: `is cordoned`, `does not match placement.mon.nodeAffinity`. */
export function sayMisfit(misfit: Misfit, fields: FitFields): string {
  switch (misfit.type) {
    case "notReady":
      return "is not ready";
    case "cordoned":
      return "is cordoned";
    case "nodeSelector":
      return "does not match the Pod's node selector";
    case "nodeAffinity":
    case "podAffinity":
      return `does not match ${fieldOf(fields, misfit.type)}`;
    case "tolerations":
      return (
        pressureOfTaint(misfit.taint.replace(/:.*/, "")) ??
        `has an untolerated taint (${misfit.taint})`
      );
    case "podAntiAffinity":
      return `is excluded by ${fieldOf(fields, misfit.type)} because of Pod ${misfit.pod}`;
    case "keptAway":
      return `is excluded by the anti-affinity of Pod ${misfit.pod}`;
    case "topologySpreadConstraints":
      return `does not satisfy ${fieldOf(fields, misfit.type)} for ${misfit.topologyKey}`;
    case "hostPort":
      return `has Pod ${misfit.pod} on port ${misfit.port}`;
    case "resources":
      return `has too little ${misfit.resource} for ${fields.resources}`;
  }
}

/** The nodes by reason: `node1 (also node2) is cordoned, node3 is not ready`. */
export function sayUnfitNodes(nodes: readonly UnfitNode[], fields: FitFields): string {
  if (nodes.length === 0) return "no node matches its node selector";
  const byReason = Map.groupBy(nodes, ({ misfit }) => sayMisfit(misfit, fields));
  const said = [...byReason].map(([reason, alike]) => {
    const [first = "", ...others] = alike.map(({ hostname }) => hostname).sort();
    return `${first}${others.length === 0 ? "" : ` (also ${sayObjects(others)})`} ${reason}`;
  });
  return said.join(", ");
}

/**
 * The trouble of a Deployment that keeps its template, because no node would take a Pod with the
 * wanted one.
 */
export function unfitTrouble(nodes: readonly UnfitNode[], fields: FitFields): Trouble {
  const remedies = [...new Set(nodes.flatMap(({ misfit }) => remedyOf(misfit, fields) ?? []))];
  return {
    what: "is not updated, because no node could run its new Pod",
    since: undefined,
    detail: sayUnfitNodes(nodes, fields),
    help: remedies.length === 0 ? "add a node, or revert the spec" : remedies.join(", or "),
  };
}

function remedyOf(misfit: Misfit, fields: FitFields): string | undefined {
  switch (misfit.type) {
    case "nodeAffinity":
      return `label a node to match, or change ${fieldOf(fields, misfit.type)}`;
    case "podAffinity":
    case "podAntiAffinity":
    case "topologySpreadConstraints":
      return `change ${fieldOf(fields, misfit.type)}`;
    case "tolerations":
      return `tolerate the taint in ${fieldOf(fields, misfit.type)}`;
    case "resources":
      return `lower ${fields.resources}`;
    case "notReady":
    case "cordoned":
    case "nodeSelector":
    case "keptAway":
    case "hostPort":
      return undefined;
  }
}
