import type { Ceph } from "../ceph/ceph.ts";
import type { CephStatus } from "../ceph/commands/cluster.ts";
import { inactivePgs } from "../ceph/commands/pg.ts";
import { hasFlag, type PoolDetail, type PoolUsage, poolUsage } from "../ceph/commands/pool.ts";
import type { Uncounted } from "./say-uncounted.ts";

/**
 * Explains why the mgr's object count of a pool may be incomplete; returns undefined if at most the last seconds are missing. A mgr that
 * has just started knows nothing about a PG that no OSD reports.
 */
export async function whyUncounted(
  { ceph, status }: { readonly ceph: Ceph; readonly status: CephStatus },
  pool: PoolDetail,
  usage: PoolUsage | undefined,
): Promise<Uncounted | undefined> {
  if (!status.mgrmap.available) return { type: "noMgr" };
  if (usage === undefined) return { type: "noNumbers" };
  // a PG that does not exist yet is empty
  if (hasFlag(pool, "creating") || status.pgmap.pgs_by_state.every(({ state_name }) => state_name.includes("active"))) return undefined;
  // the primary of a peered PG reports all its objects
  const dark = (await inactivePgs(ceph, 0)).filter(({ pgid, state }) => pgid.startsWith(`${usage.id}.`) && !state.includes("peered"));
  const [first] = dark;
  return first === undefined
    ? undefined
    : { type: "inactive", inactive: dark.length, all: pool.pg_num, such: first.pgid, state: first.state };
}

/** Whether the mgr has counted all PGs of a pool, and found no object. For a pool that no client can read, nothing else shows that. */
export async function isCountedEmpty(pass: { readonly ceph: Ceph; readonly status: CephStatus }, pool: PoolDetail): Promise<boolean> {
  const usage = (await poolUsage(pass.ceph)).find(({ id }) => id === (pool.pool_id ?? pool.pool));
  return usage?.stats.objects === 0 && (await whyUncounted(pass, pool, usage)) === undefined;
}
