import {
  ConfigMap,
  Deployment,
  type KubeReader,
  Node,
  PersistentVolume,
  type Pod,
  Secret,
  Service,
  type Stored,
  secretText,
  VolumeAttachment,
} from "../../../library/kube/index.ts";
import { CephCluster, isExternal } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { withDefaults } from "../../../operator/api/ceph-cluster/defaults.ts";
import {
  CephFilesystem,
  dataPoolsOf,
  metadataPoolOf,
} from "../../../operator/api/ceph-filesystem/ceph-filesystem.ts";
import { parseCephVersion } from "../../../operator/ceph/ceph-version.ts";
import { daemonIndex } from "../../../operator/ceph/daemon-letters.ts";
import {
  apps,
  names,
  nodeAddresses,
  osdOfDeployment,
  passphraseName,
  placementOf,
  takesMon,
  zonesIn,
} from "../../../operator/cluster/for-recovery.ts";
import { clusterVolumes, volumesOf } from "../../../operator/csi/observe/volumes.ts";
import { clusterIpOf, knownMons } from "../../../operator/daemons/known-mons.ts";
import { appLabels, appOf } from "../../../operator/daemons/labels.ts";
import type { BuildContext } from "../../../operator/daemons/pod/context.ts";
import { ownerReference } from "../../../operator/daemons/pod/metadata.ts";
import { isReady } from "../../../operator/daemons/pod/pods.ts";
import { hostnameOf, isNodeReady } from "../../../operator/daemons/pod/schedulable-nodes.ts";
import { tenantOf } from "../../../operator/reconciler/cluster-access/tenant.ts";
import type { Backup } from "../../backups/format.ts";
import { claimsIn } from "../../cluster/deletions.ts";
import { parentIdOf } from "../../cluster/volumes.ts";
import { type Located, withoutHearsay } from "./compare.ts";
import type { Survey } from "./decide.ts";
import type { DeclaredFilesystem } from "./filesystems.ts";
import type { FoundOsd, OnNode } from "./node-program.ts";
import { claimPlaces, hostnameLabel, type Place } from "./places.ts";
import { RecoveryError, type RecoveryOptions } from "./recovery.ts";
import { missingObjects, savedOf } from "./restore-objects.ts";
import { passphrasesOf } from "./saved.ts";

/** The CephCluster, and the places to look at. */
export interface Site {
  readonly cluster: Stored<CephCluster>;
  readonly context: BuildContext;
  readonly image: string;
  readonly nodes: readonly Stored<Node>[];
  /** The nodes first. */
  readonly places: readonly Place[];
  /** The hostnames of the nodes that take mons. */
  readonly monNodes: readonly string[];
  /** The mons that have a claim. */
  readonly monsOnClaims: readonly string[];
  /** The nodes and claims that cannot be read, each with the ways on. */
  readonly obstacles: readonly string[];
  readonly backup: Backup | undefined;
  /** By the names of the places. */
  readonly claimPassphrases: ReadonlyMap<string, readonly string[]>;
}

/** The key of the passphrase in a claim's Secret. */
export const passphraseKey = "dmcrypt-key";

/** The passphrase in a claim's Secret. */
export const passphraseIn = (secret: Secret): string | undefined =>
  secretText(secret, passphraseKey);

/**
 * Those in the Secrets of each place's claims, and in the backup. If only the backup's fits, the
 * Secret gets it before any daemon stops.
 */
async function passphrasesOfClaims(
  kube: KubeReader,
  places: readonly Place[],
  { namespace, backup }: RecoveryOptions,
) {
  const secrets: Secret[] = [
    ...(await kube.list(Secret, { namespace })),
    ...(backup ? savedOf(backup, Secret) : []),
  ];
  const of = (claim: string) =>
    secrets.filter(({ metadata }) => metadata.name === passphraseName(claim));
  return new Map(
    places.map(({ name, claims }) => [
      name,
      [...new Set(claims.flatMap(of).flatMap((each) => passphraseIn(each) ?? []))],
    ]),
  );
}

/** Why the command cannot recover the mons of such a cluster; undefined if it can. */
export function whyUnsupported(cluster: CephCluster): string | undefined {
  const { mon } = withDefaults(cluster.spec);
  if (isExternal(cluster)) return "is external";
  if (mon.stretch !== undefined) return "is a stretch cluster";
  return mon.externalIds.length > 0 ? "has external mons" : undefined;
}

/**
 * Reads where the recovery takes place.
 *
 * @throws RecoveryError for a cluster that the command does not support, and for a name in
 *   `--without` that it does not know
 */
