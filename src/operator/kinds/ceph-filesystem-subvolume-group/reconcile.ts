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
} from "../../ceph/commands/subvolume-groups.ts";
import { mayHaveProfile } from "../../csi/configure/ensure-client-profile.ts";
import type { OwnStatus } from "../../reconciler/child-work.ts";
import { olderOf } from "../../reconciler/older-of.ts";
import {
  blocked,
  done,
  recheck,
  recheckDelay,
  type StepOutcome,
  unsure,
  waiting,
} from "../../reconciler/pass/outcome.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import { isDone, type StepResult, type Steps } from "../../reconciler/pass/steps.ts";
import { wasReady } from "../../reconciler/status/report.ts";
import { explainGroup, type GroupFact } from "./explain.ts";
import { fullNameOf, look, type World } from "./observe.ts";
import { ensureProfile } from "./profile.ts";
import type { GroupReason } from "./reasons.ts";

type Outcome = StepOutcome<GroupReason>;

/** Finds the group's MDS pinning, if it is known. */
type Result = StepResult<string, GroupReason>;

/**
 * Runs all steps in order: the group, its quota, its MDS pinning, and its ClientProfile for the CSI
 * drivers.
 */
export async function reconcileGroup(
  world: World,
  act: Act,
  { run, report }: Steps<GroupReason>,
): Promise<OwnStatus<CephFilesystemSubVolumeGroup>> {
  const { object, namespace } = world;
  const clusterID = clusterIdOf(object);
  const older = olderOf(
    object,
    await act.kube.list(CephFilesystemSubVolumeGroup, { namespace }),
    fullNameOf,
  );
  if (older !== undefined) {
    report(groupTaken(object, older));
    return { info: { clusterID } };
  }
  const group = await run("subvolume group", () => ensureGroup(world, act));
  // without an answer, the group may exist in another pool than the spec names
  const mayBeElsewhere = Boolean(object.spec.dataPoolName) && !isDone(group);
  if (!mayBeElsewhere && mayHaveProfile(group.outcome, { clusterID, namespace }))
    await run("client profile", () => ensureProfile(world, act));
  return { info: { clusterID, ...(group.found === undefined ? {} : { pinning: group.found }) } };
}

/**
 * In an external cluster the group is its admin's, and the imported key may not even read it: only
 * the ClientProfile is left.
 */
export async function referToGroup(
  world: World,
  act: Act,
  { run }: Steps<GroupReason>,
): Promise<OwnStatus<CephFilesystemSubVolumeGroup>> {
  await run("client profile", () => ensureProfile(world, act));
  return { info: { clusterID: clusterIdOf(world.object) } };
}

/** Two objects for one group would overwrite each other's quota and pinning again and again. */
function groupTaken(
  object: CephFilesystemSubVolumeGroup,
  { metadata }: CephFilesystemSubVolumeGroup,
): Outcome {
  return blocked(
    "GroupTaken",
    explainGroup(
      { group: groupNameOf(object), filesystem: object.spec.filesystemName },
      { type: "taken", other: metadata.name, since: metadata.creationTimestamp },
    ),
    recheck.repair,
  );
}

async function ensureGroup(world: World, act: Act): Promise<Outcome | Result> {
  const { object, now } = world;
  const { filesystemName } = object.spec;
  const say = (fact: GroupFact) =>
    explainGroup({ group: groupNameOf(object), filesystem: filesystemName }, fact);
  const later = recheckDelay(Date.parse(object.metadata.creationTimestamp), now);
  const view = await look(world, act);
  switch (view.state) {
    case "missing":
      return waiting("FilesystemMissing", say({ type: "filesystemMissing" }), later);
    case "unserved": {
      const wait = waiting("FilesystemNotServed", say({ type: "unserved", why: view.why }), later);
      // clients need no mgr
      return view.lacks === "mgr" ? unsure(wait) : wait;
    }
    case "served":
      try {
        const conflict =
          view.group === undefined ? await make(world, act) : await adjust(world, act, view.group);
        return conflict === undefined
          ? { outcome: done, found: await ensurePins(world, act) }
          : conflict;
      } catch (error) {
        // a mgr that does not know the file system yet reports that it does not exist
        if (isCephError(error, "ENOENT", "EAGAIN", "timedOut")) {
          const wait = waiting(
            "MakingGroup",
            say({ type: "making", words: error.message }),
            recheck.settling,
          );
          return view.group === undefined ? wait : unsure(wait);
        }
        if (isCephError(error, "EINVAL", "ERANGE"))
          return blocked(
            "GroupRefused",
            say({ type: "refused", words: error.message }),
            recheck.refusal,
          );
        throw error;
      }
  }
}

async function make({ object }: World, { ceph }: Act): Promise<undefined> {
  const { filesystemName, dataPoolName } = object.spec;
  const quota = quotaOf(object);
  await createSubvolumeGroup(ceph, filesystemName, groupNameOf(object), {
    ...(quota === "infinite" ? {} : { size: quota }),
    ...(dataPoolName === undefined || dataPoolName === "" ? {} : { pool_layout: dataPoolName }),
  });
}

/**
 * Updates an existing group. Its files are never moved, and its quota is never set below its
 * current size. Returns an outcome if the group is in another pool than the spec asks for.
 */
async function adjust(
  { object }: World,
  { ceph, record }: Act,
  found: SubvolumeGroup,
): Promise<Outcome | undefined> {
  const { filesystemName, dataPoolName } = object.spec;
  const name = groupNameOf(object);
  if (dataPoolName !== undefined && dataPoolName !== "" && found.data_pool !== dataPoolName) {
    const message = explainGroup(
      { group: name, filesystem: filesystemName },
      { type: "otherPool", is: found.data_pool, asked: dataPoolName },
    );
    return blocked("GroupConflict", message, recheck.refusal);
  }
  const quota = quotaOf(object);
  // the event comes first, because nothing else keeps the former value
  if (quota === "infinite" && found.bytes_quota !== "infinite") {
    const message = explainGroup(
      { group: name, filesystem: filesystemName },
      { type: "quotaRemoved", bytes: found.bytes_quota },
    );
    record({ type: "Warning", reason: "SettingRemoved", message });
  }
  if (found.bytes_quota !== quota)
    await resizeSubvolumeGroup(ceph, filesystemName, name, quota, { noShrink: true });
  return undefined;
}

/**
 * Sets all pins, because Ceph keeps a former one next to a new one of another type. Only a mount
 * could read them first. A mount that is killed leaves a session, for which the next MDS waits.
 */
async function ensurePins({ object }: World, { ceph }: Act): Promise<string> {
  const { filesystemName } = object.spec;
  const name = groupNameOf(object);
  const wanted = pinsOf(object);
  const options = { isRepeated: wasReady(object) };
  for (const type of ["export", "distributed", "random"] as const)
    await pinSubvolumeGroup(ceph, filesystemName, name, { type, setting: wanted[type] }, options);
  return sayPins(wanted);
}
