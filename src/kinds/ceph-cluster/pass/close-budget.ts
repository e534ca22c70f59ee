// A waiting drain and a waiting roll-out both act when a daemon returns. Neither Ceph nor the budget
// knows of the other's stop at once, so the budget decides which of them goes first.

import { appLabels, appOf } from "../../../daemons/labels.ts";
import { applier } from "../../../daemons/names.ts";
import { budgetOf } from "../../../daemons/pod/budget.ts";
import { isReady } from "../../../daemons/pod/pods.ts";
import type { BuiltDaemon } from "../../../daemons/rollout/observe.ts";
import { wouldChange } from "../../../daemons/rollout/would-change.ts";
import { isOwnedBy, Pod, PodDisruptionBudget, rejectionOf } from "../../../kube/index.ts";
import type { Act } from "./act.ts";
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
 *
 * The steps that keep the budgets open them again, but not while `isAnyRestarting`.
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

  const found = await act.live.get(PodDisruptionBudget, { namespace, name: budget.name });
  // otherwise each pass with an old cache would close the budget, and open it again
  if (!(await areAllThere(found))) return false;
  const isOpen = isOwnedBy(found, world.context.owner.uid) && found?.spec?.maxUnavailable !== 0;
  if (!isOpen || !(await replacesPod(act, batch))) return true;
  return areAllThere(await close(world, act, budget, found));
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
