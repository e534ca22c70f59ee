// Whether a node that Kubernetes has lost may be fenced.

import type { FsMount, ImageClients } from "../../../ceph/commands/csi-volumes.ts";
import type { ClientSession } from "../../../ceph/commands/mon.ts";
import type { OsdMap } from "../../../ceph/commands/osd.ts";
import { inNetworks, parseClient } from "../../../csi/observe/client-addresses.ts";
import { hasOwnTaint, isOutOfService, silentSince } from "../../../csi/observe/out-of-service.ts";
import { claimPathOf, claimsOf, nameOnNodes, typeOf } from "../../../csi/observe/volumes.ts";
import { appOf } from "../../../daemons/labels.ts";
import { named } from "../../../daemons/lookups.ts";
import { hasEnded, runningSince } from "../../../daemons/pod/pods.ts";
import type { Node, PersistentVolume, Pod, Stored } from "../../../kube/index.ts";
import { apps } from "../pass/names.ts";
import type { World } from "../pass/world.ts";
import { addressesIn, isDeclared } from "./addresses.ts";
import { attachedOf, type Storage, type Uses } from "./volumes.ts";

/** A node whose kubelet has been silent `since` then, among all `nodes` and Ceph's `pods`. */
export interface Lost extends Pick<World, "nodes" | "pods" | "now"> {
  readonly node: Stored<Node>;
  readonly since: number;
  readonly storage: Storage;
  readonly uses: Uses;
  /** The nodes that have a fence in the record of any cluster. */
  readonly fenced: readonly string[];
}

/** What Ceph knows of a node. */
export interface Heard {
  readonly osdMap: OsdMap;
  readonly quorum: readonly string[];
  readonly hasAllMons: boolean;
  /**
   * A mon keeps the session of a dead client for 5 minutes, so they show addresses, but no life.
   */
  readonly sessions: readonly ClientSession[];
  /** By the name of the PersistentVolume. */
  readonly images: ReadonlyMap<string, ImageClients>;
  /**
   * Those of the node's file systems, except where an MDS is taking over; undefined if no MDS was
   * asked.
   */
  readonly mounts: readonly FsMount[] | undefined;
  /** An MDS is taking over one of these file systems, so its sessions say nothing. */
  readonly isFailingOver: boolean;
}

/** Why the operator does not fence a node. */
export type Hold =
  | { readonly type: "unfenced"; readonly volumes: readonly string[] }
  | { readonly type: "otherFence"; readonly node: string }
  | { readonly type: "manyLost"; readonly nodes: readonly string[] }
  | { readonly type: "powerCut"; readonly until: number }
  | { readonly type: "noBootId" }
  | { readonly type: "noAnswer" }
  /** `daemons`, such as `osd.3`, are up, or the clients of `volumes` answer. */
  | {
      readonly type: "alive";
      readonly daemons: readonly string[];
      readonly volumes: readonly Stored<PersistentVolume>[];
    }
  /** An MDS keeps the session of a silent client open for up to 5 minutes. */
  | { readonly type: "openSession" }
  | { readonly type: "sharedAddress"; readonly node: string }
  | { readonly type: "strangeClient"; readonly address: string }
  | { readonly type: "unknownAddresses" };

/** Kubernetes needs this long to miss a node after its own start, with time to spare. */
const missedWithinMs = 120_000;
/** The time that nodes get to boot after a power cut. */
const bootMs = 600_000;

