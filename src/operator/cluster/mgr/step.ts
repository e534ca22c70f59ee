import { Deployment, deleteStored, keyOf, Pod, Secret } from "../../../library/kube/index.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { removeDaemonUser } from "../../ceph/commands/auth.ts";
import { mgrMetadata, mgrStat, sinceMgrChange } from "../../ceph/commands/mgr.ts";
import { daemonLetters } from "../../ceph/daemon-letters.ts";
import { hasServed } from "../../daemons/daemon-state.ts";
import { appOf } from "../../daemons/labels.ts";
import { named } from "../../daemons/lookups.ts";
import { isReady, isSettled, newestRunning, runningSince } from "../../daemons/pod/pods.ts";
import { scaledDown } from "../../daemons/pod/scale.ts";
import { isStuck } from "../../daemons/pod/stuck-pods.ts";
import { followPlan } from "../../daemons/rollout/follow-plan.ts";
import { replacedMgrs } from "../../daemons/rollout/replaced-mgrs.ts";
import { rollOut } from "../../daemons/rollout/roll-out.ts";
import { daemonTrouble } from "../../daemons/trouble/daemon-trouble.ts";
import { asNotice, asWarning } from "../../reconciler/pass/findings.ts";
import { unlessStalled, withRejections } from "../../reconciler/pass/with-rejections.ts";
import type { Act } from "../for-steps/act.ts";
import { heldOutcome } from "../for-steps/held-outcome.ts";
import { apps, names } from "../for-steps/names.ts";
import {
  done,
  notYet,
  type Outcome,
  recheckDelay,
  type StepResult,
  unsure,
  waiting,
} from "../for-steps/outcome.ts";
import type { PlacedMon } from "../for-steps/placed-mon.ts";
import type { DaemonInputs } from "../for-steps/versions.ts";
import type { World } from "../for-steps/world.ts";
import { explainWaitForMon, waitOfMons } from "../pods/absent-mon.ts";
import { mgrType } from "../pods/daemon-types.ts";
import { recordChanges, waitForBroken } from "../pods/follow-turns.ts";
import { ruleFieldOf } from "../pods/rule-field.ts";
import { mgrRoleLabel, wantedMgrs } from "./build.ts";
import { explainLostStandbys, type MgrsSeen, sayMgrHold, sayMgrs } from "./explain.ts";
import { findUnlistedMgrs } from "./unlisted-mgrs.ts";

/** Milliseconds in which a mgr takes over and loads its modules, also on a slow node. */
const failoverMs = 120_000;

/**
 * Ensures the mgrs. They start together with the mons. The step is done when one mgr is active, and
 * each other one is a standby, or has served and cannot run now.
 */
