import type { DaemonPod } from "../pods/daemon-pods.ts";
import type { SimFilesystem, SimMds } from "./sim-filesystem.ts";
import type { SimState } from "./sim-state.ts";

/** Milliseconds from taking over a rank until the MDS is active. */
const takeOverMs = 1000;
/** Milliseconds that stopping a rank takes; a real cluster also needs seconds. */
const stoppingMs = 3000;
/** Milliseconds between two beacons of an MDS. */
const beaconMs = 4000;

/**
 * Updates the MDSs from their Pods, and assigns ranks to them. An MDS on a node that `lacksPeers`
 * becomes laggy, and keeps its rank until a standby or an MDS with its name replaces it.
 */
export function observeMdss(
  state: SimState,
  pods: readonly DaemonPod[],
  lacksPeers: (node: string) => boolean,
  now: number,
): void {
  const { fsMap } = state;
  const isKnown = ({ uid }: DaemonPod) => fsMap.mdss.some((mds) => mds.uid === uid);
  // an authenticated MDS keeps its session if its key is removed
  const running = pods.filter((pod) => pod.ready && (isKnown(pod) || hasKey(state, pod.id)));
  const silent = fsMap.mdss.filter((mds) => !running.some(({ uid }) => uid === mds.uid));
  const laggy = silent.filter(
    (mds) =>
      hasRank(mds) && lacksPeers(mds.nodeName ?? "") && !running.some(({ id }) => id === mds.name),
  );
  for (const mds of fsMap.mdss) {
    if (laggy.includes(mds)) mds.laggySince ??= now;
    else delete mds.laggySince;
  }
  const gone = silent.filter((mds) => !laggy.includes(mds));
  for (const mds of gone) {
    const filesystem = fsMap.filesystems.get(mds.filesystem ?? "");
    if (filesystem !== undefined && hasRank(mds)) filesystem.changedAt = now;
    leaveRank(state, mds);
  }
  fsMap.mdss = fsMap.mdss.filter((mds) => !gone.includes(mds));
  for (const pod of running) {
    if (isKnown(pod)) continue;
    fsMap.lastGid += 1;
    fsMap.mdss.push({
      gid: fsMap.lastGid,
      name: pod.id,
      uid: pod.uid,
      podName: pod.name,
      nodeName: pod.nodeName,
      host: pod.host,
      version: pod.version,
      state: "standby",
      filesystem: undefined,
      rank: -1,
      until: undefined,
    });
    fsMap.epoch += 1;
  }
  if (gone.length > 0) fsMap.epoch += 1;
  assignRanks(state, now);
}

const hasRank = ({ rank, state }: SimMds): boolean => rank >= 0 && state !== "standby-replay";

/** Completes finished transitions, and assigns a standby to every rank without an MDS. */
export function assignRanks(state: SimState, now: number): void {
  const { fsMap } = state;
  for (const mds of fsMap.mdss) {
    if (mds.beaconAt !== undefined && mds.beaconAt <= now) mds.beaconAt = undefined;
    if (mds.until === undefined || mds.until > now || mds.laggySince !== undefined) continue;
    mds.until = undefined;
    mds.beaconAt = undefined;
    fsMap.epoch += 1;
    const filesystem = fsMap.filesystems.get(mds.filesystem ?? "");
    if (filesystem !== undefined) filesystem.changedAt = now;
    if (mds.state !== "stopping") {
      mds.state = "active";
      continue;
    }
    filesystem?.ranks.delete(mds.rank);
    filesystem?.stopped.add(mds.rank);
    standBy(state, mds);
  }
  // the mons look again after each change of the map
  for (let seen = 0; seen !== fsMap.epoch;) {
    seen = fsMap.epoch;
    assignOnce(state, now);
  }
}

/**
 * One round of the mons. Its order decides who gets a standby: an older file system takes it for
 * standby-replay before a younger one gets it for a failed rank.
 */
function assignOnce(state: SimState, now: number): void {
  const filesystems = [...state.fsMap.filesystems.values()]
    .filter(({ joinable }) => joinable)
    .sort((a, b) => a.id - b.id);
  const dropped = filesystems.flatMap((each) => dropForAffinity(state, each, now) ?? []);
  for (const filesystem of filesystems) resize(state, filesystem, now);
  for (const filesystem of filesystems) {
    fillRanks(state, filesystem, now);
    follow(state, filesystem);
  }
  // an MDS that restarts misses this round
  const unwanted = filesystems.flatMap((each) =>
    each.allowStandbyReplay ? [] : followersOf(state, each),
  );
  for (const mds of [...dropped, ...unwanted]) standBy(state, mds);
}

