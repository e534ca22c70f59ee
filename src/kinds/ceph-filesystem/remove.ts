import { type CephFilesystem, dataPoolsOf, nameOf } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { CephFilesystemSubVolumeGroup } from "../../api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { configDump } from "../../ceph/commands/config.ts";
import { type Filesystem, failFilesystem, filesystemIn, fsDump, removeFilesystem, wasServed } from "../../ceph/commands/fs.ts";
import { poolDetails } from "../../ceph/commands/pool.ts";
import { isKubeError } from "../../kube/index.ts";
import { removePool } from "../../pools/remove-pool.ts";
import type { ChildReason } from "../../reconcile/child-kind.ts";
import type { Dependents } from "../../reconcile/dependents.ts";
import { isForced } from "../../reconcile/is-forced.ts";
import { blocked, done, type StepOutcome, waiting } from "../../reconcile/outcome.ts";
import type { Act } from "../../reconcile/pass.ts";
import { contentsOf, filesIn } from "./contents.ts";
import { explainFilesystem } from "./explain.ts";
import { ensureMdss } from "./mdss.ts";
import { disableMirroring } from "./mirroring.ts";
import { look, type World } from "./observe.ts";
import { poolsToRemove } from "./own-pools.ts";
import type { FilesystemReason } from "./reasons.ts";
import { isBeingRemoved, markRemoval } from "./removal-mark.ts";
import { mdssLeft, removeMds } from "./remove-mdss.ts";

type Outcome = StepOutcome<ChildReason<FilesystemReason>>;

/** What still uses the file system: CephFilesystemSubVolumeGroups, and subvolumes and files unless they may be deleted with it. */
export async function filesystemDependents(world: World, act: Act): Promise<readonly Dependents[]> {
  const groups = await groupObjects(world, act);
  const filesystem = filesystemIn(await fsDump(act.ceph), nameOf(world.object));
  const isKept = outlives(world.object);
  const isAsked = filesystem !== undefined && !isKept && !(await mayGo(world, act, filesystem));
  const inside = isAsked ? await contentsOf(world, act, filesystem) : undefined;
  return [
    ...(groups.length === 0 ? [] : [{ what: CephFilesystemSubVolumeGroup.kind, count: groups.length, names: groups }]),
    ...(inside?.state === "known" ? inside.found : []),
  ];
}

/** Whether the contents need no check: the user forces the deletion, or an earlier pass has checked them. */
async function mayGo(world: World, act: Act, filesystem: Filesystem): Promise<boolean> {
  return isForced(world.object) || (await isBeingRemoved(world, act, filesystem));
}

async function groupObjects({ namespace, name }: World, { live }: Act): Promise<string[]> {
  try {
    const all = await live.list(CephFilesystemSubVolumeGroup, { namespace });
    return all.filter(({ spec }) => spec.filesystemName === name).map(({ metadata }) => metadata.name ?? "");
  } catch (error) {
    // the CRD is not installed
    if (isKubeError(error, "notFound")) return [];
    throw error;
  }
}

/**
 * Removes the file system with its pools from Ceph, except what the spec preserves, and removes its MDSs. A preserved file system only
 * loses its MDSs: the next CephFilesystem with its name serves it again.
 */
export async function removeFilesystemOf(world: World, act: Act): Promise<Outcome> {
  const { object } = world;
  const { ceph } = act;
  const name = nameOf(object);
  const isKept = outlives(object);
  const filesystem = filesystemIn(await fsDump(ceph), name);
  if (filesystem !== undefined && !isKept) {
    if (!(await mayGo(world, act, filesystem))) {
      const inside = await contentsOf(world, act, filesystem);
      if (inside.state === "unknown") return unknown(world, act, inside.why);
      if (inside.found.length > 0) return waiting("ObjectHasDependents", explainFilesystem(object, { type: "subvolumesCame" }), 1000);
    }
    await markRemoval(world, act);
    await disableMirroring(world, act, filesystem);
    if (filesystem.mdsmap.flags_state.joinable || Object.keys(filesystem.mdsmap.info).length > 0) await failFilesystem(ceph, name);
    try {
      await removeFilesystem(ceph, name);
    } catch (error) {
      if (!isCephError(error, "EINVAL")) throw error;
      return waiting("Deleting", explainFilesystem(object, { type: "removing", words: error.message }), 1000);
    }
  }
  if (!isKept && object.spec.preservePoolsOnDelete !== true) {
    const outcome = await removePools(world, act, isForced(object) || (filesystem !== undefined && wasServed(filesystem.mdsmap)));
    if (outcome.state !== "done") return outcome;
  }
  const config = await configDump(ceph);
  const left = await mdssLeft(world, act, config);
  const gone = await Promise.all(left.map((mds) => removeMds(world, act, mds, config)));
  const staying = left.filter((_, index) => gone[index] !== true);
  return staying.length === 0 ? done : waiting("Deleting", explainFilesystem(object, { type: "endingMdss", mdss: staying }), 1000);
}

/** Removes the pools. Unless `isChecked`, no MDS could be asked, and they may have the files of an earlier file system. */
async function removePools({ object, ceph: { status } }: World, { ceph }: Act, isChecked: boolean): Promise<Outcome> {
  const all = await poolDetails(ceph);
  const pools = poolsToRemove(object, all, await fsDump(ceph));
  const withFiles = all.filter((each) => pools.includes(each.pool_name) && each.application_metadata["cephfs"]?.["data"] !== undefined);
  const inside = await filesIn({ ceph, status }, isChecked ? [] : withFiles);
  if (inside.state === "unknown")
    return blocked("SubvolumesUnknown", explainFilesystem(object, { type: "contentsUnknown", why: inside.why, more: undefined }), 5000);
  if (inside.found.length > 0)
    return blocked("ObjectHasDependents", explainFilesystem(object, { type: "filesLeft", found: inside.found }), 5000);
  for (const pool of pools) {
    const outcome = await removePool(ceph, pool);
    if (outcome.state !== "done") return outcome;
  }
  return done;
}

/** Ceph cannot list the contents: the operator keeps the MDSs running, so that Ceph can list them later. */
async function unknown(world: World, act: Act, why: string): Promise<Outcome> {
  const { outcome } = await ensureMdss(world, act, await look(world, act));
  const more = "message" in outcome ? outcome.message : undefined;
  return blocked("SubvolumesUnknown", explainFilesystem(world.object, { type: "contentsUnknown", why, more }), 5000);
}

/**
 * Whether the file system stays in Ceph when the CephFilesystem is deleted: the spec asks for that, or it has no data pools, so that the
 * operator adopted an existing file system. Rook does the same.
 */
export function outlives(filesystem: CephFilesystem): boolean {
  return filesystem.spec.preserveFilesystemOnDelete === true || dataPoolsOf(filesystem).length === 0;
}
