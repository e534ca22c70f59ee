// The one answer to "do the mons have a quorum?", for the operator and for the commands.

import type { Deployment, Node, Pod, Stored } from "../../library/kube/index.ts";
import type { CephCluster } from "../api/ceph-cluster/ceph-cluster.ts";
import { defaultTimeoutMs } from "../ceph/limits.ts";
import { availabilitySince, presenceOf } from "./daemon-state.ts";
import { addressArgument, isMonDeployment } from "./known-mons.ts";
import { labelled, named, withHostname } from "./lookups.ts";
import { isAsleep } from "./pod/asleep.ts";
import { nodeAddresses } from "./pod/node-address.ts";
import { boundTo, isReady, mayRunSince, runningSince } from "./pod/pods.ts";
import { isNodeReady } from "./pod/schedulable-nodes.ts";
import { removedFromMonmap } from "./trouble/last-words.ts";

/** Slow mons are as silent as mons without a quorum, so silence alone leaves it unknown. */
export type Quorum = "there" | "lost" | "unknown";

/** The mons that have a vote, by what Kubernetes shows of them. */
export interface Voters {
  readonly running: number;
  /**
   * They may serve or not: their kubelets are silent, their Pods do not become ready, or their
   * nodes have other addresses.
   */
  readonly doubtful: number;
  readonly stopped: number;
}

/** How Ceph has replied. A refused key is an answer, because only a quorum judges keys. */
export type Reply = "answer" | "shortSilence" | "longSilence";

/** Milliseconds without an answer that make a silence long. */
export const longSilenceMs = defaultTimeoutMs;

/**
 * 1. Only a quorum answers.
 * 2. A quorum needs a majority of the mons, so it is lost if too many have stopped.
 * 3. A mon under a frozen kubelet serves on. If the majority needs a doubtful mon, only a long
 *    silence shows that this mon does not serve.
 * 4. If a majority runs, no silence shows whether it is slow, out of reach, or without a quorum.
 */
export function judgeQuorum(voters: Voters, reply: Reply): Quorum {
  if (reply === "answer") return "there";
  if (!mayMajorityRun(voters)) return "lost";
  if (!doesMajorityRun(voters) && reply === "longSilence") return "lost";
  return "unknown";
}

export const doesMajorityRun = ({ running, doubtful, stopped }: Voters): boolean =>
  running > doubtful + stopped;

export const mayMajorityRun = ({ running, doubtful, stopped }: Voters): boolean =>
  running + doubtful > stopped;

/** `3 of 3 mons run`, or `1 of 3 mons run, and 1 may run` */
export function sayVoters({ running, doubtful, stopped }: Voters): string {
  const certain = `${running} of ${running + doubtful + stopped} mons run`;
  return doubtful === 0 ? certain : `${certain}, and ${doubtful} may run`;
}

/** A cluster's objects. Those of other daemons may be among them. */
export interface VoterObjects {
  readonly cluster: CephCluster | undefined;
  readonly deployments: readonly Stored<Deployment>[];
  /** The Pods of a mon whose Deployment is ready may be left out. */
  readonly pods: readonly Stored<Pod>[];
  readonly nodes: readonly Stored<Node>[];
  readonly now: number;
}

export function countVoters(objects: VoterObjects): Voters {
  const { cluster, deployments, pods } = objects;
  const mons = votingMons(deployments.filter(isMonDeployment), cluster, pods);
  const voters = { running: 0, doubtful: 0, stopped: 0 };
  for (const mon of mons) voters[classifyVoter(mon, objects)] += 1;
  return voters;
}

function classifyVoter(mon: Stored<Deployment>, objects: VoterObjects): keyof Voters {
  const { nodes, now } = objects;
  if (isAsleep(mon)) return "stopped";
  const pods = podsOfMon(mon, objects.pods);
  const started = pods.filter((pod) => mayRunSince(pod, now) !== undefined);
  const ownNodes = withHostname(nodes, boundTo(mon) ?? "");
  const isVouched = started.some((pod) => isVouchedFor(pod, objects));
  if (isVouched) return ownNodes.some((node) => hasLostAddress(mon, node)) ? "doubtful" : "running";
  // a container outlives its Pod if that was deleted by force
  const isNodeSilent = ownNodes.some((node) => !isNodeReady(node));
  if (started.length > 0 || isNodeSilent) return "doubtful";
  return pods.length === 0 && presenceOf(mon).isUp ? "running" : "stopped";
}

