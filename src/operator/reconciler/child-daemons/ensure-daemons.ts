import {
  type Deployment,
  deleteStored,
  isOwnedBy,
  type KubeObject,
  Node,
  PodDisruptionBudget,
} from "../../../library/kube/index.ts";
import { isServing, isStopped } from "../../daemons/daemon-state.ts";
import {
  currentPod,
  type DaemonView,
  explainAway,
  type InCeph,
} from "../../daemons/daemon-view.ts";
import {
  type BuiltImage,
  daemonFinder,
  imageOfDeployment,
} from "../../daemons/image/daemon-images.ts";
import { ensureDaemonKey } from "../../daemons/keys/ensure-daemon-key.ts";
import { type KeyGenerations, withRecords } from "../../daemons/keys/key-record.ts";
import { type CurrentKey, type RotationFacts } from "../../daemons/keys/key-rotation.ts";
import { keyTypeOf } from "../../daemons/keys/key-type.ts";
import { selectedBy } from "../../daemons/lookups.ts";
import { isUnmanaged } from "../../daemons/pod/asleep.ts";
import { keepingSleepers } from "../../daemons/pod/budget.ts";
import { hasBudgets } from "../../daemons/pod/has-budgets.ts";
import { ownedBy } from "../../daemons/pod/metadata.ts";
import { hasEnded, isReady, isRolling, youngest } from "../../daemons/pod/pods.ts";
import { isOverdue, podInTheWay } from "../../daemons/pod/stuck-pods.ts";
import { sayHold } from "../../daemons/rollout/explain.ts";
import type { EarlierRestart } from "../../daemons/rollout/hold.ts";
import { type Rollout, rollOut } from "../../daemons/rollout/roll-out.ts";
import { troubleOfWrite } from "../../daemons/trouble/rejection-trouble.ts";
import type { Troubled } from "../../daemons/trouble/trouble.ts";
import { recheck, recheckDelay, type StepOutcome, waiting } from "../pass/outcome.ts";
import type { Act, ChildWorld } from "../pass/pass.ts";
import { unlessStalled, withRejections } from "../pass/with-rejections.ts";
import {
  type ChildDaemons,
  type DaemonBudget,
  type DaemonsSeen,
  keyStatusOf,
  observeDaemons,
} from "./child-daemons.ts";
import { raiseInstances } from "./raise-instances.ts";
import { releaseStuckPods } from "./release-pods.ts";

/** What a kind knows of its daemons in one pass. `Hold` is why one of them must not be stopped. */
export interface DaemonOptions<Hold> {
  /** For a kind that has called `observeDaemons` itself. */
  readonly seen?: DaemonsSeen;
  /** How many Pods each Deployment should have; 1 if absent. */
  readonly instances?: number;
  /** Without it, a daemon serves once its Pod is ready. */
  readonly inCeph?: (id: string) => InCeph;
  /**
   * Runs after a daemon has its key and before it starts, for example to set its options in Ceph.
   */
  readonly configure?: (id: string) => Promise<void>;
  /** The ids in the order in which the daemons restart; that of `ids` if absent. */
  readonly restartOrder?: readonly string[];
  /** While false, a missing daemon gets the image of the others, not that of an update. */
  readonly mayMixReleases?: boolean;
  /**
   * Whether the daemons restart without waiting for those of earlier types. A new image and new
   * keys still wait for their turn.
   */
  readonly isUrgent?: boolean;
  /** Without it, a daemon may stop whenever all others are back. */
  readonly stopping?: {
    /** Decides without a request. */
    readonly holdOf?: (id: string) => Hold | undefined;
    /** Asks Ceph, once nothing else is in the way. */
    readonly refusalOf?: (id: string) => Promise<Hold | undefined>;
    /** A clause that follows `mds.myfs-a waits:`. */
    readonly explain: (hold: Hold) => string;
  };
  /**
   * The ids of daemons that the object can do without; it does not wait for them, unless they are
   * to change.
   */
  readonly spare?: readonly string[];
  readonly budget?: (seen: DaemonsSeen) => DaemonBudget;
}

/**
 * Creates and updates the daemons of an object, with their keys and their budget. Done once each
 * one is up to date and back; until then the message says what each one waits for. Daemons restart
 * one at a time, after those of earlier types, and get a new image only after them. One that does
 * not serve is changed at once: that may repair it. Daemons that are no longer wanted stay; the
 * kind removes them.
 */
