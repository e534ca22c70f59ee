// The second look, at the applications. Its requests do not grow with their number: it lists no
// Pods that are Running, and asks for details only about what waits.

import {
  DaemonSet,
  type Deployment,
  Event,
  NetworkPolicy,
  type Node,
  type PersistentVolume,
  Pod,
  type Stored,
} from "../../../library/kube/index.ts";
import type { StorageClass } from "../../../operator/api/object-bucket-claim/storage-class.ts";
import type { Ceph } from "../../../operator/ceph/ceph.ts";
import {
  type FsMount,
  filesystemMounts,
  imageWatchers,
} from "../../../operator/ceph/commands/csi-volumes.ts";
import { type FsMap, filesystemIn, fsDump, isServed } from "../../../operator/ceph/commands/fs.ts";
import { type OsdMap, osdDump } from "../../../operator/ceph/commands/osd.ts";
import { withTimeout } from "../../../operator/ceph/limits.ts";
import { orUndefined } from "../../../operator/ceph/or-undefined.ts";
import { parseClient } from "../../../operator/csi/observe/client-addresses.ts";
import { hasRegistered } from "../../../operator/csi/observe/drivers.ts";
import {
  claimPathOf,
  claimsOf,
  imageOf,
  nameOnNodes,
  typeOf,
} from "../../../operator/csi/observe/volumes.ts";
import { named } from "../../../operator/daemons/lookups.ts";
import {
  hasEnded,
  isReady,
  runningSince,
  unreadySince,
} from "../../../operator/daemons/pod/pods.ts";
import { isNodeReady } from "../../../operator/daemons/pod/schedulable-nodes.ts";
import { reachCeph } from "../../cluster/ceph.ts";
import { workloadOf } from "../../cluster/drivers.ts";
import type { Fact } from "../../cluster/fact.ts";
import { type AskedSubject, type Look, read } from "../../cluster/look.ts";
import type { CsiObjects } from "../observe/csi.ts";
import { type GoneVolumes, observeGoneVolumes } from "../observe/gone-volumes.ts";
import { withAttachments } from "./attachments.ts";
import { blockedClients, nodesWithoutSession, rootOf } from "./ceph-clients.ts";
import { hangs, withDriverErrors } from "./driver-logs.ts";
import { type Login, loginIn, secretFor, secretOf } from "./logins.ts";
import { observeSpace, type Space } from "./observe-space.ts";
import { refusalOfClaim } from "./refused-claims.ts";
import {
  attachedTo,
  claimWaits,
  containerWaits,
  isForOneNode,
  isMounting,
  isOverdue,
  pathOf,
  patience,
  podsInEvents,
  podWaits,
  unmountWaits,
  usesClaim,
  volumeOf,
  volumeWaits,
  type Wait,
  withEvents,
} from "./waits.ts";

/**
 * The applications that wait for a volume, and what may explain it. What Ceph was not asked, or has
 * not answered, is absent.
 */
export interface Applications {
  /** With the paths of its claims, and the Pods that have one of them; for a Pod, only itself. */
  readonly subject:
    | (AskedSubject & { readonly claims: readonly string[]; readonly pods: readonly Stored<Pod>[] })
    | undefined;
  /** Those that are overdue; with a subject, all of its own. */
  readonly waits: readonly Wait[];
  /** Without a subject: Pods with volumes of the cluster that have not been ready for minutes. */
  readonly unready: readonly Stored<Pod>[];
  /**
   * By the path of a claim, the Pods that use it on the nodes that matter. It has only the first
   * claims that wait.
   */
  readonly users: ReadonlyMap<string, readonly Stored<Pod>[]>;
  /** Of the drivers that the node of a waiting Pod lacks. */
  readonly daemonSets: readonly Stored<DaemonSet>[];
  /**
   * By `namespace/name`, the Secrets that the cluster's StorageClasses and the volumes that fail
   * name.
   */
  readonly logins: ReadonlyMap<string, Login>;
  /** Those in the namespace of the drivers; empty unless a call of a provisioner hangs. */
  readonly policies: readonly Stored<NetworkPolicy>[];
  readonly osdMap: OsdMap | undefined;
  readonly fsMap: FsMap | undefined;
  /** By the name of a PersistentVolume. */
  readonly watchers: ReadonlyMap<string, readonly string[]>;
  /** The Pods with an address of their own that is that of a watcher. */
  readonly watchingPods: readonly Stored<Pod>[];
  /** By the name of a file system. */
  readonly mounts: ReadonlyMap<string, readonly FsMount[]>;
  readonly gone: readonly GoneVolumes[];
  /** By the path of a mounted claim of the subject. */
  readonly space: ReadonlyMap<string, Fact<Space>>;
  /** By the path of a claim that the subject lacks, why its StatefulSet cannot create it. */
  readonly refusals: ReadonlyMap<string, Fact<string | undefined>>;
}

