// What the operator promises about the mons.

import type { Outcome } from "../../../src/operator/cluster/for-steps/outcome.ts";
import { placeMon } from "./objects.ts";
import {
  countMap,
  hasQuorum,
  isTryingAgain,
  listVoters,
  type Mon,
  nameMon,
  type State,
  serves,
} from "./state.ts";

/** No three faults or edits need more letters. */
const lastLetterIndex = 15;

export function judgeMajority(before: State, after: State): string | undefined {
  return hasQuorum(before) && !hasQuorum(after) ? "a write costs the quorum" : undefined;
}

/** The promise that one write of the operator breaks. */
export function judgeWrite(before: State, after: State): string | undefined {
  const loss = judgeMajority(before, after);
  if (loss !== undefined) return loss;
  const isFound = (state: State) => listVoters(state).some((mon) => mon.isMember);
  if (hasQuorum(before) && isFound(before) && !isFound(after))
    return "the endpoints lose their last mon that serves";
  const hasGivenUp = listVoters(after).length < listVoters(before).length;
  if (hasGivenUp && listVoters(before).length < countMap(before))
    return "a mon that serves leaves while another is out of quorum";
  const members = after.mons.filter((mon) => mon.isMember);
  const addresses = new Set(members.map((mon) => placeMon(mon).address));
  if (addresses.size < members.length) return "the endpoints list an address twice";
  if (after.lastIndex > lastLetterIndex) return "mons are created without end";
  return undefined;
}

/** The promise that one write breaks in a pass to which Ceph has not answered. */
export function judgeBlindWrite(before: State, after: State): string | undefined {
  const list = ({ mons }: State) =>
    mons.map((mon) => [mon.index, mon.isMember, mon.isInMap]).join();
  if (list(before) !== list(after)) return "the mons change without an answer of Ceph";
  return judgeWrite(before, after);
}

const adviceToRecover = /jackdaw recover|restore-quorum/;
const remedies = [
  /\badd (a node|nodes|or uncordon)/,
  /\bbring .* back\b/,
  /\buncordon\b/,
  /\bkubectl logs\b/,
  adviceToRecover,
];

const readMessage = (outcome: Outcome) => ("message" in outcome ? outcome.message : "");

function isAsWanted(state: State): boolean {
  const isRight = (mon: Mon) =>
    serves(state, mon) && mon.isMember && mon.isOnHost === state.wantsHost && !mon.isRequested;
  return state.mons.length === state.count && state.mons.every(isRight);
}

/** What is wrong with a state in which nothing more happens, and with what the operator says. */
export function judgeEnd(state: State, outcome: Outcome): string | undefined {
  if (isAsWanted(state))
    return outcome.state === "done" ? undefined : "it waits, although the mons are as wanted";
  if (outcome.state === "done") return "it is done, although the mons are not as wanted";
  const message = readMessage(outcome);
  if (!remedies.some((remedy) => remedy.test(message))) return `no remedy (${outcome.state})`;
  const announces = /will be replaced|is joining/.test(message);
  if (announces && !isTryingAgain(state)) return "it announces what never happens";
  if (!hasQuorum(state)) return undefined;
  const absent = state.mons.filter((mon) => mon.isMember && !serves(state, mon));
  const isNamed = (mon: Mon) => message.includes(`mon ${nameMon(mon)} `);
  if (absent.length > 0 && !absent.some(isNamed)) return "it names none of the absent mons";
  const isBlocked = (mon: Mon) =>
    mon.deployment === "running" && mon.pod === "none" && state.nodes[mon.node] === "up";
  if (absent.some(isBlocked)) return "one of its mons keeps another one off a node";
  const isFree = (node: number) =>
    state.nodes[node] === "up" && state.mons.every((mon) => mon.node !== node);
  if (state.nodes.keys().some(isFree) && !isTryingAgain(state))
    return "it waits, although a node is free";
  return undefined;
}

/** What is wrong with the words about a state in which Ceph has been silent for long. */
export function judgeSilence(state: State, outcome: Outcome): string | undefined {
  if (outcome.state === "done") return "silence counts as success";
  const message = readMessage(outcome);
  const saysLost = /\d of \d in quorum/.test(message) || adviceToRecover.test(message);
  const members = state.mons.filter((mon) => mon.isMember);
  const isShown = (mon: Mon) => mon.pod === "runs" && state.nodes[mon.node] !== "frozen";
  const shown = listVoters(state).filter(isShown);
  if (saysLost && 2 * shown.length > countMap(state)) return "slow mons count as a lost quorum";
  const running = state.mons.filter((mon) => mon.pod === "runs");
  // Kubernetes does not show whether the newest mon beyond `mon.count` has ever joined
  const leastVoters = members.length > state.count ? members.length - 1 : members.length;
  const isPlainlyLost = !hasQuorum(state) && 2 * running.length < leastVoters;
  return isPlainlyLost && !saysLost ? "a lost quorum is not reported" : undefined;
}
