// Keeps a change from further OSDs if others have not come back from it. turns.ts has the rule.

import type { Deployment, Named, Stored } from "../../../../library/kube/index.ts";
import type { OsdMap } from "../../../ceph/commands/osd.ts";
import { startsWithinMs } from "../../../daemons/daemon-state.ts";
import { mapSomeAtOnce } from "../../../daemons/in-portions.ts";
import { named } from "../../../daemons/lookups.ts";
import { appliedAt } from "../../../daemons/pod/pods.ts";
import { readRecord } from "../../../daemons/rollout/change-record.ts";
import { isChanged, type RolloutState } from "../../../daemons/rollout/decide.ts";
import { compared, statesOf } from "../../../daemons/rollout/observe.ts";
import { flagsOf } from "../../../daemons/rollout/observe-flags.ts";
import { type Change, type DaemonFlags, decideTurns } from "../../../daemons/rollout/turns.ts";
import { wouldRevert } from "../../../daemons/rollout/would-change.ts";
import type { Act } from "../../for-steps/act.ts";
import { names } from "../../for-steps/names.ts";
import type { World } from "../../for-steps/world.ts";
import { osdType } from "../../pods/daemon-types.ts";
import type { OsdHold } from "./hold.ts";

/** Maximum number of OSDs that are named. */
const mostNamed = 3;

/** It costs a dry run to recognize a revert, so a pass tries only so many OSDs. */
const mostTried = 20;

const { type, updateTurn: turn } = osdType;

/** The OSDs of a roll-out. */
export interface RollingOsds {
  readonly states: readonly RolloutState[];
  readonly dump: OsdMap;
  /** Builds the Deployment that an OSD should have now. */
  readonly build: (daemon: string) => Named<Deployment> | undefined;
}

/** The OSDs that keep their Pods, because others did not come back after a change. */
export async function brakedOsds(
  world: World,
  act: Act,
  osds: RollingOsds,
): Promise<Map<string, OsdHold>> {
  const down = [...osds.states.filter(({ serves }) => !serves), ...unmanagedDown(world, osds.dump)];
  const { suspectsBefore } = decideTurns(down.flatMap((state) => flagsOfDown(world, state) ?? []));
  const byName = new Map(down.map((state) => [state.daemon, state]));
  const holdOf = (change: Change, freesQuota: boolean) => {
    const suspects = suspectsBefore({ type, turn, change, freesQuota }).slice(0, mostNamed);
    const lost = suspects.flatMap(({ daemon }) => byName.get(daemon) ?? []);
    return lost.length === 0 ? undefined : holdFor(world, lost);
  };
  const ofEdit = holdOf("edit", false);
  if (ofEdit === undefined) return new Map();

  const ofRelief = holdOf("edit", true);
  const ofRevert = holdOf("revert", false);
  const reverts = ofRevert === undefined ? await findReverts(world, act, osds) : new Set();
  const holds = new Map<string, OsdHold>();
  for (const { daemon, freesQuota = false } of osds.states) {
    const hold = freesQuota ? ofRelief : ofEdit;
    if (hold !== undefined && !reverts.has(daemon)) holds.set(daemon, hold);
  }
  return holds;
}

function flagsOfDown(world: World, state: RolloutState): DaemonFlags | undefined {
  const found = deploymentOf(world, state.daemon);
  if (found === undefined) return undefined;
  return {
    ...flagsOf(found, world, { isDownInCeph: true }),
    daemon: state.daemon,
    type,
    turn,
    change: isChanged(state) ? undefined : "edit",
  };
}

/** Some of the running OSDs that would get the template back that they had before the roll-out. */
async function findReverts(
  world: World,
  act: Act,
  { states, build }: RollingOsds,
): Promise<ReadonlySet<string>> {
  const hasDigest = (daemon: string) => {
    const found = deploymentOf(world, daemon);
    return found !== undefined && readRecord(found)?.digest !== undefined;
  };
  const tried = states
    .filter((state) => state.serves && !isChanged(state) && hasDigest(state.daemon))
    .slice(0, mostTried);
  const reverts = await mapSomeAtOnce(tried, async ({ daemon }) => {
    const built = build(daemon);
    const { wanted, found } = built ? compared(daemon, built, world.deployments) : {};
    return wanted && found && (await wouldRevert(act.kube, { wanted, found })) ? [daemon] : [];
  });
  return new Set(reverts.flat());
}

/** While the lost OSDs get or try a change, no user has to act. */
function holdFor(world: World, lost: readonly RolloutState[]): OsdHold {
  const isTrying = (state: RolloutState) => {
    if (world.unmanaged.has(state.daemon) || state.isPaused === true) return false;
    if (!isChanged(state)) return state.isRejected !== true;
    const isNew = world.now - (appliedAt(deploymentOf(world, state.daemon)) ?? 0) < startsWithinMs;
    return isNew && state.trouble === undefined;
  };
  return { type: lost.some(isTrying) ? "lostGoFirst" : "othersLost", lost };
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
