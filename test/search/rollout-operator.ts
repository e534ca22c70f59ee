// What the operator does next in a cluster of the search. The decisions are the real ones; this file
// joins them as the steps do. Each act is one write, so a pass may end, or lose a write, after any.

import { recordOfServing } from "../../src/operator/daemons/rollout/change-record.ts";
import { decideRollout } from "../../src/operator/daemons/rollout/decide.ts";
import type { Earlier, EarlierRestart } from "../../src/operator/daemons/rollout/hold.ts";
import {
  type DaemonFlags,
  decideTurns,
  holdsBack,
  recordAfterRollout,
  staysSuspect,
  type Turns,
} from "../../src/operator/daemons/rollout/turns.ts";
import {
  type Cluster,
  changeOf,
  type Daemon,
  flagsOf,
  isUp,
  lacksChange,
  nameOf,
  ofType,
  rolloutStateOf,
  type Type,
  turnOf,
  withDaemon,
} from "./rollout-world.ts";

/** A write of the operator. */
export interface Write {
  readonly type: "restart" | "cure" | "clear";
  readonly daemon: Daemon;
  /** Further daemons whose records this write clears. */
  readonly others?: readonly Daemon[];
}

/** Why the next daemon of a type keeps its Pod. */
export type Wait =
  | { readonly cause: "suspects"; readonly suspects: readonly DaemonFlags[] }
  | { readonly cause: "notBack" | "ceph" | "earlierType" };

export interface Pass {
  readonly writes: readonly Write[];
  readonly waits: ReadonlyMap<Type, Wait>;
  /** What an MDS or RGW with a change is told. */
  readonly waitOfLaterTypes: EarlierRestart | undefined;
}

export function decidePass(cluster: Cluster): Pass {
  const turns = decideTurns(cluster.daemons.map((each) => flagsOf(each)));
  const isUpdated = (type: Type) =>
    ofType(cluster, type).every((each) => !lacksChange(cluster, each));
  const mgrs = ofType(cluster, "mgr");
  const monsAreDone = isUpdated("mon") && ofType(cluster, "mon").every(isUp);
  // a standby that has run with its template is only a warning
  const mgrsServe = mgrs.some(isUp) && mgrs.every(({ hasRun }) => hasRun);
  const mgrsAreDone = monsAreDone && isUpdated("mgr") && mgrsServe;

  const writes: Write[] = [];
  const waits = new Map<Type, Wait>();
  const rollOut = (type: Type, earlier: Earlier | undefined) => {
    const { due, wait } = decideType(cluster, type, { turns, earlier });
    writes.push(...due);
    if (wait !== undefined) waits.set(type, wait);
  };
  rollOut("mon", undefined);
  rollOut("mgr", monsAreDone ? undefined : waitOfMons(cluster, turns));
  rollOut("osd", mgrsAreDone ? undefined : { cause: "unfinished" });
  if (mgrsAreDone && isUpdated("osd")) writes.push(...clearRecords(cluster, turns));
  return { writes, waits, waitOfLaterTypes: restartsBefore(cluster, Number.POSITIVE_INFINITY) };
}

function restartsBefore(cluster: Cluster, turn: number): EarlierRestart | undefined {
  const earlier = cluster.daemons.filter(({ type }) => turnOf(type) < turn);
  const flags = earlier.map((each) =>
    flagsOf(each, each.presence === "givenUp" ? undefined : changeOf(cluster, each)),
  );
  const lacksReplicas = earlier.some((each) => each.type === "osd" && !isUp(each) && !each.isOut);
  return decideTurns(flags, { lacksReplicas }).waitOfLaterTypes;
}

function waitOfMons(cluster: Cluster, { absentMon }: Turns): Earlier {
  if (absentMon === undefined) return { cause: "unfinished" };
  const first = restartsBefore(cluster, turnOf("mgr"));
  return first === undefined || first.cause === "olderFault"
    ? { cause: "olderFault", type: "mon", daemon: absentMon }
    : { cause: "unfinished" };
}

