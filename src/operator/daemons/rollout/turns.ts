// Who gets a change now, and for whom the others wait. Each answer follows from a few flags of each
// daemon, and none from a time. test/search/rollout.test.ts tries them in every state of a model.
//
// A daemon is a suspect if it served when it got a change, and is down now. Its disk may have died
// instead, so the rules differ in how much doubt stops a change:
// - Further OSDs wait for two suspects. Only a second attempt tells a bad change from a dead disk.
// - Earlier types wait only if little doubt is left, because the suspect's type waits for them.
// - Later types wait in doubt, because nothing waits for them.

import type { ChangeRecord } from "./change-record.ts";
import type { Earlier, EarlierRestart } from "./hold.ts";

/** A pending change of a Pod. An `ordered` one has a part that `orderedPartOf` names. */
export type Change = "edit" | "ordered" | "revert";

/** What decides the turns of daemons. */
export interface DaemonFlags {
  /** `mon.a`, `osd.3` */
  readonly daemon: string;
  readonly type: string;
  /** Its type's place in an update. */
  readonly turn: number;
  /** `starting`: it may still come back by itself. `givenUp`: a user has scaled it to 0. */
  readonly presence: "up" | "starting" | "down" | "givenUp";
  /** From its record: whether it served before its change. Absent without a record. */
  readonly before?: "serving" | "down" | undefined;
  /** From its record: the CephCluster's generation at that change. */
  readonly generation?: number | undefined;
  /** It has the template back with which it served before the roll-out. */
  readonly isReverted?: boolean;
  /** Whether its Pod has been available with its present template, or that is its first one. */
  readonly template: "hasRun" | "untried" | "first";
  /** What its Pod cannot get: a Ready node, room on a node, or quota. */
  readonly lacks?: "node" | "room" | "quota" | undefined;
  /** The node that it lacks. */
  readonly lostNode?: string | undefined;
  /** A user has replaced its command, so it is down whatever its template is. */
  readonly isAsleep?: boolean;
  /** Absent if it has the wanted Pod, or if the caller does not build that Pod. */
  readonly change?: Change | undefined;
  /** A guard refuses its new Pod until a user acts. */
  readonly isRefused?: boolean;
}

/** The flags without the daemon's name and type. */
export type OwnFlags = Omit<DaemonFlags, "daemon" | "type" | "turn">;

/** A change of a daemon that runs. */
export interface AskedChange extends Pick<DaemonFlags, "type" | "turn"> {
  readonly change: Change;
  /** It frees quota that another daemon lacks. */
  readonly freesQuota?: boolean | undefined;
}

export interface Turns {
  /** The daemons that have not come back from a change, and for which this one waits. */
  readonly suspectsBefore: (asked: AskedChange) => readonly DaemonFlags[];
  /** The suspects for which earlier types wait. So these must not wait for their own turn. */
  readonly broken: readonly DaemonFlags[];
  /** A mon that stays away, unless a change may have taken any mon down. */
  readonly absentMon: string | undefined;
  /** What the types after all these daemons wait for; undefined if nothing. */
  readonly waitOfLaterTypes: EarlierRestart | undefined;
  /** The daemons whose records are needless once no daemon lacks a change. */
  readonly cleared: readonly string[];
}

/** So many suspects among the OSDs stop a change, however many others have survived it. */
const mostLost = 2;

/**
 * `daemons` are in the order of an update. `lacksReplicas`: Ceph needs the OSDs that are down, so
 * that the others may have to wait for them; true if absent.
 */
