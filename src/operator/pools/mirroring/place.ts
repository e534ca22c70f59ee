import {
  isSameSchedule,
  mirrorScheduleOf,
  type ScheduleSpec,
  statusCheckOf,
} from "../../api/shared/mirror-settings.ts";
import type { MirrorStatus } from "../../api/shared/mirror-status-schema.ts";
import type { PoolSpec } from "../../api/shared/pool-spec.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import type { RbdPlace } from "../../ceph/commands/rbd.ts";
import {
  addMirrorSchedule,
  type MirrorInfo,
  type MirrorSchedule,
  mirrorCopies,
  mirrorSchedules,
  poolReports,
  removeMirrorSchedule,
} from "../../ceph/commands/rbd-mirror.ts";
import { type Evidence, gate, type Permission } from "../../reconciler/deletion/gate.ts";
import { asRemark, asWarning } from "../../reconciler/pass/findings.ts";
import {
  blocked,
  done,
  doneUntil,
  recheck,
  type StepOutcome,
  unsure,
  waiting,
} from "../../reconciler/pass/outcome.ts";
import type { Act, ChildWorld } from "../../reconciler/pass/pass.ts";
import type { StepResult } from "../../reconciler/pass/steps.ts";
import { explainMirroring, type MirroringFact, warnOfTrouble } from "./explain.ts";
import { agesOf, mirrorStatusOf } from "./summary.ts";
import { acceptsTrouble, isUnwell, mirroringTrouble } from "./trouble.ts";

// What the mirroring of a pool and of a RADOS namespace have in common.

/** The outcome for something that ends by itself. */
export const mirroringWaits = (
  fact: MirroringFact,
  againMs: number = recheck.settling,
): StepOutcome<"ConfiguringMirroring"> =>
  waiting("ConfiguringMirroring", explainMirroring(fact), againMs);

/** The outcome for something that a user has to change. */
export const mirroringRefused = (fact: MirroringFact): StepOutcome<"MirroringRefused"> =>
  blocked("MirroringRefused", explainMirroring(fact), recheck.repair);

/** Runs a step of mirroring, and turns Ceph's refusals into its outcome. */
export async function withRefusals<T, R extends string>(
  step: () => Promise<StepResult<T, R>>,
): Promise<StepResult<T, R | "ConfiguringMirroring" | "MirroringRefused">> {
  try {
    return await step();
  } catch (error) {
    // a module of the mgr answers so while it starts
    if (isCephError(error, "EAGAIN", "EOPNOTSUPP"))
      return { outcome: unsure(mirroringWaits({ type: "waits", words: error.words })) };
    if (isCephError(error, "EINVAL", "EBUSY"))
      return { outcome: mirroringRefused({ type: "refused", words: error.message }) };
    throw error;
  }
}

/**
 * Asks the gate whether the images of a pool or RADOS namespace may cease to be mirrored. That is
 * refused while one of them is mirrored, in every mode, because the peer would delete its copy.
 */
export async function askToEndMirroring(
  act: Act,
  { place: { pool, namespace }, info: { mode, states } }: Pick<Mirrored, "place" | "info">,
  evidence: Pick<Evidence, "request" | "ownership" | "dependents">,
): Promise<Permission | StepOutcome<"MirroringRefused">> {
  const place = namespace === "" ? pool : `${pool}/${namespace}`;
  const count = Object.values(states).reduce((sum, each) => sum + each, 0);
  // the first mode of a pool ends nothing, so it is worth no event
  const permit = await gate(mode === "disabled" ? { ...act, record: () => {} } : act, {
    what: `end the mirroring of ${place}`,
    contents: async () => (count === 0 ? [] : [{ what: "mirrored images", count, names: [] }]),
    ...evidence,
  });
  if (permit.state === "permitted") return permit;
  if (permit.dependents.length === 0)
    return blocked("MirroringRefused", permit.message, permit.recheckAfterMs);
  const names = permit.dependents.flatMap((each) => each.names);
  return mirroringRefused(
    names.length > 0 ? { type: "namespaces", pool, names } : { type: "images", place, count, mode },
  );
}

/**
 * The mgr refuses every command about the schedules of a namespace in another mode than `image`.
 */
export const canSchedule = ({ namespace }: RbdPlace, { mode }: MirrorInfo): boolean =>
  namespace === "" || mode === "image";

/**
 * Makes the schedules equal to `wanted`, and returns them. New ones come first, so that there is no
 * time without one.
 */
export async function ensureSchedules(
  ceph: Ceph,
  place: RbdPlace,
  wanted: readonly ScheduleSpec[],
): Promise<readonly MirrorSchedule[]> {
  const found = await mirrorSchedules(ceph, place);
  const missing = wanted.filter(
    (spec) => !found.some((schedule) => isSameSchedule(schedule, spec)),
  );
  const surplus = found.filter(
    (schedule) => !wanted.some((spec) => isSameSchedule(schedule, spec)),
  );
  for (const spec of missing) await addSchedule(ceph, place, spec);
  for (const schedule of surplus) await removeMirrorSchedule(ceph, place, schedule);
  return missing.length + surplus.length === 0 ? found : mirrorSchedules(ceph, place);
}

/** The mgr's answer tells its release: from Ceph 21 on, it refuses a start without a date. */
async function addSchedule(ceph: Ceph, place: RbdPlace, spec: ScheduleSpec): Promise<void> {
  try {
    await addMirrorSchedule(ceph, place, mirrorScheduleOf(spec, "text"));
  } catch (error) {
    if (!spec.startTime || !isCephError(error, "EINVAL")) throw error;
    await addMirrorSchedule(ceph, place, mirrorScheduleOf(spec, "inUtc"));
  }
}

/**
 * A mirrored pool or namespace, as Ceph has it after this pass's changes, and what its spec says.
 */
export interface Mirrored {
  readonly place: RbdPlace;
  readonly info: MirrorInfo;
  /** Undefined leaves Ceph's schedules alone: users' copies may depend on them. */
  readonly schedules: readonly ScheduleSpec[] | undefined;
  readonly statusCheck: PoolSpec["statusCheck"];
}

/** The part of mirroring that needs the mgr: the schedules, and the fields of the status. */
export async function scheduleAndReport(
  world: ChildWorld,
  { ceph }: Act,
  mirrored: Mirrored,
): Promise<StepResult<MirrorStatus, "ConfiguringMirroring">> {
  const { place, info, schedules: wanted } = mirrored;
  const { isOn, everyMs } = statusCheckOf(mirrored.statusCheck);
  if (wanted === undefined && !isOn) return { outcome: done };
  if (!world.ceph.status.mgrmap.available)
    return { outcome: unsure(mirroringWaits({ type: "noMgr" })) };
  const schedules = canSchedule(place, info)
    ? await (wanted ? ensureSchedules(ceph, place, wanted) : mirrorSchedules(ceph, place))
    : [];
  const copies = isOn && "replaying" in info.states ? await mirrorCopies(ceph, place) : [];
  const ages = agesOf(copies, world.now);
  const found = isOn
    ? mirrorStatusOf(place, info, { reports: await poolReports(ceph, place.pool), schedules, ages })
    : undefined;
  const trouble = acceptsTrouble(world.object, world.cluster) ? undefined : mirroringTrouble(found);
  return {
    outcome: everyMs === undefined ? done : doneUntil(everyMs),
    found,
    findings: [
      ...(trouble && isUnwell(trouble) ? [asWarning(warnOfTrouble(trouble))] : []),
      ...(wanted === undefined && schedules.length > 0
        ? [asRemark(explainMirroring({ type: "otherSchedules", schedules }))]
        : []),
    ],
  };
}
