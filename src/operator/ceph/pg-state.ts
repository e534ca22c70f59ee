// The one reader of PG states, such as `active+remapped+backfilling`. Updates, drains, removals,
// capacity and the CLI all ask here what a state means.

/** The number of PGs in a state, such as `active+clean`. */
export interface PgCount {
  readonly state_name: string;
  readonly count: number;
}

/** The words of a state that callers ask for. */
export type PgWord =
  | "active"
  | "activating"
  | "backfill_toofull"
  | "backfill_wait"
  | "backfilling"
  | "backfill_unfound"
  | "clean"
  | "creating"
  | "degraded"
  | "down"
  | "failed_repair"
  | "incomplete"
  | "inconsistent"
  | "laggy"
  | "peered"
  | "peering"
  | "premerge"
  | "recovering"
  | "recovery_toofull"
  | "recovery_unfound"
  | "recovery_wait"
  | "remapped"
  | "repair"
  | "scrubbing"
  | "stale"
  | "undersized"
  | "unknown";

const wordsOf = (state: string): string[] => state.split("+");

/** Whether the state has one of these words. */
export function hasWord(state: string, ...words: readonly PgWord[]): boolean {
  const present = wordsOf(state);
  return words.some((word) => present.includes(word));
}

/** How many of these PGs are in a state that `matches`. */
export function countPgsThat(pgs: readonly PgCount[], matches: (state: string) => boolean): number {
  return pgs.reduce((sum, { state_name, count }) => sum + (matches(state_name) ? count : 0), 0);
}

/** Whether the state of one of these PGs has one of these words. */
export function hasPgWith(pgs: readonly PgCount[], ...words: readonly PgWord[]): boolean {
  return pgs.some(({ state_name }) => hasWord(state_name, ...words));
}

// Does the PG serve clients?

/** Whether a PG serves clients. A stale PG has no OSD, and only keeps its last state. */
export function isActive(state: string): boolean {
  return hasWord(state, "active") && !hasWord(state, "stale");
}

export function areAllActive(pgs: readonly PgCount[]): boolean {
  return pgs.every(({ state_name }) => isActive(state_name));
}

/** Whether the OSDs of a PG are still agreeing on its contents. */
export function isPeering(state: string): boolean {
  return hasWord(state, "peering", "activating");
}

/** Whether the mgr has heard nothing of a PG from any OSD. */
export function isUnreported(state: string): boolean {
  return hasWord(state, "unknown");
}

// Is the PG healthy?

/**
 * Whether a PG is active with all its copies. `unknown`: it is not known to lack one, but Ceph
 * cannot tell yet.
 */
export type Copies = "complete" | "missing" | "unknown";

/**
 * Work on a PG that has all its copies. Backfill alone only moves them: a PG that lacks one is also
 * `undersized` or `degraded`.
 */
const withAllCopies: ReadonlySet<string> = new Set([
  "active",
  "clean",
  "scrubbing",
  "deep",
  "snaptrim",
  "snaptrim_wait",
  "premerge",
  "remapped",
  "backfill_wait",
  "backfilling",
  "backfill_toofull",
  "forced_backfill",
]);

/** States that a PG passes within seconds, or has until the mgr hears of it. */
const passing: ReadonlySet<string> = new Set([
  "creating",
  "peering",
  "activating",
  "wait",
  "laggy",
  "unknown",
]);

/** A damaged copy counts as missing, and so does a word that the operator does not know. */
export function copiesIn(state: string): Copies {
  const words = wordsOf(state);
  if (!words.every((word) => withAllCopies.has(word) || passing.has(word))) return "missing";
  // a PG is just `active` for a moment, until it has found out whether it has to recover
  const hasPeered = isActive(state) && (hasWord(state, "clean") || copyingIn(state) !== "none");
  return hasPeered && !words.some((word) => passing.has(word)) ? "complete" : "unknown";
}

/**
 * Judges the PGs of `ceph status`. Without a mgr the mons repeat its last report for ever, so that
 * report is no evidence.
 */
