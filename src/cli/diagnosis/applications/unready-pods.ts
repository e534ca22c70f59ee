// Pods of applications that are not ready, although they wait for no volume. Their volumes may
// still be the cause, for example because they are full.

import type { PersistentVolume, Pod, Stored } from "../../../library/kube/index.ts";
import { isReady, unreadySince } from "../../../operator/daemons/pod/pods.ts";
import { advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { podTroubleOf } from "../../../operator/daemons/trouble/pod-trouble.ts";
import { plural, sayAre } from "../../../operator/text.ts";
import { shorten } from "../../findings/shorten.ts";
import { ownFields } from "../../rules/operator.ts";
import { failingContainersOf } from "../involved.ts";
import type { Observed } from "../observe.ts";
import { helpToWait, type Problem } from "../problem.ts";
import { fitsNoNode, sayAffinity, tiedVolumesOf } from "../volume-affinity.ts";
import { pathOf, patience } from "./waits.ts";

/** Whether a Pod should be ready, and is not. */
export const isUnwell = (pod: Pod): boolean => !isReady(pod) && pod.status?.phase !== "Succeeded";

/**
 * A problem for the Pod that the user has named. Other Pods get one note, or one warning if the
 * user has named their claim: the bug of an application must not change the cluster's exit code.
 */
export function unreadyPodProblems(seen: Observed): Problem[] {
  const { subject, waits, unready } = seen.applications;
  const waiting = new Set(waits.map(({ pod }) => pod?.metadata.uid));
  const pods = (subject?.pods.filter(isUnwell) ?? unready).filter(
    ({ metadata }) => !waiting.has(metadata.uid),
  );
  const [first] = pods;
  if (first === undefined) return [];
  // a claim that is missing or has no volume yet is a problem of its own
  const isMissing = (path: string) => !seen.csi.claims.some((claim) => pathOf(claim) === path);
  const lacksClaim = seen.gaps.length === 0 && subject?.claims.some(isMissing) === true;
  const awaitsClaim = subject !== undefined && waits.some(({ stage }) => stage === "create");
  if (lacksClaim || awaitsClaim) return [];
  if (subject?.kind === "Pod") return [namedPodProblem(seen, first, subject.claims)];
  return [
    {
      severity: subject === undefined ? "note" : "warning",
      code: "PodNotReady",
      summary: `${plural(pods.length, "Pod")} ${sayAre(pods.map(pathOf))} not ready, and may have trouble with a volume`,
      help: [advise("to look at one", command`jackdaw status pod/${pathOf(first)}`)],
      involves: { containers: [], objects: pods },
      isOfTenant: true,
    },
  ];
}

function namedPodProblem(seen: Observed, pod: Stored<Pod>, claims: readonly string[]): Problem {
  const { now, nodes } = seen;
  const trouble = podTroubleOf(pod, { now, nodes, fields: ownFields });
  const since = unreadySince(pod, now);
  const { namespace, name } = pod.metadata;
  const common = { code: "PodNotReady", since, claims, isOfTenant: true } as const;
  if (trouble === undefined && now - since < patience.silentMs)
    return {
      ...common,
      severity: "progress",
      summary: `Pod ${pathOf(pod)} is not ready yet`,
      help: [helpToWait],
    };
  const tied = trouble?.code === "unschedulable" ? tiedVolumesOf(seen, pod) : [];
  return {
    ...common,
    severity: "fault",
    summary: `Pod ${pathOf(pod)} ${trouble?.what ?? "is not ready"}`,
    detail: trouble?.detail && shorten(trouble.detail),
    evidence: tied.map((volume) => sayAffinity(seen, volume)),
    effects: ["Not checked: the files in its volumes"],
    help: [
      advise(
        `${hintFor(seen, tied)}; see its events`,
        command`kubectl -n ${namespace} describe pod ${name}`,
      ),
    ],
    involves: { containers: failingContainersOf(pod), objects: [pod], isApplication: true },
  };
}

function hintFor(seen: Observed, tied: readonly PersistentVolume[]): string {
  if (tied.length === 0) return "no wait for a volume explains it";
  return tied.some((volume) => fitsNoNode(seen, volume))
    ? "bring back a node that matches the node affinity of its volume, or restore that node's labels"
    : "it can run only on a node that matches the node affinity of its volume";
}
