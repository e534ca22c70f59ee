// Decides what a run tries: on which nodes, over which networks, and with which classes.

import type { Node, Pod, Stored } from "../../../library/kube/index.ts";
import { isExternal } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import {
  type NormalizedClusterSpec,
  withDefaults,
} from "../../../operator/api/ceph-cluster/defaults.ts";
import {
  isBucketProvisioner,
  type StorageClass,
} from "../../../operator/api/object-bucket-claim/storage-class.ts";
import { isTrue } from "../../../operator/api/shared/is-true.ts";
import { filesystemIn, isServed } from "../../../operator/ceph/commands/fs.ts";
import { apps } from "../../../operator/cluster/for-commands.ts";
import { hasRegistered } from "../../../operator/csi/observe/drivers.ts";
import { typeOf } from "../../../operator/csi/observe/volumes.ts";
import { labelled, named } from "../../../operator/daemons/lookups.ts";
import { schedulingOf } from "../../../operator/daemons/pod/placement.ts";
import {
  hostnameOf,
  isNodeReady,
  isSchedulable,
} from "../../../operator/daemons/pod/schedulable-nodes.ts";
import { healthFaults } from "../../../operator/reconciler/health/faults.ts";
import { plural, sayObjects } from "../../../operator/text.ts";
import { known } from "../../cluster/fact.ts";
import type { Observed } from "../../diagnosis/index.ts";
import { SettingsError } from "../../frame/read-flags.ts";
import { isRook, lastCheckOf } from "../../rules/operator.ts";
import type { Site } from "./observe.ts";
import { unclaimedVolumes } from "./ownership.ts";

/** What the user has asked for. */
export interface Choices {
  readonly image: string | undefined;
  /** Empty for all. */
  readonly nodes: readonly string[];
  readonly classes: readonly string[];
  readonly skipsVolumes: boolean;
  readonly measuresSpeed: boolean;
  /** The most other nodes that each node calls. */
  readonly peers: number;
  /** The most nodes that mount a volume of each driver. */
  readonly mounts: number;
  /** For a cluster whose spec names none. */
  readonly dataDir: string;
}

export type Network = "pod" | "host";

export interface PlannedNode {
  readonly name: string;
  readonly node: Stored<Node>;
  /** Why nothing is tried on it; undefined if it is tried. */
  readonly skipped: "notReady" | "cordoned" | undefined;
  /** Whether it has mons or OSDs; before the first mon, whether it could get some. */
  readonly servesCeph: boolean;
  /** The same for mons, and for OSDs. */
  readonly hasMon: boolean;
  readonly hasOsd: boolean;
  readonly hasEncryptedOsd: boolean;
  /** The classes whose volumes applications may want on it. */
  readonly classes: readonly Stored<StorageClass>[];
  /** For each module that it needs, what needs it. */
  readonly modules: ReadonlyMap<string, string>;
  /** It gets one Pod on each. */
  readonly networks: readonly Network[];
}

export interface PlannedClass {
  readonly storageClass: Stored<StorageClass>;
  readonly isBucket: boolean;
  /** Why it gets no claim; undefined if it gets one. */
  readonly skipped: string | undefined;
  readonly snapshotClass: string | undefined;
}

export interface Plan extends Site {
  readonly choices: Choices;
  /** Undefined without a CephCluster. */
  readonly spec: NormalizedClusterSpec | undefined;
  readonly image: string;
  /** The networks on which daemons listen: both before a CephCluster exists, none if external. */
  readonly cephNetworks: readonly Network[];
  /** Only where no Ceph is installed may the Pods listen on its ports. */
  readonly listensAsCeph: boolean;
  readonly dataDir: string;
  readonly nodes: readonly PlannedNode[];
  readonly classes: readonly PlannedClass[];
}

