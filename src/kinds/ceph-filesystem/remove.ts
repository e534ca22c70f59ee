import { type CephFilesystem, dataPoolsOf, nameOf } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { configDump } from "../../ceph/commands/config.ts";
import { type Filesystem, failFilesystem, filesystemIn, fsDump, removeFilesystem } from "../../ceph/commands/fs.ts";
import { poolDetails } from "../../ceph/commands/pool.ts";
import { isKubeError } from "../../kube/kube-error.ts";
import { defineKind, type KubeObject } from "../../kube/object.ts";
import { removePool } from "../../pools/remove-pool.ts";
import type { ChildReason, Dependents } from "../../reconcile/child-kind.ts";
import { isForced } from "../../reconcile/is-forced.ts";
import { blocked, done, type StepOutcome, waiting } from "../../reconcile/outcome.ts";
import { contentsOf } from "./contents.ts";
import { explainFilesystem } from "./explain.ts";
import { isAsSeen } from "./is-as-seen.ts";
import { mdss } from "./mdss.ts";
import { look, type Pass } from "./observe.ts";
import { poolsToRemove } from "./own-pools.ts";
import type { FilesystemReason } from "./reasons.ts";
import { isBeingRemoved, markRemoval } from "./removal-mark.ts";
import { mdssLeft, removeMds } from "./remove-mdss.ts";

type Outcome = StepOutcome<ChildReason<FilesystemReason>>;

/** Kinds do not import each other: this definition contains only the fields that are needed here. */
const SubvolumeGroup = defineKind<KubeObject & { spec: { filesystemName: string } }>({
  apiVersion: "ceph.rook.io/v1",
  kind: "CephFilesystemSubVolumeGroup",
  plural: "cephfilesystemsubvolumegroups",
  namespaced: true,
});

/** What still uses the file system: CephFilesystemSubVolumeGroups, and subvolumes and files unless they may be deleted with it. */
export async function filesystemDependents(pass: Pass): Promise<readonly Dependents[]> {
  const groups = await groupObjects(pass);
  const filesystem = filesystemIn(await fsDump(pass.ceph), nameOf(pass.object));
  const isKept = outlives(pass.object);
  const isAsked = filesystem !== undefined && !isKept && !(await mayGo(pass, filesystem));
  const inside = isAsked ? await contentsOf(pass, filesystem) : undefined;
  return [
    ...(groups.length === 0 ? [] : [{ what: SubvolumeGroup.kind, count: groups.length, names: groups }]),
    ...(inside?.state === "known" ? inside.found : []),
  ];
}

/** Whether the contents need no check: the user forces the deletion, or an earlier pass has checked them. */
async function mayGo(pass: Pass, filesystem: Filesystem): Promise<boolean> {
  return isForced(pass.object) || (await isBeingRemoved(pass, filesystem));
}

async function groupObjects({ deps, namespace, name }: Pass): Promise<string[]> {
  try {
    const all = await deps.live.list(SubvolumeGroup, { namespace });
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
export async function removeFilesystemOf(pass: Pass): Promise<Outcome> {
  const { ceph, object } = pass;
  const name = nameOf(object);
  const isKept = outlives(object);
  const filesystem = filesystemIn(await fsDump(ceph), name);
  if (filesystem !== undefined && !isKept) {
    if (!(await mayGo(pass, filesystem))) {
      const inside = await contentsOf(pass, filesystem);
      if (inside.state === "unknown") return unknown(pass, inside.why);
      if (inside.found.length > 0) return waiting("ObjectHasDependents", explainFilesystem(object, { type: "subvolumesCame" }), 1000);
    }
    await markRemoval(pass);
    if (filesystem.mdsmap.flags_state.joinable || Object.keys(filesystem.mdsmap.info).length > 0) await failFilesystem(ceph, name);
    try {
      await removeFilesystem(ceph, name);
    } catch (error) {
      if (!isCephError(error, "EINVAL")) throw error;
      return waiting("Deleting", explainFilesystem(object, { type: "removing", words: error.message }), 1000);
    }
  }
  if (!isKept && object.spec.preservePoolsOnDelete !== true)
    for (const pool of poolsToRemove(object, await poolDetails(ceph), await fsDump(ceph))) {
      const outcome = await removePool(ceph, pool);
      if (outcome.state !== "done") return outcome;
    }
  const config = await configDump(ceph);
  const left = await mdssLeft(pass, config);
  const gone = await Promise.all(left.map((mds) => removeMds(pass, mds, config)));
  const staying = left.filter((_, index) => gone[index] !== true);
  return staying.length === 0 ? done : waiting("Deleting", explainFilesystem(object, { type: "endingMdss", mdss: staying }), 1000);
}

/** Ceph cannot list the contents: the operator keeps the MDSs running, so that Ceph can list them later. */
async function unknown(pass: Pass, why: string): Promise<Outcome> {
  const view = await look(pass);
  const { outcome } = await mdss(pass, view, () => isAsSeen(pass, view));
  const more = "message" in outcome ? outcome.message : undefined;
  return blocked("SubvolumesUnknown", explainFilesystem(pass.object, { type: "contentsUnknown", why, more }), 5000);
}

/**
 * Whether the file system stays in Ceph when the CephFilesystem is deleted: the spec asks for that, or it has no data pools, so that the
 * operator adopted an existing file system. Rook does the same.
 */
export function outlives(filesystem: CephFilesystem): boolean {
  return filesystem.spec.preserveFilesystemOnDelete === true || dataPoolsOf(filesystem).length === 0;
}
