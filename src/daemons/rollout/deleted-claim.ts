import {
  type Deployment,
  type KubeReader,
  namespaceOf,
  PersistentVolumeClaim,
} from "../../kube/index.ts";
import type { Trouble } from "../diagnosis/trouble.ts";

/**
 * The trouble of a daemon whose claim a user has deleted; undefined without one. Only its Pod still
 * keeps that claim, so a restart would destroy the volume.
 */
export async function deletedClaimTrouble(
  live: KubeReader,
  deployment: Deployment | undefined,
): Promise<Trouble | undefined> {
  if (deployment === undefined) return undefined;
  const names = deployment.spec?.template.spec?.volumes?.flatMap(
    ({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [],
  );
  for (const name of names ?? []) {
    const claim = await live.get(PersistentVolumeClaim, {
      namespace: namespaceOf(deployment),
      name,
    });
    if (claim?.metadata.deletionTimestamp !== undefined)
      return {
        what: "is not restarted",
        since: undefined,
        detail: `only its Pod keeps the deleted claim ${name}`,
        help: "keep the volume, as docs/recover/cancel-a-deletion.md#a-deleted-pvc-of-a-mon-or-an-osd describes",
      };
  }
  return undefined;
}
