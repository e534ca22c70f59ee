import type { IpFamily, Node, Stored } from "../../../../library/kube/index.ts";
import { nodeAddress } from "../../../daemons/pod/node-address.ts";
import {
  hostnameOf,
  isNodeReady,
  type isSchedulable,
} from "../../../daemons/pod/schedulable-nodes.ts";
import type { MonNetwork } from "../network/network.ts";
import type { MonView } from "../observe.ts";
import type { BarredNodes, NodeBar } from "./barred-nodes.ts";
import type { KeepsOff, KeptOff } from "./kept-off.ts";
import { findPlaces } from "./known.ts";
import type { Misplaced } from "./misplaced.ts";
import { type MonZones, type NextZones, nextZones, takesMon } from "./zones.ts";

type Placement = Parameters<typeof isSchedulable>[1];

/**
 * Why a node cannot take another mon: its existing mons, a mon that excludes others, the node's
 * state, or `placement.mon`.
 */
export type NodeRefusal =
  | NodeBar
  | { readonly type: "hasMons"; readonly ids: readonly string[] }
  | { readonly type: "keepsOthersOff"; readonly id: string }
  | { readonly type: "notReady" }
  | { readonly type: "cordoned" }
  | { readonly type: "placement" }
  | { readonly type: "rule"; readonly why: Misplaced }
  /** The spec requires the next mon in one of these zones. */
  | { readonly type: "zone"; readonly next: readonly string[] }
  /** On the host network a mon needs an address of this family. */
  | { readonly type: "noAddress"; readonly family: IpFamily }
  /** It can take one. */
  | { readonly type: "none" };

/** A node and the reason why it cannot take another mon. */
export interface RefusingNode {
  readonly hostname: string;
  readonly refusal: NodeRefusal;
}

/** A mon that has to be replaced, and whose Pod alone keeps its successor off a suitable node. */
export interface MonInTheWay {
  readonly id: string;
  readonly rule: KeptOff["rule"];
}

/**
 * The node for one more mon. Without one: the reason for each node, and the nodes that could take
 * the mon if their only mon, which is out of quorum, left. `clashing` are mons out of quorum whose
 * address the new mon would get, as on the host network. No list may contain an address twice, so
 * the old mon has to leave first. So has a mon whose ports the new mon needs, if a user asks for its
 * replacement or if it has never joined, and a mon in the way, unless a stretch cluster needs it.
 */
export type MonPlace =
  | { readonly hostname: string }
  | {
      readonly nowhere: readonly RefusingNode[];
      readonly ifRoomIsMade: readonly string[];
      readonly clashing: readonly string[];
      /** None if absent. */
      readonly inTheWay?: readonly MonInTheWay[];
      /** New mons that the Pods of the other mons keep from being scheduled; none if absent. */
      readonly shutOut?: readonly string[];
      /** A node where it runs next to the mon that it permanently replaces; see `Outdated`. */
      readonly onSameNode?: string;
      /** Such a node exists, but the mons' Pods do not allow others there yet. */
      readonly wouldBeOnSameNode?: true;
    };

/**
 * Finds the node for one more mon, `id`. A node whose mon is out of quorum is used only if there is
 * no other. Equally suitable nodes rotate with the letters of the mons: if a mon fails to start on
 * one node, the next mon starts on another one. A node that `refuses` names comes last, and never
 * takes the successor of a mon that only has to move, or of a lost mon that can make way.
 */
