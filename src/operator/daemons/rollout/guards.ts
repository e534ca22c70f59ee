// The one list of reasons why a daemon may not restart now. A new guard is one entry in `guards`.

import { Deployment } from "../../../library/kube/index.ts";
import { heldBy } from "../daemon-state.ts";
import { mapSomeAtOnce } from "../in-portions.ts";
import { keyIdOf } from "../keys/key-record.ts";
import { type FitFields, unfitTrouble } from "../trouble/say-misfit.ts";
import type { Trouble } from "../trouble/trouble.ts";
import { deletedClaimTrouble } from "./deleted-claim.ts";
import { refusedPodTrouble } from "./explain-refusal.ts";
import { type Earlier, type Held, type HoldReason, justChanged, type StopChoice } from "./hold.ts";
import { orderedPartOf } from "./ordered-part.ts";
import { isLasting, type PodChange, podRefusals } from "./pod-refusal.ts";
import { type RestartBlocker, restartBlockers } from "./restart-blockers.ts";
import { type Change, type DaemonFlags, holdsBack } from "./turns.ts";
import { untriedNodes } from "./untried-nodes.ts";
import type { RolloutAct, RolloutWorld } from "./world.ts";
import { wouldRevert } from "./would-change.ts";

/** A change that replaces a daemon's Pod. */
export interface Restart extends PodChange {
  /** The fields of the spec that configure the daemon, for messages. */
  readonly fields: FitFields;
  readonly blocker?: RestartBlocker | undefined;
}

/** What the daemons have to lose by their restart. */
export type Occasion =
  /** They serve. */
  | "running"
  /** They do not serve, and no other daemon waits for them. */
  | "idle"
  /** They do not serve, and the change may fix them. */
  | "cure"
  /** They run, but no data depends on them, so they all restart together. */
  | "agent"
  /** They are scaled to 0, and get no new Pod. */
  | "stop";

/** What only a roll-out knows. `Own` is why a daemon of its type must not be stopped. */
export interface Turn<Own> {
  /** A daemon of the type that is not back yet. */
  readonly awaited: string | undefined;
  readonly isOneAtATime: boolean;
  /** Asks the kind, which asks Ceph. */
  readonly choose: (daemons: readonly string[]) => Promise<StopChoice<Own>>;
  /** Whether the API server confirms what the pass has read. */
  readonly isAsSeen: () => Promise<boolean>;
  /** Keeps drains from evicting other daemons. False if an eviction has come first. */
  readonly excludeEvictions: (daemons: readonly string[]) => Promise<boolean>;
}

/** The circumstances of some restarts. Without `earlier`, `suspectsBefore` and `turn`, no other daemon counts. */
export interface Asking<Own> {
  readonly world: RolloutWorld;
  readonly act: Pick<RolloutAct, "kube" | "live" | "opponentOver">;
  readonly occasion: Occasion;
  /** What has to happen to the types that update before these daemons; undefined if nothing. */
  readonly earlier?: (() => Promise<Earlier | undefined>) | undefined;
  /** The daemons of later types that a change has taken down, and for which such a change waits. */
  readonly suspectsBefore?: ((change: Change) => readonly DaemonFlags[]) | undefined;
  readonly turn?: Turn<Own>;
  /** The daemons do not run Ceph's image. */
  readonly hasOwnImage?: boolean | undefined;
  /** Daemons with the same key get the same change, and share one dry run. */
  readonly changeKey?: ((daemon: string) => string) | undefined;
}

/** Why a daemon keeps its Pod. */
export type Obstacle<Own> =
  /** Its new Pod could not start. Unless `isLasting`, that ends once the others have theirs. */
  | { readonly type: "refused"; readonly trouble: Trouble; readonly isLasting: boolean }
  /** It waits. With `isRefused`, the wait may be long, so idle daemons get their change first. */
  | { readonly type: "held"; readonly held: Held<Own>; readonly isRefused: boolean }
  /** Others go first. */
  | { readonly type: "later" };

/** What the guards say about some restarts. */
export interface Verdict<Own> {
  /** The daemons that may restart now, together. */
  readonly free: readonly string[];
  readonly obstacles: ReadonlyMap<string, Obstacle<Own>>;
  /** If no daemon is free: the obstacle of the one that has passed the most guards. */
  readonly decisive?: Obstacle<Own> | undefined;
}

/** Returns one entry for each restart, in order: its obstacle, or undefined if it passes. */
type Guard = <Own>(
  restarts: readonly Restart[],
  asking: Asking<Own>,
) => Found<Own> | Promise<Found<Own>>;
type Found<Own> = readonly (Obstacle<Own> | undefined)[];

const withNewPod: readonly Occasion[] = ["running", "idle", "cure", "agent"];

