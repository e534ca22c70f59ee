// Snapshots of the cluster's volumes that do not become ready.

import { isReady } from "../../../daemons/pod/pods.ts";
import { defineKind, type KubeObject, type Stored } from "../../../kube/index.ts";
import { type Look, read } from "../look.ts";
import { type CsiObjects, podsOf } from "../observe/csi.ts";
import { errorsOfContainer } from "../observe/logs.ts";
import { ofSidecar } from "./driver-logs.ts";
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
  apiVersion: "snapshot.storage.k8s.io/v1",
  kind: "VolumeSnapshot",
  plural: "volumesnapshots",
  namespaced: true,
});

/** `namespace/name` of its source. */
const claimOf = ({ metadata, spec }: VolumeSnapshot) =>
  `${metadata.namespace}/${spec?.source?.persistentVolumeClaimName}`;

/** The driver of its source. */
export const driverOf = (csi: CsiObjects, snapshot: VolumeSnapshot) =>
  volumeOf(csi, claimOf(snapshot))?.spec?.csi?.driver ?? "";

/**
 * Those that are overdue. One for which the driver has not answered has the error that stops its
 * sidecar, if that logs one.
 */
export async function observeSnapshots(
  look: Look,
  csi: CsiObjects,
): Promise<Stored<VolumeSnapshot>[]> {
  if (csi.volumes.length === 0 || look.subject !== undefined) return [];
  const all =
    (await read(look, look.kube.list(VolumeSnapshot), "whether snapshots become ready")) ?? [];
  const isOld = ({ metadata }: Stored<VolumeSnapshot>) =>
    look.clock.now() - Date.parse(metadata.creationTimestamp) >= patience.silentMs;
  const overdue = all.filter(
    (each) => each.status?.readyToUse !== true && isOld(each) && driverOf(csi, each) !== "",
  );
  const isSilent = ({ status }: VolumeSnapshot) =>
    status?.boundVolumeSnapshotContentName !== undefined && status.error === undefined;
  const explain = async ([driver, own]: [string, Stored<VolumeSnapshot>[]]) => {
    const pods = own.some(isSilent) ? podsOf(csi, driver, "provisioner").filter(isReady) : [];
    const lines = await Promise.all(
      pods.map((pod) => errorsOfContainer(look, pod, "csi-snapshotter")),
    );
    const line = lines.flat().findLast((each) => ofSidecar.test(each));
    const error = { message: `csi-snapshotter logs: ${line}` };
    return own.map((each) =>
      line !== undefined && isSilent(each) ? { ...each, status: { ...each.status, error } } : each,
    );
  };
  return (
    await Promise.all([...Map.groupBy(overdue, (each) => driverOf(csi, each))].map(explain))
  ).flat();
}
