import {
  Deployment,
  keyOf,
  type Named,
  type Stored,
  specVersionOf,
} from "../../../library/kube/index.ts";
import { type BuiltImage, imageOfDeployment } from "../image/daemon-images.ts";
import type { Behind } from "../image/plan-versions.ts";
import { mapInPortions, mapSomeAtOnce, portionsOf } from "../in-portions.ts";
import { cephVersionLabel, doNotReconcileLabel } from "../labels.ts";
import { isSettled } from "../pod/pods.ts";
import { troubleOfWrite } from "../trouble/rejection-trouble.ts";
import type { FitFields } from "../trouble/say-misfit.ts";
import type { SettingFields } from "../trouble/setting-fields.ts";
import type { Trouble, Troubled } from "../trouble/trouble.ts";
import { decideRollout, isChanged, type RolloutDecision, type RolloutState } from "./decide.ts";
import {
  type Asking,
  isLastingRefusal,
  misfitOf,
  type Restart,
  type Turn,
  type Verdict,
  whyNotRestart,
} from "./guards.ts";
import { type Earlier, type Held, justChanged, type StopChoice } from "./hold.ts";
import { withoutUselessImages } from "./incurable.ts";
import { among, type BuiltDaemon, compared, type DaemonFacts, statesOf } from "./observe.ts";
import { restartBlockers } from "./restart-blockers.ts";
import type { RolloutAct, RolloutWorld } from "./world.ts";

/** A daemon, and how to build its wanted Deployment for an image. */
export interface WantedDaemon {
  /** `mon.a`, `osd.3` */
  readonly daemon: string;
  readonly build: (image: BuiltImage) => Named<Deployment>;
}

/**
 * Progress of a change: `done` of `of` daemons; `label` is the version of an update, as in labels
 * of Deployments: `20.2.4-0`.
 */
export interface Progress {
  readonly done: number;
  readonly of: number;
  readonly label?: string;
}

export interface Rollout<Own> {
  /**
   * Daemons that are being created, changed or brought back, in the given order; empty when all are
   * as wanted.
   */
  readonly pending: readonly string[];
  /** Those of them that have the change and are not back yet, or that this pass changed. */
  readonly moving: readonly string[];
  readonly held?: Held<Own>;
  /**
   * Deployments that stay as they are, because the API server rejects them or their new Pods could
   * not start; absent without any.
   */
  readonly rejected?: readonly Troubled[];
  /** Those of `rejected` whose new Pods no node would take; absent without any. */
  readonly unfit?: readonly Troubled[];
  /** Nothing changes any more until a user acts. */
  readonly needsUser?: boolean;
  /** Progress, while daemons of this type are being changed. */
  readonly progress?: Progress;
}

/** The settings of a type of daemon. `Own` is why a daemon of this type must not be stopped. */
export interface RolloutOptions<Own> extends Omit<DaemonFacts, "asGiven" | "isRejected"> {
  /** The image that a daemon should run now. */
  readonly imageFor: (daemon: string) => BuiltImage;
  /** The target image of an update in progress. */
  readonly goal?: BuiltImage | undefined;
  /** Why this type has not reached the target version although every Deployment is as wanted. */
  readonly behind?: () => Behind | undefined;
  /** The fields of the spec that configure a daemon; those of the type if absent. */
  readonly fieldsOf?: (daemon: string) => SettingFields;
  /** The field of the spec with a rule of their placement; below that of the type if absent. */
  readonly ruleField?: FitFields["ruleField"];
  /** Whether a daemon that Ceph does not report up holds no unique data: it is changed at once. */
  readonly changesIdle?: boolean;
  /** What has to happen to the types that update before this one; undefined if nothing. */
  readonly earlier: () => Promise<Earlier | undefined>;
  readonly suspectsBefore?: Asking<Own>["suspectsBefore"];
  /** Adds the record to a Deployment that gets another template. `isServing`: its daemon runs. */
  readonly addRecord?: (
    change: { readonly wanted: Named<Deployment>; readonly found: Stored<Deployment> },
    isServing: boolean,
  ) => Promise<Named<Deployment>>;
  /**
   * Whether the objects on which the roll-out depends are unchanged in the API server since the
   * pass read them. Called before anything is created or changed. If absent, the roll-out lists the
   * Deployments of its type before it creates one or stops a daemon.
   */
  readonly asSeen?: () => Promise<boolean>;
  /**
   * Runs just before these running daemons are stopped, and keeps drains from evicting others
   * meanwhile. False if an eviction has come first.
   */
  readonly excludeEvictions?: (batch: readonly BuiltDaemon[]) => Promise<boolean>;
  /** Runs just before a daemon's Deployment is created or changed. */
  readonly prepare?: (daemon: string) => Promise<void>;
  /**
   * Why the next daemon must not be stopped; undefined if it may. Use `choose` if several may be
   * stopped together.
   */
  readonly mayStop?: (daemon: string) => Promise<Own | undefined>;
  /**
   * The candidates may include daemons that free the quota which others lack. It must then ask
   * Ceph, whatever the spec says, because those others are not back.
   */
  readonly choose?: (
    candidates: readonly string[],
    states: readonly RolloutState[],
  ) => Promise<StopChoice<Own>>;
}

