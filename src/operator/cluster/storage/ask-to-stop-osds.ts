import type { Ceph, CephCommandOptions } from "../../ceph/ceph.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { crushDump } from "../../ceph/commands/crush.ts";
import type { OsdStopReport } from "../../ceph/commands/osd.ts";
import { osdOkToStop } from "../../ceph/commands/osd.ts";
import { irregularPgsOn, type PlacedPg, pgsOn } from "../../ceph/commands/pg.ts";
import { isStretched, type PoolDetail } from "../../ceph/commands/pool.ts";
import { type Site, siteThatNeeds } from "../../ceph/sites.ts";
import type { ObservedCeph } from "../../reconciler/pass/pass.ts";
import type { Act } from "../for-steps/act.ts";

/** How long Ceph gets to answer whether OSDs may stop. */
const patienceMs = 5000;

/**
 * Asks Ceph whether OSDs may stop together; no answer counts as a refusal. The mgr answers this:
 * without an active mgr the operator does not ask. In a stretch cluster, each site must also keep
 * a copy of every PG, unless `mayEmptySite` is set.
 *
 * Ceph's own yes is not reliable, so every caller asks here, and none sends `osd ok-to-stop` itself.
 */
export async function askToStopOsds(
  { status }: ObservedCeph,
  { ceph, signal }: Pick<Act, "ceph" | "signal">,
  ids: readonly number[],
  pools: readonly PoolDetail[],
  { mayEmptySite = false } = {},
): Promise<OsdStopVerdict> {
  if (!status.mgrmap.available) return { ok: false, refusal: { type: "noMgr" } };
  try {
    const options = { timeoutMs: patienceMs, signal };
    const verdict = await osdOkToStop(ceph, ids, options);
    if (!verdict.ok)
      return {
        ok: false,
        refusal: { type: "refused", words: verdict.why, report: verdict.report },
      };
    // Ceph 20.2.4 judges only the PGs whose last OSD is to stop. That sample can miss the few PGs
    // that a recovery has yet to reach.
    const pgs = await Promise.all(ids.map((id) => irregularPgsOn(ceph, id, options)));
    const needing = pgsThatNeed(ids, pgs.flat(), pools);
    if (needing.length > 0)
      return {
        ok: false,
        refusal: { type: "refused", words: "", report: { bad_become_inactive: needing } },
      };
    const site = mayEmptySite ? undefined : await askForEmptiedSite(ceph, ids, pools, options);
    return site === undefined ? verdict : { ok: false, refusal: { type: "lastInSite", site } };
  } catch (error) {
    const cannotTell =
      isCephError(error) && (error.unanswered || error.code === "EAGAIN") && !signal.aborted;
    if (cannotTell) return { ok: false, refusal: { type: "noAnswer", words: error.words } };
    throw error;
  }
}

/**
 * The site of a stretch cluster whose last copy of some PG is on these OSDs; undefined if there is
 * none. Other clusters are not asked.
 *
 * @throws CephError
 */
async function askForEmptiedSite(
  ceph: Ceph,
  ids: readonly number[],
  pools: readonly PoolDetail[],
  options: Omit<CephCommandOptions, "target">,
): Promise<Site | undefined> {
  if (!pools.some(isStretched)) return undefined;
  const pgs = await Promise.all(ids.map((id) => pgsOn(ceph, id, options)));
  return siteThatNeeds(ids, pgs.flat(), pools, await crushDump(ceph, options));
}

/**
 * The PGs that would have fewer complete copies than their pool's `min_size` without these OSDs.
 */
function pgsThatNeed(
  ids: readonly number[],
  pgs: readonly PlacedPg[],
  pools: readonly PoolDetail[],
): string[] {
  const minSizes = new Map(pools.map((pool) => [pool.pool ?? pool.pool_id, pool.min_size]));
  const needing = pgs.filter(({ pgid, osds }) => {
    const left = osds.filter((id) => !ids.includes(id)).length;
    return (
      left < osds.length &&
      left < (minSizes.get(Number.parseInt(pgid, 10)) ?? Number.POSITIVE_INFINITY)
    );
  });
  return [...new Set(needing.map(({ pgid }) => pgid))];
}

/**
 * Why OSDs must not stop together: Ceph refuses, with its message and report; they have a site's
 * last copy of a PG; there is no active mgr to ask; or the mgr does not answer.
 */
export type OsdStopRefusal =
  | { readonly type: "refused"; readonly words: string; readonly report: OsdStopReport }
  | { readonly type: "lastInSite"; readonly site: Site }
  | { readonly type: "noMgr" }
  | { readonly type: "noAnswer"; readonly words: string };

/** Whether OSDs may stop together. */
export type OsdStopVerdict =
  { readonly ok: true } | { readonly ok: false; readonly refusal: OsdStopRefusal };
