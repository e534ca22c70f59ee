// If a node is not Ready, Kubernetes replaces its mgrs and MDSs, although they may still run. The
// mons list only one process of a name, and drop the other one. That one starts itself again and
// displaces the first, without end. It has to log in for that, so a new key ends the fight.

import type { Deployment, Node, Pod, Stored } from "../../../library/kube/index.ts";
import { keyCreatedAt } from "../../ceph/cephx-key.ts";
import type { AuthEntry } from "../../ceph/commands/auth.ts";
import { named, selectedBy } from "../lookups.ts";
import { hasEnded, presentPods, runningSince } from "../pod/pods.ts";
import { isNodeReady } from "../pod/schedulable-nodes.ts";

/** The annotation of a Pod's template with which `kubectl rollout restart` replaces the Pod. */
export const restartAnnotation = "kubectl.kubernetes.io/restartedAt";

/** A daemon that may run twice. */
export interface Rivals {
  readonly deployment: Stored<Deployment>;
  /** Its deleted Pods on nodes that are not Ready. */
  readonly former: readonly Stored<Pod>[];
  /** Its Pod on a Ready node. */
  readonly successor: Stored<Pod>;
}

/** Undefined if the daemon has no former Pod or no successor. */
export function rivalsOf(
  deployment: Stored<Deployment>,
  { pods, nodes }: { readonly pods: readonly Stored<Pod>[]; readonly nodes: readonly Node[] },
): Rivals | undefined {
  const nodeOf = (pod: Pod) => named(nodes, pod.spec?.nodeName);
  const former = selectedBy(pods, deployment).filter(
    (pod) =>
      pod.metadata.deletionTimestamp !== undefined &&
      !hasEnded(pod) &&
      nodeOf(pod).some((node) => !isNodeReady(node)),
  );
  const successor = presentPods(pods, deployment).find((pod) => nodeOf(pod).some(isNodeReady));
  if (former.length === 0 || successor === undefined) return undefined;
  return { deployment, former, successor };
}

/** The value of `restartAnnotation` for Pods that start with this key: the key's creation time. */
export function restartTimeFor(key: string): string {
  return new Date(keyCreatedAt(key)).toISOString();
}

/** Milliseconds in which a new process reports to the mons, and so replaces a dead one. */
const reportsWithinMs = 10_000;

/** Milliseconds after the successor's start in which the operator looks closely for a fight. */
const watchedMs = 120_000;

/** The age of the successor's Pod from which a start of its container renews that time no more. */
const watchedPodAgeMs = 600_000;

/**
 * - `newKey`: give the daemon a pending key, and restart the successor with it. The former process
 *   keeps a valid key, in case the successor does not come back.
 * - `commit`: the mons list the new successor, so the previous key may end. Ceph also ends it
 *   by itself, soon after the first login with the pending key.
 * - `endSession`: the former process has an invalid key, but still has its session.
 * - `watch`: the mons list the two in turns, so one look does not show that only one runs.
 */
export type FightRemedy = "newKey" | "commit" | "endSession" | "watch";

/** `listedPod` is the Pod of the process that the mons list. Undefined if nothing is to do. */
export function decideRemedy(
  { former, successor }: Rivals,
  {
    user,
    listedPod,
    now,
  }: { readonly user: AuthEntry; readonly listedPod: string | undefined; readonly now: number },
): FightRemedy | undefined {
  const restartTime = restartTimeFor(user.pending_key ?? user.key);
  const hasNewestKey = ({ metadata }: Pod) =>
    metadata.annotations?.[restartAnnotation] === restartTime;
  const hasOwnKey = hasNewestKey(successor) && !former.some(hasNewestKey);
  const isPending = user.pending_key !== undefined;
  if (hasOwnKey && isPending && listedPod === successor.metadata.name) return "commit";

  const startedAt = runningSince(successor);
  if (startedAt === undefined) return undefined;
  const podAgeMs = now - Date.parse(successor.status?.startTime ?? "");
  const isWatched = now - startedAt < watchedMs && podAgeMs < watchedPodAgeMs;
  const formerRuns =
    now - startedAt >= reportsWithinMs &&
    former.some(({ metadata }) => metadata.name === listedPod);
  if (formerRuns && !hasOwnKey) return "newKey";
  if (!isWatched) return undefined;
  return formerRuns && !isPending ? "endSession" : "watch";
}