export async function ensureMgrs(
  world: World,
  act: Act,
  input: {
    daemons: DaemonInputs | undefined;
    mons: readonly PlacedMon[] | undefined;
    monsAreDone: boolean;
  },
): Promise<Outcome | StepResult<never>> {
  if (input.daemons === undefined || input.mons === undefined) return notYet;
  const { context, image, plan } = input.daemons;
  const { count } = context.spec.mgr;
  const ids = Array.from({ length: count }, (_, index) => daemonLetters(index));
  const { available, standbys, active } = await rolesOf(world, act, count);
  const running = (available ? 1 : 0) + standbys;
  const wanted = wantedMgrs(context);
  const byPlan = followPlan(plan, mgrType.type, {
    ...world,
    image,
    mayChange: input.monsAreDone,
    versions: world.ceph?.versions,
  });
  const rollout = await rollOut<"noStandby">(
    world,
    act,
    // the active mgr updates last: every standby updated before it can take over
    wanted.toSorted(
      (a, b) => Number(a.daemon === `mgr.${active}`) - Number(b.daemon === `mgr.${active}`),
    ),
    {
      type: mgrType,
      ruleField: ruleFieldOf(context, "mgr"),
      ...byPlan,
      ...(!input.monsAreDone && { earlier: () => waitOfMons(world, act) }),
      ...waitForBroken(world, mgrType),
      ...recordChanges(world, act),
      serves: (daemon) =>
        available &&
        (running >= count || daemon === `mgr.${active}` || isMissedOther(world, daemon)),
      mayStop: async () => {
        if (count === 1 || context.spec.upgrade.skipChecks) return undefined;
        return (await hasStandby(world, act, { active, standbys })) ? undefined : "noStandby";
      },
    },
  );
  if (world.ceph === undefined) return notYet;
  if (active !== undefined) await markActive(world, act, active);
  // wait until all wanted mgrs run: a surplus mgr may be the only running one
  const allRun = ids.every((id) =>
    podsOf(world).some((pod) => pod.metadata.labels?.["mgr"] === id && isReady(pod)),
  );
  if (allRun && running >= count) await removeSurplus(world, act, act.ceph, ids);
  const unlisted = running < count ? await findUnlistedMgrs(act, podsOf(world), world.now) : [];
  const troubles = troublesOf(world, ids);
  const seen = { ids, running, hasActive: available, rollout, troubles, unlisted };
  const outcome = withRejections(
    unlessStalled(outcomeOf(world, seen, input.monsAreDone), rollout),
    "UpdatingMgrs",
    rollout.rejected,
  );
  const why = rollout.held?.why;
  if (why?.type === "notItsTurn" && why.first.cause === "olderFault")
    return { outcome, findings: [asNotice(explainWaitForMon("mgrs", why.first.daemon, why.part))] };
  const isOnlyAway =
    outcome.state === "waiting" &&
    outcome.reason === "StartingMgrs" &&
    rollout.rejected === undefined;
  return isOnlyAway ? judgeAway(world, act, seen, outcome) : outcome;
}

function troublesOf(world: World, ids: readonly string[]): MgrsSeen["troubles"] {
  return new Map(
    ids.flatMap((id) => {
      const trouble = daemonTrouble(world, names.mgr(id), mgrType.fields);
      return trouble === undefined ? [] : [[id, trouble] as const];
    }),
  );
}

/**
 * If all mgrs have served and one runs, a standby that cannot run is a warning, and a restart or a
 * failover leaves Ready as it is.
 */
async function judgeAway(
  world: World,
  act: Act,
  seen: MgrsSeen,
  wait: Outcome,
): Promise<Outcome | StepResult<never>> {
  const { ids, running, hasActive, troubles } = seen;
  const deployments = ids
    .flatMap((id) => named(world.deployments, names.mgr(id)))
    .filter(hasServed);
  if (deployments.length < ids.length || !podsOf(world).some(isReady)) return wait;
  if (!hasActive)
    return (await sinceMgrChange(act.ceph, world.now)) < failoverMs ? unsure(wait) : wait;
  const areLost =
    troubles.size > 0 &&
    running + troubles.size >= ids.length &&
    deployments.every((each) => isSettled(each, true));
  return areLost
    ? { outcome: done, findings: explainLostStandbys(world, seen).map(asWarning) }
    : unsure(wait);
}

/** What Ceph's map says of the mgrs. */
interface Roles {
  readonly available: boolean;
  readonly standbys: number;
  /** Known only if it serves and the spec has more than one mgr. */
  readonly active: string | undefined;
}

async function rolesOf(world: World, act: Act, count: number): Promise<Roles> {
  const available = world.ceph?.status.mgrmap.available === true;
  const active = available && count > 1 ? (await mgrStat(act.ceph)).active_name : undefined;
  return { available, standbys: world.ceph?.status.mgrmap.num_standbys ?? 0, active };
}

/** Whether a standby is free to take over now. A standby's former process does not count. */
async function hasStandby(
  world: World,
  act: Act,
  { active, standbys }: Pick<Roles, "active" | "standbys">,
): Promise<boolean> {
  if (standbys === 0) return false;
  // the mons still list an active mgr whose Pod ends, although it is about to hand over
  const ofActive = podsOf(world).filter(({ metadata }) => metadata.labels?.["mgr"] === active);
  const isLeaving = ofActive.length > 0 && ofActive.every((pod) => runningSince(pod) === undefined);
  if (isLeaving) return false;
  const replaced = replacedMgrs(await mgrMetadata(act.ceph), podsOf(world));
  return standbys > replaced.filter((name) => name !== active).length;
}

