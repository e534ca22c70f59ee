import { reconnectMs } from "../../ceph/commands/mon.ts";
import { daemonIndex } from "../../ceph/daemon-letters.ts";
import type { PlacedMon } from "../for-steps/placed-mon.ts";
import type { MonView } from "./observe.ts";
import type { MonInTheWay, MonPlace, RefusingNode } from "./placement/place.ts";

/**
 * The facts from which the operator decides the next change to the mons. Ceph has just answered, so
 * there is a quorum.
 */
export interface ObservedMons {
  readonly mons: readonly MonView[];
  /** `mon.count` */
  readonly wanted: number;
  /** Whether a node may run several mons. */
  readonly mayShareNodes: boolean;
  /** Whether the spec asks for a stretch cluster; false if absent. */
  readonly isStretched?: boolean;
  /** Milliseconds since 1970. */
  readonly now: number;
  /** Milliseconds since the last election. */
  readonly quorumAgeMs: number;
  /**
   * How long a mon may be out of quorum before the operator replaces it; undefined: without limit.
   */
  readonly failover: FailoverLimits | undefined;
  /** The id of the next new mon and the node for it. */
  readonly next: { readonly id: string } & MonPlace;
}

export interface FailoverLimits {
  readonly timeoutMs: number;
  /**
   * Additional time for a mon whose node is cordoned, after twice the timeout: usually it comes
   * back after the maintenance.
   */
  readonly drainDelayMs: number;
}

/**
 * The next change to the set of mons: one at a time, and never one that could cost the quorum. The
 * endpoints ConfigMap lists the wanted mons (the members), the monmap the existing ones.
 */
export type MonDecision =
  /**
   * There are as many mons as wanted, all in the monmap. Some may be out of quorum; the first of
   * them counts as lost at `lostAt`.
   */
  | { readonly type: "settled"; readonly lostAt?: number }
  /**
   * A member is out of quorum. The number of mons changes only after it is back or counts as lost.
   */
  | { readonly type: "awaitReturn"; readonly id: string; readonly lostAt?: number }
  /** A new mon is joining the monmap, possibly to replace another one. */
  | {
      readonly type: "awaitJoin";
      readonly id: string;
      readonly instead?: string;
      readonly lostAt?: number;
    }
  /** The operator creates a new mon. */
  | {
      readonly type: "add";
      readonly id: string;
      readonly hostname: string;
      readonly instead?: string;
    }
  /** A new mon is needed, but no node can take it. */
  | { readonly type: "noPlace"; readonly nodes: readonly RefusingNode[]; readonly instead?: string }
  /** Mons in the monmap that are needed become members. */
  | { readonly type: "adopt"; readonly ids: readonly string[] }
  /**
   * The mon stops being a member. `makesWay`: before its successor exists, because the successor
   * reuses its address or its ports, or because a rule of the user keeps the two apart.
   */
  | { readonly type: "dismiss"; readonly id: string; readonly makesWay?: true }
  /** A mon that is not a member leaves the monmap. */
  | { readonly type: "leaveMap"; readonly id: string; readonly makesWay?: true }
  /**
   * The operator deletes the remaining objects of a mon that is neither a member nor in the monmap.
   */
  | { readonly type: "clearAway"; readonly id: string }
  /** A mon has to be removed, but not yet. */
  | { readonly type: "hold"; readonly id: string; readonly why: HoldReason };

/** Why the operator does not remove a surplus mon yet. */
export type HoldReason =
  | { readonly type: "missing"; readonly ids: readonly string[] }
  | { readonly type: "noneToSpare" }
  /** Clients that have not reconnected since the last election may know no other mon. */
  | { readonly type: "youngQuorum"; readonly leftMs: number }
  /**
   * It is running and may be joining: if it joined and then stopped, the others might have no
   * majority.
   */
  | { readonly type: "mayJoin" }
  /**
   * The same for a mon whose Pod should have stopped. From `endsAt` on, in milliseconds since 1970,
   * it counts as stopped.
   */
  | {
      readonly type: "overdue";
      readonly pod: string;
      readonly hostname: string | undefined;
      readonly endsAt: number;
    };

