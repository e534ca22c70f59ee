import {
  type Clock,
  correctedClock,
  keyOf,
  type Node,
  ownerOfField,
  type ServerTime,
  type TimeRange,
} from "../../../library/kube/index.ts";
import { timeOf } from "../../daemons/pod/pods.ts";

/** A clock that is ahead of the earliest API server's. If `aheadMs` is negative, it is behind. */
export type ClockDifference =
  | { readonly of: "operator" | "anotherApiServer"; readonly aheadMs: number }
  | { readonly of: "node"; readonly node: string; readonly aheadMs: number };

/** The time by which the operator decides, and the clocks that it knows to differ. */
export interface ClusterClock {
  readonly clock: Clock;
  /** Takes each change of a node, which must have the managers of its status. */
  readonly noteNode: (node: Node, change: "added" | "modified" | "deleted") => void;
  readonly differences: () => ClockDifference[];
}

/** A smaller difference may come from a slow request. */
const noticeableMs = 30_000;

/** A kubelet writes its node's status every five minutes. */
const oldestHeartbeatMs = 360_000;

const heartbeatField = [
  "f:status",
  "f:conditions",
  'k:{"type":"Ready"}',
  "f:lastHeartbeatTime",
] as const;

/**
 * The operator compares its time with timestamps from API servers, and from the nodes' kubelets and
 * mons. Its own clock may be wrong, so it takes the time from those machines:
 *
 * 1. The API servers tell their time in each answer.
 * 2. The nodes' time is the one that at least half of them have not passed.
 * 3. The earliest of these times counts, so that no timestamp looks older than it is.
 */
export function createClusterClock(own: Clock, serverTime: ServerTime): ClusterClock {
  const nodesAheadMs = new Map<string, number>();
  let medianAheadMs: number | undefined;

  const reference = (): TimeRange | undefined => {
    const servers = serverTime.clocks();
    const [earliest] = servers;
    // the kubelets may write to any server, so assume the one that is furthest ahead
    const latest = servers.at(-1);
    if (earliest === undefined || latest === undefined) return undefined;
    medianAheadMs ??= lowerMedian([...nodesAheadMs.values()]);
    const ofNodes = { from: latest.from + medianAheadMs, to: latest.to + medianAheadMs };
    return ofNodes.to < earliest.to ? ofNodes : earliest;
  };

  return {
    clock: correctedClock(own, reference),
    noteNode: (node, change) => {
      const { name } = keyOf(node);
      const aheadMs = change === "deleted" ? undefined : measureAheadMs(node);
      if (aheadMs === nodesAheadMs.get(name)) return;
      if (aheadMs === undefined) nodesAheadMs.delete(name);
      else nodesAheadMs.set(name, aheadMs);
      medianAheadMs = undefined;
    },
    differences: () => {
      const servers = serverTime.clocks();
      const [earliest] = servers;
      const latest = servers.at(-1);
      if (earliest === undefined || latest === undefined) return [];
      const all: ClockDifference[] = [
        { of: "operator", aheadMs: distance(own.now(), earliest) },
        { of: "anotherApiServer", aheadMs: distance(latest.from, earliest) },
      ];
      for (const [node, aheadMs] of nodesAheadMs) all.push({ of: "node", node, aheadMs });
      return all.filter(({ aheadMs }) => Math.abs(aheadMs) >= noticeableMs);
    },
  };
}

/**
 * By how many milliseconds a node's clock is ahead of its API server's; undefined if unknown. One
 * request gives both times: the kubelet dates its heartbeat, and the server dates the write in
 * `managedFields`.
 */
export function measureAheadMs(node: Node): number | undefined {
  const ready = node.status?.conditions?.find(({ type }) => type === "Ready");
  const writer = ownerOfField(node, heartbeatField);
  const heartbeatAt = timeOf(ready?.lastHeartbeatTime);
  const writtenAt = timeOf(writer?.time);
  if (ready?.status !== "True" || heartbeatAt === undefined || writtenAt === undefined)
    return undefined;
  const aheadMs = heartbeatAt - writtenAt;
  // If the kubelet is part of a larger program, other writes of that program renew the time too.
  const usualLagMs = writer?.manager === "kubelet" ? noticeableMs : oldestHeartbeatMs;
  return aheadMs >= noticeableMs || aheadMs <= -usualLagMs ? aheadMs : 0;
}

function lowerMedian(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor((values.length - 1) / 2)] ?? 0;
}

/** How far `time` is after the range; negative if it is before the range. */
function distance(time: number, { from, to }: TimeRange): number {
  return time < from ? time - from : Math.max(0, time - to);
}
