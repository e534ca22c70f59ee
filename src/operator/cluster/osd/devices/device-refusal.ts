import { shellWord, visible } from "../../../ceph/quote.ts";
import { remedyFor } from "../../../daemons/trouble/last-words.ts";
import type { AnswerCodes, ScriptAnswer } from "../../../daemons/trouble/script-answer.ts";
import { sayTrouble, type Troubled } from "../../../daemons/trouble/trouble.ts";

/**
 * The codes of prepare_osds.py and their arguments, except for `removed`, `neverKnown`,
 * `ofOtherCluster` and `untold`, which the operator adds.
 */
export const refusalCodes = {
  absent: [],
  foreign: ["fsid"],
  unfinished: [],
  companion: ["part", "uuid"],
  halfWiped: ["id"],
  otherDisk: ["id"],
  osdPartitions: ["names"],
  loop: [],
  lvm: [],
  type: ["kind"],
  mounted: ["folder"],
  belowMount: ["folder"],
  notBlank: [],
  localVolume: ["volume"],
  nameReused: ["id", "name"],
  unlisted: ["field", "by"],
  swap: [],
  podVolume: ["volume"],
  partitions: ["names"],
  held: ["holders"],
  path: ["device"],
  unjoinedPath: ["others"],
  stray: ["disk", "found"],
  silent: ["seconds"],
  ambivalent: ["words"],
  fileSystem: ["name"],
  signature: ["name"],
  signatureFields: ["names"],
  udevSignature: ["name"],
  partitionTable: ["name"],
  readOnly: [],
  tooSmall: ["gib"],
  tooSmallToDivide: ["gib", "count"],
  indivisible: ["count"],
  nodeFull: ["count", "most"],
  inUse: [],
  unopenable: ["words"],
  unreadable: ["words"],
  labelUnreadable: ["words"],
  mkfsFailed: ["status", "words"],
  mkfsSilent: ["seconds"],
  cephRefused: ["command", "errno", "words"],
  unmade: ["words"],
  unreached: [],
  unproven: ["part"],
  ofClaim: ["id"],
  locked: ["secret"],
  retired: ["id"],
  retiredVolume: ["id", "volume"],
  isMetadata: [],
  metadataAbsent: ["device"],
  metadataInUse: ["device", "words"],
  metadataFull: ["device", "mib"],
  removed: ["id"],
  neverKnown: ["id"],
  ofOtherCluster: ["cluster"],
  untold: ["count"],
} as const satisfies AnswerCodes;

/**
 * Why a device is not used, as the script reports it. `removed`: it contains an OSD that Ceph no
 * longer knows. `neverKnown`: the same in a cluster whose maps are younger than its OSDs.
 * `ofOtherCluster`: its OSD belongs to this CephCluster of the same Kubernetes cluster. `untold`:
 * this many devices did not fit in the answer.
 */
export type DeviceRefusal = ScriptAnswer<typeof refusalCodes>;

/**
 * A refusal as text: the state of the device and the remedy. `isOwn`: events about the device
 * include the remedy too.
 */
export interface ExplainedRefusal {
  readonly what: string;
  readonly help: string;
  readonly isOwn: boolean;
  /** Set if the remedy is to wipe the device, without a reason for caution. */
  readonly needsWipe?: true;
}

/**
 * What stays with a disk after a reboot, by the device's name in the answer. The serial number and
 * the link in /dev/disk/by-id are empty if they are unknown.
 */
export type DiskIdentities = ReadonlyMap<
  string,
  { readonly serial: string; readonly link: string }
>;

/** A refusal with its device, whose name is empty if the answer had no room for it. */
interface Refused {
  readonly device: string;
  readonly refusal: DeviceRefusal;
  readonly disks?: DiskIdentities;
}

/** ` (serial number ZC18M7TD)`, to follow the name of a device; empty if that is unknown. */
export function saySerial(device: string, disks: DiskIdentities | undefined): string {
  const serial = disks?.get(device)?.serial;
  return serial ? ` (serial number ${visible(serial)})` : "";
}

/**
 * How to make a device empty. wipefs refuses one that is in use, and finds the signatures at its
 * end; dd zeroes the first MiB. By the time a user runs them, a kernel name may mean another disk.
 */
