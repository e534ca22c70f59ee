import {
  type Deployment,
  expandReferences,
  type PodSpec,
  type ResourceRequirements,
} from "../../../library/kube/index.ts";
import type { OsdMap, OsdMapEntry } from "../../ceph/commands/osd.ts";
import {
  keyIdAnnotation,
  keyRecordAnnotation,
  keyRecordOf,
} from "../../daemons/keys/key-record.ts";
import { isDue, type Rotation } from "../../daemons/keys/key-rotation.ts";
import { lookupBy, onceFor, withOsdId } from "../../daemons/lookups.ts";
import { claimLabels, claimNamesOf, type OsdClaims } from "./osd-claims.ts";

/** An OSD with everything that its Deployment contains. */
export interface PlacedOsd {
  readonly id: number;
  readonly uuid: string;
  /**
   * Value of the node's label kubernetes.io/hostname; for a portable OSD, the name of its claim.
   */
  readonly hostname: string;
  /**
   * The device's path when the OSD was created, for example /dev/sdb; empty for an OSD on claims.
   */
  readonly device: string;
  /** The path of its logical volume, if it has ceph-volume's tags. */
  readonly volume?: string;
  readonly claims?: OsdClaims;
  readonly isEncrypted?: true;
  /** Its type of store, if that is not bluestore. */
  readonly store?: string;
  /** Its weight in CRUSH at its first start, in TiB; absent: its size. */
  readonly initialWeight?: string;
  readonly deviceClass: string;
  /** `root=default host=node1 …`, highest bucket first. */
  readonly crushLocation: string;
  /**
   * Its own resources, instead of those of all OSDs, and the field of the spec that contains them.
   */
  readonly own?: { readonly resources: ResourceRequirements; readonly field: string };
  /** What its Deployment has from a set that has left the spec. */
  readonly kept?: { readonly scheduling: Partial<PodSpec>; readonly flags: readonly string[] };
  /** The record of its key's generation, as Rook writes it into the OSD's Pods. */
  readonly keyRecord?: string;
  /** The operator has rotated its key, so its Pods take over a pending key when they start. */
  readonly takesPendingKey?: true;
}

/** The OSD with the next generation of its key, if that is due. */
export function withNextKey(osd: PlacedOsd, rotation: Rotation | undefined): PlacedOsd {
  return isDue(rotation, keyRecordOf(osd.keyRecord))
    ? { ...osd, keyRecord: JSON.stringify(rotation.record), takesPendingKey: true }
    : osd;
}

/** The value of `keyIdAnnotation` in the Pods of an OSD that `takesPendingKey`. */
export const pendingKeyId = "pending";

/**
 * Whether Rook may have rotated the OSD's key. Rook changes it only in Ceph: the disk keeps the
 * first one. A new OSD starts with generation 1, and so does one whose key was rotated for the
 * first time if it is older than Rook's records. Rook rotates keys only on request: `requested` is
 * the generation in the spec, which cannot be removed there.
 */
export function isKeyRotated({ keyRecord = "" }: PlacedOsd, requested: number): boolean {
  const generation = Number(/"keyGeneration": *(\d+)/.exec(keyRecord)?.[1] ?? 0);
  return generation > 1 || (generation === 1 && requested > 0);
}

/**
 * Reads an OSD from its Deployment, created by this operator or by Rook; undefined if the
 * Deployment is incomplete.
 */
export const osdOfDeployment = onceFor(readOsd);

/** The OSDs with a hostname. */
export const osdsOn = lookupBy(({ hostname }: Pick<PlacedOsd, "hostname">) => hostname);

/** The other OSD that has this one's id in Ceph's map; undefined if there is none. */
export function successorOf({ id, uuid }: PlacedOsd, { osds }: OsdMap): OsdMapEntry | undefined {
  return withOsdId(osds, id).find(
    (each) => each.uuid !== uuid && !each.state.includes("destroyed"),
  );
}

function readOsd(deployment: Deployment): PlacedOsd | undefined {
  const container = deployment.spec?.template.spec?.containers.find((c) => c.name === "osd");
  const env = (name: string) =>
    expandReferences(container?.env?.find((e) => e.name === name)?.value ?? "");
  const id = Number(deployment.metadata.labels?.["ceph-osd-id"] ?? Number.NaN);
  const hostname = env("ROOK_NODE_NAME");
  const uuid = env("ROOK_OSD_UUID");
  const flag = (prefix: string) =>
    container?.args?.find((a) => a.startsWith(prefix))?.slice(prefix.length);
  const crushLocation = flag("--crush-location=");
  const initialWeight = flag(initialWeightFlag);
  if (!Number.isInteger(id) || hostname === "" || uuid === "" || crushLocation === undefined)
    return undefined;
  const { [keyRecordAnnotation]: keyRecord, [keyIdAnnotation]: keyId } =
    deployment.spec?.template.metadata?.annotations ?? {};
  return {
    id,
    uuid,
    hostname,
    deviceClass: env("ROOK_OSD_DEVICE_CLASS"),
    crushLocation,
    ...storageOf(deployment, env),
    ...(initialWeight !== undefined && { initialWeight }),
    ...(keyRecord === undefined ? {} : { keyRecord }),
    ...(keyId === pendingKeyId && { takesPendingKey: true }),
  };
}

/** Precedes an OSD's `initialWeight` in its arguments. */
export const initialWeightFlag = "--osd-crush-initial-weight=";

/** The variable with the device below an OSD's logical volume. Rook has none. */
export const deviceVariable = "OSD_DEVICE";

function storageOf(
  deployment: Deployment,
  env: (name: string) => string,
): Pick<PlacedOsd, "device" | "volume" | "claims" | "isEncrypted" | "store"> {
  const { labels = {} } = deployment.metadata;
  const path = env("ROOK_BLOCK_PATH");
  const names = claimNamesOf(deployment);
  const store = labels["osd-store"] || "bluestore";
  // older Deployments of Rook lack the label
  const isEncrypted =
    labels["encrypted"] === "true" ||
    env("ROOK_ENCRYPTED_DEVICE") === "true" ||
    path.includes("-dmcrypt");
  const ofStore = store === "bluestore" ? {} : { store };
  const common = { ...ofStore, ...(isEncrypted && { isEncrypted }) };
  if (names !== undefined) {
    const set = labels[claimLabels.set] ?? "";
    const isPortable = labels["portable"] === "true";
    const topology = isPortable ? env("ROOK_TOPOLOGY_AFFINITY") : "";
    const size = env("ROOK_OSD_PVC_SIZE");
    return { ...common, device: "", claims: { set, names, isPortable, topology, size } };
  }
  // Rook's label follows the spec, also for an OSD that is not encrypted. Its oldest OSDs have no
  // mode, and are on logical volumes.
  return env("ROOK_CV_MODE") === "raw"
    ? { ...ofStore, device: path }
    : { ...common, device: env(deviceVariable) || path, volume: path };
}