export async function siteOf(
  kube: KubeReader,
  cluster: Stored<CephCluster>,
  options: RecoveryOptions,
): Promise<Site> {
  const { namespace, without, backup } = options;
  const { name, deletionTimestamp } = cluster.metadata;
  const spec = withDefaults(cluster.spec);
  const image = cluster.spec.cephVersion?.image;
  if (deletionTimestamp !== undefined)
    throw new RecoveryError(
      `somebody has just deleted CephCluster ${name}; delete nothing else, suspend GitOps, and run the command again to cancel the deletion`,
    );
  const unsupported = whyUnsupported(cluster);
  if (unsupported !== undefined || !image)
    throw new RecoveryError(
      `CephCluster ${name} ${unsupported ?? "has no cephVersion.image"}; this command cannot recover such a cluster`,
    );

  const all = (await kube.list(Node)).filter(
    ({ metadata }) => metadata.labels?.["kubernetes.io/os"] !== "windows",
  );
  const wanted = all.filter((node) => !without.includes(hostnameOf(node)));
  const nodes = wanted.filter(isNodeReady);
  const silent = wanted.filter((node) => !isNodeReady(node)).map(hostnameOf);
  const claims = await claimPlaces(
    kube,
    namespace,
    new Map(nodes.map((node) => [node.metadata.name, hostnameOf(node)])),
    without,
  );
  // the command tells its user to delete the Node of a dead machine
  const ofDaemons = (await kube.list(Deployment, { namespace })).map(
    ({ spec }) => spec?.template.spec?.nodeSelector?.[hostnameLabel],
  );
  const known = [...all.map(hostnameOf), ...ofDaemons, ...claims.known];
  const unknown = without.find(
    (each) =>
      !/^(?:osd\.(?:\d+|[0-9a-f-]{36})|(?:fs|mon)\..+)$/.test(each) && !known.includes(each),
  );
  if (unknown !== undefined)
    throw new RecoveryError(
      `--without has "${unknown}", which is no Node; give hostnames of Nodes that still exist, PVCs of mons and OSDs as pvc/NAME, mon stores as mon.a, OSDs as osd.3, or file systems as fs.NAME`,
    );
  const context = {
    namespace,
    clusterName: name,
    operatorNamespace: namespace,
    owner: ownerReference(cluster),
    spec,
  };
  const rules = { placement: placementOf(context, "mon"), zones: zonesIn(context) };
  const monNodes = nodes.filter((node) => takesMon(node, rules)).map(hostnameOf);
  const ofNodes = nodes
    .map(hostnameOf)
    .map((hostname) => ({ name: hostname, hostname, claims: [] }));
  const ofSilent = `a node that is not Ready may have the freshest mon store; bring back ${silent.join(", ")}, or continue with --without ${silent.join(",")}`;
  return {
    cluster,
    context,
    image,
    nodes,
    places: [...ofNodes, ...claims.places],
    monNodes: monNodes.sort(),
    monsOnClaims: claims.mons,
    obstacles: [...(silent.length > 0 ? [ofSilent] : []), ...claims.obstacles],
    backup,
    claimPassphrases: await passphrasesOfClaims(kube, claims.places, options),
  };
}

/**
 * The site may be that of the backup's CephCluster. Kubernetes would delete objects whose owner has
 * that one's UID.
 */
export async function ownedByLiveCluster(
  kube: KubeReader,
  { context }: Site,
): Promise<BuildContext> {
  const cluster = await tenantOf(kube, context.namespace);
  if (cluster === undefined)
    throw new RecoveryError(
      "somebody has deleted the CephCluster meanwhile; run the command again",
    );
  return { ...context, clusterName: cluster.metadata.name, owner: ownerReference(cluster) };
}

/**
 * Those of the Pods that Kubernetes cannot stop, each with the way on. Two mons on nodes that are
 * only cut off would go on as a second cluster.
 */
export async function unstoppable(
  kube: KubeReader,
  pods: readonly Stored<Pod>[],
): Promise<string[]> {
  const ready = (await kube.list(Node)).filter(isNodeReady).map(({ metadata }) => metadata.name);
  return pods
    .filter(({ spec }) => spec?.nodeName !== undefined && !ready.includes(spec.nodeName))
    .map(
      ({ metadata, spec }) =>
        `Pod ${metadata.name} may still run on node ${spec?.nodeName}, which is not Ready; power that node off, delete its Node, and run the command again when the Pod is gone`,
    );
}