export async function ensureDaemons<T extends KubeObject, R extends string, Hold = never>(
  world: ChildWorld<T>,
  act: Act,
  daemons: ChildDaemons<T, R>,
  options: DaemonOptions<Hold> = {},
): Promise<StepOutcome<R | "StepFailed">> {
  const { type, plural, reasons } = daemons;
  const seen = options.seen ?? (await observeDaemons(world, act, daemons));
  const { context, oldest } = seen;
  if (oldest === undefined)
    return waiting(
      reasons.noImage,
      `Waiting for the mons of the CephCluster: the ${plural} need to know their image`,
      recheck.settling,
    );
  const find = daemonFinder([type]);
  const all = daemons.ids(world.object).map((name): DaemonView => {
    const found = seen.own.find((each) => find(each)?.id === name);
    const inCeph = options.inCeph?.(name);
    const pods = seen.pods.filter((each) => find(each)?.id === name);
    const isBack =
      found !== undefined &&
      isServing(found) &&
      inCeph?.isListed !== false &&
      inCeph?.transition === undefined;
    const lagging = isRolling(found)
      ? currentPod(pods.filter((each) => !isReady(each) && !hasEnded(each)))
      : undefined;
    const overdue = pods.filter((each) => isOverdue(each, world.now));
    const formerPod = found && podInTheWay(found, overdue);
    return { name, found, pod: currentPod(pods), lagging, formerPod, inCeph, isBack };
  });
  const managed = all.filter(({ name }) => !seen.unmanaged.has(name));
  const deployments = managed.flatMap(({ found }) => found ?? []);
  const ownPods = deployments.flatMap((each) => selectedBy(seen.pods, each));
  const released = await releaseStuckPods(act, { pods: ownPods, deployments, now: world.now });

  // one answer for keys and Deployments, so that one restart brings both a new key and a new image
  let first: Promise<EarlierRestart | undefined> | undefined;
  const restartsFirst = () => (first ??= act.restartsBefore(type.updateTurn));
  const keys = await ensureKeys(world, act, daemons, { ...options, seen, managed, restartsFirst });
  const withKeys = { ...seen, context: { ...context, keyGenerations: keys.generations } };
  const rollout = await rollOutDaemons(world, act, daemons, {
    ...options,
    seen: withKeys,
    managed,
    oldest,
    restartsFirst,
  });
  const rejectedBudget =
    options.budget && (await ensureBudget(world, act, options.budget(seen), seen.own));

  // the status names a daemon that a user has stopped, even if the operator leaves it alone
  const reported = all.filter((each) => managed.includes(each) || isReportedAlone(each));
  const awaited = reported.filter(
    ({ name }) => rollout.progress !== undefined || options.spare?.includes(name) !== true,
  );
  const open = awaited.filter(
    ({ name, isBack }) => !isBack || rollout.pending.includes(`${type.type}.${name}`),
  );
  const pods = managed.flatMap(({ pod }) => pod ?? []);
  const again =
    rollout.held?.recheckAfterMs ??
    recheckDelay(pods.length < managed.length ? undefined : youngest(pods), world.now);
  const reason = isUpdating(all, rollout) ? reasons.updating : reasons.starting;
  const settled = keys.isWaiting
    ? waiting(
        reasons.updating,
        `The ${plural} of ${world.name} get new keys after the daemons before them; see the CephCluster`,
        recheck.slowWork,
      )
    : released;
  const outcome =
    open.length === 0
      ? settled
      : waiting(reason, explainProgress(world, daemons, { all, open, rollout }, options), again);
  const rejected = [...keys.rejected, ...(rollout.rejected ?? [])];
  return withRejections<R | "StepFailed">(
    withRejections(unlessStalled(outcome, rollout), reason, rejected),
    "StepFailed",
    rejectedBudget,
  );
}

/** A daemon that is scaled to 0 for its maintenance twin must not be offered a start. */
function isReportedAlone({ found }: DaemonView): boolean {
  return found !== undefined && isUnmanaged(found) && isStopped(found);
}

/**
 * What the steps of `ensureDaemons` share. `restartsFirst` returns what has to happen to the
 * types before these.
 */
