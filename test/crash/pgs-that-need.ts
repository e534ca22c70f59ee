import { poolsThatNeed } from "../../src/simceph/state/placement-groups.ts";
import type { SimState } from "../../src/simceph/state/sim-state.ts";

/** The number of PGs that could become unavailable without these OSDs. */
export function pgsThatNeed(state: SimState, stopped: readonly number[]): number {
  return poolsThatNeed(state, stopped).reduce((sum, pool) => sum + pool.pg_num, 0);
}
