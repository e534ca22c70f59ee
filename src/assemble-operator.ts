import { CephCluster } from "./api/ceph-cluster/ceph-cluster.ts";
import type { CephConnector } from "./ceph/ceph.ts";
import { createCsiProbe } from "./csi/csi-probe.ts";
import type { HostAccess } from "./daemons/pod/host-access.ts";
import { daemonTypes, dependentKinds, foreignKinds, operatorKinds, wantedDaemons } from "./kinds/index.ts";
import { type Clock, createScopedKube, type Kube, type KubeReader, type Logger } from "./kube/index.ts";
import { createReconciler } from "./reconcile/create-reconciler.ts";
import type { OperatorDependencies } from "./reconcile/dependencies.ts";
import { heldKinds } from "./reconcile/held-kinds.ts";
import type { KindDefinition } from "./reconcile/kind-definition.ts";
import { readReadiness } from "./reconcile/read-readiness.ts";
import {
  type Controller,
  createController,
  createKubeEventRecorder,
  createLeaderElection,
  createManager,
  type LeaderElection,
  type Manager,
  type ManagerOptions,
  type Request,
  type RuntimeMetrics,
} from "./runtime/index.ts";

/** The Lease for leader election among several operators. */
const lease = "rook-ceph-operator";

/**
 * Milliseconds for which changes are batched. Users do not notice the delay, and it covers most changes that follow a new Pod of a
 * Deployment.
 */
const gatherMs = 30;

