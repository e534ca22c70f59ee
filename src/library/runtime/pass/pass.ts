import type { Clock } from "../../kube/clock.ts";
import { ConfigurationError } from "../../kube/credentials/configuration-error.ts";
import type { Kube, ListSelection } from "../../kube/kube.ts";
import { isKubeError } from "../../kube/kube-error.ts";
import type { Logger } from "../../kube/logger.ts";
import type { Kind, KubeObject, Stored } from "../../kube/object.ts";
import { isSameJson } from "../../kube/objects/is-same-json.ts";
import { keyOf } from "../../kube/stored.ts";
import { isOutOfTime, type Reconciler, type Result } from "../controller/reconciler.ts";
import { TerminalError } from "../controller/terminal-error.ts";
import type { EventNote, EventRecorder } from "../events/event-recorder.ts";
import { logWrites } from "../logging/log-writes.ts";
import { createPassLogger } from "../logging/pass-logger.ts";
import { redactMessage } from "../logging/secret-shapes.ts";
import { isResource } from "../program/resource.ts";
import { StepTimeoutError } from "../steps/step-runner.ts";
import { type Children, childrenOf } from "./children.ts";
import { type Condition, type ConditionUpdate, setCondition } from "./conditions.ts";
import { damped } from "./damped.ts";
import { explainError } from "./explain-error.ts";
import { addFinalizer, hasFinalizer, removeFinalizer } from "./finalizers.ts";
import { mergeStatus } from "./status.ts";

/** A condition to set. The runtime adds `observedGeneration` and `lastTransitionTime`. */
export interface ConditionInput {
  readonly type: string;
  readonly status: boolean | Condition["status"];
  /** UpperCamelCase. */
  readonly reason: string;
  /** A sentence for users. */
  readonly message?: string | undefined;
}

/** The fields of a kind's status, except its conditions. Undefined removes a field. */
export type StatusInput<T> = T extends { status?: infer S }
  ? { readonly [K in Exclude<keyof NonNullable<S>, "conditions">]?: NonNullable<S>[K] | undefined }
  : never;

/** The tools of one pass over one object. They can be destructured. */
export interface Pass<T extends KubeObject = KubeObject> extends Children {
  /**
   * Reads an object in the namespace of the pass. Kinds that a controller declares come from the
   * cache.
   */
  readonly get: <O extends KubeObject>(
    kind: Kind<O>,
    name: string,
  ) => Promise<Stored<O> | undefined>;
  /**
   * Lists objects in no particular order; in the namespace of the pass, unless the selection names
   * another.
   */
  readonly list: <O extends KubeObject>(
    kind: Kind<O>,
    selection?: ListSelection,
  ) => Promise<Stored<O>[]>;
  /**
   * Sets fields of the status. The status is written once, when the pass ends or fails, and only if
   * it has changed. What other clients have written to it meanwhile stays.
   */
  readonly setStatus: (fields: StatusInput<T>) => void;
  /** Sets a condition, in the same write. */
  readonly setCondition: (condition: ConditionInput) => void;
  /** True for a Node or a Pod. `runSteps` then leaves the condition `Ready` as it is. */
  readonly isReadySetByKubelet?: boolean;
  /** In a clean-up: the finalizer stays after this pass. `runSteps` calls it unless all is done. */
  readonly keepFinalizer?: () => void;
  /** Records an event about the object, in the background. */
  readonly record: (note: EventNote) => void;
  /**
   * The whole client, with the cache. Reads reflect its own writes at once, and those of others
   * after a moment.
   */
  readonly kube: Kube;
  /** The API server without the cache: ask it before an action that cannot be undone. */
  readonly live: Kube;
  /**
   * Adds the object and the running step to each line. Every write of the pass gets its line
   * without a call.
   */
  readonly log: Logger;
  /** Use it instead of `Date.now`, so that tests control the time. */
  readonly clock: Clock;
  /** Aborts when the pass exceeds its time limit, or the process has to stop. */
  readonly signal: AbortSignal;
}

/**
 * Brings the world closer to one object's spec, without waiting and without remembering anything.
 * The object is shared with the cache and must not be changed. An error causes a retry with
 * increasing delays, except a `TerminalError`.
 */
