// The confirmation that a migration may remove an OSD's encryption.
//
// A restore of etcd can bring back a spec from before the OSDs were encrypted, together with its
// `storage.migration.confirmation`. So each OSD needs its own confirmation, which covers only the
// OSD that existed when a user gave it.

import type { Deployment } from "../../../../library/kube/index.ts";
import type { Ceph } from "../../../ceph/ceph.ts";
import { osdMetadata } from "../../../ceph/commands/osd.ts";
import { isNewerThanObject } from "../../../reconciler/deletion/creation-time.ts";
import type { PlacedOsd } from "../../storage/placed-osd.ts";
import type { KeptEncrypted } from "./progress.ts";

/** The annotation on the OSD's Deployment. */
export const decryptAnnotation = "osd.rook.io/decrypt";

/** The annotation's value for this OSD. */
export const buildDecryptConfirmation = ({ id }: PlacedOsd) => `yes-really-decrypt-osd-${id}`;

/** Whether the Deployment has the annotation with the value for its OSD. */
export function hasDecryptConfirmation({ metadata }: Deployment, osd: PlacedOsd): boolean {
  return metadata.annotations?.[decryptAnnotation] === buildDecryptConfirmation(osd);
}

/**
 * Among OSDs whose migration would remove their encryption, finds those without a valid
 * confirmation.
 *
 * The operator creates a Deployment after its OSD, and deletes it in a migration. So a Deployment
 * that is older than its OSD comes from a snapshot. The uuid cannot show that, because an OSD that
 * is encrypted again on the same PVC gets its earlier uuid.
 */
export async function findKeptEncrypted(
  ceph: Ceph,
  candidates: readonly { readonly osd: PlacedOsd; readonly deployment: Deployment }[],
): Promise<KeptEncrypted[]> {
  const isAnyConfirmed = candidates.some(({ osd, deployment }) =>
    hasDecryptConfirmation(deployment, osd),
  );
  const reports = isAnyConfirmed ? await osdMetadata(ceph) : [];
  const createdAt = new Map(reports.map(({ id, created_at }) => [id, created_at]));
  const kept: KeptEncrypted[] = [];
  for (const { osd, deployment } of candidates) {
    if (!hasDecryptConfirmation(deployment, osd)) kept.push({ osd, confirmation: "missing" });
    else if (isNewerThanObject(deployment, createdAt.get(osd.id) ?? ""))
      kept.push({ osd, confirmation: "outdated" });
  }
  return kept;
}