function sayWipe(device: string, disks: DiskIdentities | undefined, it = "it"): string {
  const given = disks?.get(device)?.link || device || "DEVICE";
  const path = shellWord(given.startsWith("/") || device === "" ? given : `/dev/${given}`);
  const command = `wipefs --all ${path} && dd if=/dev/zero of=${path} bs=1M count=1 conv=fsync`;
  return `wipe ${it}${saySerial(device, disks)} with talosctl wipe disk, or on its node with: ${command}`;
}

const ifNeedless = "if nothing on it is needed";
const notBlank = "its first MiB is not blank";
const keep = "keep it, and use an empty disk instead";
const another = "use a whole disk or a partition instead";

const say = (what: string, help: string): ExplainedRefusal => ({ what, help, isOwn: false });

const sayToWipe = (what: string, wipe: string): ExplainedRefusal => ({
  ...say(what, `${ifNeedless}, ${wipe}`),
  needsWipe: true,
});

/** The same for an error of Ceph or the system, which may have a remedy of its own. */
const sayError = (what: string, error: string, help: string): ExplainedRefusal =>
  say(`${what}: ${error}`, remedyFor(error) ?? help);

/** The remedy for a label that could not be read because of this error. The OSD may be healthy. */
export const helpWithLabel = (error: string): string =>
  `keep the disk as it is; ${remedyFor(error) ?? "check the node's kernel log"}`;

/** The remedy for an OSD with the cluster's fsid that its maps have never had. */
export const helpWithLostStore =
  "the mons have lost their store, and the device may have the only copy of its data: keep it, and restore the mons' directories or PVCs, or rebuild their store from the OSDs";

/** Devices that would be OSDs if no error had occurred. */
const failureCodes = [
  "silent",
  "unreadable",
  "labelUnreadable",
  "mkfsFailed",
  "mkfsSilent",
  "cephRefused",
  "unmade",
  "unreached",
  "unproven",
] as const;

type Failure = Extract<DeviceRefusal, { code: (typeof failureCodes)[number] }>;

const isFailure = (refusal: DeviceRefusal): refusal is Failure =>
  failureCodes.some((code) => code === refusal.code);

function explainFailure(failure: Failure): ExplainedRefusal {
  switch (failure.code) {
    case "silent":
      return say(
        `did not answer within ${failure.seconds} s`,
        "check the node's kernel log: the disk may be failing",
      );
    case "unreadable":
      return sayError(
        "could not be inspected",
        failure.words,
        "check the node's kernel log: the disk may be failing",
      );
    case "labelUnreadable":
      return say(
        `may contain an OSD, but its label could not be read: ${failure.words}`,
        helpWithLabel(failure.words),
      );
    case "mkfsFailed":
      return sayError(
        `could not be set up as an OSD: ceph-osd --mkfs exited with ${failure.status}`,
        failure.words,
        "check the log of the Job's Pod",
      );
    case "mkfsSilent":
      return say(
        `could not be set up as an OSD: ceph-osd --mkfs did not finish within ${failure.seconds} s`,
        "check the node's kernel log, and that the node reaches the mons; Ceph 21 first discards the whole device, unless bluestore_discard_on_mkfs is false in cephConfig.osd",
      );
    case "cephRefused":
      return say(
        `could not be set up as an OSD: Ceph refuses ${failure.command}: ${failure.words} (${failure.errno})`,
        "fix what Ceph reports",
      );
    case "unmade":
      return sayError(
        "could not be set up as an OSD",
        failure.words,
        "check the log of the Job's Pod",
      );
    case "unproven":
      return say(
        "has changed while the Job inspected it, so the Job wrote nothing to it",
        "the operator inspects it again within 10 minutes",
      );
    case "unreached":
      return say(
        "could not be set up in time, because other devices took too long",
        "the operator tries again within 10 minutes; check the node's kernel log for disks that hang",
      );
  }
}

/** Devices that contain data or are used by other devices. */
const contentCodes = [
  "partitions",
  "held",
  "path",
  "stray",
  "ambivalent",
  "fileSystem",
  "signature",
  "signatureFields",
  "udevSignature",
  "partitionTable",
] as const;

type Content = Extract<DeviceRefusal, { code: (typeof contentCodes)[number] }>;

/** Whether a device is refused for data that is no OSD, or because other devices use it. */
export const isContent = (refusal: DeviceRefusal): refusal is Content =>
  contentCodes.some((code) => code === refusal.code);

