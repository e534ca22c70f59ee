// Containers that are ready now, but keep ending. Between two ends, no Deployment and no health check shows them.

import { isReady, timeOf } from "../../daemons/pod/pods.ts";
import { daemonTypes } from "../../kinds/index.ts";
import { Event, Pod, type Stored } from "../../kube/index.ts";
import { type Look, read } from "./look.ts";
import { withLastWords } from "./observe-logs.ts";

/** Milliseconds for which the last end of a container counts. */
const recentMs = 30 * 60_000;
const fewestRestarts = 3;
/** Milliseconds of running after which an end is no part of a series, however often the container has ended in its life. */
const longestRunMs = 6 * 3_600_000;
/** Milliseconds within which an end counts as a failed start. */
const startMs = 30_000;
/** In a cluster with more daemons, only events lead to the Pods of OSDs: a thousand Pods take seconds. */
const mostListed = 100;
const mostAsked = 8;

/** The Pods of the cluster's `count` daemons that may have restarted. */
export async function observeDaemonPods(look: Look, count: number): Promise<Stored<Pod>[]> {
  const { kube, namespace } = look;
  const isLarge = count > mostListed;
  const values = daemonTypes.flatMap(({ type, app }) => (isLarge && type === "osd" ? [] : app));
  const [pods = [], events = []] = await Promise.all([
    read(look, kube.list(Pod, { namespace, labels: { rook_cluster: namespace }, expressions: [{ key: "app", operator: "In", values }] })),
    isLarge ? read(look, kube.list(Event, { namespace, fields: { type: "Warning", "involvedObject.kind": "Pod" } })) : [],
  ]);
  const names = new Set(events.flatMap(({ involvedObject: { name = "" } }) => (/^rook-ceph-osd-\d/.test(name) ? name : [])));
  const osds = await Promise.all([...names].slice(0, mostAsked).map((name) => read(look, kube.get(Pod, { namespace, name }))));
  return [...pods, ...osds.flatMap((pod) => pod ?? [])];
}

/** The ready Pods that keep restarting, each as it was just after its last end, which is what the diagnosis understands. */
export function observeRestarts(look: Look, pods: readonly Stored<Pod>[]): Promise<Stored<Pod>[]> {
  const ended = pods.filter(isReady).flatMap((pod) => {
    const container = pod.status?.containerStatuses?.find(({ restartCount, lastState }) => {
      const { startedAt, finishedAt, reason } = lastState?.terminated ?? {};
      const ranMs = (timeOf(finishedAt) ?? 0) - (timeOf(startedAt) ?? 0);
      if (startedAt !== undefined && ranMs > longestRunMs) return false;
      // a container that could not even start, and is ready now, has been repaired; `Unknown` is the end by a reboot
      const hasServed = reason === "OOMKilled" || ranMs >= startMs;
      return restartCount >= fewestRestarts && hasServed && reason !== "Unknown" && look.clock.now() - (timeOf(finishedAt) ?? 0) < recentMs;
    });
    if (container === undefined) return [];
    const containerStatuses = [{ ...container, ready: false, state: { waiting: { reason: "CrashLoopBackOff" } } }];
    return { ...pod, status: { ...pod.status, conditions: [], initContainerStatuses: [], containerStatuses } };
  });
  return withLastWords(look, ended);
}