/** A younger quorum may be about to take back a mon that it lost. */
const settledQuorumMs = 10_000;

/** How long a running mon gets to join if failover has no limit. */
const usualTimeoutMs = 600_000;

/** The limits for a mon whose replacement a user asks for: they only outlast a restart. */
const limitsOnRequest: Readonly<FailoverLimits> = { timeoutMs: 60_000, drainDelayMs: 0 };

/**
 * Decides the next change. Safe for any input: with unknown facts, everything stays as it is. If
 * nodes allow fewer mons than `wanted`, decides as if that many were wanted, so that the operator
 * still replaces a lost mon. It reports the lack of nodes once all possible mons are in quorum.
 */
export function decideMons(seen: ObservedMons): MonDecision {
  const decision = decideWithinRoom(seen);
  const removesMon = decision.type === "dismiss" || decision.type === "leaveMap";
  const leftMs = reconnectMs - seen.quorumAgeMs;
  if (removesMon && leftMs > 0 && mayBeLastKnown(seen, decision.id))
    return { type: "hold", id: decision.id, why: { type: "youngQuorum", leftMs } };
  return decision;
}

/**
 * Whether a client may know no other mon that serves. A client without a connection tries only the
 * mons of its last monmap, which may date from before any newer mon joined.
 */
function mayBeLastKnown({ mons }: ObservedMons, id: string): boolean {
  const serving = ownOf(mons).filter((mon) => mon.isInQuorum);
  const others = serving.filter((mon) => mon.id !== id);
  const isKnown = (other: MonView) =>
    daemonIndex(other.id) < daemonIndex(id) || other.isKnownToClients === true;
  return idsOf(serving).includes(id) && !others.some(isKnown);
}

function decideWithinRoom(seen: ObservedMons): MonDecision {
  const room = seen.mayShareNodes ? seen.wanted : roomFor(seen);
  if (room >= seen.wanted) return decide(seen);
  const decision = decide({ ...seen, wanted: room });
  const isAway = seen.mons.some((mon) => mon.isMember && mon.out !== undefined && !mon.isUnmanaged);
  return decision.type === "settled" && !isAway && "nowhere" in seen.next
    ? { type: "noPlace", nodes: seen.next.nowhere }
    : decision;
}

function decide(seen: ObservedMons): MonDecision {
  const { mons, wanted } = seen;
  const members = mons.filter((mon) => mon.isMember);
  const joining = members.filter((mon) => !mon.isInMap);
  const serving = members.filter((mon) => mon.isInQuorum);
  const lost = members.filter((mon) => isLost(seen, mon));

  const finish = dismissRemoved(seen) ?? finishLeaving(seen) ?? takeIn(seen);
  if (finish !== undefined) return finish;

  const [joiner] = joining.filter((mon) => !lost.includes(mon));
  if (joiner !== undefined && serving.length >= wanted && blocksDrain(joiner))
    return dismiss(seen, joiner);
  // a healthy mon that has to be replaced keeps running until its successor is in quorum
  const replaced =
    members.length === wanted + 1 && !(joiner && hasToGo(joiner))
      ? outdatedMon(members, joiner?.hostname)
      : undefined;
  if (members.length > wanted && (joiner === undefined || replaced === undefined)) {
    const surplus =
      serving.length >= wanted ? leastNeeded(seen, members) : lostSurplus(seen, joining, lost);
    if (surplus !== undefined) return dismiss(seen, surplus);
  }
  // one at a time
  if (joiner !== undefined) {
    const instead =
      members.length > wanted
        ? (lost[0] ?? replaced ?? members.find((mon) => mon.isInMap && mon.out !== undefined))
        : undefined;
    return {
      type: "awaitJoin",
      id: joiner.id,
      ...(instead ? { instead: instead.id } : {}),
      ...lostAtOf(seen, joiner),
    };
  }
  // a new mon that has failed goes before one of the monmap
  const yielding = lost.findLast(
    (mon) => ruleInTheWay(seen, mon) !== undefined && makesWay(seen, mon),
  );
  if (yielding !== undefined) return { type: "dismiss", id: yielding.id, makesWay: true };
  if (members.length <= wanted) {
    const away = members.find(
      (mon) => mon.out !== undefined && !lost.includes(mon) && !isHeldDown(mon),
    );
    if (members.length < wanted && away !== undefined)
      return { type: "awaitReturn", id: away.id, ...lostAtOf(seen, away) };
    const [instead] = lost;
    if (members.length < wanted || instead !== undefined)
      return add(seen, members.length < wanted ? undefined : instead);
  } else {
    const away = members.find((mon) => mon.out !== undefined);
    // surplus mons stay until all wanted ones are in quorum
    if (away !== undefined) return { type: "awaitReturn", id: away.id, ...lostAtOf(seen, away) };
  }
  if (
    members.length === wanted &&
    members.every((mon) => mon.out === undefined || mon.isUnmanaged)
  ) {
    const next = replaceOutdated(seen, members);
    if (next !== undefined) return next;
  }
  // the address of a planned mon that is no longer needed
  const begun = mons.find((mon) => !mon.isMember && !mon.isInMap && !mon.isUnmanaged);
  if (begun !== undefined) return clearAway(seen, begun);
  const times = members.flatMap((mon) => lostAt(seen, mon) ?? []);
  return { type: "settled", ...(times.length === 0 ? {} : { lostAt: Math.min(...times) }) };
}

