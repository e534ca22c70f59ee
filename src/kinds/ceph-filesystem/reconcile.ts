import { type CephFilesystem, isMdsOf, nameOf } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { newFilesystemProblems } from "../../api/ceph-filesystem/problems.ts";
import { type Filesystem, filesystemIn, fsDump, isServed } from "../../ceph/commands/fs.ts";
import type { ChildFindings, ChildReason } from "../../reconcile/child-kind.ts";
import { blocked, type StepOutcome } from "../../reconcile/outcome.ts";
import { sayProblems } from "../../reconcile/say-problems.ts";
import { budget } from "./budget.ts";
import { ensureCsiGroup } from "./csi-group.ts";
import { isAsSeen } from "./is-as-seen.ts";
import { mdssOf } from "./mds-view.ts";
import { mdss } from "./mdss.ts";
import { look, type Pass, type View } from "./observe.ts";
import { pools } from "./pools.ts";
import { activeOf, ranks } from "./ranks.ts";
import type { FilesystemReason } from "./reasons.ts";
import { isBeingRemoved } from "./removal-mark.ts";
import { surplus } from "./surplus.ts";

type Status = NonNullable<CephFilesystem["status"]>;

/**
 * Runs all steps in order: the MDSs, which start meanwhile; the pools and the file system on them; the ranks and standbys. While the
 * deletion is blocked, a file system that is already gone, or whose removal has begun, is not created again.
 */
export async function reconcileFilesystem(pass: Pass): Promise<ChildFindings<Status>> {
  const view = await look(pass);
  if (
    pass.object.metadata.deletionTimestamp !== undefined &&
    (view.filesystem === undefined || (await isBeingRemoved(pass, view.filesystem)))
  )
    return { outcomes: [], status: {} };
  const problems = view.filesystem === undefined ? newFilesystemProblems(pass.object) : [];
  if (problems.length > 0) return { outcomes: [blocked("InvalidSpec", sayProblems(problems))], status: {} };
  // evaluated once: later changes by the pass itself do not mean that the cache is behind
  let asked: Promise<boolean> | undefined;
  const asSeen = () => (asked ??= isAsSeen(pass, view));
  const daemons = await mdss(pass, view, asSeen);
  const made = await pools(pass, view);
  // read again from Ceph after the changes above
  const filesystem = made.hasChanged ? filesystemIn(await fsDump(pass.ceph), nameOf(pass.object)) : view.filesystem;
  const outcomes: StepOutcome<ChildReason<FilesystemReason>>[] = [...made.outcomes, daemons.outcome];
  const remarks = [...made.remarks, ...daemons.remarks];
  if (filesystem === undefined) return { outcomes, status: {}, remarks };

  const standbys = standbysIn(view, pass);
  outcomes.push(await ranks(pass, filesystem, { versions: view.versions, standbys: standbys.length, asSeen }));
  outcomes.push(await surplus(pass, { ...view, filesystem }));
  outcomes.push(await budget(pass, view));
  const group = isServed(filesystem.mdsmap) ? await ensureCsiGroup(pass) : undefined;
  if (group !== undefined) outcomes.push(group.outcome);
  return {
    outcomes,
    status: { info: infoOf(filesystem, standbys) },
    remarks: [...remarks, ...(group?.remarks ?? [])],
  };
}

/** Its standby and standby-replay MDSs. */
function standbysIn({ map }: View, { object }: Pass): string[] {
  return mdssOf(map)
    .filter(({ name, state, laggy_since }) => state.startsWith("up:standby") && laggy_since === undefined && isMdsOf(object, name))
    .map(({ name }) => name)
    .sort();
}

function infoOf({ id, mdsmap }: Filesystem, standbys: readonly string[]): Status["info"] {
  return {
    id: String(id),
    active: activeOf(mdsmap)
      .filter(({ state }) => state === "up:active")
      .map(({ name }) => name)
      .join(","),
    standby: standbys.join(","),
  };
}
