import {
  ConfigMap,
  Deployment,
  type Kind,
  type KubeObject,
  Node,
  Pod,
  type Stored,
} from "../../library/kube/index.ts";
import { CephCluster, isExternal } from "../../operator/api/ceph-cluster/ceph-cluster.ts";
import { unlessKubeError } from "../../operator/api/if-installed.ts";
import type { ReleasedBucket } from "../../operator/api/object-bucket-claim/released-bucket.ts";
import { type ClosedBudget, type Fence, readFences } from "../../operator/cluster/for-commands.ts";
import { presenceOf } from "../../operator/daemons/daemon-state.ts";
import { names } from "../../operator/daemons/names.ts";
import { countVoters, votingMons } from "../../operator/daemons/quorum.ts";
import type { Seen } from "../../operator/daemons/trouble/daemon-trouble.ts";
import { warningsAbout } from "../../operator/daemons/trouble/warnings.ts";
import { daemonTypes, operatorKinds } from "../../operator/kinds/index.ts";
import type { KindDefinition, ManagedObject } from "../../operator/reconciler/kind-definition.ts";
import { monsIn } from "../cluster/ceph.ts";
import { type Clusters, findClusters } from "../cluster/clusters.ts";
import { type Fact, known } from "../cluster/fact.ts";
import { type Gap, type Look, noted, read, type Sources } from "../cluster/look.ts";
import {
  findOperatorNamespace,
  type OperatorObjects,
  observeOperator,
} from "../cluster/operator.ts";
import type { VolumeSnapshot } from "../cluster/snapshots.ts";
import { withLastWords } from "../logs/logs.ts";
import { operatorProgram, operatorState } from "../rules/operator.ts";
import { observeUnlockedMembers, type UnlockedMember } from "./applications/group-snapshots.ts";
import { type Applications, observeApplications } from "./applications/observe.ts";
import { listSnapshots, overdueSnapshots } from "./applications/snapshots.ts";
import { askCeph, type CephAnswer } from "./observe/ask-ceph.ts";
import { type Causes, observeCauses } from "./observe/causes.ts";
import { type Certificates, observeCertificates } from "./observe/certificates.ts";
import { type CsiObjects, observeCsi } from "./observe/csi.ts";
import { type Deletions, observeDeletions } from "./observe/deletions.ts";
import { type BlockedDrain, observeClosedBudgets, observeDrains } from "./observe/drains.ts";
import { type FoundDisks, observeFoundDisks } from "./observe/found-disks.ts";
import { type MissingOsds, observeMissingOsds } from "./observe/missing-osds.ts";
import { type Network, observeNetwork } from "./observe/network.ts";
import { observeReleasedBuckets } from "./observe/released-buckets.ts";
import { observeRestarts } from "./observe/restarts.ts";
import { type DiskSamples, sampleDisks } from "./observe/slow-disks.ts";
import { observeSmart, type SmartFacts } from "./observe/smart.ts";
import { observeWorkloads, type Workloads } from "./observe/workloads.ts";
import { observeUpdate, type UnfinishedUpdate } from "./rook/unfinished-update.ts";

/**
 * One look at a cluster. What could not be read is a failed `Fact`, undefined or empty, and `gaps`
 * says why. `pods` has only those of unready daemons.
 */
export interface Observed extends Seen {
  readonly namespace: string;
  readonly operatorNamespace: string;
  readonly clusters: Fact<Clusters>;
  readonly cluster: Stored<CephCluster> | undefined;
  /** The objects of the operator's kinds, also those of other clusters. */
  readonly objects: readonly Managed[];
  /** The kinds of `objects` and `deployments` whose lists have failed, and so show no absence. */
  readonly unread: readonly string[];
  readonly ceph: CephAnswer;
  /** Undefined if the user may not read its Deployment. */
  readonly operator: OperatorObjects | undefined;
  /** The ConfigMap with the user's ceph.conf. */
  readonly override: Stored<ConfigMap> | undefined;
  /** The ConfigMap of `jackdaw recover`. */
  readonly recovery: Stored<ConfigMap> | undefined;
  /** The ConfigMap of `jackdaw shutdown`. */
  readonly shutdown: Stored<ConfigMap> | undefined;
  /** The operator's record of the nodes that it has fenced. */
  readonly fences: readonly Fence[];
  /** Under Rook: the ConfigMap with the mons' endpoints is missing, or lists none. */
  readonly lacksEndpoints: boolean;
  /** Under Rook: that ConfigMap is being deleted, and only its finalizer keeps it. */
  readonly losesEndpoints: boolean;
  readonly network: Network;
  readonly csi: CsiObjects;
  readonly causes: Causes;
  readonly certificates: Certificates;
  readonly deletions: Deletions;
  readonly releasedBuckets: readonly ReleasedBucket[];
  readonly applications: Applications;
  readonly missingOsds: MissingOsds | undefined;
  readonly foundDisks: FoundDisks;
  /** Only if a disk has looked slow. */
  readonly diskSamples: DiskSamples | undefined;
  readonly smart: SmartFacts;
  /** Pods that are ready, as they were after the last of their many ends. */
  readonly restarting: readonly Stored<Pod>[];
  readonly workloads: Workloads;
  readonly drains: readonly BlockedDrain[];
  /** Only while the operator is down. */
  readonly closedBudgets: readonly ClosedBudget[];
  /** Only under Rook. */
  readonly update: UnfinishedUpdate | undefined;
  /** Those that are overdue. */
  readonly snapshots: readonly Stored<VolumeSnapshot>[];
  readonly unlockedMembers: readonly UnlockedMember[];
  readonly gaps: readonly Gap[];
}