function outcomeOf(world: World, seen: MgrsSeen, monsAreDone: boolean): Outcome {
  const { ids, running, rollout } = seen;
  const allServe = running >= ids.length;
  if (allServe && rollout.pending.length === 0 && rollout.held === undefined) return done;
  // the step before reports daemons that wait for their turn
  const awaitsTurn = ["notItsTurn", "behind", "awaits"].includes(rollout.held?.why.type ?? "");
  if (awaitsTurn && allServe && !monsAreDone) return notYet;
  if (rollout.held !== undefined && allServe)
    return heldOutcome(
      { reason: "UpdatingMgrs", kind: "mgrs", sayOwn: sayMgrHold },
      rollout,
      rollout.held,
    );
  return waiting(
    rollout.progress === undefined ? "StartingMgrs" : "UpdatingMgrs",
    sayMgrs(world, seen),
    recheckDelay(lastNews(world), world.now),
  );
}

/** Whether this mgr's Pod is ready while another one's is not: then Ceph misses the other one. */
function isMissedOther(world: World, daemon: string): boolean {
  const pods = podsOf(world).filter(isReady);
  const isReadyPod = pods.some((pod) => `mgr.${pod.metadata.labels?.["mgr"]}` === daemon);
  return isReadyPod && pods.length < world.context.spec.mgr.count;
}

/**
 * Removes mgrs that the spec no longer requests: first the daemon and then, once its Pod is gone
 * or stuck, its key.
 */
async function removeSurplus(
  world: World,
  act: Act,
  connection: Ceph,
  ids: readonly string[],
): Promise<void> {
  const { namespace, owner } = world.context;
  const isSurplus = (id: string) => !ids.includes(id) && !world.unmanaged.has(`mgr.${id}`);
  for (const deployment of world.deployments) {
    const { labels } = deployment.metadata;
    if (labels?.["app"] === apps.mgr && isSurplus(labels["mgr"] ?? ids[0] ?? ""))
      await deleteStored(act.kube, Deployment, deployment);
  }
  for (const secret of await act.kube.list(Secret, { namespace, ownerUid: owner.uid })) {
    const id = mgrOfKeyring(secret.metadata.name);
    if (
      id === undefined ||
      !isSurplus(id) ||
      podsOf(world).some((pod) => pod.metadata.labels?.["mgr"] === id && !isStuck(pod, world))
    )
      continue;
    await removeDaemonUser(connection, `mgr.${id}`);
    await deleteStored(act.kube, Secret, secret);
  }
}

/** `b` from `rook-ceph-mgr-b-keyring`. */
function mgrOfKeyring(name: string): string | undefined {
  const id = /^rook-ceph-mgr-([a-z]+)-keyring$/.exec(name)?.[1];
  return id !== undefined && name === names.mgrKeyring(id) ? id : undefined;
}

const podsOf = (world: World) => world.pods.filter((pod) => appOf(pod) === apps.mgr);

/** Moves the label that the Services select to the active mgr's Pod. */
async function markActive(world: World, act: Act, active: string): Promise<void> {
  for (const pod of podsOf(world).filter(isReady)) {
    const role = pod.metadata.labels?.["mgr"] === active ? "active" : "standby";
    if (pod.metadata.labels?.[mgrRoleLabel] !== role)
      await act.kube.mergePatch(Pod, keyOf(pod), {
        metadata: { uid: pod.metadata.uid, labels: { [mgrRoleLabel]: role } },
      });
  }
}

/**
 * When the state of an mgr last changed, in milliseconds since 1970: its container started, it
 * became ready or not ready, or another client scaled it to 0. 0 if there was no such change.
 */
function lastNews(world: World): number {
  const scaled = world.deployments
    .filter((deployment) => appOf(deployment) === apps.mgr)
    .map(scaledDown);
  return Math.max(
    newestRunning(podsOf(world)),
    ...scaled.map((how) => (how?.by === "another" ? (how.since ?? 0) : 0)),
  );
}
