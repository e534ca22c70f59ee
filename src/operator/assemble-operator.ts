import {
  type CachedKube,
  type Clock,
  createScopedKube,
  createServerTime,
  type HttpKube,
  type Kube,
  type KubeReader,
  type Logger,
  Node,
  type ServerTime,
  type Stored,
} from "../library/kube/index.ts";
import {
  type ControllerHandle,
  type ControllerManager,
  createManager,
  type Manager,
  type ManagerEnd,
  type ManagerOptions,
  type RuntimeMetrics,
  readReadiness,
} from "../library/runtime/index.ts";
import { CephCluster } from "./api/ceph-cluster/ceph-cluster.ts";
import type { CephConnector } from "./ceph/ceph.ts";
import { createLane } from "./ceph/lane.ts";
import { relayConfig } from "./csi/configure/config-relay.ts";
import { createCsiProbe } from "./csi/configure/csi-probe.ts";
import { names } from "./daemons/names.ts";
import type { HostAccess } from "./daemons/pod/host-access.ts";
import {
  addReleasedBucketController,
  daemonTypes,
  dependentKinds,
  operatorKinds,
  wantedDaemons,
} from "./kinds/index.ts";
import { createClusterClock } from "./reconciler/clock/cluster-clock.ts";
import { createReconciler } from "./reconciler/create-reconciler.ts";
import { keepPolicyCopied } from "./reconciler/deletion/copy-policy.ts";
import { heldKinds, withOnDemand } from "./reconciler/deletion/held-kinds.ts";
import type { OperatorDependencies } from "./reconciler/dependencies.ts";
import type { KindDefinition, ManagedObject } from "./reconciler/kind-definition.ts";
import { withPollUntilReady } from "./reconciler/poll-until-ready.ts";
import { untilTurn } from "./reconciler/take-turns.ts";
import { isServed, withNamespaceFallback } from "./reconciler/watched-namespace.ts";

/** The name of the Lease, and the source of events. */
const name = names.operator;

/**
 * Milliseconds for which changes are batched. Users do not notice the delay, and it covers most
 * changes that follow a new Pod of a Deployment.
 */
const gatherMs = 30;

/** Of the 100 passes that a kind may run at a time. The others stay free for other clusters. */
const maxConcurrentPerNamespace = 90;

/** The parts of the operator: clients of Kubernetes and Ceph, clock and random numbers. */
export interface OperatorParts {
  /** The API server, not a cache. */
  readonly kube: Kube;
  /**
   * Creates the connector to Ceph from a reader of Kubernetes and a function that enqueues the
   * clusters of a namespace.
   */
  readonly connect: (
    reader: KubeReader,
    triggerNamespace: (namespace: string) => void,
  ) => CephConnector;
  /** The machine's own clock. */
  readonly clock: Clock;
  /** What the answers to the clients say of the time. Without it, the operator trusts `clock`. */
  readonly serverTime?: ServerTime;
  /** Uniform in [0, 1). */
  readonly random: () => number;
  readonly randomBytes: (count: number) => Uint8Array;
  readonly log: Logger;
  readonly metrics: RuntimeMetrics;
  /**
   * Whether a user has asked for all metrics. If not, the one that names each object, such as a
   * tenant's bucket claim, needs a CephCluster with `monitoring.enabled`. Each scrape reads it.
   */
  readonly servesAllMetrics?: boolean | undefined;
  /** Gets the cache, for metrics that each scrape reads from it. */
  readonly onCache?: (cache: CachedKube) => void;
  /** The operator's own namespace. */
  readonly namespace: string;
  /** The only namespace to watch, except for bucket claims. Defaults to all. */
  readonly watchNamespace?: string | undefined;
  /** Identity of this process in the leader election; without it there is no election. */
  readonly identity?: string;
  /**
   * The API server for the leader election; `kube` if absent. A connection of its own keeps
   * renewals apart from slow writes.
   */
  readonly electionKube?: Kube;
  /**
   * Closes `kube`. With it, an operator that loses its Lease ends its work, so that its process may
   * assemble another one.
   */
  readonly closeKube?: () => Promise<void>;
  /** Milliseconds that a pass waits for Ceph's response while the mons form a quorum. */
  readonly cephPatienceMs: number;
  /**
   * Milliseconds after which the operator scans a node's devices again; 0 disables periodic scans.
   * Each pass reads it.
   */
  readonly deviceIntervalMs: number;
  /**
   * The keys that a claim's `additionalConfig` may have; the usual ones if missing. Each pass reads
   * it.
   */
  readonly claimFields?: readonly string[] | undefined;
  /**
   * Whether the operator fences dead nodes, and takes them out of service; not if missing. Each
   * pass reads it.
   */
  readonly fencesDeadNodes?: boolean | undefined;
  readonly fenceDelayMs?: number | undefined;
  /**
   * Privileges that daemons need for host directories; if missing, root is enough. Each pass reads
   * it.
   */
  readonly hostAccess?: HostAccess | undefined;
  /** The name of the policy against deletions, if the operator must keep a copy of it. */
  readonly policyToCopy?: string | undefined;
  /** `off` disables periodic passes, so that tests detect missing triggers. Defaults to `on`. */
  readonly intervals?: "on" | "off";
  readonly health?: ManagerOptions["health"];
  /** Freezes cached objects, so that tests detect changes in place. */
  readonly freeze?: boolean;
}