export function judgeCopies({
  mgrmap,
  pgmap,
}: {
  readonly mgrmap: { readonly available: boolean };
  readonly pgmap: { readonly pgs_by_state: readonly PgCount[] };
}): Copies {
  if (!mgrmap.available) return "unknown";
  const all = pgmap.pgs_by_state.map(({ state_name }) => copiesIn(state_name));
  return all.includes("missing") ? "missing" : all.includes("unknown") ? "unknown" : "complete";
}

/**
 * Whether a PG has all its copies, and has them where CRUSH wants them. Ceph's own word `clean`
 * says less: it also stands beside `inconsistent`, `laggy`, `remapped` and `stale`.
 */
export function isClean(state: string): boolean {
  return copiesIn(state) === "complete" && hasWord(state, "clean") && !hasWord(state, "remapped");
}

/** Whether Ceph says that a PG has too few OSDs, or that one of them lacks objects. */
export function lacksCopies(state: string): boolean {
  return hasWord(state, "undersized", "degraded");
}

/** Whether the newest version of some objects is on no OSD that is up. */
export function hasUnfound(state: string): boolean {
  return hasWord(state, "recovery_unfound", "backfill_unfound");
}

/** Whether an OSD that already serves a PG has yet to get some of its objects from the PG's log. */
export function needsRecovery(state: string): boolean {
  return hasWord(state, "recovering", "recovery_wait", "recovery_toofull", "recovery_unfound");
}

// Which OSDs have its data?

/** Whether the only current copy of some objects may be on an OSD that is down. */
export function mayAwaitDownOsd(state: string): boolean {
  return !hasWord(state, "active", "peered") || hasWord(state, "stale") || hasUnfound(state);
}

/**
 * Whether an OSD in the PG's `acting` may lack objects. The target of a backfill joins that list
 * when it is complete. But an OSD that recovers from the PG's log is there at once, and the list does
 * not say which OSD that is. Nor does it say which OSD has the damaged copy of an inconsistent PG.
 */
export function mayLackObjects(state: string, hasAllOsds: boolean): boolean {
  const isDegradedWithin = hasWord(state, "degraded") && hasAllOsds;
  const isDamaged = hasWord(state, "inconsistent");
  return mayAwaitDownOsd(state) || isDegradedWithin || needsRecovery(state) || isDamaged;
}

/**
 * Whether a PG may need objects from an OSD that no longer serves it. An inconsistent PG does not:
 * Ceph repairs it from the OSDs in `acting`.
 */
export function mayNeedFormerOsd(state: string): boolean {
  return !isActive(state) || hasWord(state, "degraded");
}

// Does its data move?

/**
 * How far the recovery or backfill of a PG is. `queued`: it waits for its turn. `tooFull`: an OSD
 * has refused it for lack of space.
 */
export function copyingIn(state: string): "running" | "queued" | "tooFull" | "none" {
  if (hasWord(state, "recovering", "backfilling")) return "running";
  if (hasWord(state, "recovery_toofull", "backfill_toofull")) return "tooFull";
  return hasWord(state, "recovery_wait", "backfill_wait") ? "queued" : "none";
}

/** Whether Ceph recovers or backfills a PG, now or when its turn comes. */
export function isCopying(state: string): boolean {
  const copying = copyingIn(state);
  return copying === "running" || copying === "queued";
}

/** Whether the data of a PG moves now, or may be about to: each move begins with peering. */
export function isMoving(state: string): boolean {
  return copyingIn(state) === "running" || isPeering(state);
}

/** Whether the data of a PG moves now, or only waits for its turn. */
export function isOnItsWay(state: string): boolean {
  return isMoving(state) || isCopying(state);
}

/**
 * Whether a PG has all its copies, and nowhere to move them. It passes through that state at the
 * end of a move, too.
 */
export function staysMisplaced(state: string): boolean {
  return hasWord(state, "clean") && hasWord(state, "remapped");
}
