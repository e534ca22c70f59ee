/** The part of the catalog about snapshots. */
export const snapshotEntries = {
  GroupSnapshotInconsistent: {
    meaning:
      "A VolumeGroupSnapshot contains RBD images without `exclusive-lock`, so an application might have written data between the snapshots of the individual images.",
    remedy:
      "[Enable `exclusive-lock`](../volumes/snapshots.md#prepare-rbd-volumes) in these images, and take a new group snapshot.",
  },
  SnapshotNotDeleted: {
    meaning: "A deleted VolumeSnapshot still exists after 15 minutes.",
    remedy:
      "Read the events of the VolumeSnapshot, and the log of the driver's container `csi-snapshotter`.",
  },
  SnapshotNotReady: {
    meaning: "A VolumeSnapshot is not ready after 3 minutes.",
    remedy:
      "Check the snapshot controller, the driver's container `csi-snapshotter`, and the VolumeSnapshotClass.",
  },
} as const;
