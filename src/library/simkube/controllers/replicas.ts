import { createHash } from "node:crypto";
import type { Deployment, Pod } from "../../kube/kinds.ts";
import { Deployment as DeploymentKind, Pod as PodKind } from "../../kube/kinds.ts";
import { isKubeError } from "../../kube/kube-error.ts";
import { timestamp } from "../api/sim-object.ts";
import type { MakePod } from "./make-pod.ts";
import { controlledBy, isStaying } from "./owned.ts";
import { ReplicaSet, type SimCondition, type TypedStore } from "./sim-kinds.ts";

/** The annotation with a Deployment's revision, which kubectl reads. */
const revisionAnnotation = "deployment.kubernetes.io/revision";
/** The earlier revisions of a ReplicaSet that is used again, such as `1,3`. */
const historyAnnotation = "deployment.kubernetes.io/revision-history";
const hashLabel = "pod-template-hash";

/**
 * The label with the hash of a Pod template, from which the names of ReplicaSets and Pods derive.
 */
export type HashTemplate = (template: object) => string;

/** Caches the hashes of templates by object, because the store never changes an object in place. */
export function createTemplateHash(): HashTemplate {
  const known = new WeakMap<object, string>();
  return (template) => {
    const hash =
      known.get(template) ??
      createHash("sha256").update(JSON.stringify(template)).digest("hex").slice(0, 10);
    known.set(template, hash);
    return hash;
  };
}

/**
 * The Deployment controller: manages one ReplicaSet for each template and scales up the newest one.
 * Returns whether the API server refused to create a ReplicaSet; the controller reports that in a
 * condition, and retries.
 */
export function reconcileDeployment(
  store: TypedStore,
  deployment: Deployment,
  now: number,
  owned: {
    readonly sets: (uid: string) => readonly ReplicaSet[];
    readonly pods: (uid: string) => readonly Pod[];
    readonly hashOf: HashTemplate;
  },
): boolean {
  if (!isStaying(deployment)) return false;
  const { spec } = deployment;
  const wanted = spec?.replicas ?? 1;
  const hash = owned.hashOf(spec?.template ?? {});
  const sets = owned.sets(deployment.metadata.uid ?? "").filter(isStaying);
  const current = sets.find((set) => set.metadata.labels?.[hashLabel] === hash);
  const old = sets.filter((set) => set !== current);
  // including terminating Pods: two daemons must never use the same data
  const oldRunning = old
    .flatMap((set) => owned.pods(set.metadata.uid ?? ""))
    .filter(isUnfinished).length;
  const recreates = spec?.strategy?.type === "Recreate";

  const revision = Math.max(
    0,
    ...sets.map((set) => Number(set.metadata.annotations?.[revisionAnnotation] ?? 0)),
  );
  const scale = (
    set: ReplicaSet,
    replicas: number,
    { minReadySeconds }: { minReadySeconds?: number | undefined } = set.spec,
  ): void => {
    if (
      set.spec.replicas === replicas &&
      (set.spec.minReadySeconds ?? 0) === (minReadySeconds ?? 0)
    )
      return;
    store.change(ReplicaSet, set, (s) => ({
      ...s,
      spec: { ...s.spec, replicas, minReadySeconds: minReadySeconds ?? 0 },
    }));
  };
  const byRevision = old.toSorted(
    (a, b) =>
      Number(a.metadata.annotations?.[revisionAnnotation]) -
      Number(b.metadata.annotations?.[revisionAnnotation]),
  );
  // a paused Deployment rolls nothing out, but still scales its only or its latest ReplicaSet
  if (spec?.paused === true) {
    const all = current === undefined ? byRevision : [...byRevision, current];
    const [only = all.at(-1), another] = all.filter((set) => set.spec.replicas > 0);
    if (only !== undefined && another === undefined) scale(only, wanted);
    const status = statusOf(deployment, wanted, { current, old }, now);
    store.setStatus(DeploymentKind, deployment, status);
    return false;
  }
  const { newReplicas, oldReplicas } = recreates
    ? { newReplicas: oldRunning > 0 ? 0 : wanted, oldReplicas: [] }
    : rollingStep(deployment, current, byRevision);
  const name = `${deployment.metadata.name ?? ""}-${hash}`;
  // belongs to a former Deployment of the same name; its deletion triggers this controller again
  if (
    current === undefined &&
    store.get(ReplicaSet, { namespace: deployment.metadata.namespace ?? "", name }) !== undefined
  )
    return false;
  const newest =
    current ??
    createSet(
      store,
      setOf(deployment, { name, hash, revision: revision + 1, replicas: newReplicas }),
    );
  if ("refusal" in newest) {
    // with Recreate, Kubernetes ends the old Pods before it tries to create the ReplicaSet
    if (recreates) for (const set of old) scale(set, 0);
    const message = `Failed to create new replica set "${name}": ${newest.refusal}`;
    store.setStatus(DeploymentKind, deployment, statusWithoutSet(deployment, old, message, now));
    return true;
  }
  // a ReplicaSet that is reused becomes the newest revision
  if (
    current !== undefined &&
    Number(current.metadata.annotations?.[revisionAnnotation] ?? 0) < revision
  )
    store.change(ReplicaSet, current, (s) => ({
      ...s,
      metadata: {
        ...s.metadata,
        annotations: withRevision(s.metadata.annotations ?? {}, revision + 1),
      },
    }));
  scale(newest, newReplicas, spec ?? {});
  for (const [index, set] of byRevision.entries()) scale(set, oldReplicas[index] ?? 0);
  const status = statusOf(deployment, wanted, { current: newest, old }, now);
  // Kubernetes deletes old ReplicaSets only once a roll-out is complete
  const { replicas = 0, updatedReplicas = 0, availableReplicas = 0 } = status;
  const isComplete = [replicas, updatedReplicas, availableReplicas].every((n) => n === wanted);
  const spent = isComplete ? byRevision.filter((set) => set.spec.replicas === 0) : [];
  for (const set of spent.slice(0, Math.max(0, spent.length - (spec?.revisionHistoryLimit ?? 10))))
    store.remove(ReplicaSet, set);
  store.setStatus(DeploymentKind, deployment, status);
  return false;
}

