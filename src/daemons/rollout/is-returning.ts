import type { Deployment } from "../../kube/index.ts";
import { isSettled } from "../pod/pods.ts";

/**
 * Milliseconds after which a daemon that has not come back may be lost, so that no other type waits
 * for it.
 */
const patienceMs = 300_000;

/**
 * Whether a daemon's Pod is being replaced, or was replaced within 5 minutes and is not available
 * yet. False for a Deployment that is scaled to 0. `now` is in milliseconds since 1970.
 */
export function isReturning(deployment: Deployment, now: number): boolean {
  const { metadata, spec, status } = deployment;
  if (spec?.replicas === 0 || isSettled(deployment, false)) return false;
  // the condition may be from before the change
  if ((status?.observedGeneration ?? 0) < (metadata.generation ?? 0)) return true;
  const available = status?.conditions?.find(({ type }) => type === "Available");
  return (
    available?.status !== "False" ||
    now - Date.parse(available.lastTransitionTime ?? "") <= patienceMs
  );
}
