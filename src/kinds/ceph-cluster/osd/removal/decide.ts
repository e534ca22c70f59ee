import type { RemovalGoal } from "./request.ts";

/** The facts about an OSD whose removal is requested or has begun. */
export interface RemovalFacts {
  readonly requested: RemovalGoal | undefined;
  /** Its Job; undefined before the removal has begun. */
  readonly job: { readonly goal: RemovalGoal; readonly state: "suspended" | "running" | "complete" } | undefined;
  /** Undefined once Ceph has destroyed or purged it. */
  readonly inCeph: { readonly isIn: boolean; readonly isUp: boolean } | undefined;
  readonly isScaledDown: boolean;
  readonly hasPod: boolean;
  /** Kubernetes no longer has its node, so nothing can wipe its disk. */
  readonly isNodeGone: boolean;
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
  | "finish";

/** Until Ceph has destroyed the OSD, the request decides. Afterwards there is no way back, and the Job does. */
export function decideRemoval({ requested, job, inCeph, isScaledDown, hasPod, isNodeGone }: RemovalFacts): RemovalAction {
  if (job === undefined) return "begin";
  if (inCeph !== undefined) {
    if (requested === undefined) return "cancel";
    if (requested !== job.goal) return "changeGoal";
    if (inCeph.isIn) return "markOut";
    if (!isScaledDown) return "stopIfSafe";
    return inCeph.isUp || hasPod ? "awaitStop" : "destroyIfSafe";
  }
  if (!isScaledDown) return "stop";
  if (isNodeGone || job.state === "complete") return "finish";
  if (hasPod) return "awaitStop";
  return job.state === "suspended" ? "wipe" : "awaitWipe";
}
