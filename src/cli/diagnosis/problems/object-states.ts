// What the objects of a cluster say about themselves, and whether that is still true.

import { ObjectBucketClaim } from "../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import { isBucketProvisioner } from "../../../operator/api/object-bucket-claim/storage-class.ts";
import { doNotReconcileLabel } from "../../../operator/daemons/labels.ts";
import { named } from "../../../operator/daemons/lookups.ts";
import { timeOf } from "../../../operator/daemons/pod/pods.ts";
import { childKinds } from "../../../operator/kinds/index.ts";
import type { ManagedObject } from "../../../operator/reconciler/kind-definition.ts";
import { known } from "../../cluster/fact.ts";
import { operatorProgram } from "../../rules/operator.ts";
import { isNamedForCeph, pathOf, patience } from "../applications/waits.ts";
import { isQuorumLost } from "../observe/ask-ceph.ts";
import type { Managed, Observed } from "../observe.ts";
import { type Reading, readRookStatus, unseen } from "../rook/status.ts";

/**
 * An object of the cluster, and what its status says. It is not Ready while that is old, or during
 * a deletion.
 */
export interface ObjectState extends Managed, Reading {
  /** `CephBlockPool images`; with its namespace if that is not the cluster's. */
  readonly title: string;
}

const withoutQuorum = {
  isReady: false,
  isProgressing: true,
  since: undefined,
  reason: "CephUnreachable",
  message: "its status is from before the mons lost their quorum",
} as const satisfies Reading;

/** The objects that belong to the cluster, and those that belong to none. */
export function objectStates(seen: Observed): ObjectState[] {
  const homes = new Set(known(seen.clusters)?.items.map(({ metadata }) => metadata.namespace));
  return seen.objects.flatMap((managed) => {
    const { object } = managed;
    const home = homeOf(seen, managed);
    if (home !== seen.namespace && (home === undefined || homes.has(home))) return [];
    const title = `${object.kind} ${object.metadata.namespace === seen.namespace ? object.metadata.name : pathOf(object)}`;
    const reading = readStatus(seen, managed);
    const hasNoQuorum = isQuorumLost(seen.ceph);
    return [{ ...managed, title, ...(reading.isReady && hasNoQuorum ? withoutQuorum : reading) }];
  });
}

/** Rook's CRD admits a claim without a spec. */
const classOf = (claim: Managed["object"]) =>
  (claim as ObjectBucketClaim).spec?.storageClassName ?? "";

/**
 * Whether it is a bucket claim that waits for a StorageClass which does not exist, and may be meant
 * for Ceph.
 */
function lacksClass(csi: Observed["csi"], object: Managed["object"]): boolean {
  if ("failure" in csi.classes) return false;
  const classes = csi.classes.value;
  const isWaiting = object.kind === ObjectBucketClaim.kind && object.status?.phase !== "Bound";
  const hasRival = classes.some(
    ({ provisioner }) => /\/(bucket|obc)/.test(provisioner) && !isBucketProvisioner(provisioner),
  );
  return (
    isWaiting &&
    classes.length > 0 &&
    named(classes, classOf(object)).length === 0 &&
    (!hasRival || isNamedForCeph(classOf(object)))
  );
}

/** Why Rook leaves a bucket claim waiting without a word; undefined if its class may be right. */
function mistakeInClass(
  { csi, objects, unread, now, causes }: Observed,
  object: Managed["object"],
): string | undefined {
  const isWaiting = object.kind === ObjectBucketClaim.kind && object.status?.phase !== "Bound";
  const [found] = isWaiting ? named(known(csi.classes) ?? [], classOf(object)) : [];
  if (
    found === undefined ||
    now - Date.parse(object.metadata.creationTimestamp) < patience.silentMs
  )
    return undefined;
  const {
    objectStoreName: name,
    objectStoreNamespace: namespace,
    endpoint,
  } = found.parameters ?? {};
  const hasStore = objects.some(
    (each) =>
      each.object.kind === "CephObjectStore" && pathOf(each.object) === `${namespace}/${name}`,
  );
  if (!hasStore && endpoint === undefined && !unread.includes("CephObjectStore"))
    return `its StorageClass refers to the CephObjectStore ${namespace}/${name}, which does not exist`;
  const usual = `${namespace}.ceph.rook.io/bucket`;
  if (
    found.provisioner === usual ||
    object.status?.phase ||
    causes.complaints.has(object.metadata.uid)
  )
    return undefined;
  return `no provisioner has taken it up: its StorageClass has ${found.provisioner}, but Rook's is ${usual} unless ROOK_OBC_PROVISIONER_NAME_PREFIX is set`;
}