/** Some signatures belong to devices that look unused, and are not. */
function saySignature(what: string, name: string, wipe: string): ExplainedRefusal {
  if (name === "mpath_member")
    return say(
      what,
      "do not wipe it: it is a path of a multipath device; use that device (multipath -ll) instead",
    );
  if (name === "crypto_LUKS")
    return say(
      what,
      `it may be the volume of an encrypted OSD; ${ifNeedless}, and no PersistentVolume uses it, ${wipe}`,
    );
  return sayToWipe(what, wipe);
}

function explainContent(content: Content, wipe: string): ExplainedRefusal {
  switch (content.code) {
    case "partitions":
      return sayToWipe(`has partitions (${content.names})`, wipe);
    case "held":
      // the kernel refuses to wipe it before that
      return say(
        `is held by ${content.holders}`,
        "if nothing on it is needed, remove that first (vgremove, dmsetup remove, mdadm --stop), then wipe it",
      );
    case "path":
      return say(`is a path of the multipath device ${content.device}`, "use that device instead");
    case "stray":
      return say(
        `is a partition of ${content.disk}, which has no partition table (blkid finds ${content.found})`,
        "use the whole disk, or create a GPT on it if nothing on it is needed",
      );
    case "ambivalent":
      return sayToWipe(`has ambiguous signatures (blkid: ${content.words})`, wipe);
    case "fileSystem":
      return sayToWipe(
        `has ${/^[aeioux]/.test(content.name) ? "an" : "a"} ${content.name} file system`,
        wipe,
      );
    case "signature":
      return saySignature(`has a signature of ${content.name}`, content.name, wipe);
    case "signatureFields":
      return sayToWipe(`has a signature (${content.names})`, wipe);
    case "udevSignature":
      return saySignature(
        `has a signature of ${content.name}, according to the node's udev`,
        content.name,
        `${wipe}; if it is already wiped, run udevadm trigger on the node`,
      );
    case "partitionTable":
      return sayToWipe(`has a partition table (${content.name})`, wipe);
  }
}

/** Devices that belong to an OSD, or did so. */
type OsdPart = Extract<
  DeviceRefusal,
  {
    code:
      | "foreign"
      | "removed"
      | "neverKnown"
      | "unfinished"
      | "companion"
      | "halfWiped"
      | "otherDisk";
  }
>;

const wayBack = "to get that cluster back after a reinstallation, run jackdaw recover";

function explainOsdParts(part: OsdPart, wipe: string): ExplainedRefusal {
  switch (part.code) {
    case "foreign":
      return {
        what: `contains an OSD of another cluster (fsid ${part.fsid})`,
        help: `${wayBack}; wipe the device only if nobody needs that cluster's data`,
        isOwn: true,
      };
    case "removed":
      return {
        what: `contains OSD ${part.id}, which this cluster no longer has`,
        help: `if you have removed that OSD, and want to use the device again, ${wipe}`,
        isOwn: true,
      };
    case "neverKnown":
      return {
        what: `contains OSD ${part.id} of this cluster, which is missing in Ceph's maps`,
        help: helpWithLostStore,
        isOwn: true,
      };
    case "unfinished":
      return sayToWipe(
        "has a BlueStore label without a cluster fsid, left by an OSD whose creation was interrupted",
        wipe,
      );
    case "companion":
      return say(
        `is the ${part.part} device of the OSD with uuid ${part.uuid}, which loses its data without it`,
        "keep it; wipe it only if that OSD no longer exists",
      );
    case "halfWiped":
      return {
        what: `contains OSD ${part.id}, which Ceph knows, although the start of the device was wiped`,
        help: `keep it, and try ceph-bluestore-tool repair; or run ceph osd purge ${part.id}, which Ceph refuses while it needs the data, and delete the OSD's Deployment`,
        isOwn: true,
      };
    case "otherDisk":
      return {
        what: `contains remains of OSD ${part.id}, which has another disk`,
        help: "if that OSD is up and no other node uses this device, erase it with ceph-bluestore-tool zap-device",
        isOwn: true,
      };
  }
}

/** Refusals that concern claims, replaced disks and metadata devices. */
const layoutCodes = [
  "ofClaim",
  "locked",
  "retired",
  "retiredVolume",
  "isMetadata",
  "metadataAbsent",
  "metadataInUse",
  "metadataFull",
] as const;

