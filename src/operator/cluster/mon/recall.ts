// After a mon's addresses have changed, its peers can keep a connection to its former process, and
// refuse the mon until they send it something. An election makes them do so.

import { isCephError } from "../../ceph/ceph-error.ts";
import { callElection } from "../../ceph/commands/mon.ts";
import type { Act } from "../for-steps/act.ts";
import { datesFromMapChange, type MonQuorum, type MonView, rejoinMs } from "./observe.ts";

/**
 * The mons that have a ready Pod, but stay outside the quorum that the last change of the monmap
 * brought. An election ends that quorum, so with agreeing clocks it happens only once.
 */
export function monsToRecall(
  mons: readonly Pick<MonView, "id" | "isMember" | "isInMap" | "isUnmanaged" | "out">[],
  quorum: Pick<MonQuorum, "ageMs" | "electedAfterMapMs">,
): string[] {
  if (!datesFromMapChange(quorum) || quorum.ageMs < rejoinMs) return [];
  return mons
    .filter((mon) => mon.isMember && mon.isInMap && !mon.isUnmanaged && mon.out?.pod === "ready")
    .map(({ id }) => id);
}

/**
 * Calls an election if `monsToRecall` finds one of these mons. A failure is only logged, because
 * the status has to go on describing the absent mon.
 */
export async function recallMons(
  { ceph, log }: Act,
  views: readonly MonView[],
  quorum: MonQuorum | undefined,
): Promise<void> {
  const [caller] = quorum?.inQuorum ?? [];
  if (quorum === undefined || caller === undefined) return;
  const mons = monsToRecall(views, quorum);
  if (mons.length === 0) return;
  try {
    await callElection(ceph, caller);
    log.info("called an election for mons that run outside the quorum", { mons });
  } catch (error) {
    if (!isCephError(error)) throw error;
    log.warn("cannot call an election for mons that run outside the quorum", { mons, error });
  }
}
