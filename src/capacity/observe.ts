import type { Ceph } from "../ceph/ceph.ts";
import { type CephStatus, clusterStatus } from "../ceph/commands/cluster.ts";
import { type CrushMap, crushDump } from "../ceph/commands/crush.ts";
import { erasureCodeProfile } from "../ceph/commands/erasure-code.ts";
import { type OsdMap, type OsdUse, osdDump, osdUse } from "../ceph/commands/osd.ts";
import { type MappedPg, mappedPgs } from "../ceph/commands/pg.ts";
import { isErasureCoded, type PoolUsage, poolUsage } from "../ceph/commands/pool.ts";
import { orUndefined } from "../ceph/or-undefined.ts";
import { mapSomeAtOnce } from "../daemons/in-portions.ts";

/** What Ceph says about its disks, and about the data on them. */
export interface SpaceFacts {
  readonly crush: CrushMap;
  readonly osdMap: OsdMap;
  readonly use: readonly OsdUse[];
  readonly pools: readonly PoolUsage[];
  /** `k` of each erasure code profile that has one, by the profile's name. */
  readonly dataChunks: ReadonlyMap<string, number>;
  /** The PGs that lack copies. They are counted only if an OSD is down and out, and else 0. */
  readonly degradedPgs: number;
}

/** What the estimate of the room needs besides. */
export interface RoomFacts extends SpaceFacts {
  /** Empty if they were not read. The estimate then goes by the weights of the OSDs. */
  readonly pgs: readonly MappedPg[];
}

/** Answers that the caller has already. */
type Known = { readonly [Name in "crush" | "osdMap" | "use"]?: SpaceFacts[Name] | undefined };

/**
 * Asks Ceph for what is not `known`.
 *
 * @throws CephError if the mons or the mgr do not answer
 */
export async function observeSpace(ceph: Ceph, known: Known = {}): Promise<SpaceFacts> {
  const [crush, osdMap, use, pools] = await Promise.all([
    known.crush ?? crushDump(ceph),
    known.osdMap ?? osdDump(ceph),
    known.use ?? osdUse(ceph),
    poolUsage(ceph),
  ]);
  const profiles = osdMap.pools.filter(isErasureCoded).map((pool) => pool.erasure_code_profile);
  const chunks = await mapSomeAtOnce([...new Set(profiles)], async (name) => {
    const count = Number((await erasureCodeProfile(ceph, name))?.["k"]);
    return count > 0 ? [[name, count] as const] : [];
  });
  const hasDeadOsd = osdMap.osds.some((osd) => osd.up === 0 && osd.in === 0);
  const degradedPgs = hasDeadOsd ? countDegraded(await clusterStatus(ceph)) : 0;
  return { crush, osdMap, use, pools, dataChunks: new Map(chunks.flat()), degradedPgs };
}

function countDegraded({ pgmap }: CephStatus): number {
  return (pgmap.pgs_by_state ?? [])
    .filter(({ state_name }) => /degraded|undersized/.test(state_name))
    .reduce((sum, { count }) => sum + count, 0);
}

/**
 * The most PGs that are listed. The list of a larger cluster has megabytes, and its balancer keeps
 * the OSDs close to their weights.
 */
const mostPgs = 8192;

/**
 * Like `observeSpace`, with the PGs.
 *
 * @throws CephError
 */
export async function observeRoom(ceph: Ceph, known: Known = {}): Promise<RoomFacts> {
  const space = await observeSpace(ceph, known);
  const pgCount = space.osdMap.pools.reduce((sum, { pg_num }) => sum + pg_num, 0);
  const pgs = pgCount > 0 && pgCount <= mostPgs ? await orUndefined(mappedPgs(ceph)) : undefined;
  return { ...space, pgs: pgs ?? [] };
}

/** The operator uses no disk below 5 GiB, and such a disk can take this much. */
const fitsOnAnyOsd = 4 * 2 ** 30;

/**
 * Whether an estimate is worth its questions: a mgr can answer them, and the OSDs together hold
 * more than the smallest OSD could take.
 */
export function isWorthEstimating(status: CephStatus | undefined): boolean {
  return status !== undefined && status.mgrmap.available && status.pgmap.bytes_used > fitsOnAnyOsd;
}
