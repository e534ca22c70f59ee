import {
  lacksCopy,
  missesSite,
  poolsBelowMinSize,
} from "../../src/simceph/state/placement-groups.ts";
import type { SimPool, SimState } from "../../src/simceph/state/sim-state.ts";

/**
 * Pools with PGs that could become unavailable without these OSDs, because the copies of a PG may
 * be in exactly the affected failure domains. An OSD that has missed writes has no copy.
 */
export function poolsThatNeed(state: SimState, stopped: readonly number[]): readonly SimPool[] {
  const tooSmall = poolsBelowMinSize(state, stopped);
  const losesSite = (pool: SimPool) =>
    stopped.some((id) => state.osds.get(id)?.up) &&
    missesSite(state, pool, (osd) => lacksCopy(osd) || stopped.includes(osd.id));
  if (state.stretch === undefined) return tooSmall;
  return state.pools.filter((pool) => tooSmall.includes(pool) || losesSite(pool));
}

/** The number of PGs that could become unavailable without these OSDs. */
export function pgsThatNeed(state: SimState, stopped: readonly number[]): number {
  return poolsThatNeed(state, stopped).reduce((sum, pool) => sum + pool.pg_num, 0);
}