interface Managed {
  readonly seen: DaemonsSeen;
  readonly managed: readonly DaemonView[];
  readonly restartsFirst: () => Promise<EarlierRestart | undefined>;
}

/**
 * Ensures the keys and rotates those that are due. `isWaiting`: one is due, but it is not the turn
 * of these daemons yet.
 */
async function ensureKeys<T extends KubeObject>(
  { object, now }: ChildWorld<T>,
  act: Act,
  { type, keyring }: ChildDaemons<T>,
  { seen, managed, restartsFirst, configure }: Managed & Pick<DaemonOptions<never>, "configure">,
): Promise<{
  readonly generations: KeyGenerations;
  readonly isWaiting: boolean;
  readonly rejected: readonly Troubled[];
}> {
  const { context, deployments, target } = seen;
  const keyType = keyTypeOf({ context, versions: seen.plan });
  const rotation: RotationFacts = {
    settings: context.spec.security.cephx.daemon,
    rotation: seen.rotation,
    inStatus: keyStatusOf(object),
    deployments,
    isTurn: async () =>
      target !== undefined && !seen.isOverrideUnreadable && (await restartsFirst()) === undefined,
  };
  const found = new Map<string, CurrentKey | undefined>();
  const rejected = await Promise.all(
    managed.map(async ({ name: id }) => {
      const name = keyring(id);
      const troubled = await attempt(`Secret ${name}`, async () => {
        found.set(
          name,
          await ensureDaemonKey(act, {
            type,
            id,
            secret: ownedBy(context, name),
            keyType,
            now,
            rotation,
          }),
        );
      });
      await configure?.(id);
      return troubled;
    }),
  );
  return {
    generations: withRecords(
      context.keyGenerations,
      [...found].map(([name, key]) => [name, key?.record]),
    ),
    isWaiting: [...found.values()].some((key) => key?.isWaiting),
    rejected: rejected.flat(),
  };
}

/** Makes a change; returns the object with its trouble if the API server rejects it. */
async function attempt(object: string, change: () => Promise<unknown>): Promise<Troubled[]> {
  const trouble = await troubleOfWrite(change);
  return trouble === undefined ? [] : [{ object, trouble }];
}

/** `oldest` is the image for new daemons until it is their turn in an update. */
async function rollOutDaemons<T extends KubeObject, Hold>(
  { object, now }: ChildWorld<T>,
  act: Act,
  { type, deployment }: ChildDaemons<T>,
  input: DaemonOptions<Hold> & Managed & { readonly oldest: BuiltImage },
): Promise<Rollout<Hold>> {
  const { seen, managed, oldest, stopping, restartOrder = [] } = input;
  const [others] =
    input.mayMixReleases === false
      ? managed.flatMap(({ found }) => (found && imageOfDeployment(found)) ?? [])
      : [];
  const inOrder = managed.toSorted(
    (a, b) => restartOrder.indexOf(a.name) - restartOrder.indexOf(b.name),
  );
  const views = new Map(inOrder.map((view) => [`${type.type}.${view.name}`, view]));
  const serves = ({ inCeph, pod }: Partial<DaemonView> = {}) =>
    inCeph?.isListed ?? (pod !== undefined && isReady(pod));
  const imageFor = (found: Deployment | undefined) =>
    (found === undefined ? others : undefined) ??
    seen.target ??
    (found && imageOfDeployment(found)) ??
    oldest;
  const changeOf = (daemon: string) => {
    const view = views.get(daemon);
    if (view?.found === undefined) return undefined;
    const wanted = deployment(seen.context, object, view.name, imageFor(view.found));
    return { wanted, found: view.found };
  };
  const applied = new Set<string | undefined>();
  const apply: Act["apply"] = async (kind, wanted) => {
    const stored = await act.apply(kind, wanted);
    applied.add(wanted.metadata.name);
    return stored;
  };
  const rollout = await rollOut<Hold>(
    { ...seen, now, unmanaged: new Set() },
    { ...act, apply },
    [...views].map(([daemon, { name }]) => ({
      daemon,
      build: (image) => deployment(seen.context, object, name, image),
    })),
    {
      type,
      imageFor: (daemon) => imageFor(views.get(daemon)?.found),
      serves: (daemon) => serves(views.get(daemon)),
      isSteady: (daemon) => views.get(daemon)?.inCeph?.transition === undefined,
      changesIdle: true,
      earlier: input.isUrgent === true ? () => Promise.resolve(undefined) : input.restartsFirst,
      asSeen: seen.isAsSeen,
      mayStop: async (daemon) => {
        const id = daemon.slice(type.type.length + 1);
        return stopping?.holdOf?.(id) ?? (await stopping?.refusalOf?.(id));
      },
    },
  );
  for (const change of rollout.pending.flatMap((daemon) => changeOf(daemon) ?? []))
    if (!applied.has(change.wanted.metadata.name)) await raiseInstances(act, change, seen.isAsSeen);
  return rollout;
}