/** The reasons that need no answer of Ceph. */
export function holdInKubernetes({
  node,
  since,
  nodes,
  pods,
  now,
  uses,
  fenced,
}: Lost): Hold | undefined {
  if (uses.unfenced.length > 0) return { type: "unfenced", volumes: uses.unfenced };
  // a fence stops the node's mon and OSDs until it reboots, so a network that fails here and there
  // must not fence one node after another
  const other = nodes.find(
    (each) => each !== node && (hasOwnTaint(each) || fenced.includes(each.metadata.name)),
  );
  if (other !== undefined) return { type: "otherFence", node: other.metadata.name };
  const lost = nodes
    .filter((each) => silentSince(each) !== undefined && !isOutOfService(each))
    .map(({ metadata }) => metadata.name);
  if (lost.length > Math.max(1, nodes.length / 5)) return { type: "manyLost", nodes: lost.sort() };
  // the Pods of a silent node still show their start before the power cut
  const isCurrent = (pod: Pod) =>
    named(nodes, pod.spec?.nodeName).some((each) => silentSince(each) === undefined);
  const monsElsewhere = pods.filter((pod) => appOf(pod) === apps.mon && isCurrent(pod));
  const firstStart = Math.min(...monsElsewhere.flatMap((pod) => runningSince(pod) ?? []));
  const isAfterPowerCut = firstStart > since - missedWithinMs && now < firstStart + bootMs;
  if (isAfterPowerCut)
    return Number.isFinite(firstStart)
      ? { type: "powerCut", until: firstStart + bootMs }
      : { type: "noAnswer" };
  return node.status?.nodeInfo?.bootID ? undefined : { type: "noBootId" };
}

/** The node's mons and OSDs, without those that have moved with their claims. */
function daemonsOn({ node, pods }: Lost): { readonly name: string; readonly pod: Pod }[] {
  const all = pods.flatMap((pod) => {
    const { ceph_daemon_type: type, ceph_daemon_id: id } = pod.metadata.labels ?? {};
    const isPlaced = !hasEnded(pod) && Boolean(pod.spec?.nodeName);
    return (type === "mon" || type === "osd") && isPlaced ? { name: `${type}.${id}`, pod } : [];
  });
  const elsewhere = new Set(
    all.flatMap(({ name, pod }) => (pod.spec?.nodeName === node.metadata.name ? [] : name)),
  );
  return all.filter(({ name }) => !elsewhere.has(name));
}

/**
 * The driver maps such an image read-only, and then the kernel does not watch it. A kubelet passes
 * only the first mode on.
 */
const isReadOnly = ({ spec }: PersistentVolume) => spec?.accessModes?.[0] === "ReadOnlyMany";

/**
 * Whether a running Pod had a writable RBD volume. Its client answers for the whole kernel, and
 * Ceph misses it much sooner than one of CephFS.
 */
export function hasMappedImage({ storage, uses }: Lost): boolean {
  const running = storage.pods.filter(({ status }) => status?.phase === "Running");
  const mounted = new Set(running.flatMap(claimsOf).map(({ path }) => path));
  return uses.own.some(
    (volume) => isImage(volume) && !isReadOnly(volume) && mounted.has(claimPathOf(volume)),
  );
}

/**
 * Whether Ceph has said enough about the node's CephFS clients. A daemon may crash beside a living
 * one, so it counts only while no MDS can tell.
 */
function areMountsKnown(lost: Lost, { mounts, isFailingOver }: Heard): boolean {
  const hadDaemon = daemonsOn(lost).some(
    ({ pod }) => pod.status?.containerStatuses?.every(({ ready }) => ready) === true,
  );
  return hasMappedImage(lost) || (mounts !== undefined && (!isFailingOver || hadDaemon));
}

/** Whether a volume is of the driver for RBD. */
export const isImage = ({ spec }: PersistentVolume): boolean =>
  typeOf(spec?.csi?.driver ?? "") === "rbd";

/**
 * The addresses to block, if Kubernetes and Ceph both miss the node, and if none of its clients can
 * have another address.
 */
