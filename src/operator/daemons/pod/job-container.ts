// A service mesh or another webhook may add a sidecar that outlives a Job's own container.
// Kubernetes then never ends the Job, or fails it at its deadline. So the operator judges its Jobs
// by their own containers.

import type { Job, Pod, Stored } from "../../../library/kube/index.ts";
import { belongingTo } from "../lookups.ts";
import { hasEnded } from "./pods.ts";

/** The name of the container that does the work, in each of the operator's Jobs. */
export const jobContainers = {
  version: "cmd-reporter",
  prepare: "provision",
  storeSearch: "search",
  storeRemoval: "remove-stores",
  osdKey: "compare",
  osdWipe: "wipe",
  osdKeyRotation: "key-rotation",
  cleanup: "host-cleanup",
} as const;

const ownNames: readonly string[] = Object.values(jobContainers);

/** Whether a container, or its status, is the one that does the work of a Job. */
export const isJobContainer = ({ name }: { readonly name: string }): boolean =>
  ownNames.includes(name);

type ContainerStatus = NonNullable<NonNullable<Pod["status"]>["containerStatuses"]>[number];
type ContainerState = NonNullable<ContainerStatus["state"]>;
type Termination = NonNullable<ContainerState["terminated"]>;

/** The state of a Job's own container. The kubelet sorts the statuses by their names. */
export function jobContainerState({ status }: Pod): ContainerState | undefined {
  return status?.containerStatuses?.find(isJobContainer)?.state;
}

/**
 * The end of a Job's own container if it has succeeded in one of these Pods. Its `message` is the
 * Job's answer.
 */
export function jobAnswer(pods: readonly Pod[]): Termination | undefined {
  return pods.map((pod) => jobContainerState(pod)?.terminated).find((end) => end?.exitCode === 0);
}

/** Whether a webhook has added a container to a Job's Pod. */
const hasSidecar = ({ spec }: Pod): boolean => (spec?.containers.length ?? 0) > 1;

/** Whether a Job has succeeded in one of these Pods, and only a sidecar keeps that running. */
export const isKeptRunning = (pods: readonly Pod[]): boolean =>
  jobAnswer(pods.filter((pod) => hasSidecar(pod) && !hasEnded(pod))) !== undefined;

/**
 * The Jobs with the status that they would have without sidecars: one is complete once its own
 * container has succeeded, and has failed once that has failed and is not restarted. Observers
 * call this, so that `jobEnd` and `retryAfter` apply to all Jobs alike.
 */
export function endedByOwnContainer(
  jobs: readonly Stored<Job>[],
  pods: readonly Pod[],
): Stored<Job>[] {
  return jobs.map((job) => {
    const end = decisiveEnd(belongingTo(pods, job).filter(hasSidecar));
    return end === undefined ? job : { ...job, status: statusAfter(job, end) };
  });
}

/** The end of an own container that Kubernetes does not count, because of a sidecar. */
function decisiveEnd(pods: readonly Pod[]): Termination | undefined {
  const heldBySidecar = pods.find(
    ({ spec, status }) =>
      spec?.restartPolicy === "Never" &&
      status?.containerStatuses?.some(({ state }) => state?.running !== undefined) === true,
  );
  return jobAnswer(pods) ?? (heldBySidecar && jobContainerState(heldBySidecar)?.terminated);
}

function statusAfter(
  { metadata, status }: Stored<Job>,
  { exitCode, finishedAt }: Termination,
): NonNullable<Job["status"]> {
  // the node's clock may be behind that of the control plane
  const isPlausible = finishedAt !== undefined && finishedAt > metadata.creationTimestamp;
  const at = isPlausible ? finishedAt : metadata.creationTimestamp;
  const started = status?.startTime === undefined ? {} : { startTime: status.startTime };
  const ended = { status: "True", lastTransitionTime: at };
  return exitCode === 0
    ? { ...started, succeeded: 1, completionTime: at, conditions: [{ ...ended, type: "Complete" }] }
    : { ...started, failed: 1, conditions: [{ ...ended, type: "Failed" }] };
}