/** What the first look has found. `mons` is empty unless Ceph has answered. */
export interface Around {
  readonly csi: CsiObjects;
  readonly nodes: readonly Stored<Node>[];
  readonly mons: readonly Stored<Deployment>[];
  readonly operatorNamespace: string;
}

/** The most claims, Pods, images or Secrets that get a request of their own. */
const mostAsked = 20;
/**
 * Milliseconds for each answer of Ceph, whose clients hang in just those cases in which
 * applications do.
 */
const timeoutMs = 3000;
const ofEvents = "the errors of PVCs and Pods";
/** What the driver says of an image with another watcher. */
export const inUsePattern = /is still being used/;

/**
 * Reads Kubernetes and Ceph side by side. It asks nothing about a cluster without StorageClasses
 * and volumes.
 */
export async function observeApplications(look: Look, around: Around): Promise<Applications> {
  const { csi, nodes } = around;
  const isUsed = csi.ownClasses.length + csi.volumes.length > 0;
  const ceph = isUsed ? await reach(look, around) : undefined;
  const hasFiles = csi.driverNames.some((driver) => typeOf(driver) !== "rbd");
  const [{ subject, waits, unready }, osdMap, fsMap] = await Promise.all([
    observeWaits(look, csi),
    ceph && orUndefined(osdDump(ceph)),
    ceph && hasFiles ? orUndefined(fsDump(ceph)) : undefined,
  ]);
  const asked = subject?.claims.flatMap((path) => volumeOf(csi, path) ?? []);
  const inUse = waits.flatMap(({ volume, failures }) =>
    volume && failures.some(({ message }) => inUsePattern.test(message)) ? volume : [],
  );
  const shared = asked ?? volumesOfSuspects(around, osdMap);
  const [watchers, mounts, daemonSets, logins, policies, space] = await Promise.all([
    answersFor(
      ceph ? (asked ?? inUse).map(({ metadata }) => metadata.name) : [],
      (name) => ceph && watchersOf(ceph, csi, name),
    ),
    answersFor(servedOf(shared, fsMap), (name) => ceph && filesystemMounts(ceph, name)),
    daemonSetsOf(look, around, waits),
    loginsOf(look, ceph, csi.ownClasses, waits),
    policiesOf(look, around, waits),
    observeSpace(look, (asked ?? []).map(claimPathOf), subject?.pods ?? []),
  ]);
  const cutOff = shared.flatMap((volume) => {
    const sessions = mounts.get(volume.spec?.csi?.volumeAttributes?.["fsName"] ?? "");
    return (sessions ? nodesWithoutSession(nodes, volume, sessions) : [])
      .filter(isNodeReady)
      .map((node) => ({ volume, node }));
  });
  const places = cutOff.map(({ volume, node }) => ({
    claimPath: claimPathOf(volume),
    node: node.metadata.name,
  }));
  const [users, watchingPods] = await Promise.all([
    usersOf(look, [...places, ...waits.flatMap((wait) => placesOf(wait, nodes))]),
    podsAt(look, inUse.length === 0 ? [] : [...watchers.values()].flat()),
  ]);
  // a Pod that has only just begun to run may have mounted its volume after Ceph's answer
  const hasMounted = (pod: Pod) =>
    look.clock.now() - (runningSince(pod) ?? Infinity) > 3 * timeoutMs;
  const cutOffWaits = places.flatMap(({ claimPath, node }) =>
    (subject?.pods ?? users.get(claimPath) ?? [])
      .filter((pod) => pod.spec?.nodeName === node && hasMounted(pod))
      .flatMap((pod) => podWaits(csi, pod, "use").filter((wait) => wait.claimPath === claimPath)),
  );
  return {
    subject,
    waits: [...cutOffWaits, ...waits],
    unready,
    users,
    daemonSets,
    logins,
    policies,
    osdMap,
    fsMap,
    watchers,
    watchingPods,
    mounts,
    space,
    gone: ceph ? await observeGoneVolumes(ceph, asked ?? csi.volumes, { osdMap, fsMap }) : [],
    refusals: await refusalsOf(look, csi, subject?.claims ?? []),
  };
}

