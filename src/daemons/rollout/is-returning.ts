import type { Deployment } from "../../kube/index.ts";
import { appliedAt, isRolling, isSettled } from "../pod/pods.ts";

/**
 * Milliseconds after which a daemon that has not come back may be lost, so that no other type waits
 * for it.
 */
const patienceMs = 300_000;

/**
 * Whether a daemon's Pod is being replaced, or has been unavailable for at most 5 minutes.
 * False for a Deployment that is scaled to 0. `now` is in milliseconds since 1970.
 */
export function isReturning(deployment: Deployment, now: number): boolean {
  const { metadata, spec, status } = deployment;
  if (spec?.replicas === 0 || isSettled(deployment, false)) return false;
  // the condition may be from before the change
  if ((status?.observedGeneration ?? 0) < (metadata.generation ?? 0)) return true;
  const available = status?.conditions?.find(({ type }) => type === "Available");
  if (available?.status === "False")
    return now - Date.parse(available.lastTransitionTime ?? "") <= patienceMs;
  // a Deployment with several Pods stays available while its roll-out stands still
  return !isRolling(deployment) || wasJustChanged(deployment, now);
}

/** Whether the operator has changed the Deployment within 5 minutes. */
export function wasJustChanged(deployment: Deployment, now: number): boolean {
  return now - (appliedAt(deployment) ?? 0) <= patienceMs;
}
