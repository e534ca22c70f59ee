// Which claims, Pods and volumes of the cluster wait for something, and which errors Kubernetes has
// about them.

import {
  type Event,
  type KubeObject,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  parseQuantity,
  type Stored,
  type VolumeAttachment,
} from "../../../library/kube/index.ts";
import {
  isBucketProvisioner,
  type StorageClass,
} from "../../../operator/api/object-bucket-claim/storage-class.ts";
import { claimPathOf, claimsOf, nameOnNodes } from "../../../operator/csi/observe/volumes.ts";
import { lookupBy, named, onceFor } from "../../../operator/daemons/lookups.ts";
import { timeOf } from "../../../operator/daemons/pod/pods.ts";
import { type Fact, known } from "../../cluster/fact.ts";
import { readPart } from "../../findings/shorten.ts";
import type { CsiObjects } from "../observe/csi.ts";

/**
 * What does not happen. `create`: a claim gets its volume. `mount`: a Pod gets it, which includes
 * the attachment. `use`: a running Pod reaches its files. `unmount`: a deleted Pod goes. `release`:
 * a deleted claim goes. `delete`: its volume goes.
 */
export type Stage = "create" | "mount" | "use" | "unmount" | "resize" | "release" | "delete";

/** The text of a warning event or a condition, and its time in milliseconds since 1970. */
export interface Failure {
  readonly message: string;
  readonly at: number;
}

/** One step that is overdue for one volume. */
export interface Wait {
  readonly stage: Stage;
  /** The one that waits: a Pod, a claim, or the volume. */
  readonly object: Stored<KubeObject>;
  /** `namespace/name` */
  readonly claimPath: string;
  /** Empty for a claim whose StorageClass does not exist. */
  readonly driver: string;
  /** Milliseconds since 1970; undefined if nothing records it. */
  readonly since: number | undefined;
  readonly claim?: Stored<PersistentVolumeClaim> | undefined;
  readonly storageClass?: Stored<StorageClass> | undefined;
  readonly volume?: Stored<PersistentVolume> | undefined;
  readonly pod?: Stored<Pod>;
  /** The deleted attachment that must go before the Pod gets its volume; absent if there is none. */
  readonly detaching?: Fact<Stored<VolumeAttachment>>;
  /** The newest first. */
  readonly failures: readonly Failure[];
}

/**
 * Milliseconds before a wait counts: one with an error, and one without. A sidecar gives the driver
 * 150 s for each attempt.
 */
export const patience = { failingMs: 60_000, silentMs: 180_000 } as const;
/**
 * Milliseconds before an object's newest warning in which the others still count. Kubernetes
 * repeats an event at least every 5 minutes.
 */
const togetherMs = 600_000;
const volumeReasons =
  /^(FailedMount|FailedAttachVolume|FailedMapVolume|VolumePermissionChangeInProgress|FileSystemResizeFailed)$/;

/** The attachment in `detaching`, if it could be read. */
export const detachingOf = ({ detaching }: Wait): Stored<VolumeAttachment> | undefined =>
  detaching && known(detaching);

/** `namespace/name` */
export const pathOf = ({ metadata }: KubeObject): string =>
  `${metadata.namespace}/${metadata.name}`;

const withClaim = lookupBy(claimPathOf);

/**
 * The cluster's volume of a claim. One that was released has belonged to an earlier claim of that
 * name.
 */
export function volumeOf(
  { volumes }: Pick<CsiObjects, "volumes">,
  claimPath: string,
): Stored<PersistentVolume> | undefined {
  return withClaim(volumes, claimPath).find((volume) => !isReleased(volume));
}

const isReleased = ({ status }: PersistentVolume) =>
  status?.phase === "Released" || status?.phase === "Failed";

/** Whether a Pod has this claim. */
export const usesClaim = (pod: Pod, claimPath: string): boolean =>
  claimsOf(pod).some(({ path }) => path === claimPath);

const attachmentsOf = onceFor((nodes: readonly Stored<Node>[]) =>
  Map.groupBy(
    nodes.flatMap((node) =>
      (node.status?.volumesAttached ?? []).map(({ name }) => ({ name, node })),
    ),
    ({ name }) => name,
  ),
);

/** The nodes to which a volume is attached. */
export function attachedTo(
  nodes: readonly Stored<Node>[],
  volume: PersistentVolume,
): Stored<Node>[] {
  return (attachmentsOf(nodes).get(nameOnNodes(volume)) ?? []).map(({ node }) => node);
}

