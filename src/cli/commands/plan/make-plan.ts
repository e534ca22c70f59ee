import {
  type CachedKind,
  ConfigurationError,
  Deployment,
  isFilledIn,
  isKubeError,
  Job,
  type Kind,
  type KubeObject,
  type KubeReader,
  keyOf,
  type NamespacedObject,
  namespaceOf,
  type ObjectKey,
  silentLogger,
} from "../../../library/kube/index.ts";
import type { Condition, EventRecorder } from "../../../library/runtime/index.ts";
import {
  createFakeKube,
  createKubeStore,
  createVirtualClock,
  type KubeStore,
  type SimObject,
  stateWith,
  typedStore,
} from "../../../library/simkube/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystemSubVolumeGroup } from "../../../operator/api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import { unlessKubeError } from "../../../operator/api/if-installed.ts";
import { ClientProfile } from "../../../operator/api/shared/client-profile.ts";
import type { CephCommand, CephConnector } from "../../../operator/ceph/ceph.ts";
import { createLane } from "../../../operator/ceph/lane.ts";
import { CephConnection } from "../../../operator/csi/configure/ceph-connection.ts";
import { isCsiInstalled } from "../../../operator/csi/configure/is-csi-installed.ts";
import { isMonDeployment } from "../../../operator/daemons/known-mons.ts";
import { fieldManager } from "../../../operator/daemons/names.ts";
import {
  daemonTypes,
  dependentKinds,
  operatorKinds,
  wantedDaemons,
} from "../../../operator/kinds/index.ts";
import { reachCeph } from "../../../operator/reconciler/cluster-access/reach-ceph.ts";
import { createReconciler } from "../../../operator/reconciler/create-reconciler.ts";
import { heldKinds } from "../../../operator/reconciler/deletion/held-kinds.ts";
import type { OperatorDependencies } from "../../../operator/reconciler/dependencies.ts";
import { whoIs } from "../../../operator/reconciler/status/report.ts";
import { isServed } from "../../../operator/reconciler/watched-namespace.ts";
import { droppedFields, droppedFieldWarnings } from "../../compatibility/newer-rook.ts";
import { ownCrds } from "../../compatibility/own-crds.ts";
import { clusterWarnings } from "./cluster-warnings.ts";
import { type FieldChange, fieldChanges } from "./field-changes.ts";
import { createPlanningCeph, hidden } from "./planning-ceph.ts";
import { readOnce } from "./read-once.ts";
import { withoutRepeatedPins } from "./repeated-pins.ts";
import { type Restart, restartPods } from "./restart-pods.ts";

/** What the operator would do to one object. */
export interface ObjectChange {
  readonly what: "create" | "change" | "delete";
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  /** The changed fields of an object that exists before and after. */
  readonly fields: readonly FieldChange[];
}

/** What an object would report at the end. */
export interface PlannedStatus {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly isReady: boolean;
  /** That of the condition Ready. */
  readonly reason: string;
  readonly message: string;
}

/** What the operator would do in a Kubernetes cluster, in the order in which it would begin. */
export interface Plan {
  /** The acts that cannot be undone, each with its object and its evidence. */
  readonly irreversible: readonly string[];
  readonly objects: readonly ObjectChange[];
  readonly commands: readonly CephCommand[];
  /** Deployments whose Pods would be replaced or created. */
  readonly restarts: readonly Restart[];
  /** Jobs whose answers the operator would wait for: what follows from them is unknown. */
  readonly unknown: readonly { readonly namespace: string; readonly name: string }[];
  /** Only of the objects that the operator serves. */
  readonly statuses: readonly PlannedStatus[];
  /** Errors of questions that Ceph did not answer: with any, the plan is incomplete. */
  readonly unanswered: readonly string[];
  /**
   * Settings that are invalid, that only Rook reads or stores, that start an update to a new major
   * release, or that the operator would remove in Ceph; objects of the watched namespace that it
   * would not serve.
   */
  readonly warnings: readonly string[];
}

/** How far a plan is. */
export type Progress =
  | { readonly type: "reading" }
  | { readonly type: "connecting"; readonly namespace: string }
  | { readonly type: "planning"; readonly restarts: number; readonly questions: number };

export interface PlanOptions
  extends Pick<
    OperatorDependencies,
    "operatorNamespace" | "deviceIntervalMs" | "hostAccess" | "claimFields" | "random"
  > {
  /** Reads the real cluster. Nothing else of it is used. */
  readonly kube: KubeReader;
  readonly connector: CephConnector;
  /** Only this namespace; all if absent. */
  readonly namespace?: string | undefined;
  /** Milliseconds since 1970. */
  readonly now: number;
  /** Called before each stage, and after each round. */
  readonly onProgress?: (progress: Progress) => void;
}