function refusalsOf({ kube }: Look, { claims }: CsiObjects, paths: readonly string[]) {
  const missing = paths.filter((path) => !claims.some((claim) => pathOf(claim) === path));
  return answersFor(missing, (path) => {
    const [namespace, name = ""] = path.split("/");
    return refusalOfClaim(kube, { namespace, name });
  });
}

async function reach(look: Look, { mons }: Around): Promise<Ceph | undefined> {
  if (mons.length === 0) return undefined;
  const ceph = await read(look, reachCeph(look, look.namespace, mons));
  return ceph && withTimeout(ceph, timeoutMs);
}

async function observeWaits(
  look: Look,
  csi: CsiObjects,
): Promise<Pick<Applications, "subject" | "waits" | "unready">> {
  const listed = await observePods(look, csi);
  const subject = look.subject && withParts(look.subject, listed);
  const claims =
    subject === undefined
      ? csi.claims
      : csi.claims.filter((claim) => subject.claims.includes(pathOf(claim)));
  const now = look.clock.now();
  const begun = [
    ...claimWaits(csi, claims, subject !== undefined),
    ...(subject?.pods ?? listed).filter(isMounting).flatMap((pod) => podWaits(csi, pod, "mount")),
    ...(subject?.pods ?? listed).flatMap((pod) => [
      ...containerWaits(csi, pod),
      ...unmountWaits(csi, pod),
    ]),
    ...(subject === undefined ? volumeWaits(csi) : []),
  ].filter(
    ({ since = 0, claimPath }) =>
      subject?.claims.includes(claimPath) ?? now - since >= patience.failingMs,
  );
  const events = await eventsAbout(look, begun);
  const waits = begun.flatMap(
    (wait) =>
      withEvents(wait, wait.stage === "release" || wait.stage === "unmount" ? [] : events) ?? [],
  );
  const due = subject === undefined ? waits.filter((wait) => isOverdue(wait, now)) : waits;
  const isLate = (pod: Stored<Pod>) =>
    !isReady(pod) && !hasEnded(pod) && now - unreadySince(pod, now) >= patience.silentMs;
  const hasOwnVolume = (pod: Stored<Pod>) => podWaits(csi, pod, "use").length > 0;
  return {
    subject,
    unready: subject === undefined ? listed.filter(isLate).filter(hasOwnVolume) : [],
    waits: await withDriverErrors(look, csi, await withAttachments(look, due)),
  };
}

/**
 * The Pods in the subject's namespace, or else those that may wait for a volume. No selector finds
 * a Running one that does, but its events do.
 */
async function observePods(look: Look, csi: CsiObjects): Promise<Stored<Pod>[]> {
  const { kube, subject } = look;
  const unchecked = "whether Pods can mount their volumes";
  if (subject !== undefined)
    return (await read(look, kube.list(Pod, { namespace: subject.namespace }), unchecked)) ?? [];
  if (csi.volumes.length === 0) return [];
  const [pending, events = [], ofKills = [], ofCrashes = [], ...ended] = await Promise.all([
    read(look, kube.list(Pod, { fields: { "status.phase": "Pending" } }), unchecked),
    read(look, kube.list(Event, { fields: { reason: "FailedMount" } }), ofEvents),
    read(look, kube.list(Event, { fields: { reason: "FailedKillPod" } }), ofEvents),
    read(look, kube.list(Event, { fields: { reason: "BackOff" } }), ofEvents),
    // a deleted Pod has one of these phases from the end of its containers until its volumes are
    // unmounted
    ...["Succeeded", "Failed"].map((phase) =>
      read(look, kube.list(Pod, { fields: { "status.phase": phase } }), unchecked),
    ),
  ]);
  if (pending === undefined) return [];
  const known = new Set(pending.map(pathOf));
  const others = podsInEvents(csi, [...events, ...ofKills, ...ofCrashes], look.clock.now()).filter(
    ({ namespace, name }) => !known.has(`${namespace}/${name}`),
  );
  const found = await Promise.all(
    others.slice(0, mostAsked).map((key) => read(look, kube.get(Pod, key), unchecked)),
  );
  const all = [...pending, ...[...ended, ...found].flatMap((pod) => pod ?? [])];
  return [...new Map(all.map((pod) => [pod.metadata.uid, pod])).values()];
}