/**
 * Whether the node of a new mon was cordoned before that mon could start. Its Pod uses up the mons'
 * budget, so no drain could evict another mon.
 */
function blocksDrain(joiner: MonView): boolean {
  return joiner.node === "cordoned" && !joiner.mayRun && !isHeldDown(joiner);
}

/** Whether the spec requests another network, another place for its data, or another node. */
const hasToGo = ({ outdated, misplaced }: MonView): boolean =>
  outdated !== undefined || misplaced !== undefined;

/**
 * A mon that has to be replaced although it is healthy; preferably the one on this node. Misplaced
 * mons come last.
 */
function outdatedMon(
  members: readonly MonView[],
  hostname: string | undefined,
): MonView | undefined {
  const going = members.filter((mon) => hasToGo(mon) && mon.isInMap && !mon.isUnmanaged);
  const outdated = going.filter((mon) => mon.outdated !== undefined);
  return outdated.find((mon) => mon.hostname === hostname) ?? outdated[0] ?? going[0];
}

/**
 * Replaces a mon that does not match the spec, because neither its address nor its data can move.
 * The new mon joins the quorum first, except as `mayLeaveFirst` says.
 */
function replaceOutdated(seen: ObservedMons, members: readonly MonView[]): MonDecision | undefined {
  const { next } = seen;
  const hostname = "hostname" in next ? next.hostname : next.onSameNode;
  const instead = outdatedMon(members, hostname)?.id;
  if (instead === undefined) return undefined;
  if (hostname !== undefined) return { type: "add", id: next.id, hostname, instead };
  const first = members.find((mon) => mayLeaveFirst(seen, mon));
  if (first === undefined)
    return { type: "noPlace", nodes: "nowhere" in next ? next.nowhere : [], instead };
  if (makesWay(seen, first)) return { type: "dismiss", id: first.id, makesWay: true };
  return { type: "hold", id: first.id, why: { type: "missing", ids: idsOf(notServing(seen)) } };
}

/**
 * Whether a healthy mon may leave before its successor exists, once all mons serve:
 *
 * 1. A user asks for its replacement, and the successor needs its ports or its place under a rule.
 * 2. Two mons remain, so that no store becomes the only one.
 * 3. The cluster is not stretched, where Ceph needs the tie-breaker and a mon in each site.
 */
function mayLeaveFirst(seen: ObservedMons, mon: MonView): boolean {
  const isClashing = "nowhere" in seen.next && seen.next.clashing.includes(mon.id);
  return mon.isRequested === true && isClashing && canSpare(seen, mon);
}

/** The last two conditions of `mayLeaveFirst`. */
export function canSpare({ mons, isStretched }: ObservedMons, mon: MonView): boolean {
  const remaining = mons.filter((other) => other !== mon && other.isMember && other.isInMap);
  return remaining.length >= 2 && isStretched !== true;
}