/** Whether Kubernetes attaches a volume to only one node at a time. */
export const isForOneNode = ({ spec }: PersistentVolume): boolean =>
  !spec?.accessModes?.some((mode) => mode.endsWith("Many"));

/** Only the name of a class that does not exist tells whether it was meant for Ceph. */
export const isNamedForCeph = (className: string): boolean => /ceph|rook|rbd/.test(className);

/** Whether the StorageClass with this name is for bucket claims, and so gives a PVC no volume. */
export const isForBuckets = (csi: CsiObjects, className: string | undefined): boolean =>
  named(known(csi.classes) ?? [], className).some((each) => isBucketProvisioner(each.provisioner));

/**
 * The claims that are Pending, Lost, being enlarged or being deleted. With `isAsked`, also one
 * whose StorageClass is nobody's.
 */
export function claimWaits(
  csi: CsiObjects,
  claims: readonly Stored<PersistentVolumeClaim>[],
  isAsked: boolean,
): Wait[] {
  return claims.flatMap((claim): Wait[] => {
    const { metadata, spec, status } = claim;
    const className = spec?.storageClassName ?? "";
    const [storageClass] = named(csi.ownClasses, className);
    const volume = volumeOf(csi, pathOf(claim));
    const driver = volume?.spec?.csi?.driver ?? storageClass?.provisioner ?? "";
    const classes = known(csi.classes) ?? [];
    const hasOnlyCeph = classes.every(
      (each) => csi.ownClasses.includes(each) || isBucketProvisioner(each.provisioner),
    );
    const isMeant = spec?.storageClassName === undefined ? hasOnlyCeph : isNamedForCeph(className);
    const lacksClass =
      !spec?.volumeName && named(classes, className).length === 0 && (isAsked || isMeant);
    const hasBucketClass = status?.phase !== "Bound" && isForBuckets(csi, className);
    if (driver === "" && !hasBucketClass && !(lacksClass && classes.length > 0)) return [];
    const wait = {
      object: claim,
      claim,
      claimPath: pathOf(claim),
      driver,
      storageClass,
      volume,
      failures: [],
    };
    if (metadata.deletionTimestamp !== undefined)
      return [{ ...wait, stage: "release", since: timeOf(metadata.deletionTimestamp) }];
    if (status?.phase !== "Bound")
      return isDue(claim, storageClass)
        ? [{ ...wait, stage: "create", since: dueSince(claim, storageClass) }]
        : [];
    // FileSystemResizePending only waits for the next Pod
    const resizing = (status.conditions ?? []).filter(({ type }) =>
      /^Resizing$|ResizeError$/.test(type),
    );
    const times = resizing.map(({ lastTransitionTime }) => timeOf(lastTransitionTime) ?? 0);
    const failures = resizing.flatMap(({ message }, index) =>
      message ? { message, at: times[index] ?? 0 } : [],
    );
    // without a condition, no resizer has taken the claim up
    if (resizing.length === 0)
      return isTooSmall(volume, claim)
        ? [{ ...wait, stage: "resize", since: changedAt(claim) }]
        : [];
    return [{ ...wait, stage: "resize", since: Math.min(...times), failures }];
  });
}

function isTooSmall(
  volume: PersistentVolume | undefined,
  { spec }: PersistentVolumeClaim,
): boolean {
  const [has, wanted] = [volume?.spec?.capacity, spec?.resources?.requests].map((sizes) =>
    parseQuantity(String(sizes?.["storage"])),
  );
  return has !== undefined && wanted !== undefined && has < wanted;
}

const waitsForPod = (storageClass: StorageClass | undefined) =>
  storageClass?.volumeBindingMode === "WaitForFirstConsumer";

/**
 * Whether it is the driver's turn. It is not before the claim's first Pod has a node, or while
 * another controller fills the volume.
 */
export function isDue(
  { metadata, spec }: PersistentVolumeClaim,
  storageClass: StorageClass | undefined,
): boolean {
  const isPopulated = !["PersistentVolumeClaim", "VolumeSnapshot", undefined].includes(
    spec?.dataSourceRef?.kind,
  );
  const hasNode = metadata.annotations?.["volume.kubernetes.io/selected-node"] !== undefined;
  return !isPopulated && (hasNode || !waitsForPod(storageClass) || Boolean(spec?.volumeName));
}