/**
 * Applies the budget if the CephCluster manages such budgets, else deletes it. Returns it if the
 * API server rejects it.
 */
async function ensureBudget(
  { cluster, namespace, owner }: ChildWorld,
  { kube, apply }: Act,
  { name, wanted }: DaemonBudget,
  deployments: readonly Deployment[],
): Promise<Troubled[]> {
  const isManaged = hasBudgets(
    cluster.spec.disruptionManagement?.managePodBudgets === true,
    await kube.list(Node),
  );
  if (isManaged && wanted !== undefined)
    return attempt(`PodDisruptionBudget ${name}`, () =>
      apply(PodDisruptionBudget, keepingSleepers(wanted, deployments)),
    );
  const found = await kube.get(PodDisruptionBudget, { namespace, name });
  if (found !== undefined && isOwnedBy(found, owner.uid))
    await deleteStored(kube, PodDisruptionBudget, found);
  return [];
}

/**
 * Whether the operator changes a Deployment, or Kubernetes replaces the Pods of one that has
 * several.
 */
function isUpdating(all: readonly DaemonView[], { progress }: Rollout<unknown>): boolean {
  const hasOldPods = ({ metadata, status = {} }: Deployment) =>
    (status.replicas ?? 0) >
    (status.observedGeneration === metadata.generation ? (status.updatedReplicas ?? 0) : 0);
  return (
    progress !== undefined ||
    all.some(({ found }) => found !== undefined && isRolling(found) && hasOldPods(found))
  );
}

/** The ready Pods with the wanted template, of a Deployment with several. */
function replacedPods({ found }: DaemonView, { progress }: Rollout<unknown>): number {
  const { updatedReplicas = 0, unavailableReplicas = 0 } = found?.status ?? {};
  return progress === undefined && found?.status?.observedGeneration === found?.metadata.generation
    ? Math.max(0, updatedReplicas - unavailableReplicas)
    : 0;
}

/** The progress of `all` daemons, and the obstacle of each `open` one. */
function explainProgress<T extends KubeObject, Hold>(
  { name, now }: ChildWorld<T>,
  { type, plural }: ChildDaemons<T>,
  {
    all,
    open,
    rollout,
  }: {
    readonly all: readonly DaemonView[];
    readonly open: readonly DaemonView[];
    readonly rollout: Rollout<Hold>;
  },
  { stopping, instances }: DaemonOptions<Hold>,
): string {
  const { held, rejected } = rollout;
  const podsOf = (views: readonly DaemonView[], count: (view: DaemonView) => number) =>
    views.reduce((sum, each) => sum + count(each), 0);
  const total = podsOf(all, ({ found }) => (isRolling(found) ? (found?.spec?.replicas ?? 1) : 1));
  const running = podsOf(all, ({ found, isBack }) =>
    isRolling(found) ? (found?.status?.availableReplicas ?? 0) : Number(isBack),
  );
  const updated = podsOf(all, (view) =>
    isRolling(view.found) ? replacedPods(view, rollout) : Number(!open.includes(view)),
  );
  const head = isUpdating(all, rollout)
    ? `Updating ${plural} of ${name}: ${updated} of ${total} updated`
    : `Starting ${plural} of ${name}: ${running} of ${total} running`;
  const explainHold = (hold: Hold) => stopping?.explain(hold) ?? "";
  // a Deployment that the API server rejects is not being created
  const away = open.filter(({ found }) => found !== undefined || rejected === undefined);
  return [
    head,
    ...(held === undefined ? [] : [sayHold(held, explainHold)]),
    ...away.flatMap((each) => explainAway(type, each, now, instances) ?? []),
  ].join("; ");
}
