import { type CephCluster } from "../api/ceph-cluster/ceph-cluster.ts";
import { stretchOf } from "../api/ceph-cluster/stretch.ts";
import { poolDefaultsOf, type WantedPool } from "../api/shared/pool-spec.ts";
import type { Act, ChildWorld } from "../reconcile/pass/pass.ts";
import type { PoolPass } from "./ensure-pool.ts";

/**
 * Milliseconds for which a cluster is new: OSDs will then probably add what is missing in CRUSH.
 */
const formingMs = 300_000;

/**
 * The reasons that a CephCluster has on the way to its first OSDs. Its first unfinished step gives
 * the reason, so that of an earlier step can appear while the OSDs start.
 */
const beforeOsds = /^(DetectingVersion|ConfiguringCeph|Starting|Preparing)/;

/** What `ensurePool` needs of a pass. */
export function poolPassOf(
  { cluster, now, ceph: { status } }: ChildWorld,
  { ceph, record }: Act,
): PoolPass {
  const isForming = now - Date.parse(cluster.metadata.creationTimestamp) < formingMs;
  const ready = cluster.status?.conditions?.find(({ type }) => type === "Ready");
  return {
    ceph,
    record,
    status,
    now,
    stretch: stretchOf(cluster.spec.mon),
    isForming,
    isCreatingOsds: isForming && beforeOsds.test(ready?.reason ?? ""),
  };
}

/** What every pool takes from the spec of its cluster. */
export function clusterDefaultsOf({
  spec,
}: CephCluster): Pick<WantedPool, "crushRoot" | "defaults"> {
  return {
    crushRoot: spec.storage?.config?.["crushRoot"] || "default",
    defaults: poolDefaultsOf(spec.cephConfig),
  };
}
