// Ceph allows the next stop as soon as it has copied the data of a lost OSD. So without this brake,
// a change that OSDs do not survive would take one after another.

import { type OsdMap, osdMapTime } from "../../../../ceph/commands/osd.ts";
import { named } from "../../../../daemons/lookups.ts";
import { appliedAt, presentPods, timeOf } from "../../../../daemons/pod/pods.ts";
import {
  type DaemonState,
  groupsOf,
  isChanged,
  isProven,
} from "../../../../daemons/rollout/decide.ts";
import type { Deployment, Stored } from "../../../../kube/index.ts";
import type { Act } from "../../pass/act.ts";
import { names } from "../../pass/names.ts";
import type { World } from "../../pass/world.ts";
import type { OsdHold } from "./hold.ts";

/** So many lost OSDs stop a change, however many others have survived it. */
const mostLost = 2;

/** Maximum number of OSDs that are named. */
const mostNamed = 3;

/** Each check of an OSD costs a question to Ceph, so only so many are chosen by each order. */
const mostChecked = 3;

/**
 * An updated OSD goes down, and its new Pod is created, within this time. An OSD that was down for
 * longer had failed for another reason.
 */
const replacedWithinMs = 300_000;

/** A change may also end an OSD that has come up, for example with too little memory. */
const crashesWithinMs = 3_600_000;

/** An OSD that is down, and whose Deployment is up to date. */
interface LostOsd {
  readonly state: DaemonState;
  /** Whether its Deployment was ever updated, and it went down at about that time. */
  readonly isByUpdate: boolean;
}

/** The OSDs that keep their Pods, because others did not come back after their change. */
export async function brakedOsds(
  world: World,
  act: Act,
  states: readonly DaemonState[],
  dump: OsdMap,
): Promise<Map<string, OsdHold>> {
  const isAway = (state: DaemonState) => isChanged(state) && !state.serves;
  if (states.filter(isAway).length < mostLost) return new Map();
  const groups = groupsOf(states);
  const down = await Promise.all(
    groups.map((alike) => downWithChange(world, act, dump, alike.filter(isAway))),
  );
  const holds = new Map<string, OsdHold>();
  for (const alike of groups) {
    // other groups count too, or a bad release would cost two OSDs of each set. But a change may
    // not concern an OSD at all, so it counts only if an update has taken it down, or if no OSD of
    // its group has survived the change.
    const suspects = isProven(alike) ? [] : alike;
    const lost = down
      .flat()
      .filter(({ state, isByUpdate }) => isByUpdate || suspects.includes(state))
      .map(({ state }) => state);
    const withQuota = lost.filter(({ lacksQuota }) => lacksQuota !== true);
    for (const { daemon, freesQuota } of alike) {
      const counted = freesQuota === true ? withQuota : lost;
      if (counted.length >= mostLost)
        holds.set(daemon, { type: "othersLost", lost: counted.slice(0, mostNamed) });
    }
  }
  return holds;
}

/**
 * Those that were running until their update or since: others were down before, and prove nothing.
 * If there are many, the last ones to go down and the last ones to get their change: a failed node
 * may come later in the first order, and the cure of long-dead OSDs in the second.
 */
async function downWithChange(
  world: World,
  act: Act,
  dump: OsdMap,
  away: readonly DaemonState[],
): Promise<LostOsd[]> {
  const epochs = new Map(dump.osds.map(({ osd, down_at }) => [`osd.${osd}`, down_at]));
  const all = away.map((state) => ({
    state,
    epoch: epochs.get(state.daemon) ?? 0,
    made: changedAt(world, state.daemon),
  }));
  const last = new Set([
    ...all.toSorted((a, b) => b.epoch - a.epoch).slice(0, mostChecked),
    ...all.toSorted((a, b) => (b.made ?? 0) - (a.made ?? 0)).slice(0, mostChecked),
  ]);
  const found = await Promise.all(
    [...last].map(async ({ state, epoch, made }) => {
      if (world.ceph === undefined || epoch === 0 || made === undefined) return [];
      const downAt = await osdMapTime(act.ceph, epoch, { signal: act.signal });
      if (downAt === undefined || made - downAt >= replacedWithinMs) return [];
      const wasUpdated = deploymentOf(world, state.daemon)?.metadata.generation !== 1;
      const failsOnItsNode = state.trouble !== undefined && state.trouble.code !== "unschedulable";
      const withinMs = failsOnItsNode ? crashesWithinMs : replacedWithinMs;
      return [{ state, isByUpdate: wasUpdated && downAt - made < withinMs }];
    }),
  );
  return found.flat();
}

/** The Deployment of an OSD such as `osd.3`. */
export function deploymentOf(
  { deployments }: World,
  daemon: string,
): Stored<Deployment> | undefined {
  return named(deployments, names.osd(Number(daemon.slice("osd.".length))))[0];
}

/**
 * When the OSD got its change, at the latest. Its Pod alone does not show that, because a drain or
 * a user may have replaced it since.
 */
function changedAt(world: World, daemon: string): number | undefined {
  const deployment = deploymentOf(world, daemon);
  const created = presentPods(world.pods, deployment).map(({ metadata }) =>
    timeOf(metadata.creationTimestamp),
  );
  const times = [appliedAt(deployment), ...created].filter((at) => at !== undefined);
  return times.length === 0 ? undefined : Math.min(...times);
}