function withParts(subject: AskedSubject, all: readonly Stored<Pod>[]): Applications["subject"] {
  const path = `${subject.namespace}/${subject.name}`;
  if (subject.kind !== "Pod")
    return {
      ...subject,
      claims: [path],
      pods: all.filter((pod) => usesClaim(pod, path) && !hasEnded(pod)),
    };
  const pods = named(all, subject.name);
  return {
    ...subject,
    pods,
    claims: [...new Set(pods.flatMap(claimsOf).map((claim) => claim.path))],
  };
}

/**
 * One request for each kind. The events of containers, which are the most, have a `fieldPath`. Only
 * those of pulls matter.
 */
async function eventsAbout(look: Look, waits: readonly Wait[]): Promise<Event[]> {
  const kindOf = ({ pod, claim }: Wait) =>
    pod ? "Pod" : claim ? "PersistentVolumeClaim" : "PersistentVolume";
  const requests = [...Map.groupBy(waits, kindOf)].flatMap(([kind, own]) => {
    const [namespace, ...others] = new Set(own.map(({ object }) => object.metadata.namespace));
    const where = namespace === undefined || others.length > 0 ? {} : { namespace };
    const selectors = [
      { type: "Warning", "involvedObject.fieldPath": "" },
      ...(kind === "Pod" ? [{ reason: "Pulling" }] : []),
    ];
    return selectors.map((fields) =>
      look.kube.list(Event, { ...where, fields: { "involvedObject.kind": kind, ...fields } }),
    );
  });
  return (await Promise.all(requests.map((request) => read(look, request, ofEvents)))).flatMap(
    (found = []) => found,
  );
}

/** Ceph is asked only about the Secrets of what fails. */
function loginsOf(
  look: Look,
  ceph: Ceph | undefined,
  classes: readonly StorageClass[],
  waits: readonly Wait[],
) {
  const failing = waits.flatMap((wait) => (wait.failures.length > 0 && secretFor(wait)) || []);
  const ofClasses = classes.flatMap((each) =>
    [secretOf(each, "provisioner") ?? [], secretOf(each, "node-stage") ?? []].flat(),
  );
  return answersFor([...failing, ...ofClasses], (path) =>
    loginIn(look, path, failing.includes(path) ? ceph : undefined),
  );
}

async function policiesOf(
  look: Look,
  { operatorNamespace: namespace }: Around,
  waits: readonly Wait[],
) {
  if (
    !waits.some(({ pod, failures }) => !pod && failures.some(({ message }) => hangs.test(message)))
  )
    return [];
  return (
    (await read(
      look,
      look.kube.list(NetworkPolicy, { namespace }),
      "whether a NetworkPolicy stops the driver",
    )) ?? []
  );
}

/** Answers by their keys, without those that are not given. */
async function answersFor<T>(
  keys: readonly string[],
  ask: (key: string) => Promise<T | undefined> | undefined,
): Promise<Map<string, T>> {
  const answers = new Map<string, T>();
  const note = async (key: string) => {
    const answer = await orUndefined(Promise.resolve(ask(key)));
    if (answer !== undefined) answers.set(key, answer);
  };
  await Promise.all([...new Set(keys)].slice(0, mostAsked).map(note));
  return answers;
}

function watchersOf(
  ceph: Ceph,
  csi: CsiObjects,
  volumeName: string,
): Promise<string[]> | undefined {
  const [image] = named(csi.volumes, volumeName).flatMap(
    (volume) => imageOf(csi.profiles, volume) ?? [],
  );
  return image && imageWatchers(ceph, { pool: image.pool, namespace: image.namespace }, image.name);
}

/**
 * The running Pods with the addresses of these clients. Many networks give Pods addresses that no
 * Node lists.
 */
