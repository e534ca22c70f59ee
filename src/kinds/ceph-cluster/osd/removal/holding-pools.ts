import type { OsdMap } from "../../../../ceph/commands/osd.ts";
import { irregularPgsOn, undersizedPgs } from "../../../../ceph/commands/pg.ts";
import { idOfPool } from "../../../../ceph/commands/pool.ts";
import { orUndefined } from "../../../../ceph/or-undefined.ts";
import { inactiveSeconds } from "../../../../reconcile/health/observe.ts";
import type { Act } from "../../pass/act.ts";
import type { World } from "../../pass/world.ts";

/** A PG in this state has a target with room, and moves when it is its turn. */
const isQueued = (state: string) =>
  /(backfill|recovery)_wait/.test(state) && !/toofull/.test(state);

/** Whether Ceph moves the data of any PG now, or is about to. */
export const isMoving = ({ ceph }: World) =>
  ceph?.status.pgmap.pgs_by_state?.some(
    ({ state_name }) =>
      /backfilling|recovering|peering|activating/.test(state_name) || isQueued(state_name),
  );

/**
 * The names of the pools whose PGs have not found another OSD than this one, which is out. Ceph is
 * asked only while no data moves. Empty if it does not say.
 */
export async function holdingPools(
  world: World,
  { ceph }: Act,
  { id, isUp }: { readonly id: number; readonly isUp: boolean },
  { pools }: OsdMap,
): Promise<string[]> {
  if (isMoving(world) || world.ceph?.status.mgrmap.available !== true) return [];
  const pgs = isUp
    ? await orUndefined(irregularPgsOn(ceph, id, {}))
    : await orUndefined(undersizedPgs(ceph, inactiveSeconds));
  const ids = new Set(pgs?.map(({ pgid }) => Number.parseInt(pgid, 10)));
  return pools
    .filter((pool) => ids.has(idOfPool(pool)))
    .map(({ pool_name }) => pool_name)
    .sort();
}