/** Milliseconds that pass between two rounds of the plan. */
const roundMs = 15_000;
/** Rounds without an end in sight after which the plan is complete anyway. */
const mostRounds = 500;

/**
 * Runs the operator's passes on a copy of the cluster's objects until they change nothing more.
 * After each round, the copy goes on as if every write had worked, so that each daemon has its
 * turn.
 *
 * @throws ConfigurationError if a cluster has mons, and they do not answer
 */
export async function makePlan(options: PlanOptions): Promise<Plan> {
  const { onProgress = () => {} } = options;
  onProgress({ type: "reading" });
  const before = await copyOf(options);
  const store = createKubeStore({ now: () => clock.now(), from: before });
  const clock = createVirtualClock(options.now);
  const typed = typedStore(store);
  const groups = typed.list(CephFilesystemSubVolumeGroup);
  const touched = new Set<string>();
  store.subscribe((resource, { object }) => void touched.add(idOf(resource, object)));
  const ceph = createPlanningCeph(options.connector);
  const copied = new Set(before.objects.keys());
  const copiedLater = new Map<string, SimObject>();
  const irreversible = new Set<string>();
  const removedSettings = new Set<string>();
  const events: EventRecorder = {
    record: (about, { reason, message }) => {
      const line = `${whoIs(about as NamespacedObject)}: ${message}`;
      if (reason === "Destroying") irreversible.add(line);
      if (reason === "SettingRemoved") removedSettings.add(line);
    },
  };
  const dependencies = dependenciesFor(options, store, {
    copied,
    copiedLater,
    // the clock advances only between rounds, so a pause within a pass would never end
    clock: { ...clock, sleep: async () => {} },
    events,
    connector: ceph.connector,
  });
  const running = await reachClusters(dependencies, onProgress);
  const warnings = [
    ...(await clusterWarnings(dependencies.kube, options)),
    ...droppedFieldWarnings(await droppedFields(options.kube, options.namespace)),
  ];
  const restarts: Restart[] = [];
  for (
    let round = 0, seen = -1;
    round < mostRounds && seen !== store.version() + ceph.commands().length;
    round += 1
  ) {
    seen = store.version() + ceph.commands().length;
    await reconcileAll(dependencies, options.namespace);
    restarts.push(...restartPods(typed, clock.now()));
    onProgress({ type: "planning", restarts: restarts.length, questions: ceph.asked() });
    await clock.advance(roundMs);
  }
  const { statuses, unserved } = await statusesIn(dependencies.kube, options.namespace);
  return {
    irreversible: [...irreversible],
    objects: changesOf({ first: before.objects, later: copiedLater }, store, [...touched]),
    commands: withoutRepeatedPins(ceph.commands(), groups),
    restarts,
    unknown: typed
      .list(Job)
      .filter((job) => touched.has(idOf(Job, job)) && !job.status?.succeeded)
      .map((job) => ({ namespace: namespaceOf(job), name: keyOf(job).name })),
    statuses,
    // the mons of a new cluster exist only in the copy
    unanswered: ceph
      .unanswered()
      .flatMap(({ namespace, error }) => (running.includes(namespace) ? [error.message] : [])),
    warnings: [...warnings, ...removedSettings, ...unserved.map(explainUnserved)],
  };
}

/**
 * The statuses of the objects that the operator serves. `unserved` are the other objects of the
 * watched namespace, whose old statuses may still say Ready.
 */
async function statusesIn(kube: OperatorDependencies["kube"], watchNamespace: string | undefined) {
  const statuses: PlannedStatus[] = [];
  const unserved: PlannedStatus[] = [];
  for (const operatorKind of operatorKinds)
    for (const object of await kube.list(operatorKind.kind)) {
      const status = statusOf(operatorKind.kind, object);
      if (await isServed(operatorKind, kube, status, watchNamespace)) statuses.push(status);
      else if (status.namespace === watchNamespace) unserved.push(status);
    }
  return { statuses, unserved };
}

const explainUnserved = ({ kind, namespace, name }: PlannedStatus): string =>
  `The operator would not serve ${kind} ${namespace}/${name}, whose object store is in another namespace; it needs an operator that watches the store's namespace`;

/**
 * The namespaces of the clusters that have mons.
 *
 * @throws ConfigurationError if those of one cluster do not answer: passes would wait, and the plan
 *   would be empty
 */
async function reachClusters(
  deps: OperatorDependencies,
  onProgress: (progress: Progress) => void,
): Promise<string[]> {
  const running: string[] = [];
  for (const [namespace, cluster] of new Map(
    (await deps.kube.list(CephCluster)).map((each) => [each.metadata.namespace, each]),
  )) {
    if (!(await deps.kube.list(Deployment, { namespace })).some(isMonDeployment)) continue;
    onProgress({ type: "connecting", namespace });
    const reached = await reachCeph(deps, cluster, new AbortController().signal);
    if (reached.state === "unreachable")
      throw new ConfigurationError(
        `Cannot make a plan without Ceph in namespace ${namespace}: ${reached.message}. Check its mons with "kubectl -n ${namespace} get pods -l app=rook-ceph-mon", or choose another cluster with --watch-namespace.`,
      );
    running.push(namespace);
  }
  return running;
}

