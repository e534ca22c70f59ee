import {
  ConfigMap,
  Node,
  namespaceOf,
  PersistentVolume,
  Pod,
  PodDisruptionBudget,
  Service,
  type Stored,
} from "../../../library/kube/index.ts";
import { CephCluster, isExternal } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { listIfInstalled, unlessKubeError } from "../../../operator/api/if-installed.ts";
import { ClientProfile } from "../../../operator/api/shared/client-profile.ts";
import type { Ceph } from "../../../operator/ceph/ceph.ts";
import { isCephError } from "../../../operator/ceph/ceph-error.ts";
import { clusterStatus } from "../../../operator/ceph/commands/cluster.ts";
import { fsDump, isServed } from "../../../operator/ceph/commands/fs.ts";
import { quorumStatus } from "../../../operator/ceph/commands/mon.ts";
import { osdDump } from "../../../operator/ceph/commands/osd.ts";
import { currentPgs } from "../../../operator/ceph/commands/pg.ts";
import { orUndefined } from "../../../operator/ceph/or-undefined.ts";
import { countPgsThat, isActive } from "../../../operator/ceph/pg-state.ts";
import { hasClusterId, idsOf } from "../../../operator/csi/observe/volumes.ts";
import { presenceOf } from "../../../operator/daemons/daemon-state.ts";
import { isMonDeployment } from "../../../operator/daemons/known-mons.ts";
import { names } from "../../../operator/daemons/names.ts";
import { hasEnded } from "../../../operator/daemons/pod/pods.ts";
import type { Hazard } from "../../../operator/hazards/find-hazards.ts";
import { overrideHazards } from "../../../operator/reconciler/cluster-access/cluster-hazards.ts";
import { daemonsIn, reachCeph } from "../../cluster/ceph.ts";
import { type DeletedClaims, observeDeletedClaims } from "../../cluster/deletions.ts";
import { type NfsServer, serverOf, serverOfCeph, serversOnVolumes } from "./nfs-servers.ts";
import type { Lacks } from "./record.ts";
import type { Tools } from "./tools.ts";

/** A namespace with a CephCluster. */
export interface Home {
  readonly namespace: string;
  /** Only one of several runs. */
  readonly clusters: readonly Stored<CephCluster>[];
  /** The ConfigMap of a shutdown. */
  readonly record: Stored<ConfigMap> | undefined;
}

/** `elsewhere`: the cluster is external, or has no mons, so none of it goes off with the nodes. */
export type CephState =
  | { readonly type: "elsewhere" }
  | { readonly type: "silent"; readonly words: string }
  | {
      readonly type: "answered";
      readonly ceph: Ceph;
      readonly hasNoout: boolean;
      readonly quorum: readonly string[];
      readonly lacks: Lacks;
      /**
       * The OSDs that the map shows as up, and whose Pods are not ready: the map may be old, or
       * their probes slow.
       */
      readonly doubted: readonly string[];
    };

/** A cluster with its volumes. */
export interface SeenCluster extends Home {
  readonly state: CephState;
  readonly profiles: readonly Stored<ClientProfile>[];
  /** Those of Ceph's drivers, and those on one of its NFS servers. */
  readonly volumes: readonly Stored<PersistentVolume>[];
  /** A node that shuts down ends the Pods that keep these claims. */
  readonly claims: DeletedClaims;
  /** The hazards of its ceph.conf, which the daemons read when the nodes come back. */
  readonly hazards: readonly Hazard[];
  /** Those of its CephNFS objects, and the applications that export one of its volumes. */
  readonly nfsServers: readonly NfsServer[];
}

/** All that a shutdown concerns. The nodes go off for all clusters at once. */
export interface Seen {
  readonly nodes: readonly Stored<Node>[];
  /** Those of all namespaces that have not ended. */
  readonly pods: readonly Stored<Pod>[];
  readonly budgets: readonly Stored<PodDisruptionBudget>[];
  /** False if the user may not list the Services of all namespaces. */
  readonly knowsServices: boolean;
  readonly clusters: readonly SeenCluster[];
}

/** Milliseconds for an answer of Ceph. A silent Ceph delays the evictions by so much. */
const timeoutMs = 10_000;

/** All namespaces with a CephCluster, by name. */
export async function observeHomes({ kube }: Tools): Promise<Home[]> {
  const homes = [...Map.groupBy(await kube.list(CephCluster), namespaceOf)].sort(([a], [b]) =>
    a.localeCompare(b),
  );
  return Promise.all(
    homes.map(async ([namespace, clusters]) => ({
      namespace,
      clusters,
      record: await kube.get(ConfigMap, { namespace, name: names.shutdown }),
    })),
  );
}

