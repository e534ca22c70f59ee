import { isCephError } from "../../../ceph/ceph-error.ts";
import type { OsdStopReport } from "../../../ceph/commands/osd.ts";
import { osdOkToStop } from "../../../ceph/commands/osd.ts";
import type { ObservedCeph } from "../../../reconcile/pass/pass.ts";
import type { Act } from "../pass/act.ts";

/** How long Ceph gets to answer whether OSDs may stop. */
const patienceMs = 5000;

/**
 * Asks Ceph whether OSDs may stop together; no answer counts as a refusal. The mgr answers this: without an active mgr the operator does
 * not ask.
 */
export async function askToStopOsds(
  { status }: ObservedCeph,
  { ceph, signal }: Pick<Act, "ceph" | "signal">,
  ids: readonly number[],
): Promise<OsdStopVerdict> {
  if (!status.mgrmap.available) return { ok: false, refusal: { type: "noMgr" } };
  try {
    const verdict = await osdOkToStop(ceph, ids, { timeoutMs: patienceMs, signal });
    return verdict.ok ? verdict : { ok: false, refusal: { type: "refused", words: verdict.why, report: verdict.report } };
  } catch (error) {
    if (isCephError(error) && error.unanswered && !signal.aborted) return { ok: false, refusal: { type: "noAnswer", words: error.words } };
    throw error;
  }
}

/**
 * Why OSDs must not stop together: Ceph refuses, with its message and report; there is no active mgr to ask; or the mgr does not answer.
 */
export type OsdStopRefusal =
  | { readonly type: "refused"; readonly words: string; readonly report: OsdStopReport }
  | { readonly type: "noMgr" }
  | { readonly type: "noAnswer"; readonly words: string };

/** Whether OSDs may stop together. */
export type OsdStopVerdict = { readonly ok: true } | { readonly ok: false; readonly refusal: OsdStopRefusal };