/** @throws SettingsError if a choice names nothing, or if there is no image or no node */
export function makePlan(site: Site, choices: Choices): Plan {
  const { cluster, deployments } = site.seen;
  const spec = cluster && withDefaults(cluster.spec);
  const classes = planClasses(site, choices);
  // a setting of Rook's operator can override the spec
  const isOnHost =
    site.daemons.length > 0
      ? site.daemons.some((pod) => pod.spec?.hostNetwork)
      : spec?.network.hostNetwork;
  const ownNetwork: Network = isOnHost ? "host" : "pod";
  const ofCluster = cluster !== undefined && isExternal(cluster) ? [] : [ownNetwork];
  const cephNetworks: Network[] = cluster === undefined ? ["pod", "host"] : ofCluster;
  const forVolumes = classes.flatMap((each) => (each.isBucket ? [] : each.storageClass));
  return {
    ...site,
    choices,
    spec,
    image: imageFor(site.seen, choices),
    cephNetworks,
    listensAsCeph: site.hasNoCeph && deployments.length + site.ports.length === 0,
    dataDir: spec?.dataDirHostPath || choices.dataDir,
    nodes: planNodes(site, choices, { spec, cephNetworks, forVolumes }),
    classes,
  };
}

function imageOfDriver(pods: Observed["csi"]["pods"]): string | undefined {
  const containers = pods?.flatMap(({ spec }) => spec?.containers ?? []);
  return containers?.find(({ name }) => /^csi-(rbd|cephfs)plugin$/.test(name))?.image;
}

/** A node that lacks Ceph's large image uses that of its driver, if it has one. */
export function imageOn({ seen, daemons, choices, image }: Plan, nodeName: string): string {
  const isHere = ({ spec }: Pod) => spec?.nodeName === nodeName;
  const isListed = named(seen.nodes, nodeName).some(({ status }) =>
    status?.images?.some(({ names }) => names?.includes(image)),
  );
  if (choices.image !== undefined || isListed || daemons.some(isHere)) return image;
  return imageOfDriver(seen.csi.pods?.filter(isHere)) ?? image;
}

/** The images of Rook and of ceph-csi are built on Ceph's, and so have Python. */
function imageFor(seen: Observed, { image }: Choices): string {
  const [ofOperator] = seen.operator?.deployment?.spec?.template.spec?.containers ?? [];
  const found =
    image ||
    seen.cluster?.spec.cephVersion?.image ||
    imageOfDriver(seen.csi.pods) ||
    (isRook(seen) && ofOperator?.image);
  if (found) return found;
  throw new SettingsError(
    `namespace ${seen.namespace} has no CephCluster with an image for the probe's Pods; name one that has python3 with --image, best the Ceph image that you will use`,
  );
}

function refuseUnknown(flag: string, given: readonly string[], known: readonly string[]): void {
  const unknown = given.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  const hint = known.length === 0 ? "the cluster has none" : `there are ${sayObjects(known, 8)}`;
  throw new SettingsError(`${flag} is "${unknown}", which the command cannot test; ${hint}`);
}

function planClasses(site: Site, choices: Choices): PlannedClass[] {
  const { csi, namespace } = site.seen;
  const ofBuckets = (known(csi.classes) ?? []).filter(
    ({ provisioner, parameters }) =>
      isBucketProvisioner(provisioner) && parameters?.["objectStoreNamespace"] === namespace,
  );
  const all = [...csi.ownClasses, ...ofBuckets];
  const nameOf = ({ metadata }: Stored<StorageClass>) => metadata.name;
  refuseUnknown("--class", choices.classes, all.map(nameOf));
  const ofAll = choices.skipsVolumes ? "you gave --no-volumes" : obstacleToClaims(site.seen);
  return all
    .filter((each) => choices.classes.length === 0 || choices.classes.includes(nameOf(each)))
    .toSorted((a, b) => nameOf(a).localeCompare(nameOf(b)))
    .map((storageClass) => {
      const isBucket = ofBuckets.includes(storageClass);
      const own = isBucket
        ? obstacleToBucket(storageClass)
        : (obstacleToVolume(site.volumes, nameOf(storageClass)) ??
          obstacleToFiles(site.seen, storageClass));
      const snapshotClass = isBucket ? undefined : snapshotClassFor(site, storageClass);
      return { storageClass, isBucket, skipped: ofAll ?? own, snapshotClass };
    });
}

/** An external cluster's recorded health counts for so long. */
const recordedMs = 600_000;

/**
 * The health checks that the operator has recorded for an external cluster, unless they are old.
 */