/**
 * The scheduler may choose a node days after the claim was created, and only `managedFields` has
 * that time.
 */
function dueSince(
  claim: Stored<PersistentVolumeClaim>,
  storageClass: StorageClass | undefined,
): number {
  return waitsForPod(storageClass)
    ? changedAt(claim)
    : Date.parse(claim.metadata.creationTimestamp);
}

/** When a claim was last written, in milliseconds since 1970. */
export function changedAt({ metadata }: Stored<PersistentVolumeClaim>): number {
  return Math.max(
    Date.parse(metadata.creationTimestamp),
    ...(metadata.managedFields ?? []).map(({ time }) => timeOf(time) ?? 0),
  );
}

/** Whether the driver should delete a volume, because its claim is gone. */
export const awaitsDriver = (volume: PersistentVolume): boolean =>
  isReleased(volume) && volume.spec?.persistentVolumeReclaimPolicy === "Delete";

/** The volumes that should have gone with their claims, and those that a user has deleted. */
export function volumeWaits({ volumes }: CsiObjects): Wait[] {
  return volumes
    .filter((volume) => awaitsDriver(volume) || volume.metadata.deletionTimestamp !== undefined)
    .map((volume) => ({
      stage: "delete",
      object: volume,
      volume,
      claimPath: claimPathOf(volume),
      driver: volume.spec?.csi?.driver ?? "",
      since: timeOf(
        awaitsDriver(volume)
          ? volume.status?.lastPhaseTransitionTime
          : volume.metadata.deletionTimestamp,
      ),
      failures: volume.status?.message ? [{ message: volume.status.message, at: 0 }] : [],
    }));
}

/** One wait for each of the cluster's volumes of a Pod. */
export function podWaits(csi: CsiObjects, pod: Stored<Pod>, stage: "mount" | "use"): Wait[] {
  const scheduled = pod.status?.conditions?.find(
    ({ type }) => type === "PodScheduled",
  )?.lastTransitionTime;
  const since =
    stage === "use"
      ? undefined
      : timeOf(sandboxOf(pod)?.lastTransitionTime ?? scheduled ?? pod.metadata.creationTimestamp);
  return claimsOf(pod).flatMap(({ path }) => {
    const volume = volumeOf(csi, path);
    const driver = volume?.spec?.csi?.driver;
    return driver === undefined
      ? []
      : { stage, object: pod, pod, claimPath: path, volume, driver, since, failures: [] };
  });
}

/**
 * The waits of a Pod that has its mounts, but whose runtime creates no container because of a
 * volume.
 */
export function containerWaits(csi: CsiObjects, pod: Stored<Pod>): Wait[] {
  const containers = [
    ...(pod.status?.initContainerStatuses ?? []),
    ...(pod.status?.containerStatuses ?? []),
  ];
  const { message } =
    containers.find(({ state }) => state?.waiting?.reason?.startsWith("CreateContainer"))?.state
      ?.waiting ?? {};
  if (message === undefined || pod.metadata.deletionTimestamp !== undefined) return [];
  // the state of a container is true now, whatever has been repaired
  const failures = [{ message: readPart(message), at: Number.POSITIVE_INFINITY }];
  return podWaits(csi, pod, "mount")
    .filter(
      ({ volume }) =>
        message.includes(`~csi/${volume?.metadata.name}/`) ||
        message.includes("container volume configuration"),
    )
    .map((wait) => ({ ...wait, failures }));
}

/** The waits of a deleted Pod. A claim that is deleted too names the Pod itself. */
export function unmountWaits(csi: CsiObjects, pod: Stored<Pod>): Wait[] {
  const since = timeOf(pod.metadata.deletionTimestamp);
  if (since === undefined || !pod.spec?.nodeName) return [];
  const isDeleted = (path: string) =>
    csi.claims.some(
      (claim) => claim.metadata.deletionTimestamp !== undefined && pathOf(claim) === path,
    );
  return podWaits(csi, pod, "use").flatMap((wait) =>
    isDeleted(wait.claimPath) ? [] : { ...wait, stage: "unmount", since },
  );
}

const sandboxOf = ({ status }: Pod) =>
  status?.conditions?.find(({ type }) => type === "PodReadyToStartContainers");

/**
 * Whether a Pod has a node, and may lack a volume there. The kubelet mounts all of them before it
 * creates the sandbox or pulls an image.
 */