/** Reads Kubernetes, and asks each Ceph. */
export async function observe(tools: Tools): Promise<Seen> {
  const { kube } = tools;
  // before the records: whoever sees a node that `start` has uncordoned also sees that `start` has
  // begun
  const nodes = await kube.list(Node);
  const homes = await observeHomes(tools);
  const [pods, budgets, allVolumes, profiles, services] = await Promise.all([
    kube.list({ ...Pod, keepsManagers: true }),
    kube.list(PodDisruptionBudget),
    kube.list(PersistentVolume),
    listIfInstalled(kube, ClientProfile),
    unlessKubeError(kube.list(Service), "forbidden"),
  ]);
  const living = pods.filter((pod) => !hasEnded(pod));
  const clusters = homes.map(async (home): Promise<SeenCluster> => {
    const { namespace } = home;
    const ids = idsOf(namespace, profiles);
    const ofDrivers = allVolumes.filter((volume) => hasClusterId(volume, ids));
    const near = await kube.list(Service, { namespace });
    const nfsServers = [
      serverOfCeph(namespace, near, living),
      ...serversOnVolumes(ofDrivers, services ?? near, living),
    ];
    const isOnNfs = (volume: PersistentVolume) =>
      nfsServers.some(({ hasAddress }) => hasAddress(serverOf(volume)));
    const volumes = [...new Set([...ofDrivers, ...allVolumes.filter(isOnNfs)])];
    const claims = await observeDeletedClaims(kube, namespace);
    const [cluster] = home.clusters;
    const hazards = cluster && (await overrideHazards(kube, cluster));
    const state = await askCeph(tools, home);
    return { ...home, profiles, volumes, claims, hazards: hazards ?? [], nfsServers, state };
  });
  return {
    nodes,
    pods: living,
    budgets,
    knowsServices: services !== undefined,
    clusters: await Promise.all(clusters),
  };
}

/** Asks the Ceph of a namespace what it lacks. */
export async function askCeph(
  { kube, connector }: Tools,
  { namespace, clusters }: Home,
): Promise<CephState> {
  if (clusters.every(isExternal)) return { type: "elsewhere" };
  const deployments = await daemonsIn(kube, namespace);
  const connection = await reachCeph({ kube, connector }, namespace, deployments);
  if (connection === undefined)
    return deployments.some(isMonDeployment)
      ? { type: "silent", words: `Secret ${names.identity} is missing` }
      : { type: "elsewhere" };
  const ceph: Ceph = {
    ...connection,
    command: (command, options) => connection.command(command, { timeoutMs, ...options }),
  };
  try {
    const { quorum_names: quorum, monmap } = await quorumStatus(ceph);
    const { available } = (await clusterStatus(ceph)).mgrmap;
    // after a power cut, the mons show OSDs as up that are not. A new mgr calls their PGs active
    // only once the map is right, so it comes first
    const pgs = available ? await orUndefined(currentPgs(ceph, {})) : undefined;
    const [{ osds, flags_set }, { filesystems }] = await Promise.all([osdDump(ceph), fsDump(ceph)]);
    const inactivePgs = pgs && countPgsThat(pgs, (state) => !isActive(state));
    const unready = deployments
      .filter((each) => !presenceOf(each).isUp)
      .map(({ metadata }) => metadata.name);
    const daemons = [
      ...monmap.mons.flatMap(({ name }) => (quorum.includes(name) ? [] : `mon.${name}`)),
      ...osds.flatMap(({ osd, up }) => (up === 1 ? [] : `osd.${osd}`)),
      ...(available ? [] : ["mgr"]),
      ...filesystems.flatMap(({ mdsmap }) => (isServed(mdsmap) ? [] : `fs.${mdsmap.fs_name}`)),
    ];
    const doubted = osds.flatMap(({ osd, up }) =>
      up === 1 && unready.includes(`rook-ceph-osd-${osd}`) ? `osd.${osd}` : [],
    );
    return {
      type: "answered",
      ceph,
      hasNoout: flags_set.includes("noout"),
      quorum,
      lacks: { daemons, inactivePgs },
      doubted,
    };
  } catch (error) {
    if (!isCephError(error)) throw error;
    return { type: "silent", words: error.words };
  }
}