export function decideTurns(
  daemons: readonly DaemonFlags[],
  { lacksReplicas = true }: { readonly lacksReplicas?: boolean } = {},
): Turns {
  const suspects = daemons.filter(isSuspect);
  const excused = new Set(suspects.filter((each) => mayHaveDeadDisk(each, suspects, daemons)));
  // an edit of an earlier type may free the room or quota that a suspect lacks
  const broken = suspects.filter(
    (each) => concernsOtherTypes(each) && !isInDoubt(each) && !each.lacks && !excused.has(each),
  );
  const suspectsBefore = (asked: AskedChange) =>
    asked.type === "osd" ? lostOsdsBefore(asked, suspects) : brokenBefore(asked, broken);
  const failed = findFailed(suspects, daemons);
  const absent = daemons.filter(({ presence }) => presence === "down" || presence === "givenUp");
  const absentMon = failed?.type === "mon" ? undefined : absent.find(({ type }) => type === "mon");
  const absentOsd = lacksReplicas ? absent.find(({ type }) => type === "osd") : undefined;
  const older = failed === undefined ? (absentMon ?? absentOsd) : undefined;
  return {
    suspectsBefore,
    broken,
    absentMon: absentMon?.daemon,
    waitOfLaterTypes:
      waitForStart(daemons) ?? waitForChanges(daemons, { failed, older, suspectsBefore }),
    cleared: listCleared(daemons, new Set(suspects).difference(excused)),
  };
}

/** Whether a change of this sort waits, while the types before it wait for this. */
export function holdsBack({ cause }: Earlier, change: Change): boolean {
  const mayLastForWeeks = cause === "olderFault" || cause === "refused";
  return change === "ordered" || !mayLastForWeeks;
}

/**
 * Whether a daemon that does not serve keeps its record when it gets a further change. Otherwise,
 * its record says that it was down. So an attempt at a fix clears no suspect, and makes no new one.
 */
export function staysSuspect(daemon: OwnFlags): boolean {
  // a node that is still dead at the next change is a fault of its own
  if (daemon.before !== "serving" || daemon.lacks === "node") return false;
  // it may have had no time to come back from a revert
  return isSuspect({ ...daemon, isReverted: false });
}

/** What remains of a cleared record. Without any, a daemon that has never run would be in doubt. */
export function recordAfterRollout(daemon: OwnFlags): ChangeRecord | undefined {
  const { presence, template, generation = 0 } = daemon;
  return presence === "down" && template === "untried" ? { before: "down", generation } : undefined;
}

function isSuspect(daemon: OwnFlags): boolean {
  if (daemon.presence === "up" || daemon.presence === "givenUp") return false;
  // if a revert does not bring it back, its change is not what keeps it down
  if (daemon.isReverted === true) return false;
  // the template has found a place before, so a drain or a dead node has taken that place away
  if (daemon.lacks !== undefined && daemon.template === "hasRun") return false;
  return daemon.before === "serving" || isInDoubt(daemon);
}

/** Whether it has never run with the wanted template, and no record tells if it served before. */
function isInDoubt({ before, template, change }: OwnFlags): boolean {
  return before === undefined && template === "untried" && change === undefined;
}

/** A suspect that sleeps or has lost its node says too little about the daemons of other types. */
function concernsOtherTypes({ isAsleep = false, lacks }: DaemonFlags): boolean {
  return !isAsleep && lacks !== "node";
}

/** Whether it is the only suspect of its type, and another daemon of that type serves with its change. */
function mayHaveDeadDisk(
  suspect: DaemonFlags,
  suspects: readonly DaemonFlags[],
  daemons: readonly DaemonFlags[],
): boolean {
  const { type, generation = 0 } = suspect;
  if (suspects.some((other) => other !== suspect && other.type === type)) return false;
  const hasSurvived = (other: DaemonFlags) =>
    other.presence === "up" && other.generation !== undefined && other.generation >= generation;
  return daemons.some((other) => other.type === type && hasSurvived(other));
}

/**
 * Ceph allows the next stop as soon as it has copied the data of a lost OSD. So without this rule,
 * a bad change would take one OSD after another, and so would each attempt at a fix.
 */
function lostOsdsBefore(
  { change, freesQuota = false }: AskedChange,
  suspects: readonly DaemonFlags[],
): readonly DaemonFlags[] {
  const lost = suspects.filter((each) => {
    if (each.type !== "osd") return false;
    if (freesQuota && each.lacks === "quota") return false;
    // a revert waits only for OSDs that have gone down with the wanted template
    return change !== "revert" || each.change === undefined;
  });
  // all OSDs of a node that has died during their restart are one fault
  const faults = new Set(lost.map(({ daemon, lostNode }) => lostNode ?? daemon));
  return faults.size >= mostLost ? lost : [];
}