export function placeForMon(given: PlaceInput): MonPlace {
  // a spread constraint costs a look at all nodes for each node
  const input = mayNeedMon(given) ? given : { ...given, keepsOff: () => undefined };
  const { id, mons, nodes, placement, allowMultiplePerNode, asked, zones } = input;
  const present = mons.filter((mon) => mon.isMember || mon.isInMap);
  const taken = hostsOf(present);
  const shunned = new Set(hostsOf(present.filter((mon) => mon.out !== undefined)));
  const open = openNodes(input, present).filter((node) => input.keepsOff(node) === undefined);
  const inTheWay = present.flatMap((mon) => asInTheWay(input, present, mon) ?? []);
  const yielding = present.filter(
    (mon) => inTheWay.some(({ id }) => id === mon.id) && !isLastInItsSite(input, present, mon),
  );
  const inTurn = zonesInTurn(input);
  const allowed = (some: readonly Stored<Node>[]) =>
    some.filter((node) => input.refuses(node) === undefined);
  const apart = open.filter((node) => !shunned.has(hostnameOf(node)));
  const lastResort = yielding.some((mon) => mon.out !== undefined) ? [] : [apart, open];
  const choices = isOnlyMoving(input) ? [allowed(open)] : [allowed(apart), ...lastResort];
  for (const candidates of choices) {
    const placed = findPlaces({
      ids: [id],
      taken,
      nodes,
      candidates,
      placement,
      allowMultiplePerNode,
      takeTurns: true,
      zones: anyOf(zones),
    });
    const hostname = placed.state === "placed" ? placed.hostnames.get(id) : undefined;
    if (hostname !== undefined) return { hostname };
  }
  // a node that could take the new mon if this mon did not have its address
  const waits = (mon: MonView) =>
    nodes.some(
      (node) =>
        holderOf(node, asked, present) === mon &&
        isUsable(node, input) &&
        takesMon(node, input) &&
        inTurn.include(node) &&
        present.every((other) => other === mon || other.hostname !== hostnameOf(node)),
    );
  const ifRoomIsMade = [...shunned].filter(
    (hostname) =>
      taken.filter((each) => each === hostname).length === 1 &&
      nodes.some(
        (node) =>
          hostnameOf(node) === hostname &&
          takesMon(node, input) &&
          isUsable(node, input) &&
          inTurn.include(node) &&
          input.keepsOff(node, present.find((mon) => mon.hostname === hostname)?.id) === undefined,
      ),
  );
  const clashing = present
    .filter(
      (mon) =>
        (mon.out !== undefined && waits(mon)) ||
        holdsPorts(input, present, mon) ||
        yielding.includes(mon),
    )
    .map(({ id }) => id);
  return {
    nowhere: nodes.map((node) => refusalOf(node, present, input)),
    ifRoomIsMade,
    clashing,
    inTheWay,
    shutOut: present.filter((mon) => isShutOut(input, mon)).map(({ id }) => id),
    ...placeOnSameNode(input, present),
  };
}

interface PlaceInput {
  readonly id: string;
  readonly mons: readonly MonView[];
  readonly nodes: readonly Stored<Node>[];
  readonly placement: Placement;
  readonly allowMultiplePerNode: boolean;
  /** The network for the mon. */
  readonly asked: MonNetwork;
  readonly zones: MonZones;
  /** `mon.count` */
  readonly wanted: number;
  /** See `JudgedMons`. */
  readonly refuses: (node: Stored<Node>, leaving?: string) => Misplaced | undefined;
  readonly keepsOff: KeepsOff;
  readonly barred: BarredNodes;
}

/** Whether the next mon replaces this one, unless it comes back. */
const mayBeReplaced = ({ out, outdated, misplaced }: MonView): boolean =>
  (out ?? outdated ?? misplaced) !== undefined;

function mayNeedMon({ mons, wanted }: PlaceInput): boolean {
  return mons.filter((mon) => mon.isMember).length < wanted || mons.some(mayBeReplaced);
}

/**
 * Undefined unless a node would take the successor as soon as this mon has left. For the node of a
 * mon that is out of quorum, it is enough to stop that mon; see `makingRoom`.
 */
function asInTheWay(
  input: PlaceInput,
  present: readonly MonView[],
  mon: MonView,
): MonInTheWay | undefined {
  const { id } = mon;
  if (!mayBeReplaced(mon) || mon.isUnmanaged || mon.heldBy !== undefined) return undefined;
  const others = present.filter((other) => other !== mon);
  const taken = input.allowMultiplePerNode ? [] : hostsOf(mon.out === undefined ? others : present);
  const isFreed = (node: Stored<Node>) =>
    !taken.includes(hostnameOf(node)) &&
    takesMon(node, input) &&
    input.keepsOff(node) !== undefined &&
    input.keepsOff(node, id) === undefined &&
    input.refuses(node, id) === undefined;
  const node = openNodes(input, others).find(isFreed);
  const rule = node && input.keepsOff(node)?.rule;
  return rule && { id, rule };
}

