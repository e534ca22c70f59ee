import type { Stored } from "../../../library/kube/index.ts";
import { typeOf } from "../../../operator/csi/observe/volumes.ts";
import { isReady, timeOf } from "../../../operator/daemons/pod/pods.ts";
import { advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { plural, sayAre, sayObjects } from "../../../operator/text.ts";
import { podsOf, workloadOf } from "../../cluster/drivers.ts";
import { type VolumeSnapshot } from "../../cluster/snapshots.ts";
import { type CsiObjects } from "../observe/csi.ts";
import type { Observed } from "../observe.ts";
import type { Involved, Problem } from "../problem.ts";
import { topicOf } from "./cause.ts";
import { helpWithSidecar } from "./driver-logs.ts";
import { formatError } from "./problems.ts";
import { driverOf } from "./snapshots.ts";
import { pathOf } from "./waits.ts";

type Snapshot = Stored<VolumeSnapshot>;

/** Warnings about the snapshots that are not ready, and about those that are not deleted. */
export function snapshotProblems(seen: Observed): Problem[] {
  const { deleted = [], unready = [] } = Object.groupBy(seen.snapshots, ({ metadata }) =>
    metadata.deletionTimestamp === undefined ? "unready" : "deleted",
  );
  return [...unreadyProblems(seen, unready), ...deletionProblems(seen, deleted)];
}

/** The driver takes and deletes snapshots in its provisioner, at the request of a sidecar. */
function involvedWith(csi: CsiObjects, first: Snapshot, all: readonly Snapshot[]): Involved {
  const driver = driverOf(csi, first);
  const pods = podsOf(csi, driver, "provisioner").filter(isReady);
  return {
    containers: ["csi-snapshotter", `csi-${typeOf(driver)}plugin`].flatMap((name) =>
      pods.map((pod) => ({ pod, name })),
    ),
    names: [first.metadata.uid],
    objects: all,
  };
}

function deletionProblems({ csi }: Observed, snapshots: readonly Snapshot[]): Problem[] {
  const [first] = snapshots;
  if (first === undefined) return [];
  const { namespace, name, deletionTimestamp } = first.metadata;
  return [
    {
      severity: "warning",
      code: "SnapshotNotDeleted",
      summary: `${plural(snapshots.length, "Snapshot")} ${sayAre(snapshots.map(pathOf))} not deleted`,
      detail: first.status?.error?.message && formatError(first.status.error.message),
      since: timeOf(deletionTimestamp),
      help: [
        advise(
          "a snapshot is kept while a PVC is being created from it, or until the snapshot controller and the driver have removed it; see its events",
          command`kubectl -n ${namespace} describe volumesnapshot ${name}`,
        ),
      ],
      involves: involvedWith(csi, first, snapshots),
      isOfTenant: true,
    },
  ];
}

/** One warning for each driver and error. */
function unreadyProblems(
  { csi, operatorNamespace }: Observed,
  snapshots: readonly Snapshot[],
): Problem[] {
  const errorOf = ({ status }: VolumeSnapshot) =>
    status?.error?.message && formatError(status.error.message);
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
        involves: involvedWith(csi, first, [first, ...others]),
        isOfTenant: true,
        follows: isTaken(first)
          ? [topicOf(driver, "provisioner"), "inactive", "osdsFull", "paused"]
          : [],
      },
    ];
  });
}