/** The rule by which the mon's Pod keeps its successor off a suitable node; undefined without one. */
export function ruleInTheWay(
  { next }: ObservedMons,
  mon: MonView,
): MonInTheWay["rule"] | undefined {
  return "nowhere" in next ? next.inTheWay?.find(({ id }) => id === mon.id)?.rule : undefined;
}

/** The mons of the monmap that are out of quorum, or have stopped before Ceph has noticed. */
function notServing({ mons }: ObservedMons): MonView[] {
  const serves = (mon: MonView) => mon.isInQuorum && (mon.runs || mon.isExternal === true);
  return mons.filter((mon) => mon.isInMap && !serves(mon));
}

/**
 * The mons that are stopped so that a newer mon can start on their node. They are out of quorum,
 * and no other node could take the new mon. A mon that is in quorum again keeps running. `seen` is
 * missing in a pass that may not change the set of mons.
 */
export function makingRoom(
  mons: readonly MonView[],
  placed: readonly Pick<PlacedMon, "id" | "hostname">[],
  seen?: ObservedMons,
): string[] {
  const isInTheWay = (mon: MonView) =>
    placed
      .filter(({ id }) => daemonIndex(id) > daemonIndex(mon.id))
      .some(({ id, hostname }) =>
        hostname === undefined ? blocksMovable(mons, mon, id, seen) : hostname === mon.hostname,
      );
  const isGivenUp = (mon: MonView) => seen !== undefined && isLost(seen, mon);
  // The roll-out lets an outdated mon share its node with its successor. But it restarts no mon that
  // runs out of quorum, so a lost one would keep the successor off permanently.
  const mayShareNode = (mon: MonView) =>
    mon.outdated === "sameNode" && !(mon.keepsOthersOff && isGivenUp(mon));
  return idsOf(
    mons.filter(
      (mon) =>
        mon.isMember &&
        // a mon outside the monmap may be joining, unless it has failed to do so
        (mon.isInMap || isGivenUp(mon)) &&
        mon.out !== undefined &&
        !mon.isUnmanaged &&
        !mayShareNode(mon) &&
        isInTheWay(mon),
    ),
  );
}

/**
 * Whether a lost mon has the only node for the new mon `id`, whose node the scheduler chooses. A
 * stopped mon no longer shows where it ran, so it remains stopped until the new one is in quorum.
 */
function blocksMovable(
  mons: readonly MonView[],
  mon: MonView,
  id: string,
  seen: ObservedMons | undefined,
): boolean {
  const newer = mons.find((each) => each.id === id);
  // without a quorum, the stopped mon may be the one that restores it
  if (mon.isStopped === true)
    return mons.some((each) => each.isInQuorum) && newer?.isInQuorum !== true;
  if (seen === undefined) return false;
  const { next } = seen;
  const hasOnlyNode = "nowhere" in next && next.ifRoomIsMade.some((each) => each === mon.hostname);
  const needsNode = newer?.isInMap !== true && newer?.hostname === undefined;
  return hasOnlyNode && needsNode && isLost(seen, mon);
}

/** Whether a user holds the mon: then the operator neither restarts nor replaces it. */
function isHeldDown({ isUnmanaged, heldBy }: MonView): boolean {
  return isUnmanaged || heldBy !== undefined;
}

/**
 * When a mon that is out of quorum counts as lost, in milliseconds since 1970; undefined if it is
 * in quorum or never counts as lost.
 */
