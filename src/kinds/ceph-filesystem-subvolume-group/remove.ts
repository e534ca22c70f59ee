import { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";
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
import type { ChildReason } from "../../reconcile/child-kind.ts";
import type { Dependents } from "../../reconcile/dependents.ts";
import { isForced } from "../../reconcile/is-forced.ts";
import { done, recheckDelay, type StepOutcome, waiting } from "../../reconcile/outcome.ts";
import type { Act } from "../../reconcile/pass.ts";
import { explainGroup, type GroupFact } from "./explain.ts";
import { look, type World } from "./observe.ts";
import { removeProfile } from "./profile.ts";
import type { GroupReason } from "./reasons.ts";

/** Number of subvolumes to delete in one pass: each one takes the mgr a moment. */
const atOnce = 50;

/** The subvolumes in the group; empty if another object manages the same group, or if they may be deleted with it. */
export async function groupDependents(world: World, act: Act): Promise<readonly Dependents[]> {
  const { object } = world;
  const { ceph } = act;
  const view = await look(world, act);
  if (isForced(object) || view.state !== "served" || view.group === undefined || (await isSharedBy(world, act))) return [];
  const name = groupNameOf(object);
  const inside = await subvolumes(ceph, object.spec.filesystemName, name);
  return inside.length === 0 ? [] : [{ what: `subvolumes in group ${name}`, count: inside.length, names: inside }];
}

/** Removes the group from the file system, then its ClientProfile. Both stay if another object manages the group. */
export async function removeGroup(world: World, act: Act): Promise<StepOutcome<ChildReason<GroupReason>>> {
  if (await isSharedBy(world, act)) return done;
  const outcome = await removeFromCeph(world, act);
  if (outcome.state === "done") await removeProfile(world, act);
  return outcome;
}

/**
 * Removes the group from the file system. Ceph refuses that while the group is not empty; with forced deletion, its contents are deleted
 * first. The group csi belongs to the CephFilesystem and only loses its quota. If no MDS serves the file system, and its CephFilesystem is
 * being deleted or does not exist, the group stays: the deletion of the file system checks its contents.
 */
async function removeFromCeph(world: World, act: Act): Promise<StepOutcome<ChildReason<GroupReason>>> {
  const { object, namespace, now } = world;
  const { ceph, live } = act;
  const { filesystemName } = object.spec;
  const name = groupNameOf(object);
  const say = (fact: GroupFact) => explainGroup({ group: name, filesystem: filesystemName }, fact);
  const view = await look(world, act);
  if (view.state === "missing") return done;
  if (view.state === "unserved") {
    const filesystem = await live.get(CephFilesystem, { namespace, name: filesystemName });
    if (filesystem === undefined || filesystem.metadata.deletionTimestamp !== undefined) return done;
    const since = Date.parse(object.metadata.deletionTimestamp ?? "");
    return waiting("FilesystemNotServed", say({ type: "contentsUnknown", why: view.why }), recheckDelay(since, now));
  }
  if (view.group === undefined) return done;
  try {
    if (isForced(object)) {
      const left = await empty(world, act, name);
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
async function empty({ object }: World, { ceph }: Act, group: string): Promise<number> {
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
async function isSharedBy({ object, namespace }: World, { live }: Act): Promise<boolean> {
  const all = await live.list(CephFilesystemSubVolumeGroup, { namespace });
  return all.some(
    (other) =>
      other.metadata.uid !== object.metadata.uid &&
      other.metadata.deletionTimestamp === undefined &&
      other.spec.filesystemName === object.spec.filesystemName &&
      groupNameOf(other) === groupNameOf(object),
  );
}