/**
 * Why mons with these Pods must not stop: a quorum would show in the places that the command reads,
 * unless `--without` hides most of them.
 */
export async function hiddenQuorum(
  kube: KubeReader,
  pods: readonly Stored<Pod>[],
  without: readonly string[],
): Promise<string | undefined> {
  const nodes = (await kube.list(Node)).filter(isNodeReady);
  const mons = pods.filter((pod) => appOf(pod) === apps.mon);
  const hidden = mons.filter(isReady).filter(({ spec }) => {
    const node = nodes.find(({ metadata }) => metadata.name === spec?.nodeName);
    return (
      node !== undefined &&
      [hostnameOf(node), ...claimsIn(spec).map((name) => `pvc/${name}`)].some((place) =>
        without.includes(place),
      )
    );
  });
  if (2 * hidden.length <= mons.length) return undefined;
  const ids = hidden.map(({ metadata }) => metadata.labels?.["mon"] ?? metadata.name).sort();
  return `--without hides mon ${ids.join(", ")}, which run and may be a sound quorum; take their nodes and PVCs out of --without, or first scale their Deployments to 0`;
}

/** The default of Ceph's mon_data_avail_crit. */
const leastFreeShare = 0.05;

/**
 * Looks at all places and at the cluster's objects. `opensOsdsOf`: the fsid whose stopped OSDs may
 * be opened.
 */
export async function survey(
  kube: KubeReader,
  onNode: OnNode,
  site: Site,
  opensOsdsOf?: string,
): Promise<Survey> {
  const { context, nodes, places } = site;
  const { namespace } = context;
  // the stores come first, because they have the passphrases of the OSDs
  const folders = await Promise.all(
    places.map(async ({ name }) => ({ place: name, ...(await onNode(name, "stores", {})) })),
  );
  const stores = folders.flatMap(({ place, stores }) =>
    stores.map((store) => ({ ...store, place })),
  );
  const passphrases = passphrasesOf(stores, site.backup);
  const found = await Promise.all(
    places.map(async ({ name }) => {
      const claimPassphrases = site.claimPassphrases.get(name) ?? [];
      return {
        place: name,
        ...(await onNode(name, "osds", { opensOsdsOf, passphrases, claimPassphrases })),
      };
    }),
  );
  const osds = found.flatMap(({ place, osds }) => osds.map((osd) => ({ ...osd, place })));
  const full = folders
    .filter(({ freeShare }) => freeShare <= leastFreeShare)
    .map(({ place }) => place);
  const deployments = await kube.list(Deployment, {
    namespace,
    labels: appLabels(apps.osd, namespace),
  });
  // a node also sees the OSDs of claims that run on it, and Rook's local volumes as its disks
  const distinct = new Map(
    osds.toSorted((a, b) => (a.epoch ?? 0) - (b.epoch ?? 0)).map((osd) => [osd.uuid, osd]),
  );
  const endpoints = await kube.get(ConfigMap, { namespace, name: names.endpoints });
  const services = await kube.list(Service, { namespace, labels: appLabels(apps.mon, namespace) });
  const mons = knownMons(endpoints, [], []);
  const onHost = (hostname: string | undefined) =>
    nodeAddresses(nodes.find((node) => hostnameOf(node) === hostname));
  const others = (await kube.list(CephCluster)).filter(
    (each) => each.metadata.namespace !== namespace && !isExternal(each),
  );
  const otherFsids = await Promise.all(
    others.map(
      async (each) => (await fsidIn(kube, each.metadata.namespace)) ?? each.status?.ceph?.fsid,
    ),
  );
  return {
    stores: stores.flatMap((store) => ("unreadable" in store ? [] : [withoutHearsay(store, osds)])),
    damaged: stores.flatMap((store) => ("unreadable" in store ? [store] : [])),
    osds: [...distinct.values()].sort((a, b) => a.id - b.id),
    duplicates: onSeveralDisks(osds, nodes),
    folders: [...folders.flatMap((each) => each.folders), ...site.monsOnClaims],
    encrypted: found.flatMap(({ place, encrypted, osds }) =>
      encrypted ? [{ ...encrypted, place, showsOsd: osds.length > 0 }] : [],
    ),
    passphrases,
    full,
    imageVersion: parseCephVersion(folders[0]?.imageVersion ?? ""),
    deployed: deployments.flatMap((each) => osdOfDeployment(each)?.id ?? []),
    addresses: context.spec.network.hostNetwork
      ? undefined
      : [
          ...services.flatMap(({ spec }) => spec?.clusterIP ?? []),
          ...nodes.flatMap((node) => nodeAddresses(node)),
        ],
    monNode:
      site.monNodes.find((node) => !full.includes(node)) ??
      site.monNodes[0] ??
      places[0]?.name ??
      "",
    hasOpened: opensOsdsOf !== undefined,
    fsid: await fsidIn(kube, namespace),
    otherFsids: otherFsids.flatMap((fsid) => fsid ?? []),
    reachable: mons.filter(({ id, address = "", hostname }) =>
      [clusterIpOf(services, id), ...onHost(hostname)].includes(address),
    ),
    listedAddresses: mons.flatMap(({ address }) => address ?? []),
    listed: {
      count: mons.length,
      lastIndex: Math.max(lastIndexIn(endpoints), ...mons.map(({ id }) => daemonIndex(id))),
    },
    recovery: (await kube.get(ConfigMap, { namespace, name: names.recovery }))?.metadata.uid,
  };
}