export function lostAt(seen: ObservedMons, mon: MonView): number | undefined {
  const { now, quorumAgeMs } = seen;
  const failover = mon.isRequested === true ? limitsOnRequest : seen.failover;
  if (failover === undefined || mon.out === undefined || mon.isUnmanaged) return undefined;
  const settledAt = now - quorumAgeMs + settledQuorumMs;
  if (mon.node === "gone") return now;
  // it cannot return while it makes room, and a Deployment without Pods dates no outage
  if (mon.isStopped === true) return now;
  // a successor would lack the same image
  if (isHeldDown(mon) || mon.lacksImage === true) return undefined;
  // a refused Pod says nothing about the mon's store, and a successor's Pod would be refused too
  const isOnlyRefused =
    mon.isPodRefused === true && mon.node !== "notReady" && mon.isRequested !== true;
  if (isOnlyRefused) return undefined;
  const { timeoutMs, drainDelayMs } = failover;
  // a mon that comes back from maintenance gets as long to join as any other
  const mayStart = mon.node === "takesPods" || mon.isMovable === true;
  const mayStartSince = mayStart ? (mon.mayStartSince ?? 0) : 0;
  const outSince = mon.out.mayHaveServedUntil ?? mon.out.since;
  const since = Math.max(outSince, mayStartSince, majorityRunsSince(seen));
  // after an uncordon, the scheduler needs a moment
  const isInMaintenance = mon.node === "cordoned" || mon.waitsForNode === true;
  const timeoutAt = since + timeoutMs + (isInMaintenance ? timeoutMs + drainDelayMs : 0);
  // nothing shows that earlier Pods were refused, so a Pod that has not crashed gets the whole timeout
  const startedAt = mayStart ? (mon.startsSince ?? 0) + timeoutMs : 0;
  return Math.max(timeoutAt, startedAt, settledAt);
}

/**
 * Since when enough mons have run for a quorum. Before that no mon could join one, as after a power
 * cut.
 */
function majorityRunsSince({ mons, wanted }: ObservedMons): number {
  const starts = mons
    .flatMap((mon) => (mon.isInQuorum ? (mon.runsSince ?? 0) : []))
    .sort((a, b) => a - b);
  return starts[majority(Math.min(wanted, mons.filter((mon) => mon.isInMap).length)) - 1] ?? 0;
}

function isLost(seen: ObservedMons, mon: MonView): boolean {
  return (lostAt(seen, mon) ?? Number.POSITIVE_INFINITY) <= seen.now;
}

function lostAtOf(seen: ObservedMons, mon: MonView): { lostAt?: number } {
  const at = lostAt(seen, mon);
  return at === undefined ? {} : { lostAt: at };
}

/**
 * How many mons the nodes can run with one mon each: the existing ones, and one more if there is a
 * node for it. A mon that replaces another one on the same node needs no additional node. Mons that
 * have shared a node since that was allowed count too: the operator does not remove them.
 */
function roomFor(seen: ObservedMons): number {
  const { mons, next } = seen;
  const present = ownOf(mons).filter((mon) => mon.isMember || mon.isInMap);
  const yields = (mon: MonView, here: readonly MonView[]) =>
    !mon.isInMap ||
    isLost(seen, mon) ||
    (mon.outdated !== undefined && here.some((other) => other.outdated === undefined)) ||
    (mon.out !== undefined && here.some((other) => daemonIndex(other.id) > daemonIndex(mon.id)));
  const taken = [...Map.groupBy(present, (mon) => mon.hostname ?? `mon ${mon.id}`).values()].map(
    (here) => Math.max(1, here.filter((mon) => !yields(mon, here)).length),
  );
  return taken.reduce((sum, count) => sum + count, 0) + ("hostname" in next ? 1 : 0);
}

/** The mons that `mon.count` is about. */
const ownOf = (mons: readonly MonView[]): MonView[] =>
  mons.filter((mon) => mon.isExternal !== true);

/** How many of `count` mons form a quorum. */
function majority(count: number): number {
  return Math.floor(count / 2) + 1;
}

/**
 * Whether a lost mon has to leave before its successor starts: no other node can take the
 * successor, it would have the same address on this node or is kept off by the lost mon's Pod, and
 * the mons in quorum have a majority without the lost one. For a mon in quorum, see `mayLeaveFirst`.
 */
function makesWay(seen: ObservedMons, mon: MonView): boolean {
  if (mon.isInQuorum) return mayLeaveFirst(seen, mon) && notServing(seen).length === 0;
  const { mons, next } = seen;
  const others = mons.filter((other) => other.isInMap && other !== mon);
  return (
    "nowhere" in next &&
    !mon.waitsForNode &&
    next.clashing.includes(mon.id) &&
    isLost(seen, mon) &&
    others.filter((other) => other.isInQuorum).length >= majority(others.length)
  );
}

/**
 * Whether Ceph has removed a member, as after a restore of etcd. A mon that is still joining has a
 * later letter than all in the monmap.
 */
