import type { Misfit } from "../../../daemons/pod/pod-fit.ts";

/** Why the spec does not allow a mon on a node. */
export type Misplaced =
  | { readonly type: "misfit"; readonly misfit: Misfit }
  /** The node is in none of `mon.zones`. */
  | { readonly type: "otherZone" }
  /** These mons are all that the rule allows on nodes with this label. */
  | {
      readonly type: "crowded";
      readonly rule: CrowdRule;
      readonly label: string;
      readonly value: string;
      readonly ids: readonly string[];
    };

/** The rules that limit how many mons run on a node, in a zone, or in another group of nodes. */
export type CrowdRule =
  "allowMultiplePerNode" | "zones" | "podAntiAffinity" | "topologySpreadConstraints";