/** An object of one of the operator's kinds. */
export interface Managed {
  readonly definition: KindDefinition;
  readonly object: Stored<ManagedObject>;
}

/** The most daemons whose Pods one selector names. */
const mostSelected = 50;
/** The most Pods and Jobs whose events are read. */
const mostAsked = 20;

/**
 * Reads Kubernetes and Ceph side by side, and changes nothing.
 *
 * @throws KubeError if the API server does not answer, or does not accept the user
 */
export async function observe(sources: Sources): Promise<Observed> {
  const look: Look = { ...sources, gaps: [] };
  const { kube, namespace } = look;
  const clusters = noted(look, await findClusters(kube, namespace));
  const visible = known(clusters)?.items ?? [];
  const [cluster] = visible.filter(({ metadata }) => metadata.namespace === namespace).sort(byAge);
  const mons = (await read(look, monsIn(kube, namespace))) ?? [];
  const operatorNamespace = await findOperatorNamespace(look, mons);
  const askingOverride = read(look, kube.get(ConfigMap, { namespace, name: names.override }));
  const askingNodes = read(look, kube.list(Node));
  const askingReleased = observeReleasedBuckets(look);
  const askingDaemons = observeDaemons(look);
  const [ceph, lists, daemons, nodes = [], operator, recovery, shutdown, csi] = await Promise.all([
    cluster !== undefined && isExternal(cluster)
      ? ({ type: "notAsked" } as const)
      : askVotingMons(look, mons, cluster, { daemons: askingDaemons, nodes: askingNodes }),
    Promise.all(operatorKinds.map((definition) => listManaged(look, definition, visible))),
    askingDaemons,
    askingNodes,
    readOperator(look, operatorNamespace),
    read(look, kube.get(ConfigMap, { namespace, name: names.recovery })),
    read(look, kube.get(ConfigMap, { namespace, name: names.shutdown })),
    observeCsi(look, { operatorNamespace, clusters: visible, askingNodes }),
  ]);
  const now = sources.clock.now();
  const { name: program, version } = operatorProgram({ operator, now }) ?? {};
  const ofRook = { mayBeRook: program !== "Jackdaw", operatorPods: operator?.pods ?? [] };
  const knownPods = [
    ...daemons.pods,
    ...(operator?.pods ?? []),
    ...(csi.pods ?? []),
    ...csi.operatorPods,
  ];
  const objects = lists.flatMap((list = []) => list);
  const unreadKinds = operatorKinds.filter((_, index) => lists[index] === undefined);
  const all = objects.map(({ object }) => object);
  const answering = ceph.type === "answered" ? mons : [];
  const [applications, causes, missingOsds, snapshots, workloads, endpoints] = await Promise.all([
    observeApplications(look, {
      csi,
      nodes,
      operatorNamespace,
      mons: answering,
    }),
    observeCauses(look, { cluster, objects: all, ...ofRook }),
    observeMissingOsds(look, { ceph, cluster, nodes, ...daemons }, program === "Rook"),
    listSnapshots(look, csi),
    observeWorkloads(look, {
      operatorNamespace,
      daemonCount: daemons.deployments.length,
      known: knownPods,
      ofRook: program === "Rook" ? all : [],
    }),
    program === "Rook"
      ? read(
          look,
          kube.list(ConfigMap, { namespace, fields: { "metadata.name": names.endpoints } }),
        )
      : undefined,
  ]);
  const [restarting, drains, update, network, record, foundDisks] = await Promise.all([
    observeRestarts(look, workloads.pods),
    observeDrains(look, { nodes, deployments: daemons.deployments, pods: workloads.pods }),
    program === "Rook"
      ? observeUpdate(look, { cluster, version, ...daemons, ...ofRook })
      : undefined,
    observeNetwork(look, { ceph, cluster, pods: workloads.pods }),
    read(look, readFences(kube, namespace)),
    observeFoundDisks(look, program === "Rook" ? [] : daemons.deployments.filter(isUnready)),
  ]);
  const pods = once([...daemons.pods, ...causes.jobPods, ...workloads.pods, ...restarting]);
  const warnings = await warningsAbout(
    kube,
    { pods, jobs: once([...causes.jobs, ...workloads.jobs]), now },
    mostAsked,
  );
  const place = { now, namespace, operatorNamespace, clusters, cluster };
  const isOperatorDown =
    operatorState({ ...place, ...daemons, operator, nodes, warnings }).type === "down";
  return {
    ...place,
    ...daemons,
    objects,
    unread: [...daemons.unread, ...unreadKinds.map(({ kind }) => kind.kind)],
    ceph,
    nodes,
    warnings,
    operator,
    override: await askingOverride,
    recovery,
    shutdown,
    fences: record?.fences ?? [],
    csi,
    applications,
    lacksEndpoints: endpoints !== undefined && !endpoints[0]?.data?.["data"],
    losesEndpoints: endpoints?.[0]?.metadata.deletionTimestamp !== undefined,
    network,
    causes,
    certificates: await observeCertificates(look, all),
    missingOsds,
    foundDisks,
    snapshots: overdueSnapshots(snapshots, csi, now),
    unlockedMembers: await observeUnlockedMembers(look, snapshots, { csi, mons: answering }),
    restarting,
    workloads,
    drains,
    closedBudgets: isOperatorDown ? await observeClosedBudgets(look) : [],
    update,
    deletions: await observeDeletions(look, cluster, daemons.deployments),
    releasedBuckets: await askingReleased,
    // This may take seconds, so it comes after all facts that are compared with `now`.
    diskSamples: await sampleDisks(look, ceph, mons),
    smart: await observeSmart(look, ceph, mons),
    gaps: look.gaps,
  };
}