/**
 * Brings Deployments to their wanted state. A missing one is created at once. One that does not run
 * is changed at once if that may fix it. One that runs is stopped only if it passes all guards of
 * guards.ts. Each daemon keeps its image until it is its type's turn.
 * Daemons in `unmanaged` are neither created nor changed.
 *
 * If the API server rejects a Deployment, or an admission webhook reverts its change, it stays as
 * it was. This does not hold up other daemons: the next one has its turn in the same pass. The same
 * holds if no node would take its new Pod, or the API server would refuse it.
 */
export async function rollOut<Own>(
  world: RolloutWorld,
  act: RolloutAct,
  wanted: readonly WantedDaemon[],
  options: RolloutOptions<Own>,
): Promise<Rollout<Own>> {
  const unmoved: Unmoved = { asGiven: new Set(), rejected: new Map() };
  for (;;) {
    const before = unmoved.asGiven.size + unmoved.rejected.size;
    const plan = await planTurn(world, act, wanted, options, unmoved);
    const rollout = await takeTurn(world, act, plan, options, unmoved);
    if (unmoved.asGiven.size + unmoved.rejected.size === before) return rollout;
  }
}

/** Daemons whose Deployments did not change when this pass applied the wanted ones. */
interface Unmoved {
  /** The API server accepted the Deployment without a change. */
  readonly asGiven: Set<string>;
  /** It rejected the Deployment, for example because of a policy. */
  readonly rejected: Map<string, Troubled>;
}

/**
 * After this many rejections of the same change, this pass does not try the other daemons that get
 * it: each attempt costs questions to Ceph and to the API server.
 */
const mostRejections = 3;

/** What a roll-out has seen of its daemons, and what it has decided. */
interface Plan {
  readonly managed: readonly BuiltDaemon[];
  readonly states: readonly RolloutState[];
  readonly decision: RolloutDecision;
  readonly restarts: ReadonlyMap<string, Restart>;
  /** The daemons that keep their images, each with the hostname of its node. */
  readonly incurable: ReadonlyMap<string, string>;
  readonly unfit: readonly Troubled[];
}

async function planTurn<Own>(
  world: RolloutWorld,
  act: RolloutAct,
  wanted: readonly WantedDaemon[],
  options: RolloutOptions<Own>,
  { asGiven, rejected }: Unmoved,
): Promise<Plan> {
  const built = await mapInPortions(
    wanted.filter(({ daemon }) => !world.unmanaged.has(daemon)),
    ({ daemon, build }) => compared(daemon, build(options.imageFor(daemon)), world.deployments),
  );
  const seen = statesOf(world, built, {
    ...options,
    asGiven,
    isRejected: isRejectedBy(built, rejected, options),
  });
  const restarts = await pendingRestarts(world, act, { built, states: seen }, options);
  const misfits = unfitOf([...restarts.values()]);
  const { managed, incurable } = await withoutUselessImages(world, act, wanted, {
    managed: built,
    states: seen,
  });
  const states = seen.map((state) => ({
    ...state,
    ...(misfits.has(state.daemon) && { isRejected: true }),
    ...(incurable.has(state.daemon) && { isIncurable: true }),
  }));
  // until its turn, the status is about the earlier steps
  const isTold = misfits.size > 0 && (await options.earlier())?.cause !== "unfinished";
  return {
    managed,
    states,
    decision: decideRollout(states, options),
    restarts,
    incurable,
    unfit: isTold ? [...misfits.values()] : [],
  };
}

