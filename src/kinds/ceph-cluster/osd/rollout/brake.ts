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
import type { Deployment, Named, Stored } from "../../../../kube/index.ts";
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

/** The clocks of the API server and the mons may differ by this much. */
const clockSkewMs = 10_000;

/**
 * Annotation of an OSD's Deployment with the epoch of the OSD map in which an earlier update took
 * the OSD down. A further change overwrites the time of that update, and the OSD would then look
 * like one with a dead disk.
 */
const lostByUpdateAnnotation = "ceph.rook.io/lost-by-update";

/** OSDs such as `osd.3`, each with the epoch in which it went down. */
export type LostEarlier = ReadonlyMap<string, number>;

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
  lostEarlier: LostEarlier,
): Promise<Map<string, OsdHold>> {
  const earlier = states.filter(({ daemon }) => lostEarlier.has(daemon));
  const isAway = (state: DaemonState) =>
    isChanged(state) && !state.serves && !lostEarlier.has(state.daemon);
  if (states.filter(isAway).length + earlier.length < mostLost) return new Map();
  const starting = earlier.filter((state) => triesChange(world, state));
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
      .map(({ state }) => state)
      .concat(earlier);
    const withQuota = lost.filter(({ lacksQuota }) => lacksQuota !== true);
    for (const { daemon, freesQuota } of alike) {
      const counted = freesQuota === true ? withQuota : lost;
      if (counted.length < mostLost) continue;
      const failed = counted.filter((state) => !starting.includes(state));
      holds.set(
        daemon,
        failed.length >= mostLost
          ? { type: "othersLost", lost: failed.slice(0, mostNamed) }
          : { type: "othersGoFirst" },
      );
    }
  }
  return holds;
}

/** Whether an OSD has just got its change, and has not failed with it. */
const triesChange = (world: World, state: DaemonState): boolean =>
  isChanged(state) &&
  state.trouble === undefined &&
  world.now - (changedAt(world, state.daemon) ?? 0) < replacedWithinMs;

/**
 * The OSDs that have been down since an update, and that have got a further change or are about to
 * get one (`hasChange`). They count as lost until they are up or removed.
 */
export async function findLostEarlier(
  world: World,
  act: Act,
  dump: OsdMap,
  hasChange: (id: number) => boolean,
): Promise<LostEarlier> {
  const down = dump.osds
    .filter(({ up, down_at }) => up !== 1 && down_at > 0)
    .map(({ osd, down_at, up_from }) => {
      const daemon = `osd.${osd}`;
      const { annotations, generation = 1 } = deploymentOf(world, daemon)?.metadata ?? {};
      const isRecorded = annotations?.[lostByUpdateAnnotation] === String(down_at);
      const isSuspect = !isRecorded && generation > 1 && hasChange(osd);
      const made = isSuspect ? changedAt(world, daemon) : undefined;
      return { daemon, epoch: down_at, upEpoch: up_from, made, isRecorded, isSuspect };
    });
  const timeOfEpoch = (epoch: number) => osdMapTime(act.ceph, epoch, { signal: act.signal });
  const found = await Promise.all(
    latestOf(down.filter(({ isSuspect }) => isSuspect)).map(async (osd) => {
      const { epoch, upEpoch, made } = osd;
      if (world.ceph === undefined || made === undefined) return [];
      const downAt = await timeOfEpoch(epoch);
      if (downAt === undefined || downAt < made - clockSkewMs) return [];
      if (downAt > made + replacedWithinMs) return [];
      const hasSurvived = ((await timeOfEpoch(upEpoch)) ?? 0) > made;
      return hasSurvived ? [] : [osd];
    }),
  );
  const lost = [...down.filter(({ isRecorded }) => isRecorded), ...found.flat()];
  return new Map(lost.map(({ daemon, epoch }) => [daemon, epoch]));
}

/** An OSD's Deployment, with the record of its loss if `epoch` is given. */
export function withLoss(
  deployment: Named<Deployment>,
  epoch: number | undefined,
): Named<Deployment> {
  if (epoch === undefined) return deployment;
  const { metadata } = deployment;
  const annotations = { ...metadata.annotations, [lostByUpdateAnnotation]: String(epoch) };
  return { ...deployment, metadata: { ...metadata, annotations } };
}

/**
 * The last OSDs to go down, and the last ones to get their change: a failed node may come later in
 * the first order, and the cure of long-dead OSDs in the second.
 */
function latestOf<T extends { readonly epoch: number; readonly made: number | undefined }>(
  all: readonly T[],
): T[] {
  const last = new Set([
    ...all.toSorted((a, b) => b.epoch - a.epoch).slice(0, mostChecked),
    ...all.toSorted((a, b) => (b.made ?? 0) - (a.made ?? 0)).slice(0, mostChecked),
  ]);
  return [...last];
}

/**
 * Those that were running until their update or since: others were down before, and prove nothing.
 * If there are many, only the latest ones.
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
  const found = await Promise.all(
    latestOf(all).map(async ({ state, epoch, made }) => {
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