function withRevision(
  annotations: Readonly<Record<string, string>>,
  revision: number,
): Record<string, string> {
  const history = [annotations[historyAnnotation] ?? [], annotations[revisionAnnotation] ?? []];
  return {
    ...annotations,
    [historyAnnotation]: history.flat().join(),
    [revisionAnnotation]: String(revision),
  };
}

function createSet(store: TypedStore, set: ReplicaSet): ReplicaSet | { readonly refusal: string } {
  try {
    return store.create(ReplicaSet, set);
  } catch (error) {
    if (isKubeError(error, "forbidden")) return { refusal: error.message };
    throw error;
  }
}

/** The status of a Deployment whose new ReplicaSet the API server has refused with this message. */
function statusWithoutSet(
  deployment: Deployment,
  old: readonly ReplicaSet[],
  message: string,
  now: number,
): NonNullable<Deployment["status"]> {
  const wanted = deployment.spec?.replicas ?? 1;
  const { conditions = [], ...counts } = statusOf(deployment, wanted, { old }, now);
  const reason = "ReplicaSetCreateError";
  const before = deployment.status?.conditions?.find((each) => each.reason === reason);
  const lastTransitionTime = before?.lastTransitionTime ?? timestamp(now);
  const failure = { type: "Progressing", status: "False", reason, message, lastTransitionTime };
  return {
    ...counts,
    conditions: conditions.map((each) => (each.type === failure.type ? failure : each)),
  };
}

/** How many Pods a Deployment may have beyond its replicas, and how many must be available. */
function boundsOf({ spec }: Deployment): { readonly surge: number; readonly fewest: number } {
  const wanted = spec?.replicas ?? 1;
  if (spec?.strategy?.type === "Recreate") return { surge: 0, fewest: wanted };
  const { maxSurge = "25%", maxUnavailable = "25%" } = spec?.strategy?.rollingUpdate ?? {};
  const podsIn = (limit: number | string) =>
    typeof limit === "number" ? limit : (Number.parseInt(limit, 10) * wanted) / 100;
  const surge = Math.ceil(podsIn(maxSurge));
  const unavailable = Math.floor(podsIn(maxUnavailable)) || Number(surge === 0);
  return { surge, fewest: Math.max(0, wanted - unavailable) };
}