/** Each guard sees the restarts that have passed those before it. So those that cost requests come last. */
const guards: readonly (readonly [Guard, readonly Occasion[]])[] = [
  [isNotPaused, ["running"]],
  [noClientSetsItBack, withNewPod],
  [othersAreBack, ["running", "idle"]],
  [earlierTypesAreDone, ["running", "idle", "agent"]],
  [noLaterTypeIsBroken, ["running"]],
  [configIsReadable, ["running", "agent"]],
  [specFitsANode, withNewPod],
  [nodeTakesThePod, ["running"]],
  [isNextInOrder, ["running"]],
  [nodeHasRunTheImage, ["running"]],
  [kindAgrees, ["running"]],
  [cacheIsCurrent, ["running", "idle"]],
  [podIsAdmitted, withNewPod],
  [keepsNoDeletedClaim, [...withNewPod, "stop"]],
  [noEvictionCameFirst, ["running"]],
];

/** Puts restarts, which are in the order in which they are due, through all guards. */
export async function whyNotRestart<Own = never>(
  restarts: readonly Restart[],
  asking: Asking<Own>,
): Promise<Verdict<Own>> {
  const obstacles = new Map<string, Obstacle<Own>>();
  let left = restarts;
  for (const [guard, occasions] of guards) {
    if (left.length === 0) break;
    if (!occasions.includes(asking.occasion)) continue;
    const found = await guard(left, asking);
    for (const [index, { daemon }] of left.entries()) {
      const obstacle = found[index];
      if (obstacle !== undefined) obstacles.set(daemon, obstacle);
    }
    left = left.filter(({ daemon }) => !obstacles.has(daemon));
    // a roll-out chooses its batch again without the refused daemons
    const mustChooseAgain = asking.turn !== undefined && found.some(isLastingRefusal);
    if (left.length === 0 || mustChooseAgain) return { free: [], obstacles, decisive: found[0] };
  }
  return { free: left.map(({ daemon }) => daemon), obstacles };
}

/** Whether only a change of the spec, or of what refuses the Pod, ends this obstacle. */
export function isLastingRefusal<Own>(
  obstacle: Obstacle<Own> | undefined,
): obstacle is Extract<Obstacle<Own>, { type: "refused" }> {
  return obstacle?.type === "refused" && obstacle.isLasting;
}

/** The restarts of daemons that run, for callers without a roll-out. */
export async function restartsOf(
  { context: { namespace }, pods }: RolloutWorld,
  act: Pick<RolloutAct, "kube" | "live">,
  changes: readonly PodChange[],
  fields: FitFields,
): Promise<Restart[]> {
  const running = changes.map((change) => ({ ...change, runs: true }));
  const blockers = await restartBlockers(act, { namespace, pods, changes: running });
  return changes.map((change) => ({ ...change, fields, blocker: blockers.get(change.daemon) }));
}

const held = <Own>(daemon: string, why: HoldReason<Own>, isRefused: boolean): Obstacle<Own> => ({
  type: "held",
  held: { daemon, why },
  isRefused,
});

const refused = (trouble: Trouble | undefined): Obstacle<never> | undefined =>
  trouble && { type: "refused", trouble, isLasting: true };

const allJustChanged = (restarts: readonly Restart[]): Found<never> =>
  restarts.map(({ daemon }) => ({ type: "held", held: justChanged(daemon), isRefused: false }));

/** The daemon would stop when a user resumes its Deployment, whatever the guards say then. */
function isNotPaused(restarts: readonly Restart[]): Found<never> {
  return restarts.map(({ daemon, found }) =>
    found !== undefined && heldBy(found) === "pause"
      ? held(daemon, { type: "paused" }, true)
      : undefined,
  );
}

/** The operator delays a repeated correction, and no budget may close for a write that is not sent. */
function noClientSetsItBack<Own>(restarts: readonly Restart[], { act }: Asking<Own>): Found<Own> {
  return restarts.map(({ wanted }) => {
    const opponent = act.opponentOver?.(Deployment, wanted);
    if (opponent === undefined) return undefined;
    return refused({
      what: `is changed again and again by ${opponent}`,
      since: undefined,
      help: `make ${opponent} leave it alone; the operator sets it back within a minute`,
    });
  });
}

function othersAreBack<Own>(restarts: readonly Restart[], { turn }: Asking<Own>): Found<Own> {
  const awaited = turn?.awaited;
  if (awaited === undefined) return [];
  return restarts.map(({ daemon }) => held(daemon, { type: "awaits", daemon: awaited }, false));
}

/** An update that may wait for weeks holds back only the parts that `orderedPartOf` names. */
async function earlierTypesAreDone<Own>(
  restarts: readonly Restart[],
  { earlier }: Asking<Own>,
): Promise<Found<Own>> {
  const first = await earlier?.();
  if (first === undefined) return [];
  return restarts.map(({ daemon, wanted, found }) => {
    if (holdsBack(first, "edit") || found === undefined)
      return held(daemon, { type: "notItsTurn", first }, false);
    const part = orderedPartOf({ wanted, found });
    return part && held(daemon, { type: "notItsTurn", first, part }, false);
  });
}