// biome-ignore lint/suspicious/noConfusingVoidType: most reconcilers have no return statement
export type ReconcileFunction<T extends KubeObject> = (
  object: Stored<T>,
  pass: Pass<T>,
) => Promise<Result | void> | Result | void;

/** What all passes of a manager share. */
export interface PassDependencies {
  readonly kube: Kube;
  readonly live: Kube;
  readonly events: EventRecorder;
  readonly clock: Clock;
  readonly log: Logger;
  readonly fieldManager: string;
}

/** What a controller has declared. */
export interface PassDefinition<T extends KubeObject> {
  readonly kind: Kind<T>;
  readonly owns: readonly Kind[];
  /**
   * The statuses that are being written, by UID: the watch may report one before the API server has
   * answered.
   */
  readonly writing: Map<string, object>;
  readonly reconcile: ReconcileFunction<T>;
  readonly finalizer?:
    | { readonly name: string; readonly cleanUp: ReconcileFunction<T> }
    | undefined;
}

type Status = { conditions?: Condition[] } & Record<string, unknown>;

/** The reasons with which the runtime itself sets `Ready`. */
const failureReasons: ReadonlySet<string | undefined> = new Set(["InvalidSpec", "ReconcileFailed"]);

/**
 * The `Reconciler` for a function of an object: it reads the object, handles the finalizer, and
 * writes the status.
 *
 * @example const reconciler = (deps: PassDependencies) => createObjectReconciler({ kind: Widget, owns: [], writing: new Map(), reconcile: () => {} }, deps);
 */
export function createObjectReconciler<T extends KubeObject>(
  definition: PassDefinition<T>,
  shared: PassDependencies,
): Reconciler {
  const { kind, finalizer } = definition;
  return damped(shared, async (request, signal, dampers) => {
    const key = kind.namespaced ? request : { name: request.name };
    const object = await shared.kube.get(kind, key);
    if (object === undefined) return {};
    const log = createPassLogger(dampers.log, shared.clock, { kind: kind.kind, ...keyOf(object) });
    const kube = dampers.brake.around(logWrites(shared.kube, log), (note) => {
      log.warn(note.message, { event: note.reason });
      shared.events.record(object, note);
    });
    const deps = { ...shared, log, kube, live: logWrites(shared.live, log) };
    const run = (current: Stored<T>, fn: ReconcileFunction<T>) =>
      runPass(current, fn, definition, { ...deps, signal });
    if (object.metadata.deletionTimestamp === undefined) {
      const current =
        finalizer === undefined
          ? object
          : await addFinalizer(kube, kind as Kind<Stored<T>>, object, finalizer.name);
      return run(current, (stored, pass) => definition.reconcile(parsed(kind, stored), pass));
    }
    if (finalizer === undefined || !hasFinalizer(object, finalizer.name)) return {};
    // the spec is not checked: an invalid one must not block the deletion
    let isUnfinished = false;
    const keepFinalizer = () => {
      isUnfinished = true;
    };
    const result = await run(object, (stored, pass) =>
      finalizer.cleanUp(stored, { ...pass, keepFinalizer }),
    );
    // no delay would mean no further pass
    if (result.requeueAfterMs !== undefined)
      return result.requeueAfterMs > 0 ? result : { requeueAfterMs: 1_000 };
    // a clean-up concerns other systems, whose changes no watch reports
    if (isUnfinished) return { requeueAfterMs: 3_000, poll: { finding: "clean-up" } };
    signal.throwIfAborted();
    // the status may have been written since
    const now = await kube.get(kind, keyOf(object));
    if (now?.metadata.uid === object.metadata.uid)
      await removeFinalizer(kube, kind, now, finalizer.name);
    return {};
  });
}

function parsed<T extends KubeObject>(kind: Kind<T>, object: Stored<T>): Stored<T> {
  return isResource(kind)
    ? { ...object, spec: kind.parse((object as { spec?: unknown }).spec) }
    : object;
}

