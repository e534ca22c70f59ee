import { appOf } from "../../../operator/daemons/labels.ts";
import { readySince } from "../../../operator/daemons/pod/pods.ts";
import { advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { daemonTypes } from "../../../operator/kinds/index.ts";
import { counted, sayObjects } from "../../../operator/text.ts";
import { shorten } from "../../findings/shorten.ts";
import { lastTimeOf } from "../applications/waits.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";

/** Milliseconds for which an eviction counts. */
const recentMs = 3_600_000;

/** A kubelet has stopped a daemon's Pod, because its node lacked something. */
interface Eviction {
  readonly pod: string;
  readonly node: string | undefined;
  /** Milliseconds since 1970. */
  readonly at: number;
  /** The kubelet's words. */
  readonly message: string | undefined;
}

/** The newest first. An event tells of a Pod that a janitor has deleted since. */
function evictionsOf({ workloads, namespace, now }: Observed): Eviction[] {
  const ofEvents = workloads.events
    .filter(({ reason, involvedObject }) => {
      const isOfDaemon = daemonTypes.some(({ app }) => involvedObject.name?.startsWith(`${app}-`));
      const isOfJob = /^rook-ceph-osd-\D/.test(involvedObject.name ?? "");
      return (
        reason === "Evicted" && involvedObject.namespace === namespace && isOfDaemon && !isOfJob
      );
    })
    .map((event) => ({
      pod: event.involvedObject.name ?? "",
      node: event.source?.host,
      at: lastTimeOf(event),
      message: event.message,
    }));
  const ofPods = workloads.pods
    .filter((pod) => pod.status?.reason === "Evicted")
    .filter((pod) => daemonTypes.some(({ app }) => app === appOf(pod)))
    .map((pod) => ({
      pod: pod.metadata.name,
      node: pod.spec?.nodeName,
      at: readySince(pod),
      message: pod.status?.message,
    }));
  const byPod = new Map([...ofEvents, ...ofPods].map((each) => [each.pod, each]));
  return [...byPod.values()].filter(({ at }) => now - at < recentMs).sort((a, b) => b.at - a.at);
}

/** One warning for the recent evictions of daemons, also if all have come back. */
export function evictionProblems(seen: Observed): Problem[] {
  const evictions = evictionsOf(seen);
  const [last] = evictions;
  if (last === undefined) return [];
  const nodes = [...new Set(evictions.flatMap(({ node }) => node ?? []))].sort();
  const from = nodes.length === 0 ? "" : ` from ${sayObjects(nodes)}`;
  const summary =
    evictions.length === 1
      ? `Pod ${last.pod} was evicted${from}`
      : `${counted(evictions.length, "Pod")} of daemons were evicted${from} within an hour, last ${last.pod}`;
  return [
    {
      severity: "warning",
      code: "PodEvicted",
      summary,
      detail: last.message && shorten(last.message),
      since: evictions.at(-1)?.at,
      help: [
        advise(
          "free memory or disk space on the node, and give the daemons resources.requests and priorityClassNames",
        ),
        ...(last.node ? [advise("for details", command`kubectl describe node ${last.node}`)] : []),
      ],
      follows: ["shutdown"],
    },
  ];
}
