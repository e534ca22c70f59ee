import { isCephError } from "../../ceph/ceph-error.ts";
import { clusterStatus } from "../../ceph/commands/cluster.ts";
import { orUndefined } from "../../ceph/or-undefined.ts";
import { missingRight } from "../../kube/client/missing-right.ts";
import { requestedDelayMs } from "../../kube/client/retry.ts";
import { ObjectGoneError } from "../../reconcile/guarded.ts";
import { withoutRight } from "../../reconcile/without-right.ts";
import type { Act } from "./pass/act.ts";
import type { StepResult } from "./pass/outcome.ts";
import { blocked, type Outcome } from "./pass/outcome.ts";
import type { World } from "./pass/world.ts";

/** Runs the steps of one pass, one after another. */
export interface Steps {
  /**
   * Runs a step. A step that fails has no result: it delays only the steps that need its result. The operator reports the error in the
   * status and retries. If a step fails because Ceph does not answer, and Ceph does not answer a status request either, the remaining steps
   * see a world without Ceph; otherwise each of them would wait for the same timeout.
   *
   * @throws ObjectGoneError if the CephCluster no longer exists; and any error of the step if the pass was aborted
   */
  readonly run: <T = never>(name: string, step: (world: World) => Promise<Outcome | StepResult<T>>) => Promise<StepResult<T>>;
  /** The world for the next step. */
  readonly seen: () => World;
}

/** Creates the runner for the steps of a pass that starts in `world`; `patienceMs` is the time for Ceph to answer. */
export function stepsOf(world: World, act: Act, { patienceMs }: { readonly patienceMs: number }): Steps {
  let seen = world;
  return {
    seen: () => seen,
    run: async (name, step) => {
      act.signal.throwIfAborted();
      try {
        const answer = await step(seen);
        return "outcome" in answer ? answer : { outcome: answer };
      } catch (error) {
        if (error instanceof ObjectGoneError) throw error;
        if (isCephError(error) && error.unanswered) seen = await askAgain(seen, act, patienceMs);
        return { outcome: failed(name, seen, act, error) };
      }
    },
  };
}

/**
 * The outcome of a failed step.
 *
 * @throws the error itself if the pass was aborted
 */
export function failed(name: string, { context }: World, { signal, log }: Act, error: unknown): Outcome {
  if (signal.aborted) throw error;
  log.warn("step failed", { step: name, error });
  const right = missingRight(error);
  if (right !== undefined) return withoutRight(right, context.operatorNamespace);
  return blocked(
    "StepFailed",
    `${name}: ${error instanceof Error ? error.message : String(error)}`,
    Math.max(3000, requestedDelayMs(error)),
  );
}

/** The world with a new status from Ceph after a question without an answer. */
async function askAgain(world: World, { ceph, signal }: Act, patienceMs: number): Promise<World> {
  const { ceph: before, ...others } = world;
  if (before === undefined) return world;
  const status = await orUndefined(clusterStatus(ceph, { signal, timeoutMs: Math.max(patienceMs, 2000) }));
  return status === undefined ? others : { ...world, ceph: { ...before, status } };
}
