// Daemons that run, but do not serve. No container has ended, so only their logs say why.

import type { FsMap } from "../../../ceph/commands/fs.ts";
import { advise } from "../../../daemons/diagnosis/advice.ts";
import { remedyFor } from "../../../daemons/diagnosis/last-words.ts";
import { appOf } from "../../../daemons/labels.ts";
import { isReady } from "../../../daemons/pod/pods.ts";
import { daemonTypes } from "../../../kinds/index.ts";
import type { Pod, Stored } from "../../../kube/index.ts";
import type { Look } from "../look.ts";
import type { Problem } from "../problem.ts";
import { daemonTopic } from "../topics.ts";
import type { CephAnswer } from "./ask-ceph.ts";
import { lastErrorOf, mostRead } from "./logs.ts";

/** The last error in the log of a daemon. */
export interface Complaint {
  readonly pod: Stored<Pod>;
  readonly type: string;
  readonly words: string;
}

/**
 * Whether Ceph's maps lack a daemon, or count it as down. Ceph names no standby mgr, so mgrs count
 * only if none is active.
 */
export function isMissed(
  ceph: CephAnswer,
  fsMap: FsMap | undefined,
  type: string,
  id: string,
): boolean {
  if (ceph.type !== "answered") return ceph.type === "silent" && type === "mon";
  const { quorum_names, mgrmap } = ceph.health.status;
  if (type === "mon") return !quorum_names.includes(id);
  if (type === "mgr") return !mgrmap.available;
  if (type === "osd")
    return ceph.checks.osdMap?.osds.some(({ osd, up }) => String(osd) === id && up === 0) === true;
  const mdss = fsMap && [
    ...fsMap.standbys,
    ...fsMap.filesystems.flatMap(({ mdsmap }) => Object.values(mdsmap.info)),
  ];
  return type === "mds" && mdss?.every(({ name }) => name !== id) === true;
}

/**
 * Reads the logs of the first such daemons among the Pods. A cluster that is well costs no request.
 */
export async function observeComplaints(
  look: Look,
  { ceph, fsMap }: { readonly ceph: CephAnswer; readonly fsMap: FsMap | undefined },
  pods: readonly Stored<Pod>[],
): Promise<Complaint[]> {
  const suspects = pods.flatMap((pod) => {
    const type = daemonTypes.find(({ app }) => app === appOf(pod))?.type;
    const runs =
      pod.metadata.deletionTimestamp === undefined &&
      pod.status?.containerStatuses?.every(({ state }) => state?.running);
    if (type === undefined || !runs) return [];
    return !isReady(pod) ||
      isMissed(ceph, fsMap, type, pod.metadata.labels?.["ceph_daemon_id"] ?? "")
      ? { pod, type }
      : [];
  });
  const found = await Promise.all(
    suspects
      .slice(0, mostRead)
      .map(async (each) => ({ ...each, words: await lastErrorOf(look, each.pod) })),
  );
  return found.flatMap(({ words, ...rest }) => (words === undefined ? [] : { ...rest, words }));
}

/** The problems that know only that daemons do not serve. */
const withoutCause: readonly string[] = [
  "NoQuorum",
  "CephUnreachable",
  "DaemonNotInCeph",
  "DaemonStarting",
  "Progressing",
];

/**
 * Such a problem with the complaints of its daemons as its first evidence, and with the remedy for
 * a known one.
 */
export function withComplaints(problem: Problem, complaints: readonly Complaint[]): Problem {
  const own = complaints.filter(({ type }) => problem.follows?.includes(daemonTopic(type)));
  if (own.length === 0 || problem.severity === "progress" || !withoutCause.includes(problem.code))
    return problem;
  const lines = own.slice(0, 2).map(({ pod, words }) => `Pod ${pod.metadata.name} logs: ${words}`);
  const known = own.flatMap(({ words }) => remedyFor(words) ?? []).slice(0, 1);
  return {
    ...problem,
    evidence: [...lines, ...(problem.evidence ?? [])],
    help: [...known.map((text) => advise(text)), ...problem.help],
  };
}
