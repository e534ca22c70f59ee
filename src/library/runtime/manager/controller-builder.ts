import type { StoreChange } from "../../kube/cache/store.ts";
import { ConfigurationError } from "../../kube/credentials/configuration-error.ts";
import type { Logger } from "../../kube/logger.ts";
import type { Kind, KubeObject, ObjectKey, Stored } from "../../kube/object.ts";
import { isSameJson } from "../../kube/objects/is-same-json.ts";
import { keyOf } from "../../kube/stored.ts";
import {
  type Controller,
  type ControllerOptions,
  createController,
} from "../controller/controller.ts";
import type { IndexValues } from "../controller/indexes.ts";
import type { Predicate } from "../controller/predicates.ts";
import type { Reconciler, Request } from "../controller/reconciler.ts";
import { type Trigger, triggerMapped, triggerOwner, triggerSelf } from "../controller/triggers.ts";
import type { RuntimeMetrics } from "../metrics/metrics.ts";
import { hasFinalizer } from "../pass/finalizers.ts";
import {
  createObjectReconciler,
  type PassDefinition,
  type PassDependencies,
  type ReconcileFunction,
} from "../pass/pass.ts";
import { isResource } from "../program/resource.ts";
import { type Declarations, readVerbs } from "./declarations.ts";

/** Options of a source of triggers. */
export interface WatchSettings<T extends KubeObject> {
  /** Only these changes trigger a pass. */
  readonly when?: Predicate<T> | undefined;
}

/** Options of one controller. */
export interface ControllerSettings<T extends KubeObject>
  extends WatchSettings<T>,
    Pick<
      ControllerOptions,
      | "gatherMs"
      | "maxConcurrentReconciles"
      | "maxConcurrentPerNamespace"
      | "reconcileTimeoutMs"
      | "backoff"
      | "rate"
    > {
  /** In logs and metrics; the kind in lower case if absent. */
  readonly name?: string;
  /** False leaves out the right to the status of the kind, for a controller that writes none. */
  readonly writesStatus?: boolean;
  /**
   * True reconciles objects of all namespaces, even if the manager watches only one. The manager
   * then needs a `cache` that has the kind in all namespaces, and `rules` does not widen its rights.
   */
  readonly allNamespaces?: boolean;
  /**
   * Milliseconds between passes, for changes that no watch reports. Undefined: only triggers cause
   * passes.
   */
  readonly intervalMs?: number | ((object: Stored<T>) => number | undefined) | undefined;
}

/** Declares what triggers the passes of a controller. `reconcile` comes last. */
export interface ControllerBuilder<T extends KubeObject> {
  /** The objects have children of this kind. A change of a child triggers its owner. */
  owns<C extends KubeObject>(kind: Kind<C>, settings?: WatchSettings<C>): this;
  /**
   * The objects name others of this kind, in their own namespace. A change of one triggers all that
   * name it.
   */
  references<R extends KubeObject>(
    kind: Kind<R>,
    namesOf: (object: Stored<T>) => IndexValues,
    settings?: WatchSettings<R>,
  ): this;
  /**
   * A change of an object of this kind triggers the objects or keys that `map` returns for it,
   * before and after the change. A key without a namespace gets that of the changed object.
   */
  watches<W extends KubeObject>(
    kind: Kind<W>,
    map: (changed: Stored<W>) => readonly (ObjectKey | KubeObject)[],
    settings?: WatchSettings<W>,
  ): this;
  /** Adds triggers, and watches their kinds. */
  triggeredBy(...triggers: readonly Trigger[]): this;
  /**
   * Adds a finalizer before the first pass. When the object is deleted, `cleanUp` runs instead of
   * the reconciler, until it ends without an error and without `requeueAfterMs`, and all steps of
   * its `runSteps` are done. Children need no finalizer. `name` has a domain:
   * `example.org/cleanup`. The deletion of an object with this finalizer triggers a pass, whatever
   * the controller's `when` says.
   */
  finalize(name: string, cleanUp: ReconcileFunction<T>): this;
  /**
   * Registers the controller. `fn` gets each object that exists and is not being deleted, with the
   * defaults of its spec.
   */
  reconcile(fn: ReconcileFunction<T>): ControllerHandle;
  /**
   * Registers the controller with a reconciler that gets only names, and handles deletions,
   * finalizers and the status itself.
   */
  reconcileRequests(reconciler: Reconciler): ControllerHandle;
}

