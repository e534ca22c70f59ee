import { objectsIn } from "../../../operator/ceph/gateway/buckets.ts";
import type { HeldBucket, Return } from "./buckets.ts";
import { quantityOf } from "./build.ts";
import { type Held, keyOf, type Mismatch, type Obstacle, type VolumePlan } from "./decide.ts";
import { formatPlace, type Inventory } from "./observe.ts";

/** A finding with its remedy, and one line for each thing that it is about. */
export interface Finding {
  readonly text: string;
  readonly items: readonly string[];
}

/** One finding for each text that has items, in the order of `texts`. */
function findingsOf<Type extends string, Fact extends { readonly type: Type }>(
  texts: Readonly<Record<Type, string>>,
  facts: readonly Fact[],
  format: (fact: Fact) => string,
): Finding[] {
  return Object.entries<string>(texts)
    .map(([type, text]) => ({
      text,
      items: facts.filter((fact) => fact.type === type).map(format),
    }))
    .filter(({ items }) => items.length > 0);
}

const obstacles: Readonly<Record<Obstacle["type"], string>> = {
  claimUnknown:
    "The driver has recorded no PVC for these volumes. Name each with --claim VOLUME=NAMESPACE/NAME:",
  claimTemporary:
    "A populator, such as that of VolSync or KubeVirt, has filled these volumes through temporary PVCs, and the driver has recorded only those. Name each real PVC with --claim VOLUME=NAMESPACE/NAME before you create it; otherwise it is filled again, without its later data:",
  otherNamespace:
    "Several PVCs name these volumes in volumeName, or one outside the namespace that the driver has recorded. Choose one with --claim VOLUME=NAMESPACE/NAME:",
  severalVolumes:
    "Several volumes have recorded the same PVC. Choose one with --claim VOLUME=NAMESPACE/NAME:",
  noClass:
    "No StorageClass has the pool or file system, the clusterID and the encryption of these volumes. Create it as it was, also its CephBlockPoolRadosNamespace or CephFilesystemSubVolumeGroup, and run the command again:",
  modeUnknown:
    "These images are encrypted or begin with zeros, so they do not show their volumeMode. Add --mode VOLUME=Block, or, for an encrypted one that certainly has a file system, --mode VOLUME=Filesystem. One that was never mounted needs no PersistentVolume:",
  wouldFormat:
    "These images have no file system, so the driver would format them. Either they were never mounted, or their PVCs need volumeMode: Block:",
  wouldShare:
    "These images have a file system, which only one node may write. Take ReadWriteMany out of --access, or add --mode VOLUME=Block if their PVCs have that volumeMode:",
  claimServed:
    "The PVCs of these volumes have other PersistentVolumes. To read one, give it a new PVC with --claim VOLUME=NAMESPACE/NAME:",
  staticOnly:
    "Static PersistentVolumes use these subvolumes, but the PersistentVolumes of their original PVCs are gone. If an original PVC needs its volume back, name it with --claim VOLUME=NAMESPACE/NAME:",
  nameTaken:
    "Other PersistentVolumes have the names of these volumes. If nothing uses one, set it to Retain and delete it:",
  beingProvisioned: "The driver is still creating these volumes:",
  notOfDriver:
    "No CSI driver has a record of these. If they had static PersistentVolumes, apply those again:",
};

const mismatches: Readonly<Record<Mismatch["type"], string>> = {
  released:
    "These PersistentVolumes belong to deleted PVCs, and bind to no new ones. To get the data of one back, set it to Retain, delete it, and run the command again:",
  otherMode:
    "These PVCs ask for another volumeMode or other accessModes than their PersistentVolumes have. Delete those PersistentVolumes, which keeps the data, and run the command again:",
  tooSmall:
    "These PVCs ask for more than their volumes have, and do not bind. Lower the request, and raise it once they are bound:",
  boundToOther:
    "These PVCs have already got new volumes, without their previous data. Apply the PersistentVolumes first. Then stop the Pods, save what they have written, delete each PVC, and create it again:",
};

function formatHeld({ orphan, claim, obstacle }: Held): string {
  const { size, created, content, journal } = orphan;
  const owner = journal["csi.volume.owner"];
  const kms = journal["csi.volume.encryptKMS"];
  const facts = [
    claim && `PVC ${claim}`,
    (claim === undefined || obstacle.type === "otherNamespace") && owner && `namespace ${owner}`,
    quantityOf(size),
    content === "other" || content === "zeros" ? undefined : content,
    kms && `encryptionKMSID ${kms}`,
    `created ${created.slice(0, "2026-11-23 22:56".length)}`,
    "volume" in obstacle ? `PersistentVolume ${obstacle.volume}` : undefined,
    obstacle.type === "noClass" && obstacle.asked !== undefined
      ? `--class ${obstacle.asked} does not fit`
      : undefined,
  ];
  return `${formatPlace(orphan)}: ${facts.filter(Boolean).join(", ")}`;
}