function noLaterTypeIsBroken<Own>(
  restarts: readonly Restart[],
  { act, suspectsBefore }: Asking<Own>,
): Found<Own> | Promise<Found<Own>> {
  if (suspectsBefore === undefined) return [];
  return mapSomeAtOnce(
    restarts,
    async ({ daemon, wanted, found }): Promise<Obstacle<Own> | undefined> => {
      if (found === undefined) return undefined;
      const change = orderedPartOf({ wanted, found }) === undefined ? "edit" : "ordered";
      if (suspectsBefore(change).length === 0) return undefined;
      // only a dry run tells a revert from an edit
      const isRevert = await wouldRevert(act.kube, { wanted, found });
      const [suspect] = suspectsBefore(isRevert ? "revert" : change);
      if (suspect === undefined) return undefined;
      if (suspect.presence === "starting")
        return held<Own>(daemon, { type: "awaits", daemon: suspect.daemon }, false);
      const why = { type: "broken", daemon: suspect.daemon } as const;
      return { type: "held", held: { daemon, why, needsUser: true }, isRefused: false };
    },
  );
}

/**
 * While ceph.conf is unreadable, a stopped daemon would not come back. Only one whose Secret has
 * its next key goes on, because the key with which it runs may become invalid at any time.
 */
function configIsReadable<Own>(restarts: readonly Restart[], { world }: Asking<Own>): Found<Own> {
  if (world.isOverrideUnreadable !== true) return [];
  const generationOf = (deployment?: Deployment) =>
    (deployment && keyIdOf(deployment))?.generation ?? 0;
  return restarts.map(({ daemon, wanted, found }) =>
    generationOf(wanted) > generationOf(found)
      ? undefined
      : held(daemon, { type: "overrideUnreadable" }, true),
  );
}

/** The trouble of a new Pod that no node would take, whatever the state of the nodes. */
export function misfitOf({ blocker, fields }: Restart): Trouble | undefined {
  return blocker?.type === "spec" ? unfitTrouble(blocker.nodes, fields) : undefined;
}

function specFitsANode(restarts: readonly Restart[]): Found<never> {
  return restarts.map((restart) => refused(misfitOf(restart)));
}

function nodeTakesThePod(restarts: readonly Restart[]): Found<never> {
  return restarts.map(({ daemon, blocker, fields }) => {
    if (blocker?.type === "nodes")
      return held(daemon, { ...blocker, type: "noNode", fields }, true);
    return blocker?.type === "formerPod" ? held(daemon, blocker, true) : undefined;
  });
}

/** Daemons that stop one at a time keep their order, in which the active one may come last. */
function isNextInOrder<Own>(restarts: readonly Restart[], { turn }: Asking<Own>): Found<Own> {
  if (turn?.isOneAtATime !== true) return [];
  return restarts.map((_, index) => (index === 0 ? undefined : { type: "later" }));
}

async function nodeHasRunTheImage<Own>(
  restarts: readonly Restart[],
  { world, act, hasOwnImage = false }: Asking<Own>,
): Promise<Found<Own>> {
  if (hasOwnImage) return [];
  const untried = await untriedNodes(world, act, restarts);
  return restarts.map(({ daemon }) => {
    const hostname = untried.get(daemon)?.hostname;
    return hostname === undefined
      ? undefined
      : held(daemon, { type: "imageUntried", hostname }, true);
  });
}

async function kindAgrees<Own>(
  restarts: readonly Restart[],
  { turn }: Asking<Own>,
): Promise<Found<Own>> {
  if (turn === undefined) return [];
  const choice = await turn.choose(restarts.map(({ daemon }) => daemon));
  if ("stop" in choice) {
    const stop = new Set(choice.stop);
    return restarts.map(({ daemon }) => (stop.has(daemon) ? undefined : { type: "later" }));
  }
  const own: Held<Own> = { ...choice.held, why: { type: "own", why: choice.held.why } };
  return restarts.map(() => ({ type: "held", held: own, isRefused: choice.isRefused }));
}

async function cacheIsCurrent<Own>(
  restarts: readonly Restart[],
  { turn }: Asking<Own>,
): Promise<Found<Own>> {
  return (await turn?.isAsSeen()) === false ? allJustChanged(restarts) : [];
}

async function podIsAdmitted<Own>(
  restarts: readonly Restart[],
  { world, act, changeKey }: Asking<Own>,
): Promise<Found<Own>> {
  const refusals = await podRefusals(world, act, restarts, changeKey);
  return restarts.map(({ daemon, fields }) => {
    const why = refusals.get(daemon);
    return (
      why && { type: "refused", trouble: refusedPodTrouble(why, fields), isLasting: isLasting(why) }
    );
  });
}

function keepsNoDeletedClaim<Own>(
  restarts: readonly Restart[],
  { act }: Asking<Own>,
): Promise<Found<Own>> {
  return mapSomeAtOnce(restarts, async ({ found }) =>
    refused(await deletedClaimTrouble(act.live, found)),
  );
}

async function noEvictionCameFirst<Own>(
  restarts: readonly Restart[],
  { turn }: Asking<Own>,
): Promise<Found<Own>> {
  const isFirst = await turn?.excludeEvictions(restarts.map(({ daemon }) => daemon));
  return isFirst === false ? allJustChanged(restarts) : [];
}
