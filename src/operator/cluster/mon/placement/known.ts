import type { Node, Stored } from "../../../../library/kube/index.ts";
import { daemonIndex, daemonLetters } from "../../../ceph/daemon-letters.ts";
import { antiAffinityOf } from "../../../daemons/pod/pod-fit.ts";
import { hostnameOf, type isSchedulable } from "../../../daemons/pod/schedulable-nodes.ts";
import { type MonZones, nextZones, takesMon, zoneOf } from "./zones.ts";

type Placement = Parameters<typeof isSchedulable>[1];

/**
 * Returns names for new mons: the letters after the last one that was ever used, except the
 * `reserved` ones.
 */
export function newMonIds(count: number, reserved: readonly string[], maxMonId: number): string[] {
  const next = Array.from({ length: count + reserved.length }, (_, index) =>
    daemonLetters(Math.max(maxMonId, -1) + 1 + index),
  );
  return next.filter((id) => !reserved.includes(id)).slice(0, count);
}

/**
 * The nodes for new mons, or the number of suitable nodes if there are too few. `zones`: the zones
 * that `mon.zones` requires for the next mon, if no node there can take it.
 */
export type MonPlacement =
  | { state: "placed"; hostnames: ReadonlyMap<string, string> }
  | { state: "tooFewNodes"; nodes: number; zones: readonly string[] };

/**
 * Finds a node for each mon without one: a schedulable node with the fewest mons, outside the
 * domains that a required anti-affinity closes, in a zone with the fewest mons.
 * Without `allowMultiplePerNode` no node gets two. Equally suitable nodes are used
 * in order of their names. With `takeTurns` they rotate with the mon's letter, so that the operator
 * does not retry forever on a node where no mon starts. `zones` are those of the spec, and
 * `usedZones` those of the mons that have a place.
 */
export function findPlaces(input: {
  ids: readonly string[];
  taken: readonly string[];
  nodes: readonly Stored<Node>[];
  /** The nodes to choose from; all if absent. */
  candidates?: readonly Stored<Node>[];
  placement: Placement;
  allowMultiplePerNode: boolean;
  takeTurns?: boolean;
  zones: MonZones;
  usedZones?: readonly (string | undefined)[];
}): MonPlacement {
  const usable = (input.candidates ?? input.nodes)
    .filter((node) => takesMon(node, input))
    .sort((a, b) => (hostnameOf(a) < hostnameOf(b) ? -1 : 1));
  const onNode = new Map<string, number>();
  const inZone = new Map<string, number>();
  const zoneIn = (node: Node) => zoneOf(input.zones, node) ?? "";
  const closed = new Set<string>();
  const domainsOf = ({ metadata: { labels = {} } }: Node) =>
    antiAffinityOf(input.placement).flatMap(({ topologyKey: key }) =>
      key in labels ? `${key}=${labels[key]}` : [],
    );
  const isClosed = (node: Node) => domainsOf(node).some((domain) => closed.has(domain));
  const take = (node: Stored<Node>) => {
    for (const domain of domainsOf(node)) closed.add(domain);
    onNode.set(hostnameOf(node), (onNode.get(hostnameOf(node)) ?? 0) + 1);
    inZone.set(zoneIn(node), (inZone.get(zoneIn(node)) ?? 0) + 1);
  };
  for (const hostname of input.taken) {
    const node = input.nodes.find((n) => hostnameOf(n) === hostname);
    if (node) take(node);
  }
  const hostnames = new Map<string, string>();
  const usedZones = [...(input.usedZones ?? [])];
  for (const id of input.ids) {
    const next = nextZones(input.zones, usedZones);
    const candidates = usable.filter(
      (node) =>
        next.include(node) &&
        (input.allowMultiplePerNode || (onNode.get(hostnameOf(node)) ?? 0) === 0),
    );
    const compare = (a: Stored<Node>, b: Stored<Node>) =>
      (onNode.get(hostnameOf(a)) ?? 0) - (onNode.get(hostnameOf(b)) ?? 0) ||
      Number(isClosed(a)) - Number(isClosed(b)) ||
      (inZone.get(zoneIn(a)) ?? 0) - (inZone.get(zoneIn(b)) ?? 0);
    const [first] = candidates.sort(compare);
    const equals = candidates.filter((node) => first !== undefined && compare(first, node) === 0);
    const best = equals[input.takeTurns === true ? daemonIndex(id) % equals.length : 0];
    if (best === undefined)
      return { state: "tooFewNodes", nodes: usable.length, zones: next.names };
    hostnames.set(id, hostnameOf(best));
    usedZones.push(zoneIn(best));
    take(best);
  }
  return { state: "placed", hostnames };
}