function recordedChecks(seen: Observed) {
  const { cluster, now } = seen;
  const status = cluster !== undefined && isExternal(cluster) ? cluster.status?.ceph : undefined;
  const lastCheck = lastCheckOf(seen);
  const isOld = lastCheck !== undefined && now - Date.parse(lastCheck) > recordedMs;
  return status?.health?.startsWith("HEALTH_") && !isOld ? (status.details ?? {}) : undefined;
}

/** Why the cluster must get no claim now; undefined if it may. */
function obstacleToClaims(seen: Observed): string | undefined {
  const { ceph, shutdown, recovery } = seen;
  if (shutdown !== undefined) return "the cluster is shut down";
  if (recovery !== undefined) return "the cluster is being recovered";
  const recorded = recordedChecks(seen);
  const checks = ceph.type === "answered" ? ceph.health.status.health.checks : recorded;
  if (checks === undefined || "error" in checks) return "Ceph has not said how full it is";
  const full = Object.keys(checks).find((code) => /^(OSD|POOL)_\w*FULL$/.test(code));
  if (full !== undefined) return `the cluster is full or nearly full (${full})`;
  const isPaused = recorded?.["OSDMAP_FLAGS"]?.message?.includes("pause");
  const clientsWait =
    ceph.type === "answered"
      ? healthFaults(ceph.health).some(({ stopsClients }) => stopsClients)
      : "PG_AVAILABILITY" in checks || isPaused;
  return clientsWait
    ? "Ceph does not serve all its pools, so a mount could hang; see jackdaw status"
    : undefined;
}

/** Why the driver would create no empty volume of a file system; undefined if it would. */
function obstacleToFiles(seen: Observed, { parameters }: StorageClass): string | undefined {
  const { fsMap } = seen.applications;
  const name = parameters?.["fsName"];
  if (name === undefined) return undefined;
  if (isTrue(parameters?.["backingSnapshot"]))
    return "it has backingSnapshot, so it only mounts snapshots of other volumes";
  const found = fsMap && filesystemIn(fsMap, name);
  const isDown = found ? !isServed(found.mdsmap) : "MDS_ALL_DOWN" in (recordedChecks(seen) ?? {});
  return isDown ? `file system ${name} may have no active MDS; see jackdaw status` : undefined;
}

/** Why a class must get no claim for a volume; undefined if it may. */
export function obstacleToVolume(volumes: Site["volumes"], className: string): string | undefined {
  if (volumes === undefined) return "you may not list the PersistentVolumes that a PVC could bind";
  const free = unclaimedVolumes(volumes, className);
  if (free.length === 0) return undefined;
  return `a PVC could bind the existing ${plural(free.length, "PersistentVolume")} ${sayObjects(free)}`;
}

function obstacleToBucket({ parameters, reclaimPolicy }: StorageClass): string | undefined {
  const shared = parameters?.["bucketName"];
  if (shared) return `a PVC would get the existing bucket ${shared}`;
  if (parameters?.["endpoint"] && !parameters["objectStoreName"])
    return "it refers to a gateway instead of a CephObjectStore";
  return reclaimPolicy === "Retain"
    ? "its reclaimPolicy is Retain, so the operator would keep the probe's bucket"
    : undefined;
}

function snapshotClassFor({ snapshotClasses }: Site, { provisioner, parameters }: StorageClass) {
  const fitting = snapshotClasses.filter(
    (each) =>
      each.driver === provisioner && each.parameters?.["clusterID"] === parameters?.["clusterID"],
  );
  const chosen = fitting.find(({ deletionPolicy }) => deletionPolicy === "Delete") ?? fitting[0];
  return chosen?.metadata.name;
}

/** The modules with which a node mounts the volumes of a class. */
export function modulesOf({ provisioner, parameters = {} }: StorageClass): string[] {
  const { mounter = "", encrypted, encryptionType = "block" } = parameters;
  const type = typeOf(provisioner);
  const byType: Readonly<Record<string, string>> = {
    rbd: mounter === "rbd-nbd" ? "nbd" : "rbd",
    cephfs: mounter === "fuse" ? "fuse" : "ceph",
    nfs: "nfs",
    nvmeof: "nvme_tcp",
  };
  const usesLuks = type === "rbd" && isTrue(encrypted) && encryptionType === "block";
  return [byType[type] ?? [], usesLuks ? ["dm_crypt"] : []].flat();
}

