// The one answer to "is this daemon down?". It tells what Kubernetes shows. Whether a daemon that
// runs has joined the quorum or taken a rank is a further question, which only Ceph answers.

import type { Deployment, Pod } from "../../library/kube/index.ts";
import { doNotReconcileLabel } from "./labels.ts";
import { selectedBy } from "./lookups.ts";
import { isAsleep, wokenAt } from "./pod/asleep.ts";
import { appliedAt, hasOnlyNewPods, isReady, isRolling, isSettled, timeOf } from "./pod/pods.ts";
import { scaledDown } from "./pod/scale.ts";

/**
 * How a user holds a daemon: by 0 replicas, by a command that only sleeps, by the label
 * do-not-reconcile, or by `kubectl rollout pause`. Of several, the first in this list counts.
 */
export type HeldBy = "scale" | "sleep" | "label" | "pause";

/** Whether a daemon runs, whatever the reason and however long it has been so. */
export interface Presence {
  /** Its Pods that Kubernetes counts as ready, even if they only sleep. */
  readonly readyPods: number;
  /** Whether a ready Pod runs the daemon, and is to stay. */
  readonly isUp: boolean;
  /** Whether it is up, with as many ready Pods as the Deployment asks for. */
  readonly hasAllPods: boolean;
}

/** The state of a daemon, or of all RGWs of a store. */
export type DaemonState = Presence & {
  /**
   * Since when Kubernetes has lacked its Pod, in milliseconds since 1970; undefined while it has
   * one. A time of repair is no outage, so this is never before the end of a sleep.
   */
  readonly awaySince: number | undefined;
} & (
    | { readonly type: "serving" } // all its Pods are ready, and have the newest template
    | { readonly type: "starting" } // it is being replaced, or has been away for at most 5 minutes
    | { readonly type: "down" } // it has been away for longer, or the operator has stopped it
    | { readonly type: "held"; readonly by: HeldBy } // nobody waits for it; it may still be up
  );

/** Milliseconds after which a daemon that has not come back is down. */
export const startsWithinMs = 300_000;

/**
 * The state of a Deployment's daemon. `now` is in milliseconds since 1970. Pass `pods` if you have
 * them, also those of other daemons: they show an eviction earlier than the Deployment's status.
 */
export function stateOf(
  deployment: Deployment,
  { now, pods }: { readonly now: number; readonly pods?: readonly Pod[] },
): DaemonState {
  const by = heldBy(deployment);
  const awaySince = awaySinceOf(deployment);
  const facts = { ...presenceOf(deployment, pods), awaySince };
  if (by !== undefined) return { ...facts, type: "held", by };
  if (deployment.spec?.replicas === 0) return { ...facts, type: "down" };
  if (isServing(deployment, pods)) return { ...facts, type: "serving" };
  return { ...facts, type: isStarting(deployment, awaySince, now) ? "starting" : "down" };
}

/** The part of `stateOf` that needs no clock. */
export function presenceOf(deployment: Deployment, pods?: readonly Pod[]): Presence {
  const wanted = deployment.spec?.replicas ?? 1;
  const readyPods =
    pods === undefined
      ? (deployment.status?.readyReplicas ?? 0)
      : selectedBy(pods, deployment).filter(isReady).length;
  const isUp = readyPods > 0 && !isStopped(deployment);
  return { readyPods, isUp, hasAllPods: isUp && readyPods >= wanted };
}

/** Whether all its Pods are ready and run the newest template, also if a label or a pause holds it. */
export function isServing(deployment: Deployment, pods?: readonly Pod[]): boolean {
  return isSettled(deployment, false) && presenceOf(deployment, pods).hasAllPods;
}

/** Whether the Deployment asks for a Pod, and has none of an earlier template. */
export function hasWantedPod(deployment: Deployment | undefined): deployment is Deployment {
  return deployment !== undefined && deployment.spec?.replicas !== 0 && hasOnlyNewPods(deployment);
}

/**
 * Whether the Deployment's Pod has been available since its last roll-out: Kubernetes keeps the
 * reason if that Pod fails later. It also keeps it while the old Pod of the next roll-out ends, so
 * only a Deployment that has a Pod again has proven its present template.
 */
export function hasServed(deployment: Deployment | undefined): boolean {
  return (
    hasWantedPod(deployment) &&
    deployment.status?.conditions?.some(({ reason }) => reason === "NewReplicaSetAvailable") ===
      true
  );
}

/** Whether the Deployment is meant to run no daemon: it is scaled to 0, or sleeps. */
export function isStopped(deployment: Deployment): boolean {
  return deployment.spec?.replicas === 0 || isAsleep(deployment);
}

/**
 * Since when the condition `Available` has had this status, or its present one, in milliseconds
 * since 1970. It only dates events: a Deployment that sleeps or has no replicas is available, too.
 */
export function availabilitySince(
  deployment: Deployment | undefined,
  status?: "True" | "False",
): number | undefined {
  const available = deployment?.status?.conditions?.find(({ type }) => type === "Available");
  const matches = status === undefined || available?.status === status;
  return matches ? timeOf(available?.lastTransitionTime) : undefined;
}

/** How a user holds the daemon; undefined if none does. */
export function heldBy(deployment: Deployment): HeldBy | undefined {
  if (scaledDown(deployment)?.by === "another") return "scale";
  if (isAsleep(deployment)) return "sleep";
  if (deployment.metadata.labels?.[doNotReconcileLabel] !== undefined) return "label";
  return deployment.spec?.paused === true ? "pause" : undefined;
}

/** A replaced Pod shows only its own age. The Deployment's condition covers all its Pods. */
function awaySinceOf(deployment: Deployment): number | undefined {
  const since = availabilitySince(deployment, "False");
  return since === undefined ? undefined : Math.max(since, wokenAt(deployment) ?? 0);
}

function isStarting(deployment: Deployment, awaySince: number | undefined, now: number): boolean {
  const { metadata, status } = deployment;
  // the condition may be from before the change
  if ((status?.observedGeneration ?? 0) < (metadata.generation ?? 0)) return true;
  if (awaySince !== undefined) return now - awaySince <= startsWithinMs;
  // a Deployment with several Pods stays available while its roll-out stands still
  return !isRolling(deployment) || now - (appliedAt(deployment) ?? 0) <= startsWithinMs;
}
