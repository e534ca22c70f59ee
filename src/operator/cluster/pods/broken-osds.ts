import { stateOf } from "../../daemons/daemon-state.ts";
import { daemonFinder } from "../../daemons/image/daemon-images.ts";
import { mapSomeAtOnce } from "../../daemons/in-portions.ts";
import { appliedAt, creationFailure } from "../../daemons/pod/pods.ts";
import type { BrokenOsd } from "../../daemons/rollout/hold.ts";
import { causeOf, hasLostNode, hasSurvivor, mostLost } from "../../daemons/rollout/outage-cause.ts";
import type { Act } from "../for-steps/act.ts";
import type { World } from "../for-steps/world.ts";
import { osdType } from "./daemon-types.ts";

/**
 * The OSDs that a change has taken down, and that get a further edit before the mons and mgrs.
 *
 * 1. A single OSD may have a dead disk, so it counts only if no other has survived its change.
 * 2. An OSD without a node or without a Pod does not count: the edit may free the quota that it lacks.
 * 3. Only a cause that is certain counts. After a revert it is unknown, so the revert goes on.
 */
export async function brokenOsds(world: World, { live }: Act): Promise<BrokenOsd[]> {
  const find = daemonFinder([osdType]);
  const osds = world.deployments.flatMap((found) => {
    const id = find(found)?.id;
    return id === undefined ? [] : { daemon: `osd.${id}`, found, state: stateOf(found, world) };
  });
  const serving = osds.flatMap(({ found, state }) => (state.type === "serving" ? found : []));
  const away = osds.filter(({ state }) => !state.isUp);
  const judged = await mapSomeAtOnce(away, async ({ daemon, found, state }) => {
    const since = state.awaySince;
    if (since === undefined || hasLostNode(found, world) || creationFailure(found)) return [];
    const cause = await causeOf(live, { found, since, lacksChange: false }, { ...world, serving });
    if (cause.type !== "latestChange" && cause.type !== "earlierChange") return [];
    const changedAt = "changedAt" in cause ? cause.changedAt : (appliedAt(found) ?? 0);
    return [{ daemon, isStarting: state.type === "starting", changedAt }];
  });
  const down = judged.flat();
  return down.filter(
    ({ changedAt }) => down.length >= mostLost || !hasSurvivor(serving, changedAt),
  );
}
