// Ceph allows the next stop as soon as it has copied the data of a lost OSD. So without this brake,
// a change that OSDs do not survive would take one after another, and so would each attempt at a fix.

import type { Deployment, Stored } from "../../../../library/kube/index.ts";
import { type OsdMap, osdMapTime } from "../../../ceph/commands/osd.ts";
import { startsWithinMs, stateOf } from "../../../daemons/daemon-state.ts";
import { mapSomeAtOnce } from "../../../daemons/in-portions.ts";
import { named } from "../../../daemons/lookups.ts";
import { appliedAt } from "../../../daemons/pod/pods.ts";
import {
  groupsOf,
  isChanged,
  isProven,
  type RolloutState,
} from "../../../daemons/rollout/decide.ts";
import { statesOf } from "../../../daemons/rollout/observe.ts";
import {
  causeOf,
  hasLostNode,
  hasSurvivor,
  mostLost,
  type OutageCause,
} from "../../../daemons/rollout/outage-cause.ts";
import type { Act } from "../../for-steps/act.ts";
import { names } from "../../for-steps/names.ts";
import type { World } from "../../for-steps/world.ts";
import { osdType } from "../../pods/daemon-types.ts";
import type { OsdHold } from "./hold.ts";

/** Maximum number of OSDs that are named. */
const mostNamed = 3;

/** An OSD on a Ready node costs two requests, so only so many are checked: the last to go down. */
const mostChecked = 20;

/** An OSD that is down, possibly because of a change. */
interface LostOsd {
  readonly state: RolloutState;
  readonly cause: OutageCause;
  /** No other OSD has survived the change that took it down, and a further edit has followed. */
  readonly isOnlyWitness: boolean;
}

/** The OSDs that keep their Pods, because others did not come back after a change. */
export async function brakedOsds(
  world: World,
  act: Act,
  states: readonly RolloutState[],
  dump: OsdMap,
): Promise<Map<string, OsdHold>> {
  const holds = new Map<string, OsdHold>();
  const down = await lostOsds(world, act, states, dump);
  if (down.length === 0) return holds;
  const changedAt = ({ daemon }: RolloutState) => appliedAt(deploymentOf(world, daemon)) ?? 0;
  for (const alike of groupsOf(states)) {
    // other groups count too, or a bad release would cost two OSDs of each set. But one that has
    // run with its change for long counts only if no OSD of its group has survived that change.
    const suspects = isProven(alike) ? [] : alike;
    const lost = down.filter(
      ({ state, cause }) => cause.type !== "afterChange" || suspects.includes(state),
    );
    const provenSince = alike
      .filter((each) => isChanged(each) && each.isBack)
      .reduce((first, each) => Math.min(first, changedAt(each)), Number.POSITIVE_INFINITY);
    for (const osd of alike) {
      // another OSD has run the wanted template since before this one got its own
      const isRevert = provenSince < changedAt(osd);
      const counted = lost.filter(
        ({ state, cause }) =>
          !(isRevert && cause.type !== "latestChange") && !(osd.freesQuota && state.lacksQuota),
      );
      if (counted.length >= mostLost || counted.some(({ isOnlyWitness }) => isOnlyWitness))
        holds.set(osd.daemon, holdFor(world, counted.slice(0, mostNamed)));
    }
  }
  return holds;
}

/** While the lost OSDs get or try a further edit, no user has to act. */
function holdFor(world: World, counted: readonly LostOsd[]): OsdHold {
  const isTrying = ({ state, cause }: LostOsd) => {
    if (world.unmanaged.has(state.daemon) || state.isPaused === true) return false;
    if (!isChanged(state)) return state.isRejected !== true;
    const isNew = world.now - (appliedAt(deploymentOf(world, state.daemon)) ?? 0) < startsWithinMs;
    return cause.type !== "latestChange" && isNew && state.trouble === undefined;
  };
  const lost = counted.map(({ state }) => state);
  return { type: counted.some(isTrying) ? "lostGoFirst" : "othersLost", lost };
}

/** The last to go down come first. Only Ceph knows since when an OSD with a ready Pod is down. */
async function lostOsds(
  world: World,
  act: Act,
  states: readonly RolloutState[],
  dump: OsdMap,
): Promise<LostOsd[]> {
  const epochs = new Map(dump.osds.map(({ osd, down_at }) => [`osd.${osd}`, down_at]));
  const away = [...states, ...unmanagedDown(world, dump)]
    .filter((state) => !state.serves)
    .flatMap((state) => {
      const found = deploymentOf(world, state.daemon);
      // an OSD that was never up has epoch 0
      const epoch = epochs.get(state.daemon) ?? 0;
      return found === undefined || epoch === 0 ? [] : [{ state, found, epoch }];
    })
    .toSorted((a, b) => b.epoch - a.epoch);
  if (away.length === 0 || world.ceph === undefined) return [];
  const serving = states.flatMap(
    ({ daemon, isBack }) => (isBack && deploymentOf(world, daemon)) || [],
  );
  const onLostNodes = new Set(away.filter(({ found }) => hasLostNode(found, world)));
  const checked = [
    ...away.filter((each) => !onLostNodes.has(each)).slice(0, mostChecked),
    ...onLostNodes,
  ];
  const judged = await mapSomeAtOnce(checked, async (osd) => {
    const { state, found, epoch } = osd;
    const byCeph = onLostNodes.has(osd)
      ? undefined
      : await osdMapTime(act.ceph, epoch, { signal: act.signal });
    const since = byCeph ?? stateOf(found, world).awaySince;
    if (since === undefined) return [];
    const outage = { found, since, lacksChange: !isChanged(state) };
    const cause = await causeOf(act.live, outage, { ...world, serving });
    const isOnlyWitness = cause.type === "earlierChange" && !hasSurvivor(serving, cause.changedAt);
    return cause.type === "other" ? [] : [{ state, cause, isOnlyWitness }];
  });
  return judged.flat();
}

/** The roll-out leaves out OSDs that sleep or have the label, but a change may have taken them down. */
function unmanagedDown(world: World, dump: OsdMap): RolloutState[] {
  const down = dump.osds.flatMap(({ osd, up }) => {
    const daemon = `osd.${osd}`;
    const found = !up && world.unmanaged.has(daemon) ? deploymentOf(world, daemon) : undefined;
    return found === undefined ? [] : { daemon, found, wanted: found, lacks: "template" as const };
  });
  return statesOf(world, down, { type: osdType, serves: () => false });
}

/** The Deployment of an OSD such as `osd.3`. */
export function deploymentOf(
  { deployments }: World,
  daemon: string,
): Stored<Deployment> | undefined {
  return named(deployments, names.osd(Number(daemon.slice("osd.".length))))[0];
}