const idOf = ({ apiVersion, plural }: Kind, { metadata }: KubeObject) =>
  `${apiVersion}/${plural} ${[metadata.namespace, metadata.name].join("/")}`;

/** The objects that passes read, as they are now. */
async function copyOf({
  kube,
  namespace,
  operatorNamespace,
}: PlanOptions): Promise<ReturnType<typeof stateWith>> {
  const everywhere = heldKinds(operatorKinds, namespace);
  const homes = new Set(
    (await kube.list(CephCluster, namespace === undefined ? {} : { namespace })).map(
      (c) => c.metadata.namespace,
    ),
  );
  const hasCsi = await isCsiInstalled(kube, operatorNamespace);
  const wanted: readonly CachedKind[] = [
    ...(hasCsi
      ? [CephConnection, ClientProfile].map((kind) => ({ kind, namespace: operatorNamespace }))
      : []),
    ...everywhere.kinds,
    ...[...homes].flatMap((home) =>
      everywhere.inHomes(home).map((each) => ({ ...each, namespace: home })),
    ),
  ];
  const found = await Promise.all(
    wanted.map(async ({ kind, namespace: of, labels, isOptional }) => {
      const listIn = (place: string | undefined) =>
        kube.list(kind, {
          ...(place === undefined ? {} : { namespace: place }),
          ...(labels ? { labels } : {}),
        });
      // like the operator, which may have permissions only in the namespace that it watches
      const mayConfine = kind.namespaced && of === undefined && namespace !== undefined;
      const objects = await listIn(of)
        .catch((error: unknown) =>
          mayConfine && isKubeError(error, "forbidden") ? listIn(namespace) : Promise.reject(error),
        )
        .catch((error: unknown) =>
          isOptional === true && isKubeError(error, "notFound", "forbidden")
            ? []
            : Promise.reject(error),
        );
      return [kind, objects as SimObject[]] as const;
    }),
  );
  const inHomes = operatorKinds.flatMap(({ uncached = [], onDemand = [] }) => [
    ...uncached,
    ...onDemand.filter(({ where }) => where === "homes").map(({ kind }) => kind),
  ]);
  const others = await Promise.all(
    [...new Set(inHomes)].map((kind) => listIfServed(kube, kind, [...homes])),
  );
  return stateWith(
    (await ownCrds()).map((crd) => crd as KubeObject as SimObject),
    [...found, ...others.flat()],
  );
}

/**
 * The objects in these namespaces; nothing if Kubernetes does not have the kind, or if the
 * operator's rights do not suffice to list it.
 */
async function listIfServed(
  kube: KubeReader,
  kind: Kind,
  homes: readonly string[],
): Promise<(readonly [Kind, readonly SimObject[]])[]> {
  const lists = Promise.all(
    homes.map(
      async (namespace) => [kind, (await kube.list(kind, { namespace })) as SimObject[]] as const,
    ),
  );
  return (await unlessKubeError(lists, "notFound", "forbidden")) ?? [];
}

/** Clients that record instead of writing. */
function dependenciesFor(
  { kube: live, operatorNamespace, deviceIntervalMs, hostAccess, claimFields, random }: PlanOptions,
  store: KubeStore,
  {
    copied,
    copiedLater,
    clock,
    events,
    connector,
  }: Pick<OperatorDependencies, "clock" | "events" | "connector"> & {
    readonly copied: ReadonlySet<string>;
    readonly copiedLater: Map<string, SimObject>;
  },
): OperatorDependencies {
  const real = readOnce(live);
  const copy = createFakeKube({ store, share: true, fieldManager });
  const isCopied = ({ apiVersion, plural }: Kind) => copied.has(`${apiVersion}/${plural}`);
  const isOfApplication = async ({ kind }: Kind, namespace = "") =>
    ["Secret", "ConfigMap"].includes(kind) &&
    (await copy.list(CephCluster, { namespace })).length === 0;
  // the operator may not list an application's objects, so each enters the copy when a pass first
  // reads it, before that pass writes it
  const copyLater = async (kind: Kind, key: ObjectKey): Promise<void> => {
    const found = (await real.get(kind, key)) as SimObject | undefined;
    const resource = store.resource(kind);
    if (
      found === undefined ||
      copiedLater.has(idOf(kind, found)) ||
      store.get(resource, key) !== undefined
    )
      return;
    const { resourceVersion: _, ...metadata } = found.metadata;
    copiedLater.set(idOf(kind, found), store.create(resource, { ...found, metadata }));
  };
  const reader: KubeReader = {
    get: async (kind, key) => {
      if (isCopied(kind) && (await isOfApplication(kind, key.namespace)))
        await copyLater(kind, key);
      return (isCopied(kind) ? copy : real).get(kind, key);
    },
    list: (kind, selection) => (isCopied(kind) ? copy : real).list(kind, selection),
  };
  const kube = { ...copy, ...reader };
  return {
    kube,
    live: kube,
    connector,
    clock,
    random,
    daemonTypes,
    wantedDaemons,
    dependentKinds,
    operatorNamespace,
    deviceIntervalMs,
    hostAccess,
    claimFields,
    hasCsi: () =>
      Promise.resolve(copied.has(`${CephConnection.apiVersion}/${CephConnection.plural}`)),
    events,
    log: silentLogger,
    inTurn: createLane(1),
    cephPatienceMs: 15_000,
  };
}

