// Which copies exist now, as the PGs report it. The rules of CRUSH only say where they should be.

import type { PoolDetail } from "../ceph/commands/pool.ts";
import { isClean, mayAwaitDownOsd, mayLackObjects } from "../ceph/pg-state.ts";
import type { SpaceFacts } from "./observe.ts";
import { holdersOf, pgsOfPools } from "./pgs.ts";

/** What is left when OSDs fail. */
export interface CopiesLeft {
  /** The fewest copies or chunks in any PG of the pool; its size if its PGs are not listed. */
  readonly fewestOf: (pool: PoolDetail) => number;
  /** Whether an OSD that is counted on may lack objects. */
  readonly areInDoubt: boolean;
}

/** OSDs are given by their ids. The time of each function grows with the PGs of these OSDs. */
export interface PresentCopies {
  /** Pools with PGs that are not settled, and whose OSDs are all known. */
  readonly unsettled: ReadonlySet<PoolDetail>;
  /** Pools that may have unsettled PGs whose OSDs are unknown. */
  readonly untraced: ReadonlySet<PoolDetail>;
  readonly poolsOn: (osd: number) => readonly PoolDetail[];
  readonly without: (failed: ReadonlySet<number>) => CopiesLeft;
}

export function presentCopies(facts: SpaceFacts): PresentCopies {
  const running = new Set(facts.osdMap.osds.filter(({ up }) => up === 1).map(({ osd }) => osd));
  const pgs = [...pgsOfPools(facts)].flatMap(([pool, listed]) =>
    listed
      .filter(({ acting }) => acting.length > 0)
      .map((pg) => ({
        pool,
        osds: pg.acting.filter((osd) => running.has(osd)),
        isInDoubt: mayLackObjects(pg.state, holdersOf(pg).length >= pool.size),
      })),
  );
  const copies = pgs.flatMap((pg) => pg.osds.map((osd) => ({ osd, pg })));
  const byOsd = Map.groupBy(copies, ({ osd }) => osd);
  const pgsOn = (osd: number) => byOsd.get(osd)?.map(({ pg }) => pg) ?? [];
  const fewestIn = (some: typeof pgs, failed: ReadonlySet<number>) => {
    const fewest = new Map<PoolDetail, number>();
    for (const { pool, osds } of some) {
      const left = osds.filter((osd) => !failed.has(osd)).length;
      fewest.set(pool, Math.min(left, fewest.get(pool) ?? left));
    }
    return fewest;
  };
  const now = fewestIn(pgs, new Set());
  const areDownOsdsAwaited = facts.pgs.some(({ state }) => mayAwaitDownOsd(state));
  return {
    ...unsettledPoolsOf(facts),
    poolsOn: (osd) => [...new Set(pgsOn(osd).map(({ pool }) => pool))],
    without: (failed) => {
      const touched = [...failed].flatMap(pgsOn);
      const then = fewestIn(touched, failed);
      const mayBeAwaited = areDownOsdsAwaited && [...failed].some((osd) => !running.has(osd));
      return {
        fewestOf: (pool) => Math.min(now.get(pool) ?? pool.size, then.get(pool) ?? pool.size),
        areInDoubt: mayBeAwaited || touched.some(({ isInDoubt }) => isInDoubt),
      };
    },
  };
}

function unsettledPoolsOf(facts: SpaceFacts): Pick<PresentCopies, "unsettled" | "untraced"> {
  const { pgs, pgStates, osdMap } = facts;
  const lacksList = pgs.length === 0 && pgStates.some(({ state_name }) => !isClean(state_name));
  const untraced = new Set(lacksList ? osdMap.pools : []);
  const unsettled = new Set<PoolDetail>();
  for (const [pool, listed] of pgsOfPools(facts)) {
    const troubled = listed.filter(({ state }) => !isClean(state));
    if (troubled.some(({ acting }) => acting.length === 0)) untraced.add(pool);
    else if (troubled.length > 0) unsettled.add(pool);
  }
  return { unsettled, untraced };
}