function encryptsOsds({ storage }: NormalizedClusterSpec, node: Stored<Node>): boolean {
  const own = storage.nodes.find(({ name }) => name === hostnameOf(node));
  const ofNode = { ...storage.config, ...own?.config };
  const devices = [...storage.devices, ...(own?.devices ?? [])];
  const configs = [ofNode, ...devices.map(({ config }) => config)];
  return (
    configs.some((config) => isTrue(config?.["encryptedDevice"])) ||
    storage.deviceSets.some(({ isEncrypted }) => isEncrypted)
  );
}

/** Applications do not run on a node of the control plane, or on one with another system. */
function takesApplications({ metadata, spec }: Node): boolean {
  const isReserved = spec?.taints?.some(
    ({ key, effect }) =>
      /^node-role\.kubernetes\.io\/(control-plane|master|etcd)$/.test(key) &&
      effect !== "PreferNoSchedule",
  );
  return !isReserved && metadata.labels?.["kubernetes.io/os"] !== "windows";
}

interface Needs extends Pick<Plan, "spec" | "cephNetworks"> {
  readonly forVolumes: readonly Stored<StorageClass>[];
}

function planNodes(site: Site, choices: Choices, needs: Needs): PlannedNode[] {
  const { nodes } = site.seen;
  const nameOf = ({ metadata }: Stored<Node>) => metadata.name;
  if (nodes.length === 0)
    throw new SettingsError("the command finds no node; it needs the permission to list nodes");
  refuseUnknown("--node", choices.nodes, nodes.map(nameOf));
  const chosen =
    choices.nodes.length === 0
      ? nodes
      : [...new Set(choices.nodes)].flatMap((name) => named(nodes, name));
  return chosen
    .map((node) => planNode(site, node, needs, choices.nodes.length > 0))
    .filter(
      ({ node, servesCeph, classes }) =>
        choices.nodes.length > 0 || servesCeph || classes.length > 0 || takesApplications(node),
    )
    .toSorted((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
}

function planNode(site: Site, node: Stored<Node>, needs: Needs, isNamed: boolean): PlannedNode {
  const { spec, cephNetworks, forVolumes } = needs;
  const { name } = node.metadata;
  const has = (type: "mon" | "osd") => {
    const pods = labelled(site.daemons, "app", type === "mon" ? apps.mon : apps.osd);
    if (pods.length > 0) return pods.some((pod) => pod.spec?.nodeName === name);
    if (spec === undefined) return isNamed || takesApplications(node);
    const placement = schedulingOf(spec.placement["all"], spec.placement[type]);
    return cephNetworks.length > 0 && isSchedulable(node, placement);
  };
  const hasMon = has("mon");
  const hasOsd = has("osd");
  const classes = forVolumes.filter(
    ({ provisioner }) => takesApplications(node) || hasRegistered(node, provisioner),
  );
  const modules = new Map<string, string>(
    classes
      .toReversed()
      .flatMap((each) =>
        modulesOf(each).map((one) => [one, `StorageClass ${each.metadata.name}`] as const),
      ),
  );
  const hasEncryptedOsd = hasOsd && spec !== undefined && encryptsOsds(spec, node);
  if (hasEncryptedOsd) modules.set("dm_crypt", "the encryption of OSDs");
  // the kernel's client calls Ceph from the node's own network
  const networks = new Set<Network>([
    ...cephNetworks,
    ...(classes.length > 0 ? ["host" as const] : []),
  ]);
  const cordoned = node.spec?.unschedulable && !isNamed ? "cordoned" : undefined;
  return {
    name,
    node,
    skipped: isNodeReady(node) ? cordoned : "notReady",
    servesCeph: hasMon || hasOsd,
    hasMon,
    hasOsd,
    hasEncryptedOsd,
    classes,
    modules,
    networks: networks.size === 0 ? ["pod"] : [...networks],
  };
}