/** Ceph removes neither the tie-breaker of a stretch cluster nor the last mon of a site. */
function isLastInItsSite(
  { zones }: PlaceInput,
  present: readonly MonView[],
  mon: MonView,
): boolean {
  const hasPeer = present.some(
    (other) => other !== mon && other.isInMap && other.zone === mon.zone,
  );
  return zones.arbiter !== undefined && mon.isInMap && !hasPeer;
}

/** Whether the other mons keep a new one off each node that it could use. */
function isShutOut(input: PlaceInput, mon: MonView): boolean {
  if (mon.isInMap || mon.waitsForNode !== true) return false;
  const usable = input.nodes.filter(
    (node) =>
      takesMon(node, input) && (mon.isMovable === true || hostnameOf(node) === mon.hostname),
  );
  return usable.length > 0 && usable.every((node) => input.keepsOff(node) !== undefined);
}

/**
 * Whether a mon on the host network is all that keeps a new one from its node, and is either
 * requested to go or has never joined.
 */
function holdsPorts(input: PlaceInput, present: readonly MonView[], mon: MonView): boolean {
  const isOnHost = input.asked.onHost && mon.network?.onHost === true;
  const mayGo = mon.isRequested === true || !mon.isInMap;
  if (!isOnHost || !mayGo || mon.misplaced !== undefined) return false;
  const others = present.filter((other) => other !== mon);
  if (others.some((other) => other.hostname === mon.hostname)) return false;
  const node = openNodes(input, others).find((each) => hostnameOf(each) === mon.hostname);
  return node !== undefined && takesMon(node, input);
}

/** Whether the only use of a new mon is to replace a misplaced one, or one on request. */
function isOnlyMoving({ mons, wanted }: PlaceInput): boolean {
  const members = mons.filter((mon) => mon.isMember);
  const managed = members.filter((mon) => !mon.isUnmanaged);
  return (
    members.length >= wanted &&
    managed.some((mon) => mon.misplaced !== undefined || mon.isRequested === true) &&
    managed.every((mon) => mon.out === undefined) &&
    managed.every((mon) => mon.outdated === undefined || mon.isRequested === true)
  );
}

/** The candidates are already in the right zones. */
const anyOf = (zones: MonZones): MonZones => ({ ...zones, names: undefined });

const hostsOf = (mons: readonly MonView[]): string[] => mons.flatMap((mon) => mon.hostname ?? []);

/**
 * Whether a mon could not listen on the node: on the host network it needs an address of its
 * family.
 */
export const lacksAddress = (node: Node, { onHost, family }: MonNetwork): boolean =>
  onHost && nodeAddress(node, family) === undefined;

/** Whether a new mon would have an address on the node, and the node is not barred. */
export const isUsable = (
  node: Stored<Node>,
  { asked, barred }: Pick<PlaceInput, "asked" | "barred">,
): boolean => !lacksAddress(node, asked) && !barred.has(hostnameOf(node));

/**
 * The zones for the next mon. Mons that are out of quorum, outdated or misplaced do not count: the
 * next mon replaces them.
 */
function zonesInTurn({ zones, mons }: PlaceInput): NextZones {
  const staying = mons.filter((mon) => (mon.isMember || mon.isInMap) && !mayBeReplaced(mon));
  return nextZones(
    zones,
    staying.map((mon) => mon.zone),
  );
}

/**
 * Nodes where no existing mon excludes another one, by its Pod's rules or its ports, and where the
 * new mon would have an address.
 */
function openNodes(input: PlaceInput, present: readonly MonView[]): Stored<Node>[] {
  const { nodes, asked } = input;
  const inTurn = zonesInTurn(input);
  // the operator first updates a mon that was created when mons could not share nodes
  const kept = new Set(
    hostsOf(present.filter((mon) => mon.keepsOthersOff || mon.outdated === "otherNode")),
  );
  return nodes.filter(
    (node) =>
      !kept.has(hostnameOf(node)) &&
      isUsable(node, input) &&
      holderOf(node, asked, present) === undefined &&
      inTurn.include(node),
  );
}