async function podsAt(look: Look, clients: readonly string[]): Promise<Stored<Pod>[]> {
  const addresses = [...new Set(clients.flatMap((client) => parseClient(client)?.ip ?? []))].slice(
    0,
    mostAsked,
  );
  const found = await Promise.all(
    addresses.map((ip) => read(look, look.kube.list(Pod, { fields: { "status.podIP": ip } }))),
  );
  return found
    .flatMap((pods = []) => pods)
    .filter((pod) => pod.spec?.hostNetwork !== true && !hasEnded(pod));
}

/**
 * The CephFS volumes on the nodes that have a client in the blocklist, where an evicted one stays
 * for an hour.
 */
function volumesOfSuspects(
  { csi, nodes }: Around,
  osdMap: OsdMap | undefined,
): Stored<PersistentVolume>[] {
  const suspects = nodes.filter((node) => blockedClients(osdMap, node).length > 0);
  const attached = new Set(
    suspects.flatMap(({ status }) => status?.volumesAttached ?? []).map(({ name }) => name),
  );
  return csi.volumes.filter(
    (volume) => rootOf(volume) !== undefined && attached.has(nameOnNodes(volume)),
  );
}

/** The names of the file systems of these volumes that an MDS serves. */
function servedOf(volumes: readonly PersistentVolume[], fsMap: FsMap | undefined): string[] {
  return volumes.flatMap((volume) => {
    const found =
      fsMap &&
      rootOf(volume) &&
      filesystemIn(fsMap, volume.spec?.csi?.volumeAttributes?.["fsName"] ?? "");
    return found && isServed(found.mdsmap) ? found.mdsmap.fs_name : [];
  });
}

async function daemonSetsOf(
  look: Look,
  { csi, nodes, operatorNamespace: namespace }: Around,
  waits: readonly Wait[],
) {
  const lacking = waits.filter(({ pod, driver }) =>
    named(nodes, pod?.spec?.nodeName).some((node) => !hasRegistered(node, driver)),
  );
  const names = new Set(lacking.map(({ driver }) => workloadOf(csi, driver, "plugin")));
  const found = await Promise.all(
    [...names].map((name) => read(look, look.kube.get(DaemonSet, { namespace, name }))),
  );
  return found.flatMap((each) => each ?? []);
}

/** Where to look for the Pods of a claim; without `node`, in its whole namespace. */
interface Place {
  readonly claimPath: string;
  readonly node?: string | undefined;
}

/**
 * Other Pods keep a claim from going, a volume from moving, and a broken mount from being renewed.
 */
function placesOf(
  { stage, claimPath, pod, volume }: Wait,
  nodes: readonly Stored<Node>[],
): Place[] {
  if (stage === "release") return [{ claimPath }];
  if (pod === undefined || volume === undefined) return [];
  const own = pod.spec?.nodeName;
  const holders = isForOneNode(volume)
    ? attachedTo(nodes, volume).map(({ metadata }) => metadata.name)
    : [];
  return [...new Set([own, ...holders])].map((node) => ({ claimPath, node }));
}

async function usersOf(look: Look, places: readonly Place[]): Promise<Applications["users"]> {
  const keyOf = ({ claimPath, node = "" }: Place) => `${claimPath.split("/")[0]}/${node}`;
  const lists = new Map<string, readonly Stored<Pod>[]>();
  const list = async (key: string) => {
    const [namespace = "", node = ""] = key.split("/");
    const pods = await read(
      look,
      look.kube.list(Pod, { namespace, fields: node === "" ? {} : { "spec.nodeName": node } }),
    );
    if (pods !== undefined) lists.set(key, pods);
  };
  await Promise.all([...new Set(places.map(keyOf))].slice(0, mostAsked).map(list));
  const users = new Map<string, Stored<Pod>[]>();
  for (const [claimPath, own] of Map.groupBy(places, (place) => place.claimPath)) {
    const keys = [...new Set(own.map(keyOf))];
    const pods = keys
      .flatMap((key) => lists.get(key) ?? [])
      .filter((pod) => usesClaim(pod, claimPath));
    if (keys.every((key) => lists.has(key)))
      users.set(claimPath, [...new Map(pods.map((pod) => [pod.metadata.uid, pod])).values()]);
  }
  return users;
}
