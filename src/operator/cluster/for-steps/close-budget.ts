// A waiting drain and a waiting roll-out both act when a daemon returns. Neither Ceph nor the budget
// knows of the other's stop at once, so the budget decides which of them goes first.

import {
  isOwnedBy,
  ownerOfField,
  Pod,
  PodDisruptionBudget,
  rejectionOf,
} from "../../../library/kube/index.ts";
import { appLabels, appOf } from "../../daemons/labels.ts";
import { applier } from "../../daemons/names.ts";
import { budgetOf } from "../../daemons/pod/budget.ts";
import { isReady, timeOf } from "../../daemons/pod/pods.ts";
import { isAnyRestarting } from "../../daemons/rollout/is-restarting.ts";
import type { BuiltDaemon } from "../../daemons/rollout/observe.ts";
import { wouldChange } from "../../daemons/rollout/would-change.ts";
import type { Act } from "./act.ts";
import { names } from "./names.ts";
import type { World } from "./world.ts";

/** The budget for all Pods of an app. */
interface AppBudget {
  readonly name: string;
  readonly app: string;
}

/**
 * Closes the budget before the operator stops these daemons, and returns whether it may stop them.
 *
 * 1. The API server refuses each eviction that comes after the change of the budget.
 * 2. An earlier eviction is in the budget's status, or its Pod is being deleted. Then no daemon may stop.
 * 3. Another client may open the budget again, so it is read back.
 *
 * The steps that keep the budgets open them again once `mayReopen`.
 *
 * @throws Error if the budget does not remain closed
 */
export async function closeBudgetForStop(
  world: World,
  act: Act,
  budget: AppBudget,
  batch: readonly BuiltDaemon[],
): Promise<boolean> {
  const { namespace } = world.context;
  const countedOn = world.pods.filter((pod) => appOf(pod) === budget.app && isReady(pod));
  const areAllThere = async (found: PodDisruptionBudget | undefined) => {
    const evicted = found?.status?.disruptedPods ?? {};
    const pods = await act.live.list(Pod, { namespace, labels: appLabels(budget.app, namespace) });
    const ready = new Set(pods.filter(isReady).map(({ metadata }) => metadata.uid));
    return countedOn.every(
      ({ metadata }) => ready.has(metadata.uid) && !(metadata.name in evicted),
    );
  };

  const readBudget = () => act.live.get(PodDisruptionBudget, { namespace, name: budget.name });

  const found = await readBudget();
  // otherwise each pass with an old cache would close the budget, and open it again
  if (!(await areAllThere(found))) return false;
  const isOurs = isOwnedBy(found, world.context.owner.uid);
  if (!isOurs || !(await replacesPod(act, batch))) return true;
  if (!isClosed(found)) {
    const closed = await close(world, act, budget, found);
    if (!(await areAllThere(closed))) return false;
    const now = closed && (await readBudget());
    if (closed !== undefined && !isClosed(now)) throw new Error(explainOpen(budget, now));
  }
  act.stopping.add(budget.app);
  return true;
}

/** Milliseconds after which a request can no longer take effect: the API server allows 60 s. */
const arrivesWithinMs = 90_000;

/**
 * Whether a budget may allow more evictions, as far as the operator's own stops are concerned.
 * `isDone`: the step that restarts these daemons has found nothing left to do.
 *
 * 1. A stop without an answer may still arrive. So the budget remains closed in each pass that sends
 *    one, and after it has closed, for as long as a request of an earlier pass may be under way.
 *    Only the closing leaves a time, so a stop behind a budget that closed long ago is not covered.
 * 2. After a stop, it remains closed until the daemon has its new Pod, which Kubernetes counts.
 */
export async function mayReopen(
  { context: { namespace }, now }: World,
  act: Act,
  { name, app }: AppBudget,
  isDone: boolean,
): Promise<boolean> {
  if (act.stopping.has(app)) return false;
  const budget = await act.kube.get(PodDisruptionBudget, { namespace, name });
  if (!isDone && lateStopsEndIn(budget, now) > 0) return false;
  return !(await isAnyRestarting(act.live, { namespace, app, now }));
}

/** Milliseconds for which a stop may still arrive behind this budget; 0 or less if none can. */
export function lateStopsEndIn(budget: PodDisruptionBudget | undefined, now: number): number {
  const since = closedSince(budget);
  return since === undefined ? 0 : since + arrivesWithinMs - now;
}

/**
 * When the operator has closed the budget, in milliseconds since 1970; undefined if it is open, or
 * if another client has closed it.
 */
export function closedSince(budget: PodDisruptionBudget | undefined): number | undefined {
  const owner = isClosed(budget) ? ownerOfLimit(budget) : undefined;
  return owner?.manager === applier.fieldManager ? timeOf(owner.time) : undefined;
}

/** The budget for all mons or all OSDs, which the operator has closed. */
export interface ClosedBudget {
  readonly name: string;
  readonly of: "mon" | "osd";
  /** Milliseconds since 1970. */
  readonly since: number;
}

/** Those of a namespace's budgets that only the operator would open again. */
export function closedBudgets(budgets: readonly PodDisruptionBudget[]): ClosedBudget[] {
  return (["mon", "osd"] as const).flatMap((of) => {
    const name = of === "mon" ? names.monBudget : names.osdBudget;
    const since = closedSince(budgets.find(({ metadata }) => metadata.name === name));
    return since === undefined ? [] : [{ name, of, since }];
  });
}

const isClosed = (budget: PodDisruptionBudget | undefined): boolean =>
  budget?.spec?.maxUnavailable === 0;

const ownerOfLimit = (budget: PodDisruptionBudget | undefined) =>
  budget && ownerOfField(budget, ["f:spec", "f:maxUnavailable"]);

function explainOpen({ name }: AppBudget, budget: PodDisruptionBudget | undefined): string {
  const { manager = applier.fieldManager } = ownerOfLimit(budget) ?? {};
  const who = manager === applier.fieldManager ? "a webhook or another client" : manager;
  return `PodDisruptionBudget ${name} does not remain closed: ${who} sets its maxUnavailable back, and a drain could then stop a second daemon during a restart; exempt this budget there, and the restarts continue`;
}

/** A policy may reject the change in each pass. The budget must not close and open each time. */
async function replacesPod({ kube }: Act, batch: readonly BuiltDaemon[]): Promise<boolean> {
  for (const { wanted, found } of batch)
    if (found !== undefined && (await wouldChange(kube, { wanted, found }))) return true;
  return false;
}

/** Returns the closed budget; undefined if a policy rejects it, which must not end all updates. */
async function close(
  { context }: World,
  { kube }: Act,
  { name, app }: AppBudget,
  open: PodDisruptionBudget | undefined,
): Promise<PodDisruptionBudget | undefined> {
  const selected = appLabels(app, context.namespace);
  const wanted = budgetOf(context, { name, selected, allowed: { maxUnavailable: 0 } });
  let closed: PodDisruptionBudget | undefined;
  await rejectionOf(async () => {
    const options = { fieldManager: applier.fieldManager, replaces: open ?? "nothing" } as const;
    closed = await kube.apply(PodDisruptionBudget, wanted, options);
  });
  return closed;
}
