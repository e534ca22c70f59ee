// The one answer to "did a change take this daemon down?". A user who tries a fix changes the
// daemon again, so the answer rests on the change that the outage followed, not on the last one.
//
// The callers differ only in how much doubt stops a change, because they have different things to lose:
// - `brakedOsds` keeps a change from further OSDs. Each doubt counts, but a second OSD may try the
//   change that took the first, because only that tells a bad change from a dead disk.
// - `brokenAmong` keeps it from the mons and mgrs. The OSDs wait for those in turn, so no doubt counts.
// - `absencesOf` keeps it from later types. Nothing waits for those, so each doubt counts.

import {
  type Deployment,
  isOwnedBy,
  type KubeReader,
  type Node,
  namespaceOf,
  type Pod,
  ReplicaSet,
  type Stored,
} from "../../../library/kube/index.ts";
import { heldBy, startsWithinMs } from "../daemon-state.ts";
import { named, selectedBy, withHostname } from "../lookups.ts";
import { putToSleep } from "../pod/asleep.ts";
import { appliedAt, boundTo, presentPods, timeOf } from "../pod/pods.ts";
import { isNodeReady } from "../pod/schedulable-nodes.ts";
import { ifAllowed } from "./if-allowed.ts";

/** Why a daemon is down. `changedAt` is in milliseconds since 1970. */
export type OutageCause =
  /** It went down with the template that it should have. */
  | { readonly type: "latestChange"; readonly changedAt: number }
  /** It went down with a change, and a further edit has not brought it back. */
  | { readonly type: "earlierChange"; readonly changedAt: number }
  /** It was changed during its outage, and nothing tells any more how that began. */
  | { readonly type: "unknown" }
  /** It has run with the template that it should have, or has never had another. */
  | { readonly type: "afterChange" }
  /** Its disk, its node or a user. */
  | { readonly type: "other" };

/** A daemon that is down. */
export interface Outage {
  readonly found: Stored<Deployment>;
  /** Milliseconds since 1970. */
  readonly since: number;
  /** The operator still has to replace its Pod. */
  readonly lacksChange: boolean;
}

/** What is around the daemons of one type. */
export interface Surroundings {
  readonly now: number;
  readonly pods: readonly Stored<Pod>[];
  readonly nodes: readonly Stored<Node>[];
  /** The Deployments of the daemons that serve. */
  readonly serving: readonly Deployment[];
}

/** Milliseconds by which the clocks that date a change and an outage may differ. */
const skewMs = 60_000;

/** Milliseconds within which a daemon stops after the change of its Deployment. */
export const stopsWithinMs = 120_000;

/** A change may also end a daemon that has come up, for example with too little memory. */
const crashesWithinMs = 3_600_000;

/** So many lost OSDs stop a change, however many others have survived it. */
export const mostLost = 2;

/** Whether one of the daemons that serve has got the change of this time, or a later one. */
export function hasSurvivor(serving: readonly Deployment[], changedAt: number): boolean {
  return serving.some(
    (each) => each.metadata.generation !== 1 && (appliedAt(each) ?? 0) > changedAt - startsWithinMs,
  );
}

/** Lists the daemon's ReplicaSets, but only if it is held or has changed during the outage. */
export async function causeOf(
  live: Pick<KubeReader, "list">,
  { found, since, lacksChange }: Outage,
  around: Surroundings,
): Promise<OutageCause> {
  if (isUsersOwn(found, since)) return { type: "other" };
  const lastAt = lastChangeOf(found, around.pods);
  const isUnchanged = lastAt <= since + skewMs;
  const isOnLostNode = hasLostNode(found, around);
  // a node that is still dead at the next edit is a fault of its own
  if (isOnLostNode && (lacksChange || !isUnchanged)) return { type: "other" };

  const change = isUnchanged
    ? { at: lastAt, isFirst: await isAsCreated(live, found, since), isLast: true }
    : changeBefore(since + skewMs, await replicaSetsOf(live, found));
  const haveOthersGoneOn = (at: number) =>
    around.serving.length > 0 && around.serving.every((each) => (appliedAt(each) ?? 0) > at);
  if (change === undefined) return { type: haveOthersGoneOn(since) ? "other" : "unknown" };

  const lacksNode =
    isOnLostNode || presentPods(around.pods, found).some(({ spec }) => !spec?.nodeName);
  const followsChange =
    !change.isFirst && since - change.at < (lacksNode ? stopsWithinMs : crashesWithinMs);
  if (change.isLast && !lacksChange)
    return followsChange ? { type: "latestChange", changedAt: change.at } : { type: "afterChange" };
  return followsChange && !haveOthersGoneOn(change.at)
    ? { type: "earlierChange", changedAt: change.at }
    : { type: "other" };
}