/**
 * Gives a new file system its first MDS. The MDSs that already run for it count as without a
 * preference until their next beacon, so it may get that of another file system.
 */
export function assignFirstRank(state: SimState, filesystem: SimFilesystem, now: number): void {
  for (const mds of state.fsMap.mdss)
    if (preferenceOf(state, mds) === filesystem) mds.beaconAt = now + beaconMs;
  if (filesystem.joinable) resize(state, filesystem, now);
}

/** All ranks of a file system lose their MDSs, which restart if they can authenticate. */
export function failRanks(state: SimState, filesystem: SimFilesystem): void {
  for (const mds of state.fsMap.mdss)
    if (mds.filesystem === filesystem.name) leaveRank(state, mds, true);
  state.fsMap.mdss = state.fsMap.mdss.filter(
    (mds) =>
      mds.filesystem !== undefined || (hasKey(state, mds.name) && mds.laggySince === undefined),
  );
}

const hasKey = (state: SimState, mds: string): boolean => state.entities.has(`mds.${mds}`);

/** Whether any rank has no MDS, or an MDS that is not active yet. */
export function isDegraded(state: SimState, filesystem: SimFilesystem): boolean {
  return [...filesystem.ranks.values()].some((gid) => {
    const mds = state.fsMap.mdss.find((each) => each.gid === gid);
    return mds === undefined || (mds.state !== "active" && mds.state !== "stopping");
  });
}

/**
 * The MDSs that could take over a rank of this file system: its standby-replay MDSs, and standbys
 * for it or for any file system.
 */
export function standbysFor(state: SimState, filesystem: SimFilesystem): SimMds[] {
  return state.fsMap.mdss.filter((mds) =>
    mds.state === "standby"
      ? true
      : mds.state === "standby-replay" && mds.filesystem === filesystem.name,
  );
}

/** The file system that an MDS prefers; undefined: any. */
export function preferenceOf(state: SimState, mds: SimMds): SimFilesystem | undefined {
  if (mds.beaconAt !== undefined) return undefined;
  return state.fsMap.filesystems.get(state.config.get(`mds.${mds.name}//mds_join_fs`)?.value ?? "");
}

/** The standby-replay MDSs of a file system. */
export function followersOf(state: SimState, filesystem: SimFilesystem): SimMds[] {
  return membersOf(state, filesystem).filter((mds) => mds.state === "standby-replay");
}

function membersOf(state: SimState, { name }: SimFilesystem): SimMds[] {
  return state.fsMap.mdss.filter((mds) => mds.filesystem === name).sort(byGid);
}

const byGid = (a: SimMds, b: SimMds): number => a.gid - b.gid;

/** Whether every rank is active. */
function isSteady(state: SimState, filesystem: SimFilesystem): boolean {
  return (
    !isDegraded(state, filesystem) &&
    membersOf(state, filesystem).every((mds) => mds.state !== "stopping")
  );
}

/** 2 if the MDS prefers this file system, 1 if it prefers none, and 0 if it prefers another. */
function affinityOf(state: SimState, mds: SimMds, filesystem: SimFilesystem): number {
  const preferred = preferenceOf(state, mds);
  if (preferred === undefined) return 1;
  return preferred === filesystem ? 2 : 0;
}

/**
 * Replaces at most one MDS by a standby with more affinity, and returns it. The mons never take the
 * replacement from another file system.
 */
function dropForAffinity(
  state: SimState,
  filesystem: SimFilesystem,
  now: number,
): SimMds | undefined {
  if (!isSteady(state, filesystem)) return undefined;
  for (const mds of membersOf(state, filesystem)) {
    if (preferenceOf(state, mds) === filesystem || mds.laggySince !== undefined) continue;
    const isActive = mds.state === "active";
    const next = isActive
      ? successorOf(state, filesystem, mds.rank)
      : bestStandby(state, filesystem);
    if (next === undefined) return undefined;
    if (affinityOf(state, next, filesystem) <= affinityOf(state, mds, filesystem)) continue;
    if (isActive) take(state, filesystem, next, mds.rank, "replay", now);
    mds.filesystem = undefined;
    return mds;
  }
  return undefined;
}