export interface Operator {
  readonly manager: Manager;
  /** Enqueues all objects that the operator watches, because a setting has changed. */
  readonly triggerAll: () => void;
  /** Closes the connections to Ceph. */
  close(): Promise<void>;
}

/**
 * Assembles the operator: a cache, a controller for each kind, leader election and events. Nothing
 * runs before `manager.run`.
 */
export function assembleOperator(parts: OperatorParts): Operator {
  const { kube, random, log, metrics, namespace, watchNamespace, identity, closeKube } = parts;
  const clusterClock = createClusterClock(
    parts.clock,
    parts.serverTime ?? createServerTime(parts.clock),
  );
  const { clock } = clusterClock;
  const controllers: ControllerHandle[] = [];
  const triggerAll = (only?: string): void =>
    controllers.forEach(({ enqueueAll }) => enqueueAll(only));
  const manager = createManager({
    name,
    kube,
    clock,
    random,
    log,
    metrics,
    namespace: watchNamespace,
    freeze: parts.freeze === true,
    health: parts.health,
    election:
      identity === undefined ? undefined : { namespace, identity, kube: parts.electionKube },
    closeClients: closeKube && ((): Promise<unknown> => Promise.all([closeKube(), closeCeph()])),
    // most kinds are cached only in namespaces with a CephCluster
    cache: (options) => {
      const cache = createScopedKube({
        ...options,
        kube: sourceOfCache(options.kube, parts),
        ...withOnDemand(heldKinds(operatorKinds, watchNamespace), operatorKinds, namespace),
        home: CephCluster,
        onRecovered: triggerAll,
        onChange: (kind, change) => {
          if (kind.kind === Node.kind) clusterClock.noteNode(change.object, change.type);
          options.onChange(kind, change);
        },
      });
      metrics.objects(() => readinessOfServed(cache, parts, clock));
      parts.onCache?.(cache);
      return cache;
    },
  });
  const connector = parts.connect(manager.kube, triggerAll);
  const closeCeph = (): Promise<unknown> =>
    Promise.all([connector.close(), connector.changesEnded?.()]);
  const looksAgain = parts.intervals !== "off";
  const csi = createCsiProbe({
    kube,
    clock,
    log,
    namespace,
    looksAgain,
    onInstalled: () => triggerAll(),
  });
  const dependencies = dependenciesOf(parts, {
    kube: manager.kube,
    connector,
    clock,
    clockDifferences: clusterClock.differences,
    events: manager.events,
    hasCsi: () => csi.hasCsi(),
  });
  controllers.push(
    ...operatorKinds.map((definition) =>
      addController(manager, definition, dependencies, { looksAgain, watchNamespace }),
    ),
    addReleasedBucketController(manager, dependencies, watchNamespace),
  );
  manager.add(csi);
  if (looksAgain)
    manager.add({
      name: "csi-config",
      run: ({ stop }) => relayConfig({ kube, clock, log, namespace }, stop),
      health: () => undefined,
    });
  const { policyToCopy } = parts;
  if (policyToCopy !== undefined)
    manager.add({
      name: "policy-copy",
      run: ({ stop }) => keepPolicyCopied({ kube, clock, log, name: policyToCopy }, stop),
      health: () => undefined,
    });
  return { manager, triggerAll: () => triggerAll(), close: () => connector.close() };
}

/**
 * Runs an operator, and a new one after each lost Lease; resolves to the end of the last. The
 * operator has no state, so a new one in this process is as good as a restart, for which the
 * kubelet may wait five minutes.
 */
export async function runTerms(
  connect: () => HttpKube,
  assemble: (kube: HttpKube) => Operator,
  { stop, log }: { readonly stop: AbortSignal; readonly log: Logger },
): Promise<ManagerEnd> {
  for (;;) {
    const kube = connect();
    const operator = assemble(kube);
    try {
      const end = await operator.manager.run(stop);
      if (end.mayStandAgain !== true) return end;
    } finally {
      await Promise.all([operator.close(), kube.close()]);
    }
    log.info("All passes have ended; standing for election again");
  }
}