/**
 * Triggers passes for changes outside Kubernetes. Both functions ignore namespaces that the manager
 * does not watch.
 */
export interface ControllerHandle {
  /** A key without a namespace means `default`, unless the kind is cluster-scoped. */
  readonly enqueue: (key: ObjectKey) => void;
  /** Enqueues all objects, or those of one namespace. */
  readonly enqueueAll: (namespace?: string) => void;
}

/** A controller as its manager knows it. */
export interface Registered {
  readonly kind: Kind;
  readonly controller: Controller;
  readonly reconciler: Reconciler;
}

interface BuilderDependencies extends PassDependencies {
  readonly declarations: Declarations;
  readonly metrics: RuntimeMetrics;
  readonly random: () => number;
  /** The only namespace that the manager watches. */
  readonly namespace: string | undefined;
  readonly register: (registered: Registered) => void;
}

/**
 * Creates the builder that `manager.controller` returns.
 *
 * @example const builder = (deps: Parameters<typeof createControllerBuilder>[2]) => createControllerBuilder(Widget, {}, deps);
 */
export function createControllerBuilder<T extends KubeObject>(
  kind: Kind<T>,
  settings: ControllerSettings<T>,
  deps: BuilderDependencies,
): ControllerBuilder<T> {
  const { declarations } = deps;
  const triggers: Trigger[] = [];
  const owns: Kind[] = [];
  const writing = new Map<string, object>();
  let finalizer: PassDefinition<T>["finalizer"];
  const add = <W extends KubeObject>(trigger: Trigger, { when }: WatchSettings<W> = {}) => {
    declarations.watch(trigger.kind);
    const requestsFor = (change: StoreChange) =>
      when?.(change as StoreChange<Stored<W>>) === false ? [] : trigger.requestsFor(change);
    triggers.push({ kind: trigger.kind, requestsFor });
    return builder;
  };
  const builder: ControllerBuilder<T> = {
    owns: (child, how) => {
      owns.push(child);
      declarations.watch(child, { keepsManagers: true });
      declarations.allow(child, [...readVerbs, "create", "update", "patch", "delete"]);
      // some clusters demand this right for `blockOwnerDeletion`
      declarations.allow({ ...kind, subresource: "finalizers" }, ["update"]);
      return add(triggerOwner(child, kind), how);
    },
    references: (named, namesOf, how) => {
      const index = declarations.index(kind, namesOf);
      return builder.watches(
        named,
        ({ metadata }) =>
          index.find(metadata.name, kind.namespaced ? metadata.namespace : undefined),
        how,
      );
    },
    watches: (watched, map, how) =>
      add(
        triggerMapped(watched, (object) =>
          map(object as Stored<typeof object>).map((key) =>
            requestOf(key, object.metadata.namespace),
          ),
        ),
        how,
      ),
    triggeredBy: (...more) => {
      for (const trigger of more) add(trigger);
      return builder;
    },
    finalize: (name, cleanUp) => {
      if (!/^[a-z0-9.-]+\/[\w.-]+$/.test(name))
        throw new ConfigurationError(
          `The finalizer ${JSON.stringify(name)} has no domain; use a name such as example.org/cleanup.`,
        );
      if (finalizer !== undefined)
        throw new ConfigurationError(
          `The controller of ${kind.kind} already has the finalizer ${finalizer.name}.`,
        );
      finalizer = { name, cleanUp };
      declarations.allow(kind, ["patch"]);
      return builder;
    },
    reconcile: (reconcile) => {
      checkRightToStatus(kind, settings);
      return register(
        kind,
        settings,
        triggers,
        createObjectReconciler({ kind, owns, writing, reconcile, finalizer }, deps),
        deps,
      );
    },
    reconcileRequests: (reconciler) => {
      if (finalizer !== undefined)
        throw new ConfigurationError(
          "finalize needs reconcile; reconcileRequests leaves finalizers to you.",
        );
      return register(kind, settings, triggers, reconciler, deps);
    },
  };
  if (settings.writesStatus !== false)
    declarations.allow({ ...kind, subresource: "status" }, ["patch"]);
  // if the predicate could hide a deletion, the finalizer would block it for ever
  const awaitsCleanUp = (object: KubeObject) =>
    finalizer !== undefined && isHeldBy(object, finalizer.name);
  return add<T>(selfTrigger(kind, writing), {
    when: (change) => awaitsCleanUp(change.object) || settings.when?.(change) !== false,
  });
}

