import type { Deployment, KubeObject, KubeReader, Stored } from "../../../library/kube/index.ts";
import { availabilitySince, stateOf } from "../daemon-state.ts";
import { mapSomeAtOnce } from "../in-portions.ts";
import { creationFailure, presentPods, timeOf } from "../pod/pods.ts";
import type { BrokenOsd } from "./hold.ts";
import {
  causeOf,
  hasLostNode,
  hasSurvivor,
  mostLost,
  type Surroundings,
  stopsWithinMs,
} from "./outage-cause.ts";

/** A mon or an OSD. */
export interface DeployedDaemon {
  /** `mon.a`, `osd.3` */
  readonly daemon: string;
  readonly found: Stored<Deployment>;
  /** The operator still has to replace its Pod; false if absent. */
  readonly lacksChange?: boolean;
}

/** What a pass has seen of the cluster. */
export type Seen = Omit<Surroundings, "serving">;

/** The daemons of one type that are away, each with the cause, and the Deployments of those that serve. */
async function outagesOf(
  live: Pick<KubeReader, "list">,
  daemons: readonly DeployedDaemon[],
  seen: Seen,
) {
  const all = daemons.map((each) => ({ ...each, state: stateOf(each.found, seen) }));
  const serving = all.filter(({ state }) => state.type === "serving").map(({ found }) => found);
  const away = await mapSomeAtOnce(
    all.filter(({ state }) => !state.isUp),
    async ({ daemon, found, lacksChange = false, state }) => {
      const isStopped = found.spec?.replicas === 0;
      const since = isStopped ? downBeforeStop(found) : state.awaySince;
      // a stopped mon gets no further change, so its template is never the latest
      const outage = { found, lacksChange: lacksChange || isStopped, since: since ?? seen.now };
      const cause = await causeOf(live, outage, { ...seen, serving });
      return { daemon, found, state, isStopped, cause };
    },
  );
  return { away, serving };
}

/**
 * The daemons of one type that are away, in two groups. Those that a change may have taken down are
 * in `failed`. All others are in `older`, unless they are starting.
 */
export async function absencesOf(
  live: Pick<KubeReader, "list">,
  daemons: readonly DeployedDaemon[],
  seen: Seen,
): Promise<Readonly<Record<"older" | "failed", readonly string[]>>> {
  const { away } = await outagesOf(live, daemons, seen);
  const isUnderWay = daemons.some(({ lacksChange }) => lacksChange === true);
  const isAnyScaledDown = away.some(({ state }) => state.type === "held" && state.by === "scale");
  const judged = away.map(({ daemon, state, isStopped, cause: { type } }) => {
    const isByChange = type === "afterChange" ? isUnderWay : type !== "other";
    // a user cannot scale down a mon that the operator has stopped, but only its successor
    const hasFailed = isByChange && !(isStopped && isAnyScaledDown);
    return { daemon, hasFailed, isStarting: state.type === "starting" };
  });
  return {
    older: judged.flatMap((each) => (each.hasFailed || each.isStarting ? [] : each.daemon)),
    failed: judged.flatMap((each) => (each.hasFailed ? each.daemon : [])),
  };
}

/**
 * The OSDs that a change has certainly taken down, and that get a further edit before the mons and
 * mgrs. A single OSD may have a dead disk, so it counts only if no other has survived its change.
 * Nor does it count if the last edit of `cluster` is older than its outage: an OSD whose disk dies
 * gets that edit ahead of the mons, and no other OSD can try the edit until the mons have it.
 */
export async function brokenAmong(
  live: Pick<KubeReader, "list">,
  osds: readonly DeployedDaemon[],
  seen: Seen,
  cluster: KubeObject,
): Promise<BrokenOsd[]> {
  const { away, serving } = await outagesOf(live, osds, seen);
  const down = away.flatMap(({ daemon, found, state, cause }) => {
    if (state.awaySince === undefined || lacksPlace(found, seen)) return [];
    if (cause.type !== "latestChange" && cause.type !== "earlierChange") return [];
    const isStarting = state.type === "starting";
    const hasNoFurtherEdit = !isStarting && (editedAt(cluster) ?? seen.now) < state.awaySince;
    const mayHaveDeadDisk = hasNoFurtherEdit || hasSurvivor(serving, cause.changedAt);
    return [{ daemon, isStarting, mayHaveDeadDisk }];
  });
  return down.filter(({ mayHaveDeadDisk }) => down.length >= mostLost || !mayHaveDeadDisk);
}

/** When the spec was last edited, at the latest, in milliseconds since 1970; undefined if unknown. */
function editedAt({ metadata: { managedFields = [] } }: KubeObject): number | undefined {
  const times = managedFields
    .filter(({ fieldsV1 }) => fieldsV1?.["f:spec"] !== undefined)
    .flatMap(({ time }) => timeOf(time) ?? []);
  return times.length === 0 ? undefined : Math.max(...times);
}

/** Whether it lacks a node, room on its node, or quota. An edit of other daemons may free the last two. */
function lacksPlace(found: Deployment, seen: Seen): boolean {
  const isUnschedulable = presentPods(seen.pods, found).some(({ status }) =>
    status?.conditions?.some((each) => each.type === "PodScheduled" && each.status === "False"),
  );
  return isUnschedulable || hasLostNode(found, seen) || creationFailure(found) !== undefined;
}

/**
 * A time at which a mon was down, before the operator stopped it to make room for its successor.
 * A Deployment without replicas is `Available`, so it no longer shows when the outage began.
 */
function downBeforeStop(found: Deployment): number | undefined {
  const stoppedAt = availabilitySince(found);
  return stoppedAt === undefined ? undefined : stoppedAt - stopsWithinMs;
}
