import { nameOf } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { groupProblems } from "../../api/ceph-filesystem-subvolume-group/problems.ts";
import {
  CephFilesystemSubVolumeGroup,
  groupNameOf,
} from "../../api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import {
  createSubvolumeGroup,
  csiGroup,
  subvolumeGroups,
} from "../../ceph/commands/subvolume-groups.ts";
import { doNotReconcileLabel } from "../../daemons/labels.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { done, recheck, unsure, waiting } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import type { StepResult } from "../../reconciler/pass/steps.ts";
import { explainFilesystem } from "./explain.ts";
import type { World } from "./observe.ts";
import type { FilesystemReason } from "./reasons.ts";

/**
 * Creates the subvolume group for the volumes of the CSI driver. Without the mgr module volumes
 * neither the group nor volumes can exist. The file system works anyway, so that is only reported,
 * and a missing mgr leaves Ready as it is.
 *
 * Each question about groups makes the mgr a client of the file system for a minute, and a new MDS
 * waits for every client, also for a mgr on a dead node. So this step asks nothing if a
 * CephFilesystemSubVolumeGroup manages the group.
 */
export async function ensureCsiGroup(
  world: World,
  act: Act,
): Promise<StepResult<never, FilesystemReason>> {
  const { object } = world;
  const { ceph } = act;
  const name = nameOf(object);
  const groups = await act.kube.list(CephFilesystemSubVolumeGroup, { namespace: world.namespace });
  if (groups.some((group) => managesCsiGroup(group, name))) return { outcome: done };
  const later = (why: string) => ({
    outcome: unsure<FilesystemReason>(
      waiting(
        "MakingCsiGroup",
        explainFilesystem(object, { type: "csiGroupLater", why }),
        recheck.settling,
      ),
    ),
  });
  if (!world.ceph.status.mgrmap.available) return later("no mgr is active");
  try {
    if (!(await subvolumeGroups(ceph, name)).includes(csiGroup))
      await createSubvolumeGroup(ceph, name, csiGroup);
    return { outcome: done };
  } catch (error) {
    if (isCephError(error, "EINVAL"))
      return {
        outcome: done,
        findings: [
          asRemark(explainFilesystem(object, { type: "csiGroupRefused", words: error.message })),
        ],
      };
    if (isCephError(error, "timedOut", "EAGAIN", "ENOENT", "EIO")) return later(error.message);
    throw error;
  }
}

/** Whether the passes over this object create the group `csi` of the file system. */
function managesCsiGroup(group: CephFilesystemSubVolumeGroup, filesystem: string): boolean {
  const { metadata, spec } = group;
  const isReconciled =
    metadata.deletionTimestamp === undefined &&
    metadata.labels?.[doNotReconcileLabel] === undefined &&
    groupProblems(group).length === 0;
  return spec.filesystemName === filesystem && groupNameOf(group) === csiGroup && isReconciled;
}
