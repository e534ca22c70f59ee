import type { Ceph } from "../../ceph/ceph.ts";
import type { CephStatus } from "../../ceph/commands/cluster.ts";
import { type OsdMap, osdDump } from "../../ceph/commands/osd.ts";
import { type StuckPg, undersizedPgs, unservedPgs } from "../../ceph/commands/pg.ts";
import { orUndefined } from "../../ceph/or-undefined.ts";

/** What Ceph says about the service that its clients get. */
export interface HealthFacts {
  readonly status: CephStatus;
  /** Undefined if the status shows no fault. */
  readonly osdMap?: OsdMap | undefined;
  /** PGs that have served no client for longer than peering takes. */
  readonly inactive: readonly StuckPg[];
  /** PGs that have lacked a copy for longer than the restart of an OSD takes; empty while all OSDs are up. */
  readonly undersized: readonly StuckPg[];
  /** The mgr has not listed the PGs, as during its restart, so some may be missing above. */
  readonly lacksPgs?: boolean;
}

/** Seconds for which PGs may be inactive before the operator reports it. Peering takes less. Ceph measures them, so no pass has to remember. */
export const inactiveSeconds = 10;
const undersizedSeconds = 60;

/** Ceph lists a muted check too. */
const checksOfSpace: readonly string[] = ["OSD_FULL", "OSD_BACKFILLFULL", "OSD_NEARFULL", "POOL_FULL"];

/** Asks Ceph for the details of what `status` shows, and so nothing in a healthy cluster. Rejects if the mons do not answer. */
export async function observeHealth(ceph: Ceph, status: CephStatus, now: number): Promise<HealthFacts> {
  const { health, pgmap, osdmap, mgrmap } = status;
  // only an active mgr knows the PGs
  const states = mgrmap.available ? pgmap.pgs_by_state.map(({ state_name }) => state_name) : [];
  const hasInactive = states.some((state) => !state.includes("active") || state.includes("stale"));
  const lacksCopies = osdmap.num_up_osds < osdmap.num_osds && states.some((state) => state.includes("undersized"));
  const lists = await Promise.all([
    hasInactive ? orUndefined(unservedPgs(ceph, inactiveSeconds)) : [],
    lacksCopies ? orUndefined(undersizedPgs(ceph, undersizedSeconds)) : [],
  ]);
  const [unserved = [], undersized = []] = lists;
  const inactive = unserved.filter((pg) => !hasBegunToPeer(pg, now));
  const isPaused = health.checks["OSDMAP_FLAGS"]?.summary.message.includes("pause") === true;
  const hasFault = isPaused || inactive.length + undersized.length > 0 || checksOfSpace.some((code) => code in health.checks);
  return { status, osdMap: hasFault ? await osdDump(ceph) : undefined, inactive, undersized, lacksPgs: lists.includes(undefined) };
}

/**
 * Whether a stuck PG has peered for less than `inactiveSeconds`. Only its primary notes when it was last active, so with a new primary Ceph may
 * call it stuck from the first second.
 */
export function hasBegunToPeer({ state, last_change = "" }: StuckPg, now: number): boolean {
  return /peering|activating/.test(state) && now - Date.parse(last_change) < inactiveSeconds * 1000;
}
