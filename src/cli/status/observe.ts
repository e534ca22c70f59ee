import { CephCluster, isExternal } from "../../api/ceph-cluster/ceph-cluster.ts";
import { unlessKubeError } from "../../api/if-installed.ts";
import { StorageClass } from "../../api/object-bucket-claim/storage-class.ts";
import type { Ceph, CephConnector } from "../../ceph/ceph.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { clusterStatus } from "../../ceph/commands/cluster.ts";
import { classesOf, Driver, lackOfDrivers } from "../../csi/observe/drivers.ts";
import { clusterVolumes } from "../../csi/observe/volumes.ts";
import type { Seen } from "../../daemons/diagnosis/daemon-trouble.ts";
import { warningsAbout } from "../../daemons/diagnosis/warnings.ts";
import { apps, names } from "../../daemons/names.ts";
import { daemonTypes, operatorKinds } from "../../kinds/index.ts";
import {
  type Clock,
  ConfigMap,
  Deployment,
  isKubeError,
  type Kind,
  type KubeObject,
  Lease,
  type MissingRight,
  missingRight,
  Node,
  type PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  type Stored,
  type StoredReader,
} from "../../kube/index.ts";
import { cephIdentity } from "../../reconcile/cluster/ceph-identity.ts";
import { type HealthFacts, observeHealth } from "../../reconcile/health/observe.ts";
import type { KindDefinition, ManagedObject } from "../../reconcile/kind-definition.ts";
import { operatorName } from "../connect.ts";

/** Where `jackdaw status` looks. */
export interface Sources {
  readonly kube: StoredReader;
  readonly connector: CephConnector;
  readonly clock: Pick<Clock, "now">;
  /** The namespace of the CephCluster. */
  readonly namespace: string;
}

/** One look at a cluster. What could not be read is empty or undefined, and `gaps` says why. `pods` has only those of unready daemons. */
export interface Observed extends Seen {
  readonly namespace: string;
  readonly operatorNamespace: string;
  /** Those of all namespaces; undefined if the user may not list them. */
  readonly clusters: readonly Stored<CephCluster>[] | undefined;
  readonly cluster: Stored<CephCluster> | undefined;
  /** The objects of the operator's kinds, also those of other clusters. */
  readonly objects: readonly Managed[];
  readonly ceph: CephAnswer;
  /** Undefined if the user may not read its Deployment. */
  readonly operator: OperatorObjects | undefined;
  /** The ConfigMap of `jackdaw recover`. */
  readonly recovery: Stored<ConfigMap> | undefined;
  readonly csi: CsiObjects;
  readonly gaps: readonly Gap[];
}

/** An object of one of the operator's kinds. */
export interface Managed {
  readonly definition: KindDefinition;
  readonly object: Stored<ManagedObject>;
}

/** `hasMajority`: the Pods of most mons are ready. Ceph is not asked if it is external or has no mons, or if the user lacks a right. */
export type CephAnswer =
  | { readonly type: "answered"; readonly health: HealthFacts }
  | { readonly type: "silent"; readonly hasMajority: boolean; readonly words: string }
  | { readonly type: "notAsked" };

/** What shows whether the operator runs. */
export interface OperatorObjects {
  readonly deployment: Stored<Deployment> | undefined;
  readonly pods: readonly Stored<Pod>[];
  readonly lease: Stored<Lease> | undefined;
}

/** The drivers, and the volumes of the cluster. */
export interface CsiObjects {
  /** All StorageClasses. */
  readonly classes: readonly Stored<StorageClass>[];
  readonly drivers: readonly Stored<Driver>[];
  /** The Pods of these drivers. */
  readonly pods: readonly Stored<Pod>[];
  readonly volumes: readonly Stored<PersistentVolume>[];
  readonly lack: ReturnType<typeof lackOfDrivers>;
  /** The claims of the classes that lack a driver. */
  readonly stranded: readonly Stored<PersistentVolumeClaim>[];
}

/** A request that failed: for lack of a right, or with these words. */
export type Gap = { readonly right: MissingRight } | { readonly words: string };