function successorOf(state: SimState, filesystem: SimFilesystem, rank: number): SimMds | undefined {
  const follower = followersOf(state, filesystem).find((mds) => mds.rank === rank);
  return follower ?? bestStandby(state, filesystem);
}

function fillRanks(state: SimState, filesystem: SimFilesystem, now: number): void {
  for (const [rank, gid] of filesystem.ranks) {
    const holder = state.fsMap.mdss.find((mds) => mds.gid === gid);
    if (gid !== undefined && holder?.laggySince === undefined) continue;
    const next = successorOf(state, filesystem, rank);
    if (next === undefined) continue;
    state.fsMap.mdss = state.fsMap.mdss.filter((mds) => mds !== holder);
    take(state, filesystem, next, rank, "replay", now);
  }
}

function resize(state: SimState, filesystem: SimFilesystem, now: number): void {
  const { ranks } = filesystem;
  if (!isSteady(state, filesystem)) return;
  if (ranks.size < filesystem.maxMds) {
    const next = bestStandby(state, filesystem);
    const rank = ranks.size;
    if (next === undefined) return;
    take(state, filesystem, next, rank, "creating", now);
    filesystem.standbyCountWanted ??= 1;
    for (const pool of [filesystem.metadataPool, ...filesystem.dataPools.slice(0, 1)])
      state.fsMap.usedPools.add(pool);
  }
  if (ranks.size > filesystem.maxMds) {
    const last = state.fsMap.mdss.find(({ gid }) => gid === ranks.get(ranks.size - 1));
    if (last === undefined) return;
    last.state = "stopping";
    last.until = now + stoppingMs;
    filesystem.changedAt = now;
    state.fsMap.epoch += 1;
  }
}

function follow(state: SimState, filesystem: SimFilesystem): void {
  if (!filesystem.allowStandbyReplay || !isSteady(state, filesystem)) return;
  for (const rank of filesystem.ranks.keys()) {
    if (followersOf(state, filesystem).some((mds) => mds.rank === rank)) continue;
    const next = bestStandby(state, filesystem);
    if (next === undefined) return;
    Object.assign(next, { state: "standby-replay", filesystem: filesystem.name, rank });
    state.fsMap.epoch += 1;
  }
}

/**
 * Chooses like the mons: the oldest standby that prefers this file system, else the youngest
 * without a preference, else the oldest, unless the file system refuses the standbys of others.
 */
function bestStandby(state: SimState, filesystem: SimFilesystem): SimMds | undefined {
  const standbys = state.fsMap.mdss.filter((mds) => mds.state === "standby").sort(byGid);
  return (
    standbys.find((mds) => preferenceOf(state, mds) === filesystem) ??
    standbys.findLast((mds) => preferenceOf(state, mds) === undefined) ??
    (filesystem.refusesOthersStandbys ? undefined : standbys[0])
  );
}

function take(
  state: SimState,
  filesystem: SimFilesystem,
  mds: SimMds,
  rank: number,
  how: "replay" | "creating",
  now: number,
): void {
  filesystem.ranks.set(rank, mds.gid);
  filesystem.stopped.delete(rank);
  Object.assign(mds, { state: how, filesystem: filesystem.name, rank, until: now + takeOverMs });
  filesystem.changedAt = now;
  state.fsMap.epoch += 1;
}

/** An MDS loses its rank. A rank that was stopping is then stopped, any other one failed. */
function leaveRank(state: SimState, mds: SimMds, staysBehind = false): void {
  const filesystem = state.fsMap.filesystems.get(mds.filesystem ?? "");
  if (filesystem?.ranks.get(mds.rank) === mds.gid) filesystem.ranks.set(mds.rank, undefined);
  if (staysBehind) standBy(state, mds);
}

/** The MDS restarts as a standby. */
function standBy(state: SimState, mds: SimMds): void {
  state.fsMap.lastGid += 1;
  state.fsMap.epoch += 1;
  Object.assign(mds, {
    gid: state.fsMap.lastGid,
    state: "standby",
    filesystem: undefined,
    rank: -1,
    until: undefined,
    beaconAt: undefined,
  });
}
