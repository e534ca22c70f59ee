import {
  ConfigMap,
  type Deployment,
  type Named,
  type Pod,
  rejectionOf,
  type Stored,
} from "../../../../library/kube/index.ts";
import { authCommitPending, authGet } from "../../../ceph/commands/auth.ts";
import { crushRules } from "../../../ceph/commands/crush.ts";
import { type OsdMap } from "../../../ceph/commands/osd.ts";
import { unlessAbsent } from "../../../ceph/or-undefined.ts";
import { isClean } from "../../../ceph/pg-state.ts";
import { availabilitySince } from "../../../daemons/daemon-state.ts";
import type { BuiltImage } from "../../../daemons/image/daemon-images.ts";
import { nextKey, type Rotation } from "../../../daemons/keys/key-rotation.ts";
import { appOf } from "../../../daemons/labels.ts";
import { named } from "../../../daemons/lookups.ts";
import { daemonRunsSince } from "../../../daemons/pod/daemon-container.ts";
import { isReady, presentPods, readySince } from "../../../daemons/pod/pods.ts";
import { isNodeReady } from "../../../daemons/pod/schedulable-nodes.ts";
import { groupsOf, isProven, type RolloutState } from "../../../daemons/rollout/decide.ts";
import { followPlan } from "../../../daemons/rollout/follow-plan.ts";
import type { StopChoice } from "../../../daemons/rollout/hold.ts";
import { compared } from "../../../daemons/rollout/observe.ts";
import { type Rollout, rollOut } from "../../../daemons/rollout/roll-out.ts";
import { rejectionTrouble } from "../../../daemons/trouble/rejection-trouble.ts";
import { recheck } from "../../../reconciler/pass/outcome.ts";
import type { Act } from "../../for-steps/act.ts";
import { closeBudgetForStop } from "../../for-steps/close-budget.ts";
import { apps, names } from "../../for-steps/names.ts";
import type { DaemonInputs } from "../../for-steps/versions.ts";
import type { World } from "../../for-steps/world.ts";
import { osdType } from "../../pods/daemon-types.ts";
import { observeTurns, recordChanges } from "../../pods/follow-turns.ts";
import { ruleFieldOf } from "../../pods/rule-field.ts";
import { askToStopOsds } from "../../storage/ask-to-stop-osds.ts";
import { batchDomain, batchOf } from "../../storage/batch-domain.ts";
import { newestEpochBefore } from "../../storage/newest-epoch-before.ts";
import { osdOfDeployment, type PlacedOsd, withNextKey } from "../../storage/placed-osd.ts";
import { risingPools } from "../../storage/rising-pools.ts";
import { unhealthyPgs } from "../../storage/unhealthy-pgs.ts";
import { osdDeployment, osdsPerNode } from "../build.ts";
import { chooseOsds } from "../devices/choose.ts";
import { fieldsOfOsd } from "../trouble.ts";
import { brakedOsds, deploymentOf, type RollingOsds } from "./brake.ts";
import type { OsdHold } from "./hold.ts";

/**
 * An OSD that has been down for this long although its Pod is ready may never come up without the
 * change: for example, it rests after flapping.
 */
const stuckAfterMs = 60_000;

/**
 * Milliseconds until the mgr has new PG states, which it receives every 5 s: older states are from
 * before the last OSD stopped.
 */
const settleMs = 6000;

/** With fewer OSDs, Ceph never allows one to stop: the operator updates them one by one anyway. */
const fewestToAsk = 3;

interface RolloutInput {
  readonly daemons: DaemonInputs;
  readonly wanted: readonly PlacedOsd[];
  readonly dump: OsdMap;
  readonly mayChange: boolean;
  /** The OSDs whose new Pods may not get their passphrases. Nothing in the spec overrides this. */
  readonly lockedOut: ReadonlySet<string>;
  /**
   * Those of them whose passphrase is known to be missing. They keep their Pods even while they are
   * down.
   */
  readonly withoutPassphrase: ReadonlySet<string>;
}

/**
 * Updates the OSDs in batches within one failure domain that Ceph allows to stop together. The
 * first batch is a single OSD.
 */
