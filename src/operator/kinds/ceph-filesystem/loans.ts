// Ceph gives a file system that lacks an MDS any free standby, also that of another file system. It
// ends such a loan once a standby of the borrower is free. A standby-replay MDS is not free.

import {
  type CephFilesystem,
  isMdsOf,
  mdsNamesOf,
  nameOf,
  ranksOf,
  standbysOf,
} from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { type Filesystem, type FsMap, filesystemIn, type MdsInfo } from "../../ceph/commands/fs.ts";
import { hasSettled } from "./decide.ts";

/** An MDS of a CephFilesystem that Ceph has given to another file system. */
export interface Loan {
  readonly mds: MdsInfo;
  readonly borrower: Filesystem;
  /** False for a standby-replay MDS. */
  readonly hasRank: boolean;
}

const membersOf = ({ mdsmap }: Filesystem): MdsInfo[] => Object.values(mdsmap.info);
const isFollower = ({ state }: MdsInfo): boolean => state === "up:standby-replay";
const isAlive = ({ laggy_since }: MdsInfo): boolean => laggy_since === undefined;
const prefers = ({ join_fscid }: MdsInfo, { id }: Filesystem): boolean => join_fscid === id;

/** The live MDSs of this object, wanted or not, that serve or follow other file systems. */
export function loansOf(object: CephFilesystem, { filesystems }: FsMap): Loan[] {
  return filesystems
    .filter(({ mdsmap }) => mdsmap.fs_name !== nameOf(object))
    .flatMap((borrower) =>
      membersOf(borrower)
        .filter((mds) => isMdsOf(object, mds.name) && isAlive(mds))
        .map((mds) => ({ mds, borrower, hasRank: !isFollower(mds) })),
    );
}

/** The names of the object's MDSs that could take over one of its ranks, sorted. */
export function standbysIn(object: CephFilesystem, map: FsMap): string[] {
  const filesystem = filesystemIn(map, nameOf(object));
  const followers = filesystem === undefined ? [] : membersOf(filesystem).filter(isFollower);
  return [...map.standbys, ...followers]
    .filter((mds) => isAlive(mds) && isMdsOf(object, mds.name))
    .map(({ name }) => name)
    .sort();
}

/**
 * Whether standby-replay has to be off, because it binds the MDS of another file system, or could
 * bind one. Switching it off restarts the standby-replay MDSs as free standbys, and stops no rank.
 * It stays off until the file system has all its MDSs, so Ceph cannot repeat its choice.
 *
 * `ceph mds fail` would not be enough: an older file system takes the restarted MDS for
 * standby-replay again, before a younger one gets it. And `refuse_standby_for_another_fs` would
 * keep a file system from borrowing an MDS when its own are gone.
 */
export function suspendsStandbyReplay(
  object: CephFilesystem,
  filesystem: Filesystem,
  { map, isOverrideUnreadable }: { readonly map: FsMap; readonly isOverrideUnreadable: boolean },
): boolean {
  const { id, mdsmap } = filesystem;
  const others = map.filesystems.filter((each) => each.id !== id);
  if (others.length === 0) return false;
  const prefersOther = (mds: MdsInfo) => others.some((each) => prefers(mds, each));
  const members = membersOf(filesystem);
  if (!mdsmap.flags_state.allow_standby_replay) {
    const own = [...members, ...map.standbys].filter((mds) => isAlive(mds) && !prefersOther(mds));
    // a file system that this pass has created is newer than the map, so both may list an MDS
    return new Set(own.map(({ gid }) => gid)).size < mdsNamesOf(object).length;
  }
  // an MDS that restarts reads its ceph.conf again
  if (isOverrideUnreadable) return false;
  const mayNeedFollowers = !hasSettled(mdsmap, mdsmap.max_mds) || !members.every(isAlive);
  return !mayNeedFollowers && members.filter(isFollower).some(prefersOther);
}

/** Whether the MDS has a rank of a file system that must not pause for its restart. */
export function needsSuccessor({ hasRank, borrower }: Loan): boolean {
  return hasRank && borrower.mdsmap.standby_count_wanted > 0;
}

/**
 * How many MDSs of the object evictions must leave: with standbys, one for every rank, and those
 * that are lent; without, one for all ranks but one. A budget cannot name an MDS, so all stay while
 * one of them needs a successor.
 */
export function mdssToKeep(object: CephFilesystem, loans: readonly Loan[]): number {
  const all = mdsNamesOf(object).length;
  if (loans.some(needsSuccessor)) return all;
  if (standbysOf(object) === 0) return ranksOf(object) - 1;
  return Math.min(all, ranksOf(object) + loans.length);
}

/**
 * The names of the file systems with a rank that no MDS could serve once those of this object are
 * gone. Unless its own file system `isPreserved`, the MDSs that it has borrowed return.
 */
export function strandedWithout(
  object: CephFilesystem,
  map: FsMap,
  { isPreserved }: { readonly isPreserved: boolean },
): string[] {
  const stays = (mds: MdsInfo) => isAlive(mds) && !isMdsOf(object, mds.name);
  const isFollowed = ({ mds, borrower }: Loan) =>
    membersOf(borrower).some((each) => each.rank === mds.rank && isFollower(each) && stays(each));
  const unfollowed = loansOf(object, map).filter((loan) => loan.hasRank && !isFollowed(loan));
  const removed = isPreserved ? undefined : filesystemIn(map, nameOf(object));
  const uninvolved = map.filesystems.filter(
    (each) => each.mdsmap.fs_name !== nameOf(object) && membersOf(each).every(stays),
  );
  const freeAtOnce = [...map.standbys, ...(removed ? membersOf(removed) : [])].filter(stays);
  const free = withReplaced(freeAtOnce, uninvolved);
  return [...Map.groupBy(unfollowed, ({ borrower }) => borrower)].flatMap(([borrower, ranks]) => {
    // another file system may be the first to get any other standby
    const successors = free.filter((mds) => prefers(mds, borrower));
    return successors.length < ranks.length ? borrower.mdsmap.fs_name : [];
  });
}

/**
 * The `free` MDSs, and the borrowed ones that they replace in these file systems. Those are then
 * free too, so a ring of loans ends one by one.
 */
function withReplaced(
  free: readonly MdsInfo[],
  filesystems: readonly Filesystem[],
): readonly MdsInfo[] {
  const borrowedBy = (each: Filesystem) => membersOf(each).filter((mds) => !prefers(mds, each));
  const canReturnAll = (each: Filesystem) =>
    free.filter((mds) => prefers(mds, each)).length >= borrowedBy(each).length;
  const next = filesystems.find(canReturnAll);
  if (next === undefined) return free;
  const rest = filesystems.filter((each) => each !== next);
  return withReplaced([...free, ...borrowedBy(next)], rest);
}
