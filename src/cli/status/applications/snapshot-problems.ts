import { advise, command } from "../../../daemons/diagnosis/advice.ts";
import { sayObjects } from "../../../text.ts";
import { podsOf, workloadOf } from "../observe/csi.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";
import { readPart } from "../shorten.ts";
import { topicOf } from "./cause.ts";
import { helpWithSidecar } from "./driver-logs.ts";
import { formatError } from "./problems.ts";
import { driverOf, type VolumeSnapshot } from "./snapshots.ts";
import { pathOf } from "./waits.ts";

/** The snapshots that are not ready, in one warning for each driver and error. */
export function snapshotProblems({ snapshots, csi, operatorNamespace }: Observed): Problem[] {
  const errorOf = ({ status }: VolumeSnapshot) =>
    status?.error?.message && formatError(readPart(status.error.message));
  const isTaken = ({ status }: VolumeSnapshot) =>
    status?.boundVolumeSnapshotContentName !== undefined;
  const keyOf = (each: VolumeSnapshot) =>
    [driverOf(csi, each), isTaken(each), errorOf(each)?.replaceAll(/\S*[\d/]\S*/g, "")].join(" ");
  return [...Map.groupBy(snapshots, keyOf).values()].flatMap(([first, ...others]): Problem[] => {
    if (first === undefined) return [];
    const driver = driverOf(csi, first);
    const error = errorOf(first);
    const app =
      podsOf(csi, driver, "provisioner").length === 0
        ? undefined
        : workloadOf(csi, driver, "provisioner");
    const ofClass = advise(
      `its VolumeSnapshotClass must name the driver ${driver}, the volume's clusterID, and a Secret that exists`,
      command`kubectl get volumesnapshotclasses -o yaml`,
    );
    const ofSidecar = advise(
      "the driver's container csi-snapshotter must run, and fit the version of the CRDs; read its log",
      command`kubectl -n ${operatorNamespace} logs -l app=${app} -c csi-snapshotter --tail=50`,
    );
    const ofController = advise(
      "check that the snapshot controller runs: Rook does not install it",
      command`kubectl get deployments -A`,
    );
    const isUnseen = error === undefined && !isTaken(first);
    const containers = podsOf(csi, driver, "provisioner").flatMap(
      ({ spec }) => spec?.containers.map(({ name }) => name) ?? [],
    );
    const lacksSidecar =
      error === undefined && containers.length > 1 && !containers.includes("csi-snapshotter");
    const enable = advise(
      `set spec.snapshotPolicy of Driver ${driver} to volumeSnapshot: the default of the chart ceph-csi-drivers may be none`,
    );
    const known = lacksSidecar ? [enable] : helpWithSidecar({ message: error ?? "" });
    const silence = lacksSidecar
      ? "the driver's provisioner has no container csi-snapshotter"
      : "the driver has not answered";
    const names = sayObjects([first, ...others].map(pathOf));
    return [
      {
        severity: "warning",
        code: "SnapshotNotReady",
        summary:
          others.length === 0
            ? `Snapshot ${names} is not ready`
            : `Snapshots ${names} are not ready`,
        detail:
          error ?? (isUnseen && !lacksSidecar ? "no snapshot controller has taken it up" : silence),
        since: Date.parse(first.metadata.creationTimestamp),
        help: isUnseen
          ? [...known, ofController]
          : known.length > 0
            ? known
            : [ofClass, ...(isTaken(first) ? [ofSidecar] : [])],
        isOfTenant: true,
        follows: isTaken(first)
          ? [topicOf(driver, "provisioner"), "inactive", "osdsFull", "paused"]
          : [],
      },
    ];
  });
}