/** The parts of the operator: clients of Kubernetes and Ceph, clock and random numbers. */
export interface OperatorParts {
  /** The API server, not a cache. */
  readonly kube: Kube;
  /** Creates the connector to Ceph from a reader of Kubernetes and a function that enqueues the clusters of a namespace. */
  readonly connect: (reader: KubeReader, triggerNamespace: (namespace: string) => void) => CephConnector;
  readonly clock: Clock;
  /** Uniform in [0, 1). */
  readonly random: () => number;
  readonly randomBytes: (count: number) => Uint8Array;
  readonly log: Logger;
  readonly metrics: RuntimeMetrics;
  /** The operator's own namespace. */
  readonly namespace: string;
  /** The only namespace to watch. Defaults to all. */
  readonly watchNamespace?: string | undefined;
  /** Identity of this process in the leader election; without it there is no election. */
  readonly identity?: string;
  /** The API server for the leader election; `kube` if absent. A connection of its own keeps renewals apart from slow writes. */
  readonly electionKube?: Kube;
  /** Milliseconds that a pass waits for Ceph's response while the mons form a quorum. */
  readonly cephPatienceMs: number;
  /** Milliseconds after which the operator scans a node's devices again; 0 disables periodic scans. Each pass reads it. */
  readonly deviceIntervalMs: number;
  /** Privileges that daemons need for host directories; if missing, root is enough. Each pass reads it. */
  readonly hostAccess?: HostAccess | undefined;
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

/** Assembles the operator: caches, a controller for each kind, leader election and events. Nothing runs before `manager.run`. */
export function assembleOperator(parts: OperatorParts): Operator {
  const { kube, clock, random, log, metrics, watchNamespace } = parts;
  const controllers = new Map<KindDefinition, Controller>();
  const cache = createScopedKube({
    ...{ kube, clock, log, random },
    ...heldKinds(operatorKinds, watchNamespace),
    freeze: parts.freeze === true,
    home: CephCluster,
    onRecovered: (namespace) => triggerAll(namespace),
    onChange: (kind, change) => {
      for (const controller of controllers.values()) controller.onChange(kind, change);
    },
  });
  metrics.caches(() => cache.health());
  const ownKinds = operatorKinds.map(({ kind }) => kind);
  metrics.objects(() => readReadiness(cache, ownKinds, { namespace: watchNamespace, now: clock.now() }));

  const { enqueue, triggerKind, triggerAll } = triggersOf(controllers, cache, parts);
  const connector = parts.connect(cache, triggerAll);
  const events = createKubeEventRecorder({ kube, clock, log, metrics, component: "rook-ceph-operator" });
  const looksAgain = parts.intervals !== "off";
  const csi = createCsiProbe({ kube, clock, log, namespace: parts.namespace, looksAgain, onInstalled: () => triggerAll() });
  const dependencies = dependenciesOf(parts, { kube: cache, connector, events, hasCsi: () => csi.hasCsi() });
  for (const operatorKind of operatorKinds)
    controllers.set(
      operatorKind,
      createController({
        name: operatorKind.kind.kind.toLowerCase(),
        reconciler: createReconciler(operatorKind, dependencies),
        triggers: operatorKind.triggers({
          reader: cache,
          enqueue: (request) => enqueue(operatorKind, request),
          triggerNamespace: (namespace) => triggerKind(operatorKind, namespace),
        }),
        ...(looksAgain ? { intervalFor: intervalOf(cache, operatorKind) } : {}),
        gatherMs,
        clock,
        random,
        log,
        metrics,
      }),
    );
  const election = electionOf(parts);
  const manager = createManager({
    clock,
    log,
    caches: [cache],
    controllers: [...controllers.values(), csi],
    events,
    ...(parts.health ? { health: parts.health } : {}),
    ...(election ? { election } : {}),
  });
  return { manager, triggerAll: () => triggerAll(), close: () => connector.close() };
}

/** Functions that enqueue objects. Without a namespace they enqueue those of all namespaces that the operator watches. */
interface Triggers {
  readonly enqueue: (operatorKind: KindDefinition, request: Request) => void;
  readonly triggerKind: (operatorKind: KindDefinition, namespace?: string) => void;
  readonly triggerAll: (namespace?: string) => void;
}

/** They ignore namespaces that the operator does not watch: the cache would read those from the API server, and a pass would change them. */
function triggersOf(
  controllers: ReadonlyMap<KindDefinition, Controller>,
  cache: KubeReader,
  { watchNamespace, log }: OperatorParts,
): Triggers {
  const isWatched = (namespace: string | undefined): boolean => watchNamespace === undefined || namespace === watchNamespace;
  const enqueue: Triggers["enqueue"] = (operatorKind, request) => {
    if (isWatched(request.namespace)) controllers.get(operatorKind)?.enqueue(request);
  };
  const triggerKind: Triggers["triggerKind"] = (operatorKind, namespace = watchNamespace) => {
    if (!isWatched(namespace)) return;
    void requestsFor(cache, operatorKind, namespace).then(
      (requests) => requests.forEach((request) => enqueue(operatorKind, request)),
      (error: unknown) => log.warn("Failed to enqueue objects", { kind: operatorKind.kind.kind, namespace, error }),
    );
  };
  return { enqueue, triggerKind, triggerAll: (namespace) => operatorKinds.forEach((operatorKind) => triggerKind(operatorKind, namespace)) };
}

/** The dependencies of the reconcilers. */
function dependenciesOf(
  parts: OperatorParts,
  made: Pick<OperatorDependencies, "kube" | "connector" | "events" | "hasCsi">,
): OperatorDependencies {
  const { kube, clock, log, randomBytes, namespace, cephPatienceMs } = parts;
  return {
    ...made,
    live: kube,
    clock,
    log,
    random: randomBytes,
    daemonTypes,
    wantedDaemons,
    dependentKinds,
    foreignKinds,
    operatorNamespace: namespace,
    cephPatienceMs,
    get deviceIntervalMs() {
      return parts.deviceIntervalMs;
    },
    get hostAccess() {
      return parts.hostAccess;
    },
  };
}

/** The leader election of this process; undefined if it has no identity. */
function electionOf({
  kube,
  electionKube = kube,
  clock,
  random,
  log,
  metrics,
  namespace,
  identity,
}: OperatorParts): LeaderElection | undefined {
  if (identity === undefined) return undefined;
  const onChange = (isLeader: boolean): void => metrics.leading(lease, isLeader);
  return createLeaderElection({ kube: electionKube, clock, random, log, namespace, name: lease, identity, onChange });
}

/**
 * Requests for all cached objects of a kind, in one namespace or in all. The cache answers at once as long as the operator may read them.
 */
async function requestsFor(cache: KubeReader, { kind }: KindDefinition, namespace: string | undefined): Promise<Request[]> {
  const objects = await cache.list(kind, namespace === undefined ? {} : { namespace });
  return objects.map(({ metadata }) => ({ namespace: metadata.namespace ?? "", name: metadata.name ?? "" }));
}

/** The interval between passes over a cached object. */
const intervalOf = (cache: KubeReader, operatorKind: KindDefinition) => async (request: Request) => {
  const object = await cache.get(operatorKind.kind, request);
  return object === undefined ? undefined : operatorKind.intervalFor(object);
};