function formatMismatch(mismatch: Mismatch): string {
  const { claim, volume } = mismatch;
  switch (mismatch.type) {
    case "released":
    case "otherMode":
      return `${claim}: PersistentVolume ${volume}`;
    case "tooSmall":
      return `${claim}: asks for ${mismatch.request}, and the volume has ${mismatch.capacity}`;
    case "boundToOther":
      return `${claim}: has ${mismatch.other}, which ${mismatch.isDeletedWithClaim ? "is deleted with" : "outlives"} the PVC`;
  }
}

/** Stands in the place of an empty table. */
export function explainNoVolumes(namespace: string): Finding {
  return { text: `The cluster in namespace ${namespace} shows no volumes.`, items: [] };
}

/** What could not be read; the result of a command lacks it. */
export function explainUnread({ unread }: Pick<Inventory, "unread">): Finding[] {
  const items = unread.map(
    ({ type, parent, why }) => `${type === "rbd" ? "pool" : "file system"} ${parent}: ${why}`,
  );
  return items.length === 0
    ? []
    : [
        {
          text: "The command cannot read all volumes. Run it again when Ceph serves these:",
          items,
        },
      ];
}

const shared =
  " Apply none whose volume another Kubernetes cluster uses: two writers destroy an image.";

/**
 * All that the user must know beside the printed PersistentVolumes; the summary comes last, where a
 * terminal shows it.
 */
export function explainVolumePlan({
  volumes,
  held,
  mismatches: found,
  ambiguous,
  exclusive,
}: VolumePlan): Finding[] {
  const guessed = ambiguous.map(
    ({ orphan, classes }) => `${formatPlace(orphan)}: ${classes.join(", ")}`,
  );
  const text =
    "Several StorageClasses fit these volumes, which get the options of the first. Choose another with --class VOLUME=CLASS:";
  const onlyOnce =
    "These images get the volumeMode Block with ReadWriteOnce. A PVC that asks for ReadWriteMany, as those of KubeVirt usually do, would not bind. For such a PVC, add --access VOLUME=ReadWriteMany:";
  const left = held.length === 0 ? "" : `; ${held.length} images or subvolumes get none, see above`;
  const summary =
    volumes.length + held.length === 0
      ? "No image or subvolume is missing a PersistentVolume"
      : `PersistentVolumes printed: ${volumes.length}${left}`;
  return [
    ...(guessed.length === 0 ? [] : [{ text, items: guessed }]),
    ...(exclusive.length === 0 ? [] : [{ text: onlyOnce, items: exclusive.map(formatPlace) }]),
    ...findingsOf(
      obstacles,
      held.map((it) => ({ ...it, type: it.obstacle.type })),
      formatHeld,
    ),
    ...findingsOf(mismatches, found, formatMismatch),
    { text: `${summary}.${volumes.length === 0 ? "" : shared}`, items: [] },
  ];
}

const heldBuckets: Readonly<Record<HeldBucket["type"], string>> = {
  claimUnknown:
    "The users of these buckets come from Rook, and do not specify their bucket claims. Name each with --claim BUCKET=NAMESPACE/NAME:",
  otherNamespace:
    "These buckets come from other namespaces than those bucket claims. To share one, name it in a StorageClass:",
  severalBuckets:
    "Several buckets come from bucket claims of the same name. Choose one with --claim BUCKET=NAMESPACE/NAME:",
  noClass:
    "These buckets need a StorageClass for their store. Create it, and the bucket claim too if there are several, and run the command again:",
  otherBucket:
    "The bucket claims of these buckets refer to other ones now. Give each a new bucket claim in its namespace with --claim BUCKET=NAMESPACE/NAME:",
  newBucketInUse:
    "The bucket claims of these buckets have got new ones, which have objects. To replace such a bucket, which is kept in the store, add --claim BUCKET=NAMESPACE/NAME:",
  recordTaken:
    "Other bucket claims have the names of the ObjectBuckets for these. Choose another name with --claim BUCKET=NAMESPACE/NAME:",
  spare:
    "These buckets were replaced, and no bucket claim uses them. If you need nothing in one, remove its user with radosgw-admin user rm --purge-data, which may also destroy versions under object lock:",
};

/** What `recover buckets` leaves alone, and then what it would do. */
export function explainBucketPlan({
  returns,
  held,
}: {
  readonly returns: readonly Return[];
  readonly held: readonly HeldBucket[];
}): Finding[] {
  const left = findingsOf(heldBuckets, held, ({ bucket, claim }) =>
    [
      `${bucket.bucket}: ${objectsIn(bucket)} objects`,
      claim && `claim ${claim}`,
      `user ${bucket.owner}`,
    ]
      .filter(Boolean)
      .join(", "),
  );
  if (returns.length === 0)
    return [...left, { text: "The command has no bucket to give back.", items: [] }];
  const items = returns.map(({ bucket, claim, replaced }) => {
    const instead =
      replaced === undefined
        ? ""
        : `, in place of ${replaced.bucket}; restart the bucket claim's Pods afterwards`;
    return `${keyOf(claim.metadata)}: ${bucket.bucket}, ${objectsIn(bucket)} objects${instead}`;
  });
  const warning =
    "Continue only if no other Kubernetes cluster uses these buckets; otherwise choose bucket claims with --only.";
  return [
    ...left,
    {
      text: "The command will give these bucket claims their buckets and keys, with Retain:",
      items,
    },
    { text: warning, items: [] },
  ];
}
