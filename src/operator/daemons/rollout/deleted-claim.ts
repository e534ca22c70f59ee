import {
  type Deployment,
  type KubeReader,
  namespaceOf,
  PersistentVolumeClaim,
} from "../../../library/kube/index.ts";
import { plural, sayObjects } from "../../text.ts";
import type { Trouble } from "../trouble/trouble.ts";

const keepVolume =
  "as docs/recover/cancel-a-deletion.md#a-deleted-pvc-of-a-mon-or-an-osd describes";

/** The names of the PVCs in a daemon's Pod. */
export function claimsOfDaemon({ spec }: Deployment): string[] {
  return (spec?.template.spec?.volumes ?? []).flatMap(
    ({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [],
  );
}

/** The CephCluster's warning about deleted PVCs of mons and OSDs. */
export function sayDeletedClaims(names: readonly string[]): string {
  return `Kubernetes is deleting ${plural(names.length, "PVC")} ${sayObjects(names.toSorted())} of mons or OSDs, and destroys the data of each when its Pod ends, unless its PersistentVolume has the policy Retain; restart no Pod or node, and keep each volume, ${keepVolume}`;
}

/**
 * The trouble of a daemon whose claim a user has deleted; undefined without one. Only its Pod still
 * keeps that claim, so a restart would destroy the volume.
 */
export async function deletedClaimTrouble(
  live: KubeReader,
  deployment: Deployment | undefined,
): Promise<Trouble | undefined> {
  if (deployment === undefined) return undefined;
  for (const name of claimsOfDaemon(deployment)) {
    const claim = await live.get(PersistentVolumeClaim, {
      namespace: namespaceOf(deployment),
      name,
    });
    if (claim?.metadata.deletionTimestamp !== undefined)
      return {
        what: "is not restarted",
        since: undefined,
        detail: `only its Pod keeps the deleted PVC ${name}`,
        help: `keep the volume, ${keepVolume}`,
      };
  }
  return undefined;
}