/** Does what is possible now, and adds to `unmoved`. */
async function takeTurn<Own>(
  world: RolloutWorld,
  act: RolloutAct,
  plan: Plan,
  options: RolloutOptions<Own>,
  unmoved: Unmoved,
): Promise<Rollout<Own>> {
  const { managed, states, decision, restarts, incurable, unfit } = plan;
  const { rejected } = unmoved;
  const prepared = new Set<string>();
  const prepare = async (daemon: string) => {
    if (!prepared.has(daemon)) await options.prepare?.(daemon);
    prepared.add(daemon);
  };
  const serving = new Set([...decision.candidates, ...decision.relief]);
  const apply = (daemons: readonly string[]) =>
    mapSomeAtOnce(among(managed, daemons), async (each) => {
      const recorded = await withItsRecord(each, serving.has(each.daemon), options);
      await applyOne(act, recorded, { ...options, prepare }, unmoved);
    });
  const pending = notRolledOut(managed, states, options);
  const progress = progressOf(managed, states, options.goal);
  const awaitsChange = new Set(states.flatMap((state) => (isChanged(state) ? [] : state.daemon)));
  const result = (held?: Held<Own>, changed: readonly string[] = []): Rollout<Own> => {
    const busy = [...new Set([...decision.awaited, ...decision.cure, ...changed])].filter(
      (daemon) => !rejected.has(daemon),
    );
    // a daemon that has only lost its Pod gets the change later
    const moving = busy.filter((daemon) => changed.includes(daemon) || !awaitsChange.has(daemon));
    const kept = [...rejected.values(), ...unfit];
    const areOnlyRejectedLeft = kept.length > 0 && held === undefined && busy.length === 0;
    return {
      pending,
      moving,
      ...(held === undefined ? {} : { held }),
      ...(kept.length === 0 ? {} : { rejected: kept }),
      ...(unfit.length === 0 ? {} : { unfit }),
      ...(areOnlyRejectedLeft || held?.needsUser === true ? { needsUser: true } : {}),
      ...(progress === undefined ? {} : { progress }),
    };
  };

  const ask = (
    daemons: readonly string[],
    asking: Pick<Asking<Own>, "occasion" | "suspectsBefore" | "turn" | "changeKey">,
  ) =>
    askGuards(
      // a cure may keep the present image
      among(managed, daemons).flatMap(({ daemon, wanted }) => {
        const restart = restarts.get(daemon);
        return restart === undefined ? [] : { ...restart, wanted };
      }),
      { world, act, earlier: options.earlier, hasOwnImage: options.type.hasOwnImage, ...asking },
      unmoved,
    );

  const atOnce = [...decision.make, ...decision.relabel, ...decision.cure];
  const [hasty] = atOnce;
  if (hasty !== undefined && options.asSeen !== undefined && !(await options.asSeen()))
    return result(justChanged(hasty));
  const rejectedBefore = rejected.size;
  // thousands of OSDs may need a cure at once, so those with the same change share a dry run
  await ask(decision.cure, { occasion: "cure", changeKey: options.changeKey });
  if (rejected.size > rejectedBefore) return result();
  // a pass that looked for all missing Deployments first might reach its time limit before it
  // creates one, and so might the next
  const missing = new Set(options.asSeen === undefined ? decision.make : []);
  for (const some of portionsOf(atOnce)) {
    const unsure = some.filter((daemon) => missing.has(daemon));
    await apply([
      ...(await goneIndeed(act, managed, unsure)),
      ...some.filter((daemon) => !missing.has(daemon)),
    ]);
  }

  const [next] = [...decision.candidates, ...decision.last];
  // the pass decides on what it read at its start; the next pass reports what this one changed
  const behind = next === undefined && pending.length === 0 ? options.behind?.() : undefined;
  if (behind !== undefined)
    return result({
      daemon: behind.daemon,
      why: { type: "behind", why: behind.why },
      recheckAfterMs: 2000,
    });
  if (next === undefined) return result(heldByTrial(incurable, decision.awaited));
  const isRelief = decision.relief.length > 0 && options.choose !== undefined;
  const turn: Turn<Own> = {
    awaited: isRelief ? undefined : decision.awaited[0],
    isOneAtATime: options.choose === undefined,
    choose: (daemons) => askKind(daemons, states, options),
    isAsSeen: () => options.asSeen?.() ?? areAsSeen(world, act, options, managed),
    excludeEvictions: async (daemons) => {
      // a preparation that fails in each pass must not close the budget each time
      await mapSomeAtOnce(daemons, prepare);
      return (await options.excludeEvictions?.(among(managed, daemons))) ?? true;
    },
  };
  const rejectedSoFar = rejected.size;
  const running = await ask(isRelief ? decision.relief : decision.candidates, {
    occasion: "running",
    suspectsBefore: options.suspectsBefore,
    turn,
  });
  if (rejected.size > rejectedSoFar) return result();
  const wait = running.decisive?.type === "held" ? running.decisive : undefined;
  // daemons that no other waits for come last, or when the others may need them
  const isDueForIdle = running.free.length === 0 && wait?.isRefused !== false;
  const { free, decisive } = isDueForIdle
    ? await ask(decision.last, { occasion: "idle", turn })
    : running;
  await apply(free);
  return result(decisive?.type === "held" ? decisive.held : wait?.held, free);
}