export async function rollOutOsds(
  world: World,
  act: Act,
  input: RolloutInput,
): Promise<Rollout<OsdHold>> {
  const { daemons, wanted, dump, mayChange, lockedOut } = input;
  const { context, image, plan, rotation } = daemons;
  // before the OSDs that read it, and that start without it, too
  const counts =
    wanted.length === 0
      ? undefined
      : await rejectionOf(() => act.apply(ConfigMap, osdsPerNode(context, wanted)));
  const up = new Set(dump.osds.filter((osd) => osd.up === 1).map(({ osd }) => `osd.${osd}`));
  // apart from the OSD's own name and location, the template depends only on settings for all OSDs
  // and on these
  const resources = new Map(
    wanted.map((osd) => [`osd.${osd.id}`, JSON.stringify(osd.own?.resources ?? {}) + formOf(osd)]),
  );
  const encrypted = new Map(
    wanted.filter(({ isEncrypted }) => isEncrypted).map((osd) => [`osd.${osd.id}`, osd]),
  );
  const isIn = new Set(dump.osds.filter((osd) => osd.in === 1).map(({ osd }) => `osd.${osd}`));
  const fields = new Map(wanted.map((osd) => [`osd.${osd.id}`, fieldsOfOsd(osd)]));
  const built = wanted.map((osd) => ({
    daemon: `osd.${osd.id}`,
    build: (image: BuiltImage) => osdDeployment(context, withNextKey(osd, rotation), image),
  }));
  const followed = followPlan(plan, osdType.type, {
    ...world,
    image,
    mayChange,
    versions: world.ceph?.versions,
  });
  const builders = new Map(built.map((each) => [each.daemon, each.build]));
  const build = (daemon: string) => builders.get(daemon)?.(followed.imageFor(daemon));
  const stuck = await findStuck(world, act, dump, (id) => {
    const deployment = build(`osd.${id}`);
    return deployment !== undefined && isOutdated(world, `osd.${id}`, deployment);
  });
  const moved = findMoved(world, wanted);
  // the mons and mgrs wait for these OSDs, so even those that are out must not wait for their turn
  const broken = mayChange ? [] : observeTurns(world).broken;
  const urgent = new Set([
    ...stuck,
    ...broken.flatMap((osd) => (osd.presence === "starting" ? [] : osd.daemon)),
  ]);
  const due = new Set(
    wanted.filter((osd) => withNextKey(osd, rotation) !== osd).map(({ id }) => `osd.${id}`),
  );
  const rollout = await rollOut<OsdHold>(world, act, built, {
    type: osdType,
    ruleField: ruleFieldOf(context, "osd"),
    ...followed,
    ...recordChanges(world, act),
    serves: (daemon) => up.has(daemon),
    isAwaited: (daemon) => isIn.has(daemon),
    isStuck: (daemon) => (urgent.has(daemon) && !lockedOut.has(daemon)) || moved.has(daemon),
    keepsPod: (daemon) => input.withoutPassphrase.has(daemon),
    isHalted: (daemon) => !lockedOut.has(daemon) && isHalted(world, daemon),
    changeKey: (daemon) => resources.get(daemon) ?? "",
    fieldsOf: (daemon) => fields.get(daemon) ?? osdType.fields,
    prepare: async (daemon) => {
      if (rotation === undefined || !due.has(daemon)) return;
      await nextOsdKey(act, daemon, rotation);
      const osd = encrypted.get(daemon);
      if (osd !== undefined) await nextLockboxKey(act, osd, rotation);
    },
    choose: (candidates, states) =>
      choose(world, act, { candidates, states, wanted, dump, lockedOut, build }),
    excludeEvictions: (batch) =>
      closeBudgetForStop(world, act, { name: names.osdBudget, app: apps.osd }, batch),
  });
  if (counts === undefined) return rollout;
  return {
    ...rollout,
    rejected: [
      { object: `ConfigMap ${names.osdsPerNode}`, trouble: rejectionTrouble(counts) },
      ...(rollout.rejected ?? []),
    ],
  };
}

/** A change that works for one form of OSD may fail for another. */
const formOf = ({ claims, volume, isEncrypted }: PlacedOsd) =>
  [claims?.set, volume && "lvm", isEncrypted && "encrypted"].filter(Boolean).join();

/** An OSD whose user is lost gets it back when it starts. */
async function nextOsdKey({ ceph }: Act, daemon: string, rotation: Rotation): Promise<void> {
  await unlessAbsent(nextKey(ceph, daemon, rotation));
}

/**
 * On claims, only ceph-volume creates this user, and nothing keeps its key: so no Pod has to take
 * the next one over.
 */
