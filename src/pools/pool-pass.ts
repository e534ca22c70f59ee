import { stretchOf } from "../api/ceph-cluster/stretch.ts";
import type { Act, ChildWorld } from "../reconcile/pass/pass.ts";
import type { PoolPass } from "./ensure-pool.ts";

/** Milliseconds for which a cluster is new: OSDs will then probably add what is missing in CRUSH. */
const formingMs = 300_000;

/** What `ensurePool` needs of a pass. */
export function poolPassOf({ cluster, now, ceph: { status } }: ChildWorld, { ceph, record }: Act): PoolPass {
  return {
    ceph,
    record,
    status,
    now,
    stretch: stretchOf(cluster.spec.mon),
    isForming: now - Date.parse(cluster.metadata.creationTimestamp) < formingMs,
  };
}
