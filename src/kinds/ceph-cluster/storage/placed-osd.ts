import { keyIdAnnotation, keyRecordAnnotation, keyRecordOf } from "../../../daemons/key-record.ts";
import { isDue, type Rotation } from "../../../daemons/key-rotation.ts";
import { type Deployment, expandReferences, type ResourceRequirements } from "../../../kube/index.ts";

/** An OSD on a node's device, with everything that its Deployment contains. */
export interface PlacedOsd {
  readonly id: number;
  readonly uuid: string;
  /** Value of the node's label kubernetes.io/hostname. */
  readonly hostname: string;
  /** The device's path when the OSD was created, for example /dev/sdb. */
  readonly device: string;
  readonly deviceClass: string;
  /** `root=default host=node1 …`, highest bucket first. */
  readonly crushLocation: string;
  /** Its own resources, instead of those of all OSDs, and the field of the spec that contains them. */
  readonly own?: { readonly resources: ResourceRequirements; readonly field: string };
  /** The record of its key's generation, as Rook writes it into the OSD's Pods. */
  readonly keyRecord?: string;
  /** The operator has rotated its key, so its Pods take over a pending key when they start. */
  readonly takesPendingKey?: true;
}

/** The OSD with the next generation of its key, if that is due. */
export function withNextKey(osd: PlacedOsd, rotation: Rotation | undefined): PlacedOsd {
  return isDue(rotation, keyRecordOf(osd.keyRecord)) ? { ...osd, keyRecord: JSON.stringify(rotation.record), takesPendingKey: true } : osd;
}

/** The value of `keyIdAnnotation` in the Pods of an OSD that `takesPendingKey`. */
export const pendingKeyId = "pending";

/**
 * Whether Rook may have rotated the OSD's key. Rook changes it only in Ceph: the disk keeps the first one. A new OSD starts with generation 1,
 * and so does one whose key was rotated for the first time if it is older than Rook's records. Rook rotates keys only on request: `requested`
 * is the generation in the spec, which cannot be removed there.
 */
export function isKeyRotated({ keyRecord = "" }: PlacedOsd, requested: number): boolean {
  const generation = Number(/"keyGeneration": *(\d+)/.exec(keyRecord)?.[1] ?? 0);
  return generation > 1 || (generation === 1 && requested > 0);
}

/** Reads an OSD from its Deployment, created by this operator or by Rook; undefined if the Deployment is incomplete. */
export function osdOfDeployment(deployment: Deployment): PlacedOsd | undefined {
  const container = deployment.spec?.template.spec?.containers.find((c) => c.name === "osd");
  const env = (name: string) => expandReferences(container?.env?.find((e) => e.name === name)?.value ?? "");
  const id = Number(deployment.metadata.labels?.["ceph-osd-id"] ?? Number.NaN);
  const hostname = env("ROOK_NODE_NAME");
  const uuid = env("ROOK_OSD_UUID");
  const crushLocation = container?.args?.find((a) => a.startsWith("--crush-location="))?.slice("--crush-location=".length);
  if (!Number.isInteger(id) || hostname === "" || uuid === "" || crushLocation === undefined) return undefined;
  const { [keyRecordAnnotation]: keyRecord, [keyIdAnnotation]: keyId } = deployment.spec?.template.metadata?.annotations ?? {};
  return {
    ...{ id, uuid, hostname, device: env("ROOK_BLOCK_PATH"), deviceClass: env("ROOK_OSD_DEVICE_CLASS"), crushLocation },
    ...(keyRecord === undefined ? {} : { keyRecord }),
    ...(keyId === pendingKeyId && { takesPendingKey: true }),
  };
}
