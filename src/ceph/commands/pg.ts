import type { Ceph } from "../ceph.ts";

/** A PG from `pg dump_stuck`, only the fields in use. */
export interface StuckPg {
  /** Starts with the pool's id: `2.1f`. */
  readonly pgid: string;
  /** `undersized+peered`, `unknown` … */
  readonly state: string;
  /** When it got this state: `2026-01-31T12:00:00.123456+0000`. */
  readonly last_change?: string;
}

/** PGs that have been inactive for this many seconds. Requires an active mgr. */
export function inactivePgs(ceph: Ceph, seconds: number): Promise<readonly StuckPg[]> {
  return stuckPgs(ceph, ["inactive"], seconds);
}

/** The same, and the stale PGs: all their OSDs are down, so they keep their last state, which may be `active`. */
export function unservedPgs(ceph: Ceph, seconds: number): Promise<readonly StuckPg[]> {
  return stuckPgs(ceph, ["inactive", "stale"], seconds);
}

/** PGs that have had fewer OSDs than their pool's size for this many seconds. Requires an active mgr. */
export function undersizedPgs(ceph: Ceph, seconds: number): Promise<readonly StuckPg[]> {
  return stuckPgs(ceph, ["undersized"], seconds);
}

async function stuckPgs(ceph: Ceph, stuckops: readonly string[], seconds: number): Promise<readonly StuckPg[]> {
  const { stuck_pg_stats } = await ceph.command<{ readonly stuck_pg_stats: readonly StuckPg[] }>(
    { prefix: "pg dump_stuck", stuckops, threshold: seconds },
    { target: "mgr" },
  );
  return stuck_pg_stats;
}