export function decideFence(
  lost: Lost,
  heard: Heard,
): Hold | { readonly type: "fence"; readonly addresses: readonly string[] } {
  const { node, uses } = lost;
  const addresses = addressesIn(lost);
  const own = addresses.of(node);
  const isUnasked = uses.own.some((volume) =>
    isImage(volume) ? !heard.images.has(volume.metadata.name) : !areMountsKnown(lost, heard),
  );
  const hasOnlyUnseenClients =
    uses.own.every(isImage) && uses.own.some(isReadOnly) && !hasMappedImage(lost);
  if (isUnasked || hasOnlyUnseenClients) return { type: "noAnswer" };
  const clients = uses.own
    .filter(isImage)
    .map((volume) => ({ volume, ...clientsOnNode(lost, volume, heard, addresses.of) }));
  const daemons = daemonsUp(lost, heard);
  const volumes = clients.flatMap(({ volume, answering }) => (answering.length > 0 ? volume : []));
  if (daemons.length + volumes.length > 0) return { type: "alive", daemons, volumes };
  const isOwn = inNetworks(own);
  const hostnames = [node.metadata.name, node.metadata.labels?.["kubernetes.io/hostname"]];
  const mounts = (heard.mounts ?? []).filter(
    ({ address, hostname }) => isOwn(ipOf(address)) || hostnames.includes(hostname),
  );
  if (mounts.some(({ state }) => state !== "stale")) return { type: "openSession" };

  const sharer = addresses.otherUser(node.metadata.name, own);
  if (sharer !== undefined) return { type: "sharedAddress", node: sharer };
  const traces = [
    ...clients.flatMap((each) => each.traces),
    ...mounts.map(({ address }) => ipOf(address)),
  ];
  const ofDrivers = heard.sessions.flatMap(({ user, address }) =>
    nodeUser.test(user) ? address.replace(/^\[|\]$/g, "") : [],
  );
  // with a user's word on this node, the others may be clients of another Kubernetes
  const isKnown = isDeclared(node) ? () => true : inNetworks(lost.nodes.flatMap(addresses.of));
  const strange =
    traces.find((address) => !isOwn(address)) ?? ofDrivers.find((address) => !isKnown(address));
  if (strange !== undefined) return { type: "strangeClient", address: strange };
  // the sessions of the node's clients are all there if one is, unless their mon was lost with them
  const areAllSeen = heard.hasAllMons && ofDrivers.some(isOwn);
  if (own.length === 0 || !(areAllSeen || addresses.areComplete(node)))
    return { type: "unknownAddresses" };
  return { type: "fence", addresses: own };
}

/** The users with which the CSI drivers mount volumes; a rotation adds a number. */
const nodeUser = /^client\.csi-(rbd|cephfs)-node(\.\d+)?$/;

const ipOf = (client: string) => parseClient(client)?.ip ?? client;

function daemonsUp(lost: Lost, { osdMap, quorum }: Heard): string[] {
  const up = new Set([
    ...quorum.map((id) => `mon.${id}`),
    ...osdMap.osds.flatMap(({ osd, up }) => (up === 1 ? `osd.${osd}` : [])),
  ]);
  return [...new Set(daemonsOn(lost).map(({ name }) => name))]
    .filter((name) => up.has(name))
    .sort();
}

/**
 * The addresses of an image's clients. Each counts as the node's, unless it is rbd-mirror, or on
 * another node that has the volume, too.
 */
function clientsOnNode(
  { node, nodes, pods }: Lost,
  volume: Stored<PersistentVolume>,
  { images }: Heard,
  of: (node: Node) => string[],
) {
  const { answering = [], silent = [], recorded = [] } = images.get(volume.metadata.name) ?? {};
  const mirrors = pods.filter(
    (pod) => appOf(pod) === "rook-ceph-rbd-mirror" && pod.spec?.nodeName !== node.metadata.name,
  );
  const isOfOthers = inNetworks([
    ...nodes
      .filter((each) => each !== node && attachedOf(each).includes(nameOnNodes(volume)))
      .flatMap(of),
    ...mirrors.flatMap(({ status }) => status?.podIP || []),
  ]);
  const own = (clients: readonly string[]) =>
    clients.map(ipOf).filter((address) => !isOfOthers(address));
  // with enableFencing, the driver blocks the address that it has recorded as soon as it sees the
  // taint
  return { answering: own(answering), traces: [...own(silent), ...recorded] };
}
