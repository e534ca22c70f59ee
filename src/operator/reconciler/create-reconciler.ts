import { isKubeError, type Kind, missingRight, type Stored } from "../../library/kube/index.ts";
import {
  addFinalizer,
  damped,
  isOutOfTime,
  type Reconciler,
  type Request,
  type Result,
  removeFinalizer,
  StepTimeoutError,
  summarizeSteps,
  withPassAfter,
} from "../../library/runtime/index.ts";
import { CephCluster } from "../api/ceph-cluster/ceph-cluster.ts";
import { unlessKubeError } from "../api/if-installed.ts";
import { whyLeftAlone } from "./cluster-access/left-alone.ts";
import { explainOtherOperator, otherOperatorOf } from "./cluster-access/other-operator.ts";
import { finalizerOf, hasFinalizer, heldByOthers } from "./deletion/finalizer.ts";
import type { OperatorDependencies } from "./dependencies.ts";
import type { Holding, KindDefinition, ManagedObject, Worked } from "./kind-definition.ts";
import { ObjectGoneError } from "./pass/guarded.ts";
import { firstDeadline, recheck, waiting, withDeadline } from "./pass/outcome.ts";
import { recordEvent } from "./pass/pass.ts";
import type { PassResult } from "./pass/pass-result.ts";
import { withPassLog } from "./pass/with-pass-log.ts";
import { withoutRight } from "./pass/without-right.ts";
import { report } from "./status/report.ts";
import { labelledNotToReconcile, tellNotReconciled } from "./status/tell-not-reconciled.ts";
import { withdrawHealth } from "./status/unchecked-health.ts";

/**
 * The reconciler of a kind, with the parts that all kinds share. It skips unmanaged objects, calls
 * the kind, and reports the result in conditions and events. It keeps no state between passes, and
 * never decides by a status.
 */
export function createReconciler<T extends ManagedObject, Own extends string = never>(
  kind: KindDefinition<T, Own>,
  shared: OperatorDependencies,
): Reconciler {
  const belongsToAnother = createOwnerCheck(kind, shared);
  return damped(shared, async (request, signal, { log, brake }) => {
    const logged = withPassLog({ ...shared, log }, kind.kind, request);
    const object = await logged.kube.get(kind.kind, request);
    if (object === undefined) {
      await kind.gone?.(logged, request);
      return {};
    }
    const deps: OperatorDependencies = {
      ...logged,
      kube: brake.around(logged.kube, (note) => recordEvent(logged, object, note)),
      opponentOver: brake.opponentOver,
    };
    // the status belongs to the other operator too, so this comes before all that writes one
    if (await belongsToAnother(object)) return { requeueAfterMs: recheck.refusal };
    const fail = async (error: unknown): Promise<never> => {
      if (leavesUnchecked(error, signal)) await withdrawHealth(deps, kind.kind, request);
      throw error;
    };
    const leftAlone = await whyLeftAlone(deps.kube, request.namespace).catch(fail);
    const whyNot = leftAlone ?? labelledNotToReconcile(object);
    if (whyNot !== undefined)
      await tellNotReconciled(deps, kind.kind, object, whyNot, kind.traits.messageFields);
    if (leftAlone !== undefined) return {};
    const holding = holdingOf(kind, deps, object, { request, signal });
    try {
      if (whyNot !== undefined) return (await kind.whilePaused?.(holding)) ?? {};
      const result = await work(kind, holding)
        .catch((error: unknown) =>
          isOutOfTime(signal) ? outOfTime(object, error) : refusedTo(deps, object, error),
        )
        .catch(fail);
      if (result === "released") deps.log.debug("Released", { kind: kind.kind.kind, ...request });
      if (result === "released" || result === undefined) return {};
      const { details } = await report(kind, deps, result.latest ?? object, result);
      return again(result, details);
    } catch (error) {
      if (!(error instanceof ObjectGoneError)) throw error;
      deps.log.debug("Pass ended early; the watch triggers the next", {
        kind: kind.kind.kind,
        ...request,
        error,
      });
      return {};
    }
  });
}

/**
 * Returns the function that says whether another operator runs an object's cluster. The log says so
 * once for each CephCluster, and not in each pass.
 */