const isHeldBy = (object: KubeObject, finalizer: string) =>
  object.metadata.deletionTimestamp !== undefined && hasFinalizer(object, finalizer);

/** Without that right, the write of `observedGeneration` would fail every pass. */
function checkRightToStatus(
  kind: Kind,
  { writesStatus }: { readonly writesStatus?: boolean },
): void {
  if (writesStatus === false && isResource(kind))
    throw new ConfigurationError(
      `The runtime writes the status of each ${kind.kind}; remove writesStatus, or use reconcileRequests.`,
    );
}

/**
 * Without the statuses that are being written, a pass that reports the time would trigger itself
 * without end.
 */
function selfTrigger(kind: Kind, writing: ReadonlyMap<string, object>): Trigger {
  const trigger = triggerSelf(kind);
  const isWritten = ({ metadata, status }: KubeObject & { status?: unknown }) =>
    status !== undefined && isSameJson(writing.get(metadata.uid ?? ""), status);
  return {
    kind,
    requestsFor: (change) =>
      trigger.requestsFor(
        change.type === "modified" && isWritten(change.object)
          ? { ...change, isOwn: true }
          : change,
      ),
  };
}

function register<T extends KubeObject>(
  kind: Kind<T>,
  {
    name = kind.kind.toLowerCase(),
    intervalMs,
    when: _when,
    writesStatus: _writesStatus,
    allNamespaces = false,
    ...settings
  }: ControllerSettings<T>,
  triggers: readonly Trigger[],
  reconciler: Reconciler,
  deps: BuilderDependencies,
): ControllerHandle {
  const { kube, clock, random, log, metrics } = deps;
  const only = kind.namespaced && !allNamespaces ? deps.namespace : undefined;
  // the cache would read other namespaces from the API server, and a pass would change them
  const isWatched = ({ namespace }: Request) => only === undefined || namespace === only;
  const intervalFor = async (request: Request) => {
    const object = await kube.get(kind, kind.namespaced ? request : { name: request.name });
    return object === undefined
      ? undefined
      : typeof intervalMs === "function"
        ? intervalMs(object)
        : intervalMs;
  };
  const scoped = (request: Request): Request[] =>
    isWatched(request) ? [kind.namespaced ? request : { ...request, namespace: "" }] : [];
  const controller = createController({
    ...settings,
    name,
    reconciler,
    triggers: triggers.map((trigger) => ({
      kind: trigger.kind,
      requestsFor: (change) => requestsOf(trigger, change, log).flatMap(scoped),
    })),
    ...(intervalMs === undefined ? {} : { intervalFor }),
    clock,
    random,
    log,
    metrics,
  });
  deps.register({ kind, controller, reconciler });
  const enqueue = (target: ObjectKey | KubeObject) =>
    scoped(requestOf(target)).forEach((request) => controller.enqueue(request));
  return {
    enqueue,
    enqueueAll: (namespace = only) => {
      if (namespace !== undefined && !isWatched({ namespace, name: "" })) return;
      void kube.list(kind, namespace === undefined ? {} : { namespace }).then(
        (objects) => objects.forEach(enqueue),
        (error: unknown) =>
          log.warn("Failed to enqueue objects", { kind: kind.kind, namespace, error }),
      );
    },
  };
}

/** A function that throws for one object must not keep the change from the other triggers. */
function requestsOf(trigger: Trigger, change: StoreChange, log: Logger): Request[] {
  try {
    return trigger.requestsFor(change);
  } catch (error) {
    log.error("Trigger failed", { kind: trigger.kind.kind, ...keyOf(change.object), error });
    return [];
  }
}

function requestOf(target: ObjectKey | KubeObject, usual = "default"): Request {
  const { namespace = usual, name } = "metadata" in target ? keyOf(target) : target;
  return { namespace, name };
}
