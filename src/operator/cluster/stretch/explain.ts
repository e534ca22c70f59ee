import type { Stretch } from "../../api/ceph-cluster/stretch.ts";

/** How far the operator has come with stretch mode. */
export type StretchFact =
  /** `zones`: the buckets of the zones' type in CRUSH. */
  | { readonly type: "otherZones"; readonly zones: readonly string[] }
  | { readonly type: "refused"; readonly words: string }
  | { readonly type: "oneHost"; readonly zones: readonly string[] }
  | { readonly type: "enabled" | "noPool" };

/** The sentence for a fact. */
export function explainStretch(
  fact: StretchFact,
  { label, domain, dataZones, arbiter }: Stretch,
): string {
  switch (fact.type) {
    case "otherZones":
      return `Stretch mode needs OSDs in exactly the zones ${dataZones.join(" and ")}, but CRUSH has ${fact.zones.join(", ") || `no ${domain}`}; give the storage nodes the label ${label}, and keep OSDs out of ${arbiter} with placement.osd`;
    case "refused":
      return `Ceph refuses to enable stretch mode: ${fact.words}; it needs the same capacity in both zones, and only replicated pools with the default size`;
    case "oneHost":
      return `pools are missing a replica, because only one host has OSDs in ${fact.zones.join(" and ")}; add a storage node there`;
    case "noPool":
      return "Enabling stretch mode: waiting for the first pool, which the mgr creates once the OSDs are up";
    case "enabled":
      return "Enabling stretch mode: the mons elect a leader";
  }
}

/** For a cluster in stretch mode whose spec no longer describes it. */
export const stretchSpecLost =
  "Ceph is in stretch mode, but spec.mon.stretchCluster is missing or invalid, so the operator changes nothing; restore the field, or run ceph mon disable_stretch_mode";
