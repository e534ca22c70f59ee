import { advise, command } from "../../../daemons/diagnosis/advice.ts";
import { sayObjects } from "../../../daemons/diagnosis/trouble.ts";
import type { Observed } from "../observe.ts";
import { podsOf, workloadOf } from "../observe-csi.ts";
import type { Problem } from "../problems.ts";
import { topicOf } from "./cause.ts";
import { claimOf, type VolumeSnapshot } from "./snapshots.ts";
import { pathOf, volumeOf } from "./waits.ts";

/** The snapshots that are not ready, in one warning for each driver and error. */
export function snapshotProblems({ snapshots, csi, operatorNamespace }: Observed): Problem[] {
  const driverOf = (snapshot: VolumeSnapshot) => volumeOf(csi, claimOf(snapshot))?.spec?.csi?.driver ?? "";
  const errorOf = ({ status }: VolumeSnapshot) => status?.error?.message?.slice(0, 400);
  const isTaken = ({ status }: VolumeSnapshot) => status?.boundVolumeSnapshotContentName !== undefined;
  const keyOf = (each: VolumeSnapshot) => [driverOf(each), isTaken(each), errorOf(each)?.replaceAll(/\S*[\d/]\S*/g, "")].join(" ");
  return [...Map.groupBy(snapshots, keyOf).values()].flatMap(([first, ...others]): Problem[] => {
    if (first === undefined) return [];
    const [driver, error] = [driverOf(first), errorOf(first)];
    const app = podsOf(csi, driver, "provisioner").length === 0 ? undefined : workloadOf(csi, driver, "provisioner");
    const ofClass = advise(
      `its VolumeSnapshotClass must name the driver ${driver}, the volume's clusterID, and a Secret that exists`,
      command`kubectl get volumesnapshotclasses -o yaml`,
    );
    const ofSidecar = advise(
      "the driver's container csi-snapshotter must run, and fit the version of the CRDs; read its log",
      command`kubectl -n ${operatorNamespace} logs -l app=${app} -c csi-snapshotter --tail=50`,
    );
    const ofController = advise("check that the snapshot controller runs: Rook does not install it", command`kubectl get deployments -A`);
    const isUnseen = error === undefined && !isTaken(first);
    const names = sayObjects([first, ...others].map(pathOf));
    return [
      {
        severity: "warning",
        code: "SnapshotNotReady",
        summary: others.length === 0 ? `Snapshot ${names} is not ready` : `Snapshots ${names} are not ready`,
        detail: error ?? (isUnseen ? "no snapshot controller has taken it up" : "the driver has not answered"),
        since: Date.parse(first.metadata.creationTimestamp),
        help: isUnseen ? [ofController] : [ofClass, ...(isTaken(first) ? [ofSidecar] : [])],
        isOfTenant: true,
        follows: isTaken(first) ? [topicOf(driver, "provisioner"), "inactive", "osdsFull", "paused"] : [],
      },
    ];
  });
}