/**
 * The next sizes of the ReplicaSets in a rolling update. `old` starts with the oldest; Pods that
 * are not available go first.
 */
function rollingStep(
  deployment: Deployment,
  current: ReplicaSet | undefined,
  old: readonly ReplicaSet[],
): { readonly newReplicas: number; readonly oldReplicas: readonly number[] } {
  const wanted = deployment.spec?.replicas ?? 1;
  const { surge, fewest } = boundsOf(deployment);
  const availableIn = (set: ReplicaSet | undefined) =>
    Math.min(set?.spec.replicas ?? 0, set?.status?.availableReplicas ?? 0);
  const ofOld = old.reduce((sum, set) => sum + set.spec.replicas, 0);
  let spare = Math.max(0, ofOld + availableIn(current) - fewest);
  const take = (most: number): number => {
    const taken = Math.min(spare, most);
    spare -= taken;
    return taken;
  };
  return {
    newReplicas: Math.min(wanted, Math.max(current?.spec.replicas ?? 0, wanted + surge - ofOld)),
    oldReplicas: old
      .map((set) => set.spec.replicas - take(set.spec.replicas - availableIn(set)))
      .map((left) => left - take(left)),
  };
}

/** The ReplicaSet for a Deployment's current template. */
function setOf(
  deployment: Deployment,
  {
    name,
    hash,
    revision,
    replicas,
  }: { name: string; hash: string; revision: number; replicas: number },
): ReplicaSet {
  const { metadata, spec } = deployment;
  const { template, selector } = spec ?? {};
  return {
    apiVersion: ReplicaSet.apiVersion,
    kind: ReplicaSet.kind,
    metadata: {
      name,
      namespace: metadata.namespace ?? "",
      labels: { ...template?.metadata?.labels, [hashLabel]: hash },
      annotations: { [revisionAnnotation]: String(revision) },
      ownerReferences: [controlledBy(deployment)],
    },
    spec: {
      replicas,
      selector: { matchLabels: { ...selector?.matchLabels, [hashLabel]: hash } },
      template: {
        ...template,
        metadata: {
          ...template?.metadata,
          labels: { ...template?.metadata?.labels, [hashLabel]: hash },
        },
      },
    },
  };
}

/** Computes a Deployment's status from its ReplicaSets. `current` has its present template. */
function statusOf(
  deployment: Deployment,
  wanted: number,
  { current, old }: { current?: ReplicaSet | undefined; old: readonly ReplicaSet[] },
  now: number,
): NonNullable<Deployment["status"]> {
  const sets = current === undefined ? old : [current, ...old];
  const sum = (count: (set: ReplicaSet) => number | undefined) =>
    sets.reduce((total, set) => total + (count(set) ?? 0), 0);
  const available = sum((set) => set.status?.availableReplicas);
  const ready = sum((set) => set.status?.readyReplicas);
  const replicas = sum((set) => set.status?.replicas);
  const updated = current?.status?.replicas ?? 0;
  // a Pod that a roll-out starts beyond the wanted number counts as unavailable too
  const requested = Math.max(
    wanted,
    sum((set) => set.spec.replicas),
  );
  const isAvailable = available >= boundsOf(deployment).fewest;
  const before = deployment.status?.conditions?.find((c) => c.type === "Available");
  const changedAt =
    before?.status === (isAvailable ? "True" : "False")
      ? (before.lastTransitionTime ?? timestamp(now))
      : timestamp(now);
  return {
    observedGeneration: deployment.metadata.generation ?? 1,
    ...(replicas === 0 ? {} : { replicas }),
    ...(updated === 0 ? {} : { updatedReplicas: updated }),
    ...(ready === 0 ? {} : { readyReplicas: ready }),
    ...(available === 0 ? {} : { availableReplicas: available }),
    ...(requested > available ? { unavailableReplicas: requested - available } : {}),
    conditions: [
      {
        type: "Available",
        status: isAvailable ? "True" : "False",
        reason: isAvailable ? "MinimumReplicasAvailable" : "MinimumReplicasUnavailable",
        message: isAvailable
          ? "Deployment has minimum availability."
          : "Deployment does not have minimum availability.",
        lastTransitionTime: changedAt,
        lastUpdateTime: changedAt,
      },
      progressOf(
        deployment,
        { hasOldPods: replicas > updated, isComplete: available >= wanted && updated === wanted },
        now,
      ),
      ...sets.flatMap((set) => set.status?.conditions ?? []).slice(0, 1),
    ],
  };
}

