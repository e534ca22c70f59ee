import { profileReasons } from "../../csi/configure/reasons.ts";
import { healthReasons } from "../../reconciler/health/reasons.ts";
import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";

/** Reasons of a CephFilesystemSubVolumeGroup's conditions, in addition to those of every kind. */
export const groupReasons = {
  ...profileReasons,
  FilesystemMissing: {
    meaning: "the file system `filesystemName` does not exist in Ceph",
    helps:
      "create a CephFilesystem with the name in `filesystemName`. The operator creates the group as soon as an MDS serves the file system",
  },
  FilesystemNotServed: {
    meaning:
      "the operator cannot inspect or create subvolume groups. Either no MDS serves the file system, or the mgr module `volumes` does not respond",
    helps:
      "run `kubectl describe cephfilesystem` to see what the file system is waiting for. The operator continues by itself when the file system is available",
  },
  MakingGroup: {
    meaning: "the operator is creating the group, or changing its MDS pinning",
    helps: "–",
  },
  GroupTaken: {
    meaning:
      "an older CephFilesystemSubVolumeGroup already manages the same group. Two objects for one group would overwrite each other's settings again and again",
    helps: "delete one of the two objects. The group is kept as long as the other object exists",
  },
  GroupConflict: {
    meaning:
      "the group already exists, and stores its files in a different pool than `dataPoolName`. Ceph cannot change the pool of a group",
    helps: "set `dataPoolName` to the pool in the message, or create a group with another name",
  },
  GroupRefused: {
    meaning:
      "Ceph rejects a setting, such as a quota below the group's current size, or a pool that does not belong to the file system",
    helps: "correct the spec; the message contains Ceph's error",
  },
  ...healthReasons,
} as const satisfies Meanings;

export type GroupReason = ChildReason<keyof typeof groupReasons>;