function onSeveralDisks(
  osds: readonly Located<FoundOsd>[],
  nodes: Site["nodes"],
): Located<FoundOsd>[] {
  const hostnames = nodes.map(hostnameOf);
  const onNodes = osds.filter(({ place }) => hostnames.includes(place));
  const onDisks = onNodes.flatMap(
    (osd) => osd.disks?.map((disk) => ({ ...osd, place: `${osd.place} ${disk}` })) ?? osd,
  );
  const byOsd = Map.groupBy(onDisks, ({ id, uuid }) => `${id} ${uuid}`);
  return [...byOsd.values()].filter((same) => same.length > 1).flat();
}

function lastIndexIn(endpoints: ConfigMap | undefined): number {
  const index = Number.parseInt(endpoints?.data?.["maxMonId"] ?? "", 10);
  return Number.isNaN(index) ? -1 : index;
}

async function fsidIn(kube: KubeReader, namespace: string): Promise<string | undefined> {
  const secret = await kube.get(Secret, { namespace, name: names.identity });
  return (secret && secretText(secret, "fsid")) || undefined;
}

/** The CephFilesystems of the namespace, and those that the backup will bring back. */
export async function declaredFilesystems(
  kube: KubeReader,
  { namespace }: Pick<BuildContext, "namespace">,
  backup?: Backup,
): Promise<DeclaredFilesystem[]> {
  const volumes = await kube.list(PersistentVolume);
  const returning = (backup ? await missingObjects(kube, backup) : [])
    .filter(({ kind }) => kind === CephFilesystem)
    .map(({ object }) => object as CephFilesystem);
  const filesystems = [...(await kube.list(CephFilesystem, { namespace })), ...returning];
  return Promise.all(
    filesystems.map(async (filesystem) => {
      const { name } = filesystem.metadata;
      // an empty namespace stands for all: the command does not know where the operator runs
      const own = await volumesOf(kube, { namespace, operatorNamespace: "" }, name);
      return {
        name,
        metadataPool: metadataPoolOf(filesystem),
        dataPools: dataPoolsOf(filesystem),
        activeCount: filesystem.spec.metadataServer?.activeCount ?? 1,
        reportedFirstPool: filesystem.status?.info?.["firstDataPool"],
        reportedMdss: filesystem.status?.info?.["active"]?.split(",").filter(Boolean) ?? [],
        volumeIds: filesystemIdsOf(volumes.filter(({ metadata }) => own.includes(metadata.name))),
      };
    }),
  );
}

/** A released volume may be left from an earlier file system, so it counts only if all are. */
function filesystemIdsOf(volumes: readonly PersistentVolume[]): number[] {
  const inUse = volumes.filter(({ status }) => status?.phase !== "Released");
  const ids = (inUse.length > 0 ? inUse : volumes).flatMap((each) => parentIdOf(each) ?? []);
  return [...new Set(ids)].sort((a, b) => a - b);
}

/** The names of the nodes to which Kubernetes has attached volumes of the cluster. */
export async function nodesWithVolumes(kube: KubeReader, namespace: string): Promise<string[]> {
  const own = (await clusterVolumes(kube, { namespace, operatorNamespace: "" })).map(
    ({ metadata }) => metadata.name,
  );
  const attachments = (await kube.list(VolumeAttachment)).filter(({ spec }) =>
    own.includes(spec.source.persistentVolumeName ?? ""),
  );
  return [...new Set(attachments.map(({ spec }) => spec.nodeName))].sort();
}
