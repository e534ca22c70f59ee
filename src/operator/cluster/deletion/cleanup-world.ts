import {
  ConfigMap,
  Deployment,
  hasJobEnded,
  Job,
  type KubeObject,
  Node,
  Pod,
  type Stored,
} from "../../../library/kube/index.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { knownMons } from "../../daemons/known-mons.ts";
import { appOf } from "../../daemons/labels.ts";
import { endedByOwnContainer } from "../../daemons/pod/job-container.ts";
import { boundTo, hasEnded } from "../../daemons/pod/pods.ts";
import { hostnameOf } from "../../daemons/pod/schedulable-nodes.ts";
import type { Act } from "../for-steps/act.ts";
import { apps, names } from "../for-steps/names.ts";
import type { World } from "../for-steps/world.ts";
import { mayHaveHadMon } from "../pods/may-have-had-mon.ts";
import { placementOf } from "../pods/placement.ts";
import { storageNodes } from "../storage/storage-nodes.ts";

/** The remaining objects of a cluster that is being deleted, as the API server has them. */
export interface CleanupWorld {
  /** Milliseconds since 1970. */
  readonly now: number;
  /** Whether the operator ever created anything that could have left data on a node. */
  readonly wasMade: boolean;
  /** Values of the label kubernetes.io/hostname of the nodes with data of the cluster, sorted. */
  readonly hosts: readonly string[];
  readonly nodes: readonly Stored<Node>[];
  readonly deployments: readonly Stored<Deployment>[];
  /** Jobs that may still create OSDs. */
  readonly busyJobs: readonly Stored<Job>[];
  /** Pods that may still use the node's devices or folders. */
  readonly pods: readonly Stored<Pod>[];
  /** The clean-up Jobs. */
  readonly jobs: readonly Stored<Job>[];
  /** The Pods of the clean-up Jobs. */
  readonly jobPods: readonly Stored<Pod>[];
  /** Jobs with these names that belong to an earlier CephCluster. */
  readonly oldJobs: readonly Stored<Job>[];
}

/** Reads the world from the API server, because the decision to delete data depends on it. */
export async function cleanupWorld({ now, context }: World, { live }: Act): Promise<CleanupWorld> {
  const { namespace, owner, spec } = context;
  const labels = { rook_cluster: namespace };
  const [deployments, jobs, allPods, jobPods, nodes, endpoints] = await Promise.all([
    live.list(Deployment, { namespace, labels }),
    live.list(Job, { namespace, labels }),
    live.list(Pod, { namespace, labels }),
    live.list(Pod, { namespace, labels: { app: apps.cleanup } }),
    live.list(Node),
    live.get(ConfigMap, { namespace, name: names.endpoints }),
  ]);
  const isOurs = ({ metadata: { ownerReferences = [] } }: KubeObject) =>
    ownerReferences.every(({ kind, uid }) => kind !== CephCluster.kind || uid === owner.uid);
  const own = deployments.filter(isOurs);
  const cleanups = endedByOwnContainer(jobs.filter(isCleanup), jobPods);
  const others = jobs.filter((job) => opensDisks(job) && isOurs(job));
  // a Pod that detected an image's version, or looked for mon stores, left no data
  const readers: readonly string[] = [
    apps.version,
    apps.storeSearch,
    apps.storedRelease,
    apps.storeRemoval,
  ];
  const pods = allPods.filter((pod) => !readers.includes(appOf(pod) ?? ""));
  const storage = storageNodes(spec.storage, nodes, placementOf(context, "osd")).nodes;
  const bound = [...own, ...others, ...cleanups.filter(isOurs)].flatMap(
    (object) => boundTo(object) ?? [],
  );
  const running = pods.flatMap((pod) => hostOf(pod, nodes) ?? []);
  const mons = knownMons(endpoints, own, []);
  // if more letters were assigned than mons exist, some mons have left: their folders may be on any
  // node where they could have run
  const haveLeft =
    endpoints !== undefined &&
    !(Number(endpoints.data?.["maxMonId"] ?? Number.NaN) + 1 <= mons.length);
  const oldMons = haveLeft
    ? nodes.filter((node) => mayHaveHadMon(node, placementOf(context, "mon")))
    : [];
  return {
    now,
    wasMade: own.length + others.length > 0 || endpoints !== undefined,
    hosts: [
      ...new Set([
        ...bound,
        ...running,
        ...mons.flatMap((mon) => mon.hostname ?? []),
        ...oldMons.map(hostnameOf),
        ...storage.map(({ hostname }) => hostname),
      ]),
    ].sort(),
    nodes,
    deployments: own,
    // a Pod whose sidecar runs on also ends only with its Job
    busyJobs: others.filter((job) => !hasJobEnded(job)),
    pods: pods.filter((pod) => !hasEnded(pod)),
    jobs: cleanups.filter(isOurs),
    jobPods,
    oldJobs: cleanups.filter((job) => !isOurs(job)),
  };
}

const isCleanup = (job: Job) => appOf(job) === apps.cleanup;

/**
 * The node where a Pod runs or must run; undefined if that is not decided, or if the node no longer
 * exists.
 */
export function hostOf(pod: Pod, nodes: readonly Stored<Node>[]): string | undefined {
  const node = nodes.find(({ metadata }) => metadata.name === pod.spec?.nodeName);
  return node === undefined ? pod.spec?.nodeSelector?.["kubernetes.io/hostname"] : hostnameOf(node);
}

/**
 * Whether it is one of the operator's Jobs that open a node's disks: it must finish before the
 * disks are wiped.
 */
function opensDisks(job: Job): boolean {
  const app = appOf(job);
  return app === apps.prepare || app === apps.osdKey || app === apps.osdWipe;
}
