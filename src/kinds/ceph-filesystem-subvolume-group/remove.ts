import { CephFilesystemSubVolumeGroup, groupNameOf } from "../../api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import {
  csiGroup,
  removeSubvolume,
  removeSubvolumeGroup,
  removeSubvolumeSnapshot,
  resizeSubvolumeGroup,
  subvolumeSnapshots,
  subvolumes,
} from "../../ceph/commands/subvolume-groups.ts";
import { defineKind } from "../../kube/object.ts";
import type { ChildReason, Dependents } from "../../reconcile/child-kind.ts";
import { isForced } from "../../reconcile/is-forced.ts";
import { done, recheckDelay, type StepOutcome, waiting } from "../../reconcile/outcome.ts";
import { explainGroup, type GroupFact } from "./explain.ts";
import { look, type Pass } from "./observe.ts";
import { removeProfile } from "./profile.ts";
import type { GroupReason } from "./reasons.ts";

/** Kinds do not import each other: this definition is only for checking whether the CephFilesystem exists. */
const Filesystem = defineKind({ apiVersion: "ceph.rook.io/v1", kind: "CephFilesystem", plural: "cephfilesystems", namespaced: true });

/** Number of subvolumes to delete in one pass: each one takes the mgr a moment. */
const atOnce = 50;

/** The subvolumes in the group; empty if another object manages the same group, or if they may be deleted with it. */
export async function groupDependents(pass: Pass): Promise<readonly Dependents[]> {
  const { ceph, object } = pass;
  const view = await look(pass);
  if (isForced(object) || view.state !== "served" || view.group === undefined || (await isSharedBy(pass))) return [];
  const name = groupNameOf(object);
  const inside = await subvolumes(ceph, object.spec.filesystemName, name);
  return inside.length === 0 ? [] : [{ what: `subvolumes in group ${name}`, count: inside.length, names: inside }];
}

/** Removes the group from the file system, then its ClientProfile. Both stay if another object manages the group. */
export async function removeGroup(pass: Pass): Promise<StepOutcome<ChildReason<GroupReason>>> {
  if (await isSharedBy(pass)) return done;
  const outcome = await removeFromCeph(pass);
  if (outcome.state === "done") await removeProfile(pass);
  return outcome;
}

/**
 * Removes the group from the file system. Ceph refuses that while the group is not empty; with forced deletion, its contents are deleted
 * first. The group csi belongs to the CephFilesystem and only loses its quota. If no MDS serves the file system, and its CephFilesystem is
 * being deleted or does not exist, the group stays: the deletion of the file system checks its contents.
 */
async function removeFromCeph(pass: Pass): Promise<StepOutcome<ChildReason<GroupReason>>> {
  const { ceph, deps, object, namespace, now } = pass;
  const { filesystemName } = object.spec;
  const name = groupNameOf(object);
  const say = (fact: GroupFact) => explainGroup({ group: name, filesystem: filesystemName }, fact);
  const view = await look(pass);
  if (view.state === "missing") return done;
  if (view.state === "unserved") {
    const filesystem = await deps.live.get(Filesystem, { namespace, name: filesystemName });
    if (filesystem === undefined || filesystem.metadata.deletionTimestamp !== undefined) return done;
    const since = Date.parse(object.metadata.deletionTimestamp ?? "");
    return waiting("FilesystemNotServed", say({ type: "contentsUnknown", why: view.why }), recheckDelay(since, now));
  }
  if (view.group === undefined) return done;
  try {
    if (isForced(object)) {
      const left = await empty(pass, name);
      if (left > 0) return waiting("Deleting", say({ type: "emptying", left }), 200);
    }
    if (name !== csiGroup) await removeSubvolumeGroup(ceph, filesystemName, name);
    else if (view.group.bytes_quota !== "infinite") await resizeSubvolumeGroup(ceph, filesystemName, name, "infinite");
    return done;
  } catch (error) {
    // new subvolumes, snapshots of deleted ones, or a subvolume that is being cloned
    if (!isCephError(error, "ENOTEMPTY", "EAGAIN")) throw error;
    return waiting("ObjectHasDependents", say({ type: "removing", words: error.message }), 10_000);
  }
}

/** Deletes subvolumes of the group with their snapshots. Returns how many are left. */
async function empty({ ceph, object }: Pass, group: string): Promise<number> {
  const { filesystemName } = object.spec;
  const inside = await subvolumes(ceph, filesystemName, group);
  for (const subvolume of inside.slice(0, atOnce)) {
    for (const snapshot of await subvolumeSnapshots(ceph, filesystemName, group, subvolume))
      await removeSubvolumeSnapshot(ceph, filesystemName, group, subvolume, snapshot);
    await removeSubvolume(ceph, filesystemName, group, subvolume);
  }
  return Math.max(inside.length - atOnce, 0);
}

/** Whether another object manages the same group and is not being deleted. */
async function isSharedBy({ deps, object, namespace }: Pass): Promise<boolean> {
  const all = await deps.live.list(CephFilesystemSubVolumeGroup, { namespace });
  return all.some(
    (other) =>
      other.metadata.uid !== object.metadata.uid &&
      other.metadata.deletionTimestamp === undefined &&
      other.spec.filesystemName === object.spec.filesystemName &&
      groupNameOf(other) === groupNameOf(object),
  );
}
