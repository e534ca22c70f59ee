import type { NormalizedClusterSpec } from "../../../api/ceph-cluster/defaults.ts";
import type { Node } from "../../../kube/index.ts";

/** Where mons may run. */
export interface MonZones {
  /** The node label with the zone. */
  readonly label: string;
  /** The only zones for mons; undefined: all zones. */
  readonly names: readonly string[] | undefined;
}

/** The zones that the spec requests. */
export const zonesIn = ({ mon }: Pick<NormalizedClusterSpec, "mon">): MonZones => ({ label: mon.zoneLabel, names: mon.zones?.names });

/** The zone of a node; undefined if it has none. */
export const zoneOf = ({ label }: Pick<MonZones, "label">, node: Node | undefined): string | undefined => node?.metadata.labels?.[label];

/** The zones for the next mon, if only some are allowed: those with the fewest mons. */
export interface NextZones {
  /** Empty if every zone is allowed. */
  readonly names: readonly string[];
  readonly include: (node: Node) => boolean;
}

/** `used` are the zones of all mons that stay. */
export function nextZones(zones: MonZones, used: readonly (string | undefined)[]): NextZones {
  if (zones.names === undefined) return { names: [], include: () => true };
  const mons = new Map(zones.names.map((name) => [name, used.filter((zone) => zone === name).length]));
  const fewest = Math.min(...mons.values());
  const names = zones.names.filter((name) => mons.get(name) === fewest);
  return { names, include: (node) => names.includes(zoneOf(zones, node) ?? "") };
}
