import type { Deployment } from "../../kube/index.ts";
import { appliedAt, timeOf } from "../pod/pods.ts";
import { isReturning } from "./is-returning.ts";

/** A mon or an OSD. */
export interface DeployedDaemon {
  /** `mon.a`, `osd.3` */
  readonly daemon: string;
  readonly found: Deployment;
  /** The operator still has to replace its Pod; false if absent. */
  readonly lacksChange?: boolean;
}

/** Milliseconds within which a daemon stops after the change of its Deployment. */
const stopsWithinMs = 60_000;

/**
 * The daemons of one type that are away, in two groups. A daemon that has the change and is not back
 * is in `failed`, because the change may be bad. All others are in `older`, once they have been away
 * for 5 minutes or are scaled to 0. That includes one that was away before it got the change.
 */
export function absencesOf(
  daemons: readonly DeployedDaemon[],
  now: number,
): Readonly<Record<"older" | "failed", readonly string[]>> {
  const isUnderWay = daemons.some(({ lacksChange }) => lacksChange === true);
  const away = daemons.filter(({ found }) => (found.status?.availableReplicas ?? 0) === 0);
  const failed = away.filter((each) => mayHaveFailedByChange(each, isUnderWay));
  const older = away.filter((each) => !failed.includes(each) && !isReturning(each.found, now));
  return { older: older.map(({ daemon }) => daemon), failed: failed.map(({ daemon }) => daemon) };
}

/** `isUnderWay`: other daemons of its type still lack the change. */
function mayHaveFailedByChange(
  { found, lacksChange }: DeployedDaemon,
  isUnderWay: boolean,
): boolean {
  const changedAt = appliedAt(found);
  if (lacksChange === true || changedAt === undefined || found.spec?.replicas === 0) return false;
  const available = found.status?.conditions?.find(({ type }) => type === "Available");
  const leftAfterMs = (timeOf(available?.lastTransitionTime) ?? changedAt) - changedAt;
  const wasAwayBefore = available?.status === "False" && leftAfterMs < -stopsWithinMs;
  if (wasAwayBefore) return false;
  // Once all have the change, only the time shows whether it has stopped this daemon.
  const wasEverChanged = (found.metadata.generation ?? 1) > 1;
  return isUnderWay || (wasEverChanged && leftAfterMs <= stopsWithinMs);
}
