import { daemonFinder } from "../../daemons/image/daemon-images.ts";
import type { BrokenOsd } from "../../daemons/rollout/hold.ts";
import { brokenAmong } from "../../daemons/rollout/older-fault.ts";
import type { Act } from "../for-steps/act.ts";
import type { World } from "../for-steps/world.ts";
import { osdType } from "./daemon-types.ts";

/** The OSDs that a change has taken down, and that get a further edit before the mons and mgrs. */
export function brokenOsds(world: World, { live }: Act): Promise<BrokenOsd[]> {
  const find = daemonFinder([osdType]);
  const osds = world.deployments.flatMap((found) => {
    const id = find(found)?.id;
    return id === undefined ? [] : { daemon: `osd.${id}`, found };
  });
  return brokenAmong(live, osds, world, world.cluster);
}