/** Runs a pass for each object that the operator reconciles. */
async function reconcileAll(
  dependencies: OperatorDependencies,
  watchNamespace: string | undefined,
): Promise<void> {
  const signal = new AbortController().signal;
  for (const operatorKind of operatorKinds) {
    const reconciler = createReconciler(operatorKind, dependencies);
    for (const { metadata } of await dependencies.kube.list(operatorKind.kind)) {
      const request = { namespace: metadata.namespace, name: metadata.name };
      if (await isServed(operatorKind, dependencies.kube, request, watchNamespace))
        await reconciler.reconcile(request, signal);
    }
  }
}

function changesOf(
  before: {
    readonly first: ReturnType<typeof stateWith>["objects"];
    readonly later: ReadonlyMap<string, SimObject>;
  },
  store: KubeStore,
  touched: readonly string[],
): ObjectChange[] {
  const after = store.save().objects;
  return touched.flatMap((id): ObjectChange[] => {
    const [resource = "", key = ""] = id.split(" ");
    const old = before.first.get(resource)?.get(key)?.object ?? before.later.get(id);
    const found = after.get(resource)?.get(key)?.object;
    // Kubernetes keeps a deleted claim until its Pod is gone
    const isDeleted =
      old?.metadata.deletionTimestamp === undefined &&
      found?.metadata.deletionTimestamp !== undefined;
    const now = isDeleted ? undefined : found;
    const one = now ?? old;
    if (one === undefined || resource === "v1/pods") return [];
    const fields =
      old === undefined || now === undefined
        ? []
        : fieldChanges(old, now)
            .filter(isLasting)
            .map((change) => withoutSecrets(one, change));
    if (old !== undefined && now !== undefined && fields.length === 0) return [];
    const what = old === undefined ? "create" : now === undefined ? "delete" : "change";
    return [{ what, kind: one.kind ?? "", namespace: "", ...keyOf(one), fields }];
  });
}

/** Whether the field stays as the plan says: the API server restores a default that is removed. */
const isLasting = ({ field, to }: FieldChange): boolean =>
  to !== undefined || !field.split(/[.[\]]+/).some(isFilledIn);

/** The same change without the values of a Secret. */
function withoutSecrets({ kind }: SimObject, change: FieldChange): FieldChange {
  if (kind !== "Secret" || !change.field.startsWith("data.")) return change;
  return {
    field: change.field,
    ...("from" in change ? { from: hidden } : {}),
    ...("to" in change ? { to: hidden } : {}),
  };
}

function statusOf(
  { kind }: Kind,
  object: NamespacedObject & { status?: { conditions?: readonly Condition[] | undefined } },
): PlannedStatus {
  const ready = object.status?.conditions?.find(({ type }) => type === "Ready");
  const { namespace, name } = object.metadata;
  const progressing = object.status?.conditions?.find(({ type }) => type === "Progressing");
  // the message of Ready may omit findings
  const message = (progressing?.reason === ready?.reason ? progressing : ready)?.message ?? "";
  return {
    kind,
    namespace,
    name,
    isReady: ready?.status === "True",
    reason: ready?.reason ?? "",
    message,
  };
}

/** The statuses of the clusters that the operator would not take over from Rook. */
export function refusedIn({ statuses }: Plan): PlannedStatus[] {
  return statuses.filter(
    ({ kind, reason }) => kind === CephCluster.kind && reason === "DaemonsNotSupported",
  );
}

/**
 * The exit code of `jackdaw plan`: 1 if the plan is incomplete or a cluster is refused, else 2 if
 * there is something to do, else 0.
 */
export function exitCodeOf(plan: Plan): number {
  if (plan.unanswered.length > 0 || refusedIn(plan).length > 0) return 1;
  return isEmpty(plan) ? 0 : 2;
}

/** Whether the operator would do nothing. */
export function isEmpty({ objects, commands }: Plan): boolean {
  return objects.length === 0 && commands.length === 0;
}