/** The mon that has the address which a new mon on this node would get. */
function holderOf(
  node: Node,
  { onHost, family }: MonNetwork,
  present: readonly MonView[],
): MonView | undefined {
  const address = onHost ? nodeAddress(node, family) : undefined;
  return address === undefined ? undefined : present.find((mon) => mon.address === address);
}

/**
 * Where a mon would run next to the one that it replaces: all other mons have a node of their own.
 */
function placeOnSameNode(
  input: PlaceInput,
  present: readonly MonView[],
): { onSameNode?: string; wouldBeOnSameNode?: true } {
  const { id, nodes, placement, zones } = input;
  // while Ceph does not answer, no mon is known to be in the monmap, and the mons' rules for their
  // nodes stay unchanged. A requested mon may be the only one that goes, so it also counts while
  // it restarts with the new rules.
  const going = present
    .filter((mon) => mon.outdated === "sameNode")
    .filter((mon) => mon.out === undefined || !mon.isInMap || mon.isRequested === true);
  const taken = hostsOf(present.filter((mon) => !going.includes(mon)));
  const isGoing = new Set(hostsOf(going));
  const find = (candidates: readonly Stored<Node>[]) => {
    const placed = findPlaces({
      ids: [id],
      taken,
      nodes,
      candidates: candidates.filter((node) => input.keepsOff(node) === undefined),
      placement,
      allowMultiplePerNode: false,
      takeTurns: true,
      zones: anyOf(zones),
    });
    return placed.state === "placed" ? placed.hostnames.get(id) : undefined;
  };
  const onSameNode = find(
    openNodes(input, present).filter((node) => isGoing.has(hostnameOf(node))),
  );
  if (onSameNode !== undefined) return { onSameNode, wouldBeOnSameNode: true };
  const { include } = zonesInTurn(input);
  return find(
    nodes.filter((node) => isGoing.has(hostnameOf(node)) && isUsable(node, input) && include(node)),
  ) === undefined
    ? {}
    : { wouldBeOnSameNode: true };
}

function refusalOf(node: Stored<Node>, mons: readonly MonView[], input: PlaceInput): RefusingNode {
  const { allowMultiplePerNode, asked } = input;
  const hostname = hostnameOf(node);
  const here = mons.filter((mon) => mon.hostname === hostname);
  const keeper = here.find((mon) => mon.keepsOthersOff);
  const refuse = (refusal: NodeRefusal): RefusingNode => ({ hostname, refusal });
  if (lacksAddress(node, asked)) return refuse({ type: "noAddress", family: asked.family });
  const bar = input.barred.get(hostname);
  if (bar !== undefined) return refuse(bar);
  if (keeper !== undefined && allowMultiplePerNode)
    return refuse({ type: "keepsOthersOff", id: keeper.id });
  const rule = input.keepsOff(node)?.why;
  // a mon that could make way is not the whole reason if the node would refuse without it, too
  const leaving =
    rule && mons.find((mon) => mayBeReplaced(mon) && input.keepsOff(node, mon.id) === undefined);
  const why = isOnlyMoving(input) || leaving ? input.refuses(node, leaving?.id) : undefined;
  // the mon that has to move is not what keeps another one from its node
  if (why !== undefined && (why.type !== "crowded" || why.rule !== "allowMultiplePerNode"))
    return refuse({ type: "rule", why });
  if (here.length > 0) return refuse({ type: "hasMons", ids: here.map((mon) => mon.id) });
  const { names, include } = zonesInTurn(input);
  if (!include(node)) return refuse({ type: "zone", next: names });
  if (!isNodeReady(node)) return refuse({ type: "notReady" });
  if (node.spec?.unschedulable === true) return refuse({ type: "cordoned" });
  if (!takesMon(node, input)) return refuse({ type: "placement" });
  return refuse(rule === undefined ? { type: "none" } : { type: "rule", why: rule });
}