type OfLayout = Extract<DeviceRefusal, { code: (typeof layoutCodes)[number] }>;

const isOfLayout = (refusal: DeviceRefusal): refusal is OfLayout =>
  layoutCodes.some((code) => code === refusal.code);

function explainLayout(
  refusal: OfLayout,
  { device, disks }: Refused,
): Omit<ExplainedRefusal, "isOwn"> {
  switch (refusal.code) {
    case "ofClaim":
      return say(
        `contains OSD ${refusal.id}, which runs on a PVC`,
        "do not select it as a node's device",
      );
    case "locked":
      return say(
        `is encrypted, and no passphrase opens it; without security.kms, the operator replaces a missing Secret ${refusal.secret} with a new passphrase`,
        "do not reboot a node that still has it open; set security.kms if the passphrase is in Vault, or restore that Secret, and set encrypted in the set; delete the PVC only if its data is not needed",
      );
    case "retired":
      return say(
        `is the wiped disk of OSD ${refusal.id} of this or an earlier cluster`,
        `swap it; to use it again instead, ${sayWipe(device, disks)}`,
      );
    case "retiredVolume":
      return say(
        `has the wiped volume of OSD ${refusal.id} of this or an earlier cluster`,
        `replace its other OSDs too, or remove ${refusal.volume} (lvremove) to use it again`,
      );
    case "isMetadata":
      return say(
        "is a metadataDevice too",
        "remove it from devices, or choose another metadataDevice",
      );
    case "metadataAbsent":
      return say(
        `has the metadataDevice ${refusal.device}, which does not exist on this node`,
        "attach that, or correct its name",
      );
    case "metadataInUse":
      if (refusal.words.startsWith("nameReused "))
        return say(
          `has the metadataDevice ${refusal.device}, a kernel name that the disk of an OSD had before`,
          "specify the metadataDevice by its path in /dev/disk/by-id",
        );
      return say(
        `has the metadataDevice ${refusal.device}, which is not empty (${refusal.words === "notBlank" ? notBlank : refusal.words})`,
        // any other content may belong to an OSD
        /^(?:fileSystem |partitionTable |notBlank$)/.test(refusal.words)
          ? `choose another; or, ${ifNeedless}, ${sayWipe(refusal.device, disks, "the metadataDevice")}`
          : "choose another",
      );
    case "metadataFull":
      return say(
        `has the metadataDevice ${refusal.device}, which has only ${refusal.mib} MiB left`,
        "reduce databaseSizeMB to that, but not below 1024, or choose another metadataDevice",
      );
  }
}

/** The text for a refusal, for example `has an ext4 file system`. */
export function explainRefusal(refused: Refused): ExplainedRefusal {
  const { device, refusal, disks } = refused;
  const wipe = sayWipe(device, disks);
  if (isOfLayout(refusal)) return { ...explainLayout(refusal, refused), isOwn: true };
  // a user who selects devices by a filter wants these too and needs the remedy
  if (isFailure(refusal)) return { ...explainFailure(refusal), isOwn: true };
  if (isContent(refusal)) return explainContent(refusal, wipe);
  switch (refusal.code) {
    case "absent":
      return say("does not exist on this node", "attach it, or correct its name");
    case "foreign":
    case "removed":
    case "neverKnown":
    case "unfinished":
    case "companion":
    case "halfWiped":
    case "otherDisk":
      return explainOsdParts(refusal, wipe);
    case "ofOtherCluster":
      return {
        what: `contains an OSD of CephCluster ${refusal.cluster}`,
        help: "leave it to that cluster, and select only other devices in spec.storage",
        isOwn: true,
      };
    case "untold":
      return say(
        "were refused too; the Job's answer was too long to include their reasons",
        "check the log of the Job's Pod",
      );
    case "loop":
      return say(
        "is a loop device that devices does not name",
        "name it in devices, for tests only",
      );
    case "lvm":
      return say(
        "is an LVM logical volume that devices does not name",
        "name it in devices to use it",
      );
    case "type":
      return say(`is a device of type ${refusal.kind}`, another);
    case "mounted":
      return say(`is mounted at ${refusal.folder}`, keep);
    case "belowMount":
      return say(`has a partition or volume that the node uses (${refusal.folder})`, keep);
    case "notBlank":
      return { ...sayToWipe(`may contain data, because ${notBlank}`, wipe), isOwn: true };
    case "localVolume":
    case "nameReused":
    case "unlisted":
      return { ...explainUnmeant(refusal), isOwn: true };
    case "osdPartitions":
      return say(
        `has OSDs of this cluster on its partitions (${refusal.names})`,
        "do not wipe it; select its partitions instead of it",
      );
    case "podVolume":
      return {
        what: `is used by a Pod, through the raw block volume ${refusal.volume}`,
        help: "keep it, and select only other devices in spec.storage: without its Pod, it may look empty",
        isOwn: true,
      };
    case "unjoinedPath":
      return {
        what: `is one of several paths to a disk (same WWID as ${refusal.others}), and no multipath device joins them`,
        help: "do not wipe it; if these are paths to one disk, set up multipathd and use the multipath device; if they are separate disks, give each its own WWID",
        isOwn: true,
      };
    case "swap":
      return say("is in use as swap", "stop what uses it");
    case "readOnly":
      return say("is read-only", "make it writable (blockdev --setrw), or replace it");
    case "tooSmall":
    case "tooSmallToDivide":
    case "nodeFull":
    case "indivisible":
      return explainSize(refusal);
    case "inUse":
      return say("is in use by another process of the node", "stop what uses it");
    case "unopenable":
      return sayError("cannot be opened", refusal.words, "check the node's kernel log");
  }
}

