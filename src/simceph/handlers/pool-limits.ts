import { globalSetting, type SimPool, type SimState } from "../state/sim-state.ts";
import { refuse, type SimCall } from "./sim-command.ts";

/** Ceph's defaults for `mon_max_pool_pg_num` and `mon_max_pg_per_osd`. */
const mostOfPool = 65_536;
const mostOfOsd = 250;

/**
 * Rejects an invalid number of PGs, or one that is too high for the number of OSDs. `instead`: the
 * pool to change, if it already exists.
 */
export function checkPgNum(
  call: SimCall,
  pgNum: number,
  size: number,
  instead?: { readonly pool: number },
): void {
  const { state } = call;
  if (pgNum < 1 || pgNum > mostOfPool)
    throw refuse(
      call,
      "ERANGE",
      `'pg_num' must be greater than 0 and less than or equal to ${mostOfPool}`,
    );
  const most = mostPgsOfOsd(state);
  const others = state.pools
    .filter(({ pool }) => pool !== instead?.pool)
    .reduce((sum, pool) => sum + pool.pg_num_target * pool.size, 0);
  const each = (others + pgNum * size) / osdsCounted(state);
  if (each > most)
    throw refuse(
      call,
      "ERANGE",
      `pg_num ${pgNum} size ${size} for this pool would result in ${Math.floor(each)} cumulative PGs per OSD which exceeds the mon_max_pg_per_osd value of ${most}`,
    );
}

/** The `mon_max_pg_per_osd` with which the mons run. */
export function mostPgsOfOsd(state: SimState): number {
  return Number(globalSetting(state, "mon_max_pg_per_osd", ["mon"]) ?? mostOfOsd);
}

/** Rejects a size with too many PGs for each OSD. Only pools with the same rule count. */
export function checkLargerSize(call: SimCall, pool: SimPool, size: number): void {
  const { state } = call;
  const most = mostPgsOfOsd(state);
  const copies = state.pools
    .filter((each) => each.crush_rule === pool.crush_rule && each.pool !== pool.pool)
    .reduce((sum, each) => sum + each.pg_num_target * each.size, pool.pg_num * size);
  // despite its message, Ceph also counts the OSDs that are out
  const osds = Math.max(3, state.osds.size);
  const each = Math.floor(copies / osds);
  if (each > most)
    throw refuse(
      call,
      "ERANGE",
      `pool id ${pool.pool} pg_num ${pool.pg_num} size ${size} for this pool would result in ${each} cumulative PGs per OSD (${copies} total PG replicas on ${osds} 'in' root OSDs by crush rule) which exceeds the mon_max_pg_per_osd value of ${most}`,
    );
}

/** Ceph calculates with at least three OSDs. */
function osdsCounted(state: SimState): number {
  return Math.max(3, [...state.osds.values()].filter((osd) => osd.in).length);
}
