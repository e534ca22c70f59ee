import { missingRight, requestedDelayMs } from "../../../library/kube/index.ts";
import {
  createStepRunner,
  type StepResult as Result,
  redactText,
  type StepRunner,
} from "../../../library/runtime/index.ts";
import { isExternal } from "../../api/ceph-cluster/ceph-cluster.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { clusterStatus } from "../../ceph/commands/cluster.ts";
import { orUndefined } from "../../ceph/or-undefined.ts";
import { areMany, letOthersRun } from "../../daemons/in-portions.ts";
import { type HazardFacts } from "../../hazards/hazard.ts";
import type { Finding } from "./findings.ts";
import { ObjectGoneError } from "./guarded.ts";
import { blocked, notYet, recheck, type StepOutcome, waiting } from "./outcome.ts";
import type { Act, World } from "./pass.ts";
import type { PassResult } from "./pass-result.ts";
import { withoutRight } from "./without-right.ts";

export { isDone } from "../../../library/runtime/index.ts";

/**
 * The runtime's result of a step, with its findings. `R` and `Own` are its kind's reasons and
 * events.
 */
export interface StepResult<T = never, R extends string = never, Own extends string = never>
  extends Result<T, R> {
  readonly outcome: StepOutcome<R>;
  /**
   * For a step over several things, such as pools: the outcome of each. They are reported instead
   * of `outcome`.
   */
  readonly parts?: readonly StepOutcome<R>[];
  /** What the step has to tell the user besides its outcome. */
  readonly findings?: readonly Finding<Own>[] | undefined;
  /** What the step has seen anyway, and what the hazards of its object depend on. */
  readonly hazardFacts?: Pick<HazardFacts, "cephVersion" | "crush" | "withoutSpareChunk">;
}

type Answer<T, R extends string, Own extends string> = StepOutcome<R> | StepResult<T, R, Own>;

/** The reasons of a step that has thrown. */
type FailureReason = "StepFailed" | "MissingRights" | "CephUnreachable";

/**
 * The runtime's `StepRunner` for a kind with the reasons `R`. It gives each step the world.
 *
 * If a step fails because Ceph does not answer, and Ceph does not answer a status request either,
 * the remaining steps see a world without Ceph; otherwise each would wait for the same timeout.
 */
export interface Steps<R extends string, W extends World = World, Own extends string = never> {
  /**
   * @throws ObjectGoneError if the object no longer exists; and any error of the step if the pass
   *   was aborted
   */
  readonly run: <T = never>(
    name: string,
    step: (world: W) => Promise<Answer<T, R, Own>>,
    options?: Parameters<StepRunner["run"]>[2],
  ) => Promise<StepResult<T, string, Own>>;
  /** Adds the result of a check that cannot fail. */
  readonly report: (answer: Answer<never, R, Own>) => void;
}

/** The steps of a pass, and their results so far. */
interface CephStepRunner<R extends string, W extends World, Own extends string>
  extends Steps<R, W, Own> {
  /** The world for the next step. */
  readonly seen: () => W;
  readonly results: () => readonly StepResult<unknown, string, Own>[];
  readonly hasFailed: () => boolean;
}

/**
 * Creates the runner for the steps of a pass that starts in `world`. `patienceMs` is the time for
 * Ceph to answer. `needsCeph`: the kind cannot bring Ceph back, so it waits when Ceph does not
 * answer, and runs no step in a world without Ceph.
 */
export function createCephStepRunner<
  R extends string,
  W extends World = World,
  Own extends string = never,
>(
  world: W,
  act: Act,
  { patienceMs, needsCeph = false }: { readonly patienceMs: number; readonly needsCeph?: boolean },
): CephStepRunner<R, W, Own> {
  let seen = world;
  let hasFailed = false;
  const runner = createStepRunner<R | FailureReason>({
    signal: act.signal,
    log: act.log,
    onError: async (error, name) => {
      if (error instanceof ObjectGoneError) throw error;
      hasFailed = true;
      const outcome = failed(name, seen, act, error);
      const wait = unanswered(error);
      if (wait === undefined) return outcome;
      seen = await askAgain(seen, act, patienceMs);
      return needsCeph ? wait : outcome;
    },
  });
  const inWorld = <T>(step: (world: W) => Promise<Answer<T, R, Own>>) =>
    needsCeph && seen.ceph === undefined ? notYet : step(seen);
  const afterOthers = async <T>(step: (world: W) => Promise<Answer<T, R, Own>>) => {
    await letOthersRun();
    act.signal.throwIfAborted();
    return inWorld(step);
  };
  const take = areMany(world.deployments) ? afterOthers : inWorld;
  return {
    ...runner,
    run: (name, step, options) => runner.run(name, () => take(step), options),
    seen: () => seen,
    hasFailed: () => hasFailed,
  };
}

/** What these steps contribute to the result of their pass. */
export function combine<Own extends string>(results: readonly StepResult<unknown, string, Own>[]) {
  return {
    outcomes: results.flatMap(({ outcome, parts = [outcome] }) => parts),
    findings: results.flatMap(({ findings = [] }) => findings),
  } satisfies PassResult<Own>;
}

/**
 * The outcome of a failed step.
 *
 * @throws the error itself if the pass was aborted
 */
export function failed(
  name: string,
  world: World,
  { signal, log }: Act,
  error: unknown,
): StepOutcome<"StepFailed" | "MissingRights"> {
  if (signal.aborted) throw error;
  const { kind, metadata } = world.object;
  log.warn("step failed", {
    kind,
    namespace: metadata.namespace,
    name: metadata.name,
    step: name,
    error,
  });
  const right = missingRight(error);
  if (right !== undefined) return withoutRight(right, world.operatorNamespace);
  const isKeyTooWeak = isExternal(world.cluster) && isCephError(error, "EACCES");
  const help = isKeyTooWeak
    ? "; the imported key does not allow this: do it in the external cluster, or import its admin's key"
    : "";
  return blocked(
    "StepFailed",
    `${name}: ${redactText(error instanceof Error ? error.message : String(error))}${help}`,
    Math.max(3000, requestedDelayMs(error)),
  );
}

/** The wait of a kind that needs Ceph, if the error is that Ceph did not answer. */
export function unanswered(error: unknown): StepOutcome<"CephUnreachable"> | undefined {
  return isCephError(error) && error.unanswered
    ? waiting("CephUnreachable", redactText(error.message), recheck.slowWork)
    : undefined;
}

/** The world with a new status from Ceph after a question without an answer. */
async function askAgain<W extends World>(
  world: W,
  { ceph, signal }: Act,
  patienceMs: number,
): Promise<W> {
  const { ceph: before, ...others } = world;
  if (before === undefined) return world;
  const status = await orUndefined(
    clusterStatus(ceph, { signal, timeoutMs: Math.max(patienceMs, 2000) }),
  );
  return status === undefined ? (others as W) : { ...world, ceph: { ...before, status } };
}
