// A node that has lost only its peers stays Ready, and so do its Pods. Kubernetes moves nothing, and
// only the maps of the quorum show the fault.

import type { Node, Pod, Stored } from "../../library/kube/index.ts";
import type { CephStatus } from "../ceph/commands/cluster.ts";
import type { OsdMapEntry } from "../ceph/commands/osd.ts";
import { appOf } from "./labels.ts";
import { withOsdId } from "./lookups.ts";
import { apps } from "./names.ts";
import { isReady, readySince } from "./pod/pods.ts";
import { isNodeReady } from "./pod/schedulable-nodes.ts";

/** What the quorum and Kubernetes say. `pods` are all Pods of the Ceph cluster. */
export interface Contacts {
  readonly status: Pick<CephStatus, "quorum_names" | "mgrmap">;
  readonly osds: readonly OsdMapEntry[];
  readonly pods: readonly Pod[];
  readonly nodes: readonly Stored<Node>[];
  /** Milliseconds since 1970. */
  readonly now: number;
}

/** By a node's name, its mons, mgrs and OSDs that run, but that Ceph misses: `mon.c`. */
export type SilentNodes = ReadonlyMap<string, readonly string[]>;

/** Milliseconds within which a daemon that has started reports to Ceph. */
export const joinsWithinMs = 60_000;

/** Whether the Pod has been ready for so long that Ceph should know its daemon. */
export function shouldHaveJoined(pod: Pod, now: number): boolean {
  return isReady(pod) && now - readySince(pod) >= joinsWithinMs;
}

/**
 * The Ready nodes without a mon in quorum, and without an OSD that is up. That includes nodes that
 * have no such daemon, so it does not show a fault by itself.
 */
export function findSilentNodes(seen: Contacts): SilentNodes {
  const podsByNode = Map.groupBy(seen.pods, ({ spec }) => spec?.nodeName);
  const silent = new Map<string, readonly string[]>();
  for (const { metadata } of seen.nodes.filter(isNodeReady)) {
    const pods = (podsByNode.get(metadata.name) ?? []).filter(isReady);
    if (pods.some((pod) => contactWith(pod, seen) === "heard")) continue;
    const missed = pods.filter(
      (pod) => contactWith(pod, seen) === "missed" && shouldHaveJoined(pod, seen.now),
    );
    silent.set(metadata.name, missed.map(daemonIn).sort());
  }
  return silent;
}

/** Whether Ceph misses several daemons of a node. They do not fail together, but their network does. */
export function missesSeveral(silent: SilentNodes, node: string): boolean {
  return (silent.get(node)?.length ?? 0) > 1;
}

function contactWith(pod: Pod, { status, osds }: Contacts): "heard" | "missed" | "unknown" {
  const id = pod.metadata.labels?.["ceph_daemon_id"] ?? "";
  switch (appOf(pod) ?? "") {
    case apps.mon:
      return status.quorum_names.includes(id) ? "heard" : "missed";
    case apps.osd:
      return withOsdId(osds, Number(id)).some(({ up }) => up === 1) ? "heard" : "missed";
    case apps.mgr:
      return status.mgrmap.available ? "unknown" : "missed";
    default:
      return "unknown";
  }
}

function daemonIn({ metadata: { labels = {} } }: Pod): string {
  return `${labels["ceph_daemon_type"]}.${labels["ceph_daemon_id"]}`;
}
