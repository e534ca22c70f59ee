import { poolMadeAt } from "./placement-groups.ts";
import type { SimState } from "./sim-state.ts";

/**
 * When a cluster next changes by itself, in milliseconds since 1970: the creation of a pool
 * completes, an MDS changes its state, an OSD comes up, data has moved, or the mgr reports.
 * Undefined: never.
 */
export function dueAt(state: SimState, now: number): number | undefined {
  const osds = state.pace === undefined ? [] : [...state.osds.values()];
  const times = [
    ...[...state.fsMap.mdss, ...(state.lateReports ?? []), state.lastMgrReport].map(
      (each) => each?.until,
    ),
    ...state.pools.map(poolMadeAt),
    ...[...(state.growingPools?.values() ?? [])].map(({ until }) => until),
    ...osds.flatMap(({ move, upAt }) => [move?.until, upAt]),
  ];
  const coming = times.flatMap((at) => (at !== undefined && at > now ? at : []));
  return coming.length === 0 ? undefined : Math.min(...coming);
}
