import type { CephStatus } from "../../../ceph/commands/cluster.ts";
import { areAllActive, hasPgWith } from "../../../ceph/pg-state.ts";

/**
 * `replace`: a new disk takes the id. `remove`: the id is purged. `migrate`: the same disk gets a
 * new OSD with the id.
 */
export type RemovalGoal = "replace" | "remove" | "migrate";

/** The facts about an OSD whose removal is requested or has begun. */
export interface RemovalFacts {
  readonly requested: RemovalGoal | undefined;
  /** Its Job; undefined before the removal has begun. */
  readonly job:
    | { readonly goal: RemovalGoal; readonly state: "suspended" | "running" | "complete" }
    | undefined;
  /** Undefined once Ceph has destroyed or purged it. */
  readonly inCeph: { readonly isIn: boolean; readonly isUp: boolean } | undefined;
  readonly isScaledDown: boolean;
  readonly hasPod: boolean;
  /** Kubernetes no longer has its node, so nothing can wipe its disk. */
  readonly isNodeGone: boolean;
  /** Its claims may have a later OSD with its id: the request is an old one, which has ended. */
  readonly areClaimsReused: boolean;
}

/** The next action. Those that end in `IfSafe` need Ceph's word that the data is elsewhere. */
export type RemovalAction =
  | "begin"
  | "cancel"
  | "changeGoal"
  | "markOut"
  | "stopIfSafe"
  | "destroyIfSafe"
  | "stop"
  | "awaitStop"
  | "wipe"
  | "awaitWipe"
  | "finish"
  | "drop";

/**
 * Until Ceph has destroyed the OSD, the request decides. Afterwards there is no way back, and the
 * Job does.
 */
export function decideRemoval({
  requested,
  job,
  inCeph,
  isScaledDown,
  hasPod,
  isNodeGone,
  areClaimsReused,
}: RemovalFacts): RemovalAction {
  if (job === undefined) return "begin";
  if (inCeph !== undefined) {
    if (requested === undefined) return "cancel";
    // a migration has another Job, and begins only while all OSDs serve
    if (requested !== job.goal)
      return [requested, job.goal].includes("migrate") ? "cancel" : "changeGoal";
    if (inCeph.isIn) return "markOut";
    if (!isScaledDown) return "stopIfSafe";
    return inCeph.isUp || hasPod ? "awaitStop" : "destroyIfSafe";
  }
  if (!isScaledDown) return "stop";
  if (areClaimsReused) return "drop";
  if (isNodeGone || job.state === "complete") return "finish";
  if (hasPod) return "awaitStop";
  return job.state === "suspended" ? "wipe" : "awaitWipe";
}

/** Why an OSD may hold the only copy of some data. */
export type LossRisk = "noMgr" | "inactive" | "unfound" | "degraded" | "oneCopy";

/** What Ceph reports about the data. */
export interface CopyFacts {
  readonly hasMgr: boolean;
  readonly pgs: CephStatus["pgmap"]["pgs_by_state"];
  readonly healthChecks: readonly string[];
  readonly poolSizes: readonly number[];
  /** Whether the OSD in question is up. */
  readonly isUp: boolean;
}

/** Undefined if the other OSDs have all data, although maybe with too few copies. */
export function lossRiskOf({
  hasMgr,
  pgs,
  healthChecks,
  poolSizes,
  isUp,
}: CopyFacts): LossRisk | undefined {
  if (!hasMgr) return "noMgr";
  if (poolSizes.includes(1)) return "oneCopy";
  if (!areAllActive(pgs)) return "inactive";
  if (healthChecks.includes("OBJECT_UNFOUND")) return "unfound";
  // such a PG may be active only because of this OSD
  return isUp && hasPgWith(pgs, "degraded") ? "degraded" : undefined;
}