async function nextLockboxKey(
  act: Act,
  { uuid, claims }: PlacedOsd,
  rotation: Rotation,
): Promise<void> {
  const user = `client.osd-lockbox.${uuid}`;
  if (claims === undefined) return nextOsdKey(act, user, rotation);
  if ((await authGet(act.ceph, user)) === undefined) return;
  await nextKey(act.ceph, user, rotation);
  await authCommitPending(act.ceph, user);
}

interface Choosing extends Pick<RolloutInput, "wanted" | "lockedOut">, RollingOsds {
  readonly candidates: readonly string[];
}

const awaitsCure = ({ lacks, serves, trouble }: RolloutState): boolean =>
  lacks === "template" && !serves && trouble !== undefined;

async function choose(world: World, act: Act, asked: Choosing): Promise<StopChoice<OsdHold>> {
  const neverOkToStop = new Map<string, OsdHold>([
    ...[...asked.lockedOut].map((daemon) => [daemon, { type: "passphrase" }] as const),
    ...(await brakedOsds(world, act, asked)),
  ]);
  const choosing = {
    ...asked,
    candidates: asked.candidates.filter((daemon) => !neverOkToStop.has(daemon)),
  };
  const { candidates, dump } = choosing;
  const [kept] = asked.candidates;
  const whyKept = kept === undefined ? undefined : neverOkToStop.get(kept);
  if (candidates.length === 0 && kept !== undefined && whyKept !== undefined)
    return {
      held: { daemon: kept, why: whyKept, needsUser: whyKept.type === "othersLost" },
      // as after a refusal, OSDs that are down and out then get their change, which may cure them
      isRefused: asked.states.some(awaitsCure),
    };
  const { upgrade } = world.context.spec;
  const [first] = candidates;
  if (first === undefined) return { stop: [] };
  const wait = (why: OsdHold, recheckAfterMs?: number): StopChoice<OsdHold> => ({
    held: { daemon: first, why, ...(recheckAfterMs === undefined ? {} : { recheckAfterMs }) },
    isRefused: false,
  });
  // the spec's exceptions rely on all other OSDs being back
  const mustAsk = asked.states.some(({ lacksQuota, isAwaited }) => lacksQuota && isAwaited);
  if (!mustAsk && upgrade.skipChecks) return { stop: [first] };
  const isTooSmallToAsk = !mustAsk && dump.osds.length < fewestToAsk;
  if (isTooSmallToAsk && !upgrade.needsCleanPgs) return { stop: [first] };
  if (world.ceph?.status.mgrmap.available !== true)
    return wait({ type: "notOk", refusal: { type: "noMgr" }, pools: dump.pools });

  const rest = lastReturn(world, [apps.osd]) + settleMs - world.now;
  if (rest > 0) return wait({ type: "settling" }, rest);
  // Ceph's answer would be for the former min_size
  const [rising] = await risingPools(world, act);
  if (rising !== undefined)
    return wait({ type: "minSizeRises", pool: rising.pool }, recheck.settling);
  // as in Rook, this wait has no timeout, and also applies to the smallest clusters
  const unclean = upgrade.needsCleanPgs ? uncleanPgs(world) : undefined;
  if (unclean !== undefined) return { held: { daemon: first, why: unclean }, isRefused: true };
  if (isTooSmallToAsk) return { stop: [first] };
  const choice = await askCeph(world, act, world.ceph, choosing);
  if ("stop" in choice || mustAsk || !upgrade.continueUnhealthy) return choice;
  const until = lastReturn(world, [apps.mon, apps.mgr, apps.osd]) + upgrade.waitForOsdMs;
  if (until <= world.now) return { stop: [first] };
  return {
    ...choice,
    held: { ...choice.held, why: { type: "until", why: choice.held.why, until } },
  };
}

/** Whether an OSD's Pod template differs from the wanted one. */
function isOutdated({ deployments }: World, daemon: string, wanted: Named<Deployment>): boolean {
  return compared(daemon, wanted, deployments).lacks === "template";
}

/**
 * Whether the OSD's container does not run, by the word of a kubelet that still reports. The status
 * of a Pod on a lost node is old.
 */
function isHalted(world: World, daemon: string): boolean {
  const pods = podsOf(world, daemon);
  const waitsOnReadyNode = (pod: Pod) =>
    daemonRunsSince(pod) === undefined && named(world.nodes, pod.spec?.nodeName).some(isNodeReady);
  return pods.length > 0 && pods.every(waitsOnReadyNode);
}

