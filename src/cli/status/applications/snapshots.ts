// Snapshots of the cluster's volumes that do not become ready.

import { defineKind, type KubeObject, type Stored } from "../../../kube/index.ts";
import { type Look, read } from "../look.ts";
import type { CsiObjects } from "../observe-csi.ts";
import { patience, volumeOf } from "./waits.ts";

/** The fields of a snapshot that show how far it has come. */
export interface VolumeSnapshot extends KubeObject {
  readonly spec?: { readonly source?: { readonly persistentVolumeClaimName?: string } };
  readonly status?: {
    readonly readyToUse?: boolean;
    readonly boundVolumeSnapshotContentName?: string;
    readonly error?: { readonly message?: string };
  };
}

export const VolumeSnapshot = defineKind<VolumeSnapshot>({
  ...{ apiVersion: "snapshot.storage.k8s.io/v1", kind: "VolumeSnapshot" },
  ...{ plural: "volumesnapshots", namespaced: true },
});

/** `namespace/name` of its source. */
export const claimOf = ({ metadata, spec }: VolumeSnapshot) => `${metadata.namespace}/${spec?.source?.persistentVolumeClaimName}`;

/** Those that are overdue. */
export async function observeSnapshots(look: Look, csi: CsiObjects): Promise<Stored<VolumeSnapshot>[]> {
  if (csi.volumes.length === 0 || look.subject !== undefined) return [];
  const all = (await read(look, look.kube.list(VolumeSnapshot), "whether snapshots become ready")) ?? [];
  const isOld = ({ metadata }: Stored<VolumeSnapshot>) => look.clock.now() - Date.parse(metadata.creationTimestamp) >= patience.silentMs;
  return all.filter((each) => each.status?.readyToUse !== true && isOld(each) && volumeOf(csi, claimOf(each)) !== undefined);
}
