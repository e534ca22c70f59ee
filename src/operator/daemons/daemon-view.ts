import type { Deployment, Pod, Stored } from "../../library/kube/index.ts";
import { startsWithinMs } from "./daemon-state.ts";
import type { DaemonType } from "./daemon-type.ts";
import { hasEnded, isReady, isRolling, readySince, timeOfDay } from "./pod/pods.ts";
import { type EndingPod, sayEndingPod } from "./pod/stuck-pods.ts";
import { deploymentTrouble } from "./trouble/daemon-trouble.ts";
import { sayTrouble } from "./trouble/trouble.ts";

/** A daemon as Ceph reports it. */
export interface InCeph {
  readonly isListed: boolean;
  /** Its state while it changes its role, such as `up:replay of rank 0`. */
  readonly transition?: string | undefined;
}

/** The observed state of one daemon without data of its own. */
export interface DaemonView {
  /** Its id: `myfs-a`. */
  readonly name: string;
  readonly found: Stored<Deployment> | undefined;
  /** Its current Pod; see `currentPod`. */
  readonly pod: Stored<Pod> | undefined;
  /** For a daemon with several Pods: one that is not ready, if there is one. */
  readonly lagging?: Stored<Pod> | undefined;
  /** An overdue Pod for which Kubernetes waits before it starts one with a new template. */
  readonly formerPod?: EndingPod | undefined;
  /** Undefined for a type that Ceph does not list. */
  readonly inCeph: InCeph | undefined;
  /**
   * Whether its Pod has the newest template and is ready, and Ceph lists it without a transition.
   */
  readonly isBack: boolean;
}

/**
 * The one that counts among the Pods of a daemon. A finished one, such as an evicted Pod, counts
 * only if there is no other.
 */
export function currentPod(pods: readonly Stored<Pod>[]): Stored<Pod> | undefined {
  const staying = pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const running = staying.filter((each) => !hasEnded(each));
  return running.find(isReady) ?? running[0] ?? staying[0];
}

/**
 * What keeps a daemon from being back; undefined if it is back. `now` in milliseconds since 1970.
 */
export function explainAway(
  { type, fields }: DaemonType,
  { name, isBack, found, pod: current, lagging, formerPod, inCeph }: DaemonView,
  now: number,
  instances?: number,
): string | undefined {
  if (isBack) return undefined;
  if (found === undefined) return `${type} ${name} is being created`;
  const pod = lagging ?? current;
  const it = `${type} ${name}${pod?.spec?.nodeName === undefined ? "" : ` on ${pod.spec.nodeName}`}`;
  const trouble = deploymentTrouble(found, pod === undefined ? [] : [pod], {
    now,
    fields,
    instances,
  });
  if (trouble !== undefined) return `${it} ${sayTrouble(trouble, now)}`;
  if (pod === undefined && formerPod !== undefined)
    return `${it} has no Pod, because its former ${sayEndingPod(formerPod)}`;
  if (pod === undefined) return `${it} has no Pod`;
  if (isRolling(found) && isReady(pod)) return undefined;
  const state =
    inCeph?.isListed === false ? "not registered in Ceph yet" : (inCeph?.transition ?? "not ready");
  const said = `${it} is ${state} (since ${timeOfDay(readySince(pod))})`;
  const isOverdue = inCeph?.isListed === false && now - readySince(pod) > startsWithinMs;
  return isOverdue ? `${said}; check that its node can reach the mons` : said;
}