/** Milliseconds for each attempt to reach Ceph. The second one uses another mon's Pod: the first may be on a node that has just died. */
const attemptsMs = { withMajority: [3000, 4000], withoutMajority: [1500] } as const;
/** The most daemons whose Pods one selector names. */
const mostSelected = 50;

interface Look extends Sources {
  readonly gaps: Gap[];
}

/**
 * Reads Kubernetes and Ceph side by side, and changes nothing.
 *
 * @throws KubeError if the API server does not answer, or does not accept the user
 */
export async function observe(sources: Sources): Promise<Observed> {
  const look: Look = { ...sources, gaps: [] };
  const { kube, namespace } = look;
  const clusters = await listClusters(look);
  const [cluster] = (clusters ?? []).filter(({ metadata }) => metadata.namespace === namespace).sort(byAge);
  const ofMons = { namespace, labels: { app: apps.mon, rook_cluster: namespace } };
  const mons = (await read(look, kube.list(Deployment, ofMons))) ?? [];
  const operatorNamespace = mons[0]?.metadata.labels?.["rook.io/operator-namespace"] ?? namespace;
  const askingNodes = read(look, kube.list(Node));
  const [ceph, objects, daemons, nodes = [], operator, recovery, csi] = await Promise.all([
    cluster !== undefined && isExternal(cluster) ? ({ type: "notAsked" } as const) : askCeph(look, mons),
    Promise.all(operatorKinds.map((definition) => listManaged(look, definition, clusters))),
    observeDaemons(look),
    askingNodes,
    observeOperator(look, operatorNamespace),
    read(look, kube.get(ConfigMap, { namespace, name: names.recovery })),
    observeCsi(look, operatorNamespace, askingNodes),
  ]);
  const now = sources.clock.now();
  const warnings = await warningsAbout(kube, { pods: [...daemons.pods, ...(operator?.pods ?? []), ...csi.pods], jobs: [], now });
  const place = { now, namespace, operatorNamespace, clusters, cluster };
  return { ...place, ...daemons, objects: objects.flat(), ceph, nodes, warnings, operator, recovery, csi, gaps: look.gaps };
}

const byAge = (a: Stored<KubeObject>, b: Stored<KubeObject>) =>
  (a.metadata.creationTimestamp ?? "").localeCompare(b.metadata.creationTimestamp ?? "");

/** The answer; undefined if the request fails. A kind that Kubernetes lacks is no gap. */
async function read<T>({ gaps }: Look, request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (!isKubeError(error)) throw error;
    const right = missingRight(error);
    if (error.code !== "notFound") gaps.push(right === undefined ? { words: error.message } : { right });
    return undefined;
  }
}

/** The objects of all namespaces; for a user who may not list those, the objects in the cluster's namespace. */
async function listWidely<T extends KubeObject>({ kube, namespace }: Look, kind: Kind<T>): Promise<Stored<T>[]> {
  return (await unlessKubeError(kube.list(kind), "forbidden")) ?? kube.list(kind, { namespace });
}

/** This is the first request, so only a missing right or kind lets the command go on. */
async function listClusters(look: Look): Promise<Stored<CephCluster>[] | undefined> {
  try {
    return await listWidely(look, CephCluster);
  } catch (error) {
    if (isKubeError(error, "notFound")) return [];
    if (!isKubeError(error, "forbidden")) throw error;
    return read<never>(look, Promise.reject(error));
  }
}

async function listManaged(look: Look, definition: KindDefinition, clusters: Observed["clusters"]): Promise<Managed[]> {
  const objects = definition.kind.kind === CephCluster.kind ? clusters : await read(look, listWidely(look, definition.kind));
  return (objects ?? []).map((object) => ({ definition, object }));
}

/** Whether fewer Pods are ready than the Deployment asks for, or none. */
export function isUnready({ spec, status }: Deployment): boolean {
  return (status?.readyReplicas ?? 0) < Math.max(spec?.replicas ?? 1, 1);
}

