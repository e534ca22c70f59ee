import {
  CephFilesystemSubVolumeGroup,
  clusterIdOf,
  groupNameOf,
  pinsOf,
  quotaOf,
  sayPins,
} from "../../api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import {
  createSubvolumeGroup,
  pinSubvolumeGroup,
  resizeSubvolumeGroup,
  type SubvolumeGroup,
  subvolumeGroupPins,
} from "../../ceph/commands/subvolume-groups.ts";
import type { ChildFindings } from "../../reconcile/child-kind.ts";
import { olderOf } from "../../reconcile/older-of.ts";
import { blocked, done, recheckDelay, type StepOutcome, waiting } from "../../reconcile/outcome.ts";
import { explainGroup, type GroupFact } from "./explain.ts";
import { look, type Pass } from "./observe.ts";
import { ensureProfile } from "./profile.ts";
import type { GroupReason } from "./reasons.ts";

type Outcome = StepOutcome<GroupReason>;
type Findings = ChildFindings<NonNullable<CephFilesystemSubVolumeGroup["status"]>>;

/** The group as the status reports it. */
interface Result {
  readonly outcome: Outcome;
  /** Its MDS pinning; undefined if unknown. */
  readonly pinning: string | undefined;
}

/** Runs all steps in order: the group, its quota, its MDS pinning, and its ClientProfile for the CSI drivers. */
export async function reconcileGroup(pass: Pass): Promise<Findings> {
  const { deps, object, namespace } = pass;
  const older = olderOf(object, await deps.kube.list(CephFilesystemSubVolumeGroup, { namespace }), fullNameOf);
  const { outcome, pinning } = older === undefined ? await ensureGroup(pass) : { outcome: groupTaken(object, older), pinning: undefined };
  const profile = outcome.state === "done" ? await ensureProfile(pass) : undefined;
  return {
    outcomes: [outcome, ...(profile === undefined ? [] : [profile.outcome])],
    status: { info: { clusterID: clusterIdOf(object), ...(pinning === undefined ? {} : { pinning }) } },
    remarks: profile?.remarks ?? [],
  };
}

const fullNameOf = (object: CephFilesystemSubVolumeGroup) => `${object.spec.filesystemName}/${groupNameOf(object)}`;

/** Two objects for one group would overwrite each other's quota and pinning again and again. */
function groupTaken(object: CephFilesystemSubVolumeGroup, { metadata }: CephFilesystemSubVolumeGroup): Outcome {
  return blocked(
    "GroupTaken",
    explainGroup(
      { group: groupNameOf(object), filesystem: object.spec.filesystemName },
      { type: "taken", other: metadata.name ?? "", since: metadata.creationTimestamp },
    ),
    10_000,
  );
}

async function ensureGroup(pass: Pass): Promise<Result> {
  const { object, now } = pass;
  const { filesystemName } = object.spec;
  const say = (fact: GroupFact) => explainGroup({ group: groupNameOf(object), filesystem: filesystemName }, fact);
  const unpinned = (outcome: Outcome): Result => ({ outcome, pinning: undefined });
  const later = recheckDelay(Date.parse(object.metadata.creationTimestamp ?? ""), now);
  const view = await look(pass);
  switch (view.state) {
    case "missing":
      return unpinned(waiting("FilesystemMissing", say({ type: "filesystemMissing" }), later));
    case "unserved":
      return unpinned(waiting("FilesystemNotServed", say({ type: "unserved", why: view.why }), later));
    case "served":
      try {
        const conflict = view.group === undefined ? await make(pass) : await adjust(pass, view.group);
        return conflict === undefined ? { outcome: done, pinning: await ensurePins(pass) } : unpinned(conflict);
      } catch (error) {
        // a mgr that does not know the file system yet reports that it does not exist
        if (isCephError(error, "ENOENT", "EAGAIN", "timedOut"))
          return unpinned(waiting("MakingGroup", say({ type: "making", words: error.message }), 2000));
        if (isCephError(error, "EINVAL", "ERANGE"))
          return unpinned(blocked("GroupRefused", say({ type: "refused", words: error.message }), 30_000));
        throw error;
      }
  }
}

async function make({ ceph, object }: Pass): Promise<undefined> {
  const { filesystemName, dataPoolName } = object.spec;
  const quota = quotaOf(object);
  await createSubvolumeGroup(ceph, filesystemName, groupNameOf(object), {
    ...(quota === "infinite" ? {} : { size: quota }),
    ...(dataPoolName === undefined || dataPoolName === "" ? {} : { pool_layout: dataPoolName }),
  });
}

/**
 * Updates an existing group. Its files are never moved, and its quota is never set below its current size. Returns an outcome if the group is
 * in another pool than the spec asks for.
 */
async function adjust({ ceph, object }: Pass, found: SubvolumeGroup): Promise<Outcome | undefined> {
  const { filesystemName, dataPoolName } = object.spec;
  const name = groupNameOf(object);
  if (dataPoolName !== undefined && dataPoolName !== "" && found.data_pool !== dataPoolName) {
    const message = explainGroup(
      { group: name, filesystem: filesystemName },
      { type: "otherPool", is: found.data_pool, asked: dataPoolName },
    );
    return blocked("GroupConflict", message, 30_000);
  }
  const quota = quotaOf(object);
  if (found.bytes_quota !== quota) await resizeSubvolumeGroup(ceph, filesystemName, name, quota, { noShrink: true });
  return undefined;
}

/** Sets each pin that differs: Ceph keeps a former one next to a new one of another type. */
async function ensurePins({ ceph, object }: Pass): Promise<string> {
  const { filesystemName } = object.spec;
  const name = groupNameOf(object);
  const wanted = pinsOf(object);
  const found = await subvolumeGroupPins(ceph, filesystemName, name);
  for (const type of ["export", "distributed", "random"] as const)
    if (found[type] !== wanted[type]) await pinSubvolumeGroup(ceph, filesystemName, name, { type, setting: wanted[type] });
  return sayPins(wanted);
}
