import type { CephCluster } from "../api/ceph-cluster/ceph-cluster.ts";

const formingMs = 300_000;

/** Whether a cluster is new: OSDs will then probably add what is missing in CRUSH. `now` in milliseconds since 1970. */
export function isForming({ metadata: { creationTimestamp = "" } }: CephCluster, now: number): boolean {
  return now - Date.parse(creationTimestamp) < formingMs;
}