/**
 * The condition Progressing, without its deadline. As in Kubernetes, a roll-out stays complete if
 * its Pods fail later.
 */
function progressOf(
  { status }: Deployment,
  { hasOldPods, isComplete }: Readonly<Record<"hasOldPods" | "isComplete", boolean>>,
  now: number,
): SimCondition {
  const before = status?.conditions?.find(({ type }) => type === "Progressing");
  const complete = "NewReplicaSetAvailable";
  const reason =
    !hasOldPods && (isComplete || before?.reason === complete) ? complete : "ReplicaSetUpdated";
  const message =
    reason === complete
      ? "The ReplicaSet has successfully progressed."
      : "The ReplicaSet is progressing.";
  return {
    type: "Progressing",
    status: "True",
    reason,
    message,
    lastTransitionTime: before?.lastTransitionTime ?? timestamp(now),
  };
}

/**
 * The ReplicaSet controller: maintains the wanted number of Pods, not counting those that have
 * ended or are being deleted. Returns whether the API server refused to create a Pod; the
 * controller reports that in a condition, and retries.
 */
export function reconcileReplicaSet(
  store: TypedStore,
  set: ReplicaSet,
  now: number,
  {
    owned,
    makePod,
  }: { readonly owned: (uid: string) => readonly Pod[]; readonly makePod: MakePod },
): boolean {
  if (!isStaying(set)) return false;
  const staying = owned(set.metadata.uid ?? "").filter(
    (pod) => isUnfinished(pod) && isStaying(pod),
  );
  let refused: string | undefined;
  for (let n = staying.length; n < set.spec.replicas && refused === undefined; n += 1)
    refused = makePod(set, {
      apiVersion: "v1",
      kind: "Pod",
      metadata: {
        ...set.spec.template.metadata,
        generateName: `${set.metadata.name ?? ""}-`,
        namespace: set.metadata.namespace ?? "",
        ownerReferences: [controlledBy(set)],
      },
      spec: { ...set.spec.template.spec, containers: set.spec.template.spec?.containers ?? [] },
    });
  const excess = [...staying]
    .sort((a, b) => Number(isPodReady(a)) - Number(isPodReady(b)))
    .slice(0, Math.max(0, staying.length - set.spec.replicas));
  for (const pod of excess) store.remove(PodKind, pod);
  const ready = staying.filter(isPodReady).length;
  store.setStatus(ReplicaSet, set, {
    replicas: staying.length,
    readyReplicas: ready,
    availableReplicas: staying.filter((pod) => availableAt(set, pod) <= now).length,
    observedGeneration: set.metadata.generation ?? 1,
    ...(refused === undefined ? {} : { conditions: [failureOf(set, refused, now)] }),
  });
  return refused !== undefined;
}

/** When a Pod counts as available, in milliseconds since 1970; never while it is not ready. */
export function availableAt({ spec: { minReadySeconds = 0 } }: ReplicaSet, pod: Pod): number {
  if (!isPodReady(pod)) return Number.POSITIVE_INFINITY;
  const since = pod.status?.conditions?.find(({ type }) => type === "Ready")?.lastTransitionTime;
  return minReadySeconds === 0 || !since ? 0 : Date.parse(since) + minReadySeconds * 1000;
}

/** Like the real controller, keeps the first message while the condition is true. */
function failureOf(set: ReplicaSet, message: string, now: number): SimCondition {
  const known = set.status?.conditions?.find((c) => c.type === "ReplicaFailure");
  return (
    known ?? {
      type: "ReplicaFailure",
      status: "True",
      reason: "FailedCreate",
      message,
      lastTransitionTime: timestamp(now),
    }
  );
}

export function isPodReady(pod: Pod): boolean {
  return pod.status?.conditions?.some((c) => c.type === "Ready" && c.status === "True") === true;
}

function isUnfinished(pod: Pod): boolean {
  return pod.status?.phase !== "Failed" && pod.status?.phase !== "Succeeded";
}