/**
 * Whether a user has given the daemon up by scaling it to 0, or has put it to sleep while it ran.
 * Any other hold only lets the user examine an outage, whose cause remains.
 */
function isUsersOwn(found: Deployment, since: number): boolean {
  if (heldBy(found) === "scale") return true;
  const sleep = putToSleep(found);
  return sleep !== undefined && (sleep.since ?? 0) <= since + skewMs;
}

/** Whether it went down with its first template. A sleep or a pause raises the generation, too. */
async function isAsCreated(
  live: Pick<KubeReader, "list">,
  found: Stored<Deployment>,
  since: number,
): Promise<boolean> {
  if ((found.metadata.generation ?? 1) === 1) return true;
  if (heldBy(found) === undefined) return false;
  return changeBefore(since + skewMs, await replicaSetsOf(live, found))?.isFirst === true;
}

/** Whether the node of the daemon, or that of one of its Pods, is gone or not Ready. */
export function hasLostNode(
  found: Deployment,
  { nodes, pods }: Pick<Surroundings, "nodes" | "pods">,
): boolean {
  const hostname = boundTo(found);
  if (hostname !== undefined) return !withHostname(nodes, hostname).some(isNodeReady);
  return selectedBy(pods, found).some(
    ({ spec }) => spec?.nodeName !== undefined && !named(nodes, spec.nodeName).some(isNodeReady),
  );
}

/**
 * When the daemon got its template, at the latest. An apply may change only labels, and a drain
 * may replace the Pod, so the earlier of both counts.
 */
function lastChangeOf(found: Deployment, pods: readonly Pod[]): number {
  const created = presentPods(pods, found).map(({ metadata }) =>
    timeOf(metadata.creationTimestamp),
  );
  return Math.min(...[appliedAt(found), ...created].filter((at) => at !== undefined));
}

/** None without the permission: the Role may be older than the operator. */
export async function replicaSetsOf(
  live: Pick<KubeReader, "list">,
  found: Stored<Deployment>,
): Promise<readonly Stored<ReplicaSet>[]> {
  const labels = found.spec?.selector.matchLabels ?? {};
  const sets = await ifAllowed(() =>
    live.list(ReplicaSet, { namespace: namespaceOf(found), labels }),
  );
  return (sets ?? []).filter((set) => isOwnedBy(set, found.metadata.uid));
}

const revisionAnnotation = "deployment.kubernetes.io/revision";
/** The earlier revisions of a ReplicaSet that a revert has used again, such as `1,3`. */
const historyAnnotation = "deployment.kubernetes.io/revision-history";

/**
 * The change whose template the daemon had at this time. A ReplicaSet dates only the revision for
 * which it was created, and Kubernetes deletes old ones. So this is undefined if a revision without
 * a date may be the one.
 */
function changeBefore(
  time: number,
  sets: readonly Stored<ReplicaSet>[],
): { readonly at: number; readonly isFirst: boolean; readonly isLast: boolean } | undefined {
  const dated = sets.map(({ metadata: { annotations = {}, creationTimestamp } }) => ({
    revision: Number.parseInt(
      annotations[historyAnnotation] ?? annotations[revisionAnnotation] ?? "",
      10,
    ),
    latest: Number(annotations[revisionAnnotation]),
    at: Date.parse(creationTimestamp),
  }));
  const [before] = dated.filter(({ at }) => at <= time).toSorted((a, b) => b.revision - a.revision);
  if (before === undefined) return undefined;
  const isLast = dated.every(({ latest }) => latest <= before.revision);
  const isNextDated = dated.some(({ revision }) => revision === before.revision + 1);
  return isLast || isNextDated
    ? { at: before.at, isFirst: before.revision === 1, isLast }
    : undefined;
}
