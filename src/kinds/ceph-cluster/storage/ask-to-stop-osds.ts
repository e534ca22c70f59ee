import { isCephError } from "../../../ceph/ceph-error.ts";
import type { OsdStopReport } from "../../../ceph/commands/osd.ts";
import { osdOkToStop } from "../../../ceph/commands/osd.ts";
import { irregularPgsOn, type PlacedPg } from "../../../ceph/commands/pg.ts";
import type { PoolDetail } from "../../../ceph/commands/pool.ts";
import type { ObservedCeph } from "../../../reconcile/pass/pass.ts";
import type { Act } from "../pass/act.ts";

/** How long Ceph gets to answer whether OSDs may stop. */
const patienceMs = 5000;

/**
 * Asks Ceph whether OSDs may stop together; no answer counts as a refusal. The mgr answers this:
 * without an active mgr the operator does not ask.
 */
export async function askToStopOsds(
  { status }: ObservedCeph,
  { ceph, signal }: Pick<Act, "ceph" | "signal">,
  ids: readonly number[],
  pools: readonly PoolDetail[],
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
    return needing.length === 0
      ? verdict
      : {
          ok: false,
          refusal: { type: "refused", words: "", report: { bad_become_inactive: needing } },
        };
  } catch (error) {
    const cannotTell =
      isCephError(error) && (error.unanswered || error.code === "EAGAIN") && !signal.aborted;
    if (cannotTell) return { ok: false, refusal: { type: "noAnswer", words: error.words } };
    throw error;
  }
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
 * Why OSDs must not stop together: Ceph refuses, with its message and report; there is no active
 * mgr to ask; or the mgr does not answer.
 */
export type OsdStopRefusal =
  | { readonly type: "refused"; readonly words: string; readonly report: OsdStopReport }
  | { readonly type: "noMgr" }
  | { readonly type: "noAnswer"; readonly words: string };

/** Whether OSDs may stop together. */
export type OsdStopVerdict =
  | { readonly ok: true }
  | { readonly ok: false; readonly refusal: OsdStopRefusal };
