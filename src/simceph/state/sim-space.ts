import { osdsOfPool } from "./sim-pools.ts";
import type { SimHealthCheck, SimOsd, SimPool, SimState } from "./sim-state.ts";

const levels = ["full", "backfillfull", "nearfull"] as const;
type Level = (typeof levels)[number];

/** The highest ratio that the OSD exceeds, by the name of its state. */
export function levelOf({ osdRatios }: SimState, { used = 0 }: SimOsd): Level | undefined {
  return levels.find((level) => used > osdRatios[level]);
}

function osdsAt(state: SimState, level: Level): SimOsd[] {
  return [...state.osds.values()].filter(
    (osd) => osd.up && osd.in && levelOf(state, osd) === level,
  );
}

/**
 * The pools as Ceph's maps show them: each has the level of its fullest OSD as a flag, and is also
 * `full` at its quota.
 */
export function flaggedPools(state: SimState): SimPool[] {
  const osds = levels
    .map((level) => ({ level, at: osdsAt(state, level) }))
    .filter(({ at }) => at.length > 0);
  return state.pools.map((pool) => {
    const isAtQuota =
      pool.quota_max_bytes > 0 && (state.storedBytes?.get(pool.pool) ?? 0) >= pool.quota_max_bytes;
    const flags = isAtQuota
      ? "full,full_quota"
      : osds.find(({ at }) => osdsOfPool(state, pool, at).length > 0)?.level;
    return flags === undefined ? pool : { ...pool, flags_names: `${pool.flags_names},${flags}` };
  });
}

/** Whether clients wait with their writes to the pool. */
export function holdsWrites(state: SimState, name: string): boolean {
  const isFull = flaggedPools(state).some(
    ({ pool_name, flags_names }) => pool_name === name && flags_names.split(",").includes("full"),
  );
  return isFull || state.osdFlags.has("pausewr");
}

/** The health checks about space. */
export function spaceChecks(state: SimState): [string, SimHealthCheck][] {
  const pools = flaggedPools(state);
  return levels.flatMap((level) => {
    const osds = osdsAt(state, level).map(
      ({ id }) => `osd.${id} is ${level.replace(/.(?=full)/, "$& ")}`,
    );
    const flagged = pools
      .filter(({ flags_names }) => flags_names.split(",").includes(level))
      .map(({ pool_name, flags_names }) => {
        const why = flags_names.includes("full_quota") ? " (running out of quota)" : " (no space)";
        return `pool '${pool_name}' is ${level}${level === "full" ? why : ""}`;
      });
    const severity = level === "full" ? "HEALTH_ERR" : "HEALTH_WARN";
    const checks: [string, SimHealthCheck][] = [
      [
        `OSD_${level.toUpperCase()}`,
        { severity, message: `${osds.length} ${level} osd(s)`, count: osds.length, detail: osds },
      ],
      [
        `POOL_${level.toUpperCase()}`,
        {
          severity: "HEALTH_WARN",
          message: `${flagged.length} pool(s) ${level}`,
          count: flagged.length,
          detail: flagged,
        },
      ],
    ];
    return checks.filter(([, { count }]) => count !== 0);
  });
}