/** The changes that would replace a Pod, by daemon. */
async function pendingRestarts(
  { context: { namespace }, pods }: RolloutWorld,
  act: RolloutAct,
  {
    built,
    states,
  }: { readonly built: readonly BuiltDaemon[]; readonly states: readonly RolloutState[] },
  { type, fieldsOf, ruleField }: Pick<RolloutOptions<unknown>, "type" | "fieldsOf" | "ruleField">,
): Promise<ReadonlyMap<string, Restart>> {
  const changes = built.flatMap((change, index) => {
    const state = states[index];
    return state?.lacks === "template"
      ? { ...change, runs: state.isBack || state.serves, formerPod: state.formerPod }
      : [];
  });
  const blockers = await restartBlockers(act, { namespace, pods, changes });
  return new Map(
    changes.map(({ daemon, wanted, found }) => {
      const fields = { ...(fieldsOf?.(daemon) ?? type.fields), ruleField };
      return [daemon, { daemon, wanted, found, fields, blocker: blockers.get(daemon) }];
    }),
  );
}

/** Asks the guards, and records the daemons that they refuse for good. */
async function askGuards<Own>(
  restarts: readonly Restart[],
  asking: Asking<Own>,
  { rejected }: Unmoved,
): Promise<Verdict<Own>> {
  const verdict = await whyNotRestart(restarts, asking);
  for (const restart of restarts) {
    const obstacle = verdict.obstacles.get(restart.daemon);
    if (isLastingRefusal(obstacle))
      rejected.set(restart.daemon, troubled(restart, obstacle.trouble));
  }
  return verdict;
}

const troubled = ({ wanted }: Pick<Restart, "wanted">, trouble: Trouble): Troubled => ({
  object: `Deployment ${wanted.metadata.name}`,
  trouble,
});

/** The first daemon that keeps its image, and is not reported as one that others wait for. */
function heldByTrial(
  incurable: ReadonlyMap<string, string>,
  awaited: readonly string[],
): Held<never> | undefined {
  for (const [daemon, hostname] of incurable)
    if (!awaited.includes(daemon)) return { daemon, why: { type: "imageUntried", hostname } };
  return undefined;
}

/** The Deployments whose new Pods no node would take, by daemon. No other daemon waits for them. */
function unfitOf(restarts: readonly Restart[]): ReadonlyMap<string, Troubled> {
  return new Map(
    restarts.flatMap((restart) => {
      const trouble = misfitOf(restart);
      return trouble === undefined ? [] : [[restart.daemon, troubled(restart, trouble)] as const];
    }),
  );
}

/** Only a change of the template gets a new record. */
async function withItsRecord(
  daemon: BuiltDaemon,
  isServing: boolean,
  { addRecord }: Pick<RolloutOptions<unknown>, "addRecord">,
): Promise<BuiltDaemon> {
  const { wanted, found, lacks } = daemon;
  if (addRecord === undefined || found === undefined || lacks !== "template") return daemon;
  return { ...daemon, wanted: await addRecord({ wanted, found }, isServing) };
}

/** Applies a daemon's Deployment, and records if it does not change. */
async function applyOne(
  act: RolloutAct,
  { daemon, wanted, found }: BuiltDaemon,
  { type, fieldsOf, prepare }: Pick<RolloutOptions<unknown>, "type" | "fieldsOf" | "prepare">,
  { asGiven, rejected }: Unmoved,
): Promise<void> {
  await prepare?.(daemon);
  const apply = async () => {
    const applied = (await act.apply(Deployment, wanted)) as Deployment;
    if (found !== undefined && applied.metadata.resourceVersion === found.metadata.resourceVersion)
      asGiven.add(daemon);
  };
  const trouble = await troubleOfWrite(apply, fieldsOf?.(daemon) ?? type.fields);
  if (trouble === undefined) return;
  rejected.set(daemon, troubled({ wanted }, trouble));
}

/**
 * Whether the API server has rejected a daemon's Deployment, or the same change of several others.
 */
