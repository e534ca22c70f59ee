// Ceph stops a PG that has fewer copies than `min_size`, and resets `min_size` with each change of
// `size`. So a pool that goes from one copy straight to three stops until its backfill has ended.

import { defaultMinSize, type PoolDetail } from "../ceph/commands/pool.ts";
import type { PoolAction } from "./pool-action.ts";

/** A pool's `size` and `min_size`. */
export interface Sizes {
  readonly size: number;
  readonly minSize: number;
}

/** What the steps depend on. */
export interface SizeFacts {
  /** The mons' `osd_pool_default_min_size`. */
  readonly option: string | undefined;
  /** The complete copies or chunks of each PG; empty if they are unknown. */
  readonly copies: readonly number[];
}

/** A pool whose next step waits until each of its PGs has the `needed` copies or chunks. */
export interface SizeProgress {
  readonly goal: Sizes;
  readonly needed: number;
  /** Undefined if the mgr does not say. */
  readonly pgs: { readonly done: number; readonly total: number } | undefined;
}

/** The actions that are safe now, and the progress if some have to wait. */
export interface SizeStep {
  readonly actions: readonly PoolAction[];
  readonly progress?: SizeProgress;
}

type Setting = Extract<PoolAction, { type: "set" }>;

/** The action that sets this option of the pool, if there is one. */
export const settingOf = (actions: readonly PoolAction[], name: string): Setting | undefined =>
  actions.find((action): action is Setting => action.type === "set" && action.name === name);

/** An invalid `min_size` takes no part in the steps, so that Ceph rejects it at once. */
function validMinSize(actions: readonly PoolAction[], size: number): Setting | undefined {
  const action = settingOf(actions, "min_size");
  const value = Number(action?.value);
  return Number.isInteger(value) && value >= 1 && value <= size ? action : undefined;
}

/** The sizes that the pool is to have after all of these actions. */
export function goalOf(
  pool: PoolDetail,
  actions: readonly PoolAction[],
  option: SizeFacts["option"],
): Sizes {
  const size = Number(settingOf(actions, "size")?.value ?? pool.size);
  const asked = validMinSize(actions, size);
  if (asked !== undefined) return { size, minSize: Number(asked.value) };
  if (size === pool.size) return { size, minSize: pool.min_size };
  const usual = defaultMinSize(size, option);
  return { size, minSize: size > pool.size ? Math.max(usual, pool.min_size) : usual };
}

/**
 * Limits the actions on `size` and `min_size` to the next step, and keeps all others.
 *
 * 1. `min_size` rises only as far as every PG has copies.
 * 2. If that allows the goal, the pool goes there at once.
 * 3. Otherwise it grows as far as Ceph's `min_size` for the new size allows.
 * 4. If no size allows that and all copies exist, it gets one more and keeps its `min_size`.
 * 5. A pool that grows gets a lower `min_size` only if its spec asks for that.
 */
export function nextSizeStep(
  pool: PoolDetail,
  actions: readonly PoolAction[],
  { option, copies }: SizeFacts,
): SizeStep {
  const goal = goalOf(pool, actions, option);
  const fewest = copies.reduce((a, b) => Math.min(a, b), copies.length === 0 ? 0 : pool.size);
  const most = Math.max(pool.min_size, fewest);
  const isInReach = goal.minSize <= most;
  const size = isInReach ? goal.size : largestSize(pool, goal, most, option);
  const resize = settingOf(actions, "size");
  const asked = validMinSize(actions, goal.size);

  const step: PoolAction[] = [];
  if (resize !== undefined && size !== pool.size) step.push({ ...resize, value: String(size) });
  if (asked !== undefined && isInReach) step.push(asked);
  else if (size > pool.size) step.push({ type: "limitMinSize", least: pool.min_size, most });
  const limited = actions.flatMap((action) => {
    if (action === (resize ?? asked)) return step;
    return action === asked ? [] : action;
  });

  const isLast = isInReach || (size === goal.size && asked === undefined);
  if (isLast) return { actions: limited };
  const done = copies.filter((count) => count > most).length;
  const pgs = copies.length === 0 ? undefined : { done, total: copies.length };
  return { actions: limited, progress: { goal, needed: most + 1, pgs } };
}

function largestSize(pool: PoolDetail, goal: Sizes, mostMinSize: number, option?: string): number {
  for (let size = goal.size; size > pool.size; size -= 1)
    if (defaultMinSize(size, option) <= mostMinSize || size === mostMinSize + 1) return size;
  return pool.size;
}