const podsOf = (world: World, daemon: string): Stored<Pod>[] =>
  presentPods(world.pods, deploymentOf(world, daemon));

/**
 * OSDs that have long been down although their Pods are ready, among those with a change that may
 * help (`hasChange`). One that went down just now may come back by itself.
 */
async function findStuck(
  world: World,
  act: Act,
  dump: OsdMap,
  hasChange: (id: number) => boolean,
): Promise<ReadonlySet<string>> {
  const isLong = (since: number) => world.now - since >= stuckAfterMs;
  const silent = dump.osds.filter(
    ({ osd, up }) =>
      up !== 1 &&
      podsOf(world, `osd.${osd}`).some((pod) => isReady(pod) && isLong(readySince(pod))) &&
      hasChange(osd),
  );
  const epochs = silent.map(({ down_at }) => down_at);
  const newest = await newestEpochBefore(act, epochs, world.now - stuckAfterMs);
  // an OSD that was never up has epoch 0
  return new Set(silent.flatMap(({ osd, down_at }) => (down_at <= newest ? [`osd.${osd}`] : [])));
}

/** OSDs whose disks are on another node now: their Pods wait for a node that is gone. */
function findMoved({ deployments }: World, wanted: readonly PlacedOsd[]): ReadonlySet<string> {
  const hosts = new Map(wanted.map(({ id, hostname }) => [id, hostname]));
  const deployed = deployments
    .filter((each) => appOf(each) === apps.osd)
    .flatMap((each) => osdOfDeployment(each) ?? []);
  return new Set(
    deployed.flatMap(({ id, hostname }) =>
      (hosts.get(id) ?? hostname) === hostname ? [] : [`osd.${id}`],
    ),
  );
}

async function askCeph(
  world: World,
  act: Act,
  ceph: NonNullable<World["ceph"]>,
  { candidates, states, wanted, dump }: Choosing,
): Promise<StopChoice<OsdHold>> {
  const trials = new Set(
    groupsOf(states).flatMap((alike) => (isProven(alike) ? [] : alike.map(({ daemon }) => daemon))),
  );
  const most = candidates.every((daemon) => trials.has(daemon))
    ? 1
    : world.context.spec.upgrade.osdsAtOnce;
  const domain = most > 1 ? batchDomain(await crushRules(act.ceph), dump.pools) : "host";
  const places = new Map(wanted.map((osd) => [`osd.${osd.id}`, osd]));
  const choice = await chooseOsds({
    candidates: candidates.flatMap((daemon) => {
      const osd = places.get(daemon);
      return osd === undefined
        ? []
        : [
            {
              id: osd.id,
              domain: batchOf(osd, domain, world.context.spec.upgrade.osdDomain),
              isTrial: trials.has(daemon),
            },
          ];
    }),
    most: domain === "osd" ? 1 : most,
    turn: Math.floor(world.now / settleMs),
    ask: (ids) => askToStopOsds(ceph, act, ids, dump.pools),
  });
  if ("stop" in choice) return { stop: choice.stop.map((id) => `osd.${id}`) };
  const { id, why } = choice.refused;
  return {
    held: { daemon: `osd.${id}`, why: { type: "notOk", refusal: why, pools: dump.pools } },
    isRefused: true,
  };
}

/** The PGs that are not clean, or that `pgHealthyRegex` does not match; undefined without any. */
function uncleanPgs({ ceph, context }: World): OsdHold | undefined {
  const { pgHealthyRegex } = context.spec.disruptionManagement;
  const pgs = ceph?.status.pgmap.pgs_by_state ?? [];
  const states = unhealthyPgs(pgs, pgHealthyRegex, isClean);
  return states.length === 0 ? undefined : { type: "unclean", states };
}

/**
 * When the last of these daemons came back, in milliseconds since 1970. The times of Pods come from
 * the clocks of their nodes: those in the future are wrong. The times of Deployments come from the
 * control plane.
 */
function lastReturn({ pods, deployments, now }: World, daemons: readonly string[]): number {
  const isOne = (object: Pod | Deployment) => daemons.includes(appOf(object) ?? "");
  const ready = pods.filter((pod) => isOne(pod) && isReady(pod)).map(readySince);
  const available = deployments
    .filter(isOne)
    .flatMap((each) => availabilitySince(each, "True") ?? []);
  return [...ready.filter((since) => since <= now), ...available].reduce(
    (last, time) => Math.max(last, time),
    0,
  );
}