/** The scheduler and Services act on the condition `Ready` of these kinds. */
const isOfKubelet = ({ apiVersion, kind }: Pick<Kind, "apiVersion" | "kind">): boolean =>
  apiVersion === "v1" && (kind === "Node" || kind === "Pod");

async function runPass<T extends KubeObject>(
  object: Stored<T>,
  fn: ReconcileFunction<T>,
  { kind, owns, writing }: PassDefinition<T>,
  deps: PassDependencies & { readonly signal: AbortSignal },
): Promise<Result> {
  const { kube, live, events, clock, log, signal } = deps;
  const { namespace, uid, generation } = object.metadata;
  const within = (of: Kind) => (of.namespaced && namespace !== undefined ? { namespace } : {});
  const seen = (object as { status?: Status }).status;
  let status: Status = { ...seen };
  const updates = new Map<string, ConditionUpdate>();
  const pass: Pass<T> = {
    ...childrenOf(object, { ...deps, kind, owns }),
    get: async (of, named) => {
      if (!of.namespaced || namespace !== undefined)
        return kube.get(of, { ...within(of), name: named });
      throw new ConfigurationError(
        `${kind.kind} is cluster-scoped; read the ${of.kind} with kube.get and its namespace.`,
      );
    },
    list: (of, selection) => kube.list(of, { ...within(of), ...selection }),
    setStatus: (fields) => {
      status = { ...status, ...fields };
    },
    setCondition: ({ status: value, message, ...condition }) => {
      const word = typeof value === "string" ? value : value ? "True" : "False";
      updates.set(condition.type, {
        ...condition,
        message: message && redactMessage(message),
        status: word,
        observedGeneration: generation,
      });
    },
    isReadySetByKubelet: isOfKubelet(kind),
    record: (note) => events.record(object, note),
    kube,
    live,
    log,
    clock,
    signal,
  };
  const write = async (): Promise<void> => {
    const wanted = withConditions(status, updates.values(), clock.now());
    if ((signal.aborted && !isOutOfTime(signal)) || isSameJson(seen ?? {}, wanted)) return;
    const onSend = (sent: object) => void writing.set(uid, sent);
    await mergeStatus(deps, kind as Kind, object, wanted, onSend).finally(() =>
      writing.delete(uid),
    );
  };
  let result: Result;
  try {
    result = (await fn(object, pass)) ?? {};
  } catch (error) {
    // without a report, an object whose passes all reach the time limit would keep an outdated
    // status
    const failure = isOutOfTime(signal)
      ? failureOf(error instanceof StepTimeoutError ? error : signal.reason)
      : signal.aborted
        ? undefined
        : failureOf(error);
    if (failure !== undefined) pass.record({ type: "Warning", ...failure });
    if (failure !== undefined && isResource(kind))
      pass.setCondition({ type: "Ready", status: false, ...failure });
    // the first error decides about the retry, unless it asks for none
    await write().catch((cause: unknown) =>
      error instanceof TerminalError ? Promise.reject(cause as Error) : undefined,
    );
    throw error;
  }
  if (isResource(kind))
    status = {
      ...(updates.has("Ready") ? status : withoutFailure(status)),
      observedGeneration: generation,
    };
  await write();
  return result;
}

/** The status as it is sent, without undefined fields. */
function withConditions(status: Status, updates: Iterable<ConditionUpdate>, now: number): Status {
  let { conditions } = status;
  for (const update of updates) conditions = setCondition(conditions ?? [], update, now);
  return JSON.parse(JSON.stringify({ ...status, conditions })) as Status;
}

/** What users read about an error; undefined for one that a retry mends. */
function failureOf(error: unknown): { reason: string; message: string } | undefined {
  if (
    isKubeError(error) &&
    (error.transient || isKubeError(error, "conflict", "alreadyExists", "aborted"))
  )
    return undefined;
  const reason = error instanceof TerminalError ? error.reason : "ReconcileFailed";
  return { reason, message: explainError(error) };
}

function withoutFailure(status: Status): Status {
  const conditions = status.conditions?.filter(
    ({ type, reason }) => type !== "Ready" || !failureReasons.has(reason),
  );
  return conditions === undefined ? status : { ...status, conditions };
}