function createOwnerCheck<T extends ManagedObject, Own extends string>(
  kind: KindDefinition<T, Own>,
  deps: OperatorDependencies,
): (object: Stored<T>) => Promise<boolean> {
  const logged = new Map<string, string>();
  return async (object) => {
    const found = await unlessKubeError(
      Promise.resolve(kind.findClusterNamespace?.(deps.kube, object)),
      "forbidden",
    );
    const namespace = found ?? object.metadata.namespace;
    const other = await otherOperatorOf(deps, namespace);
    if (other === undefined) {
      logged.delete(namespace);
      return false;
    }
    if (kind.kind.kind !== CephCluster.kind) return true;
    const message = explainOtherOperator(namespace, deps.operatorNamespace, other);
    if (logged.get(namespace) !== message)
      deps.log.warn(message, { namespace, name: object.metadata.name });
    logged.set(namespace, message);
    return true;
  };
}

/**
 * Whether the operator must withdraw the health after a pass with this error. A changed or replaced
 * object gets its next pass at once, and an operator that stops may have lost its Lease.
 */
function leavesUnchecked(error: unknown, signal: AbortSignal): boolean {
  const hasChanged = error instanceof ObjectGoneError || isKubeError(error, "conflict");
  const isStopping = signal.aborted && !isOutOfTime(signal);
  return !hasChanged && !isStopping;
}

/** Calls the kind, except for an object that only has finalizers of other controllers left. */
async function work<T extends ManagedObject, Own extends string>(
  kind: KindDefinition<T, Own>,
  holding: Holding<T>,
): Promise<Worked<T, Own>> {
  const { object } = holding;
  if (object.metadata.deletionTimestamp === undefined || hasFinalizer(kind.kind, object))
    return kind.work(holding);
  const message = heldByOthers(kind.kind, object);
  return message === undefined
    ? undefined
    : { outcomes: [waiting("Deleting", message)], deletion: { state: "going" } };
}

/**
 * The result of a pass that has reached its time limit. Without it, an object whose passes all do
 * so would keep an outdated status.
 */
function outOfTime<T extends ManagedObject>({ metadata }: T, error: unknown): Worked<T> {
  const isInStep = error instanceof StepTimeoutError;
  const cause = isInStep ? error.cause : error;
  if (cause instanceof ObjectGoneError) throw cause;
  const where = isInStep ? `at the step "${error.step}"` : "outside its steps";
  const message = `The operator's pass has reached its time limit ${where}, and the next one gets more time, up to 8 minutes; if this lasts, check that Ceph and Kubernetes answer`;
  const isDeleting = metadata.deletionTimestamp !== undefined;
  return {
    outcomes: [withDeadline(waiting("StepFailed", message), recheck.moreWork)],
    ...(isDeleting ? { deletion: { state: "unknown" } } : {}),
  };
}

/**
 * The result of a pass that failed because of a missing permission. @throws the error if it has
 * another cause
 */
function refusedTo<T extends ManagedObject>(
  { operatorNamespace }: OperatorDependencies,
  { metadata }: T,
  error: unknown,
): Worked<T> {
  const right = missingRight(error);
  if (right === undefined) throw error;
  const isDeleting = metadata.deletionTimestamp !== undefined;
  return {
    outcomes: [withoutRight(right, operatorNamespace)],
    ...(isDeleting ? { deletion: { state: "unknown" } } : {}),
  };
}

function holdingOf<T extends ManagedObject>(
  { kind }: Pick<KindDefinition<T>, "kind">,
  deps: OperatorDependencies,
  object: Stored<T>,
  { request: key, signal }: { readonly request: Request; readonly signal: AbortSignal },
): Holding<T> {
  return {
    deps,
    object,
    signal,
    hold: () => addFinalizer(deps.kube, kind as Kind<Stored<T>>, object, finalizerOf(kind)),
    asItIsNow: async () => {
      const now = await deps.live.get(kind, key);
      return now !== undefined &&
        now.metadata.uid === object.metadata.uid &&
        hasFinalizer(kind, now)
        ? now
        : undefined;
    },
    release: async (latest) => {
      if (await removeFinalizer(deps.kube, kind, latest, finalizerOf(kind)))
        deps.log.info("Finished the deletion");
    },
  };
}

/** When the next pass is due. `finding` is the message of the status. */
function again(
  { outcomes, rechecks = [] }: Pick<PassResult, "outcomes" | "rechecks">,
  finding: string,
): Result {
  const { recheckAfterMs } = summarizeSteps(outcomes);
  const delays = recheckAfterMs === undefined ? rechecks : [recheckAfterMs, ...rechecks];
  const polled =
    delays.length === 0 ? {} : { requeueAfterMs: Math.min(...delays), poll: { finding } };
  return withPassAfter(polled, firstDeadline(outcomes));
}