/** Devices that the spec selects, although its user may not mean them. */
function explainUnmeant(
  refusal: Extract<DeviceRefusal, { code: "localVolume" | "nameReused" | "unlisted" }>,
): ExplainedRefusal {
  switch (refusal.code) {
    case "localVolume":
      return say(
        `is the device of the local PersistentVolume ${refusal.volume}`,
        "keep it; to give it to Ceph instead, delete that PersistentVolume",
      );
    case "nameReused":
      return say(
        `has the kernel name under which OSD ${refusal.id} was created, whose device is now ${refusal.name}`,
        "it may not be the disk that you mean; select disks by their paths in /dev/disk/by-id, in devices or devicePathFilter",
      );
    case "unlisted":
      return say(
        `is outside ${refusal.field}, which ${refusal.by} overrides`,
        `to use it, add it to ${refusal.field}, or remove that field`,
      );
  }
}

/**
 * The same for the volume of a claim, which a user does not wipe: its set gets a new claim once it
 * is deleted.
 */
export function explainRefusalOfClaim(refusal: DeviceRefusal): ExplainedRefusal {
  const explained = explainRefusal({ device: "", refusal });
  const deleteIt = (condition: string) => ({
    ...explained,
    help: `${condition}, delete the PVC, and the other PVCs of its OSD`,
    isOwn: true,
  });
  if (refusal.code === "removed") return deleteIt("if you have removed that OSD");
  if (refusal.code === "foreign")
    return deleteIt(`${wayBack}; only if nobody needs that cluster's data`);
  return explained.needsWipe === true ? deleteIt("if nothing on it is needed") : explained;
}

/** Reports that a search for new devices on a node failed; `now` in milliseconds since 1970. */
export function sayLookFailed(
  hostname: string,
  { object, trouble }: Troubled,
  now: number,
): string {
  return `cannot look for new devices on ${hostname}: ${object} ${sayTrouble(trouble, now)}; the operator retries`;
}

function explainSize(
  refusal: Extract<
    DeviceRefusal,
    { code: "tooSmall" | "tooSmallToDivide" | "nodeFull" | "indivisible" }
  >,
): ExplainedRefusal {
  switch (refusal.code) {
    case "tooSmall":
      return say(`is too small: ${refusal.gib} GiB, the minimum is 5 GiB`, "use a larger one");
    case "tooSmallToDivide":
      return say(
        `is too small for ${refusal.count} OSDs: ${refusal.gib} GiB, each needs more than 5 GiB`,
        "reduce osdsPerDevice",
      );
    case "nodeFull":
      return say(
        `is not used: its node would have ${refusal.count} OSDs, and the limit is ${refusal.most}`,
        "select fewer devices, or reduce osdsPerDevice",
      );
    case "indivisible":
      return say(
        `is not a whole disk, so it cannot have ${refusal.count} OSDs`,
        'set osdsPerDevice: "1" for this device',
      );
  }
}
