import { groupProblems } from "../../api/ceph-filesystem-subvolume-group/problems.ts";
import { CephFilesystemSubVolumeGroup } from "../../api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { done } from "../../reconciler/pass/outcome.ts";
import { poolsOfGroup } from "./observe.ts";
import { profileUsers, removeProfile } from "./profile.ts";
import { type GroupReason, groupReasons } from "./reasons.ts";
import { reconcileGroup, referToGroup } from "./reconcile.ts";
import { removeGroup } from "./remove.ts";
import { groupTriggers } from "./triggers.ts";

/** CephFilesystemSubVolumeGroup: a group of CephFS subvolumes. */
export const subvolumeGroupKind = defineChildKind<CephFilesystemSubVolumeGroup, GroupReason>({
  kind: CephFilesystemSubVolumeGroup,
  about:
    'This object creates a subvolume group in the file system `filesystemName`, and sets the group\'s quota, data pool and MDS pinning. It also creates a ClientProfile for CSI volumes in the group. The operator adopts an existing group, such as `csi`. If you delete the object, the operator removes the group from the file system. The group `csi` is kept, because it belongs to the CephFilesystem. The deletion waits while the group contains subvolumes, or while PersistentVolumes use its `clusterID`. If you set the annotation `rook.io/force-deletion: "true"`, the operator deletes the subvolumes too, with their snapshots.',
  crd: async () => (await import("../../api/ceph-filesystem-subvolume-group/schema.ts")).groupCrd,
  reasons: groupReasons,
  isDependent: true,
  reads: [],
  // a pass sets the pins, and makes the mgr a client of the file system
  longIntervalMs: 3_600_000,
  moreTriggers: groupTriggers,
  problems: groupProblems,
  reconcile: reconcileGroup,
  pools: poolsOfGroup,
  dependents: profileUsers,
  remove: removeGroup,
  external: {
    reconcile: referToGroup,
    remove: (world, act) => removeProfile(world, act).then(() => done),
  },
});