/**
 * The namespace in which an object looks for its CephCluster; undefined for a claim of another
 * provisioner.
 */
function homeOf({ csi }: Observed, { definition, object }: Managed): string | undefined {
  const own = object.metadata.namespace;
  if (definition.kind.kind !== ObjectBucketClaim.kind)
    return childKinds.find((each) => each === definition)?.clusterNamespace?.(object) ?? own;
  const [found] = named(known(csi.classes) ?? [], classOf(object));
  if (found === undefined)
    return object.status?.conditions !== undefined || lacksClass(csi, object) ? own : undefined;
  return isBucketProvisioner(found.provisioner)
    ? (found.parameters?.["objectStoreNamespace"] ?? own)
    : undefined;
}

/**
 * Each operator leaves behind a status that the other one has yet to replace. Only Jackdaw's
 * conditions have a generation.
 */
function readStatus(seen: Observed, { object }: Managed): Reading {
  const isOwn =
    object.status?.conditions?.some(
      ({ observedGeneration }) => observedGeneration !== undefined,
    ) === true;
  const operator = operatorProgram(seen)?.name ?? (isOwn ? "Jackdaw" : "Rook");
  if (operator !== "Rook" && isOwn) {
    const reading = readOwnStatus(object);
    return reading.reason === "NotReconciled" && isResumed(seen, object) ? unseen : reading;
  }
  if (lacksClass(seen.csi, object))
    return {
      ...unseen,
      isProgressing: false,
      reason: "ClassMissing",
      message: `StorageClass ${classOf(object)} does not exist`,
    };
  if (operator !== "Rook") return unseen;
  const mistake = mistakeInClass(seen, object);
  if (mistake !== undefined)
    return { ...unseen, isProgressing: false, reason: "ClassUnusable", message: mistake };
  const reading = readRookStatus(object, seen.causes.rooksErrors.get(object.metadata.uid));
  const complaint = seen.causes.complaints.get(object.metadata.uid);
  const isCopy =
    reading.reason === "ReconcileFailed" &&
    reading.message !== "" &&
    complaint?.includes("failed to reconcile");
  const mention = seen.causes.mentions.get(object.metadata.uid);
  if (complaint === undefined && mention !== undefined && reading.isProgressing) {
    const parts = [reading.message, `Rook last logs about it: ${mention}`];
    return { ...reading, message: parts.filter(Boolean).join("; ") };
  }
  if (complaint === undefined || isCopy) return reading;
  const own = reading === unseen || reading.message === "" ? "" : `${reading.message}; `;
  return { ...reading, message: `${own}Rook's log has: ${complaint}` };
}

/**
 * Whether no reason is left for the operator to leave an object alone. The end of a shutdown or of
 * a recovery changes no generation, so only this shows that the status is outdated.
 */
function isResumed(seen: Observed, { metadata }: ManagedObject): boolean {
  const knowsRecords = seen.gaps.length === 0 && metadata.namespace === seen.namespace;
  const hasRecord = seen.shutdown !== undefined || seen.recovery !== undefined;
  return knowsRecords && !hasRecord && metadata.labels?.[doNotReconcileLabel] === undefined;
}

function readOwnStatus({ metadata, status }: ManagedObject): Reading {
  const [ready, progressing, blocked] = ["Ready", "Progressing", "DeletionIsBlocked"].map((type) =>
    status?.conditions?.find((each) => each.type === type),
  );
  const isBlocked = blocked?.status === "True";
  const told = isBlocked ? blocked : ready;
  const isReady = !isBlocked && ready?.status === "True";
  const isBehind = (told?.observedGeneration ?? 0) < (metadata.generation ?? 0);
  if (isBehind || (isReady && metadata.deletionTimestamp !== undefined)) return unseen;
  const isProgressing =
    !isBlocked && progressing?.status !== "False" && status?.phase !== "Failure";
  // the message of Ready is shortened
  const whole = !isBlocked && progressing?.reason === ready?.reason ? progressing : told;
  // an object may have been blocked for days before its work began
  const times = [told, ...(isProgressing ? [progressing] : [])].flatMap(
    (each) => timeOf(each?.lastTransitionTime) ?? [],
  );
  const since = times.length === 0 ? undefined : Math.max(...times);
  return {
    isReady,
    isProgressing,
    reason: told?.reason ?? "",
    message: whole?.message ?? "",
    since,
  };
}