/**
 * Later types get a new image, keys or network only after the earlier ones, so those changes go on.
 * So does a revert, which spreads nothing new.
 */
function brokenBefore(
  { change, turn }: AskedChange,
  broken: readonly DaemonFlags[],
): readonly DaemonFlags[] {
  return change === "edit" ? broken.filter((each) => each.turn > turn) : [];
}

/**
 * The suspect for which its own type and all later ones wait. One that has run with its template
 * counts only while others of its type lack a change.
 */
function findFailed(
  suspects: readonly DaemonFlags[],
  daemons: readonly DaemonFlags[],
): DaemonFlags | undefined {
  const unfinished = new Set(daemons.filter(({ change }) => change).map(({ type }) => type));
  return suspects.find(
    (each) => concernsOtherTypes(each) && (each.template !== "hasRun" || unfinished.has(each.type)),
  );
}

function waitForStart(daemons: readonly DaemonFlags[]): EarlierRestart | undefined {
  const starting = daemons.filter(({ presence }) => presence === "starting");
  const changed = starting.find(({ template }) => template !== "hasRun");
  if (changed !== undefined) return { cause: "restart", type: changed.type };
  const [left] = starting;
  return left && { cause: "justLeft", type: left.type, daemon: left.daemon };
}

interface Faults extends Pick<Turns, "suspectsBefore"> {
  readonly failed: DaemonFlags | undefined;
  /** A mon or an OSD that is away for another reason than a change. */
  readonly older: DaemonFlags | undefined;
}

function waitForChanges(
  daemons: readonly DaemonFlags[],
  { failed, older, suspectsBefore }: Faults,
): EarlierRestart | undefined {
  const pending = daemons.filter(({ change }) => change !== undefined);
  // beside an absent mon or OSD, only the mgrs can restart
  const waitsForOlder = ({ type, turn, change }: DaemonFlags) =>
    older !== undefined && turn >= older.turn && (type !== "mgr" || change === "ordered");
  const next = pending.find((each) => !waitsForOlder(each));
  if (next?.change === undefined) {
    const [first] = pending;
    return first && older && { cause: "olderFault", type: first.type, daemon: older.daemon };
  }

  const { type, turn, daemon, change } = next;
  const [suspect] =
    failed !== undefined && failed.turn <= turn ? [failed] : suspectsBefore({ type, turn, change });
  if (suspect !== undefined) return { cause: "failed", type, daemon: suspect.daemon };
  const isOnlyRefused = next.isRefused === true && failed === undefined;
  return { cause: isOnlyRefused ? "refused" : "restart", type, daemon };
}

function listCleared(daemons: readonly DaemonFlags[], kept: ReadonlySet<DaemonFlags>): string[] {
  const recorded = daemons.filter(({ before }) => before !== undefined);
  // if a daemon that is still starting stays away, the others' records must show who has survived
  const isUndecided = (each: DaemonFlags) => each.presence === "starting" && isSuspect(each);
  if (recorded.some(isUndecided)) return [];
  const types = new Set(kept.values().map(({ type }) => type));
  const witnesses = new Set(types.values().map((type) => findLatestSurvivor(recorded, type)));
  const isCleared = (each: DaemonFlags) =>
    each.presence === "up" ? !witnesses.has(each) : each.before === "serving" && !kept.has(each);
  return recorded.filter(isCleared).map(({ daemon }) => daemon);
}

/** Its record will clear the last suspect of its type, once a user has given up the others. */
function findLatestSurvivor(
  daemons: readonly DaemonFlags[],
  type: string,
): DaemonFlags | undefined {
  return daemons
    .filter((each) => each.type === type && each.presence === "up")
    .toSorted((a, b) => (a.generation ?? 0) - (b.generation ?? 0))
    .at(-1);
}
