import { type CephFilesystem, names } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { newFilesystemProblems } from "../../api/ceph-filesystem/problems.ts";
import { type Filesystem, isServed, withoutMds } from "../../ceph/commands/fs.ts";
import { ownTokenSecret } from "../../pools/mirroring/tokens.ts";
import type { OwnStatus } from "../../reconciler/child-work.ts";
import { blocked, done } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import { isDone, type Steps } from "../../reconciler/pass/steps.ts";
import { sayProblems } from "../../reconciler/status/say-problems.ts";
import { checkClientSessions } from "./client-sessions.ts";
import { ensureCsiGroup } from "./csi-group.ts";
import { standbysIn } from "./loans.ts";
import { tendMdsKeys } from "./mds-keys.ts";
import { ensureMdss } from "./mdss.ts";
import { ensureMirroring } from "./mirroring.ts";
import { look, type World } from "./observe.ts";
import { ensurePools } from "./pools.ts";
import { activeOf, ensureRanks } from "./ranks.ts";
import type { FilesystemReason } from "./reasons.ts";
import { isBeingRemoved } from "./removal-mark.ts";
import { awayStandbys } from "./standbys.ts";
import { removeSurplus } from "./surplus.ts";

type Status = OwnStatus<CephFilesystem>;

/**
 * Runs all steps in order: the MDSs, which start meanwhile; the pools and the file system on them;
 * the ranks and standbys; mirroring. While the deletion is blocked, a file system that is already
 * gone, or whose removal has begun, is not created again.
 */
export async function reconcileFilesystem(
  world: World,
  act: Act,
  { run, report }: Steps<FilesystemReason>,
): Promise<Status> {
  const { object } = world;
  const view = await look(world, act);
  const isDeleting = object.metadata.deletionTimestamp !== undefined;
  if (
    isDeleting &&
    (view.filesystem === undefined || (await isBeingRemoved(world, act, view.filesystem)))
  )
    return {};
  const problems = view.filesystem === undefined ? newFilesystemProblems(object) : [];
  if (problems.length > 0) {
    report(blocked("InvalidSpec", sayProblems(problems)));
    return {};
  }

  const away = awayStandbys(world, view);
  // An MDS has no preference until its file system exists. A preserved one would take it for good.
  const wouldBeTaken = view.filesystem === undefined && withoutMds(view.map).length > 0;
  const mdss = await run("mdss", async () =>
    wouldBeTaken ? { outcome: done } : ensureMdss(world, act, view),
  );
  await run("mds keys", () => tendMdsKeys(world, act, view));
  const pools = await run("pools", () => ensurePools(world, act, view), { reportBefore: mdss });
  const filesystem = pools.found?.changed ?? view.filesystem;
  if (filesystem === undefined) return {};
  await run("ranks", () => ensureRanks(world, act, filesystem, { ...view, away: away.length }));
  await run("surplus mdss", () => removeSurplus(world, act, { ...view, filesystem }));
  const sessions = await run("client sessions", async () => checkClientSessions(filesystem));
  // the mgr mounts the file system to look for the group
  if (isServed(filesystem.mdsmap) && isDone(sessions))
    await run("csi group", () => ensureCsiGroup(world, act));
  const mirroring = await run("mirroring", () => ensureMirroring(world, act, filesystem));
  const token = (await ownTokenSecret(world, act, names.token(world.name)))?.metadata.name;
  // `jackdaw recover` compares this with the spec when the mons are lost
  const firstDataPool = pools.found?.firstDataPool;
  return {
    info: {
      ...infoOf(filesystem, standbysIn(object, view.map)),
      ...(firstDataPool ? { firstDataPool } : {}),
      ...(token ? { fsMirrorBootstrapPeerSecretName: token } : {}),
    },
    ...mirroring.found,
  };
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