/** Only the Pods of unready daemons are read: a thousand Pods take seconds. */
async function observeDaemons(look: Look): Promise<Pick<Seen, "deployments" | "pods">> {
  const { kube, namespace } = look;
  const ofDaemons = { key: "app", operator: "In", values: daemonTypes.map(({ app }) => app) } as const;
  const selection = { namespace, labels: { rook_cluster: namespace }, expressions: [ofDaemons] };
  const deployments = (await read(look, kube.list(Deployment, selection))) ?? [];
  const ids = deployments.filter(isUnready).map(({ spec }) => spec?.template.metadata?.labels?.["ceph_daemon_id"]);
  if (ids.length === 0) return { deployments, pods: [] };
  const values = ids.filter((id) => id !== undefined);
  const canSelect = values.length === ids.length && ids.length <= mostSelected;
  const expressions = canSelect ? [ofDaemons, { key: "ceph_daemon_id", operator: "In", values } as const] : [ofDaemons];
  return { deployments, pods: (await read(look, kube.list(Pod, { ...selection, expressions }))) ?? [] };
}

async function observeOperator(look: Look, namespace: string): Promise<OperatorObjects | undefined> {
  const { kube } = look;
  const [deployments, pods = [], lease] = await Promise.all([
    read(look, kube.list(Deployment, { namespace, fields: { "metadata.name": operatorName } })),
    read(look, kube.list(Pod, { namespace, labels: { app: operatorName } })),
    read(look, kube.get(Lease, { namespace, name: operatorName })),
  ]);
  return deployments && { deployment: deployments[0], pods, lease };
}

async function observeCsi(look: Look, operatorNamespace: string, askingNodes: Promise<Stored<Node>[] | undefined>): Promise<CsiObjects> {
  const { kube, namespace } = look;
  const askingDrivers = unlessKubeError(kube.list(Driver, { namespace: operatorNamespace }), "notFound").then((found) => ({ found }));
  const [classes = [], installed, volumes = [], nodes] = await Promise.all([
    read(look, kube.list(StorageClass)),
    read(look, askingDrivers),
    read(look, clusterVolumes(kube, { namespace, operatorNamespace })),
    askingNodes,
  ]);
  const drivers = installed?.found ?? [];
  // a user who may not see a driver must not be told that it is missing
  const lack = installed && nodes && lackOfDrivers(classesOf(classes, namespace), installed.found, nodes);
  const values = drivers.flatMap(({ metadata: { name } }) => [`${name}-ctrlplugin`, `${name}-nodeplugin`]);
  const ofDrivers = { namespace: operatorNamespace, expressions: [{ key: "app", operator: "In", values } as const] };
  const [pods = [], claims = []] = await Promise.all([
    values.length === 0 ? [] : read(look, kube.list(Pod, ofDrivers)),
    lack === undefined ? [] : read(look, kube.list(PersistentVolumeClaim)),
  ]);
  const stranded = claims.filter(({ spec }) => lack?.classes.includes(spec?.storageClassName ?? ""));
  return { classes, drivers, pods, volumes, lack, stranded };
}

async function askCeph(look: Look, mons: readonly Stored<Deployment>[]): Promise<CephAnswer> {
  if (mons.length === 0) return { type: "notAsked" };
  const hasMajority = mons.filter(isUnready).length * 2 < mons.length;
  const identity = await read(look, cephIdentity(look.kube, look.namespace, mons));
  if (identity === undefined) return hasMajority ? { type: "notAsked" } : { type: "silent", hasMajority, words: "" };
  let words = "";
  for (const timeoutMs of hasMajority ? attemptsMs.withMajority : attemptsMs.withoutMajority) {
    const connection = look.connector.connect(identity);
    const ceph: Ceph = { ...connection, command: (command, options) => connection.command(command, { ...options, timeoutMs }) };
    try {
      return { type: "answered", health: await observeHealth(ceph, await clusterStatus(ceph), look.clock.now()) };
    } catch (error) {
      if (!isCephError(error)) throw error;
      words = error.words;
      const isRefused = /forbidden/i.test(words);
      const right = isRefused ? { verb: "create", resource: "pods/exec", namespace: look.namespace } : missingRight(error.cause);
      if (right === undefined) continue;
      look.gaps.push({ right });
      if (hasMajority) return { type: "notAsked" };
    }
  }
  return { type: "silent", hasMajority, words };
}