export function isMounting(pod: Pod): boolean {
  const { metadata, spec, status } = pod;
  if (!spec?.nodeName || metadata.deletionTimestamp !== undefined) return false;
  // a Pod keeps this phase through a reboot of its node
  if (status?.phase === "Running") return sandboxOf(pod)?.status === "False";
  const containers = [
    ...(status?.initContainerStatuses ?? []),
    ...(status?.containerStatuses ?? []),
  ];
  const haveNotBegun = containers.every(({ state }) =>
    ["ContainerCreating", "PodInitializing"].includes(state?.waiting?.reason ?? ""),
  );
  return status?.phase === "Pending" && sandboxOf(pod)?.status !== "True" && haveNotBegun;
}

/** When an event last happened, in milliseconds since 1970. */
export const lastTimeOf = ({ series, lastTimestamp, eventTime, metadata }: Event): number =>
  timeOf(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp) ?? 0;

/**
 * The Pods of which a kubelet has lately said that it cannot mount one of the cluster's volumes,
 * cannot end them, or keeps restarting them in a namespace that has such volumes.
 */
export function podsInEvents(
  { volumes }: CsiObjects,
  events: readonly Event[],
  now: number,
): { namespace: string; name: string }[] {
  const namespaces = new Set(volumes.map(({ spec }) => spec?.claimRef?.namespace));
  const isOwn = ({ reason, message = "", involvedObject }: Event) =>
    reason === "BackOff"
      ? namespaces.has(involvedObject.namespace)
      : reason === "FailedKillPod" || named(volumes, volumeIn(message)).length > 0;
  const pods = events
    .filter((event) => now - lastTimeOf(event) < togetherMs && isOwn(event))
    .flatMap(({ involvedObject: { namespace, name } }) =>
      namespace && name ? { namespace, name } : [],
    );
  return [...new Map(pods.map((pod) => [`${pod.namespace}/${pod.name}`, pod])).values()];
}

const about = lookupBy(({ involvedObject }: Event) => involvedObject.uid);

/**
 * The wait with the failures in these events. Undefined for a Pod whose events show that it waits
 * for something else than this volume.
 */
export function withEvents(wait: Wait, events: readonly Event[]): Wait | undefined {
  if (wait.pod !== undefined && wait.failures.length > 0) return wait;
  const all = about(events, wait.object.metadata.uid)
    .filter(({ reason }) => reason !== "FailedScheduling")
    .map((event) => ({
      reason: event.reason ?? "",
      message: readPart(event.message ?? ""),
      at: lastTimeOf(event),
    }))
    .sort((a, b) => b.at - a.at);
  const recent = all.filter(({ at }) => (all[0]?.at ?? 0) - at < togetherMs);
  if (wait.pod === undefined) return { ...wait, failures: [...recent, ...wait.failures] };
  const failures = recent.filter(
    ({ reason, message }) => volumeReasons.test(reason) && isAboutVolume(message, wait),
  );
  const hasMountedAll = all.some(
    ({ reason }) => reason === "Pulling" || reason === "FailedCreatePodSandBox",
  );
  const waitsForOther = failures.length === 0 && recent.length > 0;
  return waitsForOther || (hasMountedAll && !volumeReasons.test(all[0]?.reason ?? ""))
    ? undefined
    : { ...wait, failures };
}

/** The PersistentVolume that a kubelet's message names, by itself or in a folder. */
function volumeIn(message: string): string | undefined {
  const [, quoted, folder] =
    /for volume "([^"]{1,253})"|^Setting volume ownership for \S+~csi\/([^/]+)/.exec(message) ?? [];
  return quoted ?? folder;
}

/**
 * Without a PersistentVolume, a message may have the Pod's own names for the volumes that it lacks.
 */
function isAboutVolume(message: string, { pod, volume, claimPath }: Wait): boolean {
  const name = volumeIn(message);
  if (name !== undefined) return name === volume?.metadata.name;
  const unmounted = /unmounted volumes=\[([^\]]*)\]/.exec(message)?.[1]?.split(" ");
  return (
    unmounted === undefined ||
    (pod !== undefined &&
      claimsOf(pod).some(({ path, alias }) => path === claimPath && unmounted.includes(alias)))
  );
}

/** Whether a wait has lasted long enough to be a problem. */
export function isOverdue({ since, failures }: Wait, now: number): boolean {
  return since === undefined
    ? failures.length > 0
    : now - since >= (failures.length > 0 ? patience.failingMs : patience.silentMs);
}