function decideType(
  cluster: Cluster,
  type: Type,
  { turns, earlier }: { readonly turns: Turns; readonly earlier: Earlier | undefined },
): { readonly due: readonly Write[]; readonly wait?: Wait } {
  const daemons = ofType(cluster, type);
  const isUrgent = (daemon: Daemon) =>
    type === "osd" &&
    earlier !== undefined &&
    daemon.presence !== "starting" &&
    turns.broken.some((each) => each.daemon === nameOf(daemon));
  const decision = decideRollout(
    daemons.map((each) => rolloutStateOf(cluster, each, isUrgent(each))),
  );
  const among = (names: readonly string[]) =>
    daemons.filter((each) => names.includes(nameOf(each)));
  const cures = (names: readonly string[]) =>
    among(names)
      .slice(0, 1)
      .map((daemon): Write => ({ type: "cure", daemon }));
  const atOnce = cures([...decision.relabel, ...decision.cure]);

  const [first] = among([...decision.candidates, ...decision.last]);
  if (first === undefined) return { due: atOnce };
  if (decision.awaited.length > 0) return { due: atOnce, wait: { cause: "notBack" } };
  if (earlier !== undefined && holdsBack(earlier, changeOf(cluster, first) ?? "edit"))
    return { due: atOnce, wait: { cause: "earlierType" } };

  const candidates = among(decision.candidates);
  const suspectsBefore = (daemon: Daemon) =>
    (type === "osd" ? turnsOfOsds(cluster) : turns).suspectsBefore({
      type,
      turn: turnOf(type),
      change: changeOf(cluster, daemon, true) ?? "edit",
    });
  const next = candidates.find((each) => suspectsBefore(each).length === 0);
  if (next !== undefined && mayStop(cluster, next))
    return { due: [...atOnce, { type: "restart", daemon: next }] };
  const due = [...atOnce, ...cures(decision.last)];
  const [held] = candidates;
  if (held === undefined) return { due };
  if (next !== undefined) return { due, wait: { cause: "ceph" } };
  return { due, wait: { cause: "suspects", suspects: suspectsBefore(held) } };
}

/** The roll-out of the OSDs knows which of them lack a change. */
function turnsOfOsds(cluster: Cluster): Turns {
  const down = ofType(cluster, "osd").filter((each) => !isUp(each));
  return decideTurns(down.map((each) => flagsOf(each, changeOf(cluster, each))));
}

/** The worst case for OSDs: Ceph soon has copied all data, and then allows each stop. */
function mayStop(cluster: Cluster, daemon: Daemon): boolean {
  const others = ofType(cluster, daemon.type).filter((each) => each !== daemon);
  return others.every((each) => isUp(each) || each.isOut);
}

/** The records of daemons that are down go first. One write stands for those of all others. */
function clearRecords(cluster: Cluster, { cleared }: Turns): Write[] {
  const due = cluster.daemons.filter((each) => cleared.includes(nameOf(each)));
  const down = due.find((each) => !isUp(each));
  const [daemon, ...others] = down === undefined ? due : [down];
  return daemon === undefined ? [] : [{ type: "clear", daemon, others }];
}

/** The cluster after a write. */
export function carryOut(cluster: Cluster, { type, daemon, others = [] }: Write): Cluster {
  if (type === "clear") {
    const daemons = cluster.daemons.map((each) =>
      each === daemon || others.includes(each)
        ? { ...each, record: recordAfterRollout(flagsOf(each)) }
        : each,
    );
    return { ...cluster, daemons };
  }
  const changed = { template: cluster.wanted, hasRun: false, hasDiedLate: false };
  if (type === "cure") {
    const wasDown = { before: "down", generation: cluster.generation } as const;
    const record = staysSuspect(flagsOf(daemon)) ? daemon.record : wasDown;
    // the operator has not stopped a daemon that a drain or a fault keeps down
    const stoppedFor =
      daemon.fault === undefined || daemon.fault === "disk" ? daemon.stoppedFor : undefined;
    return withDaemon(cluster, daemon, { ...changed, record, stoppedFor });
  }
  const record = recordOfServing(daemon.record, {
    generation: cluster.generation,
    present: `${daemon.template.id}`,
    next: `${cluster.wanted.id}`,
  });
  const stoppedFor = cluster.wanted;
  return withDaemon(cluster, daemon, { ...changed, record, presence: "starting", stoppedFor });
}