/** Asks Ceph through the mons that have a vote. Their Pods matter only if one of them is unready. */
async function askVotingMons(
  look: Look,
  mons: readonly Stored<Deployment>[],
  cluster: CephCluster | undefined,
  asking: {
    readonly daemons: Promise<Pick<Observed, "pods">>;
    readonly nodes: Promise<readonly Stored<Node>[] | undefined>;
  },
): Promise<CephAnswer> {
  const isAnyUnready = mons.some(isUnready);
  const pods = isAnyUnready ? (await asking.daemons).pods : [];
  const nodes = isAnyUnready ? ((await asking.nodes) ?? []) : [];
  const voters = countVoters({ cluster, deployments: mons, pods, nodes, now: look.clock.now() });
  return askCeph(look, votingMons(mons, cluster, pods), voters);
}

async function readOperator(look: Look, namespace: string): Promise<Observed["operator"]> {
  const found = await observeOperator(look, namespace);
  return found && { ...found, pods: await withLastWords(look, found.pods) };
}

/** Each object in its first place, and in its last form. */
const once = <T extends Stored<KubeObject>>(all: readonly T[]) => [
  ...new Map(all.map((each) => [each.metadata.uid, each])).values(),
];

const byAge = (a: Stored<KubeObject>, b: Stored<KubeObject>) =>
  (a.metadata.creationTimestamp ?? "").localeCompare(b.metadata.creationTimestamp ?? "");

/**
 * The objects of all namespaces; for a user who may not list those, the objects in the cluster's
 * namespace.
 */
async function listWidely<T extends KubeObject>(
  { kube, namespace }: Look,
  kind: Kind<T>,
): Promise<Stored<T>[]> {
  return (await unlessKubeError(kube.list(kind), "forbidden")) ?? kube.list(kind, { namespace });
}

async function listManaged(
  look: Look,
  definition: KindDefinition,
  clusters: Clusters["items"],
): Promise<Managed[] | undefined> {
  const objects =
    definition.kind.kind === CephCluster.kind
      ? clusters
      : await read(look, listWidely(look, definition.kind));
  return objects?.map((object) => ({ definition, object }));
}

/** Whether fewer Pods are ready than the Deployment asks for, or none, or they only sleep. */
export function isUnready(deployment: Deployment): boolean {
  return !presenceOf(deployment).hasAllPods;
}

/** Only the Pods of unready daemons are read: a thousand Pods take seconds. */
async function observeDaemons(
  look: Look,
): Promise<Pick<Observed, "deployments" | "pods" | "unread">> {
  const { kube, namespace } = look;
  const ofDaemons = {
    key: "app",
    operator: "In",
    values: daemonTypes.map(({ app }) => app),
  } as const;
  const selection = { namespace, labels: { rook_cluster: namespace }, expressions: [ofDaemons] };
  const deployments = await read(look, kube.list(Deployment, selection));
  if (deployments === undefined) return { deployments: [], pods: [], unread: [Deployment.kind] };
  const ids = deployments
    .filter(isUnready)
    .map(({ spec }) => spec?.template.metadata?.labels?.["ceph_daemon_id"]);
  if (ids.length === 0) return { deployments, pods: [], unread: [] };
  const values = ids.filter((id) => id !== undefined);
  const canSelect = values.length === ids.length && ids.length <= mostSelected;
  const expressions = canSelect
    ? [ofDaemons, { key: "ceph_daemon_id", operator: "In", values } as const]
    : [ofDaemons];
  return {
    deployments,
    unread: [],
    pods: await withLastWords(
      look,
      (await read(look, kube.list(Pod, { ...selection, expressions }))) ?? [],
    ),
  };
}
