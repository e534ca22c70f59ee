// The mons of a small cluster, reduced to what the operator's decisions depend on.

import { daemonLetters } from "../../../src/operator/ceph/daemon-letters.ts";

export type NodeState =
  | "up"
  | "drained"
  | "off"
  /** Its Node is deleted. It never returns. */
  | "deleted"
  /** Its kubelet stands still, while its containers go on. */
  | "frozen"
  /** It is Ready, but does not reach the other nodes. */
  | "cutOff";

export type PodState =
  /** It has no Pod, or one without a node. */
  | "none"
  | "runs"
  | "crashes"
  /** Its node has lost power, and Kubernetes still shows the container. */
  | "dead";

export interface Mon {
  readonly index: number;
  readonly node: number;
  readonly isOnHost: boolean;
  /** The endpoints list it. */
  readonly isMember: boolean;
  readonly isInMap: boolean;
  readonly hasService: boolean;
  readonly deployment: "none" | "running" | "stopped";
  /** Its Deployment allows other mons on its node. */
  readonly sharesNode: boolean;
  readonly pod: PodState;
  /** It ends at each start: its store is damaged, or Ceph has removed it. */
  readonly isBroken: boolean;
  /** A user asks for its replacement. */
  readonly isRequested: boolean;
  /** It has been out of quorum for longer than every timeout. Time has no other values. */
  readonly isOverdue: boolean;
}

export interface State {
  readonly nodes: readonly NodeState[];
  readonly mons: readonly Mon[];
  /** `mon.count` */
  readonly count: number;
  readonly wantsHost: boolean;
  /** `maxMonId` in the endpoints. */
  readonly lastIndex: number;
  /** How many faults and edits may still happen. */
  readonly faultsLeft: number;
}

/** A mon of which nothing exists yet. */
export const planMon = (place: Pick<Mon, "index" | "node" | "isOnHost">): Mon => ({
  ...place,
  isMember: false,
  isInMap: false,
  hasService: false,
  deployment: "none",
  sharesNode: false,
  pod: "none",
  isBroken: false,
  isRequested: false,
  isOverdue: false,
});

export const nameMon = ({ index }: Pick<Mon, "index">): string => daemonLetters(index);
export const nameNode = (node: number): string => `node${node + 1}`;

export const reachesPeers = ({ nodes }: State, mon: Mon): boolean =>
  mon.pod === "runs" && nodes[mon.node] !== "cutOff";

export const listVoters = (state: State): Mon[] =>
  state.mons.filter((mon) => mon.isInMap && reachesPeers(state, mon));

export const countMap = ({ mons }: State): number => mons.filter((mon) => mon.isInMap).length;

export const hasQuorum = (state: State): boolean => 2 * listVoters(state).length > countMap(state);

export const serves = (state: State, mon: Mon): boolean =>
  mon.isInMap && reachesPeers(state, mon) && hasQuorum(state);

/**
 * Nothing shows that a node is cut off, and the operator counts no attempts. So it may try a new mon
 * there after each timeout, until the node is repaired. The search follows this only up to mon f,
 * whose wait must then have a cause and a remedy.
 */
export const isTryingAgain = (state: State): boolean =>
  state.mons.some(
    (mon) => mon.index >= 5 && !mon.isInMap && !mon.isOverdue && state.nodes[mon.node] === "cutOff",
  );

/** The state in which the mons that `isMeant` selects have these fields. */
export function changeMons(state: State, isMeant: (mon: Mon) => boolean, to: Partial<Mon>): State {
  return { ...state, mons: state.mons.map((mon) => (isMeant(mon) ? { ...mon, ...to } : mon)) };
}

export const changeMon = (state: State, { index }: Pick<Mon, "index">, to: Partial<Mon>): State =>
  changeMons(state, (mon) => mon.index === index, to);

/** Drops the mons of which nothing is left, and the outages of those that serve again. */
export function tidy(state: State): State {
  const exists = (mon: Mon) =>
    mon.isMember || mon.isInMap || mon.hasService || mon.deployment !== "none";
  const tidied = { ...state, mons: state.mons.filter(exists) };
  return changeMons(tidied, (mon) => mon.isOverdue && serves(state, mon), { isOverdue: false });
}

const flags = [
  "isOnHost",
  "isMember",
  "isInMap",
  "hasService",
  "sharesNode",
  "isBroken",
  "isRequested",
  "isOverdue",
] as const;

export function encodeMon(mon: Mon): string {
  const bits = flags.reduce((sum, flag) => 2 * sum + Number(mon[flag]), 0);
  return `${mon.index}.${mon.node}${mon.deployment[0]}${mon.pod[0]}${bits}`;
}

/** All that a pass can see. */
export const encodeCluster = ({ nodes, mons, count, wantsHost, lastIndex }: State): string =>
  `${nodes.join()} ${count} ${wantsHost} ${lastIndex} ${mons.map(encodeMon).join()}`;

export function describeState({ nodes, mons, count, wantsHost }: State): string {
  const describeMon = (mon: Mon) => {
    const facts = [
      `Deployment ${mon.deployment}`,
      `Pod ${mon.pod}`,
      ...flags.filter((f) => mon[f]),
    ];
    return `mon ${nameMon(mon)} on ${nameNode(mon.node)}: ${facts.join(", ")}`;
  };
  const spec = `mon.count ${count} on the ${wantsHost ? "host" : "Pod"} network`;
  return [`${spec}; nodes ${nodes.join(", ")}`, ...mons.map(describeMon)].join("\n     ");
}