function isRejectedBy(
  managed: readonly BuiltDaemon[],
  rejected: ReadonlyMap<string, Troubled>,
  { changeKey }: Pick<DaemonFacts, "changeKey">,
): (daemon: string) => boolean {
  // a quota may forbid only new Deployments
  const isThere = new Set(
    managed.flatMap(({ daemon, found }) => (found === undefined ? [] : [daemon])),
  );
  const changeOf = (daemon: string) => `${isThere.has(daemon)} ${changeKey?.(daemon) ?? ""}`;
  const keys = Map.groupBy(rejected.keys(), changeOf);
  return (daemon) =>
    rejected.has(daemon) || (keys.get(changeOf(daemon))?.length ?? 0) >= mostRejections;
}

function notRolledOut(
  managed: readonly BuiltDaemon[],
  states: readonly RolloutState[],
  { serves }: Pick<DaemonFacts, "serves">,
): string[] {
  const different = new Set(
    states.filter(({ lacks }) => lacks !== "nothing").map(({ daemon }) => daemon),
  );
  return managed
    .filter(
      ({ daemon, found }) =>
        different.has(daemon) || found === undefined || !isSettled(found, serves(daemon)),
    )
    .map(({ daemon }) => daemon);
}

/**
 * The daemons whose Deployments are missing in the API server, too, and not only in the operator's
 * cache. An existing Deployment without the labels by which the operator finds it gets them back;
 * the next pass sees it.
 */
async function goneIndeed(
  act: RolloutAct,
  managed: readonly BuiltDaemon[],
  missing: readonly string[],
): Promise<string[]> {
  const gone = await mapSomeAtOnce(among(managed, missing), async ({ daemon, wanted }) => {
    const found = await act.live.get(Deployment, keyOf(wanted));
    if (found !== undefined) await makeFindable(act, found, wanted);
    return found === undefined ? [daemon] : [];
  });
  return gone.flat();
}

/** Restores a Deployment's labels, except the version, which says what it runs. */
async function makeFindable(
  act: RolloutAct,
  { metadata }: Stored<Deployment>,
  wanted: Deployment,
): Promise<void> {
  const { [cephVersionLabel]: _version, ...labels } = wanted.metadata.labels ?? {};
  const isFound = ["app", "rook_cluster"].every(
    (label) => metadata.labels?.[label] === labels[label],
  );
  if (isFound || metadata.labels?.[doNotReconcileLabel] !== undefined) return;
  const { uid, resourceVersion } = metadata;
  await act.kube.mergePatch(Deployment, keyOf(wanted), {
    metadata: { uid, resourceVersion, labels },
  });
}

/**
 * Whether the Deployments of this type are unchanged in the API server: a daemon whose Deployment
 * changed meanwhile is stopping.
 */
async function areAsSeen(
  { context: { namespace } }: RolloutWorld,
  { live }: RolloutAct,
  { type }: Pick<DaemonFacts, "type">,
  managed: readonly BuiltDaemon[],
): Promise<boolean> {
  const now = await live.list(Deployment, {
    namespace,
    labels: { app: type.app, rook_cluster: namespace },
  });
  const versions = new Map(
    now.map((deployment) => [deployment.metadata.name, specVersionOf(deployment)]),
  );
  return managed.every(
    ({ found }) =>
      found === undefined || versions.get(found.metadata.name) === specVersionOf(found),
  );
}

async function askKind<Own>(
  candidates: readonly string[],
  states: readonly RolloutState[],
  { choose: ask, mayStop }: RolloutOptions<Own>,
): Promise<StopChoice<Own>> {
  if (ask !== undefined) return ask(candidates, states);
  const [first] = candidates;
  if (first === undefined || mayStop === undefined) return { stop: [] };
  const why = await mayStop(first);
  return why === undefined ? { stop: [first] } : { held: { daemon: first, why }, isRefused: true };
}

function progressOf(
  managed: readonly BuiltDaemon[],
  states: readonly RolloutState[],
  goal: BuiltImage | undefined,
): Progress | undefined {
  const images = new Map(
    managed.map(({ daemon, found }) => [daemon, found && imageOfDeployment(found)?.image]),
  );
  const hasGoal = ({ daemon }: RolloutState) =>
    goal !== undefined && images.get(daemon) === goal.image;
  const isThere = (state: RolloutState) =>
    state.lacks !== "template" &&
    state.lacks !== "deployment" &&
    state.isBack &&
    (goal === undefined || hasGoal(state));
  const done = states.filter(isThere).length;
  const isUnderWay =
    states.some(({ lacks }) => lacks === "template") ||
    (goal !== undefined && done < states.length && states.some(hasGoal));
  if (!isUnderWay) return undefined;
  return { done, of: states.length, ...(goal === undefined ? {} : { label: goal.label }) };
}