export function isRemoved(mons: readonly MonView[], mon: MonView): boolean {
  const isLater = (other: MonView) => other.isInMap && daemonIndex(other.id) > daemonIndex(mon.id);
  const isAbsent = !mon.isInMap && mon.mayBeUnnamed !== true;
  return mon.isMember && isAbsent && ownOf(mons).some(isLater);
}

/**
 * A removed mon joins again only if its store is gone, and its successor may need its node. While no
 * member is in quorum, the others become members first, so that the endpoints always name a mon
 * that serves.
 */
function dismissRemoved(seen: ObservedMons): MonDecision | undefined {
  const { mons } = seen;
  const removed = mons.find((mon) => isRemoved(mons, mon) && !isHeldDown(mon));
  const hasServingMember = mons.some((mon) => mon.isMember && mon.isInQuorum);
  return removed !== undefined && hasServingMember ? dismiss(seen, removed) : undefined;
}

/** Removes mons that are not members: first from the monmap, then their remaining objects. */
function finishLeaving(seen: ObservedMons): MonDecision | undefined {
  const { mons, wanted } = seen;
  const map = mons.filter((mon) => mon.isInMap);
  const nonMembers = map.filter((mon) => !mon.isMember && !mon.isUnmanaged);
  const yielding = nonMembers.find((mon) => makesWay(seen, mon));
  if (yielding !== undefined) return { type: "leaveMap", id: yielding.id, makesWay: true };
  // mons that are out of quorum first: losing them costs nothing
  const leaving = nonMembers.find((mon) => !mon.isInQuorum) ?? nonMembers.at(-1);
  if (leaving !== undefined && ownOf(map).length - 1 >= wanted) {
    const missing = map.filter((mon) => mon !== leaving && !mon.isInQuorum);
    if (!leaving.isInQuorum || missing.length === 0) return { type: "leaveMap", id: leaving.id };
    // it is in quorum but will not become a member again
    if (missing.some((mon) => isLost(seen, mon))) return { type: "adopt", ids: [leaving.id] };
    return { type: "hold", id: leaving.id, why: { type: "missing", ids: idsOf(missing) } };
  }
  const left = mons.find(
    (mon) => !mon.isMember && !mon.isInMap && !mon.isUnmanaged && mon.hasDeployment,
  );
  if (left !== undefined) return clearAway(seen, left);
  const address = mons.find(
    (mon) =>
      !mon.isMember &&
      !mon.isInMap &&
      !mon.isUnmanaged &&
      (daemonIndex(mon.id) < daemonIndex(seen.next.id) || mon.outdated !== undefined),
  );
  return address === undefined ? undefined : { type: "clearAway", id: address.id };
}

/** Mons that only the monmap lists and that are needed: without them there would be too few. */
function takeIn({ mons, wanted }: ObservedMons): MonDecision | undefined {
  const map = mons.filter((mon) => mon.isInMap);
  const nonMembers = map.filter((mon) => !mon.isMember && !mon.isUnmanaged);
  return nonMembers.length === 0 || ownOf(map).length - 1 >= wanted
    ? undefined
    : { type: "adopt", ids: nonMembers.map(({ id }) => id) };
}

/**
 * Which surplus member leaves once enough mons are in quorum: first one that is out of quorum, then
 * one that shares its node or zone, then the last one. If some do not match the spec, a lost mon
 * leaves first and then one of those.
 */
function leastNeeded(seen: ObservedMons, members: readonly MonView[]): MonView | undefined {
  const isReplacing = members.some(hasToGo);
  const replaced = outdatedMon(members, undefined);
  const rank = (mon: MonView) =>
    !isReplacing || isLost(seen, mon)
      ? 0
      : mon.outdated !== undefined
        ? 1
        : mon === replaced
          ? 2
          : 3;
  const sharing = (mon: MonView, field: "hostname" | "zone") =>
    mon[field] === undefined ? 0 : members.filter((other) => other[field] === mon[field]).length;
  return [...members]
    .filter((mon) => !mon.isUnmanaged)
    .sort(
      (a, b) =>
        rank(a) - rank(b) ||
        Number(a.isInQuorum) - Number(b.isInQuorum) ||
        Number(a.isInMap) - Number(b.isInMap) ||
        sharing(b, "hostname") - sharing(a, "hostname") ||
        sharing(b, "zone") - sharing(a, "zone") ||
        daemonIndex(b.id) - daemonIndex(a.id),
    )[0];
}

