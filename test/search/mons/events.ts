// All that happens beside the operator: Kubernetes, Ceph, time, faults and a user's edits.

import type { Move } from "../search.ts";
import { isKeptOff } from "./objects.ts";
import {
  changeMon,
  changeMons,
  hasQuorum,
  isTryingAgain,
  type Mon,
  type NodeState,
  nameMon,
  nameNode,
  reachesPeers,
  type State,
  serves,
} from "./state.ts";

/** The states of a node, and the other things that go wrong or are edited. */
export type Fault =
  | Exclude<NodeState, "up">
  | "brokenStore"
  /** The timeouts end although the operator or Kubernetes still have something to do. */
  | "delay"
  | "count"
  | "network"
  | "request"
  /** A user takes a mon out of the endpoints. */
  | "editedEndpoints";

export const mayJoin = (state: State, mon: Mon): boolean =>
  !mon.isInMap && reachesPeers(state, mon) && hasQuorum(state);

export const join = (state: State, mon: Mon): State => changeMon(state, mon, { isInMap: true });

/** What Kubernetes and Ceph do by themselves. */
export function* listStarts(state: State): Generator<Move<State>> {
  for (const mon of state.mons) {
    const node = state.nodes[mon.node];
    const waits = mon.deployment === "running" && mon.pod === "none";
    if (waits && (node === "up" || node === "cutOff") && !isKeptOff(state, mon)) {
      const to = changeMon(state, mon, { pod: mon.isBroken ? "crashes" : "runs" });
      yield { label: `the Pod of ${nameMon(mon)} starts`, to };
    }
    if (mayJoin(state, mon)) yield { label: `${nameMon(mon)} joins`, to: join(state, mon) };
  }
}

/** Undefined if no mon is waiting for a timeout. */
export function endTimeouts(state: State): State | undefined {
  if (isTryingAgain(state)) return undefined;
  const waits = (mon: Mon) =>
    !mon.isOverdue && mon.deployment !== "none" && !(mon.isInMap && reachesPeers(state, mon));
  const isSuspect = (mon: Mon) =>
    !mon.isOverdue && !hasQuorum(state) && state.nodes[mon.node] === "frozen";
  const isMeant = (mon: Mon) => waits(mon) || isSuspect(mon);
  return state.mons.some(isMeant) ? changeMons(state, isMeant, { isOverdue: true }) : undefined;
}

function changeNode(state: State, node: number, to: NodeState): State {
  const changed = { ...state, nodes: state.nodes.with(node, to) };
  const isHere = (mon: Mon) => mon.node === node;
  if (to === "drained" || to === "deleted") return changeMons(changed, isHere, { pod: "none" });
  if (to === "off")
    return changeMons(changed, (mon) => isHere(mon) && mon.pod === "runs", { pod: "dead" });
  if (to !== "up") return changed;
  const rebooted = changeMons(changed, (mon) => isHere(mon) && mon.pod === "dead", { pod: "none" });
  // a mon gets the whole timeout again once it can start
  return changeMons(rebooted, (mon) => isHere(mon) && mon.pod === "none", { isOverdue: false });
}

/** The repairs of nodes, which are not counted. */
export function* listRepairs(state: State): Generator<Move<State>> {
  for (const [node, now] of state.nodes.entries())
    if (now !== "up" && now !== "deleted")
      yield { label: `${nameNode(node)} returns`, to: changeNode(state, node, "up") };
}

/** The mons' budget lets a drain evict a mon that serves only while all others serve. */
function mayDrain(state: State, node: number): boolean {
  const hasServingMon = state.mons.some((mon) => mon.node === node && serves(state, mon));
  return !hasServingMon || state.mons.every((mon) => serves(state, mon));
}

export function* listFaults(state: State, faults: readonly Fault[]): Generator<Move<State>> {
  for (const fault of faults) yield* listFaultsOfKind(state, fault);
}

function listFaultsOfKind(state: State, fault: Fault): Move<State>[] {
  const { nodes, mons } = state;
  const forMons = (what: string, isMeant: (mon: Mon) => boolean, to: (mon: Mon) => Partial<Mon>) =>
    mons
      .filter((mon) => mon.deployment !== "none" && isMeant(mon))
      .map((mon) => ({ label: `${what} ${nameMon(mon)}`, to: changeMon(state, mon, to(mon)) }));
  switch (fault) {
    case "off":
    case "deleted":
    case "frozen":
    case "cutOff":
    case "drained":
      return [...nodes.keys()]
        .filter((node) => nodes[node] === "up" && (fault !== "drained" || mayDrain(state, node)))
        .map((node) => ({
          label: `${nameNode(node)} is ${fault}`,
          to: changeNode(state, node, fault),
        }));
    case "brokenStore":
      return forMons(
        "a disk damages the store of",
        (mon) => !mon.isBroken && nodes[mon.node] !== "frozen",
        ({ pod }) => ({ isBroken: true, pod: pod === "runs" ? "crashes" : pod }),
      );
    case "request":
      return forMons(
        "a user asks to replace",
        (mon) => mon.isMember && !mon.isRequested,
        () => ({ isRequested: true }),
      );
    case "editedEndpoints":
      return forMons(
        "a user deletes from the endpoints",
        (mon) => mon.isMember && mons.some((other) => other !== mon && other.isMember),
        () => ({ isMember: false }),
      );
    case "delay": {
      const to = endTimeouts(state);
      return to === undefined ? [] : [{ label: "the timeouts end early", to }];
    }
    case "count":
      return [1, 3, 5]
        .filter((count) => count !== state.count)
        .map((count) => ({ label: `mon.count becomes ${count}`, to: { ...state, count } }));
    case "network":
      return [{ label: "the network changes", to: { ...state, wantsHost: !state.wantsHost } }];
  }
}