/**
 * The reconciler gets requests and not objects, because it keeps Rook's finalizers, conditions and
 * `do-not-reconcile` itself.
 */
function addController(
  manager: ControllerManager,
  definition: KindDefinition,
  dependencies: OperatorDependencies,
  { looksAgain, watchNamespace }: { looksAgain: boolean; watchNamespace: string | undefined },
) {
  const own = createReconciler(definition, dependencies);
  const reconciler = looksAgain ? withPollUntilReady(own, definition.kind, manager.kube) : own;
  const triggers = definition.triggers({
    reader: manager.kube,
    enqueue: (request) => handle.enqueue(request),
    triggerNamespace: (namespace) => {
      handle.enqueueAll(namespace);
      return [];
    },
  });
  const handle: ControllerHandle = manager
    .controller(definition.kind, {
      gatherMs,
      maxConcurrentPerNamespace,
      allNamespaces: definition.isWatchedEverywhere === true,
      intervalMs: looksAgain ? intervalOf(manager, definition, dependencies.clock) : undefined,
    })
    .triggeredBy(...triggers)
    .reconcileRequests({
      reconcile: async (request, signal) =>
        (await isServed(definition, manager.kube, request, watchNamespace))
          ? reconciler.reconcile(request, signal)
          : {},
    });
  return handle;
}

/** The client from which the cache lists and watches. */
function sourceOfCache(kube: Kube, { watchNamespace: namespace, log }: OperatorParts): Kube {
  if (namespace === undefined) return kube;
  const kinds = operatorKinds.filter((each) => each.isWatchedEverywhere).map(({ kind }) => kind);
  return withNamespaceFallback(kube, { kinds, namespace, log });
}

/** For the metrics: how long each object that this operator serves has not been Ready. */
async function readinessOfServed(cache: CachedKube, parts: OperatorParts, clock: Clock) {
  const { watchNamespace, servesAllMetrics = false } = parts;
  if (!(servesAllMetrics || (await isMonitored(cache, parts)))) return [];
  const served = [];
  for (const definition of operatorKinds) {
    const namespace = definition.isWatchedEverywhere ? undefined : watchNamespace;
    const all = await readReadiness(cache, [definition.kind], { namespace, now: clock.now() });
    for (const each of all)
      if (await isServed(definition, cache, each, watchNamespace)) served.push(each);
  }
  return served;
}

/** Whether a CephCluster has monitoring on. It is false while the cache cannot read them. */
async function isMonitored(cache: CachedKube, { watchNamespace: namespace, clock }: OperatorParts) {
  // unlike a list, this never waits for the API server
  const cached = await readReadiness(cache, [CephCluster], { namespace, now: clock.now() });
  if (cached.length === 0) return false;
  const clusters = await cache.list(CephCluster, namespace === undefined ? {} : { namespace });
  return clusters.some(({ spec }) => spec.monitoring?.enabled === true);
}

/** Returns the function for the milliseconds until an object's periodic pass. */
function intervalOf(
  manager: ControllerManager,
  definition: KindDefinition,
  clock: Clock,
): (object: Stored<ManagedObject>) => number {
  if (definition.takesTurns !== true) return (object) => definition.intervalFor(object);
  const index = manager.index(definition.kind, () => "all");
  return (object) =>
    untilTurn(object.metadata.uid, {
      intervalMs: definition.intervalFor(object),
      count: index.count("all"),
      now: clock.now(),
    });
}

/** The dependencies of the reconcilers. */
function dependenciesOf(
  parts: OperatorParts,
  made: Pick<
    OperatorDependencies,
    "kube" | "connector" | "clock" | "clockDifferences" | "events" | "hasCsi"
  >,
): OperatorDependencies {
  const { kube, log, randomBytes, namespace, cephPatienceMs } = parts;
  return {
    ...made,
    live: kube,
    log,
    random: randomBytes,
    inTurn: createLane(1),
    daemonTypes,
    wantedDaemons,
    dependentKinds,
    operatorNamespace: namespace,
    cephPatienceMs,
    get deviceIntervalMs() {
      return parts.deviceIntervalMs;
    },
    get claimFields() {
      return parts.claimFields;
    },
    get fenceDelayMs() {
      return parts.fenceDelayMs;
    },
    get fencesDeadNodes() {
      return parts.fencesDeadNodes;
    },
    get hostAccess() {
      return parts.hostAccess;
    },
  };
}