/**
 * The member to remove while too few are in quorum: a new mon that failed to join, if another node
 * can take the next attempt, or if another mon keeps it off its node; or a lost
 * mon next to one that may come back.
 */
function lostSurplus(
  seen: ObservedMons,
  joining: readonly MonView[],
  lost: readonly MonView[],
): MonView | undefined {
  if (joining.some((mon) => !lost.includes(mon))) return undefined;
  const failed = joining.at(-1);
  if (failed === undefined) return lost[0];
  const isShutOut = seen.mons.some(
    (mon) => mon.isInQuorum && mon.keepsOthersOff && mon.hostname === failed.hostname,
  );
  const { next } = seen;
  return "hostname" in next || isShutOut || next.shutOut?.includes(failed.id) ? failed : undefined;
}

function dismiss(seen: ObservedMons, mon: MonView): MonDecision {
  const map = seen.mons.filter((other) => other.isInMap);
  if (!mon.isInMap)
    return mayEndJoining(seen, mon) ? { type: "dismiss", id: mon.id } : waitForJoin(seen, mon);
  const missing = map.filter((other) => other !== mon && !other.isInQuorum);
  if (ownOf(map).length - 1 < seen.wanted)
    return { type: "hold", id: mon.id, why: { type: "noneToSpare" } };
  if (mon.isInQuorum && missing.length > 0)
    return { type: "hold", id: mon.id, why: { type: "missing", ids: idsOf(missing) } };
  return { type: "dismiss", id: mon.id };
}

function clearAway(seen: ObservedMons, mon: MonView): MonDecision {
  return mayEndJoining(seen, mon) ? { type: "clearAway", id: mon.id } : waitForJoin(seen, mon);
}

function waitForJoin(
  seen: ObservedMons,
  { id, runs, overduePod: pod, hostname, out }: MonView,
): MonDecision {
  if (runs || pod === undefined || out === undefined)
    return { type: "hold", id, why: { type: "mayJoin" } };
  return {
    type: "hold",
    id,
    why: { type: "overdue", pod, hostname, endsAt: out.since + patienceOf(seen) },
  };
}

/** How long a mon whose Pod should have stopped still counts as running. */
const patienceOf = ({ failover }: ObservedMons): number => failover?.timeoutMs ?? usualTimeoutMs;

/**
 * Whether the operator may stop a mon that is not in the monmap. A running mon may join at this
 * very moment: the quorum has to survive if it joins and then disappears.
 */
function mayEndJoining(seen: ObservedMons, mon: MonView): boolean {
  if (!mon.mayRun || (mon.out !== undefined && mon.out.since + patienceOf(seen) <= seen.now))
    return true;
  const map = seen.mons.filter((other) => other.isInMap);
  return map.filter((other) => other.isInQuorum).length >= majority(map.length + 1);
}

function add(seen: ObservedMons, instead: MonView | undefined): MonDecision {
  const { next } = seen;
  const place = instead === undefined ? {} : { instead: instead.id };
  if ("hostname" in next) return { type: "add", id: next.id, hostname: next.hostname, ...place };
  // its own problem, such as broken data, keeps it out: its node is healthy and the only one that
  // can take the new mon
  if (instead !== undefined && makesWay(seen, instead))
    return { type: "dismiss", id: instead.id, makesWay: true };
  const { hostname } = instead ?? {};
  if (
    hostname !== undefined &&
    (instead?.node === "takesPods" || instead?.isMovable === true) &&
    !instead.waitsForNode &&
    next.ifRoomIsMade.includes(hostname) &&
    !next.clashing.includes(instead.id)
  )
    return { type: "add", id: next.id, hostname, ...place };
  return { type: "noPlace", nodes: next.nowhere, ...place };
}

const idsOf = (mons: readonly MonView[]): string[] => mons.map(({ id }) => id);