/** A user may have added the former address to the node by hand, which Kubernetes does not show. */
function hasLostAddress(mon: Deployment, node: Node): boolean {
  const address = addressArgument(mon);
  const isOnHost = mon.spec?.template.spec?.hostNetwork === true;
  return isOnHost && address !== undefined && !nodeAddresses(node).includes(address);
}

/** Milliseconds for which a mon may be in quorum before the kubelet has probed it. */
const firstProbeMs = 30_000;

/** Whether a kubelet that still reports shows the Pod as ready, or as just started. */
function isVouchedFor(pod: Pod, { nodes, now }: VoterObjects): boolean {
  const since = runningSince(pod);
  if (since === undefined) return false;
  if (named(nodes, pod.spec?.nodeName).some((node) => !isNodeReady(node))) return false;
  return isReady(pod) || now - since < firstProbeMs;
}

const podsOfMon = ({ metadata }: Deployment, pods: readonly Stored<Pod>[]) =>
  labelled(pods, "mon", metadata.labels?.["mon"] ?? "");

/**
 * The mons of which a quorum needs the majority. A further mon has its Deployment before it joins
 * the monmap. So the newest mon does not count while it is unready, if there are more mons than the
 * spec asks for, or if it has never been available. A surplus mon also keeps its Deployment for a
 * moment after it has left the monmap, which its last words in `pods` show.
 */
export function votingMons(
  all: readonly Stored<Deployment>[],
  cluster: CephCluster | undefined,
  pods: readonly Stored<Pod>[],
): readonly Stored<Deployment>[] {
  const count = cluster?.spec.mon?.count ?? all.length;
  const leaving = all.length > count ? all.find((mon) => hasLeftMonmap(mon, pods)) : undefined;
  const staying = all.filter((mon) => mon !== leaving);
  return withoutJoining(staying, count, staying.length > count);
}

/**
 * A new mon that fails may get a successor, so several can be outside the monmap. But only the newest
 * is taken for one because of `areTooMany`: a user may have lowered `count` after the others had
 * stopped. Up to `count`, mons that were created together are not each other's successors. One pass
 * has created their Deployments again, so the older ones keep their votes.
 */
function withoutJoining(
  mons: readonly Stored<Deployment>[],
  count: number,
  areTooMany: boolean,
): readonly Stored<Deployment>[] {
  const [before, newest] = mons.toSorted(byAge).slice(-2);
  const isAwaited = before && newest && byAge(before, newest) < 0 && !presenceOf(newest).hasAllPods;
  const isJoining = isAwaited && (areTooMany || wasNeverAvailable(newest));
  if (!isJoining) return mons;
  const older = mons.filter((mon) => mon !== newest);
  const mayBeSuccessor = mons.length > count || createdAt(newest) - createdAt(before) > onePassMs;
  return mayBeSuccessor ? withoutJoining(older, count, false) : older;
}

/** Milliseconds within which one pass creates the Deployments of all mons. */
const onePassMs = 60_000;

const createdAt = ({ metadata }: Stored<Deployment>) => Date.parse(metadata.creationTimestamp);

const byAge = (a: Stored<Deployment>, b: Stored<Deployment>) =>
  (a.metadata.creationTimestamp ?? "").localeCompare(b.metadata.creationTimestamp ?? "");

function hasLeftMonmap(mon: Deployment, pods: readonly Stored<Pod>[]): boolean {
  return podsOfMon(mon, pods)
    .flatMap(({ status }) => status?.containerStatuses ?? [])
    .map(({ state, lastState }) => state?.terminated ?? lastState?.terminated)
    .some((end) => removedFromMonmap.test(end?.message ?? ""));
}

/** Milliseconds within which Kubernetes gives a new Deployment its conditions. */
const firstConditionsMs = 10_000;

function wasNeverAvailable(deployment: Stored<Deployment>): boolean {
  if (availabilitySince(deployment) === undefined) return true;
  const since = availabilitySince(deployment, "False");
  return since !== undefined && since - createdAt(deployment) <= firstConditionsMs;
}
